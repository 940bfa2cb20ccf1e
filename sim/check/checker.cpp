// Builds the views, skips what did not change, and asks. Logs are pointed at, never copied.
#include "sim/check/checker.hpp"

#include <algorithm>

#include "sim/check/host_view.hpp"
#include "sim/kraft/kraft_payload.hpp"

namespace kraftsim::check {
namespace {

/// Calls the invariant's `check` with the arguments that it takes besides the step.
template <class Invariant>
[[gnu::always_inline]] inline Broken evaluate_invariant(Invariant& invariant, const Step& step,
                                                        const CommittedHistory& committed, const VoteOnce& votes) {
  if constexpr (requires { invariant.check(step, committed); }) {
    return invariant.check(step, committed);
  } else if constexpr (requires { invariant.check(step, committed.fresh()); }) {
    return invariant.check(step, committed.fresh());
  } else if constexpr (requires { invariant.check(step, votes); }) {
    return invariant.check(step, votes);
  } else {
    return invariant.check(step);
  }
}

std::vector<Card> with_metadata_promises(std::vector<Card> cards) {
  for (const Card& card : metadata_promises()) cards.push_back(card);
  for (const Card& card : controller_invariants()) cards.push_back(card);
  return cards;
}

}  // namespace

const std::vector<Card>& invariants() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<Card> kCards = with_metadata_promises({
      VoteOnce::kCard,
      ObserverOnlyFollows::kCard,
      VoteRepeated::kCard,
      VoteNeedsUpToDateLog::kCard,
      LiveFollowerDeniesPreVote::kCard,
      PreVoteChangesNothing::kCard,
      CandidacyNeedsPreVotes::kCard,
      HigherEpochAdopted::kCard,
      FetchAcknowledgesOnlyDurable::kCard,
      OneFetchInFlight::kCard,
      StaleResponseIgnored::kCard,
      SnapshotArrivesWhole::kCard,
      FetchWakesOnCommit::kCard,
      CheckQuorum::kCard,
      MajorityKeepsLeader::kCard,
      BeginQuorumEpochResent::kCard,
      FetchTimeoutHolds::kCard,
      NoBusyLoop::kCard,
      EpochMonotonic::kCard,
      VoteNotForgotten::kCard,
      RestartNeverLeads::kCard,
      LeadershipHeldOnce::kCard,
      LegalTransitions::kCard,
      ElectionTimeoutsRandomised::kCard,
      CorruptionDetected::kCard,
      QuorumStateMatchesDisk::kCard,
      LeaderHasMajority::kCard,
      ElectionSafety::kCard,
      LeaderAppendOnly::kCard,
      EpochIndexMatchesLog::kCard,
      RecordsComeFromTheirLeader::kCard,
      EpochStartsWithLeaderChange::kCard,
      LogMatching::kCard,
      HighWatermarkWithinLog::kCard,
      HighWatermarkMonotonic::kCard,
      HighWatermarkNeedsOwnEpoch::kCard,
      CommittedNeverTruncated::kCard,
      CommitsComeFromLeaders::kCard,
      StateMachineSafety::kCard,
      LeaderCompleteness::kCard,
      CommittedIsDurable::kCard,
      ImagesAgree::kCard,
      ActiveControllerLeads::kCard,
      FencedBrokerLeadsNothing::kCard,
      BrokerEpochsRise::kCard,
      VotersMatchLog::kCard,
      SnapshotAtLogStart::kCard,
      SnapshotOfCommitted::kCard,
      VotersChangeOneByOne::kCard,
      OneVoterChangeInFlight::kCard,
      NoVoterChangeBeforeOwnCommit::kCard,
      RemovedLeaderResigns::kCard,
      SnapshotInLog::kCard,
      SnapshotHasVoterSet::kCard,
      JoinsWithoutWaiting::kCard,
      NoFatalFault::kCard,
      SettingsTakeEffect::kCard,
  });
  return kCards;
}

std::optional<Violation> Checker::after_event(const kraft_host::KraftCluster& cluster,
                                              const world::Happening& happening) {
  if (cluster.touched() == nullptr) return std::nullopt;
  if (!cluster.also_touched().empty()) return after_shared_event(cluster, happening);
  return after_step(cluster, cluster.touched(), happening, cluster.sent(), cluster.votes_cast());
}

