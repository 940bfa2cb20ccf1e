// Tracks whether ZooKeeper or KRaft provides the active controller of a migrating cluster, and merges the
// observations of both parts accordingly.
#include "sim/model/migration/cluster.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/model/migration/detail/process_layout.hpp"

namespace kraftsim::migration {

namespace metadata = kraft::metadata;

kraft::Ref<metadata::Image> MigrationCluster::latest_image() const {
  const auto controller = kraft_.active_controller();
  if (!controller) return {};
  const auto host = std::ranges::find(kraft_.hosts(), *controller, &kraft_host::Host::id);
  return host->controller() == nullptr ? kraft::Ref<metadata::Image>() : host->controller()->committed_image();
}

bool MigrationCluster::kraft_is_named() const {
  const std::optional<NodeId> named = zookeeper_.truth().controller();
  return named && !cluster::is_broker(*named);
}

/// Clients are served by ZooKeeper's controller until /controller names one of KRaft's, and by that one once it has all
/// metadata and brokers have been told of it.
void MigrationCluster::look_who_commands() {
  const bool now_kraft = kraft_is_named();
  brokers_know_ = now_kraft && (brokers_know_ || std::ranges::any_of(modes_, [&](const auto& each) {
                    return each.second == Mode::kKraft || zookeeper_.broker(each.first).obeys_kraft();
                  }));
  if (std::exchange(kraft_commands_, now_kraft) != now_kraft) {
    epochs_before_ = told_epoch_ - (now_kraft ? kraft_epoch_ : zookeeper_epoch_);
    pass_on_operations();
    if (!now_kraft) report_rollback();
  }
  std::optional<NodeId> now;
  if (kraft_commands_) {
    const kraft::Ref<metadata::Image> image = latest_image();
    const bool has_all = image != nullptr && (image->migration == metadata::MigrationPhase::kUnderWay ||
                                              image->migration == metadata::MigrationPhase::kDone);
    if (has_all) {
      zookeeper_.own_partitions(false);
      kraft_.own_partitions(true);
    }
    if (has_all && brokers_know_) now = kraft_.active_controller();
    const bool ends = has_all && image->migration == metadata::MigrationPhase::kDone;
    if (ends && !std::exchange(has_ended_, true)) {
      cluster::MigrationEnded ended;
      for (const auto& [broker, mode] : modes_) {
        if (mode != Mode::kKraft) ended.left.push_back(broker);
      }
      observe(*kraft_.active_controller(), std::move(ended));
    }
  } else {
    now = zookeepers_;
  }
  if (now != active_) {
    active_ = now;
    observe(now.value_or(NodeId(-1)), cluster::ActiveControllerChanged{now});
  }
  if (!writes_to_both()) return;
  const kraft::Ref<metadata::Image> before = std::exchange(last_image_, latest_image());
  const kraft::Offset written = drivers_.at(*active_).driver()->written();
  if (before != nullptr &&
      (before->settings != last_image_->settings || before->topics_by_name != last_image_->topics_by_name)) {
    unwritten_change_ = last_image_->last_offset();
  }
  if (unwritten_change_ && *unwritten_change_ <= written) unwritten_change_.reset();
  const std::int64_t lag = last_image_->last_offset() - written;
  if (lag == behind_) return;
  behind_ = lag;
  observe(*active_, cluster::ZookeeperBehind{lag});
}

/// ZooKeeper owns the metadata again, without the changes that the KRaft controller did not write there.
void MigrationCluster::report_rollback() {
  const cluster::MetadataLost lost = only_in_kraft();
  const NodeId leader = zookeeper_.leader().value_or(ensemble_of(*spec_).front());
  // The lag alone is no loss, because it may consist of NoOpRecords.
  if (lost.topics > 0 || lost.partitions > 0 || lost.partition_states > 0 || unwritten_change_) observe(leader, lost);
  observe(leader, zookeeper_.truth().counts());
  kraft_.own_partitions(false);
  zookeeper_.own_partitions(true);
  last_image_ = {};
  unwritten_change_.reset();
  rolled_back_behind_ = rolled_back_behind_ || lost.records > 0;
}

/// Clients that wait for an answer ask again, and are sent to the new kind of controller.
void MigrationCluster::pass_on_operations() {
  const auto waiting = asked_;
  for (const auto& [id, asked] : waiting) {
    kraft_commands_ ? zookeeper_.forget(id) : kraft_.forget(id);
    if (kraft_commands_ || asked.first.kind != cluster::Operation::Kind::kAdminister) {
      send_on(asked.first);
      continue;
    }
    asked_.erase(id);
    observe(cluster::kClientNode, cluster::OperationDone{id, asked.second, false, line(kraft::Error::kNotController)});
  }
}

/// Of both parts, in the order in which things happened; of what both say, only the word of who is in command counts.
void MigrationCluster::sort_observations() {
  const auto take = [&](cluster::ControlPlane& part, bool commands) {
    heard_.clear();
    part.take_observations(heard_);
    for (cluster::Observation& observation : heard_) {
      if (const auto* changed = get_if<cluster::ActiveControllerChanged>(&observation.fact)) {
        if (&part == &zookeeper_) zookeepers_ = changed->controller;
        continue;
      }
      if (auto* reached = get_if<cluster::PhaseReached>(&observation.fact)) {
        const bool elected = reached->phase == cluster::Phase::kElected;
        if (elected) (&part == &kraft_ ? kraft_epoch_ : zookeeper_epoch_) = reached->epoch;
        // When a KRaft controller takes over from ZooKeeper's, nobody has failed.
        if (!commands || (&part == &zookeeper_ && kraft_is_named())) continue;
        reached->epoch += epochs_before_;
        if (elected) told_epoch_ = reached->epoch;
      }
      if (&part == &kraft_ && !commands && holds_alternative<cluster::RoundStarted>(observation.fact)) continue;
      if (holds_alternative<cluster::VotersChanged>(observation.fact)) continue;
      if (!commands && holds_alternative<cluster::MetadataApplied>(observation.fact)) {
        // A request from the KRaft controller that reaches a fenced broker was sent before the fencing.
        const kraft::Ref<metadata::Image> image = latest_image();
        const auto* const broker = image == nullptr ? nullptr : image->brokers.find(observation.node);
        if (broker == nullptr || !broker->fenced) observations_.push_back(std::move(observation));
        continue;
      }
      const bool of_command = visit(
          []<class What>(const What&) {
            return std::is_same_v<What, cluster::BrokerServed> ||
                   std::is_same_v<What, cluster::BrokerFenceChanged> ||
                   std::is_same_v<What, cluster::LeaderlessPartitions> ||
                   std::is_same_v<What, cluster::PartitionsLed> || std::is_same_v<What, cluster::BatchCommitted> ||
                   std::is_same_v<What, cluster::CommitAdvanced> || std::is_same_v<What, cluster::TopicsCounted> ||
                   std::is_same_v<What, cluster::IsrChanged> || std::is_same_v<What, cluster::LeadersElected> ||
                   std::is_same_v<What, cluster::LeadersMoved> || std::is_same_v<What, cluster::MetadataPropagated>;
          },
          observation.fact);
      if (auto* done = get_if<cluster::OperationDone>(&observation.fact)) {
        if (const auto asked = asked_.extract(done->operation); !asked.empty()) done->submitted = asked.mapped().second;
      }
      if (!of_command || commands) observations_.push_back(std::move(observation));
    }
  };
  take(kraft_, kraft_commands_);
  take(zookeeper_, !kraft_commands_);
}

void MigrationCluster::observe(NodeId id, cluster::Fact fact) {
  observations_.push_back({world_->now(), world_->current_event(), id, std::move(fact)});
  if (world_->trace().enabled()) world_->note(id, line(observations_.back().fact));
}

void MigrationCluster::say(cluster::OperatorActed act) {
  observe(cluster::kClientNode, std::move(act));
}

void MigrationCluster::take_observations(std::vector<cluster::Observation>& out) {
  out.insert(out.end(), std::make_move_iterator(observations_.begin()), std::make_move_iterator(observations_.end()));
  observations_.clear();
}

}  // namespace kraftsim::migration
