// The telling: each kind of thing has a function that makes its entries; then they are put in order, and causes, which
// were noted by the order of making, are found again. What was too short to be noticed is not told.
#include "sim/measure/narrative/chronicle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "sim/cluster/remedy.hpp"
#include "sim/measure/narrative/narrative.hpp"
#include "sim/measure/narrative/outage_entries.hpp"
#include "sim/measure/narrative/reason_text.hpp"
#include "sim/measure/narrative/replica_entries.hpp"
#include "sim/measure/narrative/summary_sentence.hpp"

namespace kraftsim::measure {
namespace {

using cluster::Coordination;

constexpr std::size_t kManyFaults = 20;                        // of that many, hiccups are not told one by one
constexpr Duration kTogether = std::chrono::seconds(2);        // things of one kind this close are one thing
constexpr std::int64_t kUsualAttempts = 10;                     // until somebody wins an election
constexpr std::int64_t kManySessions = 10;                      // fewer are noticed by nobody but their owners
constexpr Duration kSlowStop = std::chrono::seconds(5);         // a healthy broker needs up to two heartbeat intervals
constexpr Duration kExitDelay = std::chrono::seconds(10);
constexpr Duration kStands = std::chrono::seconds(30);          // a move that does not go on for less is on its way

/// It was not over when the run was.
bool lasts(const DriverWait& wait) { return !wait.to; }

/// "a change of 42 partitions", or several, of which this is the largest.
std::string left_out_text(std::int64_t partitions) {
  return partitions > 1 ? "a change of " + grouped(partitions) + " partitions" : "a change";
}

class Teller : Narrative {
 public:
  using Narrative::Narrative;

  std::vector<Entry> story() {
    tell_faults();
    tell_acts();
    tell_healing();
    tell_ended_processes();
    add_metadata_losses(*this);
    tell_sessions();
    tell_ensemble();
    tell_outages();
    tell_controllers();
    tell_brokers();
    add_failed_registrations(*this);
    add_isr_changes(*this);
    add_leader_elections(*this);
    add_partition_outages(*this);
    add_client_outages(*this);
    tell_lost_records();
    tell_standstills();
    tell_voters();
    tell_drivers();
    tell_early_end();
    tell_never_begun();
    tell_waits();
    tell_operators_wait();
    tell_blocked_registration();
    tell_vanished_topics();
    tell_never_struck();
    return in_order();
  }

  /// How the move went, and what made the run another than was planned; empty where there is nothing to say. Once the
  /// story is told.
  [[nodiscard]] std::string headline() const {
    std::string text;
    const auto add = [&](const std::string& part) {
      if (!part.empty()) text += (text.empty() ? "" : "; ") + part;
    };
    add(progress());
    for (const DriverStuck& stuck : seen_.stuck) {
      const Duration length = stuck.to.value_or(facts_.end) - stuck.from;
      if (length < kNoticed) continue;
      const std::string how_long = stuck.to ? "for " + about(length) : until_the_end(seen_, length);
      if (const auto& partitions = stuck.what.left_out) {
        add(fmt::format("{} gave up {}, which ZooKeeper and its brokers lacked {}", name(stuck.controller),
                        left_out_text(*partitions), how_long));
      } else {
        add(fmt::format("{} could do nothing more in ZooKeeper {}{}", name(stuck.controller), how_long,
                        stuck.to ? "" : ": what came after would be lost on a way back"));
      }
    }
    for (const FaultWaiting& fault : seen_.waiting) {
      if (fault.is_pending(facts_.end)) add(fault.fault + " never struck");
    }
    return text;
  }

 private:
  void tell_faults() {
    for (const FaultSeen& fault : seen_.faults) {
      std::optional<Duration> lasted;
      if (fault.ended) lasted = *fault.ended - fault.at;
      Cause& told = faults_told_.emplace_back();
      if (seen_.faults.size() > kManyFaults && lasted && *lasted < kNoticed) continue;
      told = add({.at = fault.at,
                  .kind = Kind::kFault,
                  .nodes = fault.nodes,
                  .text = (fault.nodes.empty() ? "" : "fault: ") + words(fault, seen_.coordination),
                  .cause = {},
                  .duration = lasted});
      if (!fault.ended || *lasted < std::chrono::seconds(1)) continue;
      if (std::string text = words_of_end(fault, seen_.coordination); !text.empty()) {
        add({.at = *fault.ended,
             .kind = Kind::kFaultOver,
             .nodes = fault.nodes,
             .text = std::move(text),
             .cause = told,
             .duration = {}});
      }
    }
  }

  void tell_healing() {
    if (!seen_.healed) return;
    const auto& [at, nodes] = *seen_.healed;
    add({.at = at,
         .kind = Kind::kFaultOver,
         .nodes = nodes,
         .text = fmt::format("the end of the faults: {} {} healed; whatever else is broken or cut off stays so",
                             cluster::names(nodes, seen_.coordination), nodes.size() == 1 ? "is" : "are"),
         .cause = {},
         .duration = {}});
  }

  // ---- a move from ZooKeeper to KRaft ----

