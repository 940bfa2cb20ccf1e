// A condition lasts until a line shows its end, or until the node that reports it exits.
#include "sim/ops/incident/disruptions.hpp"

#include <fmt/format.h>

#include <array>

#include "sim/support/layout.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using enum Disruption::Kind;

class DisruptionFinder {
 public:
  DisruptionFinder(const Findings& findings, const Observed& observed)
      : findings_(findings), logs_(findings.logs), history_(findings.history), observed_(observed) {
    for (const InferredFault& fault : findings.faults) faults_of_[fault.node].push_back(&fault);
  }

  std::vector<Disruption> find() && {
    add_faults();
    add_no_broker();
    add_failovers();
    add_leaderless_quorum();
    add_leaderless_ensemble();
    add_zookeeper_connections();
    add_unreachable_peers();
    add_partition_effects();
    add_incomplete_isrs();
    add_under_min_isr();
    add_delayed_writes();
    add_fencings();
    add_unfinished_starts();
    // Recoveries are logged at INFO, and often without a node id.
    const auto is_filtered = [](const auto& each) {
      return !each.second.activity.empty() && !each.second.has_server_info;
    };
    if (!logs_.skipped_lines.empty() || std::ranges::any_of(logs_.nodes, is_filtered)) {
      const bool may_have_returned = std::ranges::any_of(
          found_, [](const Disruption& each) { return each.kind == kNodeDown && each.may_have_ended; });
      for (Disruption& each : found_)
        each.may_have_ended |=
            each.is_lasting && each.kind != kNodeDown && (each.kind != kNoBroker || may_have_returned);
    }
    std::ranges::stable_sort(found_, {}, [](const Disruption& each) { return std::pair(each.kind, each.from.at); });
    return std::move(found_);
  }

 private:
  /// Similar events of one node with short gaps between them.
  struct Series {
    const Event* first;
    const Event* last;
    std::uint64_t count;
  };

  static Line line_of(const Event& event) { return {event.at, event.source}; }
  /// It can make partitions available again.
  static bool is_repair(const Event& event) {
    return is(event, kUnfencing, kBrokerAdded, kReady, kMinIsrChanged, kUncleanElection) ||
           (is(event, kIsrExpanded) && event.detail != 1);
  }
  [[nodiscard]] std::string name(Node node) const { return node_name(logs_, node); }

  /// Without an end, it lasts.
  void add(Disruption::Kind kind, std::string text, Line from, std::optional<Millis> to) {
    found_.push_back({kind, std::move(text), from, std::max(from.at, to.value_or(logs_.to)), !to});
  }

  /// It begins with a fault. If the logs give only a wide range for that, it is dated at the end of the range.
  void add(Disruption::Kind kind, std::string text, const InferredFault& fault, std::optional<Millis> to) {
    add(kind, std::move(text), {fault.is_vague() ? fault.latest : fault.at, fault.evidence.front().line.source}, to);
    found_.back().may_begin_earlier = fault.is_vague();
  }

  /// The last fault of the node that began by then; null if there is none.
  [[nodiscard]] const InferredFault* last_fault(Node node, Millis at) {
    const std::vector<const InferredFault*>& faults = faults_of_[node];
    const auto next = std::ranges::upper_bound(faults, at, {}, &InferredFault::at);
    return next == faults.begin() ? nullptr : *std::prev(next);
  }

  [[nodiscard]] bool is_out_at_end(Node node) {
    const InferredFault* const fault = last_fault(node, kNever);
    return fault != nullptr && !fault->until;
  }

  [[nodiscard]] bool is_starting_at_end(Node node) const {
    if (!findings_.incarnations.contains(node)) return false;
    const Incarnation& last = findings_.incarnations.at(node).back();
    return last.start != nullptr && last.ready == nullptr && last.exit == nullptr;
  }

  [[nodiscard]] bool has_shut_down(Node node, Millis since) const {
    return first_event(logs_, since - kMinute, kNever, [&](const Event& event) {
             return event.node == node && is(event, kShutDown, kFatalError);
           }) != nullptr;
  }

