// Builds the views, skips what did not change, and asks. Logs are pointed at, never copied.
#include "sim/observe/check/checker.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/kraft/kraft_payload.hpp"
#include "sim/observe/check/detail/controller/audit.hpp"
#include "sim/observe/check/detail/host_view.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/markers.hpp"
#include "sim/observe/check/detail/metadata/images.hpp"
#include "sim/observe/check/detail/metadata/kafka_snapshots.hpp"
#include "sim/observe/check/detail/metadata/metadata_invariants.hpp"
#include "sim/observe/check/detail/raft/agreement.hpp"
#include "sim/observe/check/detail/raft/commits.hpp"
#include "sim/observe/check/detail/raft/fetches.hpp"
#include "sim/observe/check/detail/raft/log.hpp"
#include "sim/observe/check/detail/raft/no_fatal_fault.hpp"
#include "sim/observe/check/detail/raft/roles.hpp"
#include "sim/observe/check/detail/raft/timers.hpp"
#include "sim/observe/check/detail/raft/votes.hpp"
#include "sim/observe/check/detail/settings_take_effect.hpp"

namespace kraftsim::check {
namespace {

using MessageInvariants = InvariantList<VoteInvariants, FetchInvariants, TimerInvariants>;
/// Evaluated only after a step about `about::kState`.
using StateInvariants =
    InvariantList<RoleInvariants, LogInvariants, AgreementInvariants, CommitInvariants, ImageInvariants>;
using KraftInvariants =
    InvariantList<MessageInvariants, StateInvariants, AppliedInvariants, NoFatalFault, SettingsTakeEffect>;

/// What an invariant looks at, or any member of a list.
template <class Invariant> constexpr Facets kFacetsOf = Invariant::kLooksAt;
template <class... Members> constexpr Facets kFacetsOf<InvariantList<Members...>> = (kFacetsOf<Members> | ...);

/// Calls the invariant's `check` with the arguments that it takes besides the step.
template <class Invariant>
[[gnu::always_inline]] inline Broken evaluate_invariant(Invariant& invariant, const Step& step,
                                                        const CommittedHistory& committed,
                                                        const KraftInvariants& others) {
  if constexpr (requires { invariant.check(step, committed); }) {
    return invariant.check(step, committed);
  } else if constexpr (requires { invariant.check(step, committed.fresh()); }) {
    return invariant.check(step, committed.fresh());
  } else if constexpr (requires { invariant.check(step, others); }) {
    return invariant.check(step, others);
  } else {
    return invariant.check(step);
  }
}

/// Changes the place of some invariants in a listing.
template <class... Moved> void list_before(std::vector<InvariantInfo>& all, const InvariantInfo& successor) {
  for (const InvariantInfo& moved : {Moved::kInfo...}) {
    std::erase_if(all, [&](const InvariantInfo& info) { return std::string_view(info.name) == moved.name; });
    const auto place = std::ranges::find(all, std::string_view(successor.name), &InvariantInfo::name);
    ENSURE(place != all.end());
    all.insert(place, moved);
  }
}

}  // namespace

std::vector<InvariantInfo> invariants() {
  std::vector<InvariantInfo> all = KraftInvariants::descriptors();
  // The listing has the order of checking, except that it keeps the invariants of voter sets and snapshots together,
  // and those of the disk.
  list_before<VotersMatchLog, SnapshotAtLogStart, SnapshotOfCommitted, VotersChangeOneByOne, OneVoterChangeInFlight,
              NoVoterChangeBeforeOwnCommit, RemovedLeaderResigns, SnapshotInLog, SnapshotHasVoterSet,
              JoinsWithoutWaiting>(all, NoFatalFault::kInfo);
  list_before<CorruptionDetected>(all, QuorumStateMatchesDisk::kInfo);
  for (const InvariantInfo& info : metadata_invariants()) all.push_back(info);
  for (const InvariantInfo& info : controller_invariants()) all.push_back(info);
  return all;
}

/// The last view of each node, and the state of every invariant.
class Checker::Impl {
  friend class Checker;

  using Batches = std::span<const kraft::records::BatchRef>;
  /// Those of a node that the marks in its view point to.
  struct Held {
    kraft::records::BatchRef disk_batch;
    kraft::records::SnapshotRef disk_snapshot;
    kraft::records::BatchRef batch;
    kraft::records::SnapshotRef snapshot;
    void update(const NodeState& node);
  };
  [[nodiscard]] std::optional<Violation> after_shared_event(const kraft_host::KraftCluster& cluster,
                                                            const world::Happening& happening);
  [[nodiscard]] std::optional<Violation> after_step(const kraft_host::KraftCluster& cluster,
                                                    const kraft_host::Host* host, const world::Happening& happening,
                                                    std::span<const Message* const> sent,
                                                    std::span<const VoteCast> votes);
  void look_at_all(const kraft_host::KraftCluster& cluster);
  /// Shows a step of a node on an external engine to the known-bug detector.
  void observe_external(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host, const Step& step,
                        const kraft::node::Message* received);

