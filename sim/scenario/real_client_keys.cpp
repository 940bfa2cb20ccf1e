// The names are those of Kafka 4.1 (ProducerConfig, ConsumerConfig) and of librdkafka's CONFIGURATION.md.
#include "sim/scenario/real_client_keys.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/keys/data_keys.hpp"

namespace kraftsim::scenario {
namespace real_client_keys {
namespace {

constexpr std::string_view kProducers =
    "acks batch.size buffer.memory compression.gzip.level compression.lz4.level compression.type "
    "compression.zstd.level delivery.timeout.ms enable.idempotence key.serializer linger.ms max.block.ms "
    "max.in.flight.requests.per.connection max.request.size metadata.max.idle.ms "
    "partitioner.adaptive.partitioning.enable partitioner.availability.timeout.ms partitioner.class "
    "partitioner.ignore.keys retries transaction.timeout.ms transaction.two.phase.commit.enable transactional.id "
    "value.serializer ";
constexpr std::string_view kConsumers =
    "allow.auto.create.topics auto.commit.interval.ms auto.offset.reset check.crcs client.rack default.api.timeout.ms "
    "enable.auto.commit exclude.internal.topics fetch.max.bytes fetch.max.wait.ms fetch.min.bytes group.id "
    "group.instance.id group.protocol group.remote.assignor heartbeat.interval.ms internal.leave.group.on.close "
    "internal.throw.on.fetch.stable.offset.unsupported isolation.level key.deserializer max.partition.fetch.bytes "
    "max.poll.interval.ms max.poll.records partition.assignment.strategy session.timeout.ms "
    "share.acknowledgement.mode value.deserializer ";
constexpr std::string_view kBoth =
    "bootstrap.servers client.dns.lookup client.id connections.max.idle.ms enable.metrics.push interceptor.classes "
    "metadata.max.age.ms metadata.recovery.rebootstrap.trigger.ms metadata.recovery.strategy metric.reporters "
    "metrics.num.samples metrics.recording.level metrics.sample.window.ms receive.buffer.bytes "
    "reconnect.backoff.max.ms reconnect.backoff.ms request.timeout.ms retry.backoff.max.ms retry.backoff.ms "
    "security.protocol security.providers send.buffer.bytes socket.connection.setup.timeout.max.ms "
    "socket.connection.setup.timeout.ms ";
constexpr std::string_view kLibrdkafkaProducers =
    "batch.num.messages compression.codec compression.level delivery.report.only.error enable.gapless.guarantee "
    "message.send.max.retries message.timeout.ms partitioner produce.offset.report "
    "queue.buffering.backpressure.threshold queue.buffering.max.kbytes queue.buffering.max.messages "
    "queue.buffering.max.ms queuing.strategy request.required.acks sticky.partitioning.linger.ms ";
constexpr std::string_view kLibrdkafkaConsumers =
    "auto.commit.enable consume.callback.max.messages coordinator.query.interval.ms enable.auto.offset.store "
    "enable.partition.eof fetch.error.backoff.ms fetch.message.max.bytes fetch.queue.backoff.ms fetch.wait.max.ms "
    "group.protocol.type offset.store.method offset.store.path offset.store.sync.interval.ms "
    "queued.max.messages.kbytes queued.min.messages ";
constexpr std::string_view kLibrdkafkaBoth =
    "api.version.fallback.ms api.version.request api.version.request.timeout.ms broker.address.family "
    "broker.address.ttl broker.version.fallback builtin.features debug enable.random.seed "
    "enable.sasl.oauthbearer.unsecure.jwt enable.ssl.certificate.verification https.ca.location https.ca.pem "
    "internal.termination.signal log.connection.close log.queue log.thread.name log_level max.in.flight "
    "message.copy.max.bytes message.max.bytes metadata.broker.list plugin.library.paths receive.message.max.bytes "
    "reconnect.backoff.jitter.ms socket.blocking.max.ms socket.keepalive.enable socket.max.fails socket.nagle.disable "
    "socket.receive.buffer.bytes socket.send.buffer.bytes socket.timeout.ms statistics.interval.ms topic.blacklist "
    "topic.metadata.propagation.max.ms topic.metadata.refresh.fast.cnt topic.metadata.refresh.fast.interval.ms "
    "topic.metadata.refresh.interval.ms topic.metadata.refresh.sparse ";

}  // namespace
}  // namespace real_client_keys

std::string_view usual_client_key(std::string_view name) {
  constexpr auto kAliases = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"request.required.acks", "acks"},
      {"max.in.flight", keys::kMaxInFlight.name},
      {"queue.buffering.max.ms", keys::kLinger.name},
      {"message.send.max.retries", keys::kRetries.name},
  });
  for (const auto& [alias, key] : kAliases) {
    if (alias == name) return key;
  }
  return name;
}

std::string usual_reset_policy(std::string_view value) {
  if (value == "smallest" || value == "beginning") return "earliest";
  if (value == "largest" || value == "end") return "latest";
  return std::string(value == "error" ? "none" : value);
}

std::optional<RealClientKey> find_real_client_key(std::string_view name) {
  using namespace real_client_keys;
  using enum RealClientKey::Role;
  if (name.starts_with("ssl.") || name.starts_with("sasl.")) return RealClientKey{};
  constexpr auto kLists = std::to_array<std::pair<std::string_view, RealClientKey>>({
      {kProducers, {kProducer, false}},
      {kConsumers, {kConsumer, false}},
      {kBoth, {kAny, false}},
      {kLibrdkafkaProducers, {kProducer, true}},
      {kLibrdkafkaConsumers, {kConsumer, true}},
      {kLibrdkafkaBoth, {kAny, true}},
  });
  const auto is_it = [&](const auto& word) { return !name.empty() && std::string_view(word) == name; };
  for (const auto& [names, key] : kLists) {
    if (std::ranges::any_of(std::views::split(names, ' '), is_it)) return key;
  }
  return std::nullopt;
}

}  // namespace kraftsim::scenario
