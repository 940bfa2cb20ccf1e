// Infers crashes and clean stops: first from each node's own log, then from connections that its address refused.
#include <filesystem>

#include "sim/ops/incident/detail/inference.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using enum FaultType;
using SymptomKind = Symptom::Kind;

constexpr Millis kLongestStart = 2 * kMinute;  // assumed if the log does not show the end of a start-up
constexpr Millis kReconnect = 5 * kSecond;

Evidence cited(const Event& event, std::string text) { return {{event.at, event.source}, std::move(text)}; }

class ExitFinder {
 public:
  explicit ExitFinder(Inference& inference) : inference_(inference), logs_(inference.logs) {}

  void add_own(const std::vector<Incarnation>& incarnations) {
    for (std::size_t i = 0; i < incarnations.size(); ++i) {
      const Incarnation& current = incarnations[i];
      const Incarnation* const next = i + 1 < incarnations.size() ? &incarnations[i + 1] : nullptr;
      if (i == 0 && current.start != nullptr) add_first_start(current);
      const bool follows_fault = !inference_.faults.empty() && inference_.faults.back().node == current.node;
      if (follows_fault && current.fails_to_start()) {
        prolong(inference_.faults.back(), current, next);
      } else if (current.exit != nullptr || next != nullptr) {
        add_exit(&current, next);
      }
    }
    if (incarnations.back().exit != nullptr) add_later_line(*incarnations.back().exit, inference_.faults.back());
  }

  /// Of nodes whose logs are missing, or end without a shutdown.
  void add_refusals() {
    for (const Symptom& symptom : inference_.symptoms) {
      if (symptom.kind == SymptomKind::kRefused && !symptom.is_explained) add_refusal(symptom);
    }
  }

 private:
  /// A single ZooKeeper server logs no end of its start, but waits for no peer either.
  [[nodiscard]] Millis started_up(const Incarnation& incarnation) const {
    const bool is_single =
        incarnation.node.is_zookeeper && std::next(logs_.nodes.lower_bound({true, 0})) == logs_.nodes.end();
    const Millis assumed = incarnation.start->at + (is_single ? 2 * kReconnect : kLongestStart);
    return (incarnation.ready != nullptr ? incarnation.ready->at : assumed) + kSecond;
  }

  /// What the other nodes saw of one that was down. A closed connection counts only if a refusal follows it.
  Inference::Symptoms outside_view(Node node, Millis from, Millis to) {
    Inference::Symptoms found;
    const Symptom* closed = nullptr;
    for (const Symptom& symptom : inference_.symptoms_between(from, to)) {
      const bool lost_majority = is(*symptom.event, kMajorityLost, kQuorumLost) && is_coordinator(logs_, node) &&
                                 symptom.observer() != node && symptom.observer().is_zookeeper == node.is_zookeeper;
      if (symptom.subject == node ? inference_.blames_observer(symptom) : !lost_majority) continue;
      if (symptom.kind == SymptomKind::kClosed) {
        const bool is_new = closed == nullptr || symptom.seen() > closed->seen() + kReconnect;
        if (is_new) closed = &symptom;
        // ZooKeeper closes no idle connections between servers, only duplicates. The last one to close marks the exit.
        if (node.is_zookeeper && is_new) std::erase_if(found, [](const Symptom* each) { return !each->is_silence(); });
        if (node.is_zookeeper) found.push_back(&symptom);
        continue;
      }
      if (symptom.kind == SymptomKind::kRefused && closed != nullptr && symptom.seen() <= closed->seen() + kReconnect)
        found.push_back(std::exchange(closed, nullptr));
      found.push_back(&symptom);
    }
    // A timer only bounds the time that a closed connection gives exactly, unless a request timed out before that.
    const auto closing = std::ranges::find(found, SymptomKind::kClosed, &Symptom::kind);
    if (closing != found.end()) {
      const Millis closed_at = (*closing)->seen();
      std::erase_if(found, [&](const Symptom* each) {
        return each->seen() >= closed_at && each->latest < closed_at && !is(*each->event, kRequestCancelled);
      });
    }
    return found;
  }

  static bool is_machine_failure(const Inference::Symptoms& found) {
    const auto first = std::ranges::min_element(found, {}, &Symptom::latest);
    return first != found.end() && is(*(*first)->event, kRequestCancelled);
  }

