// The fourth stage of an import: writes the parts of the scenario for nodes, settings, topics and workload, and reports
// the values that they use.
#include "sim/ops/import/detail/importer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/host/membership.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/zoo_cfg.hpp"
#include "sim/ops/import/detail/imported_topics.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace {

using scenario::Document;

/// Racks are given to nodes in turn: the shortest list that gives each node its own.
std::vector<std::string> in_turn(std::vector<std::string> racks) {
  for (std::size_t period = 1; period < racks.size(); ++period) {
    bool repeats = true;
    for (std::size_t i = period; i < racks.size(); ++i) repeats = repeats && racks[i] == racks[i - period];
    if (repeats) return {racks.begin(), racks.begin() + static_cast<std::ptrdiff_t>(period)};
  }
  return racks;
}

/// Unless they are the default: 1, 2, 3 and so on.
void write_ids(const std::vector<kraft::NodeId>& ids, Document& into) {
  std::int32_t position = 0;
  if (std::ranges::all_of(ids, [&](kraft::NodeId id) { return id.value() == ++position; })) return;
  for (const kraft::NodeId id : ids) into["ids"].push_back(id.value());
}

}  // namespace

/// Into a role's part of the scenario, and the exceptions among its nodes.
void Importer::write_settings(const RoleSettings& settings, std::string_view role, const std::vector<NodeId>& nodes,
                              Document& into) {
  std::map<NodeId, std::size_t> numbers;
  for (const NodeId id : nodes) numbers.emplace(id, numbers.size() + 1);
  std::map<NodeId, Document> exceptions;
  for (const RoleSettings::Setting& setting : settings.settings()) {
    const std::string key(setting.key->name);
    const auto written = [&](std::int64_t number) {
      return setting.key->choices.empty() ? Document(number) : Document(setting.key->text(number));
    };
    if (setting.must_be_stated) into["config"][key] = written(setting.usual.number);
    for (const auto& [id, value] : setting.other) exceptions[id][key] = written(value.number);
  }
  for (const auto& [id, values] : exceptions) {
    if (const auto number = numbers.find(id); number != numbers.end()) {
      exceptions_[fmt::format("{}:{}", role, number->second)]["config"] = values;
    } else {
      report_.ignore(fmt::format("the settings of nodes that are not a {} of this cluster", role), "node " + line(id));
    }
  }
}

/// Nodes whose settings name other voters than the cluster has, or have several at the same localhost, where each
/// finds itself: what comes of that the run shows.
void Importer::write_voters(std::string_view role, const std::vector<NodeId>& nodes) {
  if (quorum_.dynamic || with_zookeeper_) return;
  std::vector<std::string> agreed;
  for (std::size_t i = 1; i <= voters_.value; ++i) agreed.push_back(fmt::format("{}@host:9093", i));
  std::ranges::sort(agreed);
  for (const QuorumNode& node : quorum_.nodes) {
    const std::string voters = node.settings.value("controller.quorum.voters");
    if (!node.settings.has("process.roles", role) || has_placeholder(voters)) continue;
    const auto place = std::ranges::find(nodes, node.id);
    const std::vector<cluster::VoterAddress> said = cluster::parse_voters(voters);
    if (said.empty() || place == nodes.end()) continue;
    std::map<std::string_view, std::size_t> uses;
    for (const cluster::VoterAddress& voter : said) ++uses[voter.address];
    std::vector<std::string> here;
    for (const cluster::VoterAddress& voter : said) {
      const auto controller = std::ranges::find(controllers_, voter.id);
      if (controller == controllers_.end()) continue;
      const bool lost = voter.is_local() && uses[voter.address] > 1;
      here.push_back(fmt::format("{}@{}:9093", controller - controllers_.begin() + 1, lost ? "localhost" : "host"));
    }
    std::ranges::sort(here);
    if (here.empty() || here == agreed) continue;
    exceptions_[fmt::format("{}:{}", role, place - nodes.begin() + 1)]["voters"] =
        fmt::format("{}", fmt::join(here, ","));
  }
}

