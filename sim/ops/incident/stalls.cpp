// Infers pauses and partitions. To its peers, a paused node and an isolated one look the same. The node's own log
// decides: an isolated node logs its timeouts as they expire, and a paused one logs nothing until it resumes.
#include <fmt/format.h>

#include <set>

#include "sim/ops/incident/detail/explanations.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using enum FaultType;
using SymptomKind = Symptom::Kind;

constexpr Millis kAfterResuming = 3 * kSecond;  // within which a node logs what it has missed

class StallFinder {
 public:
  explicit StallFinder(Inference& inference) : inference_(inference), logs_(inference.logs) {}

  void add_pauses() {
    for (const Event& event : logs_.events) {
      if (is(event, kMeasuredPause) && event.value >= kShortestPause) add_measured_pause(event);
    }
    for (const Symptom& symptom : inference_.symptoms) {
      if (!symptom.is_explained && symptom.overdue >= kShortestPause) check_overdue_timer(symptom);
      if (!symptom.is_explained && is(*symptom.event, kFencing) && symptom.subject == symptom.observer())
        check_own_fencing(symptom);
    }
    for (const Symptom& symptom : inference_.symptoms) {
      if (!symptom.is_explained && symptom.is_silence() && has_log(logs_, symptom.subject)) check_silence(symptom);
    }
  }

  /// Takes the remaining symptoms in groups that overlap in time.
  void add_others() {
    std::vector<Symptom*> open;
    for (Symptom& symptom : inference_.symptoms) {
      if (!symptom.is_explained && symptom.is_silence()) open.push_back(&symptom);
    }
    std::ranges::stable_sort(open, {}, &Symptom::latest);
    for (auto from = open.begin(); from != open.end();) {
      auto to = from;
      for (Millis end = (*from)->seen(); to != open.end() && (*to)->latest <= end + kSameFault; ++to)
        end = std::max(end, (*to)->seen());
      const std::vector<Symptom*> all(from, to);
      for (std::vector<Symptom*> group = all; !group.empty();
           std::erase_if(group, [](const Symptom* each) { return each->is_explained; }))
        add_suspect(main_suspect(group), group, all);
      from = to;
    }
  }

 private:
  void add_pause(Node node, const Silence& silence, const Line& resumed, Evidence proof) {
    InferredFault fault{.node = node, .types = {kPause}, .latest = resumed.at, .until = resumed.at};
    Inference::Symptoms found;
    for (const Symptom& symptom :
         inference_.symptoms_between(silence.before.value_or(Line{}).at, resumed.at + kAfterResuming)) {
      const bool is_own = symptom.observer() == node && symptom.overdue >= kShortestPause;
      const bool is_accused = symptom.subject == node && !inference_.blames_observer(symptom);
      if (!symptom.is_explained && symptom.is_silence() && (is_accused || is_own)) found.push_back(&symptom);
    }
    // A follower's fetch timeout dates the pause of its leader, so anything that began earlier has another cause.
    const auto fetch = std::ranges::find_if(found, [](const Symptom* each) { return is(*each->event, kFetchTimeout); });
    if (fetch != found.end())
      std::erase_if(found, [began = (*fetch)->latest](const Symptom* each) { return each->latest < began; });
    // Peers have other clocks, so the node's own timers decide if the two contradict each other.
    Millis stalled = resumed.at;
    for (const Symptom* const each : found) {
      if (each->observer() == node) stalled = std::min(stalled, each->seen() - each->overdue);
    }
    std::erase_if(found, [&](const Symptom* each) { return each->earliest > stalled + kSecond; });
    fault.latest = std::max(stalled, silence.before.value_or(Line{}).at);
    inference_.set_start(fault, found, silence.before);
    std::erase_if(fault.evidence, [&](const Evidence& each) { return each.line.source == proof.line.source; });
    fault.evidence.push_back(std::move(proof));
    inference_.explain(node, fault.earliest.value_or(fault.at), resumed.at + kSecond);
    inference_.faults.push_back(std::move(fault));
  }

  void add_measured_pause(const Event& event) {
    const Millis at = event.at - event.value;
    inference_.faults.push_back(
        {.node = event.node,
         .types = {kPause},
         .at = at,
         .earliest = at - kSecond / 2,
         .latest = at,
         .until = event.at,
         .evidence = {{{event.at, event.source}, "it measures a pause of " + length_text(event.value)}}});
    inference_.explain(event.node, at, event.at + kSecond);
  }

  void check_overdue_timer(const Symptom& symptom) {
    const Silence silence =
        silence_around(logs_, symptom.observer(), symptom.seen() - std::min(symptom.overdue, kAfterResuming));
    if (!silence.after || (silence.before && silence.after->at - silence.before->at < symptom.overdue - kSecond / 2) ||
        symptom.seen() > silence.after->at + kAfterResuming)
      return;
    add_pause(symptom.observer(), silence, *silence.after,
              {{symptom.seen(), symptom.event->source},
               fmt::format("it resumes logging, and one of its own timeouts is at least {} overdue",
                           length_text(symptom.overdue))});
  }

