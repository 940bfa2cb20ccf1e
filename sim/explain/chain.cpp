// The steps are the recorded episodes and election rounds that share a cause with the effect. The trace supplies only
// their event numbers.
#include "sim/explain/chain.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/narrative/fault_words.hpp"
#include "sim/narrative/round_text.hpp"
#include "sim/narrative/narrative.hpp"
#include "sim/narrative/reason_text.hpp"
#include "sim/measure/fault_seen.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::NodeId;
using engine::TraceEntry;
using measure::about;
using measure::Entry;

constexpr std::size_t kMostSteps = 10;
constexpr std::size_t kMostAlike = 3;  // of the same kind, before the others are left out

class Chain {
 public:
  Chain(const RunResult& run, const std::vector<Settled>& faults, const Entry& effect)
      : run_(run), faults_(faults), effect_(effect), zero_(run.began.value_or(Time{}).time_since_epoch()) {}

  std::vector<Step> tell(const std::vector<std::size_t>& roots) {
    ends_ = end_of(effect_);
    for (const std::size_t root : roots) {
      const Settled& fault = faults_[root];
      add(fault.fault.at, fault.nodes, words(fault, run_.measures.naming()));
      if (fault.recorded.size() == 1) effect_.faults.push_back(*fault.recorded.begin());
    }
    tell_silence(effect_);
    for (const Entry& entry : chain_entries(run_.measures, effect_)) {
      tell_silence(entry);
      add(entry.at, entry.nodes, entry.text);
    }
    if (run_.coordination == Coordination::kKraft) {
      if (is_about_partitions(effect_)) {
        tell_still_heard(roots);
      } else if (effect_.kind != measure::Kind::kBrokersFenced) {
        tell_elections();
      }
    }
    tell_client_timeout();
    std::ranges::stable_sort(steps_, {}, &Step::at);
    thin_out();
    const engine::EventId over = event_at(ends_, effect_.nodes);  // none if it never was
    steps_.push_back({.at = ends_,
                      .event = over > 0 ? over : event_at(effect_.at, effect_.nodes),
                      .nodes = effect_.nodes,
                      .text = "result: " + effect_.text});
    return std::move(steps_);
  }

 private:
  // ---- finding things in the trace ----

  [[nodiscard]] Time since_zero(Time at) const { return at - zero_; }
  [[nodiscard]] std::string name(NodeId node) const { return cluster::name(node, run_.measures.naming()); }

  /// In the order of time.
  [[nodiscard]] std::vector<TraceEntry>::const_iterator first_at(Time at) const {
    return std::ranges::lower_bound(run_.trace.entries(), at + zero_, {}, &TraceEntry::at);
  }
  /// What happened at that very moment to one of the nodes, or to anybody.
  [[nodiscard]] engine::EventId event_at(Time at, const std::vector<NodeId>& nodes) const {
    engine::EventId any = 0;
    for (auto entry = first_at(at); entry != run_.trace.entries().end() && since_zero(entry->at) == at; ++entry) {
      if (any == 0) any = entry->event;
      if (std::ranges::count(nodes, entry->node) > 0) return entry->event;
    }
    return any;
  }
  /// ", because broker 1 pauses for 12 s". Empty if no fault is recorded.
  [[nodiscard]] std::string because_of(const std::vector<std::size_t>& faults) const {
    if (faults.empty()) return {};
    const auto settled =
        std::ranges::find_if(faults_, [&](const Settled& each) { return each.recorded.contains(faults.front()); });
    return settled == faults_.end() ? "" : ", because " + words(*settled, run_.measures.naming());
  }

  // ---- telling ----

  /// A client keeps waiting for a request in flight, even after another broker has become the leader.
  void tell_client_timeout() {
    if (effect_.open || effect_.reasons.empty()) return;
    const cluster::Reason& reason = effect_.reasons.front();
    if (!reason.client || !reason.timeout) return;
    add(std::min(ends_, effect_.at + *reason.timeout), {},
        measure::describe(reason, run_.measures.naming()) +
            "; the client refreshes its metadata and retries only after this timeout");
  }