  /// When the node next exits, from `at` on.
  [[nodiscard]] std::optional<Millis> next_exit(Node node, Millis at) {
    const std::vector<const InferredFault*>& faults = faults_of_[node];
    const auto next = std::find_if(std::ranges::lower_bound(faults, at, {}, &InferredFault::latest), faults.end(),
                                   [](const InferredFault* fault) { return fault->types.front() <= FaultType::kStop; });
    return next != faults.end() ? std::optional(std::max(at, (*next)->at)) : std::nullopt;
  }

  template <class Predicate>
  [[nodiscard]] std::vector<Series> series_of(Millis longest_gap, Predicate is_wanted) const {
    std::vector<Series> all;
    std::map<std::pair<Node, std::int32_t>, std::size_t> open;
    for (const Event& event : logs_.events) {
      if (!is_wanted(event)) continue;
      const auto [known, is_new] = open.try_emplace({event.node, event.peer_id}, all.size());
      if (is_new || event.at > all[known->second].last->at + longest_gap) {
        known->second = all.size();
        all.push_back({&event, &event, 0});
      }
      all[known->second].last = &event;
      all[known->second].count += static_cast<std::uint64_t>(event.count);
    }
    return all;
  }

  void add_faults() {
    for (const InferredFault& fault : findings_.faults) {
      const Line line{fault.at, fault.evidence.front().line.source};
      if (fault.is_wiped)
        add(kDataLoss, name(fault.node) + " returned without its data", line, fault.until.value_or(fault.at));
      if (fault.until || last_fault(fault.node, kNever) != &fault) continue;
      const auto is_retirement = [&](const Event& event) {
        return is(event, kUnregistered) && event.peer() == fault.node;
      };
      if (!logs_.nodes.at(fault.node).is_voter && first_event(logs_, fault.at, kNever, is_retirement) != nullptr)
        continue;
      const char* const state = fault.types.front() > FaultType::kStop                                ? "unresponsive"
                                : fault.types.front() == FaultType::kStop && fault.failed_starts == 0 ? "stopped"
                                                                                                      : "down";
      add(kNodeDown, fmt::format("{} {}", name(fault.node), state), fault, std::nullopt);
      const auto still_fails = [&](const Event& event) {
        return is(event, kConnectFailed) && event.peer() == fault.node;
      };
      found_.back().may_have_ended = !logs_.nodes.at(fault.node).has_server_info &&
                                     first_event(logs_, logs_.to - 10 * kSecond, kNever, still_fails) == nullptr;
    }
  }

  void add_no_broker() {
    const auto brokers = std::ranges::count_if(logs_.nodes, [](const auto& each) { return each.second.is_broker; });
    std::multimap<Millis, const InferredFault*> out;  // by the end of the fault
    for (const InferredFault& fault : findings_.faults) {
      if (!logs_.nodes.at(fault.node).is_broker || fault.types.front() >= FaultType::kPartition) continue;
      out.erase(out.begin(), out.upper_bound(fault.at));
      std::erase_if(out, [&](const auto& each) { return each.second->node == fault.node; });
      out.emplace(fault.listening.value_or(fault.until.value_or(kNever)), &fault);
      if (std::ssize(out) < brokers) continue;
      no_broker_from_.insert(fault.at);
      add(kNoBroker, brokers == 1 ? "the only known broker unavailable" : "all known brokers unavailable", fault,
          out.begin()->first < kNever ? std::optional(out.begin()->first) : std::nullopt);
    }
  }

  /// Every broker has begun to start within the logs, and none is ready yet.
  [[nodiscard]] bool is_cluster_starting(Millis at) const {
    bool has_broker = false;
    for (const auto& [node, log] : logs_.nodes) {
      if (!log.is_broker) continue;
      const auto own = findings_.incarnations.find(node);
      if (own == findings_.incarnations.end() || own->second.empty()) return false;
      const Incarnation& first = own->second.front();
      if (first.start == nullptr || first.ready == nullptr || first.ready->at < at) return false;
      has_broker = true;
    }
    return has_broker;
  }

