// An object is written before and after its change, and only the difference goes into the document.
#include "sim/scenario/edit.hpp"

#include <utility>

#include "core/base/digest.hpp"
#include "sim/scenario/detail/scenario_keys.hpp"
#include "sim/scenario/fault_text.hpp"

namespace kraftsim::scenario {
namespace {

void apply_difference(Document& object, const Document& before, const Document& after) {
  for (const auto& [name, value] : before.items()) {
    if (!after.contains(name)) object.erase(name);
  }
  for (const auto& [name, value] : after.items()) {
    const auto former = before.find(name);
    if (former != before.end() && *former == value) continue;
    if (former != before.end() && former->is_object() && value.is_object() && object.contains(name)) {
      apply_difference(object[name], *former, value);
    } else {
      object[name] = value;
    }
  }
}

template <class T, class Change>
void edit_object(Document& object, std::string_view type, Declare<T> declare, const Change& change) {
  const Value tree = tree_of(object);
  T value = read(ObjectView(object_type(type), &tree, {}, {}), declare);
  const Document before = write(declare, value);
  change(value);
  apply_difference(object, before, write(declare, std::move(value)));
}

}  // namespace

void edit(Document& document, const std::function<void(Scenario&)>& change) {
  edit_object(document, "scenario", scenario_keys, [&](StatedScenario& stated) {
    const Replay replay = stated.scenario.replay;
    change(stated.scenario);
    stated.scenario.replay = replay;  // only `edit_replay` keeps the timer phase
  });
}

void edit_replay(Document& document, const std::function<void(Replay&)>& change) {
  if (document.contains("replay")) return edit_object(document["replay"], "replay", replay_keys, change);
  const bool states_constant_warm_up = document.contains("warm_up") && document["warm_up"].is_string();
  const TimerPhase phase = default_timer_phase(states_constant_warm_up, /*has_replay=*/false);
  if (phase == TimerPhase::kRandom && !document.contains("timer_phase")) document["timer_phase"] = line(phase);
  Replay replay;
  change(replay);
  document["replay"] = write(replay_keys, std::move(replay));
}

void set_replay_seed(Document& document, std::uint64_t seed) {
  edit_replay(document, [&](Replay& replay) { replay.seed = seed; });
}

void start_replay_section(Document& document, std::uint64_t seed) {
  set_replay_seed(document, seed);
  document["replay"] = write(replay_keys, {.seed = seed, .invariant = {}, .digest = {}});
}

void set_replay_outcome(Document& document, std::uint64_t digest, std::span<const external::EngineBuild> builds) {
  edit_replay(document, [&](Replay& replay) {
    replay.digest = kraft::hex(digest);
    replay.builds.assign(builds.begin(), builds.end());
  });
}

void select_mode(Document& document, Coordination mode) { document["coordination"] = line(mode); }

void add_fault(Document& document, const cluster::Fault& fault) {
  document["faults"].push_back(parse_document(to_json(fault)));
}

void set_faults(Document& document, std::span<const cluster::Fault> faults) {
  document["faults"] = Document::array();
  for (const cluster::Fault& fault : faults) add_fault(document, fault);
}

void expect_live(Document& document, Duration within) {
  Expectation live;
  live.verdict = "live";
  live.within = within;
  document["expect"].push_back(write(expectation_keys, std::move(live)));
}

}  // namespace kraftsim::scenario
