// Builds the merged timeline, one entry for each change in the cluster, with the line that reports it.
// The logs record no causes, so an entry names a fault only if it is about the same node.
#include <fmt/format.h>

#include <numeric>

#include "sim/ops/incident/detail/symptoms.hpp"
#include "sim/ops/incident/observed.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using measure::Kind;

class TimelineBuilder {
 public:
  TimelineBuilder(const Findings& findings, Observed& observed)
      : findings_(findings), logs_(findings.logs), history_(findings.history), observed_(observed) {}

  void add_faults() {
    for (std::size_t i = 0; i < findings_.faults.size(); ++i) {
      const InferredFault& fault = findings_.faults[i];
      const std::string title = fault_title(logs_, fault);
      measure::Struck struck{.fault = title,
                             .nodes = {findings_.nodes.of(fault.node)},
                             .at = observed_.time(fault.at),
                             .to = {},
                             .planned = i};
      if (const auto broker = findings_.nodes.broker(fault.node); broker && broker != struck.nodes.front())
        struck.nodes.push_back(*broker);
      if (fault.until) struck.to = observed_.time(*fault.until);
      observed_.measures.faults.push_back(std::move(struck));
      faults_of_[fault.node].push_back(i);
      measure::Entry& entry =
          add(Line{fault.at, fault.evidence.front().line.source}, Kind::kFault, fault.node, "inferred: " + title);
      entry.duration = std::chrono::milliseconds(fault.until.value_or(logs_.to) - fault.at);
      entry.open = !fault.until;
      const auto end = std::ranges::find_if(fault.evidence.begin(), std::prev(fault.evidence.end()),
                                            [&](const Evidence& each) { return each.line.at >= fault.until; });
      if (fault.until && !fault.listening)
        add(Line{*fault.until, end->line.source}, Kind::kFaultOver, fault.node, "inferred: end of the " + title);
    }
  }

  void add_starts() {
    for (const auto& [node, incarnations] : findings_.incarnations) {
      for (const Incarnation& each : incarnations) {
        if (each.exit != nullptr && is(*each.exit, kFatalError))
          add(*each.exit, Kind::kProcessEnded, node, name(node) + " " + fatal_exit_text(logs_, each));
        if (each.start == nullptr) continue;
        std::string text = name(node) + (is(*each.start, kStarting) ? " starts" : " is starting");
        if (each.empty_disk != nullptr) text += " with an empty disk";
        if (each.log_loading != nullptr && is(*each.log_loading, kUncleanStart)) text += " and recovers its logs";
        if (each.ready == each.start) text = name(node) + " has started";
        if (each.ready != nullptr && each.ready != each.start)
          text += fmt::format("; ready after {}", length_text(each.ready->at - each.start->at));
        add(*each.start, Kind::kProcessStarted, node, text);
      }
    }
  }

  void add_leaders() {
    for (const Terms* const terms : {&history_.zookeeper_controllers, &history_.quorum, &history_.ensemble}) {
      const bool is_ensemble = terms == &history_.ensemble;
      for (const Term& term : *terms) {
        if (!term.elected) continue;
        const Line line =
            term.active != nullptr ? Line{term.active->at, term.active->source} : Line{*term.elected, term.source};
        const char* const role = is_ensemble              ? "leads the ensemble"
                                 : term.active != nullptr ? "is the active controller"
                                                          : "is the leader";
        add(line, is_ensemble ? Kind::kEnsembleLeader : Kind::kController, term.leader,
            fmt::format("{} {} in epoch {}", name(term.leader), role, term.epoch));
      }
    }
  }