  /// Whether the leader and a majority had no fault in the period. The fault of a follower then disrupts the quorum
  /// only from the election that it starts.
  [[nodiscard]] bool has_working_leader(const Terms& terms, Millis from, Millis to) {
    const Term* const term = terms.at_time(from);
    if (term == nullptr || !is_coordinator(logs_, term->leader)) return false;
    const auto is_out = [&](Node node) {
      const InferredFault* const fault = last_fault(node, to);
      return fault != nullptr && fault->listening.value_or(fault->until.value_or(kNever)) > from;
    };
    int margin = 0;
    for (const auto& [node, log] : logs_.nodes) {
      if (is_coordinator(logs_, node) && node.is_zookeeper == term->leader.is_zookeeper)
        margin += is_out(node) ? -1 : 1;
    }
    return margin > 0 && !is_out(term->leader);
  }

  void add_failovers() {
    for (const auto* const failovers : {&observed_.measures.failovers, &observed_.measures.ensemble}) {
      for (const measure::Failover& failover : *failovers) {
        const auto& elected = failover.at(cluster::Phase::kElected);
        if (!elected || (!failover.previous_leader && !failover.is_of_a_fault)) continue;
        const Millis from = observed_.wall(failover.fault_at);
        const Millis to = observed_.wall(failover.fault_at + failover.at(cluster::Phase::kActive).value_or(*elected));
        if (!failover.is_of_a_fault && is_cluster_starting(to)) continue;
        const bool is_ensemble = failovers == &observed_.measures.ensemble;
        const Terms& terms = is_ensemble                              ? history_.ensemble
                             : history_.quorum.at_time(to) != nullptr ? history_.quorum
                                                                      : history_.zookeeper_controllers;
        if (to == from || terms.at_time(to) == nullptr || (!is_ensemble && no_broker_from_.contains(from))) continue;
        add(is_ensemble ? kNoEnsembleLeader : kNoController,
            is_ensemble ? "no ZooKeeper leader" : "no active controller", {from, terms.at_time(to)->source}, to);
        const InferredFault* const fault =
            failover.is_of_a_fault ? &findings_.faults[failover.faults.front()] : nullptr;
        const auto& detected = failover.at(cluster::Phase::kDetected);
        const Millis noticed = detected ? observed_.wall(failover.fault_at + *detected) : from;
        if (detected && has_working_leader(terms, from, noticed)) {
          found_.back().from.at = std::min(noticed, to);
          continue;
        }
        if (fault == nullptr || !fault->is_vague()) continue;
        found_.back().from.at = std::min(fault->latest, to);
        found_.back().may_begin_earlier = true;
      }
    }
  }

  /// An isolated voter campaigns too, so the leader itself must be gone, or every voter with a log must lack one.
  void add_leaderless_quorum() {
    const Term* const term = history_.quorum.at_time(kNever);
    const std::int32_t epoch = term != nullptr ? term->epoch : 0;
    std::set<Node> lacking;
    const Event* first = nullptr;
    std::pair<std::int32_t, std::int32_t> epochs{std::numeric_limits<std::int32_t>::max(), 0};
    for (const Event& event : events_between(logs_, term != nullptr ? term->elected.value_or(0) : 0, kNever)) {
      const bool is_sign = (is(event, kNoLeader, kCandidate) && event.epoch > epoch) ||
                           (is(event, kProspective, kResigned) && event.epoch >= epoch) || is(event, kMajorityLost);
      if (is(event, kFollower) && (term == nullptr || !lacking.contains(term->leader))) lacking.erase(event.node);
      if (lacking.empty()) first = nullptr;
      if (!is_sign) continue;
      lacking.insert(event.node);
      if (first == nullptr) first = &event;
      if (event.epoch > epoch) epochs = {std::min(epochs.first, event.epoch), std::max(epochs.second, event.epoch)};
    }
    const InferredFault* const loss =
        term != nullptr && is_out_at_end(term->leader) ? last_fault(term->leader, kNever) : nullptr;
    const bool is_gone = term != nullptr && (loss != nullptr || lacking.contains(term->leader));
    const auto follows = [&](const auto& each) {
      return each.second.is_voter && each.second.server_log_from && !lacking.contains(each.first) &&
             !is_out_at_end(each.first);
    };
    std::erase_if(lacking, [&](Node node) { return is_out_at_end(node); });
    if (first == nullptr || lacking.empty() || (!is_gone && std::ranges::any_of(logs_.nodes, follows))) return;
    std::string text = is_gone ? "no leader of the KRaft quorum"
                               : "no leader of the KRaft quorum known to " + node_names(logs_, lacking);
    if (epochs.second > epochs.first) text += fmt::format(" (epochs {} to {})", epochs.first, epochs.second);
    add(kNoController, text, {std::min(first->at, loss != nullptr ? loss->at : kNever), first->source}, std::nullopt);
  }