/// Each node gets a step of its own, with the messages that it sent. The event itself happened to the first.
[[gnu::noinline]] std::optional<Violation> Checker::after_shared_event(const kraft_host::KraftCluster& cluster,
                                                                       const world::Happening& happening) {
  const auto step_of = [&](const kraft_host::Host* host, const world::Happening& event) {
    std::vector<const Message*> sent = cluster.sent();
    std::vector<VoteCast> votes = cluster.votes_cast();
    std::erase_if(sent, [&](const Message* message) { return message->from != host->id; });
    std::erase_if(votes, [&](const VoteCast& vote) { return vote.voter != host->id; });
    return after_step(cluster, host, event, sent, votes);
  };
  std::optional<Violation> violation = step_of(cluster.touched(), happening);
  for (const std::size_t index : cluster.also_touched()) {
    if (!violation) violation = step_of(&cluster.hosts()[index], {.at = happening.at, .what = world::Due{}});
  }
  return violation;
}

std::optional<Violation> Checker::after_step(const kraft_host::KraftCluster& cluster, const kraft_host::Host* host,
                                             const world::Happening& happening, std::span<const Message* const> sent,
                                             std::span<const VoteCast> votes) {
  const auto& hosts = cluster.hosts();
  const auto index = static_cast<std::size_t>(host - hosts.data());
  if (nodes_.empty() || nodes_[index].disk_log != &host->disk.contents().log) look_at_all(cluster);
  NodeView& node = nodes_[index];
  const NodeState before = node;
  const Facets changes = update_view(cluster, *host, node);
  const auto* timer = get_if<world::TimerFired>(&happening.what);
  const auto* arrived = get_if<world::Arrived>(&happening.what);
  const kraft::node::Message* received = nullptr;
  if (arrived != nullptr && cluster::channel::is_kraft(arrived->channel) &&
      cluster::metadata_message(*arrived) == nullptr) {
    received = &static_cast<const kraft_host::KraftPayload&>(*arrived->payload).message();
  }
  Step step{.now = happening.at,
            .local = cluster.world().local_now(host->id),
            .skipped = cluster.world().skipped(host->id),
            .timer = timer != nullptr && timer->thread == kraft_host::kRaftThread,
            .other_timer = timer != nullptr && timer->thread != kraft_host::kRaftThread,
            .before = &before,
            .after = &node,
            .nodes = nodes_,
            .votes = votes,
            .index = index,
            .disconnected = holds_alternative<world::ConnectionLost>(happening.what) || cluster.dropped_connections(),
            .received = received == nullptr ? nullptr : get_if<Message>(received),
            .sent = sent};
  if (node.is_external()) {
    step.busy_loop = cluster.busy_loop() ? &*cluster.busy_loop() : nullptr;
    step.fatal_fault = cluster.fatal_fault() ? &*cluster.fatal_fault() : nullptr;
    step.ignored_setting = cluster.ignored_setting() ? &*cluster.ignored_setting() : nullptr;
  }
  note_facets(step, changes);
  if (node.is_external()) observe_external(cluster, *host, step, received);
  // An exception makes the controller resign, so it is reported before the consequences for Raft.
  const bool has_thrown = cluster.controller_fault().has_value() && host == cluster.touched();
  bool violated = has_thrown && check_controller(cluster, arrived, step);
  violated = violated || (step.facets != 0 && (step.fatal_fault == nullptr ? check(step) : check_halt(step)));
  if (step.is_about(about::kLog | about::kDisk | about::kSnapshots)) held_[index].update(node);
  if (!violated && !has_thrown && !cluster.controller_steps().empty() && host == cluster.touched()) {
    violated = check_controller(cluster, arrived, step);
  }
  if (!violated && node.is_external()) violated = check_external(*host, step);
  if (violated) return violation_;
  return std::nullopt;
}

[[gnu::noinline]] bool Checker::check_controller(const kraft_host::KraftCluster& cluster, const world::Arrived* arrived,
                                                 const Step& step) {
  const std::vector<Finding> findings = controllers_.after_event(
      cluster, *cluster.touched(), arrived == nullptr ? world::PayloadRef() : arrived->payload, committed());
  return std::ranges::any_of(findings, [&](const Finding& finding) { return is_violation(finding, step); });
}

