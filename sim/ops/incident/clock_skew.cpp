// Each pair of a cause and its effect is a difference constraint between two clocks. The constraints are relaxed until
// they hold, and the result is centred on the median clock.
#include "sim/ops/incident/clock_skew.hpp"

#include <fmt/format.h>

#include <set>

#include "sim/ops/incident/detail/reactions.hpp"
#include "sim/ops/incident/log_query.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;

struct Constraint {
  const Event* cause;
  const Event* effect;
  Millis slack = 0;
  [[nodiscard]] Millis inversion() const { return cause->at - effect->at - slack; }
};

/// The tightest constraint for each ordered pair of nodes.
std::map<std::pair<Node, Node>, Constraint> find_constraints(const Logs& logs) {
  std::map<std::pair<Node, Node>, Constraint> constraints;
  const auto add = [&](const Event& cause, const Event& effect, Millis slack = 0) {
    const Constraint next{&cause, &effect, slack};
    if (cause.node == effect.node) return;
    Constraint& kept = constraints.try_emplace({cause.node, effect.node}, next).first->second;
    if (next.inversion() > kept.inversion()) kept = next;
  };
  constexpr Millis kLongestResponse = 10 * kSecond;
  // tidy: allow(pointer-key) because it is only searched
  std::set<const Event*> answered;
  std::set<std::pair<Node, Node>> delayed;
  using Leadership = std::pair<std::int32_t, std::int32_t>;  // the node and the epoch
  std::map<Leadership, const Event*> leaders;
  std::map<Leadership, std::map<Node, const Event*>> grants;
  for (const Event& event : logs.events) {
    if (is(event, kLeader)) leaders.emplace(Leadership{event.node.id, event.epoch}, &event);
    if (is(event, kVoteGranted) && event.detail == 0) grants[{event.peer_id, event.epoch}].emplace(event.node, &event);
  }
  for_each_reaction(logs, [&](const Event& cause, const Event& effect) {
    // Any server logs the creation of a session, and one that lags may be the only one whose log there is.
    add(cause, effect, is(effect, kSessionEstablished) && cause.at - effect.at < kSecond ? kSecond : 0);
    // A response follows its request at once, so a much later one shows a clock that is ahead.
    const bool is_response = is(effect, kRegistered, kSessionEstablished) && answered.insert(&cause).second;
    if (is_response && effect.at - cause.at > kLongestResponse) delayed.emplace(cause.node, effect.node);
  });
  for (const std::pair<Node, Node>& nodes : delayed) {
    const auto tightest = constraints.find(nodes);
    if (tightest != constraints.end() && -tightest->second.inversion() > kLongestResponse)
      add(*tightest->second.effect, *tightest->second.cause, kSecond / 2);
  }
  std::int64_t voters = 0;
  std::int64_t without_log = 0;
  for (const auto& [node, log] : logs.nodes) {
    voters += log.is_voter ? 1 : 0;
    without_log += log.is_voter && !log.server_log_from ? 1 : 0;
  }
  for (const auto& [leadership, votes] : grants) {
    // If these votes are no more than the leader needed, it waited for each of them.
    const auto leader = leaders.find(leadership);
    if (leader == leaders.end() || std::ssize(votes) + without_log > voters / 2) continue;
    for (const auto& [voter, vote] : votes) add(*vote, *leader->second);
  }
  return constraints;
}

}  // namespace

std::vector<ClockOffset> correct_clock_skew(Logs& logs) {
  constexpr Millis kNegligible = 100;
  const auto constraints = find_constraints(logs);
  std::map<Node, Millis> shifts;
  std::optional<Constraint> worst;
  bool holds = false;
  for (std::size_t pass = 0; pass <= shifts.size() && !holds; ++pass) {
    holds = true;
    for (const auto& [nodes, constraint] : constraints) {
      const Millis needed = shifts[nodes.first] + constraint.inversion();
      if (needed - shifts[nodes.second] < std::max(kNegligible, logs.resolution + 1)) continue;
      shifts[nodes.second] = needed;
      holds = false;
      if (!worst || constraint.inversion() > worst->inversion()) worst = constraint;
    }
  }
  if (!worst) return {};
  const std::string evidence =
      fmt::format("{} is {} too early for {}", logs.cite(worst->effect->source),
                  report::duration_text(worst->inversion() * 1'000'000), logs.cite(worst->cause->source));
  if (!holds) {
    logs.notes.push_back(
        fmt::format("Clock skew: {}. No constant offset explains this, so a clock was probably "
                    "stepped. Times are not corrected, and faults may be wrong.",
                    evidence));
    return {};
  }
  std::vector<Millis> sorted;
  sorted.reserve(shifts.size());
  for (const auto& [node, shift] : shifts) sorted.push_back(shift);
  std::ranges::sort(sorted);
  const Millis median = sorted[(sorted.size() - 1) / 2];
  std::vector<ClockOffset> offsets;
  for (auto& [node, shift] : shifts) {
    shift -= median;
    if (std::abs(shift) < kNegligible) shift = 0;
    if (shift == 0) continue;
    offsets.push_back({node, shift});
    // Without a majority, the logs do not show which clock is right.
    const bool is_outvoted =
        2 * std::ranges::count_if(sorted, [&](Millis each) { return std::abs(each - median) < kNegligible; }) >
        std::ssize(sorted);
    const Node other = worst->cause->node == node ? worst->effect->node : worst->cause->node;
    logs.notes.push_back(fmt::format(
        "Clock skew: the clock of {} is at least {} {} {}, and its times are shifted by that much ({}).",
        node_name(logs, node), report::duration_text(std::abs(shift) * 1'000'000), shift > 0 ? "behind" : "ahead of",
        is_outvoted ? "the others" : fmt::format("that of {}, either of which may be wrong", node_name(logs, other)),
        evidence));
  }
  shift_times(logs, shifts);
  return offsets;
}

std::set<Node> nodes_with_checked_clocks(const Logs& logs) {
  std::set<Node> checked;
  for_each_reaction(logs, [&](const Event& cause, const Event& effect) {
    if (std::abs(effect.at - cause.at) <= kSecond) checked.insert({cause.node, effect.node});
  });
  return checked;
}

}  // namespace kraftsim::incident