  /// "the move is complete", or why it was not; empty where nobody moves the cluster.
  [[nodiscard]] std::string progress() const {
    if (seen_.acts.empty()) return {};
    const std::string& last = seen_.acts.back().what;
    const std::string done = seen_.moved ? last.substr(0, last.find(':')) : "";
    if (seen_.moved) return done;
    if (!seen_.ended_early.empty()) return ended_early(seen_.ended_early.back());
    const std::string text = "the move was not complete when the run ended: ";
    const std::string last_act = fmt::format("the last act was \"{}\"", last);
    if (!stands_.empty()) return text + stands_ + "; " + last_act;
    const auto wait = std::ranges::find_if(seen_.waits, lasts);
    if (wait != seen_.waits.end()) return text + last_act + ", and " + waits(*wait);
    const std::vector<Moving>& drivers = measures_.migration;
    return text + last_act + (drivers.empty() ? "" : ", and the controllers came to " + drivers.back().state);
  }

  void tell_acts() {
    for (const OperatorAct& act : seen_.acts) {
      add({.at = act.at, .kind = Kind::kMove, .nodes = act.nodes, .text = act.what, .cause = {}, .duration = {}});
    }
  }

  /// How far the drivers were, and which of them could not go on.
  void tell_drivers() {
    for (const Moving& moving : measures_.migration) {
      std::string text = name(moving.controller) + ": " + moving.state;
      if (moving.to && *moving.to > moving.from) text += " for " + about(*moving.to - moving.from);
      if (moving.records > 0) text += fmt::format(", {} records", grouped(moving.records));
      if (moving.znodes > 0) text += fmt::format(", {} znodes", grouped(moving.znodes));
      add({.at = moving.from,
           .kind = Kind::kMoveState,
           .nodes = {moving.controller},
           .text = std::move(text),
           .cause = {},
           .duration = moving.to ? std::optional(*moving.to - moving.from) : std::nullopt});
    }
    for (const DriverStuck& stuck : seen_.stuck) {
      const Duration length = stuck.to.value_or(facts_.end) - stuck.from;
      if (length < kNoticed) continue;
      const std::string how_long = stuck.to ? "for " + about(length) : until_the_end(seen_, length);
      std::string text;
      if (const auto& partitions = stuck.what.left_out) {
        text = fmt::format(
            "{} gives up {}: {}; brokers that run with ZooKeeper hear nothing of it {}, new leaders included",
            name(stuck.controller), left_out_text(*partitions), stuck.what.why, how_long);
      } else {
        text =
            fmt::format("{} can do nothing more in ZooKeeper {}: {}", name(stuck.controller), how_long, stuck.what.why);
      }
      const std::vector<std::string>& topics = stuck.what.topics;
      if (!stuck.to && topics.empty()) text += "; " + line(cluster::Advice(cluster::Remedy::kRestartActiveController));
      if (!stuck.to && !topics.empty()) {
        const cluster::Advice rewrite(cluster::Remedy::kRewriteIncompleteTopic, {"zookeeper-shell.sh SERVER", "TOPIC"});
        text += fmt::format("; incomplete in ZooKeeper: {}; {}", fmt::join(topics, ", "), line(rewrite));
      }
      add({.at = stuck.from,
           .kind = Kind::kMoveStuck,
           .nodes = {stuck.controller},
           .text = std::move(text),
           .cause = cause(stuck.from, {.nodes = {stuck.controller}, .others = seen_.servers}, {Kind::kFault}),
           .duration = length,
           .open = !stuck.to});
    }
  }

  /// The fault that restarted the node without the setting that lets it take part in the move, unless somebody has
  /// restarted it since.
  [[nodiscard]] Cause without_flag(NodeId node, Time at) const {
    Cause found;
    const auto is_about = [&](const auto& what) { return what.at <= at && std::ranges::count(what.nodes, node) > 0; };
    for (std::size_t i = 0; i < seen_.faults.size(); ++i) {
      const FaultSeen& fault = seen_.faults[i];
      const auto* const restart = fault.action ? get_if<cluster::RestartFault>(&*fault.action) : nullptr;
      if (restart == nullptr || !is_about(fault)) continue;
      const auto flag = restart->config.find(cluster::kMigrationEnable);
      if (flag != restart->config.end()) found = flag->second == 0 ? faults_told_[i] : Cause();
    }
    const auto has_restarted_it = [&](const OperatorAct& act) { return is_about(act) && act.at > entries_[*found].at; };
    if (found && std::ranges::any_of(seen_.acts, has_restarted_it)) found.reset();
    return found;
  }