[[gnu::noinline]] bool Checker::check_external(const kraft_host::Host& host, const Step& step) {
  if (step.is_about(about::kSnapshots) && check_kafka_snapshot(host, step)) return true;
  if (host.process.stopping) return false;  // Kafka ignores its timers during a shutdown
  const Broken broken = settings_take_effect_.check(step);
  return broken && is_violation(SettingsTakeEffect::kCard, *broken, step);
}

bool Checker::check_kafka_snapshot(const kraft_host::Host& host, const Step& step) {
  const NodeView& node = *step.after;
  if (!node.voter || node.engine != cluster::Engine::kKafka || !same_process(step)) return false;
  if (node.snapshot == nullptr || node.snapshot == step.before->snapshot) return false;
  const auto& delta_starts = host.replica()->external_client()->state().delta_starts;
  const std::optional<Finding> finding = kafka_snapshots_.check(node.id, *node.snapshot, delta_starts, committed());
  return finding && is_violation(*finding, step);
}

[[gnu::noinline]] void Checker::observe_external(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                                                 const Step& step, const kraft::node::Message* received) {
  if (step.after->incarnation != step.before->incarnation) {
    known_bugs_.set_build(step.index, cluster.engine_release(host), cluster.engine_changes(host));
  }
  if (const auto* rpc = received == nullptr ? nullptr : get_if<kraft::node::Rpc>(received)) {
    const auto* deletion = get_if<kraft::node::DeleteTopicsRequest>(&rpc->body);
    if (deletion != nullptr) known_bugs_.observe_deletion(*deletion, step, committed());
  }
  known_bugs_.observe(step);
}

/// Makes the views of nodes that have not been looked at yet, and finds their disks again in a forked cluster.
[[gnu::noinline]] void Checker::look_at_all(const kraft_host::KraftCluster& cluster) {
  const auto& hosts = cluster.hosts();
  if (nodes_.empty()) controllers_ = ControllerAudit(cluster);
  if (cluster.spec().workload.uses_schemas()) metadata_promises_.leave_configs_to_kafka();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (i < nodes_.size()) {
      nodes_[i].disk_log = &hosts[i].disk.contents().log;
      continue;
    }
    NodeView& view = nodes_.emplace_back(view_of(cluster, hosts[i]));
    view.up = false;  // nothing has been looked at yet
    view.incarnation = 0;
    view.log_mark = {};
    held_.emplace_back().update(view);
  }
}

void Checker::Held::update(const NodeState& node) {
  const auto hold = [](auto& reference, const auto* object) {
    if (reference.get() != object) reference = object;
  };
  hold(disk_batch, node.disk_mark.last);
  hold(disk_snapshot, node.disk_snapshot);
  hold(batch, node.log_mark.last);
  hold(snapshot, node.snapshot);
}

[[gnu::cold, gnu::noinline]] bool Checker::is_violation(const Card& card, const std::string& detail, const Step& step) {
  violation_ = violation_of(card, detail);
  return !known_bugs_.tolerates(violation_, step, committed());
}

[[gnu::cold, gnu::noinline]] bool Checker::is_violation(const Finding& finding, const Step& step) {
  violation_ = violation_of(*finding.card, finding.detail);
  const bool is_kafka = step.after->engine == cluster::Engine::kKafka;
  return !(is_kafka && finding.signature && known_bugs_.applies(*finding.signature, step.index) &&
           known_bugs_.tolerates(*finding.signature, violation_, step.now));
}

template <class Invariant, class... Others>
[[gnu::always_inline]] inline bool Checker::violates(const Step& step, Invariant& invariant, Others&... others) {
  if (!step.is_about((Invariant::kLooksAt | ... | Others::kLooksAt))) return false;
  if constexpr (sizeof...(Others) > 0) {
    return violates(step, invariant) || (violates(step, others) || ...);
  } else {
    const Broken broken = evaluate_invariant(invariant, step, committed(), vote_once_);
    return broken && is_violation(Invariant::kCard, *broken, step);
  }
}