  // The following return true if an invariant is violated, and leave the violation in `violation_`.

  /// All invariants that look at what the step was about, in order.
  [[nodiscard]] bool check(const Step& step) {
    return check_messages(step) || (step.is_about(about::kState) && check_state(step));
  }
  [[nodiscard]] bool check_messages(const Step& step);
  [[nodiscard]] bool check_state(const Step& step);
  [[nodiscard]] bool check_applied(const Step& step);
  [[nodiscard]] bool check_controller(const kraft_host::KraftCluster& cluster, const world::Arrived* arrived,
                                      const Step& step);
  /// The invariants that apply only to a node on an external engine, after each of its steps.
  [[nodiscard]] bool check_external(const kraft_host::Host& host, const Step& step);
  [[nodiscard]] bool check_kafka_snapshot(const kraft_host::Host& host, const Step& step);
  /// Like `check`, for a step with a fatal fault.
  [[nodiscard]] bool check_halt(const Step& halt);
  /// Evaluates the invariant if it looks at the step.
  template <class Invariant> [[nodiscard]] bool violates(const Step& step, Invariant& invariant);
  /// The same for each member, in order. One test skips a list in which none looks at the step.
  template <class... Members> [[nodiscard]] bool violates(const Step& step, InvariantList<Members...>& list);
  /// Evaluates an invariant on the `fresh` batches, which begin at `first` and which no node had applied before.
  template <class Invariant>
  [[nodiscard]] bool violates_applied(const Step& step, Offset first, Batches fresh, Invariant& invariant);
  [[nodiscard]] bool violates_applied(const Step& step, Offset first, Batches fresh,
                                      FencedBrokerLeadsNothing& invariant);
  template <class... Members>
  [[nodiscard]] bool violates_applied(const Step& step, Offset first, Batches fresh, InvariantList<Members...>& list);
  /// False if a known bug caused the violation and the run continues.
  [[nodiscard]] bool is_violation(const InvariantInfo& info, const std::string& detail, const Step& step);
  [[nodiscard]] bool is_violation(const Finding& finding, const Step& step);

  [[nodiscard]] const CommittedHistory& committed() const { return invariants_.StateMachineSafety::history(); }
  /// An invariant, or a list of them.
  template <class Member> [[nodiscard]] Member& state_of() { return invariants_; }

  Violation violation_;
  Markers markers_;
  KnownBugDetector known_bugs_;
  std::vector<NodeView> nodes_;  // in the order of the cluster's hosts
  std::vector<Held> held_;
  Offset applied_{0};  // of the committed history, by somebody

  KraftInvariants invariants_;
  MetadataInvariants metadata_invariants_;
  ControllerAudit controllers_;
  KafkaSnapshots kafka_snapshots_;
};

/// Each node gets a step of its own, with the messages that it sent. The event itself happened to the first.
[[gnu::noinline]] std::optional<Violation> Checker::Impl::after_shared_event(const kraft_host::KraftCluster& cluster,
                                                                             const world::Happening& happening) {
  const auto step_of = [&](const kraft_host::Host* host, const world::Happening& event) {
    std::vector<const Message*> sent = cluster.last_event().sent;
    std::vector<VoteCast> votes = cluster.last_event().votes_cast;
    std::erase_if(sent, [&](const Message* message) { return message->from != host->id; });
    std::erase_if(votes, [&](const VoteCast& vote) { return vote.voter != host->id; });
    return after_step(cluster, host, event, sent, votes);
  };
  std::optional<Violation> violation = step_of(cluster.nodes().touched(), happening);
  for (const std::size_t index : cluster.nodes().also_touched()) {
    if (!violation) violation = step_of(&cluster.hosts()[index], {.at = happening.at, .what = world::Due{}});
  }
  return violation;
}

std::optional<Violation> Checker::Impl::after_step(const kraft_host::KraftCluster& cluster,
                                                   const kraft_host::Host* host, const world::Happening& happening,
                                                   std::span<const Message* const> sent,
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
            .disconnected =
                holds_alternative<world::ConnectionLost>(happening.what) || cluster.last_event().dropped_connections,
            .received = received == nullptr ? nullptr : get_if<Message>(received),
            .sent = sent};
  if (node.is_external()) {
    step.busy_loop = cluster.engine().incidents().busy_loop ? &*cluster.engine().incidents().busy_loop : nullptr;
    step.fatal_fault = cluster.engine().incidents().fatal_fault ? &*cluster.engine().incidents().fatal_fault : nullptr;
    step.ignored_setting =
        cluster.engine().incidents().ignored_setting ? &*cluster.engine().incidents().ignored_setting : nullptr;
  }
  note_facets(step, changes);
  if (node.is_external()) observe_external(cluster, *host, step, received);
  // An exception makes the controller resign, so it is reported before the consequences for Raft.
  const bool has_thrown =
      cluster.engine().incidents().controller_fault.has_value() && host == cluster.nodes().touched();
  bool violated = has_thrown && check_controller(cluster, arrived, step);
  violated = violated || (step.facets != 0 && (step.fatal_fault == nullptr ? check(step) : check_halt(step)));
  if (step.is_about(about::kLog | about::kDisk | about::kSnapshots)) held_[index].update(node);
  if (!violated && !has_thrown && !cluster.last_event().controller_steps.empty() && host == cluster.nodes().touched()) {
    violated = check_controller(cluster, arrived, step);
  }
  if (!violated && node.is_external()) violated = check_external(*host, step);
  if (violated) return violation_;
  return std::nullopt;
}

