// Each input is one ReplicationEvent. The effects update the mirrors of the logs that clients use.
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/data/canary.hpp"
#include "sim/model/kafka_engine/session.hpp"
#include "sim/model/kraft/detail/replication/client_codec.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::kraft_host {
namespace kafka_replicas {
namespace {

/// Separates the correlation IDs of AlterPartition from those of the broker's other requests.
constexpr std::int64_t kFirstCorrelationId = std::int64_t{1} << 62;

external::Settings settings_of(const cluster::NodeSpec& node) {
  external::Settings settings;
  for (const keys::Declaration* key :
       {&keys::kReplicaLagTimeMax, &keys::kReplicaFetchWaitMax, &keys::kReplicaFetchBackoff,
        &keys::kReplicaSocketTimeout, &keys::kRequestTimeout, &keys::kMinInsyncReplicas, &keys::kNumReplicaFetchers,
        &keys::kLogSegmentBytes, &keys::kControllerSocketTimeout}) {
    settings.emplace_back(key->name, std::to_string(key->number(node.config)));
  }
  if (node.rack) settings.emplace_back("broker.rack", *node.rack);
  if (data::replica_config(node.config).selects_by_rack) {
    settings.emplace_back(keys::kReplicaSelectorClass.name, "org.apache.kafka.common.replica.RackAwareReplicaSelector");
  }
  return settings;
}

/// A log with gaps or falling epochs violates an invariant, so its mirror only has to stay well-formed.
void mirror(const ReplicaUpdate& update, data::PartitionLog& log) {
  log.truncate(update.kept);
  log.start_at(update.position.start);
  for (const StoredBatch& batch : update.appended) {
    if (batch.end > log.end()) log.append(std::max(batch.epoch, log.last_epoch()), batch.end - log.end());
  }
  log.commit(update.position.high_watermark);
}

}  // namespace
}  // namespace kafka_replicas

KafkaReplicas::KafkaReplicas(std::shared_ptr<external::Session> session, kraft::NodeId self, Names in_use,
                             const cluster::Workload& workload)
    : session_(std::move(session)), self_(self), in_use_(std::move(in_use)), replicas_(in_use_.size()) {
  for (const cluster::DataClients& clients : workload.data_clients) client_racks_.push_back(clients.fetch_rack);
}

// ---- the process ----

void KafkaReplicas::start(kraft::Time now, const cluster::NodeSpec& node) {
  const external::EngineLink& link = session_->link_of(self_);
  if (!link.replication_obstacle().empty()) {
    throw external::EngineError(external::EngineError::Kind::kUnavailable,
                                fmt::format("the engine kafka-full cannot run this build of Kafka {}: {}",
                                            link.build().release, link.replication_obstacle()));
  }
  if (session_->incidents().fatal_fault) return;
  process_ = std::make_unique<Process>(
      Process{.channel = external::EngineChannel(self_, std::nullopt, kraft::node::Channel::kAlterPartition),
              .next_correlation_id = kraft::CorrelationId(kafka_replicas::kFirstCorrelationId + kraft::nanos(now)),
              .config = data::replica_config(node.config),
              .led = std::vector(replicas_.size(), kraft::LeaderEpoch(-1))});
  const external::Settings settings = kafka_replicas::settings_of(node);
  const PowerLoss loss = std::exchange(power_loss_, {});
  external::FieldWriter body;
  body.string(directory_).time(loss.since).boolean(loss.is_partial).count(settings.size());
  for (const auto& [key, value] : settings) body.string(key).string(value);
  body.i16(session_->version_of(kraft::node::AlterPartitionRequest{}, self_)).count(in_use_.size());
  for (const auto& [topic, partition] : in_use_) body.string(topic).i32(partition.value());
  Effects none;
  for (const auto& effect : session_->call(external::Operation::kReplicationStart, self_, now, body)) {
    apply(now, effect, none);
  }
}

bool KafkaReplicas::open() {
  if (!process_ || std::exchange(process_->is_open, true)) return false;
  updates_.push_back({.kind = ReplicaUpdate::Kind::kOpened, .broker = self_});
  post(Opened{});
  return true;
}

void KafkaReplicas::shut_down(kraft::Time now) { stop(now, /*is_clean=*/true); }

void KafkaReplicas::stop(kraft::Time now, bool is_clean) {
  if (!process_) return;
  process_.reset();
  unsynced_until_ = is_clean ? kraft::Time::min() : now;
  for (Replica& replica : replicas_) replica.state = {};
  updates_.push_back({.kind = ReplicaUpdate::Kind::kStopped, .broker = self_});
  external::FieldWriter body;
  session_->call(external::Operation::kReplicationStop, self_, now, body.boolean(is_clean));
}

