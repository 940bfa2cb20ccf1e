// A partition's records wait in one queue, and go all together as soon as nothing of that partition is under way.
#include "sim/data/producers.hpp"

#include <algorithm>

namespace kraftsim::data {
namespace {

/// An unavailable partition whose records have all failed is probed with an empty batch at this interval. Otherwise its
/// outage would seem to last until the next write, however distant.
constexpr Duration kProbeInterval = std::chrono::milliseconds(500);

}  // namespace

Producers::Producers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers,
                     std::uint64_t seed)
    : client_(client),
      these_(these),
      config_(client_config(these)),
      connections_(client, config_, seed),
      metadata_(client, config_, brokers, static_cast<std::size_t>(these.partitions)),
      reasons_(client, these),
      buffer_(config_.buffer, these),
      partitions_(static_cast<std::size_t>(these.partitions)) {}

void Producers::created(Time now, PartitionIndex index) {
  if (index.value() < these_.partitions) at(index).expected_at = now + kDiscoveryAllowance;
}

void Producers::tick(ClientStep& step) {
  const Time now = step.now;
  bool wakes_sender = now >= next_write_ && write(step);
  const bool probes = now >= next_probe_;
  if (probes) next_probe_ = now + kProbeInterval;
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    const PartitionIndex index(i);
    detect_stall(step, index);
    wakes_sender = expire(step, index) || wakes_sender;
    if (probes && !blocked_since_ && at(index).stands && at(index).queue.empty()) at(index).queue.push_back({now, 0});
  }
  if (wakes_sender || now >= timeouts_checked_at()) check_timeouts(step);
  send(step);
}

/// The Java sender notices an overdue request only when it wakes up: for a record, a response, or after a whole
/// request.timeout.ms (NetworkClient.poll). An application that is blocked no longer wakes it.
Time Producers::timeouts_checked_at() const {
  const Time deadline = connections_.next_deadline();
  return config_.is_java() ? std::max(deadline, last_woken_ + config_.response_timeout) : deadline;
}

void Producers::check_timeouts(ClientStep& step) {
  last_woken_ = step.now;
  while (const auto endpoint = connections_.overdue(step)) {
    connections_.close(step, *endpoint);
    fail(step, endpoint->broker, Disconnect::kRequestTimeout);  // with the connection go all its requests
  }
}

/// A record by each of them to each partition that has ever had a leader. False if the buffer is full.
bool Producers::write(ClientStep& step) {
  const Time now = step.now;
  next_write_ = now + these_.every;
  next_probe_ = now + kProbeInterval;
  if (buffer_.is_full()) {
    block(step);
    return false;
  }
  blocked_since_.reset();
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    const PartitionIndex index(i);
    Partition& partition = at(index);
    if (metadata_.leadership(index).epoch < LeaderEpoch(0) && now < partition.expected_at) continue;
    partition.queue.push_back({now, these_.count});
    buffer_.add();
    if (!partition.waiting_since) partition.waiting_since = now;
  }
  return true;
}

/// The application waits in send(), so it writes to no partition.
void Producers::block(ClientStep& step) {
  blocked_since_ = blocked_since_.value_or(step.now);
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    Partition& partition = at(PartitionIndex(i));
    if (!partition.queue.empty() || (!partition.waiting_since && step.now < partition.expected_at)) continue;
    partition.waiting_since = partition.waiting_since.value_or(step.now);
    reasons_.buffer_full(PartitionIndex(i), buffer_.key(), step.fx);
  }
  if (!config_.buffer.max_block) return;
  const std::int64_t timeouts = (step.now - *blocked_since_) / *config_.buffer.max_block;
  *blocked_since_ += timeouts * *config_.buffer.max_block;
  fail_records(step, timeouts * these_.count);
}

void Producers::fail_records(ClientStep& step, std::int64_t records) const {
  if (records > 0) step.fx.facts.emplace_back(cluster::RecordsFailed{.records = records, .client = client_});
}

/// Returns whether any record has expired.
bool Producers::expire(ClientStep& step, PartitionIndex index) {
  Partition& partition = at(index);
  std::int64_t expired = 0;
  while (!partition.queue.empty() && partition.queue.front().at + config_.delivery_timeout <= step.now) {
    expired += dequeue(partition);
  }
  if (expired == 0) return false;
  reasons_.delivery_timed_out(index, step.fx);
  fail_records(step, expired);
  return true;
}

void Producers::detect_stall(ClientStep& step, PartitionIndex index) {
  Partition& partition = at(index);
  if (partition.stands || !partition.waiting_since || *partition.waiting_since + kStallThreshold > step.now) return;
  partition.stands = true;
  step.fx.facts.emplace_back(
      cluster::PartitionStands{.client = client_, .partition = index.value(), .since = *partition.waiting_since});
}

