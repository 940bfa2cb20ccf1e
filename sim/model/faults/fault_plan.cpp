// Faults, carried out. What is left to roles and chance is settled first, and that text is what results report, so
// "crash active_controller" reads "crash controller:2" afterwards. The rest is then without chance, but for which batch
// of a log is damaged: only the disk knows which there are, and what it chose is written back.
//
// Settled are targets first, in the order in which they are written, then what the kind itself leaves open, then the
// length: a change of one moves no draw of those before it.
#include "sim/model/faults/fault_plan.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/model/faults/detail/fault_context.hpp"

namespace kraftsim::cluster {
namespace {

/// A role becomes the nodes that hold it. Fixed sets keep their name, and so does a role that nobody holds.
class SettlesTargets final : public Keys {
 public:
  SettlesTargets(FaultContext& context, TargetLabels& labels) : hand_(context), labels_(labels) {}

  void targets(const Key&, std::vector<Target>& targets) override {
    const auto keeps_name = [](const Target& target) {
      return is_fixed(target) && target.kind != Target::Kind::kCoordinator;
    };
    std::vector<Target> settled;
    for (const Target& target : targets) {
      const std::vector<Target> holders =
          keeps_name(target) ? std::vector<Target>{}
                             : hand_.by_number(labels_.resolve(target, hand_.plane(), hand_.rng()));
      if (holders.empty()) settled.push_back(target);
      for (const Target& holder : holders) {
        if (std::ranges::find(settled, holder) == settled.end()) settled.push_back(holder);
      }
    }
    targets = std::move(settled);
  }
  void groups(const Key& key, std::vector<std::vector<Target>>& groups) override {
    for (auto& group : groups) targets(key, group);
  }
  /// Every link keeps two ends, even if they are the same node. A role with several holders gives several links.
  void links(std::vector<std::vector<Target>>& links) {
    for (const std::vector<Target>& link : std::exchange(links, {})) {
      std::vector<std::vector<Target>> ends{{link.front()}, {link.back()}};
      groups({}, ends);
      for (const Target& first : ends.front()) {
        for (const Target& second : ends.back()) links.push_back({first, second});
      }
    }
  }

 private:
  FaultContext& hand_;
  TargetLabels& labels_;
};

class SettlesLength final : public Keys {
 public:
  SettlesLength(Duration most, kraft::Rng& rng) : most_(most), rng_(rng) {}

  void span(const Key&, Span& span) override {
    Duration drawn = span.length.sample(rng_);
    if (!span.length.is_constant()) drawn = std::max(drawn, Duration(1));  // zero would be for ever
    if (drawn == Duration::zero() || drawn > most_) drawn = most_ == Duration::max() ? drawn : most_;
    span = Span(drawn);
  }

 private:
  Duration most_;
  kraft::Rng& rng_;
};

void settle(FaultContext& context, TargetLabels& labels, FaultAction& action, Duration most) {
  SettlesTargets targets(context, labels);
  if (auto* partition = get_if<PartitionFault>(&action); partition != nullptr && !partition->links.empty()) {
    targets.links(partition->links);
  } else {
    go_over(action, targets);
  }
  visit(
      [&](auto& fault) {
        if constexpr (requires { fault.settle(context); }) fault.settle(context);
      },
      action);
  SettlesLength length(most, context.rng());
  go_over(action, length);
}

/// Faults that set machines have a `set`.
template <class AFault>
bool sets(const AFault& fault) {
  if constexpr (requires { fault.sets_machine(); }) return fault.sets_machine();
  return requires { &AFault::set; };
}

/// What the latest fault of this kind that still stands has set the node to; nullptr if none does.
template <class AFault>
const AFault* latest(std::span<const Injected* const> standing, NodeId node) {
  for (auto other = standing.rbegin(); other != standing.rend(); ++other) {
    const auto* fault = get_if<AFault>(&(*other)->action);
    if (fault != nullptr && sets(*fault) && std::ranges::binary_search((*other)->nodes, node)) return fault;
  }
  return nullptr;
}

/// Why a fault has struck nobody.
bool is_possible(const ControlPlane& plane, const FaultAction& action) {
  if (traits(action).modes == FaultModes::kKraft) return plane.keeps_disk_contents();
  return !wipes_disks(action) || plane.can_wipe_disks();
}

std::string_view why_nobody(const ControlPlane& plane, const FaultAction& action) {
  if (!is_possible(plane, action)) {
    return "these disks have no contents: under KRaft only";
  }
  const auto* clock = get_if<ClockFault>(&action);
  const bool set_in_vain = clock != nullptr && !clock->sets_machine() && !plane.reads_wall_clock();
  return set_in_vain ? "no effect: nothing here runs by the wall clock" : "nobody to do it to";
}

}  // namespace

Injected inject(ControlPlane& plane, const FaultAction& action, kraft::Rng& rng, TargetLabels& labels, Duration most,
                const NodeIds& ids) {
  Injected injected;
  injected.action = action;
  map_targets(injected.action, [&](const Target& target) { return by_position(target, ids); });
  FaultContext context(plane, rng, injected);
  settle(context, labels, injected.action, most);
  if (is_possible(plane, injected.action)) {
    visit(
        [&]<class AFault>(AFault& fault) {
          static_assert(requires { &AFault::set; } || requires { fault.strike(context); }, "a fault needs an effect");
          if constexpr (requires { &AFault::set; }) {
            const auto set = [&](NodeId node) { AFault::set(plane, node, &fault); };
            const bool is_of_process = fault.traits().scope == FaultScope::kProcess;
            if (sets(fault))
              return is_of_process ? context.each_process(fault.node, set) : context.each(fault.node, set);
          }
          if constexpr (requires { fault.strike(context); }) fault.strike(context);
        },
        injected.action);
  }
  FaultAction shown = injected.action;
  map_targets(shown, [&](const Target& target) { return by_id(target, ids); });
  injected.text = line(shown);
  if (injected.nodes.empty()) {
    injected.text += " (" + std::string(why_nobody(plane, injected.action)) + ")";
  }
  return injected;
}

bool sets_machine(const FaultAction& action) {
  return visit([](const auto& fault) { return sets(fault); }, action);
}

void revert(ControlPlane& plane, Injected& injected, std::span<const Injected* const> standing) {
  world::World& world = plane.world();
  if (!injected.whole) {
    for (const auto& [from, to] : injected.cuts) world.heal(from, to);
  }
  for (const auto& [link, damage] : injected.damages) world.mend_link(link.first, link.second, damage);
  visit(
      [&]<class AFault>(const AFault& fault) {
        if constexpr (requires { &AFault::set; }) {
          if (sets(fault)) {
            for (const NodeId node : injected.nodes) AFault::set(plane, node, latest<AFault>(standing, node));
            return;
          }
        }
        if constexpr (requires { fault.end(plane, injected); }) fault.end(plane, injected);
      },
      injected.action);
}

Duration stays(const Injected& injected) {
  return visit(
      [&](const auto& fault) -> Duration {
        if constexpr (requires { fault.stays(injected.whole); }) return fault.stays(injected.whole);
        return {};
      },
      injected.action);
}

void toggle(ControlPlane& plane, Injected& injected) {
  injected.whole = !injected.whole;
  for (const auto& [from, to] : injected.cuts) {
    if (injected.whole) {
      plane.world().heal(from, to);
    } else {
      plane.world().cut(from, to);
    }
  }
}

}  // namespace kraftsim::cluster