[[gnu::noinline]] bool Checker::check_halt(const Step& halt) {
  Step step = halt;
  if (violates(step, no_fatal_fault_)) return true;
  step.received = nullptr;  // the process halted instead of handling it
  return check(step);
}

// The order of the invariants decides which one is reported. Each call groups neighbours that look at similar steps.
// The `check` of an invariant that runs at most events is always inlined, since a call costs as much as its work.
[[gnu::flatten]] bool Checker::check_messages(const Step& step) {
  if (step.is_about(Markers::kHears)) markers_.hear(step);
  return violates(step, vote_once_, observer_only_follows_, vote_repeated_, vote_needs_up_to_date_log_,
                  live_follower_denies_pre_vote_, pre_vote_changes_nothing_, candidacy_needs_pre_votes_,
                  higher_epoch_heeded_) ||
         violates(step, fetch_acknowledges_only_durable_, one_fetch_in_flight_, stale_response_ignored_,
                  snapshot_arrives_whole_, fetch_wakes_on_commit_) ||
         violates(step, check_quorum_, majority_keeps_leader_, leader_tells_voters_) ||
         violates(step, fetch_timeout_holds_) || violates(step, joins_without_waiting_, no_busy_loop_);
}

bool Checker::check_state(const Step& step) {
  if (step.is_about(Markers::kSees)) markers_.see(step);
  metadata_promises_.observe(*step.after);
  return violates(step, damage_is_noticed_, epoch_monotonic_, vote_not_forgotten_, restart_never_leads_,
                  leadership_held_once_, legal_transitions_, waits_are_drawn_) ||
         violates(step, quorum_state_matches_disk_) ||
         violates(step, leader_has_majority_, election_safety_, leader_append_only_) ||
         violates(step, epoch_index_matches_log_, snapshot_tells_voters_, voters_match_log_, snapshot_at_log_start_,
                  records_come_from_their_leader_, epoch_starts_with_leader_change_) ||
         violates(step, log_matching_, high_watermark_within_log_, high_watermark_monotonic_,
                  high_watermark_needs_own_epoch_, committed_never_truncated_, commits_come_from_leaders_,
                  state_machine_safety_) ||
         violates(step, no_voter_change_before_own_commit_, one_voter_change_in_flight_) ||
         violates(step, removed_leader_resigns_) || violates(step, snapshot_in_log_, snapshot_of_committed_) ||
         violates(step, voters_change_one_by_one_, leader_completeness_, committed_is_durable_) ||
         violates(step, images_agree_) || violates(step, active_controller_leads_) ||
         (step.after->image != nullptr && step.after->image_end > applied_ && check_applied(step));
}

/// The image that a new part of the history made, where it is applied first.
[[gnu::noinline]] bool Checker::check_applied(const Step& step) {
  const Offset first = std::exchange(applied_, step.after->image_end);
  const auto fresh = committed().between(first, applied_);
  if (const Broken broken = fenced_broker_leads_nothing_.check(step, fresh)) {
    const kraft::metadata::Image& image = *step.after->image;
    // A broker's epoch is the offset of its registration.
    const bool were_replaced = std::ranges::all_of(image.brokers, [&](const auto& entry) {
      return !entry.value.fenced || image.leaders_on(entry.key) == 0 || entry.value.epoch.value() >= first.value();
    });
    if (!were_replaced || !known_bugs_.is_written_with(KnownBugId::kDeadBrokerNotFenced, step)) {
      if (is_violation(FencedBrokerLeadsNothing::kCard, *broken, step)) return true;
    } else {
      violation_ = violation_of(FencedBrokerLeadsNothing::kCard, *broken);
      known_bugs_.attribute(KnownBugId::kDeadBrokerNotFenced, violation_, step.now);
      return true;
    }
  }
  if (const Broken broken = broker_epochs_rise_.check(fresh);
      broken && is_violation(BrokerEpochsRise::kCard, *broken, step)) {
    return true;
  }
  std::optional<Violation> violation = metadata_promises_.check(step, fresh, [&](KnownBugId bug, Violation& found) {
    return known_bugs_.is_written_with(bug, step) && known_bugs_.tolerates(bug, found, step.now);
  });
  if (violation) violation_ = *violation;
  return violation.has_value();
}

}  // namespace kraftsim::check