  void add_leaderless_ensemble() {
    constexpr Millis kLongestRound = 2 * kMinute;  // a server without a leader logs a timeout at least every minute
    std::map<Node, Series> looking;
    for (const Event& event : logs_.events) {
      if (is(event, kLooking, kElectionTimeout, kQuorumLost, kHeardFrom)) {
        if (!is(event, kHeardFrom)) looking.try_emplace(event.node, Series{&event, &event, 0});
        if (const auto open = looking.find(event.node); open != looking.end()) open->second.last = &event;
      }
      if (is(event, kFollowing, kEnsembleEstablished)) looking.erase(event.node);
    }
    std::erase_if(looking, [&](const auto& each) { return is_out_at_end(each.first); });
    const bool has_leader = std::ranges::any_of(logs_.nodes, [&](const auto& each) {
      return each.first.is_zookeeper && has_log(logs_, each.first) && !looking.contains(each.first) &&
             !is_out_at_end(each.first);
    });
    for (const auto& [node, series] : looking) {
      add(has_leader ? kUnreachablePeer : kNoEnsembleLeader, "no ZooKeeper leader known to " + name(node),
          line_of(*series.first), std::nullopt);
      found_.back().may_have_ended =
          has_log(logs_, node) && logs_.nodes.at(node).activity.back().to > series.last->at + kLongestRound;
    }
  }

  void add_zookeeper_connections() {
    constexpr Millis kReconnection = 5 * kSecond;  // to another server of a healthy ensemble
    std::map<Node, Series> lost;
    const auto end = [&](const Series& series, std::optional<Millis> to) {
      if (to && *to < series.first->at + kReconnection) return;
      add(kNoZookeeper, name(series.first->node) + " without a connection to ZooKeeper", line_of(*series.first), to);
    };
    for (const Event& event : logs_.events) {
      if (is(event, kSessionInterrupted, kSessionTimeout, kSessionLost))
        lost.try_emplace(event.node, Series{&event, &event, 0}).first->second.last = &event;
      const auto open = is(event, kSessionEstablished, kStarting) ? lost.find(event.node) : lost.end();
      if (open == lost.end()) continue;
      end(open->second, is(event, kStarting) ? open->second.last->at : event.at);
      lost.erase(open);
    }
    for (const auto& [node, series] : lost) {
      // A broker cannot complete its shutdown without ZooKeeper.
      const bool has_exited = is_out_at_end(node) && series.last->at < last_fault(node, kNever)->latest + kMinute;
      const bool is_trying =
          series.last->at + kMinute >= logs_.nodes.at(node).activity.back().to && !has_shut_down(node, series.last->at);
      end(series, has_exited || !is_trying ? std::optional(series.last->at) : std::nullopt);
    }
  }

