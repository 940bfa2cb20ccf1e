// Adds `supervision`, `ephemeral` and the controllers' `disk.size` to the scenario. A key is stated for a role if all
// its nodes agree on it, and otherwise for each node.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/ops/import/detail/importer.hpp"
#include "sim/ops/import/detail/node_supervision.hpp"

namespace kraftsim::tools {
namespace imported_runtime {
namespace {

using scenario::Document;

/// The nodes of one role, in the scenario's order.
struct Role {
  std::string key{};    // in `cluster`
  std::string node{};   // the prefix of a node's name
  std::string title{};  // in the report
  std::vector<NodeSupervision> supervision{};
  std::vector<bool> is_ephemeral{};
};

/// `objects` has one object for each node of the role.
void place(const std::vector<Document>& objects, const char* name, const Role& role, Document& cluster,
           Document& nodes) {
  if (objects.empty()) return;
  Document common = Document::object();
  for (const auto& item : objects.front().items()) {
    const auto agrees = [&](const Document& other) { return other.value(item.key(), Document()) == item.value(); };
    if (std::ranges::all_of(objects, agrees)) common[item.key()] = item.value();
  }
  for (std::size_t i = 0; i < objects.size(); ++i) {
    for (const auto& item : objects[i].items()) {
      if (!common.contains(item.key())) nodes[fmt::format("{}:{}", role.node, i + 1)][name][item.key()] = item.value();
    }
  }
  if (!common.empty()) cluster[role.key][name] = std::move(common);
}

/// Reports the first few distinct values of each name, with the number of nodes unless all have the value.
void report_values(const std::vector<NodeSupervision::Value>& values, std::size_t nodes, const std::string& title,
                   ImportReport& report) {
  constexpr std::size_t kMostValues = 4;
  std::map<std::pair<std::string, std::string>, std::size_t> counts;
  for (const auto& value : values) ++counts[{value.name, value.text}];
  std::map<std::string, std::size_t> shown;
  for (const auto& value : values) {
    const std::size_t count = std::exchange(counts[{value.name, value.text}], 0);
    if (count == 0 || ++shown[value.name] > kMostValues) continue;
    const std::string share = count == nodes ? "" : fmt::format(" ({} of {})", count, nodes);
    report.read(fmt::format("{} {}{}", title, value.name, share), value.text, value.origin);
  }
}

void write_supervision(const Role& role, Document& cluster, Document& nodes, ImportReport& report) {
  std::vector<Document> objects;
  std::vector<NodeSupervision::Value> values;
  for (const NodeSupervision& node : role.supervision) {
    objects.push_back(node.document);
    std::ranges::copy(node.values, std::back_inserter(values));
    for (const Note& note : node.notes) report.add(note);
  }
  place(objects, "supervision", role, cluster, nodes);
  report_values(values, objects.size(), role.title + " supervision", report);
  if (!values.empty() && std::ranges::any_of(objects, &Document::empty)) {
    report.assume("nodes without a restart policy in the input are not restarted");
  }
}

/// `all` is the target that names every node of the role.
void write_ephemeral(const Role& role, const char* all, Document& cluster) {
  const auto count = std::ranges::count(role.is_ephemeral, true);
  if (count > 0 && std::cmp_equal(count, role.is_ephemeral.size())) return cluster["ephemeral"].push_back(all);
  for (std::size_t i = 0; i < role.is_ephemeral.size(); ++i) {
    if (role.is_ephemeral[i]) cluster["ephemeral"].push_back(fmt::format("{}:{}", role.node, i + 1));
  }
}

void write_disk_sizes(const std::vector<const QuorumNode*>& controllers, const Role& role, Document& cluster,
                      Document& nodes, ImportReport& report) {
  std::vector<Document> disks;
  std::vector<NodeSupervision::Value> values;
  for (const QuorumNode* node : controllers) {
    Document& disk = disks.emplace_back(Document::object());
    // A broker's partitions take an unknown part of its volume.
    if (node == nullptr || node->settings.has("process.roles", "broker")) continue;
    if (const auto volume = metadata_volume(node->runtime, node->settings)) {
      disk["size"] = exact_size(volume->value);
      values.push_back({"disk size", exact_size(volume->value), volume->origin});
    }
  }
  place(disks, "disk", role, cluster, nodes);
  report_values(values, disks.size(), role.title, report);
}

}  // namespace
}  // namespace imported_runtime

void Importer::write_runtime(Document& cluster) {
  using imported_runtime::Role;
  std::map<NodeId, const QuorumNode*> configured;
  for (const QuorumNode& node : quorum_.nodes) {
    if (!node.settings.empty()) configured.emplace(node.id, &node);
  }
  const auto nodes_of = [&](const std::vector<NodeId>& ids, std::size_t count) {
    std::vector<const QuorumNode*> nodes(std::max(count, ids.size()));
    std::ranges::transform(ids, nodes.begin(), [&](NodeId id) { return configured[id]; });
    return nodes;
  };
  const auto add = [](Role& role, const QuorumNode* node, ProcessRole process) {
    role.supervision.push_back(node == nullptr ? NodeSupervision{}
                                               : node_supervision(node->runtime, node->settings, process));
    role.is_ephemeral.push_back(node != nullptr && node->has_ephemeral_storage);
  };

  if (with_zookeeper_) {
    Role servers{"zookeeper", "zookeeper", "ZooKeeper"};
    for (const Deployment::ZookeeperServer& server : deployment_.zookeeper) {
      if (server.is_observer) continue;
      servers.supervision.push_back(node_supervision(server.runtime, server.settings, ProcessRole::kZookeeper));
      servers.is_ephemeral.push_back(server.ephemeral_storage.has_value());
    }
    servers.supervision.resize(voters_.value);
    servers.is_ephemeral.resize(voters_.value);
    imported_runtime::write_ephemeral(servers, "coordinators", cluster);
    imported_runtime::write_supervision(servers, cluster, exceptions_, report_);
  } else if (!is_combined_) {
    Role role{"controllers", "controller", "controller"};
    const std::vector<const QuorumNode*> nodes = nodes_of(controllers_, voters_.value);
    for (const QuorumNode* node : nodes) add(role, node, ProcessRole::kController);
    imported_runtime::write_supervision(role, cluster, exceptions_, report_);
    imported_runtime::write_ephemeral(role, "coordinators", cluster);
    imported_runtime::write_disk_sizes(nodes, role, cluster, exceptions_, report_);
  }
  Role role{"brokers", "broker", "broker"};
  for (const QuorumNode* node : nodes_of(broker_ids(), broker_count_.value)) {
    const bool has_controller = is_combined_ && node != nullptr && node->is_controller();
    add(role, node, has_controller ? ProcessRole::kCombined : ProcessRole::kBroker);
  }
  imported_runtime::write_supervision(role, cluster, exceptions_, report_);
  imported_runtime::write_ephemeral(role, "brokers", cluster);
}

}  // namespace kraftsim::tools
