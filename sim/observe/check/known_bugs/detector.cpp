// The signatures. Each names the method of Kafka's Raft client whose behaviour it describes.
#include "sim/observe/check/known_bugs/detector.hpp"

#include <algorithm>
#include <utility>

#include "core/base/variant.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/check/detail/controller/faults.hpp"
#include "sim/observe/check/detail/known_bugs/fatal_faults.hpp"
#include "sim/observe/check/detail/metadata/images.hpp"
#include "sim/observe/check/detail/raft/commits.hpp"
#include "sim/observe/check/detail/raft/fetches.hpp"
#include "sim/observe/check/detail/raft/log.hpp"
#include "sim/observe/check/detail/raft/no_fatal_fault.hpp"
#include "sim/observe/check/detail/raft/timers.hpp"

namespace kraftsim::check {

using kraft::raft::Role;

bool KnownBugDetector::Build::has(KnownBugId bug) const {
  const KnownBug& entry = known_bug(bug);
  return affects(entry, release) && !changes.fixed_bugs.contains(entry.name);
}

void KnownBugDetector::set_build(std::size_t node, std::string release, external::BuildChanges changes) {
  build_of_node_[node] = builds_.size();
  builds_.push_back({.release = std::move(release), .changes = std::move(changes)});
}

void KnownBugDetector::observe(const Step& step) {
  const NodeView& node = *step.after;
  if (!node.up) return;
  if (processes_.size() <= step.index) processes_.resize(step.index + 1);
  Process& own = processes_[step.index] ? *processes_[step.index] : processes_[step.index].emplace(Process{});
  own.scan.observe(step);
  own.search.observe(step);
  own.history.observe(step);
  if (node.role == Role::kLeader && node.engine == cluster::Engine::kKafka) {
    build_of_writer_.emplace(node.epoch, build_of_node_.at(step.index));
  }
  own.role = node.role;
  own.cannot_start = false;
  own.leader = {.leader_id = node.leader_id, .epoch = node.epoch};
  own.is_voter = node.voter_set->contains(kraft::raft::ReplicaKey{node.id, node.directory});
  own.is_only_voter = own.is_voter && node.voter_set->size() == 1;
  const std::vector<NodeId>& servers = node.config->bootstrap_servers;
  own.leader_is_bootstrap_server =
      node.leader_id && (servers.empty() ? node.configured_voters->contains(*node.leader_id)
                                         : std::ranges::count(servers, *node.leader_id) > 0);
}

const KnownBugDetector::Process* KnownBugDetector::process(std::size_t node) const {
  return node < processes_.size() && processes_[node] ? &*processes_[node] : nullptr;
}

bool KnownBugDetector::tolerates(Violation& violation, const Step& step, const CommittedHistory& committed) {
  const std::optional<Match> found = match(violation, step, committed);
  if (!found) return false;
  // These two signatures have identified the node with the bug, which need not be that of the step.
  const bool is_elsewhere =
      found->bug == KnownBugId::kCommitBeforeFsync || found->bug == KnownBugId::kFencedLeaderElected;
  if (!is_elsewhere && !applies(found->bug, step.index)) return false;
  if (!found->violates_safety) {
    if (found->bug == KnownBugId::kRemovedVoterCannotStart) processes_[step.index]->cannot_start = true;
    if (found->is_new) record(found->bug, violation, step.now);
    return true;
  }
  attribute(found->bug, violation, step.now);
  if (!found->is_new) --hit_of(found->bug, violation, step.now).count;
  return false;
}

bool KnownBugDetector::applies(KnownBugId bug) const {
  if (known_bug(bug).is_native) return true;
  if (builds_.empty()) return Build().has(bug);
  return std::ranges::any_of(builds_, [&](const Build& build) { return build.has(bug); });
}

bool KnownBugDetector::applies(KnownBugId bug, std::size_t node) const {
  const auto build = build_of_node_.find(node);
  return build != build_of_node_.end() && builds_[build->second].has(bug);
}

void KnownBugDetector::attribute(KnownBugId bug, Violation& violation, Time now) {
  if (!applies(bug)) return;
  KnownBugHit& hit = hit_of(bug, violation, now);
  hit.affects_safety = true;
  ++hit.count;
  violation.detail += " (" + bug_label(hit.name) + ")";
  violation.assumptions = assumes::kNothing;  // the bug's signature identifies the cause
}

bool KnownBugDetector::tolerates(KnownBugId bug, Violation& violation, Time now) {
  if (!applies(bug)) return false;
  // After an exception of the controller, the same request or task fails again on its successors.
  if (known_bug(bug).affects_safety || violation.invariant == kNoControllerFault.name || known_bug(bug).ends_run) {
    attribute(bug, violation, now);
    return false;
  }
  record(bug, violation, now);
  return true;
}

std::optional<KnownBugDetector::Match> KnownBugDetector::match(const Violation& violation, const Step& step,
                                                               const CommittedHistory& committed) const {
  if (violation.invariant == CommittedIsDurable::kInfo.name) return match_unsynced_commit(step, committed);
  if (violation.invariant == FencedBrokerLeadsNothing::kInfo.name && matches_fenced_leader(step)) {
    return Match{.bug = KnownBugId::kFencedLeaderElected, .violates_safety = true};
  }
  const Process* own = process(step.index);
  if (own == nullptr || !step.after->up) return std::nullopt;
  std::optional<KnownBugId> bug;
  if (violation.invariant == VotersMatchLog::kInfo.name) {
    bug = own->scan.explain_voters(*step.after);
  } else if (violation.invariant == SnapshotHasVoterSet::kInfo.name) {
    bug = own->scan.explain_snapshot(*step.after);
  } else if (violation.invariant == NoBusyLoop::kInfo.name && step.busy_loop != nullptr) {
    bug = match_busy_loop(step, *own);
  } else if (violation.invariant == OneFetchInFlight::kInfo.name && own->is_voter && own->role == Role::kFollower &&
             own->search.fetched_on_update_timer()) {
    // When the update timer expires, pollFollowerAsVoter fetches from the leader whatever else is in flight.
    bug = KnownBugId::kSecondFetchInFlight;
  } else if (violation.invariant == NoFatalFault::kInfo.name) {
    bug = match_fatal_fault(step, own->history);
    // Kafka 3.9 halts on a voter set that follows one that it has skipped.
    if (!bug && step.fatal_fault->contains("(at VoterSetHistory.addAt,")) {
      bug = own->scan.explain_skipping(*step.after);
    }
  } else if (violation.invariant == RemovedLeaderResigns::kInfo.name &&
             own->history.own_removal_timed_out(step.after->epoch)) {
    // RemoveVoterHandler.highWatermarkUpdated resigns only on behalf of a request that is still pending.
    bug = KnownBugId::kRemovedLeaderKeepsLeading;
  }
  if (!bug) return std::nullopt;
  // A broker would repeat the request, or the node replay the records, so the cluster cannot recover from these.
  const bool recurs = bug == KnownBugId::kUnboundedPartitionCount || bug == KnownBugId::kPartitionCountOverflow ||
                      bug == KnownBugId::kClearElrAfterDeletionHalts;
  return Match{.bug = *bug, .violates_safety = known_bug(*bug).affects_safety || recurs};
}

/// flushLeaderLog advances the high watermark and then flushes. The records are lost if the process ends in between.
std::optional<KnownBugDetector::Match> KnownBugDetector::match_unsynced_commit(
    const Step& step, const CommittedHistory& committed) const {
  for (std::size_t i = 0; i < step.nodes.size(); ++i) {
    const Process* own = process(i);
    if (own == nullptr || !own->is_only_voter || !applies(KnownBugId::kCommitBeforeFsync, i)) continue;
    const bool ended = i == step.index && !step.after->up;
    const NodeState& node = ended ? *step.before : step.nodes[i];
    if (node.up && own->history.has_led(committed.batches().back()->epoch) && node.writing &&
        node.high_watermark == committed.end() && node.synced_end < committed.end()) {
      return Match{.bug = KnownBugId::kCommitBeforeFsync, .violates_safety = ended, .is_new = committed.grew()};
    }
  }
  return std::nullopt;
}

/// In each case, a poll method takes the minimum with a timer that has expired and that nothing resets. The engine
/// names that timer only if the client waits when it is disregarded.
std::optional<KnownBugId> KnownBugDetector::match_busy_loop(const Step& step, const Process& process) {
  const NodeView& node = *step.after;
  const std::string& timer = *step.busy_loop;
  const kraft::raft::Config& config = *node.config;
  // pollUnattachedCommon. Only QuorumState.initialize and a vote give an observer a finite election timer.
  if (!process.is_voter && timer.ends_with("State.electionTimer") && node.role == Role::kUnattached) {
    const bool has_timer = process.search.in_initial_state() || node.disk_state.voted_key;
    if (has_timer && process.search.has_waited(config.election_timeout)) return KnownBugId::kObserverBusyLoop;
  }
  if (node.role != Role::kFollower) return std::nullopt;
  // maybeSendFetchToBestNode, which an observer calls even after its fetch timer has expired.
  if (!process.is_voter) {
    const bool is_expired = timer == "FollowerState.fetchTimer" && process.search.fetch_timer_expired();
    return is_expired ? std::optional(KnownBugId::kFetchTimeoutBusyLoop) : std::nullopt;
  }
  // pollFollowerAsVoter resets the update timer, which lasts one fetch timeout, only once the request is sent.
  const bool sends_update =
      node.kraft_version == 0 || node.voter_set->find(node.id)->supported != config.supported_kraft_versions;
  if (sends_update && timer.starts_with("FollowerState.updateVoter") &&
      process.search.has_waited(config.fetch_timeout)) {
    return KnownBugId::kUpdateVoterBusyLoop;
  }
  return std::nullopt;
}

bool KnownBugDetector::is_written_with(KnownBugId bug, const Step& step) const {
  const auto writer = build_of_writer_.find(step.after->image->epoch);
  return writer == build_of_writer_.end() ? known_bug(bug).is_native : builds_[writer->second].has(bug);
}

/// PartitionChangeBuilder.electAnyLeader elects the last known leader uncleanly, without checking that it is active.
bool KnownBugDetector::matches_fenced_leader(const Step& step) const {
  const kraft::metadata::Image& image = *step.after->image;
  const std::int16_t* level = image.features.find(keys::kEligibleLeaderReplicasVersion.name);
  if (!is_written_with(KnownBugId::kFencedLeaderElected, step) || level == nullptr || *level == 0) return false;
  for (const auto& [id, broker] : image.brokers) {
    if (!broker.fenced) continue;
    for (const kraft::metadata::TopicPartition& replica : image.replicas_on(id)) {
      const kraft::metadata::Partition& partition = *image.partition(replica);
      if (partition.leader == id && (!partition.is_recovering || partition.isr.size() != 1)) return false;
    }
  }
  return true;
}

/// ControllerApis.deleteTopics resolves names with QuorumController.findTopicIds, which any controller serves from its
/// own state. Only the deletion itself, which is skipped if no name is found, needs the active controller.
void KnownBugDetector::observe_deletion(const kraft::node::DeleteTopicsRequest& request, const Step& step,
                                        const CommittedHistory& committed) {
  const NodeView& node = *step.after;
  if (node.engine != cluster::Engine::kKafka || !node.voter || !node.up || node.image_end >= committed.end()) return;
  for (const kraft::records::BatchRef& batch : committed.between(node.image_end, committed.end())) {
    const auto* records = get_if<kraft::records::MetadataRecords>(&batch->records);
    if (records == nullptr) continue;
    for (const kraft::records::MetadataRecord& record : *records) {
      const auto* created = get_if<kraft::records::TopicRecord>(&record);
      const auto is_named = [&](const auto& topic) { return topic.name == created->name; };
      if (created != nullptr && std::ranges::any_of(request.topics, is_named)) {
        stale_lookups_.emplace(created->name, step.now);
      }
    }
  }
}

bool KnownBugDetector::tolerates_rejected_deletion(const std::string& topic, const Violation& violation) {
  const auto lookup = stale_lookups_.find(topic);
  if (lookup == stale_lookups_.end() || !applies(KnownBugId::kStaleTopicDeletion)) return false;
  record(KnownBugId::kStaleTopicDeletion, violation, lookup->second);
  return true;
}

bool KnownBugDetector::cannot_start(std::size_t node) const {
  return process(node) != nullptr && process(node)->cannot_start;
}

bool KnownBugDetector::rejects_pre_votes(std::size_t node) const {
  const Process* own = process(node);
  return own != nullptr && !own->is_voter && own->role == Role::kFollower && own->search.fetch_timer_expired();
}

bool KnownBugDetector::ignores_bootstrap_servers(std::size_t node) const {
  const Process* own = process(node);
  return own != nullptr && own->is_voter && own->role != Role::kUnattached && own->role != Role::kFollower &&
         own->search.ignores_bootstrap_servers();
}

std::optional<KnownBugId> KnownBugDetector::explain_lag(std::size_t node, kraft::raft::LeaderAndEpoch leader,
                                                        bool knows_no_voter) const {
  const Process* own = process(node);
  if (own == nullptr) return std::nullopt;
  std::optional<KnownBugId> bug;
  // Neither pollUnattachedAsVoter nor pollFollowerAsVoter sends to a bootstrap server.
  if (knows_no_voter && ignores_bootstrap_servers(node)) bug = KnownBugId::kVoterIgnoresBootstrapServers;
  // pollFollowerAsObserver sends only to bootstrap servers once the fetch timer has expired.
  if (!own->is_voter && own->role == Role::kFollower && own->leader == leader && !own->leader_is_bootstrap_server &&
      own->search.ignores_leader()) {
    bug = KnownBugId::kObserverIgnoresLeader;
  }
  // handleFetchSnapshotResponse abandons a transfer only on an error of the partition, which Kafka cannot serialize.
  if (!own->is_voter && own->role == Role::kFollower && own->leader.leader_id == leader.leader_id &&
      own->search.retries_failed_snapshot()) {
    bug = KnownBugId::kSnapshotFetchStalls;
  }
  // pollFollowerAsObserver repeats a timed-out AddRaftVoter before maybeSendFetchToBestNode can notice the timeout.
  if (!own->is_voter && own->role == Role::kFollower && own->leader.leader_id != leader.leader_id &&
      own->search.retries_voter_change()) {
    bug = KnownBugId::kAutoJoinStalls;
  }
  return bug && applies(*bug, node) ? bug : std::nullopt;
}

KnownBugHit& KnownBugDetector::hit_of(KnownBugId bug, const Violation& violation, Time now) {
  const KnownBug& entry = known_bug(bug);
  const auto found = std::ranges::find(hits_, entry.name, &KnownBugHit::name);
  if (found != hits_.end()) return *found;
  const auto later = std::ranges::upper_bound(hits_, now, {}, &KnownBugHit::first_at);
  return *hits_.insert(later, KnownBugHit{.name = std::string(entry.name),
                                          .summary = std::string(entry.summary),
                                          .invariant = violation.invariant,
                                          .detail = violation.detail,
                                          .first_at = now});
}

void KnownBugDetector::record(KnownBugId bug, const Violation& violation, Time now) {
  ++hit_of(bug, violation, now).count;
}

}  // namespace kraftsim::check
