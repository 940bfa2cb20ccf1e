// What a trace adds to the story: who gave up waiting for whom, and why nothing came; who stood, and who was elected.
// The trace's own notation is read for it, "follower -> prospective e1 leader=2 (fetch timeout)".
#include "sim/explain/chain.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/measure/narrative/chronicle.hpp"
#include "sim/measure/narrative/reason_text.hpp"
#include "sim/measure/narrative/supervised_fault_words.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::NodeId;
using engine::TraceEntry;
using measure::about;
using measure::Entry;

constexpr std::size_t kMostSteps = 10;
constexpr std::size_t kMostAlike = 3;  // of the same kind, before the others are left out

/// A change of role, as a trace has it.
struct Move {
  const TraceEntry* entry;
  std::string_view from;
  std::string_view to{};
  std::string_view reason{};
  std::int64_t epoch = 0;
  std::optional<NodeId> leader{};
};

std::int64_t number(std::string_view text) {
  std::int64_t value = -1;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

/// "follower -> prospective e1 leader=2 (fetch timeout)".
std::optional<Move> parse_move(const TraceEntry& entry, std::string_view clause) {
  constexpr std::string_view kArrow = " -> ";
  const std::size_t arrow = clause.find(kArrow);
  const std::size_t reason = clause.find(" (");
  if (arrow == std::string_view::npos || reason == std::string_view::npos || !clause.ends_with(')')) return {};
  Move move{.entry = &entry, .from = clause.substr(0, arrow)};
  std::string_view rest = clause.substr(arrow + kArrow.size(), reason - arrow - kArrow.size());
  const std::size_t epoch = rest.find(" e");
  const std::size_t leader = rest.find(" leader=");
  if (epoch == std::string_view::npos || leader == std::string_view::npos) return {};
  move.to = rest.substr(0, epoch);
  move.epoch = number(rest.substr(epoch + 2));
  if (const std::int64_t id = number(rest.substr(leader + 8)); id >= 0) move.leader = NodeId(static_cast<int>(id));
  move.reason = clause.substr(reason + 2, clause.size() - reason - 3);
  return move;
}

/// The trace also lists messages that the network dropped or holds back, with a remark in brackets.
bool was_delivered(const TraceEntry& message) {
  constexpr std::array kRemarks{" [lost]", " [stalls]", " [never sent]", " [no such connection]",
                                " [a duplicate, dropped]"};
  return std::ranges::none_of(kRemarks, [&](const char* remark) { return message.text.ends_with(remark); });
}

class Chain {
 public:
  Chain(const RunResult& run, const std::vector<Settled>& faults, const Entry& effect)
      : run_(run), faults_(faults), effect_(effect), zero_(run.began.value_or(Time{}).time_since_epoch()) {}

  std::vector<Step> tell(const std::vector<std::size_t>& roots) {
    ends_ = effect_.at + effect_.duration.value_or(Duration{});
    Time last{};  // root before the effect: what came before it had no part in this
    for (const std::size_t root : roots) {
      const Settled& fault = faults_[root];
      if (fault.fault.at <= effect_.at) last = std::max(last, fault.fault.at);
      add(fault.fault.at, event_of_fault(fault), fault.nodes, words(fault, run_.coordination));
      if (holds_alternative<cluster::RollingRestartFault>(fault.fault.action)) last = std::max(last, tell_roll(fault));
    }
    begins_ = roots.empty() ? last_move() : last;
    tell_story(roots);
    if (run_.coordination == Coordination::kKraft) {
      if (is_about_partitions()) {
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
  /// Adds the last restart before the effect, and the one before it if that node was not serving yet. Returns the time
  /// of the first that it adds.
  Time tell_roll(const Settled& fault) {
    const auto roll = std::ranges::find(run_.measures.rolls, fault.fault.at, &measure::RollResult::from);
    if (roll == run_.measures.rolls.end()) return {};
    const auto end = std::ranges::upper_bound(roll->steps, effect_.at, {}, &cluster::RollStep::stopped);
    if (end == roll->steps.begin()) return {};
    auto first = std::prev(end);
    if (first != roll->steps.begin() && !std::prev(first)->serving) --first;
    for (const Entry& entry : run_.measures.story) {
      const auto is_its_step = [&](const cluster::RollStep& step) {
        return step.stopped == entry.at && std::ranges::count(entry.nodes, step.node) > 0;
      };
      if (entry.kind != measure::Kind::kFault || std::none_of(first, end, is_its_step)) continue;
      add(entry.at, event_at(entry.at, entry.nodes), entry.nodes, entry.text);
    }
    return first->stopped;
  }

  // ---- finding things in the trace ----

  [[nodiscard]] Time since_zero(Time at) const { return at - zero_; }
  [[nodiscard]] std::string name(NodeId node) const { return cluster::name(node, run_.coordination); }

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
  [[nodiscard]] engine::EventId event_of_fault(const Settled& fault) const {
    const std::string text = line(fault.fault.action);
    for (auto entry = first_at(fault.fault.at);
         entry != run_.trace.entries().end() && since_zero(entry->at) == fault.fault.at; ++entry) {
      if (entry->kind == TraceEntry::Kind::kNote && entry->text == text) return entry->event;
    }
    return 0;
  }
  /// When `node` last got such a message of `from`, before `until`.
  [[nodiscard]] std::optional<Time> last_heard(NodeId node, NodeId from, std::string_view what, Time until) const {
    const std::string link = fmt::format("{}->{} ", from.value(), node.value());
    for (auto entry = first_at(until); entry != run_.trace.entries().begin();) {
      --entry;
      if (entry->kind != TraceEntry::Kind::kMessage || entry->node != node || !entry->text.starts_with(link)) continue;
      if (!was_delivered(*entry)) continue;
      // One that says that the sender does not lead is no sign of a leader.
      if (entry->text.find(what) != std::string::npos && entry->text.find("NOT_LEADER") == std::string::npos) {
        return since_zero(entry->at);
      }
    }
    return {};
  }

  /// ", because broker 1 is paused": what kept `from` from being heard by `node` at that time. Empty if unknown.
  [[nodiscard]] std::string why_silent(NodeId from, NodeId node, Time since, Time until) const {
    for (const NodeId each : {from, node}) {
      for (const measure::Stretch& stretch : run_.measures.processes) {
        const Time over = std::min(stretch.to.value_or(until), until);
        const Duration overlap = over - std::max(stretch.from, since);
        if (stretch.node != each || stretch.from > until || 2 * overlap < until - since) continue;
        const std::string was = stretch.to && *stretch.to < until ? "was " : "is ";
        return fmt::format(", because {} {}{}", each == from ? name(each) : name(each) + " itself", was, stretch.what);
      }
    }
    std::string why;  // the last to strike, which most likely made the difference
    for (const Settled& settled : faults_) {
      const cluster::Fault& fault = settled.fault;
      const Duration length = cluster::length(fault.action);
      const bool stands = fault.at <= until && (length == Duration{} || fault.at + length >= since);
      const bool touches = std::ranges::count(settled.nodes, from) + std::ranges::count(settled.nodes, node) > 0;
      if (!stands || !touches || holds_alternative<cluster::RollingRestartFault>(fault.action)) continue;
      const std::string text = words(settled, run_.coordination);
      why = ", because " + text.substr(0, text.find(';'));
    }
    return why;
  }

  [[nodiscard]] bool is_about_partitions() const {
    return effect_.kind == measure::Kind::kPartitionsUnserved || effect_.kind == measure::Kind::kWritingStood ||
           effect_.kind == measure::Kind::kReadingStood || effect_.kind == measure::Kind::kRecordsLost;
  }

  /// Of an operator before the effect, which is the likeliest cause where there was no fault.
  [[nodiscard]] Time last_move() const {
    std::optional<Time> at;
    for (const Entry& entry : run_.measures.story) {
      if (entry.kind == measure::Kind::kMove && entry.at <= effect_.at) at = entry.at;
    }
    return at.value_or(effect_.at);
  }

  // ---- telling ----

  /// Of a move that does not go on: what comes meanwhile has no part in it.
  [[nodiscard]] bool is_about_move() const {
    return effect_.kind == measure::Kind::kMoveStood || effect_.kind == measure::Kind::kMoveStuck ||
           effect_.kind == measure::Kind::kMoveEnded;
  }

  /// What the story has between the root and the effect that can have led there.
  void tell_story(const std::vector<std::size_t>& roots) {
    const Time until = is_about_move() ? effect_.at : ends_;
    for (const Entry& entry : run_.measures.story) {
      if (entry.at < begins_ || entry.at > until) continue;
      const bool is_effect = start_of(entry) == effect_.at && entry.kind == effect_.kind;
      if (entry.kind == measure::Kind::kBrokersFenced && (is_effect || is_about_partitions())) tell_silence(entry);
      if (is_effect) continue;
      switch (entry.kind) {
        case measure::Kind::kIsrShrunk:
        case measure::Kind::kLogLoading:
        case measure::Kind::kCatchUp:
        case measure::Kind::kLeftDuringRecovery:
        case measure::Kind::kPreferredElection:
        case measure::Kind::kUncleanElection:
        case measure::Kind::kBrokersFenced:  // which is no reason why there is no controller
          if (!is_about_partitions()) continue;
          break;
        case measure::Kind::kFaultOver:
          if (ends_ - entry.at > measure::kNoticed || !ended_root(entry, roots)) continue;
          break;  // and with it the effect
        case measure::Kind::kController:
        case measure::Kind::kControllerLost:
        case measure::Kind::kDamageFound:
        case measure::Kind::kGaveUp:
        case measure::Kind::kProcessEnded:
        case measure::Kind::kCrashLoop:
        case measure::Kind::kProbeFailed:
        case measure::Kind::kSupervisorRestart:
        case measure::Kind::kStartLimitReached:
        case measure::Kind::kSessionsExpired:
        case measure::Kind::kEnsembleLeader:
        case measure::Kind::kMove:
        case measure::Kind::kMoveState:
        case measure::Kind::kMoveStuck:
        case measure::Kind::kMoveEnded:
        case measure::Kind::kTopicsDeleted:
        case measure::Kind::kMetadataLost:
        case measure::Kind::kRegistrationFailed:
        case measure::Kind::kNameFailure:
        case measure::Kind::kAppendsBlocked:
        case measure::Kind::kDiskFull:
        case measure::Kind::kAdminChange:
        case measure::Kind::kIncompatibleNode:
        case measure::Kind::kVotersChange: break;
        case measure::Kind::kFault:
        case measure::Kind::kStopped:
        case measure::Kind::kSessionsBack:
        case measure::Kind::kWritesCached:
        case measure::Kind::kBrokersBack:
        case measure::Kind::kIsrExpanded:
        case measure::Kind::kPartitionsUnserved:
        case measure::Kind::kWritingStood:
        case measure::Kind::kReadingStood:
        case measure::Kind::kRecordsLost:
        case measure::Kind::kChangesStood:
        case measure::Kind::kChangesHung:
        case measure::Kind::kMoveStood:
        case measure::Kind::kNeverStruck:
        case measure::Kind::kCondition:
        case measure::Kind::kRoll:
        case measure::Kind::kRollCompleted:
        case measure::Kind::kRollIncomplete:
        case measure::Kind::kVoterBehind: continue;
      }
      add(entry.at, event_at(entry.at, entry.nodes), entry.nodes, entry.text);
    }
  }

  /// A client keeps waiting for a request in flight, even after another broker has become the leader.
  void tell_client_timeout() {
    if (effect_.open || effect_.reasons.empty()) return;
    const cluster::Reason& reason = effect_.reasons.front();
    if (!reason.client || !reason.timeout) return;
    add(std::min(ends_, effect_.at + *reason.timeout), 0, {},
        measure::describe(reason, run_.coordination) +
            "; the client refreshes its metadata and retries only after this timeout");
  }

  [[nodiscard]] bool ended_root(const Entry& over, const std::vector<std::size_t>& roots) const {
    if (!over.cause) return false;
    const Entry& fault = run_.measures.story[*over.cause];
    return std::ranges::any_of(roots, [&](std::size_t root) {
      return faults_[root].fault.at == fault.at && faults_[root].nodes == fault.nodes;
    });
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
    const Time until = std::min(ends_, effect_.at + effect_.duration.value_or(Duration{}) / 2);
    for (const NodeId broker : brokers) {
      for (const NodeId controller : active_at(until)) {
        const auto heard = last_heard(controller, broker, "BrokerHeartbeat", until);
        constexpr Duration kLately = std::chrono::seconds(4);  // two heartbeats, if nobody has changed their interval
        if (!heard || *heard < effect_.at || until - *heard > kLately) continue;
        add(*heard, event_at(*heard, {controller}), {controller, broker},
            fmt::format("heartbeats from {} still reach {}, so the broker is not fenced and no new leaders are elected "
                        "for its partitions",
                        name(broker), name(controller)));
      }
    }
  }
  [[nodiscard]] std::vector<NodeId> active_at(Time at) const {
    for (const measure::Term& term : run_.measures.terms) {
      if (term.from <= at && at <= term.to.value_or(kraft::kNever)) return {term.controller};
    }
    return {};
  }

  void add(Time at, engine::EventId event, std::vector<NodeId> nodes, std::string text) {
    steps_.push_back({.at = at, .event = event, .nodes = std::move(nodes), .text = std::move(text)});
  }

  /// The controller that fenced a broker had not heard from it.
  void tell_silence(const Entry& entry) {
    const bool kraft = run_.coordination == Coordination::kKraft;
    const std::vector<NodeId> active = active_at(entry.at);
    if (kraft && !active.empty() && !entry.nodes.empty()) {
      const NodeId broker = entry.nodes.front();
      if (const auto heard = last_heard(active.front(), broker, "BrokerHeartbeat", entry.at)) {
        add(entry.at, event_at(entry.at, active), {active.front(), broker},
            fmt::format("no heartbeat from {} has reached {} for {}{} (sessions are checked periodically)",
                        name(broker), name(active.front()),
                        about(entry.at - *heard), why_silent(broker, active.front(), *heard, entry.at)));
      }
    }
  }

  [[nodiscard]] std::vector<Move> moves() const {
    std::vector<Move> found;
    const auto end = first_at(ends_ + Duration(1));
    for (auto entry = first_at(begins_); entry != end; ++entry) {
      if (entry->kind != TraceEntry::Kind::kNote || !cluster::is_coordinator(entry->node)) continue;
      std::string_view text = entry->text;
      while (!text.empty()) {
        const std::size_t length = std::min(text.find("; "), text.size());
        if (auto move = parse_move(*entry, text.substr(0, length))) found.push_back(*move);
        text.remove_prefix(std::min(length + 2, text.size()));
      }
    }
    return found;
  }

  void tell_elections() {
    const std::vector<Move> all = moves();
    std::map<NodeId, std::vector<const Move*>> gave_up;  // by whom they gave up
    std::map<std::int64_t, std::vector<const Move*>> stood;
    std::set<std::int64_t> won;
    for (const Move& move : all) {
      const Time at = since_zero(move.entry->at);
      const NodeId node = move.entry->node;
      if (move.reason == "fetch timeout" && move.leader) {
        gave_up[*move.leader].push_back(&move);
      } else if (move.from == "leader" && move.to == "resigned") {
        add(at, move.entry->event, {node},
            fmt::format(
                "{} resigns as leader ({}){}", name(node), move.reason,
                move.reason == "check quorum" ? ": it did not receive Fetch requests from a majority in time" : ""));
      } else if (move.to == "candidate") {
        stood[move.epoch].push_back(&move);
      } else if (move.to == "leader") {
        won.insert(move.epoch);
        add(at, move.entry->event, {node}, fmt::format("{} wins the election in epoch {}", name(node), move.epoch));
      }
    }
    for (const auto& [leader, who] : gave_up) tell_gave_up(leader, who);
    tell_lost_elections(stood, won);
  }

  /// What did not come: the first to give up had waited for it, and the others as well.
  void tell_gave_up(NodeId leader, const std::vector<const Move*>& who) {
    const TraceEntry& first = *who.front()->entry;
    const Time at = since_zero(first.at);
    std::vector<NodeId> nodes;
    for (const Move* move : who) {
      if (std::ranges::count(nodes, move->entry->node) == 0) nodes.push_back(move->entry->node);
    }
    const std::string names = cluster::names(nodes, run_.coordination);
    const bool one = nodes.size() == 1;
    const auto heard = last_heard(first.node, leader, "FetchResponse", at);
    std::string text = fmt::format("{} {} out waiting for the leader, {}", names, one ? "times" : "time", name(leader));
    if (heard) {
      text += fmt::format(": no Fetch response from it for {}{}", about(at - *heard),
                          why_silent(leader, first.node, *heard, at));
    }
    nodes.push_back(leader);
    add(at, first.event, std::move(nodes), std::move(text));
  }

  void tell_lost_elections(const std::map<std::int64_t, std::vector<const Move*>>& stood,
                           const std::set<std::int64_t>& won) {
    std::size_t lost = 0;
    for (const auto& [epoch, candidates] : stood) {
      if (won.contains(epoch)) continue;
      if (++lost > kMostAlike) continue;
      std::vector<NodeId> nodes;
      for (const Move* move : candidates) nodes.push_back(move->entry->node);
      const bool split = candidates.size() > 1;
      add(since_zero(candidates.back()->entry->at), candidates.back()->entry->event, nodes,
          fmt::format("{} {} in epoch {} {}", cluster::names(nodes, run_.coordination),
                      split ? "become candidates" : "becomes a candidate", epoch,
                      split ? "and split the vote: no leader is elected" : "but does not win a majority"));
    }
    if (lost > kMostAlike) {
      steps_.back().text += fmt::format("; further failed elections: {}", lost - kMostAlike);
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
  const Entry& effect_;
  Duration zero_;
  Time begins_{};
  Time ends_{};
  std::vector<Step> steps_;
};

}  // namespace

std::string words(const Settled& fault, Coordination coordination) {
  const bool zookeeper = coordination == Coordination::kZookeeper;
  const auto describe_fault = fault.is_supervised ? measure::words_under_supervision : measure::words;
  return describe_fault({.text = line(fault.fault.action),
                         .action = fault.fault.action,
                         .nodes = fault.nodes,
                         .at = fault.fault.at,
                         .ended = {},
                         .controller = fault.armed ? fault.controller : fault.roles.controller,
                         .ensemble_leader = zookeeper && !fault.armed ? fault.roles.leader : std::nullopt},
                        coordination);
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
    const std::string who = first.node.value() < 0 ? "" : cluster::name(first.node, run.coordination) + ": ";
    steps.push_back({.at = first.at - zero, .event = event, .nodes = {first.node}, .text = who + text});
    if (nodes.empty()) nodes = {first.node};
    event = first.cause;
  }
  for (const std::size_t root : roots) {
    const Settled& fault = faults[root];
    steps.push_back({.at = fault.fault.at, .nodes = fault.nodes, .text = words(fault, run.coordination)});
  }
  std::ranges::reverse(steps);
  std::ranges::stable_sort(steps, {}, &Step::at);
  steps.push_back({.at = broken.at, .nodes = std::move(nodes), .text = "result: " + broken.text});
  return steps;
}

}  // namespace kraftsim::scenario
