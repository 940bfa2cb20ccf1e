// The steps are the faults and operations that the reruns have not ruled out, and the timeline's entries and election
// rounds that share a cause with the effect.
#include "sim/analysis/explain/chain.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/analysis/explain/detail/election_steps.hpp"
#include "sim/analysis/explain/explain.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/measure/catalogue/events.hpp"
#include "sim/observe/narrative/narrative.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::NodeId;
using measure::about;
using measure::Entry;

constexpr std::size_t kMostSteps = 16;

bool is_step_of(const Step& step, const Entry& entry) { return step.at == entry.at && step.text == entry.text; }

class Chain {
 public:
  Chain(const Explanation& explanation, const Effect& effect)
      : run_(explanation.run),
        faults_(explanation.faults),
        effect_(effect.entry.value_or(Entry{.at = effect.until, .text = effect.text})),
        is_event_(effect.is_event()),
        ends_(effect.until) {}

  std::vector<Step> tell(Effect effect, const std::vector<Tried>& candidates) {
    const std::vector<std::size_t> roots = tell_roots(candidates);
    if (is_event_) effect.entry = effect_;
    if (is_event_) tell_silence(effect_);
    for (const Entry& entry : chain_entries(run_.measures, effect)) {
      if (!is_event_ && !entry.faults.empty() && !intersect(entry.faults, effect_.faults)) continue;
      if (is_operation(entry.kind)) std::erase_if(steps_, [&](const Step& root) { return is_step_of(root, entry); });
      tell_silence(entry);
      add(entry.at, entry.nodes, entry.text).is_kept = is_operation(entry.kind);
    }
    if (measure::depends_on_partitions(effect.subject)) {
      if (run_.coordination == Coordination::kKraft) tell_still_heard(roots);
    } else if (run_.coordination != Coordination::kZookeeper && effect_.kind != measure::Kind::kBrokersFenced) {
      tell_elections();
    }
    tell_delays();
    std::ranges::stable_sort(steps_, {}, &Step::at);
    thin_out();
    add(ends_, effect_.nodes, "result: " + (is_event_ ? effect.text : effect_.text));
    return std::move(steps_);
  }

 private:
  [[nodiscard]] std::string name(NodeId node) const { return cluster::name(node, run_.measures.naming()); }

  /// ", because broker 1 pauses for 12 s". Empty if no fault is recorded.
  [[nodiscard]] std::string because_of(const std::vector<std::size_t>& faults) const {
    if (faults.empty()) return {};
    const auto settled =
        std::ranges::find_if(faults_, [&](const Settled& each) { return each.recorded.contains(faults.front()); });
    return settled == faults_.end() ? "" : ", because " + words(*settled, run_.measures.naming());
  }

  // ---- telling ----

  /// Adds the confirmed and the recorded causes, and returns the faults among them. An effect that is not an event has
  /// no recorded causes, so it gets those that the reruns have not ruled out.
  std::vector<std::size_t> tell_roots(const std::vector<Tried>& candidates) {
    const std::vector<std::size_t> recorded = effect_.faults;
    const auto is_recorded = [&](std::size_t fault) { return intersect(recorded, faults_[fault].recorded); };
    std::vector<std::size_t> roots;
    for (const Tried& tried : candidates) {
      const bool has_recorded = std::ranges::any_of(tried.faults, is_recorded);
      if (!tried.is_cause() && !has_recorded && (is_event_ || tried.verdict != Tried::Verdict::kUnknown)) continue;
      if (tried.what == Tried::What::kOperation) add(tried.begins, {}, tried.text).is_kept = true;
      for (const std::size_t index : tried.faults) {
        const bool is_main = has_recorded ? is_recorded(index) : index == tried.faults.front();
        if (is_event_ && !is_main) continue;
        const Settled& fault = faults_[index];
        add(fault.fault.at, fault.nodes, words(fault, run_.measures.naming())).is_kept =
            is_main || index == std::ranges::min(tried.faults);
        if (fault.recorded.size() == 1 || !is_event_)
          std::ranges::copy(fault.recorded, std::back_inserter(effect_.faults));
        roots.push_back(index);
      }
    }
    return roots;
  }

  /// The delays of the outage that have no entry of their own. A client keeps waiting for a request in flight, even
  /// after another broker has become the leader.
  void tell_delays() {
    using enum cluster::Reason::Kind;
    for (const cluster::Reason& reason : effect_.reasons) {
      const bool is_timer = reason.timeout && (reason.client || reason.key == keys::kReplicaFetchBackoff.name);
      if (!is_timer && reason.kind != kRetransmission && (reason.kind != kPaused || !reason.client)) continue;
      const std::string text = measure::describe(reason, run_.measures.naming());
      if (is_timer && reason.kind == kTimeout && reason.peer) {
        add(std::min(ends_, effect_.at + *reason.timeout), {},
            text + "; the client refreshes its metadata and retries only after this timeout");
      } else {
        add(ends_, {}, text);
      }
    }
  }