[[gnu::noinline]] bool Checker::Impl::check_controller(const kraft_host::KraftCluster& cluster,
                                                       const world::Arrived* arrived, const Step& step) {
  const std::vector<Finding> findings = controllers_.after_event(
      cluster, *cluster.nodes().touched(), arrived == nullptr ? world::PayloadRef() : arrived->payload, committed());
  return std::ranges::any_of(findings, [&](const Finding& finding) { return is_violation(finding, step); });
}

[[gnu::noinline]] bool Checker::Impl::check_external(const kraft_host::Host& host, const Step& step) {
  if (step.is_about(about::kSnapshots) && check_kafka_snapshot(host, step)) return true;
  if (host.process.stopping) return false;  // Kafka ignores its timers during a shutdown
  const Broken broken = state_of<SettingsTakeEffect>().check(step);
  return broken && is_violation(SettingsTakeEffect::kInfo, *broken, step);
}

bool Checker::Impl::check_kafka_snapshot(const kraft_host::Host& host, const Step& step) {
  const NodeView& node = *step.after;
  if (!node.voter || node.engine != cluster::Engine::kKafka || !same_process(step)) return false;
  if (node.snapshot == nullptr || node.snapshot == step.before->snapshot) return false;
  const auto& delta_starts = host.replica()->external_client()->state().delta_starts;
  const std::optional<Finding> finding = kafka_snapshots_.check(node.id, *node.snapshot, delta_starts, committed());
  return finding && is_violation(*finding, step);
}

[[gnu::noinline]] void Checker::Impl::observe_external(const kraft_host::KraftCluster& cluster,
                                                       const kraft_host::Host& host, const Step& step,
                                                       const kraft::node::Message* received) {
  if (step.after->incarnation != step.before->incarnation) {
    known_bugs_.set_build(step.index, cluster.engine().release(host), cluster.engine().changes(host));
  }
  if (const auto* rpc = received == nullptr ? nullptr : get_if<kraft::node::Rpc>(received)) {
    const auto* deletion = get_if<kraft::node::DeleteTopicsRequest>(&rpc->body);
    if (deletion != nullptr) known_bugs_.observe_deletion(*deletion, step, committed());
  }
  known_bugs_.observe(step);
}