  void add_memberships() {
    for (const Absence& absence : history_.absences) {
      const bool is_kraft = is(absence.left != nullptr ? *absence.left : *absence.returned, kFencing, kUnfencing,
                               kShutdownGranted, kFenceReplayed, kUnfenceReplayed);
      const std::string broker = fmt::format("broker {}", absence.broker.id);
      if (absence.returned != nullptr) {
        const std::string after =
            absence.left != nullptr ? " after " + length_text(absence.returned->at - absence.left->at) : "";
        add(*absence.returned, Kind::kBrokersBack, absence.broker,
            fmt::format("{} is {}{}", broker, is_kraft ? "unfenced" : "registered", after));
      }
      if (absence.left == nullptr) continue;
      const bool asked = absence.reason == Absence::Reason::kShutdown;
      // Only the broker's own log shows that it did not close its ZooKeeper session.
      const bool is_unknown =
          absence.reason == Absence::Reason::kUnknown || (!is_kraft && !is_covered(logs_, absence.broker, kNever));
      const char* const why = asked ? " in a controlled shutdown" : is_unknown ? "" : ": its session has expired";
      measure::Entry& entry = add(*absence.left, asked ? Kind::kStopped : Kind::kBrokersFenced, absence.broker,
                                  broker + (is_kraft ? " is fenced" : " is deregistered") + why);
      entry.open = absence.returned == nullptr;
      entry.duration = std::chrono::milliseconds((entry.open ? logs_.to : absence.returned->at) - absence.left->at);
      observed_.measures.fencings.push_back(
          {.broker = entry.nodes.front(),
           .from = entry.at,
           .to = entry.open ? std::nullopt : std::optional(entry.at + *entry.duration),
           .asked = asked,
           .after = {},
           .back = {}});
    }
    for (const Event* const expiry : history_.expired_sessions) {
      const auto owner = history_.session_owners.find(expiry->value);
      const bool is_known = owner != history_.session_owners.end();
      add(*expiry, Kind::kSessionsExpired, is_known ? owner->second : expiry->node,
          fmt::format("{} expires session {:#x}{}", name(expiry->node), static_cast<std::uint64_t>(expiry->value),
                      is_known ? " of " + name(owner->second) : ""));
    }
    for (const Event* const claim : history_.disbelieved) {
      add_counted(*claim, Kind::kGaveUp, "has lost its majority, and logs", "session expiry without effect",
                  "session expiries without effect");
    }
  }

  void add_lines() {
    std::map<Node, bool> has_lost_session;
    for (const Event& event : logs_.events) {
      const Node node = event.node;
      if (is(event, kResigned) && event.detail == 0) {
        add(event, Kind::kGaveUp, node,
            fmt::format("{} resigns the leadership of epoch {}{}", name(node), event.epoch,
                        history_.quorum.is_other(node, event.at) ? ", which has already ended" : ""));
      } else if (is(event, kSecondProcess)) {
        const ErrorRun* const cause = cause_of_exit(logs_, node, event.at, event.source);
        add(event, Kind::kProcessEnded, node,
            fmt::format("a second process fails to start as {}, which is still running{}", name(node),
                        cause != nullptr ? ": " + error_text(logs_, *cause) : ""));
      } else if (is(event, kLeaderLost)) {
        add(event, Kind::kGaveUp, node,
            name(node) + (event.failure == Failure::kTimeout ? " times out waiting for its leader"
                                                             : " loses its connection to the leader"));
      } else if (is(event, kSessionTimeout)) {
        add_counted(event, Kind::kGaveUp, "has no response from ZooKeeper, and closes", "connection", "connections");
      } else if (is(event, kQuorumLost)) {
        add(event, Kind::kGaveUp, node, name(node) + " stops leading: too few followers are in sync");
      } else if (is(event, kSessionLost) && !std::exchange(has_lost_session[node], true)) {
        add(event, Kind::kSessionsExpired, node, name(node) + " is told that its ZooKeeper session has expired");
      } else if (is(event, kSessionEstablished) && std::exchange(has_lost_session[node], false)) {
        add(event, Kind::kSessionsBack, node, name(node) + " has a new ZooKeeper session");
      } else if (is(event, kIsrShrinkProposed)) {
        const auto is_accepted = [&](const Event& later) { return later.node == node && is(later, kIsrShrunk); };
        const bool shrinks = first_event(logs_, event.at - kSecond, event.at + kMinute / 2, is_accepted) != nullptr;
        add_counted(event, Kind::kIsrShrunk,
                    fmt::format("{} broker {} from", shrinks ? "removes" : "asks, without a logged response, to remove",
                                event.peer_id),
                    "ISR", "ISRs");
      } else if (is(event, kIsrExpanded)) {
        add_counted(event, Kind::kIsrExpanded, "makes", "ISR expansion", "ISR expansions");
      } else if (is(event, kConnectFailed) && !has_log(logs_, event.peer()) && faults_of_[event.peer()].empty()) {
        add_counted(event, Kind::kRegistrationFailed, fmt::format("cannot connect to {} in", name(event.peer())),
                    "attempt", "attempts");
      } else if (is_unclean_election(logs_, history_, event)) {
        add_counted(event, Kind::kUncleanElection, event.detail == 0 ? "makes" : "wins", "unclean leader election",
                    "unclean leader elections");
      } else if (is(event, kBelowMinIsr)) {
        add_counted(event, Kind::kWritingStood, "has too few in-sync replicas, and rejects", "acks=all write",
                    "acks=all writes");
      }
    }
  }