void Producers::send(ClientStep& step) {
  metadata_.refresh(step, connections_);  // before the requests below count as load, as in NetworkClient.poll
  std::map<NodeId, ProduceRequest> requests;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const PartitionIndex index(static_cast<std::int32_t>(i));
    Partition& partition = partitions_[i];
    if (partition.queue.empty() || partition.in_flight) continue;
    const auto& [leader, epoch] = metadata_.leadership(index);
    if (sends_at(index) > step.now) {
      if (leader != kNobody) continue;
      metadata_.want();
      reasons_.leaderless(index, step.fx);
      continue;
    }
    if (!connections_.connect(step, {leader})) {
      metadata_.leader_unreachable(step.now);
      continue;
    }
    std::int64_t records = 0;
    for (const Written& written : partition.queue) records += written.records;
    partition.in_flight = true;
    partition.sent = partition.queue.size();
    partition.tried = epoch;
    if (std::exchange(partition.sent_to, leader) != leader) partition.pipelined_since.reset();
    requests[leader].records.emplace_back(index, records);
  }
  for (auto& [leader, request] : requests) send_to(step, leader, std::move(request));
}

void Producers::send_to(ClientStep& step, NodeId leader, ProduceRequest request) {
  request.acks = these_.acks;
  request.timeout = config_.ack_timeout;
  Request sent{.broker = leader};
  sent.partitions.reserve(request.records.size());
  Time deadline = step.now + config_.response_timeout;
  for (const auto& [index, records] : request.records) {
    sent.partitions.push_back(index);
    if (config_.is_java()) continue;
    Partition& partition = at(index);
    partition.pipelined_since = partition.pipelined_since.value_or(step.now);
    // rd_kafka_ProduceRequest also limits the wait to the remaining time of the first record.
    deadline = std::min({deadline, *partition.pipelined_since + config_.response_timeout,
                         partition.queue.front().at + config_.delivery_timeout});
  }
  if (these_.acks != Acks::kNone) {
    requests_[connections_.send(step, {leader}, std::move(request), deadline)] = std::move(sent);
    return;
  }
  const std::int64_t id = connections_.send(step, {leader}, std::move(request), std::nullopt);
  for (const PartitionIndex index : sent.partitions) {
    at(index).last_sent = id;
    release_sent(step, at(index));
  }
}

void Producers::receive(ClientStep& step, Endpoint from, const Message& answer) {
  const NodeId broker = from.broker;
  metadata_.heard_from(broker);
  connections_.received(from, answer);
  const auto* response = get_if<ProduceResponse>(&answer.body);
  const auto request = requests_.extract(answer.id);
  if (const auto* metadata = get_if<MetadataResponse>(&answer.body)) {
    metadata_.answered(step, broker, *metadata);
    if (!config_.is_java()) follow_leaders();
  } else if (response != nullptr && these_.acks == Acks::kNone) {
    for (const Produced& result : response->partitions) {
      if (result.error != Error::kNone) reasons_.rejected(result.partition, broker, result.error, step.fx);
    }
    connections_.close(step, from);
    fail(step, broker, Disconnect::kReset);
  } else if (response != nullptr && !request.empty()) {
    const std::vector<PartitionIndex>& awaited = request.mapped().partitions;
    for (const Produced& result : response->partitions) {
      if (std::ranges::binary_search(awaited, result.partition)) produced(step, broker, result);
    }
  }
  check_timeouts(step);
  send(step);
}

/// librdkafka is not idempotent by default, so it sends to a new leader without waiting for the previous one.
void Producers::follow_leaders() {
  for (auto& [id, request] : requests_) {
    const NodeId broker = request.broker;
    std::erase_if(request.partitions, [&](PartitionIndex index) {
      const NodeId leader = metadata_.leadership(index).leader;
      if (leader == broker || leader == kNobody) return false;
      at(index).in_flight = false;
      return true;
    });
  }
}

void Producers::produced(ClientStep& step, NodeId broker, const Produced& result) {
  Partition& partition = at(result.partition);
  if (result.error != Error::kRequestTimedOut || partition.queue.size() == partition.sent) {
    partition.pipelined_since.reset();
  }
  if (result.error != Error::kNone) {
    reasons_.rejected(result.partition, broker, result.error, step.fx);
    metadata_.take_hint(result.partition, result.error, result.now);
    // rd_kafka_handle_Produce_error retries these errors without a refresh.
    const bool names_no_other_leader = result.error == Error::kRequestTimedOut ||
                                       result.error == Error::kNotEnoughReplicas ||
                                       result.error == Error::kNotEnoughReplicasAfterAppend;
    if (config_.is_java() || !names_no_other_leader) metadata_.want();
    return retry(step, result.partition);
  }
  step.fx.acknowledged.push_back({.partition = result.partition,
                                  .epoch = result.now.epoch,
                                  .from = result.from,
                                  .records = sent_records(partition),
                                  .acks = these_.acks});
  release_sent(step, partition);
  succeeded(step, result.partition);
}

void Producers::appended(ClientStep& step, std::int64_t request, PartitionIndex index) {
  if (request < at(index).last_appended) return;  // a later request overtook it
  at(index).last_appended = request;
  succeeded(step, index);
}