  /// No network lies between the controller and the broker of a combined node.
  void check_own_fencing(const Symptom& symptom) {
    const Silence silence = silence_around(logs_, symptom.subject, symptom.latest);
    if (!silence.after || silence.after->at + kAfterResuming < symptom.seen()) return;
    add_pause(symptom.subject, silence, *silence.after,
              {{symptom.seen(), symptom.event->source}, "it resumes logging, and fences its own broker"});
  }

  /// The longest time that the subject logs nothing if it is cut off from the observer.
  [[nodiscard]] Millis longest_quiet(const Symptom& symptom) const {
    const Timeouts& timeouts = inference_.timeouts;
    const Node node = symptom.subject;
    const NodeLog& log = logs_.nodes.at(node);
    if (symptom.is_of_replication()) return timeouts.replica_fetch + kSecond;
    if (node.is_zookeeper) return timeouts.sync + timeouts.tick;
    if (!logs_.has_kraft || (!log.is_voter && logs_.has_zookeeper)) return 2 * timeouts.zookeeper_session / 3;
    // A fetch that waits for a connection expires without a line, but every second heartbeat interval has one.
    if (!log.is_voter) return std::max(timeouts.fetch, 2 * timeouts.heartbeat);
    if (inference_.history.quorum.is_other(node, symptom.latest)) return timeouts.fetch;
    // Before Kafka 3.7, an isolated leader notices only that its brokers' sessions expire.
    const bool checks_quorum = logs_.oldest_release >= 307;
    return checks_quorum ? 3 * timeouts.fetch / 2 : timeouts.broker_session * 9 / 8;
  }

  /// A healthy node is often silent too, so the node must show afterwards that it has missed something.
  void check_silence(const Symptom& symptom) {
    const Node node = symptom.subject;
    const Silence silence = silence_around(logs_, node, symptom.latest + logs_.resolution);
    if (!is_covered(logs_, node, symptom.latest) || !silence.after) return;
    const Line resumed = *silence.after;
    if (resumed.at - symptom.latest < longest_quiet(symptom) + kSecond / 2 + logs_.resolution) return;
    const Event* const missed = first_event(logs_, resumed.at, resumed.at + kAfterResuming, [&](const Event& event) {
      if (event.node != node) return event.peer() == node && is(event, kUnfencing, kBrokerAdded);
      return is(event, kRequestTimeout, kFetchTimeout, kMajorityLost, kSessionTimeout, kSessionLost, kLeaderLost,
                kQuorumLost) ||
             (is(event, kFencing, kSessionExpiring, kFollower) &&
              inference_.history.was_replaced(node, symptom.latest, resumed.at));
    });
    if (missed == nullptr || inference_.blames_observer(symptom)) return;
    add_pause(node, silence, resumed,
              {resumed, "it resumes logging, having logged none of the timeouts that an isolated node would"});
  }

  /// Of the earliest fault in the group.
  [[nodiscard]] Node main_suspect(const std::vector<Symptom*>& group) const {
    const auto later = std::ranges::upper_bound(group, group.front()->latest + kSameFault, {}, &Symptom::latest);
    std::map<Node, int> scores = inference_.scores_of({group.begin(), later});
    // The lossy links of one broker fail at different times, so later symptoms count too.
    if (std::ranges::all_of(group, &Symptom::is_of_replication)) {
      const std::map<Node, int> overall = inference_.scores_of({group.begin(), group.end()});
      for (auto& [node, score] : scores) score = overall.at(node);
    }
    return std::ranges::max_element(scores, {}, [](const auto& each) { return each.second; })->first;
  }

  [[nodiscard]] auto skipped_between(Millis from, Millis to) const {
    const auto first = std::ranges::lower_bound(logs_.skipped_lines, from, {}, &Event::at);
    return std::ranges::subrange(first,
                                 std::ranges::upper_bound(logs_.skipped_lines, std::max(from, to), {}, &Event::at));
  }

  /// Without its servers' logs, a stalled ensemble shows only in that other brokers lose contact with it too.
  [[nodiscard]] bool may_be_the_ensemble(Node node, const std::vector<Symptom*>& group) const {
    if (node.is_zookeeper || !logs_.has_zookeeper) return false;
    const auto is_election = [](const Event& event) { return is(event, kLeaderLost, kQuorumLost); };
    if (std::ranges::any_of(skipped_between(group.front()->latest - kMinute / 2, group.back()->seen()), is_election))
      return true;
    if (has_ensemble_logs(logs_, group.front()->latest)) return false;
    return std::ranges::any_of(
        group, [&](const Symptom* each) { return is(*each->event, kSessionTimeout) && each->observer() != node; });
  }

  [[nodiscard]] bool shows_no_restart(Node node, Millis from, Millis to) const {
    return is_covered(logs_, node, from) && silence_around(logs_, node, to).after;
  }

  /// An election round that the node starts well after its own timeout, without having reached a peer since.
  [[nodiscard]] const Event* later_round(const Symptom& timeout) const {
    const Node node = timeout.observer();
    const auto is_round = [&](const Event& event) { return event.node == node && is(event, kProspective, kCandidate); };
    const Event* const round =
        first_event(logs_, timeout.seen() + kShortestPause, timeout.seen() + kSameFault, is_round);
    return round != nullptr && inference_.recovery_of(node, timeout.seen(), round->at) == nullptr ? round : nullptr;
  }