  /// A broker that its clients or the other brokers miss, and the controller does not: nobody takes over from it.
  void tell_still_heard(const std::vector<std::size_t>& roots) {
    std::set<NodeId> brokers;
    for (const std::size_t root : roots) {
      const cluster::Fault& fault = faults_[root].fault;
      const Duration length = cluster::length(fault.action);
      const bool is_over = length > Duration{} && fault.at + length <= effect_.at;
      const bool of_a_disk = holds_alternative<cluster::FailLogDirFault>(fault.action);  // which the broker reports
      if (is_over || of_a_disk || cluster::effects(fault.action).ends_processes) continue;
      for (const NodeId node : faults_[root].nodes) {
        if (cluster::is_broker(node)) brokers.insert(node);
      }
    }
    for (const NodeId broker : brokers) {
      const auto is_fenced = [&](const measure::Fenced& fenced) {
        return fenced.broker == broker && fenced.from <= ends_ && fenced.to.value_or(ends_) >= effect_.at;
      };
      if (std::ranges::any_of(run_.measures.fencings, is_fenced)) continue;
      add(effect_.at, {broker}, name(broker) + " is not fenced, so no new leaders are elected for its partitions");
    }
  }

  void add(Time at, std::vector<NodeId> nodes, std::string text) {
    const engine::EventId event = event_at(at, nodes);
    steps_.push_back({.at = at, .event = event, .nodes = std::move(nodes), .text = std::move(text)});
  }

  void tell_silence(const Entry& fenced) {
    if (fenced.kind != measure::Kind::kBrokersFenced) return;
    const auto expiry = std::ranges::find_if(fenced.reasons, cluster::is_session_expiry);
    if (run_.coordination != Coordination::kKraft || expiry == fenced.reasons.end()) return;
    add(fenced.at, fenced.nodes,
        fmt::format("no heartbeat from {} has reached the controller for at least {}{}",
                    cluster::names(fenced.nodes, run_.measures.naming()), about(expiry->timeout.value_or(Duration{})),
                    because_of(fenced.faults)));
  }

  void tell_elections() {
    for (const measure::Failover& failover : run_.measures.failovers) {
      const Time over = failover.fault_at + failover.at(cluster::Phase::kActive).value_or(ends_ - failover.fault_at);
      if (failover.rounds.empty() || failover.fault_at > ends_) continue;
      if (over < effect_.at && !intersect(failover.faults, effect_.faults)) continue;
      const measure::ElectionRound& first = failover.rounds.front();
      if (failover.previous_leader && first.at <= ends_) {
        add(first.at, {first.candidate, *failover.previous_leader},
            fmt::format("{} starts an election to replace {} ({}){}", name(first.candidate),
                        name(*failover.previous_leader), first.trigger, because_of(failover.faults)));
      }
      std::size_t lost = 0;
      for (const measure::ElectionRound& round : failover.rounds) {
        if (round.type != cluster::RoundType::kVote || round.at > ends_) continue;
        if (round.won || ++lost <= kMostAlike) {
          add(round.at, {round.candidate}, round_text(round, run_.measures.naming()));
        }
      }
    }
  }

  /// Keeps the first and the last ones: the root, and what led to the end of it.
  void thin_out() {
    const std::size_t most = kMostSteps - 1;  // beside the effect
    if (steps_.size() <= most) return;
    const std::size_t head = (most + 1) / 2;
    const std::size_t tail = most - head - 1;
    const std::size_t left_out = steps_.size() - head - tail;
    Step between{.at = steps_[head].at, .text = fmt::format("({} more events)", left_out)};
    steps_.erase(steps_.begin() + static_cast<std::ptrdiff_t>(head), steps_.end() - static_cast<std::ptrdiff_t>(tail));
    steps_.insert(steps_.begin() + static_cast<std::ptrdiff_t>(head), std::move(between));
  }

  const RunResult& run_;
  const std::vector<Settled>& faults_;
  Entry effect_;  // its faults include those that the reruns found
  Duration zero_;
  Time ends_{};
  std::vector<Step> steps_;
};

}  // namespace

bool is_about_partitions(const Entry& effect) {
  using enum measure::Kind;
  return effect.kind == kPartitionsUnserved || effect.kind == kWritingStood || effect.kind == kReadingStood ||
         effect.kind == kRecordsLost || effect.kind == kRollIncomplete;
}

const Entry& origin_of(const measure::Measures& measures, const Entry& entry) {
  const Entry* origin = &entry;
  for (std::size_t i = 0; origin->cause && i < measures.events.size(); ++i) origin = &measures.events[*origin->cause];
  return *origin;
}