  [[nodiscard]] std::string ended_early(const EndedEarly& ended) const {
    const std::string text = fmt::format("{} becomes active without {} and ends the move", name(ended.controller),
                                         cluster::kMigrationEnable);
    if (ended.over) return text + ", while " + names(ended.left) + " still needed ZooKeeper";
    const bool one = ended.waiting.size() == 1;
    return text + fmt::format("; {} still {} ZooKeeper; {}", names(ended.waiting), one ? "needs" : "need",
                              line(cluster::Advice(cluster::KafkaDocs::kMigration)));
  }
  void tell_early_end() {
    for (const EndedEarly& ended : seen_.ended_early) {
      std::vector<NodeId> nodes = ended.left;
      nodes.push_back(ended.controller);
      Cause why = without_flag(ended.controller, ended.at);
      if (!why) why = cause(ended.at, {.nodes = {ended.controller}}, {Kind::kFault});
      add({.at = ended.at,
           .kind = Kind::kMoveEnded,
           .nodes = std::move(nodes),
           .text = ended_early(ended),
           .cause = why,
           .duration = ended.over.value_or(facts_.end) - ended.at,
           .open = !ended.over});
    }
  }

  [[nodiscard]] std::vector<NodeId> down_at(Time at, std::vector<NodeId> nodes) const {
    std::erase_if(nodes, [&](NodeId node) {
      return std::ranges::none_of(measures_.processes, [&](const Stretch& stretch) {
        return stretch.node == node && stretch.what == "down" && stretch.from < at && stretch.to.value_or(at) >= at;
      });
    });
    return nodes;
  }

  /// "controller 3 waits for controller 2, which has not said that it can migrate"
  [[nodiscard]] std::string waits(const DriverWait& wait) const {
    const bool one = wait.nodes.size() == 1;
    const bool brokers = cluster::is_broker(wait.nodes.front());
    std::string text = fmt::format("{} waits for {}, which {} not {}", name(wait.controller), names(wait.nodes),
                                   one ? "has" : "have",
                                   brokers ? "registered as ready for the move"
                                   : one   ? "said that it can migrate"
                                           : "said that they can migrate");
    const std::vector<NodeId> down = down_at(wait.to.value_or(facts_.end), wait.nodes);
    if (!down.empty()) text += fmt::format("; {} {} down", names(down), down.size() == 1 ? "is" : "are");
    return text + because(wait_reasons(wait), seen_.coordination);
  }
  [[nodiscard]] std::vector<Reason> wait_reasons(const DriverWait& wait) const {
    return registration_reasons(facts_, wait.nodes, wait.from, wait.to.value_or(facts_.end));
  }

  static std::string with_flag(const std::vector<NodeId>& nodes) {
    if (cluster::is_broker(nodes.front())) return "; " + line(cluster::Advice(cluster::KafkaDocs::kMigration));
    return "; " + line(cluster::Advice(cluster::Remedy::kEnableMigration));
  }
  /// `help`: what to do about it, if it was not over when the run was.
  void add_stand(Time from, std::optional<Time> to, std::vector<NodeId> nodes, const std::string& why, Cause caused_by,
                 const std::string& help, std::vector<Reason> reasons = {}) {
    const Duration length = to.value_or(facts_.end) - from;
    if (!to) stands_ = why;
    add({.at = from,
         .kind = Kind::kMoveStood,
         .nodes = std::move(nodes),
         .text = fmt::format("the move stands still {}: {}{}",
                             to ? "for " + about(length) : until_the_end(seen_, length), why, to ? "" : help),
         .cause = caused_by,
         .duration = length,
         .reasons = std::move(reasons),
         .open = !to});
  }

  /// Of whoever had to wait for these: what struck them before, or else meanwhile.
  [[nodiscard]] Cause cause_of_wait(Time from, Time to, const std::vector<NodeId>& nodes) const {
    for (const NodeId node : nodes) {
      if (const Cause why = without_flag(node, from)) return why;
    }
    const Cause before = cause(from, {.nodes = nodes}, {Kind::kFault});
    if (before && share_a_node(entries_[*before].nodes, nodes)) return before;
    for (const std::size_t i : made_[static_cast<std::size_t>(Kind::kFault)]) {
      if (entries_[i].at >= from && entries_[i].at < to && share_a_node(entries_[i].nodes, nodes)) return i;
    }
    return before;
  }

  /// No migration driver has come to anything: there was no leader that has one.
  void tell_never_begun() {
    if (seen_.acts.empty() || seen_.moved || !measures_.migration.empty() || !seen_.ended_early.empty()) return;
    const Time from = seen_.acts.front().at;  // the controllers start
    if (facts_.end - from < kStands) return;
    const std::vector<NodeId> down = down_at(facts_.end, seen_.controllers);
    if (seen_.without_flag.empty() && 2 * down.size() >= seen_.controllers.size()) {
      const std::string why = fmt::format("{} of {} controllers {} down, and the others elect nobody", down.size(),
                                          seen_.controllers.size(), down.size() == 1 ? "is" : "are");
      add_stand(from, {}, down, why, cause_of_wait(from, facts_.end, down), "");
    } else if (!seen_.without_flag.empty()) {
      const std::string why = fmt::format("{} {} without {}, and their log keeps that", names(seen_.without_flag),
                                          seen_.without_flag.size() == 1 ? "runs" : "run", cluster::kMigrationEnable);
      add_stand(from, {}, seen_.without_flag, why, {},
                "; " + line(cluster::Advice(cluster::Remedy::kReformatMigrationControllers)));
    }
  }

