// A simulated cluster elects its own leader, so a fault targets the role that the real node had at the time, with a
// label that keeps the real nodes apart.
// Simulated processes start instantly, so a restart happens when the real node was listening again.
#include "sim/ops/incident/replay/incident_scenario.hpp"

#include <fmt/format.h>

#include <span>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::incident {
namespace {

using cluster::Coordination;
using scenario::Document;

constexpr Millis kTail = kMinute;
constexpr std::size_t kMostFaults = 200;
constexpr Millis kLongestReplay = 6 * kHour;

std::string span_value(Millis length) {
  return scenario::duration_value(std::chrono::milliseconds(std::max<Millis>(length, 1)));
}

/// What the logs leave open, and how much of the incident is simulated.
struct Choices {
  Millis lead = 10 * kSecond;
  Millis tail = kTail;
  int loss_percent = 60;
  /// If not empty, the only brokers. Each then replicates from all others, and there is no consumer.
  std::set<Node> brokers{};
};

class ScenarioWriter {
 public:
  ScenarioWriter(const Incident& incident, const Choices& choices)
      : incident_(incident),
        logs_(incident.logs),
        choices_(choices),
        mode_(incident.nodes.mode()),
        release_(choose_release()) {}

  IncidentScenario write(std::span<const InferredFault> faults) && {
    const Millis origin = (faults.empty() ? logs_.from : faults.front().at) - choices_.lead;
    Millis end = origin + choices_.lead;
    for (const InferredFault& fault : faults)
      end = std::max(end, fault.listening.value_or(fault.until.value_or(fault.at)));
    if (faults.size() > kMostFaults || end - origin > kLongestReplay) {
      throw tools::FileError(
          fmt::format("expected at most {} faults within {} hours for a scenario, found {} in {} hours; select one "
                      "incident with --since and --until",
                      kMostFaults, kLongestReplay / kHour, faults.size(), (end - origin + kHour - 1) / kHour));
    }
    Document clients{{"producers", 1}, {"consumers", 1}};
    if (!choices_.brokers.empty()) clients = {{"producers", 1}, {"every", "500ms"}};
    Document document{
        {"version", 1},
        {"name", "incident"},
        {"description", fmt::format("The faults inferred from a cluster's logs. Time 0 is {}.", iso_text(origin))},
        {"coordination", line(mode_)},
        {"kafka", release_},
        {"duration", span_value(((end + choices_.tail - origin) / kSecond + 1) * kSecond)},
        {"cluster", cluster_section(origin + choices_.lead)},
        // A log shows a start only once the JVM runs, and does not show the size of the topics.
        {"recovery", {{"process_start", "0s"}, {"partition_size", "0B"}, {"produce_rate", "1kB/s"}}},
        {"workload", Document::array({{{"clients", std::move(clients)}}})},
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
    std::vector<std::int32_t> brokers = ids.brokers;
    std::erase_if(
        brokers, [&](std::int32_t id) { return !choices_.brokers.empty() && !choices_.brokers.contains({false, id}); });
    section["brokers"] = nodes_section(brokers, cluster::KeyRole::kBroker, "brokers");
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
    if (!choices_.brokers.empty()) counts = {{{2 * brokers, brokers}, 1}};
    Document topics = Document::array();
    for (const auto& [shape, count] : counts) {
      topics.push_back({{"count", count}, {"partitions", shape.first}, {"replication", shape.second}});
      if (logs_.min_isr > 0) topics.back()["min_insync_replicas"] = std::min(logs_.min_isr, shape.second);
    }
    return topics;
  }

  [[nodiscard]] static std::string labelled(std::string_view role, Node node) {
    return fmt::format("{} as {}-{}", role, node.is_zookeeper ? "zookeeper" : "node", node.id);
  }

  [[nodiscard]] std::string target_of(Node node, const InferredFault& fault) const {
    if (node.is_zookeeper)
      return labelled(incident_.history.ensemble.is_other(node, fault.at) ? "follower:any" : "coordinator:leader",
                      node);
    if (incident_.history.controller_at(fault.at) == node) return labelled("active_controller", node);
    if (logs_.nodes.at(node).is_voter) return labelled("follower:any", node);
    return mode_ == Coordination::kKraft ? fmt::format("broker:id={}", node.id) : labelled("broker:any", node);
  }

  [[nodiscard]] std::string broker_target(Node node, const InferredFault& fault) const {
    return logs_.nodes.at(node).is_voter ? labelled("broker:any", node) : target_of(node, fault);
  }

  /// The two ends of the links of a network fault.
  [[nodiscard]] Document ends_of(const InferredFault& fault, Explanation::Links links) const {
    const std::string own = target_of(fault.node, fault);
    if (links != Explanation::Links::kBrokers)
      return {{"from", own}, {"to", links == Explanation::Links::kAll ? "*" : "coordinators"}, {"both", true}};
    Document ends{
        {"from", Document::array({broker_target(fault.node, fault)})}, {"to", Document::array()}, {"both", true}};
    for (const Node peer : fault.broker_peers) ends["to"].push_back(broker_target(peer, fault));
    // On combined nodes, a fault spares the controllers only if it names both roles of one node on different sides.
    // A label selects a follower for this broker, whose controller no broker needs.
    if (logs_.nodes.at(fault.node).is_voter) ends["to"].push_back(labelled("follower:any", fault.node));
    return ends;
  }

  Document fault_item(const InferredFault& fault, Millis origin) {
    using enum FaultType;
    const Explanation chosen = fault.likeliest();
    FaultType type = chosen.type;
    if (fault.types.size() > 1 || type >= kPartition)
      assumptions_.push_back(fmt::format("The fault is replayed as: {}.", explanation_title(logs_, fault, chosen)));
    if (type == kBadLink)
      assumptions_.push_back(fmt::format("Those links lose {}% of their packets.", choices_.loss_percent));
    if (fault.is_wiped && mode_ != Coordination::kKraft) {
      assumptions_.push_back(
          fmt::format("The disk loss of {} is not modelled in ZooKeeper mode.", node_name(logs_, fault.node)));
    } else if (fault.is_wiped && type != kCrash) {
      assumptions_.push_back(
          fmt::format("The {} is replayed as a crash, because the node lost its disk.", fault_title(logs_, fault)));
      type = kCrash;
    }
    std::string name = line(type);
    Document action{{type == kPartition ? "isolate" : "node", target_of(fault.node, fault)}};
    const NodeLog& log = logs_.nodes.at(fault.node);
    if (type == kBadLink || chosen.links != Explanation::Links::kAll) {
      action = ends_of(fault, chosen.links);
      if (type == kBadLink) action["loss"] = choices_.loss_percent / 100.0;
      if (type == kPartition) name = "cut";
    } else if (type == kPartition && log.is_voter && log.is_broker) {
      action["isolate"] = {target_of(fault.node, fault), broker_target(fault.node, fault)};
    } else if (type == kStalledDisk) {
      action["node"] = broker_target(fault.node, fault);
    }
    if (type <= kStop) {
      if (fault.listening) action["restart_after"] = span_value(*fault.listening - fault.at);
      if (fault.is_machine) action["machine"] = true;
      if (fault.is_wiped && mode_ == Coordination::kKraft) action["wipe"] = true;
    } else if (fault.until || type == kPause || type == kStalledDisk) {
      action["for"] = span_value(fault.until.value_or(fault.at + kLongestReplay + kTail) - fault.at);
    }
    return {{"at", span_value(fault.at - origin)}, {name, std::move(action)}};
  }

  const Incident& incident_;
  const Logs& logs_;
  Choices choices_;
  Coordination mode_;
  std::vector<std::string> assumptions_;
  std::string release_;
};

IncidentScenario write_scenario(const Incident& incident, std::span<const InferredFault> faults,
                                const Choices& choices) {
  if (incident.history.conflict) throw tools::FileError("no scenario can be written: " + *incident.history.conflict);
  if (incident.nodes.mode() == Coordination::kMigration)
    throw tools::FileError(
        "expected the logs of one metadata mode for a scenario, found both; a migration cannot be replayed");
  try {
    return ScenarioWriter(incident, choices).write(faults);
  } catch (const scenario::ScenarioError& error) {
    const scenario::Diagnostic& first = error.diagnostics().front();
    throw tools::FileError(fmt::format("no scenario can be written: {}: {}", first.pointer, first.message));
  }
}

}  // namespace

IncidentScenario scenario_of(const Incident& incident) { return write_scenario(incident, incident.faults, {}); }

std::string trial_scenario(const Incident& incident, InferredFault fault, int loss_percent) {
  constexpr std::size_t kBrokers = 3;
  while (fault.broker_peers.size() >= kBrokers) fault.broker_peers.erase(fault.broker_peers.begin());
  Choices choices{
      .lead = 2 * kSecond, .tail = 20 * kSecond, .loss_percent = loss_percent, .brokers = fault.broker_peers};
  const Node controller = incident.history.controller_at(fault.at);
  for (const auto& [node, log] : incident.logs.nodes) {
    if (log.is_broker && (log.is_voter || node == fault.node || node == controller)) choices.brokers.insert(node);
  }
  for (const auto& [node, log] : incident.logs.nodes) {
    if (log.is_broker && choices.brokers.size() < kBrokers) choices.brokers.insert(node);
  }
  return write_scenario(incident, {&fault, 1}, choices).text;
}

}  // namespace kraftsim::incident
