// A simulated cluster elects its own leader, so a fault targets the role that the real node had at the time, with a
// label that keeps the real nodes apart.
// Simulated processes start instantly, so a restart happens when the real node was listening again.
#include "sim/incident/replay/incident_scenario.hpp"

#include <fmt/format.h>

#include "sim/cluster/keys/catalog.hpp"
#include "sim/cluster/versions.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::incident {
namespace {

using cluster::Coordination;
using scenario::Document;

constexpr Millis kLead = 10 * kSecond;
constexpr Millis kTail = kMinute;
constexpr std::size_t kMostFaults = 200;
constexpr Millis kLongestReplay = 6 * kHour;

std::string span_value(Millis length) {
  return scenario::duration_value(std::chrono::milliseconds(std::max<Millis>(length, 1)));
}

class ScenarioWriter {
 public:
  explicit ScenarioWriter(const Incident& incident)
      : incident_(incident), logs_(incident.logs), mode_(incident.nodes.mode()), release_(choose_release()) {}

  IncidentScenario write() && {
    const std::vector<InferredFault>& faults = incident_.faults;
    const Millis origin = (faults.empty() ? logs_.from : faults.front().at) - kLead;
    Millis end = origin + kLead;
    for (const InferredFault& fault : faults)
      end = std::max(end, fault.listening.value_or(fault.until.value_or(fault.at)));
    if (faults.size() > kMostFaults || end - origin > kLongestReplay) {
      throw tools::FileError(
          fmt::format("expected at most {} faults within {} hours for a scenario, found {} in {} hours; select one "
                      "incident with --since and --until",
                      kMostFaults, kLongestReplay / kHour, faults.size(), (end - origin + kHour - 1) / kHour));
    }
    Document document{
        {"version", 1},
        {"name", "incident"},
        {"description", fmt::format("The faults inferred from a cluster's logs. Time 0 is {}.", iso_text(origin))},
        {"coordination", line(mode_)},
        {"kafka", release_},
        {"duration", span_value(((end + kTail - origin) / kSecond + 1) * kSecond)},
        {"cluster", cluster_section(origin + kLead)},
        {"workload", Document::array({{{"clients", {{"producers", 1}, {"consumers", 1}}}}})},
        {"faults", Document::array()}};
    for (const InferredFault& fault : faults) document["faults"].push_back(fault_item(fault, origin));
    assumptions_.emplace_back("Settings that no log or properties file states have their defaults.");
    assumptions_.emplace_back(
        "The network, the disks and the CPUs are those of the default profile, and topics are empty.");
    static_cast<void>(scenario::read_text(scenario::text_of(document), "incident.json"));  // throws if it is invalid
    return {scenario::text_of(document), std::move(assumptions_)};
  }

 private:
  std::string choose_release() {
    if (logs_.release && cluster::is_release(*logs_.release) && cluster::has(*logs_.release, mode_))
      return *logs_.release;
    std::string newest;
    for (const std::string_view series : cluster::kafka_versions()) {
      const bool fits = cluster::version_number(series) <= std::max(logs_.newest_release, logs_.oldest_release);
      if (fits && cluster::has(series, mode_)) newest = series;
    }
    assumptions_.push_back(fmt::format(
        "The logs state no release that can be simulated; Kafka {} is the newest with their messages.", newest));
    return newest;
  }

  /// The settings of the first node in the role that differ from the release's defaults.
  Document nodes_section(const std::vector<std::int32_t>& ids, cluster::KeyRole role, const char* noun) {
    Document section{{"count", ids.empty() ? 3 : ids.size()}};
    if (ids.empty()) {
      assumptions_.push_back(fmt::format("The logs name no {}; three are assumed.", noun));
    } else {
      section["ids"] = ids;
    }
    keys::Values settings = role == cluster::KeyRole::kZookeeperServer ? logs_.ensemble_settings : keys::Values{};
    for (const std::int32_t id : role == cluster::KeyRole::kZookeeperServer ? std::vector<std::int32_t>{} : ids) {
      for (const auto& [key, value] : logs_.nodes.at({false, id}).settings) {
        const bool differs = settings.try_emplace(key, value).first->second != value;
        if (differs && cluster::find_key(key, mode_, role) != nullptr)
          assumptions_.push_back(
              fmt::format("Node {} has {}={}, but {} is simulated for all {}.", id, key, value, settings[key], noun));
      }
    }

    const keys::Values of_release = cluster::settings_of(release_, mode_, role);
    for (const auto& [name, value] : settings) {
      const cluster::ConfigKey* const key = cluster::find_key(name, mode_, role);
      if (key == nullptr || !key->choices.empty() || value == key->declared->number(of_release)) continue;
      section["config"][name] = key->is_boolean() ? Document(value != 0) : Document(value);
    }
    return section;
  }