  void tell_waits() {
    for (const DriverWait& wait : seen_.waits) {
      const Time to = wait.to.value_or(facts_.end);
      Time from = wait.from;
      for (const OperatorAct& act : seen_.acts) {
        if (act.at < from || act.at >= to || !share_a_node(act.nodes, wait.nodes)) continue;
        from = wait.to ? to : act.at;  // he is at it
      }
      if (to - from < kStands || (!wait.to && seen_.moved)) continue;  // or it is planned so
      std::vector<NodeId> nodes = wait.nodes;
      nodes.push_back(wait.controller);
      const std::vector<Reason> reasons = wait_reasons(wait);  // a broker that tries to register has the setting
      add_stand(from, wait.to, std::move(nodes), waits(wait), cause_of_wait(from, to, wait.nodes),
                reasons.empty() && down_at(to, wait.nodes).empty() ? with_flag(wait.nodes) : "", reasons);
    }
  }

  /// The operator restarts a broker only when the replicas of all others are in sync.
  void tell_operators_wait() {
    if (seen_.acts.empty() || seen_.moved || !seen_.ended_early.empty()) return;
    if (std::ranges::any_of(seen_.waits, lasts)) return;
    std::map<NodeId, Time> out;  // of service at the end, and since when
    for (const Stretch& stretch : measures_.processes) {
      const bool down = stretch.what == "down" && !stretch.to;
      if (down && cluster::is_broker(stretch.node)) out.emplace(stretch.node, stretch.from);
    }
    for (const Fencing& fencing : seen_.fencings) {
      if (!fencing.back) out.emplace(fencing.broker, fencing.at);
    }
    const OperatorAct& last = seen_.acts.back();
    for (const NodeId node : last.nodes) out.erase(node);
    Time from = facts_.end;
    std::vector<NodeId> nodes;
    for (const auto& [broker, since] : out) {
      from = std::min(from, since);
      nodes.push_back(broker);
    }
    from = std::max(from, last.at);
    if (nodes.empty() || facts_.end - from < kStands) return;
    const bool down = down_at(facts_.end, nodes).size() == nodes.size();
    const bool forgotten =
        std::ranges::any_of(nodes, [&](NodeId node) { return without_flag(node, facts_.end).has_value(); });
    add_stand(from, {}, nodes,
              fmt::format("{} {} {}, and the operator restarts no other before all replicas are in sync", names(nodes),
                          nodes.size() == 1 ? "is" : "are", down ? "down" : "out of service"),
              cause_of_wait(from, facts_.end, nodes), forgotten ? with_flag(nodes) : "");
  }

  /// The driver reports no broker as missing until one has registered.
  void tell_blocked_registration() {
    if (seen_.acts.empty() || seen_.moved || !stands_.empty()) return;
    for (const std::size_t index : made_[static_cast<std::size_t>(Kind::kRegistrationFailed)]) {
      const Entry failed = entries_[index];
      if (!failed.open || facts_.end - failed.at < kStands) continue;
      const std::string why = names(failed.nodes) + " cannot register with the KRaft controllers";
      add_stand(failed.at, {}, failed.nodes, why + because(failed.reasons, seen_.coordination), index, "",
                failed.reasons);
      return;
    }
  }

  void tell_never_struck() {
    for (const FaultWaiting& fault : seen_.waiting) {
      if (!fault.is_pending(facts_.end)) continue;
      add({.at = facts_.end,
           .kind = Kind::kNeverStruck,
           .nodes = {},
           .text = fmt::format("{} never strikes: {}", fault.fault,
                               fault.since ? "the run ends before its time"
                                           : "the controllers do not come to " + fault.state),
           .cause = {},
           .duration = {}});
    }
  }

  void tell_vanished_topics() {
    for (const TopicsGone& gone : seen_.vanished) {
      add({.at = gone.at,
           .kind = Kind::kTopicsDeleted,
           .nodes = {gone.controller},
           .text = fmt::format("{} deletes {} from ZooKeeper, which nobody has asked for: its own metadata lack {}",
                               name(gone.controller), topics_text(gone.topics, gone.partitions),
                               gone.topics == 1 ? "it" : "them"),
           .cause = {},
           .duration = gone.last - gone.at});
    }
  }

  /// A process exits some time after it decides to, when its threads have stopped.
  [[nodiscard]] std::vector<Reason> exit_reasons(NodeId node, Time at) const {
    Time started = began_;
    for (const Stretch& stretch : measures_.processes) {
      if (stretch.node == node && stretch.what == "down" && stretch.to && *stretch.to < at) started = *stretch.to;
    }
    return facts_.reasons.distinct(std::max(started, at - kExitDelay), at, [&](NodeId each, const Reason& reason) {
      return each == node && reason.kind == Reason::Kind::kExit;
    });
  }

