// Builds and updates the view of a host. Most events change only a few offsets, which are updated in place.
#include "sim/observe/check/detail/host_view.hpp"

#include <vector>

namespace kraftsim::check {
namespace {

const kraft::records::Snapshot* last_snapshot(const std::vector<kraft::records::SnapshotRef>& snapshots) {
  return snapshots.empty() ? nullptr : snapshots.back().get();
}

/// Blocked on its disk, or about to exit because a write failed.
bool is_writing(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host) {
  return host.process.writing.has_value() || cluster.world().process(host.id) == world::ProcessState::kDown;
}

/// True if the view is of this running process, in this copy of the cluster, and is current except for the fields that
/// `update_progress` reads. Fields that neither function reads change only when a process starts or ends.
bool has_only_progressed(const kraft_host::Host& host, const kraft::raft::Replica& replica, const NodeView& view) {
  const kraft::raft::Durable& disk = host.disk.contents();
  const kraft_host::HostedController* controller = host.controller();
  return view.up && view.incarnation == host.incarnation && view.log == &replica.log() && view.role == replica.role() &&
         view.epoch == replica.epoch() && view.leader_id == replica.leader_id() &&
         view.log_mark.start == replica.log().start_offset() && view.snapshot == last_snapshot(replica.snapshots()) &&
         view.active == (controller != nullptr && controller->is_active()) && view.disk_state == disk.quorum_state &&
         view.disk_mark.start == disk.log.start_offset() && view.disk_snapshot == last_snapshot(disk.snapshots);
}

Facets update_progress(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                       const kraft::raft::Replica& replica, NodeView& view) {
  Facets changes = 0;
  const auto update = [&changes](auto& field, const auto& value, Facets facet) {
    if (field == value) return;
    field = value;
    changes |= facet;
  };
  update(view.high_watermark, replica.high_watermark(), about::kCommits);
  update(view.log_mark, LogMark::of(replica.log()), about::kLog);
  update(view.disk_mark, LogMark::of(host.disk.contents().log), about::kDisk);
  update(view.synced_end, host.disk.synced_end(), about::kDisk);
  update(view.writing, is_writing(cluster, host), about::kWriting);
  view.wake_at = host.wake_at();
  view.voter_set = &replica.voters();
  view.image = host.image();
  update(view.image_end, view.image->end_offset, about::kImage);
  update(view.image_history, view.image->history, about::kImage);
  if (!view.active) return changes;
  update(view.settled, host.is_settled(), about::kActive);
  update(view.ahead_end, host.controller()->decided_end(), about::kActive);
  if (view.role != kraft::raft::Role::kLeader) return changes;
  update(view.epoch_start, replica.epoch_start_offset(), about::kActive);
  update(view.next_append, replica.next_append_offset(), about::kActive);
  return changes;
}

[[gnu::noinline]] Facets replace_view(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                                      NodeView& view) {
  const NodeView current = view_of(cluster, host);
  const Facets changes = differences(view, current);
  view = current;
  return changes;
}

}  // namespace

NodeView view_of(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host) {
  NodeView view;
  view.id = host.id;
  view.voter = cluster::is_coordinator(host.id);
  view.engine = host.spec->engine;
  view.incarnation = host.incarnation;
  const kraft::raft::Durable& disk = host.disk.contents();
  view.disk_number = host.disk.generation();
  view.directory = host.key().directory_id;
  view.disk_forgot = host.forgot(cluster.spec());
  view.deleted_quorum_states = host.installation.deleted_quorum_states;
  view.disk_misled = host.disk.misled();
  view.took_garbled = host.disk.took_garbled();
  view.disk_state = disk.quorum_state;
  view.disk_mark = LogMark::of(disk.log);
  view.synced_end = host.disk.synced_end();
  view.disk_snapshot = last_snapshot(disk.snapshots);
  view.disk_log = &disk.log;
  const kraft_host::HostedReplica* replica = host.replica();
  if (replica == nullptr) return view;
  view.up = true;
  view.role = replica->role();
  view.epoch = replica->epoch();
  view.leader_id = replica->leader_id();
  view.high_watermark = replica->high_watermark();
  view.log_mark = LogMark::of(replica->log());
  view.snapshot = last_snapshot(replica->snapshots());
  view.writing = is_writing(cluster, host);
  view.wake_at = host.wake_at();
  view.log = &replica->log();
  view.voter_set = &replica->voters();
  view.voter_history = &replica->voter_history();
  view.configured_voters = &replica->configured_voters();
  view.config = &replica->config();
  if (view.is_external()) view.kraft_version = replica->external_client()->state().kraft_version;
  view.image = host.image();
  view.image_end = view.image->end_offset;
  view.image_history = view.image->history;
  const kraft_host::HostedController* controller = host.controller();
  view.active = controller != nullptr && controller->is_active();
  view.settled = (view.active || view.is_external()) && host.is_settled();
  if (!view.active) return view;
  view.awaits_added_only = !controller->config().elections.reassignment_waits_for_all;
  view.ignores_remaining_replicas = !controller->config().elections.reassignment_checks_remaining;
  view.ahead_end = controller->decided_end();
  if (view.role == kraft::raft::Role::kLeader) {
    view.epoch_start = replica->epoch_start_offset();
    view.next_append = replica->next_append_offset();
  }
  return view;
}

[[gnu::flatten]] Facets update_view(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                                    NodeView& view) {
  const kraft::raft::Replica* replica = host.replica() == nullptr ? nullptr : host.replica()->native_replica();
  if (replica == nullptr || !has_only_progressed(host, *replica, view)) return replace_view(cluster, host, view);
  return update_progress(cluster, host, *replica, view);
}

}  // namespace kraftsim::check