  /// Of peers without a fault at the time, such as one that never started or that advertises a wrong address.
  void add_unreachable_peers() {
    constexpr Millis kLongestBackoff = 65 * kSecond;
    constexpr Millis kShortest = 10 * kSecond;
    for (const Series& series :
         series_of(kLongestBackoff, [](const Event& each) { return is(each, kConnectFailed); })) {
      const Node node = series.first->node;
      const Node peer = series.first->peer();
      const Millis last = series.last->at;
      const InferredFault* const fault = last_fault(peer, last + kSecond);
      const Millis backoff = node.is_zookeeper ? kLongestBackoff : kShortest;
      const bool lasts = last + backoff >= logs_.nodes.at(node).activity.back().to && !is_out_at_end(node);
      const auto is_start = [&](const Event& each) { return each.node == peer && is(each, kListening); };
      const bool follows_fault = fault != nullptr && fault->until.value_or(kNever) + 2 * kMinute > series.first->at;
      const bool follows_start = first_event(logs_, last - kMinute, last + kLongestBackoff, is_start) != nullptr &&
                                 last < series.first->at + 2 * kMinute;
      // A fault or a start explains the failures, unless they go on to the end although the peer is listening.
      const bool outlasts = lasts && last + backoff >= logs_.to && !is_starting_at_end(peer) &&
                            (fault == nullptr || fault->until.value_or(kNever) + kShortest <= last) &&
                            first_event(logs_, last - kShortest, kNever, is_start) == nullptr;
      if ((follows_fault || follows_start) && !outlasts) continue;
      if (last < series.first->at + (lasts ? kShortest : 3 * kShortest)) continue;
      add(kUnreachablePeer,
          fmt::format("{} unable to connect to {}", name(node),
                      peer == node ? "its own advertised address" : name(peer)),
          line_of(*series.first), lasts ? std::nullopt : std::optional(last));
    }
  }

  /// Producers retry at least once a second. A reassignment ends with a new leader epoch, and no line about the ISR.
  [[nodiscard]] bool has_stopped_rejecting(const Event& last) const {
    const auto change = last_leadership_.find(last.node);
    const bool has_new_epoch = change != last_leadership_.end() && change->second->at + kSecond >= last.at;
    return last.at + kLongestPartitionGap <= logs_.to || (last.at + 4 * kSecond <= logs_.to && has_new_epoch);
  }

  /// A replica logs the next leader too, but the line is not matched with this one if it is in another file.
  [[nodiscard]] bool is_continued_elsewhere(const Event& offline) const {
    const auto change = last_leadership_.find(offline.node);
    return change != last_leadership_.end() && change->second->at > offline.at &&
           change->second->source.file != offline.source.file;
  }

  /// The partitions whose ISR is incomplete at the end, of leaders that have been running since.
  void add_incomplete_isrs() {
    std::map<Node, Millis> last_expansions;
    Millis last_change = 0;
    for (const Event& event : logs_.events) {
      if (is(event, kIsrExpanded)) last_expansions[event.node] = event.at;
      if (is(event, kMinIsrChanged)) last_change = event.at;
    }
    std::map<std::pair<Node, Disruption::Kind>, std::vector<const IsrRecord*>> incomplete;
    for (const auto& [partition, isr] : logs_.isrs) {
      if (isr.size >= isr.size_before_shrinks || next_exit(isr.leader, isr.at)) continue;
      const bool is_below = isr.size <= isr.largest_below_minimum && last_change < isr.shrunk_at;
      incomplete[{isr.leader, is_below ? kUnderMinIsr : kUnderReplicated}].push_back(&isr);
    }
    for (const auto& [key, isrs] : incomplete) {
      const auto [node, kind] = key;
      const IsrRecord* const first = std::ranges::min(isrs, {}, &IsrRecord::shrunk_at);
      add(kind,
          kind == kUnderMinIsr ? under_min_isr_text(node, isrs.size())
                               : "partitions of " + name(node) + " under-replicated",
          Line{first->shrunk_at, first->shrink}, std::nullopt);
      found_.back().may_have_ended = logs_.has_kraft && std::ranges::none_of(isrs, &IsrRecord::has_state_changes) &&
                                     last_expansions[node] > std::ranges::max(isrs, {}, &IsrRecord::at)->at;
    }
  }