  void tell_clean_stop(const CleanStop& stop) {
    const Time end = stop.ended.value_or(facts_.end);
    const Duration took = end - stop.asked;
    if (!stop.ended && took < kNoticed) return;
    std::vector<Reason> reasons;
    if (took >= kSlowStop) {
      reasons = facts_.reasons.behind(stop.asked, end, [&](NodeId node, const Reason& reason) {
        if (node != stop.node) return false;
        if (!cluster::is_broker(node)) return reason.request == "EndQuorumEpoch";
        return (reason.request == "BrokerHeartbeat" || reason.request == "ControlledShutdown") &&
               !expired_unsent(reason);
      });
    }
    std::string text = name(stop.node);
    if (!stop.ended) {
      text += " has not stopped " + until_the_end(seen_, took);
    } else if (stop.killed) {
      text += " has not stopped after " + about(took) + " and is killed";
    } else {
      text += took > Duration{} ? " has stopped after " + about(took) : " has stopped";
    }
    if (cluster::is_broker(stop.node) && !reasons.empty()) text += ", waiting for a controller to approve its shutdown";
    add({.at = end,
         .kind = Kind::kStopped,
         .nodes = {stop.node},
         .text = text + because(reasons, seen_.coordination),
         .cause = cause(stop.asked, {.nodes = {stop.node}}, {Kind::kFault}),
         .duration = took,
         .reasons = reasons,
         .open = !stop.ended});
  }

  void tell_ended_processes() {
    for (const DamageFound& damage : seen_.damages) {
      add({.at = damage.at,
           .kind = Kind::kDamageFound,
           .nodes = {damage.node},
           .text = name(damage.node) + " " + damage.found,
           .cause = cause(damage.at, {.nodes = {damage.node}}, {Kind::kFault}),
           .duration = {}});
    }
    for (const Resignation& resigned : seen_.gave_up) {
      add({.at = resigned.at,
           .kind = Kind::kGaveUp,
           .nodes = {resigned.node},
           .text = name(resigned.node) + " gives up its leadership: " + resigned.why,
           .cause = {},
           .duration = {}});
    }
    for (const auto& [node, at] : seen_.ended) {
      const std::vector<Reason> reasons = exit_reasons(node, at);
      add({.at = at,
           .kind = Kind::kProcessEnded,
           .nodes = {node},
           .text = "the process of " + name(node) + " ends by itself" + because(reasons, seen_.coordination),
           .cause = cause(at, {.nodes = {node}}, {Kind::kFault, Kind::kDamageFound}),
           .duration = {},
           .reasons = reasons});
    }
    for (const CleanStop& stop : seen_.stops) tell_clean_stop(stop);
  }

  [[nodiscard]] std::vector<Reason> expired_sessions(const std::vector<NodeId>& brokers, Time at) const {
    return facts_.reasons.distinct(at - kTogether, at + kTogether, [&](NodeId node, const Reason& reason) {
      return is_session_expiry(reason) && std::ranges::count(brokers, node) > 0;
    });
  }
  /// The timeouts that voters or ZooKeeper servers waited out, and the expiry of a controlling broker's session.
  [[nodiscard]] std::vector<Reason> quorum_timeouts(Time from, Time to, const std::optional<NodeId>& controller) const {
    return facts_.reasons.behind(from, to, [&](NodeId node, const Reason& reason) {
      if (reason.kind != Reason::Kind::kTimeout || reason.key == "controller.quorum.request.timeout.ms") return false;
      return cluster::is_coordinator(node) || (node == controller && is_session_expiry(reason));
    });
  }
  /// What administrative clients, and the brokers that forward their requests, waited for.
  [[nodiscard]] std::vector<Reason> request_reasons(Time from, Time to) const {
    return facts_.reasons.behind(from, to, [](NodeId node, const Reason& reason) {
      if (node == cluster::kClientNode) return !reason.client && reason.key != "default.api.timeout.ms";
      return reason.key == "controller.socket.timeout.ms" && reason.request != "AlterPartition";
    });
  }

  void tell_sessions() {
    for (const Expiry& expiry : seen_.expiries) {
      const cluster::SessionsExpired& what = expiry.what;
      const std::vector<NodeId> brokers = ascending(what.brokers);
      if (brokers.empty() && what.expired < kManySessions) continue;
      const bool only_brokers = std::ssize(brokers) == what.expired;
      std::string text = name(expiry.server) + " expires ";
      if (only_brokers) {
        text += (brokers.size() == 1 ? "the session of " : "the sessions of ") + names(brokers);
      } else {
        text += fmt::format("{} of {} sessions", grouped(what.expired), grouped(what.open));
        if (!brokers.empty()) text += fmt::format(", those of {} among them", names(brokers));
      }
      text += fmt::format(", having heard nothing from {} for {}", what.expired == 1 ? "it" : "them",
                          about(what.timeout));
      const std::vector<Reason> reasons = expired_sessions(brokers, expiry.at);
      if (!reasons.empty()) text += " (" + reasons.front().key + ")";
      std::vector<NodeId> nodes = brokers;
      nodes.push_back(expiry.server);
      const Cause why = cause(expiry.at, {.nodes = nodes, .others = seen_.servers}, {Kind::kFault});
      const std::size_t told = add({.at = expiry.at,
                                    .kind = Kind::kSessionsExpired,
                                    .nodes = nodes,
                                    .text = std::move(text),
                                    .cause = why,
                                    .duration = {},
                                    .reasons = reasons,
                                    .count = what.expired,
                                    .total = what.open});
      if (!expiry.back || what.expired < kManySessions) continue;
      add({.at = *expiry.back,
           .kind = Kind::kSessionsBack,
           .nodes = {},
           .text = fmt::format("as many sessions are open again; up to {} came within a second",
                               plural(expiry.connects_most, "connect", "connects")),
           .cause = told,
           .duration = {}});
    }
  }

