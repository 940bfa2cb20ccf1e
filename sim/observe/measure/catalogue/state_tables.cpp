// A result without a final state has no rows in these tables.
// Brokers appear with their ids, as in the output of Kafka's tools.
#include "sim/observe/measure/catalogue/state_tables.hpp"

#include <fmt/ranges.h>

namespace kraftsim::measure {
namespace state_columns {
namespace {

using Integer = std::optional<std::int64_t>;

const FinalState& state(const Measures& measures) {
  // tidy: allow(static) because it is constant.
  static const FinalState kNone;
  return measures.final_state ? *measures.final_state : kNone;
}

template <auto kMember> std::string degraded_text(const Measures& m, std::size_t i) {
  return state(m).degraded[i].*kMember;
}
template <auto kMember> std::string node_text(const Measures& m, std::size_t i) { return state(m).nodes[i].*kMember; }
template <auto kMember> Integer node_flag(const Measures& m, std::size_t i) {
  return state(m).nodes[i].*kMember ? 1 : 0;
}
template <auto kMember> std::string feature_text(const Measures& m, std::size_t i) {
  return state(m).features[i].*kMember;
}
template <auto kMember> std::string broker_list(const Measures& m, std::size_t i) {
  return id_list(state(m).partitions.at(i).set.*kMember, m.naming());
}

std::string settings(const Measures& m, std::size_t i) {
  std::set<std::string> keys;
  for (const cluster::Reason& reason : state(m).degraded[i].reasons) {
    if (!reason.key.empty()) keys.insert(reason.key);
  }
  return fmt::format("{}", fmt::join(keys, ","));
}

std::string registration(const Measures& m, std::size_t i) {
  const FinalNode& node = state(m).nodes[i];
  return cluster::is_broker(node.node) ? line(node.registration) : "";
}

Integer leader(const Measures& m, std::size_t i) {
  const std::optional<NodeId> broker = state(m).partitions.at(i).set.leader;
  return broker ? Integer(cluster::shown_id(*broker, m.naming())) : std::nullopt;
}

}  // namespace
}  // namespace state_columns

std::string id_list(const std::vector<NodeId>& nodes, cluster::Naming naming) {
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : ",") + std::to_string(cluster::shown_id(node, naming));
  return text;
}

TableCard degraded_table() {
  using namespace state_columns;
  return {
      .name = "degraded",
      .per = "degraded item",
      .what = "what is still degraded when the run ends",
      .rows = [](const Measures& m) { return state(m).degraded.size(); },
      .columns = {{"kind", Unit::kNone, "its type, such as node_down or offline_partitions",
                   +[](const Measures& m, std::size_t i) { return line(state(m).degraded[i].kind); }},
                  {"text", Unit::kNone, "its description", &degraded_text<&Pending::text>},
                  {"waits_for", Unit::kNone, "what has to happen for it to end", &degraded_text<&Pending::waits_for>},
                  {"nodes", Unit::kNone, "the nodes that it concerns or waits for",
                   +[](const Measures& m, std::size_t i) {
                     return cluster::names(state(m).degraded[i].nodes, m.naming());
                   }},
                  {"partitions", Unit::kCount, "the number of partitions that it concerns",
                   +[](const Measures& m, std::size_t i) { return Integer(state(m).degraded[i].partitions); }},
                  {"settings", Unit::kNone, "the keys that limit its failing requests", &settings}},
      .timeline = true};
}

TableCard final_nodes_table() {
  using namespace state_columns;
  return {
      .name = "final_nodes",
      .per = "node",
      .what = "the processes, voters and registrations when the run ends",
      .rows = [](const Measures& m) { return state(m).nodes.size(); },
      .columns = {{"node", Unit::kNone, "its name",
                   +[](const Measures& m, std::size_t i) { return cluster::name(state(m).nodes[i].node, m.naming()); }},
                  {"state", Unit::kNone, "running, paused, down, or absent if it was removed or not yet added",
                   &node_text<&FinalNode::state>},
                  {"role", Unit::kNone, "its role or broker state, as it reports it", &node_text<&FinalNode::role>},
                  {"voter", Unit::kCount, "1 if its id is in the voter set", &node_flag<&FinalNode::is_voter>},
                  {"active_controller", Unit::kCount, "1 for the active controller",
                   &node_flag<&FinalNode::is_active_controller>},
                  {"registration", Unit::kNone, "of a broker: unfenced, fenced or none", &registration}},
      .timeline = true};
}

TableCard final_features_table() {
  using namespace state_columns;
  return {.name = "final_features",
          .per = "feature",
          .what = "the finalized KRaft features that the simulation depends on, when the run ends",
          .rows = [](const Measures& m) { return state(m).features.size(); },
          .columns = {{"feature", Unit::kNone, "its name", &feature_text<&FinalFeature::name>},
                      {"level", Unit::kNone, "as kafka-features.sh describe shows it",
                       &feature_text<&FinalFeature::level>}},
          .timeline = true};
}

TableCard final_partitions_table() {
  using namespace state_columns;
  return {
      .name = "final_partitions",
      .per = "partition",
      .what = "every partition when the run ends, according to the committed metadata",
      .rows = [](const Measures& m) { return state(m).partitions.size(); },
      .columns = {
          {"topic", Unit::kNone, "its topic",
           +[](const Measures& m, std::size_t i) { return state(m).partitions.at(i).topic; }},
          {"partition", Unit::kNone, "its index in the topic",
           +[](const Measures& m, std::size_t i) { return Integer(state(m).partitions.at(i).index); }},
          {"leader", Unit::kNone, "the id of its leader, if it has one", &leader},
          {"replicas", Unit::kNone, "the ids of its replicas", &broker_list<&ReplicaSet::replicas>},
          {"isr", Unit::kNone, "its in-sync replicas", &broker_list<&ReplicaSet::isr>},
          {"elr", Unit::kNone, "its eligible leader replicas", &broker_list<&ReplicaSet::elr>},
          {"last_known_elr", Unit::kNone, "its last known leader, with ELR", &broker_list<&ReplicaSet::last_known_elr>},
          {"min_isr", Unit::kCount, "the effective min.insync.replicas",
           +[](const Measures& m, std::size_t i) { return Integer(state(m).partitions.at(i).set.min_isr); }}}};
}

}  // namespace kraftsim::measure