std::int64_t Producers::sent_records(const Partition& partition) {
  std::int64_t records = 0;
  for (std::size_t i = 0; i < partition.sent; ++i) records += partition.queue[i].records;
  return records;
}

std::int64_t Producers::dequeue(Partition& partition) {
  const std::int64_t records = partition.queue.front().records;
  partition.queue.pop_front();
  if (partition.sent > 0) --partition.sent;
  if (records > 0) buffer_.remove();  // a probe takes no space
  return records;
}

void Producers::dequeue_sent(Partition& partition) {
  while (partition.sent > 0) dequeue(partition);
  partition.in_flight = false;
  partition.failures = 0;
  partition.retries = 0;
}

void Producers::release_sent(ClientStep& step, Partition& partition) {
  for (std::size_t i = 0; i < partition.sent; ++i) {
    if (!buffer_.limits_rate(step.now - partition.queue[i].at)) continue;
    step.fx.facts.emplace_back(cluster::BufferLimitsRate{.client = client_, .key = buffer_.key()});
  }
  dequeue_sent(partition);
}

void Producers::succeeded(ClientStep& step, PartitionIndex index) {
  const Time now = step.now;
  Partition& partition = at(index);
  reasons_.recovered(index);
  const Time since = partition.waiting_since.value_or(now);
  if (std::exchange(partition.stands, false) || now - since >= kStallThreshold) {
    step.fx.facts.emplace_back(cluster::PartitionFlows{.client = client_, .partition = index.value(), .since = since});
  }
  // The backlog of one outage must not count as an outage per request.
  const bool has_backlog = partition.last_appended < partition.last_sent || !partition.queue.empty();
  partition.waiting_since = has_backlog ? std::optional(now) : std::nullopt;
}

/// The request with the partition's records has failed.
void Producers::retry(ClientStep& step, PartitionIndex index) {
  Partition& partition = at(index);
  if (partition.retries++ >= config_.retries) {
    if (sent_records(partition) > 0) reasons_.retries_exhausted(index, step.fx);
    fail_records(step, sent_records(partition));
    dequeue_sent(partition);
  }
  partition.in_flight = false;
  partition.retry_at = step.now + config_.backoff(partition.failures++);
}

/// Never, as long as nobody leads the partition.
Time Producers::sends_at(PartitionIndex index) const {
  const Partition& partition = partitions_[static_cast<std::size_t>(index.value())];
  const auto& [leader, epoch] = metadata_.leadership(index);
  if (leader == kNobody) return kraft::kNever;
  return config_.leader_discovery && epoch > partition.tried ? Time{} : partition.retry_at;
}

void Producers::connection_lost(ClientStep& step, Endpoint endpoint, Disconnect why) {
  connections_.lost(endpoint);
  fail(step, endpoint.broker, why);
  check_timeouts(step);
  send(step);
}

void Producers::fail(ClientStep& step, NodeId broker, Disconnect why) {
  metadata_.failed(step, broker, why);
  std::vector<PartitionIndex> affected;
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    const PartitionIndex index(i);
    Partition& partition = at(index);
    if (partition.sent_to == broker) partition.pipelined_since.reset();
    const NodeId awaited = partition.in_flight ? partition.sent_to : metadata_.leadership(index).leader;
    if (awaited == broker && (partition.in_flight || !partition.queue.empty())) affected.push_back(index);
  }
  if (!affected.empty()) reasons_.disconnected(affected, broker, why, step.fx);
  for (const PartitionIndex index : affected) {
    if (at(index).in_flight) retry(step, index);
  }
  std::erase_if(requests_, [&](const auto& request) { return request.second.broker == broker; });
}

void Producers::crashed(ClientStep& step) {
  for (std::int32_t i = 0; i < these_.partitions; ++i) {
    Partition& partition = at(PartitionIndex(i));
    partition.sent = partition.queue.size();
    fail_records(step, sent_records(partition));
    dequeue_sent(partition);
    partition.pipelined_since.reset();
    partition.waiting_since = partition.waiting_since.value_or(step.now);
    if (std::exchange(partition.stands, true)) continue;
    step.fx.facts.emplace_back(
        cluster::PartitionStands{.client = client_, .partition = i, .since = *partition.waiting_since});
  }
  requests_.clear();
  connections_.clear();
  metadata_.restart();
  blocked_since_.reset();
}

Time Producers::wake_at() const {
  Time wake = std::min({next_write_, metadata_.wake_at(), timeouts_checked_at()});
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const Partition& partition = partitions_[i];
    if (!partition.waiting_since) continue;
    wake = std::min(wake, partition.stands ? next_probe_ : *partition.waiting_since + kStallThreshold);
    if (partition.queue.empty()) continue;
    wake = std::min(wake, partition.queue.front().at + config_.delivery_timeout);
    const PartitionIndex index(static_cast<std::int32_t>(i));
    if (partition.in_flight || connections_.is_connecting({metadata_.leadership(index).leader})) continue;
    wake = std::min(wake, sends_at(index));
  }
  return wake;
}

}  // namespace kraftsim::data