void KafkaReplicas::end(kraft::Time now, const cluster::CrashFault& how, kraft::Time written_back) {
  stop(now, /*is_clean=*/false);
  if (how.wipe) {
    directory_.clear();
    updates_.push_back({.kind = ReplicaUpdate::Kind::kWiped, .broker = self_});
  } else if (how.loses_page_cache() && unsynced_until_ > written_back) {
    power_loss_ = {.since = std::min(power_loss_.since, written_back),
                   .is_partial = how.unsynced_writes() != cluster::Unsynced::kLost};
    unsynced_until_ = kraft::Time::min();
    updates_.push_back({.kind = ReplicaUpdate::Kind::kLostWrites, .broker = self_});
  }
}

// ---- inputs ----

void KafkaReplicas::post(Input input) {
  if (process_) process_->inbox.push_back(std::move(input));
}

kraft::Time KafkaReplicas::wake_at() const {
  if (!process_) return kraft::kNever;
  return process_->inbox.empty() ? process_->wake_at : kraft::Time{};
}

void KafkaReplicas::publish(kraft::Time now, Effects& fx) {
  external::FieldWriter event = begin_event(ReplicationEvent::kPublish);
  call(now, event, fx);
}

void KafkaReplicas::receive(kraft::Time now, const data::Caller& from, const data::Message& message, Effects& fx) {
  if (holds_alternative<data::ApiVersionsRequest>(message.body)) {
    fx.answers.emplace_back(
        from, data::Message{.id = message.id, .client = message.client, .body = data::ApiVersionsResponse{}});
    return;
  }
  const auto* const kafka = get_if<data::KafkaMessage>(&message.body);
  if (kafka != nullptr && kafka->is_response) {
    return call(now, begin_event(ReplicationEvent::kPeerResponse).i32(from.node.value()).string(kafka->bytes), fx);
  }
  const std::int64_t token = ++process_->last_token;
  process_->requests.emplace(token, Request{.from = from, .message = message});
  const bool has_rack = kafka == nullptr && message.client != data::kCanaryClient;
  const std::string rack = has_rack ? client_racks_.at(static_cast<std::size_t>(message.client)) : "";
  external::FieldWriter event = request_event(token, message.body, rack);
  call(now, event, fx);
  const auto* const produce = get_if<data::ProduceRequest>(&message.body);
  if (produce != nullptr && produce->acks == cluster::Acks::kNone) process_->requests.erase(token);
}

void KafkaReplicas::connection_lost(kraft::Time now, kraft::NodeId leader, Effects& fx) {
  call(now, begin_event(ReplicationEvent::kPeerResponse).i32(leader.value()).bytes({}), fx);
}

void KafkaReplicas::tick(kraft::Time now, Effects& fx) {
  if (!process_->inbox.empty()) {
    const Input input = std::move(process_->inbox.front());
    process_->inbox.pop_front();
    handle(now, input, fx);
  } else if (process_->wake_at <= now) {
    external::FieldWriter event = begin_event(ReplicationEvent::kPoll);
    call(now, event, fx);
  }
}

void KafkaReplicas::handle(kraft::Time now, const Input& input, Effects& fx) {
  external::FieldWriter answer = begin_event(ReplicationEvent::kControllerResponse);
  if (const auto* const response = get_if<kraft::node::Rpc>(&input)) {
    if (process_->channel.receive(*response, answer)) call(now, answer, fx);
  } else if (const auto* const connection = get_if<kraft::node::Disconnected>(&input)) {
    if (process_->channel.disconnected(*connection, answer)) call(now, answer, fx);
  } else if (const auto* const seed = get_if<std::uint64_t>(&input)) {
    call(now, begin_event(ReplicationEvent::kAdminister).i64(static_cast<std::int64_t>(*seed)), fx);
  } else {
    for (std::int32_t index = 0; index < std::ssize(replicas_); ++index)
      note_leadership(data::PartitionIndex(index), fx);
  }
}

// ---- effects ----

kraft::node::Effects KafkaReplicas::take_for_controller() {
  kraft::node::Effects effects;
  if (process_) process_->channel.flush(process_->next_correlation_id, effects);
  return effects;
}

void KafkaReplicas::call(kraft::Time now, external::FieldWriter& event, Effects& fx) {
  ENSURE(runs());
  was_stepped_ = true;
  if (session_->incidents().fatal_fault) return;
  for (const auto& effect : session_->call(external::Operation::kReplicationEvent, self_, now, event)) {
    apply(now, effect, fx);
  }
}

