// The options follow the scenario's release where older tools connect to ZooKeeper.
// tools/validation/repairs runs these commands on real Kafka.
#include "sim/analysis/explain/repair_commands.hpp"

#include <map>

#include <fmt/format.h>

#include "sim/model/spec/versions.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::scenario {

RepairCommands::Lines RepairCommands::on(const Nodes& nodes, const std::string& of_kafka,
                                         const std::string& of_zookeeper) const {
  Nodes servers;
  Nodes others;
  for (const kraft::NodeId node : nodes) {
    const auto partner = partner_of(*spec_, node);
    if (partner && !cluster::is_broker(node) && std::ranges::count(nodes, *partner) > 0) continue;
    (cluster::is_zookeeper_server(node, spec_->coordination) ? servers : others).push_back(node);
  }
  Lines lines;
  for (const auto& [these, command] : {std::pair(servers, of_zookeeper), std::pair(others, of_kafka)}) {
    if (these.empty() || command.empty()) continue;
    lines.push_back(fmt::format("{}  # on {}", command, names(these, spec_->naming())));
  }
  return lines;
}

const char* RepairCommands::address(const char* first_release_with_bootstrap) const {
  return cluster::is_before(spec_->release, first_release_with_bootstrap) ? "--zookeeper $ZOOKEEPER"
                                                                          : "--bootstrap-server $BOOTSTRAP";
}

RepairCommands::Lines RepairCommands::start(const Nodes& nodes) const {
  return on(nodes, "kafka-server-start.sh -daemon server.properties",
            "zookeeper-server-start.sh -daemon zookeeper.properties");
}

RepairCommands::Lines RepairCommands::stop(const Nodes& nodes) const {
  return on(nodes, "kafka-server-stop.sh", "zookeeper-server-stop.sh");
}

RepairCommands::Lines RepairCommands::format(const Nodes& nodes, bool has_dynamic_quorum) const {
  if (spec_->coordination != cluster::Coordination::kKraft) return {};
  return on(nodes,
            fmt::format("kafka-storage.sh format --cluster-id=$CLUSTER_ID --config server.properties{}",
                        has_dynamic_quorum ? " --no-initial-controllers" : ""),
            "");
}

RepairCommands::Lines RepairCommands::add_brokers(bool has_dynamic_quorum) const {
  const Nodes any{spec_->brokers.front().id};
  Lines lines = format(any, has_dynamic_quorum);
  lines.push_back(start(any).front());
  for (std::string& line : lines) line.replace(line.rfind('#'), std::string::npos, "# on each new broker");
  return lines;
}

RepairCommands::Lines RepairCommands::empty_servers(const Nodes& nodes) const {
  return on(nodes, "", "mv $DATA_DIR/version-2 $DATA_DIR/version-2.old");
}

/// Through a broker, the request can fail with NOT_LEADER_OR_FOLLOWER after a change of the quorum's leader.
RepairCommands::Lines RepairCommands::remove_voter(kraft::NodeId node) const {
  return {
      fmt::format("kafka-metadata-quorum.sh --bootstrap-controller $CONTROLLERS remove-controller --controller-id {} "
                  "--controller-directory-id=$OLD_DIRECTORY_ID",
                  shown_id(node, spec_->naming()))};
}

RepairCommands::Lines RepairCommands::add_voter(kraft::NodeId node) const {
  return on(
      {node},
      "kafka-metadata-quorum.sh --bootstrap-controller $CONTROLLERS --command-config server.properties add-controller",
      "");
}

RepairCommands::Lines RepairCommands::unregister(const Nodes& brokers) const {
  Lines lines;
  if (spec_->coordination != cluster::Coordination::kKraft) return lines;
  for (const kraft::NodeId broker : brokers) {
    lines.push_back(fmt::format("kafka-cluster.sh unregister --bootstrap-server $BOOTSTRAP --id {}",
                                shown_id(broker, spec_->naming())));
  }
  return lines;
}

RepairCommands::Lines RepairCommands::alter(const std::string& topic, const std::string& setting) const {
  return {fmt::format(
      "kafka-configs.sh {} --alter --entity-type {} --add-config {}", address(topic.empty() ? "1.1" : "2.5"),
      topic.empty() ? "brokers --entity-default" : "topics --entity-name " + shell_word(topic), setting)};
}

RepairCommands::Lines RepairCommands::reassign() const {
  const std::string tool =
      fmt::format("kafka-reassign-partitions.sh {} --reassignment-json-file {}", address("2.6"), kReassignmentFile);
  return {tool + " --execute", tool + " --verify  # until it has completed"};
}

RepairCommands::Lines RepairCommands::elect_unclean() {
  return {"kafka-leader-election.sh --bootstrap-server $BOOTSTRAP --election-type UNCLEAN --all-topic-partitions"};
}

Document reassignment_between(const measure::FinalState& before, const measure::FinalState& after,
                              cluster::Naming naming) {
  using Row = measure::FinalPartitions::Row;
  std::map<std::pair<std::string_view, std::int32_t>, const measure::ReplicaSet*> former;
  const auto any = [](const measure::ReplicaSet&) { return true; };
  before.partitions.for_each(any, [&](const Row& row) {
    former[{row.topic, row.index}] = &row.set;
    return true;
  });
  Document partitions = Document::array();
  after.partitions.for_each(any, [&](const Row& row) {
    const auto found = former.find({row.topic, row.index});
    if (found == former.end() || found->second->replicas == row.set.replicas) return true;
    Document replicas = Document::array();
    for (const kraft::NodeId replica : row.set.replicas) replicas.push_back(shown_id(replica, naming));
    partitions.push_back({{"topic", row.topic}, {"partition", row.index}, {"replicas", std::move(replicas)}});
    return true;
  });
  return {{"version", 1}, {"partitions", std::move(partitions)}};
}

}  // namespace kraftsim::scenario