  void add_partition_effects() {
    constexpr Millis kGap = kLongestPartitionGap;
    Millis last_repair = 0;
    std::map<Node, std::vector<Millis>> online;
    for (const Event& event : logs_.events) {
      if (is_repair(event)) last_repair = event.at;
      if (is(event, kHostsPartition) && event.detail == 1) last_leadership_[event.node] = &event;
      if (is(event, kPartitionsOnline)) online[event.node].push_back(event.at);
      if (is(event, kLogDirectoryFailed) && next_exit(event.node, event.at).value_or(kNever) > event.at + 5 * kSecond)
        add(kLogDirectoryOffline, "a log directory of " + name(event.node) + " offline", line_of(event),
            next_exit(event.node, event.at));
    }
    const auto add_series = [&](Disruption::Kind kind, auto is_wanted, const char* one, const char* many) {
      for (const Series& series : series_of(kGap, is_wanted)) {
        const Node node = series.first->node;
        const bool is_of_replica = is(*series.first, kPartitionOffline) && series.first->detail == 2;
        const bool may_be_repaired =
            is_of_replica ? is_continued_elsewhere(*series.last) : last_repair >= series.last->at;
        const bool lasts = kind != kDataLoss && !may_be_repaired && !is_out_at_end(node) &&
                           (kind != kWritesRejected || !has_stopped_rejecting(*series.last));
        std::optional<Millis> to = lasts ? std::nullopt : std::optional(series.last->at);
        const auto elected = std::ranges::lower_bound(online[node], series.last->at);
        if (kind == kPartitionsOffline && elected != online[node].end()) to = *elected;
        // The partitions of a starting broker have no leader until it is unfenced.
        if (is_of_replica && (to ? *to < series.first->at + 5 * kSecond : is_starting_at_end(node))) continue;
        const bool is_of_controller = is(*series.first, kPartitionOffline) && series.first->detail == 1;
        add(kind, report::count_text(series.count, one, many) + (is_of_controller ? "" : " on " + name(node)),
            line_of(*series.first), to);
      }
    };
    add_series(
        kDataLoss, [&](const Event& each) { return is_unclean_election(logs_, history_, each); },
        "unclean leader election", "unclean leader elections");
    add_series(
        kDataLoss, [](const Event& each) { return is(each, kTruncatedCommitted); },
        "truncation below the high watermark", "truncations below the high watermark");
    add_series(
        kWritesRejected, [](const Event& each) { return is(each, kBelowMinIsr); },
        "acks=all write rejected for too few in-sync replicas",
        "acks=all writes rejected for too few in-sync replicas");
    add_series(
        kPartitionsOffline, [](const Event& each) { return is(each, kPartitionOffline); }, "partition without a leader",
        "partitions without a leader");
  }

  [[nodiscard]] std::string under_min_isr_text(Node node, std::uint64_t partitions) const {
    return fmt::format("{} on {} below min.insync.replicas, so that acks=all writes fail,",
                       report::count_text(partitions, "partition", "partitions"), name(node));
  }

  /// The periods that end. A leader does not log every expansion, so if it logs none of these partitions, the first of
  /// another one counts, which is kept in `Series::last`.
  void add_under_min_isr() {
    std::map<Node, Series> open;
    const auto end = [&](const Series& series, Millis to) {
      const Node node = series.first->node;
      add(kUnderMinIsr, under_min_isr_text(node, series.count), line_of(*series.first),
          std::min(to, next_exit(node, series.first->at).value_or(kNever)));
      found_.back().may_begin_earlier = series.first->detail == 1;
    };
    for (const Event& event : logs_.events) {
      if (const auto own = open.find(event.node); own != open.end()) {
        Series& series = own->second;
        const bool has_expanded = series.last != series.first;
        const bool is_next = has_expanded && is(event, kIsrBelowMinimum);
        if (is_next || is(event, kMinIsrChanged, kShuttingDown, kStarting) ||
            (is(event, kIsrExpanded) && event.detail == 2)) {
          end(series, is_next ? series.last->at : event.at);
          open.erase(own);
        } else if (!has_expanded && is(event, kIsrExpanded) && event.detail == 0) {
          series.last = &event;
        }
      }
      if (!is(event, kIsrBelowMinimum)) continue;
      Series& series = open.try_emplace(event.node, Series{&event, &event, 0}).first->second;
      if (event.detail == series.first->detail) series.count += static_cast<std::uint64_t>(event.count);
    }
    for (const auto& [node, series] : open) {
      const auto is_lasting = [leader = node](const auto& each) {
        return each.second.leader == leader && each.second.size <= each.second.largest_below_minimum;
      };
      if (next_exit(node, series.first->at)) {
        end(series, kNever);
      } else if (std::ranges::none_of(logs_.isrs, is_lasting)) {
        end(series, series.last->at);  // another broker has taken over, or only state-change.log has the expansion
      }
    }
  }