/// Partitions are spread over as many log directories as most brokers have.
void Importer::write_log_dirs(Document& into) {
  if (with_zookeeper_) return;
  std::map<std::size_t, std::size_t> counts;
  std::map<std::size_t, Origin> origins;
  const auto add = [&](std::size_t directories, const Origin& origin) {
    ++counts[std::max<std::size_t>(1, directories)];
    origins.try_emplace(directories, origin);
  };
  if (state_ != nullptr && !state_->brokers.empty()) {
    const Origin origin = state_origin();
    for (const auto& [id, broker] : state_->brokers) add(broker.log_dirs.size(), origin);
  } else {
    for (const QuorumNode& node : quorum_.nodes) {
      if (is_broker(node)) add(node.settings.list("log.dirs").size(), node.settings.origin("log.dirs"));
    }
  }
  if (counts.empty()) return;
  const auto how_often = [](const auto& count) { return count.second; };
  const std::size_t usual = std::ranges::max_element(counts, {}, how_often)->first;
  if (usual > 1) {
    into["log_dirs"] = usual;
    report_.read("log directories per broker", std::to_string(usual), origins[usual]);
  }
  if (counts.size() > 1) {
    report_.assume(fmt::format("brokers have {} to {} log directories; each is simulated with {}",
                               counts.begin()->first, counts.rbegin()->first, usual));
  }
}

/// So that the loss of a rack includes its controllers. A combined node has the rack of its broker.
void Importer::write_controller_racks(Document& into) {
  if (is_combined_) return;
  std::vector<std::string> racks;
  for (const NodeId id : controllers_) {
    const auto broker = brokers_.find(id);
    racks.push_back(racks_origin_ && broker != brokers_.end() ? broker->second : configured_rack(id));
  }
  if (racks.size() >= voters_.value && std::ranges::count(racks, "") == 0) {
    into["racks"] = in_turn(std::move(racks));
    return;
  }
  for (std::size_t i = 0; i < racks.size(); ++i) {
    if (!racks[i].empty()) exceptions_[fmt::format("controller:{}", i + 1)]["rack"] = racks[i];
  }
}

Document Importer::controllers() {
  Document result{{"count", voters_.value}};
  const std::size_t observers = controllers_.size() - std::min(controllers_.size(), voters_.value);
  if (observers > 0) result["observers"] = observers;
  const bool found_by_address = std::ranges::any_of(quorum_.nodes, [](const QuorumNode& node) {
    return !node.settings.list("controller.quorum.bootstrap.servers").empty();
  });
  const auto kraft_version = feature(cluster::kKraftVersionFeature);
  const bool dynamic =
      quorum_.dynamic || (quorum_.voters.empty() && found_by_address) || (kraft_version && kraft_version->level > 0);
  if (dynamic) result["kraft_version"] = 1;
  report_.read(
      "controllers",
      fmt::format("{} ({}{})", voters_.value, dynamic ? "dynamic" : "static", is_combined_ ? ", combined" : ""),
      voters_.origin);
  if (observers > 0) report_.read("observer controllers", std::to_string(observers), voters_.origin);
  write_controller_racks(result);
  write_settings(*coordinator_settings_, "controller", controllers_, result);
  write_voters("controller", controllers_);
  if (!is_combined_) write_ids(controllers_, result);
  return result;
}

/// A scenario's controllers inherit min.insync.replicas from its brokers unless it is stated. Real ones do not.
void Importer::state_controller_min_isr(Document& document) const {
  if (with_zookeeper_ || broker_settings_->usual(keys::kMinInsyncReplicas.name) == 1) return;
  Document& config = document["controllers"]["config"];
  if (!config.contains(keys::kMinInsyncReplicas.name)) config[keys::kMinInsyncReplicas.name] = 1;
}

Document Importer::servers() {
  Document result{{"count", voters_.value}};
  report_.read("ZooKeeper servers", std::to_string(voters_.value), voters_.origin);
  std::vector<NodeId> ids;
  for (std::size_t i = 1; i <= voters_.value; ++i) ids.emplace_back(static_cast<std::int32_t>(i));
  write_settings(*coordinator_settings_, "zookeeper", ids, result);
  std::vector<NodeId> listed;
  const Properties settings = deployment_.zookeeper.empty() ? Properties() : deployment_.zookeeper.front().settings;
  for (const auto& [id, server] : listed_zookeeper_servers(settings)) {
    if (!server.is_observer && id >= 0 && std::in_range<std::int32_t>(id))
      listed.emplace_back(static_cast<std::int32_t>(id));
  }
  if (listed.size() == voters_.value) write_ids(listed, result);
  return result;
}

