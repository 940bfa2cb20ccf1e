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
/// The leader, the replication factor and the ISR of a partition.
using Leadership = std::tuple<NodeId, std::int64_t, Nodes>;
/// The number of partitions with each.
using Partitions = std::map<Leadership, std::int64_t>;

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
    ++state.partitions[{set.leader.value_or(NodeId(-1)), std::ssize(set.replicas), {set.isr.begin(), set.isr.end()}}];
  }
  return state;
}

/// Follows the classes of partitions from the start of a run.
struct Classes {
  std::map<cluster::ClassId, Leadership> leaderships;
  Partitions partitions;

  void observe(const scenario::Run& run) {
    for (const cluster::Observation& each : run.observations()) {
      const auto* const changed = get_if<cluster::ClassesChanged>(&each.fact);
      for (const cluster::ClassMove& move : changed == nullptr ? std::vector<cluster::ClassMove>{} : changed->moves) {
        if (move.from != cluster::kNoClass) {
          const auto& from = leaderships.at(move.from);
          partitions[from] -= move.partitions;
          if (partitions[from] == 0) partitions.erase(from);
        }
        if (move.to == cluster::kNoClass) continue;
        leaderships[move.to] = {move.leader, move.replicas, {move.isr.begin(), move.isr.end()}};
        partitions[leaderships[move.to]] += move.partitions;
      }
    }
  }
};

/// Classes hold only simulated brokers. In ZooKeeper mode they hold what the controller has announced, which can lag
/// behind the znodes that the final state is read from.
bool classes_are_complete(const measure::Measures& measures, const cluster::ClusterSpec& spec, Coordination mode) {
  const measure::FinalState tables = measures.final_state.value_or(measure::FinalState{});
  const auto is_simulated = [&](NodeId node) {
    return std::ranges::count(spec.brokers, node, &cluster::NodeSpec::id) > 0;
  };
  for (std::size_t i = 0; i < tables.partitions.size(); ++i) {
    const auto [topic, index, set] = tables.partitions.at(i);
    if (!std::ranges::all_of(set.replicas, is_simulated)) return false;
  }
  const auto is_unannounced = [](const Pending& item) {
    using Kind = Pending::Kind;
    return item.kind == Kind::kNoController || item.kind == Kind::kFailover || item.kind == Kind::kOperation;
  };
  return mode == Coordination::kKraft || std::ranges::none_of(tables.degraded, is_unannounced);
}

std::string partitions_text(const Partitions& all) {
  std::string lines;
  for (const auto& [leadership, count] : all) {
    const auto& [leader, replicas, isr] = leadership;
    lines += std::to_string(count) + " with " + std::to_string(replicas) + " replicas, leader and ISR:";
    lines += " " + std::to_string(leader.value());
    for (const NodeId member : isr) lines += " " + std::to_string(member.value());
    lines += "\n";
  }
  return lines;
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
    Classes classes;
    while (!run.is_over() && (!run.began() || run.plane().world().now() < *run.began() - Duration(1))) {
      run.step_until(run.began() ? *run.began() - Duration(1) : kraft::kNever);
      classes.observe(run);
    }
    const State initial = state_of(run.result().measures);
    State state = initial;
    while (run.step_until(kraft::kNever)) {
      classes.observe(run);
      for (const cluster::Observation& each : run.observations()) {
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
    if (classes_are_complete(measures, scenario.clusters.front(), scenario.coordination.front())) {
      CHECK(partitions_text(classes.partitions) == partitions_text(last.partitions));
      if (initial.partitions != last.partitions) ++reached["partitions"];
    }
    if (initial.voters != last.voters) ++reached["voters"];
    if (initial.unfenced != last.unfenced) ++reached["registrations"];
    if (initial.features != last.features) ++reached["features"];
    if (!measures.ends_degraded()) continue;
    ++reached["degraded"];
    CHECK(std::ranges::count(impact_table(measures, scenario.clusters.front()), measure::ImpactStatus::kAffected,
                             &measure::ImpactRow::status) > 0);
  }
  CHECK(reached.size() == 5);
}

}  // namespace
}  // namespace kraftsim::scenario::final_state_test
