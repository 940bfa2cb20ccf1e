// Builds one failover for each change of leader, from the fault or the first sign of it, with the rounds in between.
#include <set>

#include "sim/ops/incident/observed.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using cluster::Phase;
using cluster::RoundType;
using cluster::VoteResult;

constexpr Millis kSameElection = 30 * kSecond;  // the longest gap between its rounds, or after its fault

class FailoverBuilder {
 public:
  FailoverBuilder(const Findings& findings, Observed& observed, const Terms& terms)
      : findings_(findings),
        logs_(findings.logs),
        observed_(observed),
        terms_(terms),
        is_kraft_(&terms == &findings.history.quorum),
        is_ensemble_(&terms == &findings.history.ensemble) {}

  void add_to(std::vector<measure::Failover>& failovers) {
    for (std::size_t i = 0; i <= terms_.size(); ++i) {
      const Term* const previous = i > 0 ? &terms_[i - 1] : nullptr;
      const Term* const next = i < terms_.size() ? &terms_[i] : nullptr;
      if (next != nullptr && !next->elected) continue;
      if (std::optional<measure::Failover> failover = between(previous, next))
        failovers.push_back(std::move(*failover));
    }
  }

 private:
  [[nodiscard]] bool is_sign(const Event& event) const {
    if (is_ensemble_) return is(event, kLeaderLost, kQuorumLost, kLooking);
    return is_kraft_ &&
           (is(event, kFetchTimeout, kMajorityLost, kProspective, kCandidate, kVoteGranted, kVoteRefused) ||
            (is(event, kResigned) && event.detail == 0));
  }

  /// The first of the signs of an election that lead up to `to`.
  [[nodiscard]] const Event* first_sign(Millis from, Millis to) const {
    const Event* first = nullptr;
    Millis last = 0;
    for (const Event& event : events_between(logs_, from, to)) {
      if (!is_sign(event)) continue;
      if (event.at > last + kSameElection) first = &event;
      last = event.at;
    }
    return to <= last + kSameElection ? first : nullptr;
  }

  /// Faults of the previous leader, or else of other voters, in the time before the first sign.
  [[nodiscard]] std::vector<std::size_t> causes(const Term* previous, Millis from, Millis noticed) const {
    std::vector<std::size_t> own;
    std::vector<std::size_t> others;
    const auto& faults = findings_.faults;
    for (auto fault = std::ranges::lower_bound(faults, from, {}, &InferredFault::at);
         fault != faults.end() && fault->at <= noticed; ++fault) {
      if (fault->listening.value_or(fault->until.value_or(kNever)) + kSameElection / 3 < noticed) continue;
      const bool is_member = is_ensemble_ ? fault->node.is_zookeeper
                             : is_kraft_  ? logs_.nodes.at(fault->node).is_voter
                                          : !fault->node.is_zookeeper;
      const auto index = static_cast<std::size_t>(fault - faults.begin());
      if (previous != nullptr && fault->node == previous->leader) own = {index};
      if (is_member && (previous == nullptr || is_kraft_ || is_ensemble_)) others.push_back(index);
    }
    return own.empty() ? others : own;
  }

  std::optional<measure::Failover> between(const Term* previous, const Term* next) {
    const Millis from = previous != nullptr && previous->elected ? *previous->elected + 1 : logs_.from - kHour;
    const Millis to = next != nullptr ? next->elected.value_or(0) : logs_.to;
    // Lines of the previous election, and of a leader that learns late that it was replaced, are not signs of this one.
    Millis after = from;
    for (const Event& event : events_between(logs_, from, to)) {
      const bool ends_epoch =
          is(event, kMajorityLost) || (is(event, kCandidate) && previous != nullptr && event.epoch > previous->epoch);
      if (is_kraft_ && ends_epoch &&
          (previous == nullptr || !terms_.is_other(event.node, event.at) || is(event, kCandidate)))
        break;
      const bool has_rejoined =
          is(event, kFollowing) || (is(event, kFollower) && previous != nullptr && event.epoch == previous->epoch);
      if (has_rejoined && event.node.is_zookeeper == is_ensemble_ && event.at < to - kSecond) after = event.at + 1;
    }
    const Event* const sign = first_sign(after, to);
    measure::Failover failover;
    failover.faults = causes(previous, from, sign != nullptr ? sign->at : to);
    const auto is_lasting_loss = [&](std::size_t i) {
      return previous != nullptr && findings_.faults[i].node == previous->leader && !findings_.faults[i].until;
    };
    const auto is_attempt = [&](const Event& event) { return is(event, kCandidate, kMajorityLost) && is_kraft_; };
    if (next == nullptr && std::ranges::none_of(failover.faults, is_lasting_loss) &&
        first_event(logs_, sign != nullptr ? sign->at : kNever, to, is_attempt) == nullptr)
      return std::nullopt;
    failover.is_of_a_fault = !failover.faults.empty();
    const Millis start = failover.is_of_a_fault ? findings_.faults[failover.faults.front()].at
                         : sign != nullptr      ? sign->at
                                                : to;
    failover.fault_at = observed_.time(start);
    for (const std::size_t i : failover.faults)
      failover.fault += (failover.fault.empty() ? "" : ", ") + fault_title(logs_, findings_.faults[i]);
    if (previous != nullptr) failover.previous_leader = findings_.nodes.of(previous->leader);
    const auto reach = [&](Phase phase, Millis at) {
      if (!failover.at(phase)) failover.at(phase) = std::chrono::milliseconds(at - start);
    };
    for (const Event& event : events_between(logs_, sign != nullptr ? sign->at : start, to)) {
      // As in a run, a leader's own resignation is not a detection.
      if (is_sign(event) && !is(event, kMajorityLost, kResigned)) reach(Phase::kDetected, event.at);
      if (is_kraft_ && is(event, kProspective, kCandidate))
        reach(is(event, kCandidate) ? Phase::kCandidate : Phase::kPreVote, event.at);
      if (is_kraft_ && is(event, kFetchTimeout) && failover.cause.empty()) failover.cause = "fetch timeout";
      add_to_rounds(event, next, failover.rounds);
    }
    if (next != nullptr) {
      failover.leader = findings_.nodes.of(next->leader);
      failover.epoch = next->epoch;
      failover.epochs = previous != nullptr && previous->epoch > 0 ? next->epoch - previous->epoch : 1;
      reach(Phase::kElected, to);
      if (next->active != nullptr) reach(is_ensemble_ ? Phase::kEstablished : Phase::kActive, next->active->at);
      const auto is_commit = [&](const Event& event) {
        return is_kraft_ && is(event, kFirstCommit) && event.epoch == next->epoch;
      };
      if (const Event* const commit = first_event(logs_, to, to + kMinute, is_commit))
        reach(Phase::kWritable, commit->at);
    }
    std::set<std::int64_t> contested;
    for (const measure::ElectionRound& round : failover.rounds) {
      if (round.type == RoundType::kVote) contested.insert(round.epoch);
    }
    failover.elections = std::ssize(contested);
    return failover;
  }

