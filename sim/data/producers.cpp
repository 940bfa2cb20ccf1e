// A partition's records wait in one queue, and go all together as soon as nothing of that partition is under way.
#include "sim/data/producers.hpp"

#include <algorithm>

namespace kraftsim::data {
namespace {

/// An unavailable partition whose records have all failed is probed with an empty batch at this interval. Otherwise its
/// outage would seem to last until the next write, however distant.
constexpr Duration kProbeInterval = std::chrono::milliseconds(500);

}  // namespace

Producers::Producers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers)
    : client_(client),
      these_(these),
      config_(client_config(these.config)),
      metadata_(client, config_, brokers, static_cast<std::size_t>(these.partitions)),
      reasons_(client, these),
      partitions_(static_cast<std::size_t>(these.partitions)) {}

void Producers::created(Time now, PartitionIndex index) {
  if (index.value() < these_.partitions) at(index).expected_at = now + kDiscoveryAllowance;
}

void Producers::tick(Time now, ClientEffects& fx) {
  if (now >= next_write_) write(now);
  const bool probes = now >= next_probe_;
  if (probes) next_probe_ = now + kProbeInterval;
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    const PartitionIndex index(i);
    detect_stall(now, index, fx);
    expire(now, index, fx);
    if (probes && at(index).stands && at(index).queue.empty()) at(index).queue.push_back({now, 0});
  }
  while (const auto broker = silent(now)) {
    fx.hang_ups.emplace_back(*broker, Disconnect::kRequestTimeout);
    fail(now, *broker, Disconnect::kRequestTimeout, fx);  // with the connection go all its requests
  }
  send(now, fx);
}

/// A broker that has not answered in time.
std::optional<NodeId> Producers::silent(Time now) const {
  for (const auto& [id, request] : requests_) {
    if (request.deadline <= now) return request.broker;
  }
  return metadata_.silent(now);
}

/// A record by each of them to each partition that has ever had a leader.
void Producers::write(Time now) {
  next_write_ = now + these_.every;
  next_probe_ = now + kProbeInterval;
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    const PartitionIndex index(i);
    Partition& partition = at(index);
    if (metadata_.leadership(index).epoch < LeaderEpoch(0) && now < partition.expected_at) continue;
    partition.queue.push_back({now, these_.count});
    if (!partition.waiting_since) partition.waiting_since = now;
  }
}

void Producers::expire(Time now, PartitionIndex index, ClientEffects& fx) {
  Partition& partition = at(index);
  std::int64_t expired = 0;
  while (!partition.queue.empty() && partition.queue.front().at + config_.delivery_timeout <= now) {
    expired += partition.queue.front().records;
    partition.queue.pop_front();
    if (partition.sent > 0) --partition.sent;
  }
  if (expired == 0) return;
  reasons_.delivery_timed_out(index, fx);
  fx.facts.emplace_back(cluster::RecordsFailed{expired});
}

void Producers::detect_stall(Time now, PartitionIndex index, ClientEffects& fx) {
  Partition& partition = at(index);
  if (partition.stands || !partition.waiting_since || *partition.waiting_since + kStallThreshold > now) return;
  partition.stands = true;
  fx.facts.emplace_back(
      cluster::PartitionStands{.client = client_, .partition = index.value(), .since = *partition.waiting_since});
}

void Producers::send(Time now, ClientEffects& fx) {
  std::map<NodeId, ProduceRequest> requests;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const PartitionIndex index(static_cast<std::int32_t>(i));
    Partition& partition = partitions_[i];
    if (partition.queue.empty() || partition.in_flight) continue;
    const auto& [leader, epoch] = metadata_.leadership(index);
    if (sends_at(index) > now) {
      if (leader != kNobody) continue;
      metadata_.want();
      reasons_.leaderless(index, fx);
      continue;
    }
    std::int64_t records = 0;
    for (const Written& written : partition.queue) records += written.records;
    partition.in_flight = true;
    partition.sent = partition.queue.size();
    partition.tried = epoch;
    requests[leader].records.emplace_back(index, records);
  }
  std::map<NodeId, int> busy;  // without the requests that are sent below
  if (metadata_.is_due(now)) {
    for (const auto& [id, request] : requests_) ++busy[request.broker];
  }
  for (auto& [leader, request] : requests) send_to(now, leader, std::move(request), fx);
  if (const auto broker = metadata_.ask(now, busy)) {
    fx.requests.emplace_back(*broker, Message{.id = ++last_id_, .client = client_, .body = MetadataRequest{}});
  }
}

void Producers::send_to(Time now, NodeId leader, ProduceRequest request, ClientEffects& fx) {
  request.acks = these_.acks;
  request.timeout = config_.request_timeout;
  const std::int64_t id = ++last_id_;
  const bool reconnects = disconnected_.contains(leader);
  if (these_.acks == Acks::kNone && !reconnects) {
    for (const auto& [index, records] : request.records) {
      at(index).last_sent = id;
      dequeue_sent(at(index));
    }
  } else {
    Request& sent = requests_[id];
    sent = {.broker = leader, .deadline = now + config_.request_timeout, .partitions = {}};
    sent.partitions.reserve(request.records.size());
    for (const auto& [index, records] : request.records) sent.partitions.push_back(index);
  }
  Body body = reconnects ? Body(ApiVersionsRequest{}) : Body(std::move(request));
  fx.requests.emplace_back(leader, Message{.id = id, .client = client_, .body = std::move(body)});
}