  void tell_ensemble() {
    for (const Failover& failover : measures_.ensemble) {
      const auto& established = failover.at(Phase::kEstablished);
      if (!established || !failover.leader) continue;
      const Time at = failover.fault_at + *established;
      add({.at = at,
           .kind = Kind::kEnsembleLeader,
           .nodes = {*failover.leader},
           .text = fmt::format("{} becomes the leader of the ZooKeeper ensemble, after {} without one",
                               name(*failover.leader), about(*established)),
           .cause = cause(failover.fault_at, {.nodes = {}, .others = seen_.servers}, {Kind::kFault}),
           .duration = *established,
           .reasons = quorum_timeouts(failover.fault_at, at, {})});
    }
  }

  [[nodiscard]] const Failover* failover_to(const Term& term) const {
    for (const Failover& failover : measures_.failovers) {
      const auto& active = failover.at(Phase::kActive);
      if (active && failover.fault_at + *active == term.from) return &failover;
    }
    return nullptr;
  }

  /// For how long /controller still named one that the operator had taken away for good: ZooKeeper's side elects nobody
  /// before somebody deletes that. It was so if a broker is the next to be active.
  [[nodiscard]] Duration named_in_vain(const Outage& outage) const {
    if (!outage.before || cluster::is_broker(*outage.before)) return {};
    const Time end = outage.to.value_or(facts_.end);
    const auto takes_it = [&](const OperatorAct& act) {
      return act.at < end && std::ranges::count(act.nodes, *outage.before) > 0;
    };
    const auto last = std::find_if(seen_.acts.rbegin(), seen_.acts.rend(), takes_it);
    if (last == seen_.acts.rend()) return {};
    const auto next = std::ranges::find_if(measures_.terms, [&](const Term& term) { return term.from > outage.from; });
    const bool for_good = next == measures_.terms.end() ? last->nodes.size() > 1 : cluster::is_broker(next->controller);
    if (!for_good) return {};
    const Time deleted = last == seen_.acts.rbegin() ? end : std::min(end, std::prev(last)->at);
    return deleted - std::max(outage.from, last->at);
  }

  /// From ZooKeeper's controller to KRaft's: the last thing that was done has led to it, to whichever broker.
  [[nodiscard]] bool is_takeover(const Outage& outage) const {
    const auto next = std::ranges::find_if(measures_.terms, [&](const Term& term) { return term.from >= outage.from; });
    return outage.before && cluster::is_broker(*outage.before) && next != measures_.terms.end() &&
           !cluster::is_broker(next->controller);
  }

  void tell_outages() {
    for (const Outage& outage : facts_.outages) {
      const Duration length = outage.to.value_or(facts_.end) - outage.from;
      if (length < kNoticed) continue;
      const bool never = !outage.to && !outage.before && outage.from == began_;
      std::string text = "no controller can act";
      if (outage.to) {
        text += " for " + about(length);
      } else if (never && !seen_.cut_short) {
        text += fmt::format(", from the start to the end (at least {})", about(length));
      } else {
        text += fmt::format("{}, {}", never ? "" : " any more", until_the_end(seen_, length));
      }
      const std::vector<Reason> reasons = quorum_timeouts(outage.from, outage.from + length, outage.before);
      std::pair<std::string, Duration> why{"/controller is not deleted yet", named_in_vain(outage)};
      if (why.second < kNoticed && !outage.why.empty()) {
        why = *std::ranges::max_element(outage.why, {}, [](const auto& reason) { return reason.second; });
      }
      if (why.second >= kNoticed) {
        const bool nearly_all = 4 * why.second >= 3 * length;
        text += nearly_all ? ": " + why.first : fmt::format("; for {} of it {}", about(why.second), why.first);
      } else if (outage.attempts > kUsualAttempts) {
        text += fmt::format(", although a majority is up and connected: {} attempts to win an election fail",
                            grouped(outage.attempts));
      } else {
        text += setting_of(reasons);
      }
      std::vector<NodeId> nodes;
      if (outage.before) nodes.push_back(*outage.before);
      add({.at = outage.from,
           .kind = Kind::kControllerLost,
           .nodes = nodes,
           .text = std::move(text),
           .cause = is_takeover(outage) ? cause(outage.from, {}, {Kind::kMove})
                                        : cause(outage.from, with_quorum(outage.before),
                                                {Kind::kFault, Kind::kSessionsExpired, Kind::kGaveUp}),
           .duration = length,
           .reasons = reasons,
           .open = !outage.to || outage.provisional});
    }
  }