  measure::ElectionRound& begin_round(const Event& event, Node candidate, RoundType type,
                                      std::vector<measure::ElectionRound>& rounds) {
    measure::ElectionRound round{
        .type = type, .at = observed_.time(event.at), .candidate = findings_.nodes.of(candidate), .epoch = event.epoch};
    for (const auto& [node, log] : logs_.nodes) {
      if (is_kraft_ && log.is_voter && node != candidate)
        round.votes.push_back({findings_.nodes.of(node), VoteResult::kUnknown});
    }
    observed_.round_sources[{round.at, round.candidate}] = event.source;
    return rounds.emplace_back(std::move(round));
  }

  void add_to_rounds(const Event& event, const Term* winner, std::vector<measure::ElectionRound>& rounds) {
    const auto latest_of = [&](Node candidate) {
      const auto found = std::ranges::find(rounds.rbegin(), rounds.rend(), findings_.nodes.of(candidate),
                                           &measure::ElectionRound::candidate);
      return found != rounds.rend() ? &*found : nullptr;
    };
    const auto wins = [&](Node candidate) {
      return winner != nullptr && winner->leader == candidate && (is_ensemble_ || winner->epoch == event.epoch);
    };
    if (is_ensemble_ ? is(event, kLooking) : !is_kraft_ && is(event, kControllerElected)) {
      if (measure::ElectionRound* const earlier = latest_of(event.node)) earlier->won = false;
      begin_round(event, event.node, is_ensemble_ ? RoundType::kEnsemble : RoundType::kZnode, rounds).won =
          wins(event.node);
    } else if (is_kraft_ && is(event, kProspective, kCandidate)) {
      measure::ElectionRound* const earlier = latest_of(event.node);
      const bool follows_pre_vote = is(event, kCandidate) && earlier != nullptr && earlier->type == RoundType::kPreVote;
      if (follows_pre_vote) earlier->won = true;
      const auto is_timeout = [&](const Event& other) { return is(other, kFetchTimeout) && other.node == event.node; };
      const bool follows_timeout = first_event(logs_, event.at - kSecond / 2, event.at, is_timeout) != nullptr;
      measure::ElectionRound& round =
          begin_round(event, event.node, is(event, kCandidate) ? RoundType::kVote : RoundType::kPreVote, rounds);
      round.trigger = follows_pre_vote ? "pre-vote majority" : follows_timeout ? "fetch timeout" : "";
      round.won = is(event, kCandidate) && wins(event.node);
    } else if (is_kraft_ && is(event, kVoteGranted, kVoteRefused)) {
      const RoundType type = event.detail == 0 ? RoundType::kVote : RoundType::kPreVote;
      measure::ElectionRound* round = latest_of(event.peer());
      if (round == nullptr || round->type != type || round->epoch != event.epoch) {
        if (logs_.nodes.at(event.peer()).server_log_from) return;  // a late response to an earlier round
        round = &begin_round(event, event.peer(), type, rounds);
        round->won = type == RoundType::kVote && wins(event.peer());
      }
      const auto vote = std::ranges::find(round->votes, findings_.nodes.of(event.node), &measure::RoundVote::voter);
      if (vote != round->votes.end())
        *vote = {vote->voter, is(event, kVoteGranted) ? VoteResult::kGranted : VoteResult::kRefused,
                 observed_.time(event.at) - round->at};
    }
  }

  const Findings& findings_;
  const Logs& logs_;
  Observed& observed_;
  const Terms& terms_;
  bool is_kraft_;
  bool is_ensemble_;
};

}  // namespace

void add_failovers(const Findings& findings, Observed& observed) {
  measure::Measures& measures = observed.measures;
  FailoverBuilder(findings, observed, findings.history.zookeeper_controllers).add_to(measures.failovers);
  FailoverBuilder(findings, observed, findings.history.quorum).add_to(measures.failovers);
  FailoverBuilder(findings, observed, findings.history.ensemble).add_to(measures.ensemble);
  std::ranges::stable_sort(measures.failovers, {}, &measure::Failover::fault_at);
}

}  // namespace kraftsim::incident