  /// The log begins with a start. It follows an exit if the node's disk or its peers show that it ran before.
  void add_first_start(const Incarnation& first) {
    const Inference::Symptoms found = outside_view(first.node, first.start->at - 10 * kMinute, first.start->at);
    const auto shows_exit = [](const Symptom* each) {
      return each->kind == SymptomKind::kClosed || each->kind == SymptomKind::kExpiry;
    };
    if (std::ranges::any_of(found, shows_exit) ||
        (first.log_loading != nullptr && is(*first.log_loading, kUncleanStart)))
      add_exit(nullptr, &first);
    inference_.explain(first.node, first.start->at - 10 * kMinute, started_up(first));
  }

  void add_exit(const Incarnation* ended, const Incarnation* next) {
    const Node node = (ended != nullptr ? ended : next)->node;
    const Event* const exit = ended != nullptr ? ended->exit : nullptr;
    const Event* const loading = next != nullptr ? next->log_loading : nullptr;
    InferredFault fault{.node = node, .types = {kCrash}};
    if (exit != nullptr) {
      fault.earliest = fault.at = fault.latest = exit->at;
      if (!is(*exit, kFatalError)) fault.types = {kStop};
      if (is(*exit, kFatalError)) fault.cause = cause_of_exit(logs_, node, exit->at, exit->source);
      fault.is_failed_start = ended->fails_to_start();
      fault.evidence.push_back(cited(*exit, is(*exit, kFatalError)  ? "it " + fatal_exit_text(logs_, *ended)
                                            : is(*exit, kSignalled) ? "it receives a signal to terminate"
                                                                    : "it shuts down"));
    } else {
      const std::optional<Line> last = ended != nullptr ? last_line_before(*next) : std::nullopt;
      const Inference::Symptoms found =
          outside_view(node, last ? last->at - kSecond : next->start->at - 10 * kMinute, next->start->at);
      fault.latest = next->start->at;
      inference_.set_start(fault, found, last);
      if (last) add_last_line(*last, fault);
      if (loading != nullptr && is(*loading, kCleanStart)) {
        fault.types = {kStop};
      } else if (loading == nullptr && !would_show_shutdown(*next, fault)) {
        fault.types = types_from_outside(fault, found);
      }
      const bool may_lack_a_file =
          last && last->source.file != next->start->source.file && next->start->at > last->at + kHour;
      if (loading == nullptr && found.empty() && fault.cause == nullptr && may_lack_a_file)
        fault.types = {kCrash, kStop};
      fault.is_machine = fault.types == std::vector{kCrash} && is_machine_failure(found);
    }
    if (next != nullptr) add_restart(*next, fault);
    inference_.explain(node, fault.earliest.value_or(fault.at) - kSecond, next != nullptr ? started_up(*next) : kNever);
    if (exit == nullptr) allow_unlogged_stop(fault);
    inference_.faults.push_back(std::move(fault));
  }

  static void allow_unlogged_stop(InferredFault& fault) {
    if (fault.node.is_zookeeper && fault.types == std::vector{kCrash} && fault.cause == nullptr && !fault.is_machine)
      fault.types.push_back(kStop);
  }

  void add_last_line(const Line& last, InferredFault& fault) const {
    fault.evidence.push_back({last, fault.node.is_zookeeper
                                        ? "its log ends; ZooKeeper exits on SIGTERM without a line too"
                                        : "its log ends without a shutdown"});
    const ErrorRun* const error = cause_of_exit(logs_, fault.node, last.at, last.source);
    if (error == nullptr || logs_.error_templates[error->template_index].kind != ErrorKind::kSerious) return;
    fault.cause = error;
    fault.evidence.push_back({{error->from, error->source}, "it logs " + error_text(logs_, *error)});
  }

