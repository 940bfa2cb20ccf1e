// Each znode's JSON, and the records that say the same.
#include "sim/ops/storage/zookeeper_cluster.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/metadata/acl_control.hpp"
#include "core/metadata/znode.hpp"
#include "core/protocol/base64.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/storage/zookeeper_data.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {
namespace {

using namespace kraft::protocol;
using kraft::NodeId;
using kraft::metadata::AclOperation;
using kraft::metadata::AclPattern;
using kraft::metadata::AclResource;
using kraft::metadata::ResourceType;
using kraft::metadata::entity_name;
using scenario::Document;

/// In the order of AclOperation, of which the first is 2.
constexpr std::array kOperations{
    "All",           "Read",          "Write",           "Create",       "Delete",          "Alter",
    "Describe",      "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite", "CreateTokens",
    "DescribeTokens"};
/// AclResource, likewise.
constexpr std::array kResources{"Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"};

template <std::size_t kCount> std::int8_t code(const std::array<const char*, kCount>& names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? 0 : static_cast<std::int8_t>(found - names.begin() + 2);
}

std::vector<std::string_view> parts_of(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const std::size_t end = std::min(path.find('/', 1), path.size());
    parts.push_back(path.substr(1, end - 1));
    path.remove_prefix(end);
  }
  return parts;
}

class Cluster {
 public:
  Cluster(std::string file, const ZookeeperData& data, const std::string& connect) : file_(std::move(file)) {
    cluster_.chroot = find_chroot(data, connect);
    cluster_.last_zxid = data.last_zxid;
    cluster_.incomplete = data.incomplete;
    const std::string& root = cluster_.chroot;
    const auto begin = data.znodes.lower_bound(root + "/");
    for (auto node = begin; node != data.znodes.end() && node->first.starts_with(root + "/"); ++node) {
      ++cluster_.znodes;
      path_ = node->first;
      take(parts_of(std::string_view(path_).substr(root.size())), node->second.data);
    }
    for (auto& [name, topic] : topics_) cluster_.state.topics[topic.first] = std::move(topic.second);
    if (const auto config = data.znodes.find("/zookeeper/config"); config != data.znodes.end()) {
      count_servers(config->second.data);
    }
  }