/// Makes the views of nodes that have not been looked at yet, and finds their disks again in a forked cluster.
[[gnu::noinline]] void Checker::Impl::look_at_all(const kraft_host::KraftCluster& cluster) {
  const auto& hosts = cluster.hosts();
  if (nodes_.empty()) controllers_ = ControllerAudit(cluster);
  if (cluster.spec().workload.uses_schemas()) metadata_invariants_.leave_configs_to_kafka();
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

void Checker::Impl::Held::update(const NodeState& node) {
  const auto hold = [](auto& reference, const auto* object) {
    if (reference.get() != object) reference = object;
  };
  hold(disk_batch, node.disk_mark.last);
  hold(disk_snapshot, node.disk_snapshot);
  hold(batch, node.log_mark.last);
  hold(snapshot, node.snapshot);
}

[[gnu::cold, gnu::noinline]] bool Checker::Impl::is_violation(const InvariantInfo& info, const std::string& detail,
                                                              const Step& step) {
  violation_ = violation_of(info, detail);
  return !known_bugs_.tolerates(violation_, step, committed());
}

[[gnu::cold, gnu::noinline]] bool Checker::Impl::is_violation(const Finding& finding, const Step& step) {
  violation_ = violation_of(*finding.info, finding.detail);
  const bool is_kafka = step.after->engine == cluster::Engine::kKafka;
  return !(is_kafka && finding.signature && known_bugs_.applies(*finding.signature, step.index) &&
           known_bugs_.tolerates(*finding.signature, violation_, step.now));
}

template <class Invariant>
[[gnu::always_inline]] inline bool Checker::Impl::violates(const Step& step, Invariant& invariant) {
  if (!step.is_about(Invariant::kLooksAt)) return false;
  const Broken broken = evaluate_invariant(invariant, step, committed(), invariants_);
  return broken && is_violation(Invariant::kInfo, *broken, step);
}

template <class... Members>
[[gnu::always_inline]] inline bool Checker::Impl::violates(const Step& step, InvariantList<Members...>& /*list*/) {
  return step.is_about(kFacetsOf<InvariantList<Members...>>) && (violates(step, state_of<Members>()) || ...);
}

[[gnu::noinline]] bool Checker::Impl::check_halt(const Step& halt) {
  Step step = halt;
  if (violates(step, state_of<NoFatalFault>())) return true;
  step.received = nullptr;  // the process halted instead of handling it
  return check(step);
}

// The `check` of an invariant that runs at most events is always inlined, since a call costs as much as its work.
[[gnu::flatten]] bool Checker::Impl::check_messages(const Step& step) {
  if (step.is_about(Markers::kHears)) markers_.hear(step);
  return violates(step, state_of<MessageInvariants>());
}

bool Checker::Impl::check_state(const Step& step) {
  if (step.is_about(Markers::kSees)) markers_.see(step);
  metadata_invariants_.observe(*step.after);
  return violates(step, state_of<StateInvariants>()) ||
         (step.after->image != nullptr && step.after->image_end > applied_ && check_applied(step));
}

template <class Invariant>
bool Checker::Impl::violates_applied(const Step& step, Offset /*first*/, Batches fresh, Invariant& invariant) {
  Broken broken;
  if constexpr (requires { invariant.check(fresh); }) {
    broken = invariant.check(fresh);
  } else {
    broken = invariant.check(step, fresh);
  }
  return broken && is_violation(Invariant::kInfo, *broken, step);
}

bool Checker::Impl::violates_applied(const Step& step, Offset first, Batches fresh,
                                     FencedBrokerLeadsNothing& invariant) {
  const Broken broken = invariant.check(step, fresh);
  if (!broken) return false;
  const kraft::metadata::Image& image = *step.after->image;
  // A broker's epoch is the offset of its registration.
  const bool were_replaced = std::ranges::all_of(image.brokers, [&](const auto& entry) {
    return !entry.value.fenced || image.leaders_on(entry.key) == 0 || entry.value.epoch.value() >= first.value();
  });
  if (!were_replaced || !known_bugs_.is_written_with(KnownBugId::kDeadBrokerNotFenced, step)) {
    return is_violation(FencedBrokerLeadsNothing::kInfo, *broken, step);
  }
  violation_ = violation_of(FencedBrokerLeadsNothing::kInfo, *broken);
  known_bugs_.attribute(KnownBugId::kDeadBrokerNotFenced, violation_, step.now);
  return true;
}

template <class... Members>
bool Checker::Impl::violates_applied(const Step& step, Offset first, Batches fresh,
                                     InvariantList<Members...>& /*list*/) {
  return (violates_applied(step, first, fresh, state_of<Members>()) || ...);
}

/// The image that a new part of the history made, where it is applied first.
[[gnu::noinline]] bool Checker::Impl::check_applied(const Step& step) {
  const Offset first = std::exchange(applied_, step.after->image_end);
  const auto fresh = committed().between(first, applied_);
  if (violates_applied(step, first, fresh, state_of<AppliedInvariants>())) return true;
  std::optional<Violation> violation = metadata_invariants_.check(step, fresh, [&](KnownBugId bug, Violation& found) {
    return known_bugs_.is_written_with(bug, step) && known_bugs_.tolerates(bug, found, step.now);
  });
  if (violation) violation_ = *violation;
  return violation.has_value();
}

Checker::Checker() : impl_(std::in_place) {}

std::optional<Violation> Checker::after_event(const kraft_host::KraftCluster& cluster,
                                              const world::Happening& happening) {
  if (cluster.nodes().touched() == nullptr) return std::nullopt;
  if (!cluster.nodes().also_touched().empty()) return impl_->after_shared_event(cluster, happening);
  return impl_->after_step(cluster, cluster.nodes().touched(), happening, cluster.last_event().sent,
                           cluster.last_event().votes_cast);
}

const MarkerCounts& Checker::markers() const { return impl_->markers_.counts(); }

const CommittedHistory& Checker::committed() const { return impl_->committed(); }

KnownBugDetector& Checker::known_bugs() { return impl_->known_bugs_; }

const KnownBugDetector& Checker::known_bugs() const { return impl_->known_bugs_; }

}  // namespace kraftsim::check