  /// A node that logs after its last exit is not down, even if no line shows its start.
  void add_later_line(const Event& exit, InferredFault& fault) const {
    Millis last = exit.at;
    Millis longest = longest_exit(exit);
    for (const Event& event : events_between(logs_, exit.at, kNever)) {
      if (event.node != exit.node) continue;
      // A broker cannot complete its shutdown without ZooKeeper, however long it waits.
      if (!is(event, kFatalError, kShuttingDown, kShutDown, kSessionInterrupted, kSessionTimeout, kSessionLost))
        continue;
      last = event.at;
      longest = std::min(longest, longest_exit(event));
    }
    const std::deque<Activity>& activity = logs_.nodes.at(exit.node).activity;
    const auto later = std::ranges::upper_bound(activity, last + longest, {}, &Activity::to);
    if (later == activity.end()) return;
    const Line line = later->from > last + longest ? Line{later->from, later->first} : Line{later->to, later->last};
    fault.until = fault.listening = line.at;
    fault.is_return_unexplained = true;
    fault.evidence.push_back({line, "it logs again, without a start"});
  }

  /// A start that fails is a consequence of the earlier fault, and not another one.
  void prolong(InferredFault& fault, const Incarnation& failed, const Incarnation* next) {
    constexpr std::size_t kMostEvidence = 8;  // of a crash loop, whose last start is kept
    fault.evidence.resize(std::min(fault.evidence.size(), kMostEvidence));
    fault.evidence.push_back(cited(*failed.exit, "it " + fatal_exit_text(logs_, failed)));
    fault.start_failure = cause_of_exit(logs_, fault.node, failed.exit->at, failed.exit->source);
    ++fault.failed_starts;
    fault.until = fault.listening = std::nullopt;
    if (next != nullptr) add_restart(*next, fault);
    inference_.explain(fault.node, failed.start->at, next != nullptr ? started_up(*next) : kNever);
  }

  [[nodiscard]] std::optional<Line> last_line_before(const Incarnation& next) const {
    // The start is the first line of its period of activity, or close to it.
    const std::deque<Activity>& activity = logs_.nodes.at(next.node).activity;
    const auto own = std::prev(std::ranges::upper_bound(activity, next.start->at, {}, &Activity::from));
    if (own == activity.begin() || own->from < next.start->at - kSecond) return Line{next.start->at, own->first};
    return Line{std::prev(own)->to, std::prev(own)->last};
  }

  /// A container's output restarts with the process, but Log4j appends to server.log.
  [[nodiscard]] bool would_show_shutdown(const Incarnation& next, const InferredFault& fault) const {
    const bool appends =
        std::filesystem::path(logs_.files[next.start->source.file]).filename().string().starts_with("server.log");
    return is_covered(logs_, next.node, fault.latest) ||
           (appends && is(*next.start, kStarting) && is_covered(logs_, next.node, kNever) &&
            logs_.from <= fault.latest);
  }

  static void add_restart(const Incarnation& next, InferredFault& fault) {
    fault.until = next.start->at;
    fault.listening = (next.listening != nullptr ? next.listening : next.start)->at;
    fault.evidence.push_back(cited(*next.start, "it starts again"));
    if (next.log_loading != nullptr) {
      fault.evidence.push_back(cited(*next.log_loading, is(*next.log_loading, kCleanStart)
                                                            ? "it finds a clean shutdown file"
                                                            : "it finds no clean shutdown file"));
    }
    fault.is_wiped |= next.empty_disk != nullptr;
    if (next.empty_disk != nullptr) fault.evidence.push_back(cited(*next.empty_disk, "it finds none of its data"));
  }

  /// Only a process that did not shut down leaves its session or its followers to time out.
  std::vector<FaultType> types_from_outside(InferredFault& fault, const Inference::Symptoms& found) {
    const Event* const request = first_event(logs_, fault.latest - kMinute, fault.latest, [&](const Event& event) {
      return is(event, kShutdownRequested, kShutdownGranted) && event.peer() == fault.node;
    });
    if (request != nullptr) {
      fault.earliest = request->at - inference_.timeouts.heartbeat;
      fault.at = fault.latest = request->at;
      fault.evidence.push_back(cited(*request, "the controller grants it a controlled shutdown"));
      return {kStop};
    }
    const auto exited = std::ranges::find_if(found, [](const Symptom* each) { return !each->is_silence(); });
    const Millis gone = exited != found.end() ? (*exited)->seen() : fault.latest;
    const auto window =
        inference_.symptoms_between(gone + inference_.timeouts.fetch / 2, gone + inference_.timeouts.longest());
    const bool timed_out = std::ranges::any_of(
        window, [&](const Symptom& each) { return each.subject == fault.node && each.has_consequence; });
    if (timed_out || fault.node.is_zookeeper || is_machine_failure(found)) return {kCrash};
    return {kCrash, kStop};
  }