  /// A broker that its clients or the other brokers miss, and the controller does not: nobody takes over from it.
  void tell_still_heard(const std::vector<std::size_t>& roots) {
    std::map<NodeId, Time> brokers;  // from when on
    for (const std::size_t root : roots) {
      const cluster::Fault& fault = faults_[root].fault;
      const Duration length = cluster::length(fault.action);
      const bool is_over = length > Duration{} && fault.at + length <= effect_.at;
      const cluster::FaultTraits traits = cluster::traits(fault.action);
      const bool is_reported = traits.loss == cluster::LostData::kLogDirectory;  // by the broker
      if (is_over || is_reported || traits.ends_processes()) continue;
      for (const NodeId node : faults_[root].nodes) {
        if (cluster::is_broker(node)) brokers.try_emplace(node, std::max(effect_.at, fault.at));
      }
    }
    for (const auto& each : brokers) {
      const NodeId broker = each.first;
      const auto is_fenced = [&](const measure::Fenced& fenced) {
        return fenced.broker == broker && fenced.from <= ends_ && fenced.to.value_or(ends_) >= effect_.at;
      };
      if (std::ranges::any_of(run_.measures.fencings, is_fenced)) continue;
      add(each.second, {broker}, name(broker) + " is not fenced, so no new leaders are elected for its partitions");
    }
  }

  Step& add(Time at, std::vector<NodeId> nodes, std::string text) {
    return steps_.emplace_back(Step{.at = at, .nodes = std::move(nodes), .text = std::move(text)});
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
      if (is_event_ && over < effect_.at && !intersect(failover.faults, effect_.faults)) continue;
      const measure::ElectionRound& first = failover.rounds.front();
      if (failover.previous_leader && first.type <= cluster::RoundType::kVote && first.at <= ends_) {
        const std::string replaced =
            first.candidate == failover.previous_leader ? "" : " to replace " + name(*failover.previous_leader);
        add(first.at, {first.candidate, *failover.previous_leader},
            fmt::format("{} starts an election{} ({}){}", name(first.candidate), replaced, first.trigger,
                        because_of(failover.faults)));
      }
      std::ranges::move(election_steps(failover, ends_, run_.measures.naming()), std::back_inserter(steps_));
    }
  }

  /// Leaves out the earliest steps that are not kept. Each run of them becomes one line with their number.
  void thin_out() {
    if (steps_.size() <= kMostSteps) return;
    std::size_t excess = steps_.size() - kMostSteps + 1;
    std::vector<Step> shown;
    std::size_t left_out = 0;
    for (Step& step : steps_) {
      if (step.is_kept || excess == 0) {
        left_out = 0;
        shown.push_back(std::move(step));
        continue;
      }
      --excess;
      if (left_out++ == 0) {
        shown.push_back(std::move(step));
      } else {
        shown.back().nodes.clear();
        shown.back().text = fmt::format("({} more events)", left_out);
      }
    }
    steps_ = std::move(shown);
  }

  const RunResult& run_;
  const std::vector<Settled>& faults_;
  Entry effect_;  // its faults include those that the reruns found
  bool is_event_;
  Time ends_;
  std::vector<Step> steps_;
};

}  // namespace

const Entry& origin_of(const measure::Measures& measures, const Entry& entry) {
  const Entry* origin = &entry;
  for (std::size_t i = 0; origin->cause && i < measures.events.size(); ++i) origin = &measures.events[*origin->cause];
  return *origin;
}

std::vector<Entry> chain_entries(const measure::Measures& measures, const Effect& subject) {
  using measure::Kind;
  std::vector<Entry> entries;
  if (!subject.is_event()) {
    std::ranges::copy_if(measures.events, std::back_inserter(entries), [&](const Entry& entry) {
      const bool is_notable = entry.kind == Kind::kFault ? is_roll_step(entry) : entry.kind != Kind::kNeverStruck;
      return entry.visibility.is_shown() && is_notable && entry.at <= subject.until;
    });
    return entries;
  }
  const Entry& effect = *subject.entry;
  // Events during a stalled migration have no part in the stall.
  const bool is_stall = measure::has_severity(effect.kind, measure::Severity::kBlockedMigration);
  const Time until = is_stall ? effect.at : subject.until;
  // Entries without a recorded fault count from the effect's last cause.
  const Time since =
      effect.faults.empty() ? origin_of(measures, effect).at : measures.faults[std::ranges::max(effect.faults)].at;
  for (const Entry& entry : measures.events) {
    const bool is_direct_cause = effect.cause && &entry == &measures.events[*effect.cause];
    if (!entry.visibility.is_shown() && !is_direct_cause) continue;
    if (entry.at > until || (start_of(entry) == effect.at && entry.kind == effect.kind)) continue;
    if (entry.faults.empty() ? entry.at < since : !intersect(entry.faults, effect.faults)) continue;
    const measure::Affects affects = descriptor(entry.kind).affects;
    const bool ends_effect =
        entry.kind == Kind::kFaultOver && entry.cause && end_of(effect) - entry.at <= measure::kNoticed;
    if (affects == measure::Affects::kAnything || is_roll_step(entry) || is_operation(entry.kind) || ends_effect ||
        (affects == measure::Affects::kPartitions && measure::depends_on_partitions(subject.subject))) {
      entries.push_back(entry);
    }
  }
  return entries;
}

std::vector<Step> chain(const Explanation& explanation, const Effect& effect) {
  return Chain(explanation, effect).tell(effect, explanation.tried);
}

}  // namespace kraftsim::scenario
