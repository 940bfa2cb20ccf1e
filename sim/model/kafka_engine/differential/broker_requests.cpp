// Generates the requests that brokers and controllers send.
#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"

namespace kraft::differential {
namespace {

using IsrChange = AlterPartitionRequest::TopicData::PartitionData;

IsrChange isr_change(Choices& choose, const ChosenPartition& chosen) {
  IsrChange change{.partition_index = chosen.id.partition_id};
  if (chosen.state == nullptr) return change;
  const Partition& partition = *chosen.state;
  change.leader_epoch = partition.leader_epoch + (choose.percent(6) ? choose.number(-1, 1) : 0);
  change.partition_epoch = partition.partition_epoch + (choose.percent(6) ? choose.number(-1, 1) : 0);
  change.leader_recovery_state = choose.percent(partition.is_recovering ? 40 : 3) ? kRecovering : kRecovered;
  const auto add = [&](NodeId id) {
    change.new_isr_with_epochs.push_back({id, choose.percent(20) ? BrokerEpoch(-1) : choose.epoch_of(id)});
  };
  const bool shrinks = choose.percent(35);
  for (const NodeId id : partition.isr) {
    const bool follows = id != partition.leader;
    if (!choose.percent(shrinks && follows ? 60 : 2)) add(id);
  }
  for (const NodeId id : partition.replicas) {
    if (!shrinks && !contains(partition.isr, id) && choose.percent(choose.image().is_active(id) ? 80 : 15)) add(id);
  }
  if (choose.percent(3)) add(choose.broker());
  return change;
}

}  // namespace

Body registration_of(Choices& choose, NodeId broker) {
  BrokerRegistrationRequest request{.broker_id = broker, .incarnation_id = choose.uuid()};
  if (choose.percent(60)) request.rack = choose.word({"r1", "r2", "r3"});
  const int directories = choose.percent(50) ? 1 : choose.number(2, 3);
  for (int i = 1; i <= directories; ++i) request.log_dirs.push_back(log_directory(broker, i));
  return request;
}

Body register_broker(Choices& choose) {
  NodeId broker = choose.generated_broker();
  // A running broker is rejected, so prefer another.
  for (int i = 0; i < 2 && choose.image().is_active(broker); ++i) broker = choose.generated_broker();
  auto request = get<BrokerRegistrationRequest>(registration_of(choose, broker));
  const metadata::Broker* known = choose.image().brokers.find(broker);
  if (known != nullptr && choose.percent(15)) request.incarnation_id = known->incarnation_id;
  if (choose.percent(50)) request.previous_broker_epoch = choose.epoch_of(broker);
  if (choose.percent(6)) request.log_dirs.push_back(choose.directory_of(choose.broker()));
  request.is_migrating_zk_broker = choose.percent(2);
  return request;
}

BrokerHeartbeatRequest plain_heartbeat(const Image& image, NodeId broker) {
  return {.broker_id = broker,
          .broker_epoch = image.brokers.find(broker)->epoch,
          .current_metadata_offset = image.last_offset()};
}

Body heartbeat(Choices& choose) {
  const Image& image = choose.image();
  const NodeId id = choose.broker();
  const metadata::Broker* broker = image.brokers.find(id);
  BrokerHeartbeatRequest request{
      .broker_id = id, .broker_epoch = choose.epoch_of(id), .current_metadata_offset = image.last_offset()};
  if (broker == nullptr) return request;
  if (choose.percent(15)) request.current_metadata_offset = broker->registered_at - choose.number(0, 1);
  request.want_fence = choose.percent(12);
  request.want_shut_down = choose.percent(broker->in_controlled_shutdown ? 85 : 12);
  if (choose.percent(5)) request.offline_log_dirs.push_back(choose.directory_of(id));
  return request;
}

Body unregister_broker(Choices& choose) { return UnregisterBrokerRequest{.broker_id = choose.broker()}; }

Body alter_partition(Choices& choose) {
  const ChosenPartition first = choose.partition();
  const bool from_leader = first.state != nullptr && first.state->leader != kNoLeader && !choose.percent(4);
  const NodeId broker = from_leader ? first.state->leader : choose.broker();
  AlterPartitionRequest request{.broker_id = broker, .broker_epoch = choose.epoch_of(broker)};
  request.topics.push_back({first.id.topic_id, {isr_change(choose, first)}});
  const ChosenPartition second = choose.partition();
  if (second.id != first.id && choose.percent(25)) {
    request.topics.push_back({second.id.topic_id, {isr_change(choose, second)}});
  }
  return request;
}

Body assign_replicas_to_dirs(Choices& choose) {
  const ChosenPartition chosen = choose.partition();
  NodeId broker = choose.broker();
  if (chosen.state != nullptr && choose.percent(90)) {
    broker = choose.among(std::vector(chosen.state->replicas.begin(), chosen.state->replicas.end()));
  }
  AssignReplicasToDirsRequest request{.broker_id = broker, .broker_epoch = choose.epoch_of(broker)};
  request.directories.push_back({choose.directory_of(broker), {{chosen.id.topic_id, {{chosen.id.partition_id}}}}});
  const ChosenPartition second = choose.partition();
  if (second.id != chosen.id && choose.percent(25)) {
    request.directories.push_back({choose.directory_of(broker), {{second.id.topic_id, {{second.id.partition_id}}}}});
  }
  return request;
}

Body allocate_producer_ids(Choices& choose) {
  const NodeId broker = choose.broker();
  return AllocateProducerIdsRequest{.broker_id = broker, .broker_epoch = choose.epoch_of(broker)};
}

Body register_controller(Choices& choose) {
  const NodeId id(kControllerId.value() + choose.number(0, 1));
  const metadata::Controller* known = choose.image().controllers.find(id);
  const bool repeats = known != nullptr && choose.percent(30);
  ControllerRegistrationRequest request{.controller_id = id,
                                        .incarnation_id = repeats ? known->incarnation_id : choose.uuid()};
  request.features.push_back({"metadata.version", metadata::kOldestMetadataVersion, metadata::kNewestMetadataVersion});
  for (const metadata::Feature& feature : metadata::features()) {
    request.features.push_back({std::string(feature.name), 0, feature.highest()});
  }
  return request;
}

}  // namespace kraft::differential