  Document cluster_section(Millis first_fault) {
    const cluster::NodeIds& ids = incident_.nodes.ids();
    Document section;
    if (mode_ == Coordination::kKraft) {
      section["controllers"] = nodes_section(ids.controllers, cluster::KeyRole::kController, "controllers");
    } else {
      section["zookeeper"] = nodes_section(ids.servers, cluster::KeyRole::kZookeeperServer, "ZooKeeper servers");
    }
    section["brokers"] = nodes_section(ids.brokers, cluster::KeyRole::kBroker, "brokers");
    const auto combined = std::ranges::count_if(
        logs_.nodes, [](const auto& each) { return each.second.is_voter && each.second.is_broker; });
    if (combined > 0 && combined == std::ssize(ids.controllers)) {
      section["combined"] = true;
    } else if (combined > 0) {
      throw tools::FileError(fmt::format(
          "no scenario can be written: expected all or none of the {} controllers to be brokers too, found {}",
          ids.controllers.size(), combined));
    }
    // Voters keep their connections to each other for ten minutes after an election.
    const Term* const term = incident_.history.quorum.at_time(first_fault);
    if (term != nullptr && term->elected > first_fault - 10 * kMinute) section["uptime"] = "0s";
    section["topics"] = topics_section(section["brokers"]["count"].get<std::int32_t>());
    return section;
  }

  Document topics_section(std::int32_t brokers) {
    constexpr std::int32_t kMostPartitions = 9999;
    std::map<std::pair<std::int32_t, std::int32_t>, std::int32_t> counts;
    for (const auto& [name, shape] : logs_.topics)
      ++counts[{std::min(shape.partitions, kMostPartitions),
                std::min(shape.replication > 0 ? shape.replication : 3, brokers)}];
    assumptions_.emplace_back(counts.empty()
                                  ? "The logs name no topic; one with six partitions is assumed."
                                  : "Topics have the partitions and replicas that the logs mention, evenly placed.");
    if (counts.empty()) counts[{6, std::min(3, brokers)}] = 1;
    Document topics = Document::array();
    for (const auto& [shape, count] : counts)
      topics.push_back({{"count", count}, {"partitions", shape.first}, {"replication", shape.second}});
    return topics;
  }

  [[nodiscard]] static std::string labelled(std::string_view role, Node node) {
    return fmt::format("{} as {}-{}", role, node.is_zookeeper ? "zookeeper" : "node", node.id);
  }

  [[nodiscard]] std::string target_of(const InferredFault& fault) const {
    const Node node = fault.node;
    if (node.is_zookeeper)
      return labelled(incident_.history.ensemble.is_other(node, fault.at) ? "follower:any" : "coordinator:leader",
                      node);
    if (incident_.history.controller_at(fault.at) == node) return labelled("active_controller", node);
    if (logs_.nodes.at(node).is_voter) return labelled("follower:any", node);
    return mode_ == Coordination::kKraft ? fmt::format("broker:id={}", node.id) : labelled("broker:any", node);
  }

  Document fault_item(const InferredFault& fault, Millis origin) {
    FaultType type = fault.types.front();
    if (fault.types.size() > 1)
      assumptions_.push_back(fmt::format("The {} is replayed as a {}.", fault_title(logs_, fault), line(type)));
    if (type == FaultType::kPartition)
      assumptions_.push_back(
          fmt::format("The partition isolates {} from all other nodes.", node_name(logs_, fault.node)));
    if (fault.is_wiped && mode_ != Coordination::kKraft) {
      assumptions_.push_back(
          fmt::format("The disk loss of {} is not modelled in ZooKeeper mode.", node_name(logs_, fault.node)));
    } else if (fault.is_wiped && type != FaultType::kCrash) {
      assumptions_.push_back(
          fmt::format("The {} is replayed as a crash, because the node lost its disk.", fault_title(logs_, fault)));
      type = FaultType::kCrash;
    }
    Document action{{type == FaultType::kPartition ? "isolate" : "node", target_of(fault)}};
    const NodeLog& log = logs_.nodes.at(fault.node);
    // A network fault affects only the roles that it names.
    if (type == FaultType::kPartition && log.is_voter && log.is_broker)
      action["isolate"] = {target_of(fault), labelled("broker:any", fault.node)};
    if (type == FaultType::kCrash || type == FaultType::kStop) {
      if (fault.listening) action["restart_after"] = span_value(*fault.listening - fault.at);
      if (fault.is_machine) action["machine"] = true;
      if (fault.is_wiped && mode_ == Coordination::kKraft) action["wipe"] = true;
    } else if (fault.until || type == FaultType::kPause) {
      action["for"] = span_value(fault.until.value_or(fault.at + kLongestReplay + kTail) - fault.at);
    }
    return {{"at", span_value(fault.at - origin)}, {line(type), std::move(action)}};
  }

  const Incident& incident_;
  const Logs& logs_;
  Coordination mode_;
  std::vector<std::string> assumptions_;
  std::string release_;
};

}  // namespace

IncidentScenario scenario_of(const Incident& incident) {
  if (incident.history.conflict) throw tools::FileError("no scenario can be written: " + *incident.history.conflict);
  if (incident.nodes.mode() == Coordination::kMigration)
    throw tools::FileError(
        "expected the logs of one metadata mode for a scenario, found both; a migration cannot be replayed");
  try {
    return ScenarioWriter(incident).write();
  } catch (const scenario::ScenarioError& error) {
    const scenario::Diagnostic& first = error.diagnostics().front();
    throw tools::FileError(fmt::format("no scenario can be written: {}: {}", first.pointer, first.message));
  }
}

}  // namespace kraftsim::incident