  void finish() {
    std::vector<std::size_t> order(entries_.size());
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return entries_[i].first.at; });
    std::map<std::size_t, std::size_t> fault_entries;
    for (const std::size_t i : order) {
      auto& [entry, source] = entries_[i];
      if (entry.kind == Kind::kFault) {
        fault_entries[entry.faults.front()] = observed_.sources.size();
      } else if (!entry.faults.empty() && fault_entries.contains(entry.faults.front())) {
        entry.cause = fault_entries[entry.faults.front()];
      }
      observed_.measures.events.push_back(std::move(entry));
      observed_.sources.push_back(source);
    }
    observed_.measures.story = observed_.measures.events;  // all are shown, so `sources` has the same indexes
  }

 private:
  [[nodiscard]] std::string name(Node node) const { return node_name(logs_, node); }

  measure::Entry& add(const Event& event, Kind kind, Node node, std::string text) {
    return add(Line{event.at, event.source}, kind, node, std::move(text));
  }

  measure::Entry& add(const Line& line, Kind kind, Node node, std::string text) {
    const bool is_of_voter = kind == Kind::kFault || kind == Kind::kController || kind == Kind::kGaveUp;
    const cluster::NodeId own = findings_.nodes.of(node);
    measure::Entry entry{.at = observed_.time(line.at),
                         .kind = kind,
                         .nodes = {is_of_voter ? own : findings_.nodes.broker(node).value_or(own)},
                         .text = std::move(text)};
    const std::vector<std::size_t>& faults = faults_of_[node];
    const auto next =
        std::ranges::upper_bound(faults, line.at, {}, [&](std::size_t i) { return findings_.faults[i].at; });
    if (next != faults.begin() && kind != Kind::kController && kind != Kind::kEnsembleLeader &&
        line.at <= findings_.faults[*std::prev(next)].until.value_or(kNever) + kMinute / 2)
      entry.faults = {*std::prev(next)};
    return entries_.emplace_back(std::move(entry), line.source).first;
  }

  /// Similar lines of one node that are at most a few seconds apart are one entry.
  void add_counted(const Event& event, Kind kind, const std::string& verb, const char* one, const char* many) {
    const auto [open, is_new] = counted_.try_emplace({event.node, verb + one}, entries_.size());
    const auto end_of = [](const measure::Entry& entry) {
      return entry.at + entry.duration.value_or(kraft::Duration{});
    };
    if (is_new || observed_.time(event.at - 5 * kSecond) > end_of(entries_[open->second].first)) {
      open->second = entries_.size();
      add(event, kind, event.node, {});
    }
    measure::Entry& entry = entries_[open->second].first;
    entry.count = entry.count.value_or(0) + event.count;
    entry.duration = observed_.time(event.at) - entry.at;
    const Millis length = event.at - observed_.wall(entry.at);
    entry.text = fmt::format("{} {} {}{}", name(event.node), verb,
                             report::count_text(static_cast<std::uint64_t>(*entry.count), one, many),
                             length >= kSecond ? " over " + length_text(length) : "");
  }

  const Findings& findings_;
  const Logs& logs_;
  const History& history_;
  Observed& observed_;
  std::deque<std::pair<measure::Entry, Citation>> entries_;
  std::map<Node, std::vector<std::size_t>> faults_of_;
  std::map<std::pair<Node, std::string>, std::size_t> counted_;
};

}  // namespace

void add_timeline(const Findings& findings, Observed& observed) {
  TimelineBuilder builder(findings, observed);
  builder.add_faults();
  builder.add_starts();
  builder.add_leaders();
  builder.add_memberships();
  builder.add_lines();
  builder.finish();
}

}  // namespace kraftsim::incident