  /// ZooKeeper: what a new controller does before it can act.
  static std::string steps_before(const Failover& failover) {
    const auto& loaded = failover.at(Phase::kStateLoaded);
    if (!loaded) return {};
    std::string text;
    const auto add = [&](Duration length, std::string_view what) {
      if (length < kNoticed) return;
      text += fmt::format("{} {} for {}", text.empty() ? ", after" : " and", what, about(length));
    };
    add(*loaded - failover.at(Phase::kElected).value_or(*loaded), "reading the metadata");
    add(failover.at(Phase::kActive).value_or(*loaded) - *loaded, "writing the partitions' new leaders");
    return text;
  }
  /// Brokers notice that there is a new controller at different times, and on each connection by itself.
  [[nodiscard]] std::string found_late(const Term& term, const Failover& failover) const {
    constexpr Duration kLate = std::chrono::seconds(1);
    const Duration active = failover.at(Phase::kActive).value_or(Duration::max());
    std::string text;
    if (const auto& served = failover.at(Phase::kBrokersServed); served && *served - active >= kLate) {
      text += fmt::format("; the last broker finds it {} later", about(*served - active));
    }
    // A broker with nothing to forward finds it late, too, and nobody minds.
    const auto stood = std::ranges::find_if(facts_.standstills, [&](const Standstill& standstill) {
      return standstill.from <= term.from && term.from < standstill.to;
    });
    const auto last = std::ranges::max_element(failover.brokers, {}, &Turned::forwarding);
    if (stood == facts_.standstills.end() || last == failover.brokers.end() || !last->forwarding) return text;
    const Duration late = std::min(stood->to - term.from, *last->forwarding - active);
    if (late < kLate) return text;
    return text + fmt::format("; some brokers send their clients' requests to the old one for up to {} more",
                              about(late));
  }

  void tell_controllers() {
    std::optional<NodeId> last;
    for (const Term& term : measures_.terms) {
      const std::optional<NodeId> before = std::exchange(last, term.controller);
      if (term.from <= began_) continue;
      std::string text = name(term.controller) + " becomes the active controller";
      if (const Failover* failover = failover_to(term)) {
        if (failover->elections > 1) text += fmt::format("; this took {} elections", failover->elections);
        text += steps_before(*failover) + found_late(term, *failover);
      }
      add({.at = term.from,
           .kind = Kind::kController,
           .nodes = {term.controller},
           .text = std::move(text),
           .cause = cause(term.from, with_quorum(before), {Kind::kControllerLost, Kind::kFault}),
           .duration = {}});
    }
  }

  [[nodiscard]] std::string_view out() const { return out_of_service(seen_.coordination); }
  /// Under ZooKeeper a broker leads again only when there is a controller that tells it to.
  [[nodiscard]] std::string_view again(bool one) const {
    if (seen_.coordination == Coordination::kKraft) return "may lead again";
    return one ? "is registered again" : "are registered again";
  }

  /// `lost`: they run, and have yet to find the new controller.
  void tell_thrown_out(const std::vector<NodeId>& brokers, Time at, bool lost) {
    const bool one = brokers.size() == 1;
    const std::vector<Reason> reasons = expired_sessions(brokers, at);
    Cause why = lost ? cause(at, {}, {Kind::kController, Kind::kControllerLost})
                     : cause(at, with_controller(brokers, at), {Kind::kFault, Kind::kSessionsExpired});
    if (!lost && why && entries_[*why].kind == Kind::kFault) {
      const Cause earlier = cause(silent_by(facts_.reasons, brokers.front(), at), {.nodes = brokers}, {Kind::kFault});
      if (earlier && share_a_node(entries_[*earlier].nodes, brokers)) why = earlier;
    }
    std::string text = names(brokers) + (one ? " is " : " are ") + std::string(out());
    if (lost) {
      text += one ? " although it is up: it has not found the new controller yet"
                  : " although they are up: they have not found the new controller yet";
    } else if (why && entries_[*why].kind == Kind::kFault && share_a_node(entries_[*why].nodes, brokers)) {
      text += fmt::format(", {} after the fault", about(at - entries_[*why].at));
    }
    add({.at = at,
         .kind = Kind::kBrokersFenced,
         .nodes = brokers,
         .text = text + setting_of(reasons),
         .cause = why,
         .duration = {},
         .reasons = reasons});
  }