std::vector<Entry> chain_entries(const measure::Measures& measures, const Entry& effect) {
  using measure::Kind;
  // Events during a stalled migration have no part in the stall.
  const bool is_stall =
      effect.kind == Kind::kMoveStood || effect.kind == Kind::kMoveStuck || effect.kind == Kind::kMoveEnded;
  const Time until = is_stall ? effect.at : end_of(effect);
  // Entries without a recorded fault count from the effect's last cause.
  const Time since =
      effect.faults.empty() ? origin_of(measures, effect).at : measures.faults[std::ranges::max(effect.faults)].at;
  std::vector<Entry> entries;
  for (const Entry& entry : measures.events) {
    const bool is_direct_cause = effect.cause && &entry == &measures.events[*effect.cause];
    if (!entry.visibility.is_shown() && !is_direct_cause) continue;
    if (entry.at > until || (start_of(entry) == effect.at && entry.kind == effect.kind)) continue;
    if (entry.faults.empty() ? entry.at < since : !intersect(entry.faults, effect.faults)) continue;
    const measure::Affects affects = descriptor(entry.kind).affects;
    const bool ends_effect =
        entry.kind == Kind::kFaultOver && entry.cause && end_of(effect) - entry.at <= measure::kNoticed;
    if (affects == measure::Affects::kAnything || is_roll_step(entry) || ends_effect ||
        (affects == measure::Affects::kPartitions && is_about_partitions(effect))) {
      entries.push_back(entry);
    }
  }
  return entries;
}

std::string words(const Settled& fault, cluster::Naming naming, bool brief) {
  const bool with_roles = !brief || fault.nodes.size() == 1;
  const auto controller = fault.armed ? fault.controller : fault.roles.controller;
  const bool zookeeper = with_roles && naming.coordination == Coordination::kZookeeper;
  return measure::words({.text = line(fault.fault.action),
                         .action = fault.fault.action,
                         .nodes = fault.nodes,
                         .at = fault.fault.at,
                         .ended = {},
                         .controller = with_roles ? controller : std::nullopt,
                         .ensemble_leader = zookeeper && !fault.armed ? fault.roles.leader : std::nullopt},
                        naming, fault.is_supervised);
}

std::vector<Step> chain(const RunResult& run, const std::vector<Settled>& faults, const std::vector<std::size_t>& roots,
                        const measure::Entry& effect) {
  return Chain(run, faults, effect).tell(roots);
}

std::vector<Step> causes(const RunResult& run, const std::vector<Settled>& faults,
                         const std::vector<std::size_t>& roots, const Entry& broken) {
  constexpr std::size_t kMostText = 240;
  const std::vector<TraceEntry>& trace = run.trace.entries();
  const Duration zero = run.began.value_or(Time{}).time_since_epoch();
  std::vector<Step> steps;
  engine::EventId event = trace.empty() ? 0 : trace.back().event;
  std::vector<NodeId> nodes;
  for (auto last = trace.rbegin(); last != trace.rend() && steps.size() < kMostSteps;) {
    if (last->event != event) {
      ++last;
      continue;
    }
    // What came in stands first and tells its cause; then comes what the node did about it.
    std::string text;
    for (; last != trace.rend() && last->event == event; ++last) {
      text = last->text + (text.empty() || last->text.empty() ? "" : "; ") + text;
    }
    const TraceEntry& first = *std::prev(last);
    if (text.size() > kMostText) text = text.substr(0, kMostText) + " ...";
    const std::string who = first.node.value() < 0 ? "" : cluster::name(first.node, run.measures.naming()) + ": ";
    steps.push_back({.at = first.at - zero, .event = event, .nodes = {first.node}, .text = who + text});
    if (nodes.empty()) nodes = {first.node};
    event = first.cause;
  }
  for (const std::size_t root : roots) {
    const Settled& fault = faults[root];
    steps.push_back({.at = fault.fault.at, .nodes = fault.nodes, .text = words(fault, run.measures.naming())});
  }
  std::ranges::reverse(steps);
  std::ranges::stable_sort(steps, {}, &Step::at);
  steps.push_back({.at = broken.at, .nodes = std::move(nodes), .text = "result: " + broken.text});
  return steps;
}

}  // namespace kraftsim::scenario
