// The driver's duties first, then what brokers are told.
#include "sim/model/migration/driver_host.hpp"

#include <algorithm>

#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::migration {

namespace metadata = kraft::metadata;
namespace node = kraft::node;

// ---- the driver ----

void DriverHost::start(Time now, const node::MigrationConfig& config, Duration patience, Output& out, Names& names) {
  ++starts_;
  connection_timeout_ = patience;
  connect_by_ = now + patience;
  worked_in_.clear();
  channels_.configure(zookeeper::broker_config({}).controller.request_timeout);
  session_.start(now, out.fx);
  driver_.emplace(config, self_, kraft::Rng::stream(seed_, self_.value() * 1'000LL + starts_, "migration.ids"), now);
  step(now, node::MigrationTick{}, out, names);
}

void DriverHost::end() {
  session_.end();
  driver_.reset();
  asked_.clear();
  decoding_.reset();
  channels_.clear();
  open_.clear();
  without_full_update_.clear();
  poll_at_ = connect_by_ = kraft::kNever;
}

void DriverHost::hear(Time now, node::MigrationInput&& input, Output& out, Names& names) {
  if (!driver_) return;
  step(now, std::move(input), out, names);
  settle(now, out, names);
}

void DriverHost::step(Time now, node::MigrationInput&& input, Output& out, Names& names) {
  node::MigrationEffects effects;
  driver_->step(now, std::move(input), effects);
  poll_at_ = effects.wake_at;
  for (const node::MigrationNotice& notice : effects.notices) {
    out.notices.push_back(notice);
    using enum node::MigrationState;
    const auto* changed = get_if<node::MigrationStateChanged>(&notice);
    const bool leads_anew = changed != nullptr && changed->to == kWaitForControllerQuorum;
    if (leads_anew || holds_alternative<node::ZookeeperWritten>(notice)) session_.forget_losses();
    const bool works = changed != nullptr && changed->to >= kBecomeController && changed->to < kDualWrite;
    if (works && worked_in_.insert(changed->to).second) out.compute += costs_.take(zookeeper::Service::kDriverState);
  }
  if (effects.write) out.writes.push_back(*std::move(effects.write));
  for (const node::TellBrokers& what : effects.tell) tell(what, out, names);
  channels_.flush(now, self_, out.fx);
  if (!effects.fault.empty()) {
    out.fx.observe(self_, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .error = effects.fault});
    out.fault = effects.fault;
  }
  if (effects.ask.empty()) return;
  std::vector<zookeeper::Request> requests;
  for (const metadata::ZnodeRequest& request : effects.ask) requests.push_back(names.request(request));
  asked_ = std::move(effects.ask);
  session_.ask(now, std::move(requests), out.fx);
}

/// What the session has for the driver.
void DriverHost::settle(Time now, Output& out, Names& names) {
  if (session_.is_connected()) connect_by_ = kraft::kNever;
  for (;;) {
    if (session_.take_loss()) {
      asked_.clear();
      step(now, node::ZookeeperSessionLost{}, out, names);
    } else if (const auto results = session_.take_answers()) {
      node::ZnodesAnswered answered;
      for (std::size_t i = 0; i < results->size(); ++i) {
        answered.answers.push_back(names.answer(asked_[i], (*results)[i]));
      }
      const auto to_decode = std::ranges::count_if(*results, [](const auto& r) { return r.data != nullptr; });
      out.compute += costs_.take(zookeeper::Service::kControllerAnswer, to_decode);
      const auto* last = get_if<metadata::ZnodeRead>(&asked_.back());
      const bool is_topic = last != nullptr && last->znode.kind == metadata::Znode::Kind::kPartitionState;
      if (is_topic && driver_->state() == node::MigrationState::kZkMigration) {
        out.compute += costs_.take(zookeeper::Service::kDriverTopic);
      }
      asked_.clear();
      decoding_ = std::move(answered);
      decoding_since_ = now;
    } else {
      return;
    }
  }
}

void DriverHost::receive(Time now, NodeId from, const zookeeper::Packet& packet, Output& out, Names& names) {
  if (!driver_) return;
  if (const auto* reply = get_if<zookeeper::ControllerReply>(&packet)) {
    channels_.answered(from, reply->number);
    channels_.flush(now, self_, out.fx);
  } else if (holds_alternative<zookeeper::ControlledShutdown>(packet)) {
    out.fx.respond(from, zookeeper::ControlledShutdownReply{.error = kraft::Error::kNotController});
  } else {
    session_.receive(now, packet, out.fx);
    settle(now, out, names);
  }
}

void DriverHost::connection_lost(Time now, const world::ConnectionLost& lost, Output& out, Names& names) {
  if (!driver_) return;
  if (lost.channel == cluster::channel::kSession) {
    session_.connection_lost(now, lost, out.fx);
  } else if (auto reason = channels_.connection_lost(now, lost.peer)) {
    out.fx.observe(self_, *std::move(reason));
  }
  settle(now, out, names);
}

void DriverHost::timer(Time now, Output& out, Names& names) {
  if (!driver_) return;
  channels_.flush(now, self_, out.fx);
  session_.timer(now, out.fx);
  if (connect_by_ <= now) {
    out.fx.observe(self_, zookeeper::reasons::exit_without_connection(connection_timeout_));
    out.fault = "Timed out waiting for connection to ZooKeeper";
    return;
  }
  if (auto answered = std::exchange(decoding_, {})) {
    step(now, *std::move(answered), out, names);
  } else if (poll_at_ <= now) {
    step(now, node::MigrationTick{}, out, names);
  }
  settle(now, out, names);
}

Time DriverHost::wake_at() const {
  if (!driver_) return kraft::kNever;
  return decoding_ ? decoding_since_ : std::min({poll_at_, connect_by_, session_.wake_at(), channels_.wake_at()});
}

// ---- brokers that listen to ZooKeeper's side ----

std::set<NodeId> DriverHost::listeners(const metadata::Image& image) {
  std::set<NodeId> brokers;
  for (const auto& [id, broker] : image.brokers) {
    if (broker.is_migrating && !broker.fenced) brokers.insert(id);
  }
  return brokers;
}

namespace {

using Scope = zookeeper::LeaderAndIsr::Scope;

/// Only PartitionState::active.
data::PartitionState liveness(const metadata::Image& image, const metadata::Partition& partition) {
  data::PartitionState state;
  std::ranges::copy_if(partition.replicas, std::back_inserter(state.active),
                       [&](NodeId replica) { return image.can_serve(partition, replica); });
  return state;
}

}  // namespace

/// The requests that one metadata change causes (Kafka's ControllerBrokerRequestBatch).
struct DriverHost::RequestBatch {
  std::set<NodeId> fresh;  // brokers that need the full state
  std::map<std::pair<NodeId, Scope>, zookeeper::LeaderAndIsr> leaders;
  std::map<NodeId, zookeeper::StopReplica> stops;
  zookeeper::UpdateMetadata all;
  zookeeper::UpdateMetadata some;
  data::PartitionUpdates states;  // for UpdateMetadata, which precedes the other requests
};

/// MigrationPropagator: everything to who is new among them, to the others what has changed.
void DriverHost::tell(const node::TellBrokers& what, Output& out, Names& names) {
  const metadata::Image& image = *what.image;
  const std::set<NodeId> now = listeners(image);
  for (const NodeId gone : open_) {
    if (!now.contains(gone)) channels_.close(gone);
  }
  for (const NodeId broker : now) channels_.open(broker, zookeeper::Zxid(image.brokers.find(broker)->epoch.value()));
  open_ = now;
  if (now.empty()) return;

  RequestBatch batch;
  batch.all.is_complete = true;
  for (const NodeId broker : open_) {
    if (what.before == nullptr || what.touched.brokers.contains(broker)) batch.fresh.insert(broker);
  }
  if (!batch.fresh.empty()) {
    for (const auto& [topic_id, topic] : image.topics) {
      for (const auto& [number, partition] : topic.partitions) {
        const metadata::TopicPartition id{topic_id, number};
        const bool changed = what.before == nullptr || what.touched.partitions.contains(id);
        add_partition(what, id, names.topic(topic.name), partition, changed, batch);
      }
    }
    for (const NodeId broker : batch.fresh) {
      without_full_update_.erase(broker);
      if (!batch.leaders.contains({broker, Scope::kAll})) without_full_update_.insert(broker);
    }
  } else {
    for (const metadata::TopicPartition& id : what.touched.partitions) {
      const metadata::Topic* topic = image.topics.find(id.topic_id);
      const metadata::Partition* partition = image.partition(id);
      if (partition != nullptr) add_partition(what, id, names.topic(topic->name), *partition, true, batch);
    }
  }
  if (batch.fresh.empty() && !what.touched.brokers.empty()) add_liveness_changes(what, names, batch);
  add_removed_replicas(what, batch);
  send_batch(what, std::move(batch), out);
}

void DriverHost::add_partition(const node::TellBrokers& what, const metadata::TopicPartition& id,
                               zookeeper::TopicNumber topic, const metadata::Partition& partition, bool changed,
                               RequestBatch& batch) {
  data::PartitionState state = liveness(*what.image, partition);
  state.replicas = partition.replicas;
  state.isr = partition.isr;
  state.now = {partition.leader, partition.leader_epoch};
  state.version = partition.partition_epoch.value();
  batch.states.add(zookeeper::place_of({topic, id.partition_id.value()}), state);
  ++batch.all.partitions;
  if (changed) ++batch.some.partitions;
  const metadata::Partition* const before = what.before ? what.before->partition(id) : nullptr;
  const bool new_epoch = before == nullptr ? what.before != nullptr : before->leader_epoch != partition.leader_epoch;
  for (const NodeId replica : partition.replicas) {
    const bool fresh = batch.fresh.contains(replica);
    if (!open_.contains(replica) || (!changed && !fresh)) continue;
    const bool had_it = before != nullptr && std::ranges::find(before->replicas, replica) != before->replicas.end();
    const Scope scope = fresh ? Scope::kAll : had_it ? Scope::kSome : Scope::kNew;
    zookeeper::LeaderAndIsr& request = batch.leaders[{replica, scope}];
    request.scope = scope;
    ++request.partitions;
    if (partition.leader != kraft::records::kNoLeader && (new_epoch || fresh) && what.before) {
      ++(partition.leader == replica ? request.led : request.followed);
    }
  }
}

/// Who lives is news for the leaders of its partitions. Who leads is as it was told last, even if that has changed.
void DriverHost::add_liveness_changes(const node::TellBrokers& what, Names& names, RequestBatch& batch) {
  const auto is_touched = [&](NodeId replica) { return what.touched.brokers.contains(replica); };
  for (const auto& [topic_id, topic] : what.image->topics) {
    const zookeeper::TopicNumber number = names.topic(topic.name);
    for (const auto& [index, partition] : topic.partitions) {
      if (std::ranges::none_of(partition.replicas, is_touched) || what.touched.partitions.contains({topic_id, index})) {
        continue;
      }
      batch.states.add(zookeeper::place_of({number, index.value()}), liveness(*what.image, partition));
    }
  }
}

void DriverHost::add_removed_replicas(const node::TellBrokers& what, RequestBatch& batch) {
  const metadata::Image& image = *what.image;
  const auto remove_from = [&](NodeId replica) {
    zookeeper::StopReplica& stop = batch.stops[replica];
    ++stop.partitions;
    stop.remove = true;
  };
  for (const metadata::TopicPartition& id : what.touched.partitions) {
    const metadata::Partition* const before = what.before ? what.before->partition(id) : nullptr;
    const metadata::Partition* const partition = image.partition(id);
    if (before == nullptr || partition == nullptr) continue;
    for (const NodeId replica : before->replicas) {
      if (std::ranges::find(partition->replicas, replica) == partition->replicas.end()) remove_from(replica);
    }
  }
  for (const kraft::TopicId& id : what.touched.topics) {
    const metadata::Topic* gone = what.before && !image.topics.contains(id) ? what.before->topics.find(id) : nullptr;
    if (gone == nullptr) continue;
    for (const auto& [number, partition] : gone->partitions) {
      for (const NodeId replica : partition.replicas) remove_from(replica);
    }
    batch.some.partitions += static_cast<std::int64_t>(gone->partitions.size());
  }
}

void DriverHost::send_batch(const node::TellBrokers& what, RequestBatch&& batch, Output& out) {
  batch.all.states = batch.some.states = std::make_shared<const data::PartitionUpdates>(std::move(batch.states));
  for (const NodeId broker : open_) {
    // All get what one needs who has returned: they share a request (ControllerBrokerRequestBatch).
    const bool everything = !batch.fresh.empty();
    if (everything || batch.some.partitions > 0 || !what.touched.brokers.empty()) {
      channels_.send(broker, self_, what.controller_epoch, everything ? batch.all : batch.some);
    }
    for (const Scope scope : {Scope::kSome, Scope::kNew, Scope::kAll}) {
      const auto found = batch.leaders.find({broker, scope});
      if (found == batch.leaders.end()) continue;
      out.compute += costs_.take(zookeeper::Service::kControllerReplica, found->second.partitions);
      channels_.send(broker, self_, what.controller_epoch, std::move(found->second));
    }
    if (const auto found = batch.stops.find(broker); found != batch.stops.end() && !batch.fresh.contains(broker)) {
      channels_.send(broker, self_, what.controller_epoch, found->second);
    }
  }
}

}  // namespace kraftsim::migration