  void tell_brokers() {
    std::vector<Fencing> fencings = seen_.fencings;
    std::erase_if(fencings, [](const Fencing& fencing) { return fencing.asked; });
    const auto is_lost = [&](const Fencing& fencing) {
      return seen_.coordination == Coordination::kKraft && fencing.could && !fencing.found &&
             cause(fencing.at, {}, {Kind::kController});
    };
    for (const bool lost : {false, true}) {
      std::vector<Fencing> alike;
      std::ranges::copy_if(fencings, std::back_inserter(alike), [&](const Fencing& f) { return is_lost(f) == lost; });
      for (std::size_t i = 0; i < alike.size();) {
        const Time at = alike[i].at;
        std::vector<NodeId> brokers;
        for (; i < alike.size() && alike[i].at - at < kTogether; ++i) brokers.push_back(alike[i].broker);
        tell_thrown_out(brokers, at, lost);
      }
    }

    std::erase_if(fencings, [](const Fencing& fencing) { return !fencing.back; });
    std::ranges::stable_sort(fencings, {}, &Fencing::back);
    for (std::size_t i = 0; i < fencings.size();) {
      const Time first = *fencings[i].back;
      std::vector<NodeId> brokers;
      Duration longest{};
      Time last = first;
      for (; i < fencings.size() && *fencings[i].back - first < kTogether; ++i) {
        brokers.push_back(fencings[i].broker);
        last = *fencings[i].back;
        longest = std::max(longest, last - fencings[i].at);
      }
      add({.at = last,
           .kind = Kind::kBrokersBack,
           .nodes = brokers,
           .text = fmt::format("{} {}, {}{} after {} {}", names(brokers), again(brokers.size() == 1),
                               brokers.size() == 1 ? "" : "up to ", about(longest),
                               brokers.size() == 1 ? "it was" : "they were", out()),
           .cause = cause(last, {.nodes = brokers}, {Kind::kBrokersFenced}),
           .duration = longest});
    }
  }

  void tell_lost_records() {
    for (const RecordsGone& gone : seen_.gone) {
      add({.at = gone.at,
           .kind = Kind::kRecordsLost,
           .nodes = {},
           .text = fmt::format("{} {} lost although acknowledged, with acks={}",
                               plural(gone.records, "record", "records"), gone.records == 1 ? "is" : "are",
                               line(gone.acks)),
           .cause = cause(gone.at, partitions_at(gone.at),
                          {Kind::kFault, Kind::kBrokersFenced, Kind::kUncleanElection}),
           .duration = {},
           .count = gone.records});
    }
  }

  void tell_standstills() {
    for (const Standstill& standstill : facts_.standstills) {
      const Time at = after_its_cause(standstill.from);
      std::string text = standstill.over
                             ? "no metadata change succeeds for " + about(standstill.length())
                             : "no metadata change succeeds any more, " + until_the_end(seen_, standstill.length());
      if (standstill.failed > 0) {
        text += fmt::format("; {} {}", grouped(standstill.failed), standstill.failed == 1 ? "fails" : "fail");
      }
      const std::vector<Reason> reasons = request_reasons(standstill.from, standstill.to);
      add({.at = at,
           .kind = Kind::kChangesStood,
           .nodes = {},
           .text = text + because(reasons, seen_.coordination),
           .cause = cause(at, {}, {Kind::kControllerLost, Kind::kFault}),
           .duration = standstill.length(),
           .reasons = reasons,
           .open = !standstill.over || standstill.provisional});
    }
    for (const Hang& hang : facts_.hangs) {
      const std::vector<Reason> reasons = request_reasons(hang.from, hang.to);
      add({.at = hang.from,
           .kind = Kind::kChangesHung,
           .nodes = {},
           .text = fmt::format("{} {} for {}{}, while others succeed{}",
                               plural(hang.changes, "metadata change", "metadata changes"),
                               hang.changes == 1 ? "hangs" : "hang", hang.changes == 1 ? "" : "up to ",
                               about(hang.longest), because(reasons, seen_.coordination)),
           .cause = cause(hang.from, {}, {Kind::kControllerLost, Kind::kFault}),
           .duration = hang.longest,
           .reasons = reasons,
           .count = hang.changes});
    }
  }

  void tell_voters() {
    for (const VotersChange& change : seen_.changes) {
      std::optional<Duration> took;
      if (change.ended) took = *change.ended - change.at;
      const bool succeeded = took && change.error.empty();
      std::string text = change.who + (succeeded ? " is " : " is to be ") + change.what;
      if (!took) {
        text += ": not done by the end";
      } else if (succeeded) {
        text += ": done after " + about(*took);
      } else {
        text += fmt::format(": not done; given up after {} ({})", about(*took), change.error);
      }
      add({.at = change.at,
           .kind = Kind::kVotersChange,
           .nodes = {change.controller},
           .text = std::move(text),
           .cause = {},
           .duration = took,
           .reasons =
               succeeded ? std::vector<Reason>{} : request_reasons(change.at, change.ended.value_or(facts_.end))});
    }
    for (const NodeId voter : seen_.behind) {
      add({.at = facts_.end,
           .kind = Kind::kVoterBehind,
           .nodes = {voter},
           .text = name(voter) + " is up but has not caught up by the end",
           .cause = cause(facts_.end, {.nodes = {voter}}, {Kind::kFault}),
           .duration = {}});
    }
  }

  std::vector<Cause> faults_told_;                     // the entry of each fault, if it has one
  std::string stands_;                                 // why the move stood still when the run ended
};

}  // namespace

void tell(const Chronicle& chronicle, const Facts& facts, Time began, Measures& measures) {
  Teller teller(chronicle, facts, began, measures);
  measures.story = teller.story();
  measures.summary = summary_sentence(chronicle, facts, measures, teller.headline());
}

}  // namespace kraftsim::measure