  /// A leader removes a follower only after records have waited for it for replica.lag.time.max.ms.
  void add_delayed_writes() {
    const Millis lag = Timeouts(logs_).replica_lag;
    for (const Series& series : series_of(kSecond, [](const Event& each) { return is(each, kIsrShrunk); })) {
      const Event& shrink = *series.first;
      add(kWritesDelayed, fmt::format("acks=all writes on {} waiting for {}", name(shrink.node), name(shrink.peer())),
          Line{shrink.at - lag, shrink.source}, shrink.at);
      found_.back().may_begin_earlier = true;
    }
  }

  void add_fencings() {
    for (const Absence& absence : history_.absences) {
      if (absence.left == nullptr || absence.reason == Absence::Reason::kShutdown) continue;
      const InferredFault* const fault = last_fault(absence.broker, absence.left->at);
      if (fault != nullptr && fault->types.front() != FaultType::kStop && fault->at + 2 * kMinute > absence.left->at &&
          fault->types.front() < FaultType::kPartition) {
        add(kPartitionsOffline,
            fmt::format("partitions led by broker {} {}unavailable", absence.broker.id,
                        fault->types.back() >= FaultType::kPartition ? "possibly " : ""),
            *fault, absence.left->at);
      }
      // While a broker is down, its fault says more.
      const bool is_down = fault != nullptr && fault->types.front() <= FaultType::kStop &&
                           absence.left->at < fault->listening.value_or(kNever) + kMinute;
      if (!is_down && (absence.returned != nullptr || !is_out_at_end(absence.broker))) {
        add(kFenced, fmt::format("broker {} fenced or deregistered", absence.broker.id), line_of(*absence.left),
            absence.returned != nullptr ? std::optional(absence.returned->at) : std::nullopt);
      }
    }
  }

  void add_unfinished_starts() {
    for (const auto& [node, incarnations] : findings_.incarnations) {
      const Incarnation& last = incarnations.back();
      if (!node.is_zookeeper && is_starting_at_end(node) && logs_.nodes.at(node).server_log_from &&
          !is_out_at_end(node))
        add(kStuckStarting, name(node) + " still starting", line_of(*last.start), std::nullopt);
    }
  }

  const Findings& findings_;
  const Logs& logs_;
  const History& history_;
  const Observed& observed_;
  std::map<Node, std::vector<const InferredFault*>> faults_of_;
  std::map<Node, const Event*> last_leadership_;  // the last line in which a broker takes on a role for a partition
  std::set<Millis> no_broker_from_;
  std::vector<Disruption> found_;
};

}  // namespace

std::string line(Disruption::Kind kind) {
  constexpr std::array kNames{"data_loss",       "no_broker",
                              "no_controller",   "no_ensemble_leader",
                              "no_zookeeper",    "writes_rejected",
                              "under_min_isr",   "partitions_offline",
                              "writes_delayed",  "log_directory_offline",
                              "node_down",       "unreachable_peer",
                              "still_starting",  "fenced",
                              "under_replicated"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::vector<Disruption> find_disruptions(const Findings& findings, const Observed& observed) {
  return DisruptionFinder(findings, observed).find();
}

}  // namespace kraftsim::incident