void Producers::receive(Time now, NodeId broker, const Message& answer, ClientEffects& fx) {
  metadata_.heard_from(broker);
  disconnected_.erase(broker);
  const auto* response = get_if<ProduceResponse>(&answer.body);
  const auto request = requests_.extract(answer.id);
  if (const auto* metadata = get_if<MetadataResponse>(&answer.body)) {
    metadata_.answered(now, *metadata, fx);
  } else if (response != nullptr && these_.acks == Acks::kNone) {
    for (const Produced& result : response->partitions) {
      if (result.error != Error::kNone) reasons_.rejected(result.partition, broker, result.error, fx);
    }
    fx.hang_ups.emplace_back(broker, Disconnect::kReset);
    fail(now, broker, Disconnect::kReset, fx);
  } else if (response != nullptr && !request.empty()) {
    for (const Produced& result : response->partitions) produced(now, broker, result, fx);
  } else if (!request.empty()) {  // ApiVersions: the connection is ready
    for (const PartitionIndex index : request.mapped().partitions) at(index).in_flight = false;
  }
  send(now, fx);
}

void Producers::produced(Time now, NodeId broker, const Produced& result, ClientEffects& fx) {
  Partition& partition = at(result.partition);
  if (result.error != Error::kNone) {
    reasons_.rejected(result.partition, broker, result.error, fx);
    metadata_.take_hint(result.partition, result.error, result.now);
    return retry(now, result.partition, /*was_sent=*/true, fx);
  }
  fx.acknowledged.push_back({.partition = result.partition,
                             .epoch = result.now.epoch,
                             .from = result.from,
                             .records = sent_records(partition),
                             .acks = these_.acks});
  dequeue_sent(partition);
  succeeded(now, result.partition, fx);
}

void Producers::appended(Time now, std::int64_t request, PartitionIndex index, ClientEffects& fx) {
  if (request < at(index).last_appended) return;  // a later request overtook it
  at(index).last_appended = request;
  succeeded(now, index, fx);
}

std::int64_t Producers::sent_records(const Partition& partition) {
  std::int64_t records = 0;
  for (std::size_t i = 0; i < partition.sent; ++i) records += partition.queue[i].records;
  return records;
}

void Producers::dequeue_sent(Partition& partition) {
  partition.queue.erase(partition.queue.begin(), partition.queue.begin() + static_cast<std::ptrdiff_t>(partition.sent));
  partition.in_flight = false;
  partition.failures = 0;
  partition.retries = 0;
}

void Producers::succeeded(Time now, PartitionIndex index, ClientEffects& fx) {
  Partition& partition = at(index);
  reasons_.recovered(index);
  const Time since = partition.waiting_since.value_or(now);
  if (std::exchange(partition.stands, false) || now - since >= kStallThreshold) {
    fx.facts.emplace_back(cluster::PartitionFlows{.client = client_, .partition = index.value(), .since = since});
  }
  if (partition.last_appended < partition.last_sent) {
    partition.waiting_since = now;  // the backlog of one outage must not count as an outage per request
  } else {
    partition.waiting_since = partition.queue.empty() ? std::nullopt : std::optional(partition.queue.front().at);
  }
}

void Producers::retry(Time now, PartitionIndex index, bool was_sent, ClientEffects& fx) {
  Partition& partition = at(index);
  if (was_sent && these_.acks != Acks::kNone && partition.retries++ >= config_.retries) {
    if (const std::int64_t records = sent_records(partition); records > 0) {
      reasons_.retries_exhausted(index, fx);
      fx.facts.emplace_back(cluster::RecordsFailed{records});
    }
    dequeue_sent(partition);
  }
  partition.in_flight = false;
  partition.retry_at = now + config_.backoff(partition.failures++);
  if (sends_at(index) > now) metadata_.want();
}

/// Never, as long as nobody leads the partition.
Time Producers::sends_at(PartitionIndex index) const {
  const Partition& partition = partitions_[static_cast<std::size_t>(index.value())];
  const auto& [leader, epoch] = metadata_.leadership(index);
  if (leader == kNobody) return kraft::kNever;
  return config_.leader_discovery && epoch > partition.tried ? Time{} : partition.retry_at;
}

void Producers::connection_lost(Time now, NodeId broker, Disconnect why, ClientEffects& fx) {
  fail(now, broker, why, fx);
  send(now, fx);
}

void Producers::fail(Time now, NodeId broker, Disconnect why, ClientEffects& fx) {
  metadata_.failed(now, broker, why, fx);
  if (these_.acks == Acks::kNone) disconnected_.insert(broker);
  for (auto it = requests_.begin(); it != requests_.end();) {
    if (it->second.broker != broker) {
      ++it;
      continue;
    }
    reasons_.disconnected(it->second.partitions, broker, why, fx);
    const bool was_sent = why == Disconnect::kReset || why == Disconnect::kRequestTimeout;
    for (const PartitionIndex partition : it->second.partitions) retry(now, partition, was_sent, fx);
    it = requests_.erase(it);
  }
}

Time Producers::wake_at() const {
  Time wake = std::min(next_write_, metadata_.wake_at());
  for (const auto& [id, request] : requests_) wake = std::min(wake, request.deadline);
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const Partition& partition = partitions_[i];
    if (!partition.waiting_since) continue;
    wake = std::min(wake, partition.stands ? next_probe_ : *partition.waiting_since + kStallThreshold);
    if (partition.queue.empty()) continue;
    wake = std::min(wake, partition.queue.front().at + config_.delivery_timeout);
    if (!partition.in_flight) wake = std::min(wake, sends_at(PartitionIndex(static_cast<std::int32_t>(i))));
  }
  return wake;
}

}  // namespace kraftsim::data
