// The two properties on which an exploration rests: skipping equivalent placements loses no state, and a branch is the
// run of its saved scenario. The scenarios are those of the swarm, in all modes and with their own faults.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "sim/analysis/explore/detail/branches.hpp"
#include "sim/analysis/explore/plan.hpp"
#include "sim/analysis/swarm/draw.hpp"
#include "sim/analysis/swarm/mode_document.hpp"

namespace kraftsim::explore {
namespace {

using cluster::Coordination;
using std::chrono::milliseconds;

scenario::Document generated(std::uint64_t seed) {
  const Coordination mode = seed % 8 == 0   ? Coordination::kMigration
                            : seed % 4 == 1 ? Coordination::kZookeeper
                                            : Coordination::kKraft;
  return scenario::mode_document(scenario::text_of(scenario::draw_scenario(seed, mode)), "generated", {}, mode);
}

Window window_of(const Variant& variant, std::uint64_t seed, Duration length) {
  kraft::Rng rng = kraft::Rng::stream(seed, 0, "window");
  const Duration latest = std::min<Duration>(variant.scenario().duration, std::chrono::seconds(15));
  const Duration from = rng.between(Duration{}, latest / 2);
  return {from, from + std::min(length, latest / 2)};
}

/// As the protocol describes the node, which owes nothing to the versions that the search compares.
std::string state_of(const scenario::Run& run, NodeId node) {
  std::vector<std::string> parts;
  for (const std::string& line : run.plane().describe()) {
    if (line.starts_with(fmt::format("n{} ", node.value()))) parts.push_back(line);
  }
  REQUIRE_FALSE(parts.empty());
  for (const world::MessageInFlight& message : run.plane().world().messages_in_flight()) {
    if (message.from != node && message.to != node) continue;
    parts.push_back(fmt::format("{} {} {}", message.from.value(), message.to.value(), message.fingerprint));
  }
  std::ranges::sort(parts);
  std::string state;
  for (const std::string& part : parts) state += part + "\n";
  return state;
}

}  // namespace

TEST_CASE("the reduced search meets every state of a node and its messages that a fault after every event meets") {
  const KeepGoing always = [] { return true; };
  std::uint64_t placements = 0;
  std::uint64_t equivalent = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    const Variant variant(generated(seed), "generated", {.types = {"pause"}, .step = std::chrono::minutes(1)});
    const Window window = window_of(variant, seed, milliseconds(1500));
    Stepper stepper(always);
    const Trunk trunk(variant, seed, {}, false, stepper);
    const Instants all = trunk.instants(window);
    if (all.count == 0) continue;
    const std::vector<Placement> reduced = trunk.instants(window, {0, all.count}).placements;
    REQUIRE(reduced.size() == all.count);
    placements += all.count;
    equivalent += all.equivalent;

    scenario::Run run(variant.scenario(), variant.spec().coordination, seed, {});
    REQUIRE(stepper.begin(run));
    const kraft::Time zero = run.began().value_or(kraft::Time{});
    std::set<std::string> met;
    auto next = reduced.begin();
    for (Duration now = window.from - Duration(1); now + Duration(1) < window.to;) {
      for (; next != reduced.end() && next->at - Duration(1) <= now; ++next) {
        stepper.run_to(run, next->at - Duration(1));
        for (const NodeId node : variant.catalog().of(*next).nodes) {
          met.insert(state_of(run, node));
        }
      }
      stepper.run_to(run, now);
      if (run.is_over()) break;
      for (const cluster::ControlPlane::NodeState& node :
           run.plane().node_states(cluster::ControlPlane::Counts::kSkip)) {
        if (node.process == world::ProcessState::kDown) continue;
        const std::string state = state_of(run, node.node);
        REQUIRE_MESSAGE(met.contains(state), kraft::line(now), ": ", state);
      }
      now = run.plane().world().next_event_time().value_or(kraft::kNever) - zero;
    }
  }
  CHECK(placements > 5'000);
  CHECK(equivalent > placements);
}

TEST_CASE("a branch has the digest and the verdict of its saved scenario") {
  const KeepGoing always = [] { return true; };
  std::vector<std::string> types;
  for (const std::string_view type : fault_types()) types.emplace_back(type);
  std::set<std::string_view> placed;
  for (std::uint64_t seed = 101; seed <= 124; ++seed) {
    CAPTURE(seed);
    const Variant variant(generated(seed), "generated", {.types = types, .settle = std::chrono::seconds(10)});
    const Window window = window_of(variant, seed, milliseconds(600));
    Stepper stepper(always);
    kraft::Rng rng = kraft::Rng::stream(seed, 0, "placements");
    std::vector<Placement> faults;
    for (Window within = window; faults.size() < 2; within.from = faults.back().at + Duration(1)) {
      Trunk trunk(variant, seed, faults, seed % 3 == 0, stepper);
      const std::uint64_t count = trunk.instants(within).count;
      if (count == 0) break;
      const std::uint64_t number = rng.below(count);
      faults.push_back(trunk.instants(within, {number, number + 1}).placements.at(0));
      placed.insert(variant.catalog().of(faults.back()).type);
      const Branch branch = trunk.branch(faults.back());
      const scenario::RunResult replayed = scenario::run_document(variant.document_of(branch), "saved", {});
      CHECK(replayed.digest == branch.run.digest);
      if (!replayed.epoch_lockout) CHECK(replayed.verdict == branch.run.verdict);
    }
  }
  CHECK(placed.size() >= 8);
}

TEST_CASE("depth 2 has one position for each first placement") {
  for (std::uint64_t placements = 0; placements < 130; ++placements) {
    Plan plan;
    plan.depth = 2;
    plan.runs = {{.seed = 1, .placements = placements}, {.seed = 2}, {.seed = 3, .placements = 7}};
    std::set<std::pair<std::uint64_t, std::optional<std::uint64_t>>> first;
    std::set<std::pair<std::uint64_t, std::optional<std::uint64_t>>> second{{1, {}}, {2, {}}, {3, {}}};
    for (std::uint64_t position = 0; position < plan.positions(); ++position) {
      const Plan::Location location = plan.locate(position);
      CHECK((position < plan.first_recovery() ? first : second).emplace(location.run->seed, location.placement).second);
    }
    CHECK(first == second);
  }
}

}  // namespace kraftsim::explore