  /// A fetcher that cannot reach its leader keeps logging timeouts, and logs nothing once it can.
  [[nodiscard]] bool has_stopped_timing_out(const Inference::Symptoms& found) const {
    return logs_.to > found.back()->seen() + inference_.timeouts.longest() &&
           std::ranges::all_of(found, [](const Symptom* each) { return each->event->is_of_fetcher; });
  }

  void add_suspect(Node node, const std::vector<Symptom*>& group, const std::vector<Symptom*>& all) {
    Inference::Symptoms found;
    Inference::Symptoms own;  // timeouts
    std::set<Node> unreachable;
    const Event* rejoined = nullptr;  // what begins after it is another fault
    for (Symptom* const symptom : group) {
      if (symptom->subject != node && (symptom->observer() != node || symptom->is_session_expiry())) continue;
      if (found.empty()) rejoined = inference_.recovery_of(node, symptom->seen(), group.back()->seen());
      if (rejoined != nullptr && symptom->latest > rejoined->at + kAfterResuming) break;
      symptom->is_explained = true;
      found.push_back(symptom);
      if (symptom->observer() != node || symptom->kind != SymptomKind::kTimeout) continue;
      own.push_back(symptom);
      unreachable.insert(symptom->subject);
    }
    std::ranges::stable_sort(found, {}, &Symptom::seen);
    std::ranges::stable_sort(own, {}, &Symptom::seen);
    const bool kept_running = !own.empty() && own.back()->seen() - own.front()->seen() >= kShortestPause;
    const Event* const round = own.empty() ? nullptr : later_round(*own.front());
    const bool is_accused = std::ranges::count(found, node, &Symptom::subject) > 0;
    // Timeouts without a consequence are routine on a busy cluster, unless a node loses several peers for a while.
    const bool is_isolated = kept_running && unreachable.size() > 1 && is_accused;
    if (!is_isolated && std::ranges::none_of(found, &Symptom::has_consequence)) return;

    // One timeout of a peer that the logs do not identify says nothing about the node itself.
    const bool lacks_peer = !is_accused && !kept_running && std::ranges::none_of(unreachable, &Node::is_known);
    if (lacks_peer || may_be_the_ensemble(node, all)) return;

    InferredFault fault{.node = node, .types = {kPause, kPartition}, .latest = found.front()->seen()};
    inference_.set_start(fault, found, std::nullopt);
    const Symptom& last = kept_running ? *own.back() : *found.back();
    Millis still_out = found.front()->seen();
    for (const Symptom* const symptom : own) {
      // This line does not say how long ago the request was sent.
      if (!is(*symptom->event, kRequestTimeout)) still_out = std::max(still_out, symptom->latest);
    }
    const Event* const back =
        inference_.recovery_of(node, still_out, is_covered(logs_, node, still_out) ? last.seen() + kMinute : kNever);
    // A running broker can take longer than a session to find a new controller.
    if (back != nullptr && found.size() == 1 && is(*last.event, kFencing) &&
        inference_.history.quorum.is_other(last.observer(), last.earliest))
      return;
    const Silence silence = silence_around(logs_, node, found.back()->seen());
    if (back != nullptr) {
      fault.until = back->at;
      fault.evidence.push_back({{back->at, back->source}, "it takes part in the cluster again"});
    } else if ((silence.after && logs_.to > last.seen() + kMinute / 4) || has_stopped_timing_out(found)) {
      fault.until = last.seen();
    }
    if (kept_running && (is_accused || unreachable.size() > 1 || !unreachable.begin()->is_known())) {
      fault.types = {kPartition};
      fault.evidence.push_back(
          {{last.seen(), last.event->source}, "it is still running: " + symptom_text(logs_, last)});
    } else if (round != nullptr && is_accused) {
      fault.types = {kPartition};
      fault.evidence.push_back({{round->at, round->source}, "it is still running, and asks for votes"});
    } else if (own.empty() && !shows_no_restart(node, fault.latest, found.back()->seen())) {
      fault.types.push_back(kCrash);
      // In ZooKeeper, a closed session removes a registration just as an expired one does.
      const auto is_deregistration = [](const Symptom* each) {
        return is(*each->event, kBrokerDeleted, kControllerElected);
      };
      if (std::ranges::all_of(found, is_deregistration)) fault.types.push_back(kStop);
    }
    inference_.explain(node, fault.earliest.value_or(fault.at), fault.until.value_or(found.back()->seen()));
    // A skipped line may be the one that dates the fault.
    if (own.empty() && !skipped_between(fault.latest, found.front()->seen() + kAfterResuming).empty())
      fault.earliest.reset();
    add_explanations(logs_, found, fault);
    inference_.faults.push_back(std::move(fault));
  }

  Inference& inference_;
  const Logs& logs_;
};

}  // namespace

void infer_stalls(Inference& inference) {
  StallFinder finder(inference);
  finder.add_pauses();
  finder.add_others();
}

}  // namespace kraftsim::incident