  void add_refusal(const Symptom& first) {
    const Node node = first.subject;
    const Silence silence = silence_around(logs_, node, first.seen());
    Millis last = first.seen();
    for (const Symptom& symptom : inference_.symptoms_between(first.seen(), kNever)) {
      // Peers can wait a minute between attempts, and need not try at all, so only a sign of life ends the fault.
      if (symptom.seen() > last + kMinute && silence.after && silence.after->at <= symptom.seen()) break;
      if (symptom.subject != node || symptom.is_explained || symptom.is_silence()) continue;
      if (symptom.kind == SymptomKind::kClosed) {
        if (symptom.seen() > first.seen() + kReconnect) break;  // it has accepted a connection since
        continue;
      }
      if (inference_.recovery_of(node, last + 1, symptom.seen()) != nullptr) break;
      last = symptom.seen();
    }
    const Event* const back = inference_.recovery_of(node, last, silence.after ? last + kLongestStart : kNever);
    Millis from = first.seen() - inference_.timeouts.longest();
    for (const Symptom& earlier : inference_.symptoms_between(from, first.seen() - 1)) {
      if (earlier.subject == node && earlier.kind == SymptomKind::kRefused) from = earlier.seen() + 1;
    }
    Millis worked = 0;
    while (const Event* const sign = inference_.recovery_of(node, std::max(from, worked + 1), first.seen() - kSecond))
      worked = sign->at;
    Inference::Symptoms found = outside_view(node, from, last);
    std::erase_if(found, [&](const Symptom* each) { return each->latest < worked; });
    // A refusal alone does not show that the node ever ran, and a cluster's nodes do not all start at once.
    const auto is_start = [&](const Event& event) { return is(event, kStarting) && event.node == first.observer(); };
    const bool observer_is_new = first_event(logs_, first.seen() - kLongestStart, first.seen(), is_start) != nullptr;
    const auto shows_exit = [&](const Symptom* each) {
      return each->kind == SymptomKind::kExpiry ||
             (each->seen() <= first.seen() &&
              (each->kind == SymptomKind::kClosed || (each->kind == SymptomKind::kTimeout && !observer_is_new)));
    };
    const bool is_new = !is_covered(logs_, node, first.seen()) && std::ranges::none_of(found, shows_exit);
    const bool is_running = silence.after && silence.after->at <= last;
    if (is_running) {
      // The address rejects connections or has no route although the process runs, which is a network fault.
      for (Symptom& symptom : inference_.symptoms_between(first.seen(), last)) {
        if (symptom.subject == node && symptom.kind == SymptomKind::kRefused) symptom.kind = SymptomKind::kTimeout;
      }
      return;
    }
    InferredFault fault{.node = node, .types = {kCrash}, .latest = first.seen()};
    inference_.set_start(fault, found, silence.before);
    if (silence.before && !silence.after && is_covered(logs_, node, first.seen())) {
      add_last_line(*silence.before, fault);
    } else {
      fault.types = types_from_outside(fault, found);
    }
    fault.is_machine = fault.types == std::vector{kCrash} && is_machine_failure(found);
    // A name that does not resolve may belong to a running process.
    const auto is_unresolved = [](const Symptom* each) {
      return is(*each->event, kConnectFailed) && each->event->detail == 1;
    };
    if (is_unresolved(&first) && std::ranges::count(found, SymptomKind::kClosed, &Symptom::kind) == 0)
      fault.types.push_back(kPartition);
    if (back != nullptr) fault.until = fault.listening = back->at;
    if (back != nullptr) fault.evidence.push_back(cited(*back, "it takes part in the cluster again"));
    inference_.explain(node, fault.earliest.value_or(fault.at) - kSecond, back != nullptr ? back->at : last);
    allow_unlogged_stop(fault);
    if (!is_new) inference_.faults.push_back(std::move(fault));
  }

  Inference& inference_;
  const Logs& logs_;
};

}  // namespace

void infer_exits(Inference& inference, const std::map<Node, std::vector<Incarnation>>& incarnations) {
  ExitFinder finder(inference);
  for (const auto& [node, own] : incarnations) finder.add_own(own);
  finder.add_refusals();
}

}  // namespace kraftsim::incident
