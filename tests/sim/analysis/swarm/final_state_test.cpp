// In generated scenarios, the state at time 0 and the events that follow give the final state.
// The final state is read from the metadata, and the events come from observations, so the two are independent.
#include <map>
#include <set>

#include <doctest/doctest.h>

#include "sim/analysis/swarm/swarm.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/run/runner.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario::final_state_test {
namespace {

using kraft::NodeId;
using Nodes = std::set<NodeId>;
/// The leader, the replication factor and the ISR of each partition.
using Partitions = std::map<std::pair<std::string, std::int32_t>, std::tuple<NodeId, std::int64_t, Nodes>>;

struct State {
  Nodes voters;
  Nodes unfenced;
  std::map<std::string, std::string> features;
  Partitions partitions;
};

State state_of(const measure::Measures& measures) {
  const measure::FinalState tables = measures.final_state.value_or(measure::FinalState{});
  State state;
  for (const measure::FinalNode& each : tables.nodes) {
    if (each.is_voter) state.voters.insert(each.node);
    if (each.registration == cluster::Registration::kUnfenced) state.unfenced.insert(each.node);
  }
  for (const auto& [name, level] : tables.features) state.features[name] = level;
  for (std::size_t i = 0; i < tables.partitions.size(); ++i) {
    const auto [topic, index, set] = tables.partitions.at(i);
    state.partitions[{topic, index}] = {set.leader.value_or(NodeId(-1)), std::ssize(set.replicas),
                                        Nodes(set.isr.begin(), set.isr.end())};
  }
  return state;
}

void apply_change(const cluster::LeadershipsChanged& changed, Partitions& partitions) {
  if (changed.is_complete) partitions.clear();
  changed.visit([&](const cluster::PartitionStatus& status) {
    const std::pair key(status.topic, status.index);
    partitions[key] = {status.leader.value_or(cluster::LeadershipsChanged::kNoLeader),
                       static_cast<std::int32_t>(status.replicas.size()), Nodes(status.isr.begin(), status.isr.end())};
    if (status.replicas.empty()) partitions.erase(key);
  });
}

void apply_events(const measure::Measures& measures, State& state) {
  for (const measure::Entry& event : measures.events) {
    if (event.kind == measure::Kind::kVoterSet) state.voters = Nodes(event.nodes.begin(), event.nodes.end());
    if (event.kind != measure::Kind::kFeatureChange) continue;
    state.features[event.text.substr(0, event.text.find(' '))] = event.text.substr(event.text.rfind(' ') + 1);
  }
}

TEST_CASE("the initial state and the events give the final state") {
  std::map<std::string, int> reached;
  for (std::uint64_t seed = 1; seed <= 600; ++seed) {
    SwarmOptions options;
    options.coordination = seed % 3 == 0 ? Coordination::kZookeeper : Coordination::kKraft;
    const Scenario scenario = read_text(text_of(swarm_scenario(seed, options)), "generated");
    Run run(scenario, scenario.coordination.front(), seed, {});
    while (!run.is_over() && (!run.began() || run.plane().world().now() < *run.began() - Duration(1))) {
      run.step_until(run.began() ? *run.began() - Duration(1) : kraft::kNever);
    }
    const State initial = state_of(run.result().measures);
    State state = initial;
    while (run.step_until(kraft::kNever)) {
      for (const cluster::Observation& each : run.observations()) {
        if (const auto* changed = get_if<cluster::LeadershipsChanged>(&each.fact))
          apply_change(*changed, state.partitions);
        if (const auto* fence = get_if<cluster::BrokerFenceChanged>(&each.fact)) {
          state.unfenced.erase(each.node);
          if (!fence->fenced) state.unfenced.insert(each.node);
        }
      }
    }
    const measure::Measures measures = run.result().measures;
    if (initial.voters.empty() || measures.cut_short) continue;
    std::vector<Pending> pending = run.pending(PendingScope::kAll);
    std::erase_if(pending, [](const Pending& item) { return item.kind == Pending::Kind::kFault; });
    const auto essence = [](const Pending& item) { return std::tie(item.kind, item.nodes, item.partitions); };
    CHECK_MESSAGE(std::ranges::equal(pending, measures.final_state.value().degraded, {}, essence, essence), seed);
    apply_events(measures, state);
    std::erase_if(state.unfenced, [&](NodeId node) {
      return std::ranges::count(scenario.clusters.front().brokers, node, &cluster::NodeSpec::id) == 0;
    });
    const State last = state_of(measures);
    CAPTURE(seed);
    CHECK(state.voters == last.voters);
    CHECK(state.unfenced == last.unfenced);
    CHECK(state.features == last.features);
    CHECK(state.partitions == last.partitions);
    if (initial.voters != last.voters) ++reached["voters"];
    if (initial.unfenced != last.unfenced) ++reached["registrations"];
    if (initial.features != last.features) ++reached["features"];
    if (initial.partitions != last.partitions) ++reached["partitions"];
    if (!measures.ends_degraded()) continue;
    ++reached["degraded"];
    CHECK(std::ranges::count(impact_table(measures, scenario.clusters.front()), measure::ImpactStatus::kAffected,
                             &measure::ImpactRow::status) > 0);
  }
  CHECK(reached.size() == 5);
}

}  // namespace
}  // namespace kraftsim::scenario::final_state_test