void KafkaReplicas::apply(kraft::Time now, const external::Effect& effect, Effects& fx) {
  using external::EffectKind;
  external::FieldReader in(effect.body);
  switch (effect.kind) {
    case EffectKind::kTopicDirectory: directory_ = in.string(); return;
    case EffectKind::kReplica: return read_replica(now, in, fx);
    case EffectKind::kAppended: {
      const data::PartitionIndex partition(in.i32());
      fx.appended.emplace_back(partition, kraft::Offset(in.i64()));
      return;
    }
    case EffectKind::kClientResponse:
    case EffectKind::kPeerResponse: return read_response(in, fx);
    case EffectKind::kPeerRequest: {
      const kraft::NodeId leader(in.i32());
      data::KafkaMessage request{.bytes = in.string()};
      if (request.bytes.empty()) return fx.hang_ups.push_back(leader);
      fx.requests.emplace_back(leader, data::Message{.body = std::move(request)});
      return;
    }
    case EffectKind::kFetchProblem: return read_fetch_problem(in, fx);
    case EffectKind::kReplicationState: process_->wake_at = in.time(); return;
    default: break;
  }
  if (process_->channel.apply(now, effect)) return;
  external::protocol_error(fmt::format("unexpected effect {} of a replication event", static_cast<int>(effect.kind)));
}

void KafkaReplicas::read_replica(kraft::Time now, external::FieldReader& in, Effects& fx) {
  using kraft::Offset;
  const data::PartitionIndex index(in.i32());
  ReplicaUpdate& update =
      updates_.emplace_back(ReplicaUpdate{.kind = static_cast<ReplicaUpdate::Kind>(in.i8()),
                                          .broker = self_,
                                          .id = {.topic_id = in.uuid(), .partition_id = kraft::PartitionId(in.i32())},
                                          .name = in.string(),
                                          .position = {.leader = kraft::NodeId(in.i32()),
                                                       .epoch = kraft::LeaderEpoch(in.i32()),
                                                       .start = Offset(in.i64()),
                                                       .high_watermark = Offset(in.i64()),
                                                       .end = Offset(in.i64())},
                                          .deletable = Offset(in.i64()),
                                          .kept = Offset(in.i64()),
                                          .forgotten = kraft::NodeId(in.i32()),
                                          .ignored_high_watermark = Offset(in.i64()),
                                          .is_under_min_isr = in.boolean()});
  for (std::int32_t left = in.i32(); left > 0; --left) {
    update.appended.push_back({.base = Offset(in.i64()),
                               .end = Offset(in.i64()),
                               .epoch = kraft::LeaderEpoch(in.i32()),
                               .checksum = in.i32()});
  }
  if (update.kind == ReplicaUpdate::Kind::kChanged && !update.appended.empty()) fx.writes_records = true;
  if (index.value() < 0) return;

  Replica& replica = replicas_.at(static_cast<std::size_t>(index.value()));
  const Offset committed = replica.log.high_watermark();
  kafka_replicas::mirror(update, replica.log);
  replica.fetched_at = now;
  const data::Leadership leadership{.leader = update.position.leader, .epoch = update.position.epoch};
  if (leadership != replica.state.now) changed_.push_back(index);
  replica.state = {.now = leadership};
  for (std::int32_t left = in.i32(); left > 0; --left) replica.state.replicas.emplace_back(in.i32());
  note_leadership(index, fx);
  if (replica.log.high_watermark() > committed) advanced_.push_back(index);
}

/// A starting broker can apply metadata that name it as the leader, but no request reaches it.
void KafkaReplicas::note_leadership(data::PartitionIndex partition, Effects& fx) {
  const data::Leadership& now = replica(partition).state.now;
  kraft::LeaderEpoch& led = process_->led.at(static_cast<std::size_t>(partition.value()));
  if (now.leader != self_) {
    std::erase(fx.begun, partition);
  } else if (process_->is_open && std::exchange(led, now.epoch) != now.epoch) {
    fx.begun.push_back(partition);
    changed_.push_back(partition);
  }
}

void KafkaReplicas::read_response(external::FieldReader& in, Effects& fx) {
  const auto found = process_->requests.find(in.i64());
  if (found == process_->requests.end()) external::protocol_error("a broker's response answers no request");
  const auto& [from, request] = found->second;
  data::Message response{.id = request.id, .client = request.client};
  if (holds_alternative<data::KafkaMessage>(request.body)) {
    response.body = data::KafkaMessage{.is_response = true, .appends = in.i32(), .bytes = in.string()};
  } else {
    response.body = read_client_response(request.body, in);
  }
  const auto* const fetched = get_if<data::FetchResponse>(&response.body);
  const bool is_final = fetched == nullptr || !fetched->interim;
  fx.answers.emplace_back(from, std::move(response));
  if (is_final) process_->requests.erase(found);
}

void KafkaReplicas::read_fetch_problem(external::FieldReader& in, Effects& fx) const {
  const std::int32_t partition = in.i32();
  const kraft::NodeId peer(in.i32());
  const auto error = static_cast<kraft::Error>(in.i16());
  fx.reasons.push_back(error == kraft::Error::kNone ? data::lag_reason(process_->config, partition, peer)
                                                    : data::backoff_reason(process_->config, partition, peer, error));
}

}  // namespace kraftsim::kraft_host