Document Importer::brokers() {
  Document result{{"count", broker_count_.value}};
  report_.read("brokers", std::to_string(broker_count_.value), broker_count_.origin);
  std::vector<NodeId> ids;
  std::vector<std::string> racks;
  for (const auto& [id, rack] : brokers_) {
    ids.push_back(id);
    racks.push_back(rack);
  }
  if (racks_origin_) {
    const std::set<std::string> distinct(racks.begin(), racks.end());
    report_.read("racks", abbreviated_list({distinct.begin(), distinct.end()}, 4), *racks_origin_);
    result["racks"] = in_turn(std::move(racks));
  }
  write_log_dirs(result);
  write_settings(*broker_settings_, "broker", ids, result);
  if (!is_combined_) write_voters("broker", ids);
  write_ids(ids, result);
  return result;
}

Document Importer::topics() {
  const ImportedTopics& all = deployment_.topics;
  if (all.empty() || broker_count_.value == 0) {
    if (!all.empty()) report_.ignore("the topics, because there is no broker", {}, all.front().origin);
    if (state_ == nullptr && broker_count_.value > 0) {
      report_.assume("the input contains no topics; the run creates some");
    }
    return Document::array();
  }
  const std::int64_t largest = max_topic_partitions();
  std::int64_t partitions = 0;
  std::int64_t narrowed = 0;
  std::int64_t divided = 0;
  for (const Deployment::Topic& topic : all) {
    partitions += topic.partitions;
    if (std::cmp_greater(topic.replicas, broker_count_.value)) ++narrowed;
    if (topic.partitions > largest) ++divided;
  }
  report_.read("topics", fmt::format("{} ({})", all.size(), support::plural(partitions, "partition", "partitions")),
               all.front().origin);
  if (narrowed > 0) {
    report_.assume(fmt::format("{} more replicas than there are brokers; the replication factor is reduced",
                               support::plural(narrowed, "topic has", "topics have")),
                   {}, {}, /*withholds_pass=*/!broker_count_.is_certain);
  }
  if (divided > 0) {
    report_.assume(fmt::format("{} more than {} partitions; each is simulated as several topics",
                               support::plural(divided, "topic has", "topics have"), largest));
  }
  report_.assume("the workload creates up to 20 additional topics; remove \"workload\" to prevent this");
  return topic_shapes(all, broker_count_.value, TopicSelection::kAll, !options_.anonymous);
}

/// With the brokers' defaults. Without default.replication.factor, they are replicated like the existing topics.
Document Importer::new_topics() {
  std::int64_t existing = 1;
  for (const Deployment::Topic& topic : deployment_.topics) existing = std::max(existing, topic.replicas);
  const Properties settings = usual_broker_settings();
  const auto set_to = [&](const char* key, std::int64_t fallback, std::int64_t most) {
    const auto stated = config_integer(settings.value(key));
    const std::int64_t used = std::clamp<std::int64_t>(stated.value_or(fallback), 1, most);
    if (stated == used) {
      report_.read(fmt::format("workload {}", key), std::to_string(used), settings.origin(key));
    } else if (settings.contains(key)) {
      report_.assume(fmt::format("{} is not a number from 1 to {}; the workload uses {}", key, most, used), {},
                     settings.origin(key));
    }
    return used;
  };
  Document result{{"every", "500ms"}, {"keep", 20}};
  if (const auto count = set_to("num.partitions", 1, max_topic_partitions()); count > 1) result["partitions"] = count;
  result["replication"] =
      set_to(keys::kDefaultReplicationFactor.name, existing, static_cast<std::int64_t>(broker_count_.value));
  return result;
}

std::string Importer::description() const {
  const char* const fault = broker_count_.value > 0 ? "A broker is killed." : "The active controller is killed.";
  if (state_ == nullptr || options_.anonymous) return fmt::format("Imported from an existing cluster. {}", fault);
  if (zookeeper_) return fmt::format("Imported from ZooKeeper data up to zxid {:#x}. {}", zookeeper_->last_zxid, fault);
  return fmt::format("Imported from a metadata log that ends at offset {}. {}", state_->end_offset, fault);
}

}  // namespace kraftsim::tools