  ZookeeperCluster take() { return std::move(cluster_); }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    throw FileError(fmt::format("{}: {}: {}", file_, path_, what));
  }

  std::string find_chroot(const ZookeeperData& data, const std::string& connect) const {
    constexpr std::string_view kTopics = "/brokers/topics";
    std::vector<std::string> roots;
    for (const auto& [path, node] : data.znodes) {
      if (path.ends_with(kTopics)) roots.push_back(path.substr(0, path.size() - kTopics.size()));
    }
    if (roots.empty() && !data.incomplete.empty()) throw FileError(data.incomplete);
    if (roots.empty()) throw FileError(file_ + ": no Kafka cluster found; expected a /brokers/topics znode");
    const std::size_t slash = connect.find('/');
    std::string wanted = slash == std::string::npos ? "" : connect.substr(slash);
    while (wanted.ends_with('/')) wanted.pop_back();
    if (std::ranges::find(roots, wanted) != roots.end() && (!connect.empty() || roots.size() == 1)) return wanted;
    if (roots.size() == 1 && connect.empty()) return roots.front();
    for (std::string& root : roots) root = root.empty() ? "/" : root;
    throw FileError(fmt::format(
        "{}: found Kafka clusters at {}; {}", file_, fmt::join(roots, " and "),
        connect.empty()
            ? "provide a broker's server.properties, whose zookeeper.connect selects one"
            : fmt::format("zookeeper.connect is {}, so provide the configuration and data of the same cluster",
                          connect)));
  }

  Document json(const std::string& data) const {
    Document parsed = scenario::try_parse_document(data);
    if (!parsed.is_object()) fail("expected a JSON object");
    return parsed;
  }

  const Document* member(const Document& of, const char* key) const {
    const auto found = of.find(key);
    return found == of.end() || found->is_null() ? nullptr : &*found;
  }

  std::string text(const Document& of, const char* key) const {
    const Document* const value = member(of, key);
    if (value == nullptr) return {};
    if (!value->is_string()) fail(fmt::format("{} is not a string", key));
    return value->get<std::string>();
  }

  std::int32_t number(const Document& value, const char* what) const {
    if (!value.is_number_integer()) fail(fmt::format("{} is not an integer", what));
    return value.get<std::int32_t>();
  }

  std::vector<NodeId> ids(const Document* list, const char* what) const {
    std::vector<NodeId> found;
    if (list == nullptr) return found;
    if (!list->is_array()) fail(fmt::format("{} is not an array", what));
    for (const Document& each : *list) found.emplace_back(number(each, what));
    return found;
  }

  void take(const std::vector<std::string_view>& parts, const std::string& data) {
    const auto is = [&](std::initializer_list<std::string_view> begin, std::size_t size) {
      return parts.size() == size && std::ranges::equal(begin, std::span(parts).first(begin.size()));
    };
    if (is({"migration"}, 1)) {
      cluster_.knows_migration = true;
      cluster_.migration_is_empty = data.empty();
    }
    if (data.empty()) return;  // Kafka makes some paths before it has anything to say
    if (is({"brokers", "ids"}, 3)) broker(parts[2], json(data));
    if (is({"brokers", "topics"}, 3)) topic(std::string(parts[2]), json(data));
    if (is({"brokers", "topics"}, 6) && parts[5] == "state") partition(std::string(parts[2]), parts[4], json(data));
    if (is({"config"}, 3) && parts[1] != "changes") config(parts, json(data));
    if (is({"config", "users"}, 5)) config(parts, json(data));  // users/U/clients/C
    if (is({"kafka-acl"}, 3)) acls(AclPattern::kLiteral, parts[1], parts[2], json(data));
    if (is({"kafka-acl-extended", "prefixed"}, 4)) acls(AclPattern::kPrefixed, parts[2], parts[3], json(data));
    if (is({"cluster", "id"}, 2)) cluster_.cluster_id = text(json(data), "id");
    if (is({"latest_producer_id_block"}, 1)) producer_ids(json(data));
    if (is({"controller"}, 1)) cluster_.kraft_controls = has_kraft_epoch(json(data));
    if (is({"migration"}, 1)) {
      if (const Document said = json(data); const Document* const offset = member(said, "kraft_metadata_offset")) {
        if (!offset->is_number_integer()) fail("kraft_metadata_offset is not an integer");
        cluster_.migrated_up_to = offset->get<std::int64_t>();
      }
    }
  }

  bool has_kraft_epoch(const Document& controller) const {
    const Document* const epoch = member(controller, "kraftControllerEpoch");
    return epoch != nullptr && number(*epoch, "kraftControllerEpoch") >= 0;
  }

  void broker(std::string_view name, const Document& said) {
    const auto id = to_number<std::int32_t>(name);
    if (!id) fail("expected an integer broker id");
    RegisterBrokerRecord& record = cluster_.state.brokers[NodeId(*id)];
    record.broker_id = NodeId(*id);
    record.fenced = false;
    if (const std::string rack = text(said, "rack"); !rack.empty()) record.rack = rack;
  }

  std::pair<kraft::Uuid, ClusterState::Topic>& topic_named(const std::string& name) {
    const auto [place, is_new] = topics_.try_emplace(name);
    if (is_new) place->second = {{1, topics_.size()}, {.name = name}};
    return place->second;
  }

  /// Partitions that have no state yet are being created: they are there all the same.
  void topic(const std::string& name, const Document& said) {
    auto& [id, topic] = topic_named(name);
    if (const auto own = uuid_of(text(said, "topic_id"))) id = *own;
    const Document* const partitions = member(said, "partitions");
    if (partitions == nullptr || !partitions->is_object()) fail("partitions is not an object");
    for (const auto& [number_text, replicas] : partitions->items()) {
      const auto number = to_number<std::int32_t>(number_text);
      if (!number) fail("expected an integer partition id");
      PartitionRecord& record = topic.partitions[kraft::PartitionId(*number)];
      record.partition_id = kraft::PartitionId(*number);
      record.topic_id = id;
      for (const NodeId replica : ids(&replicas, "partitions")) record.replicas.push_back(replica);
      record.isr = record.replicas;
      record.leader = NodeId(-1);  // until its state znode is read
      for (const auto& [key, list] : {std::pair("removing_replicas", &record.removing_replicas),
                                      std::pair("adding_replicas", &record.adding_replicas)}) {
        const Document* const moved = member(said, key);
        if (moved == nullptr || !moved->is_object()) continue;
        for (const NodeId replica : ids(member(*moved, number_text.c_str()), key)) list->push_back(replica);
      }
    }
  }

  /// It comes after its topic: paths are sorted.
  void partition(const std::string& name, std::string_view number_text, const Document& said) {
    const auto id = to_number<std::int32_t>(number_text);
    if (!id) fail("expected an integer partition id");
    auto& partitions = topic_named(name).second.partitions;
    const auto found = partitions.find(kraft::PartitionId(*id));
    if (found == partitions.end()) return;  // the topic is being deleted
    PartitionRecord& record = found->second;
    if (const Document* const isr = member(said, "isr")) {
      record.isr.clear();
      for (const NodeId replica : ids(isr, "isr")) record.isr.push_back(replica);
    }
    if (const Document* const leader = member(said, "leader")) record.leader = NodeId(number(*leader, "leader"));
    if (const Document* const epoch = member(said, "leader_epoch")) {
      record.leader_epoch = kraft::LeaderEpoch(number(*epoch, "leader_epoch"));
    }
  }

  /// Topics and brokers have settings; users, clients and addresses have quotas, and users credentials, too.
  void config(const std::vector<std::string_view>& parts, const Document& said) {
    const Document* const values = member(said, "config");
    if (values == nullptr || !values->is_object()) return;
    const std::string_view kind = parts[1];
    const auto name = entity_name(parts[2]);
    for (const auto& [key, value] : values->items()) {
      if (!value.is_string()) fail(fmt::format("{} is not a string", key));
      const auto text = value.get<std::string>();
      if (kind == "topics" || kind == "brokers") {
        const ResourceType type = kind == "topics" ? ResourceType::kTopic : ResourceType::kBroker;
        apply(ConfigRecord{.resource_type = static_cast<std::int8_t>(type),
                           .resource_name = name.value_or(""),
                           .name = key,
                           .value = text});
      } else if (key.starts_with("SCRAM-")) {
        apply(UserScramCredentialRecord{.name = name.value_or(""),
                                        .mechanism = static_cast<std::int8_t>(key == "SCRAM-SHA-512" ? 2 : 1)});
      } else if (kind == "users" || kind == "clients" || kind == "ips") {
        quota(parts, key, text);
      }
    }
  }

  void quota(const std::vector<std::string_view>& parts, const std::string& key, const std::string& text) {
    constexpr std::array kKinds{std::pair("users", "user"), std::pair("clients", "client-id"), std::pair("ips", "ip")};
    ClientQuotaRecord record{.key = key};
    for (std::size_t i = 1; i + 1 < parts.size(); i += 2) {
      for (const auto& [folder, type] : kKinds) {
        if (parts[i] == folder)
          record.entity.push_back({.entity_type = type, .entity_name = entity_name(parts[i + 1])});
      }
    }
    char* end = nullptr;
    record.value = std::strtod(text.c_str(), &end);
    if (text.empty() || *end != '\0') fail(fmt::format("{} is not a number", key));
    apply(record);
  }

  void acls(AclPattern pattern, std::string_view type, std::string_view name, const Document& said) {
    const Document* const rules = member(said, "acls");
    if (rules == nullptr) return;
    if (!rules->is_array()) fail("acls is not an array");
    for (const Document& rule : *rules) {
      if (!rule.is_object()) fail("an ACL is not an object");
      AccessControlEntryRecord record{
          .id = {2, cluster_.state.settings.acls.size() + 1},
          .resource_type = code(kResources, type),
          .resource_name = std::string(name),
          .pattern_type = static_cast<std::int8_t>(pattern),
          .principal = text(rule, "principal"),
          .host = text(rule, "host"),
          .operation = code(kOperations, text(rule, "operation")),
          .permission_type = static_cast<std::int8_t>(text(rule, "permissionType") == "Deny" ? 2 : 3)};
      if (record.resource_type == 0 || record.operation == 0) fail("unknown ACL resource type or operation");
      apply(record);
    }
  }

  void producer_ids(const Document& said) {
    const auto end = to_number<std::int64_t>(text(said, "block_end"));
    if (!end) fail("block_end is not a number");
    apply(ProducerIdsRecord{.next_producer_id = *end + 1});
  }

  void apply(const MetadataRecord& record) { kraft::metadata::apply(cluster_.state.settings, record); }

  /// "server.1=host:2888:3888:participant;0.0.0.0:2181", a line each (ZooKeeper 3.5 and later).
  void count_servers(std::string_view config) {
    while (!config.empty()) {
      const std::size_t end = std::min(config.find('\n'), config.size());
      const std::string_view line = config.substr(0, end);
      if (line.starts_with("server.") && line.find(":observer") == std::string_view::npos) ++cluster_.servers;
      config.remove_prefix(std::min(end + 1, config.size()));
    }
  }

  std::string file_;
  std::string path_;  // of the znode that is looked at
  std::map<std::string, std::pair<kraft::Uuid, ClusterState::Topic>> topics_;
  ZookeeperCluster cluster_;
};

}  // namespace

ZookeeperCluster read_zookeeper_cluster(const std::vector<std::filesystem::path>& paths, const std::string& connect) {
  const ZookeeperData data = read_zookeeper_data(paths);
  return Cluster(data.source, data, connect).take();
}

}  // namespace kraftsim::tools
