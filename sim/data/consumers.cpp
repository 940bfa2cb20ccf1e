// A consumer always has a request under way at each broker that leads something for it, and the broker answers when
// there is something to read, or after fetch.max.wait.ms.
#include "sim/data/consumers.hpp"

#include <algorithm>

namespace kraftsim::data {
namespace {

/// The leader of an available partition responds at least this often, with interim responses if the fetch waits longer.
constexpr Duration kResponseInterval = std::chrono::milliseconds(500);
constexpr Duration kLook = std::chrono::milliseconds(100);  // how often it is seen whether a partition stands

}  // namespace

Consumers::Consumers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers)
    : client_(client),
      config_(client_config(these.config)),
      metadata_(client, config_, brokers, static_cast<std::size_t>(these.partitions)),
      reasons_(client, these),
      partitions_(static_cast<std::size_t>(these.partitions)) {}

void Consumers::created(Time now, PartitionIndex index) {
  const auto i = static_cast<std::size_t>(index.value());
  if (i < partitions_.size()) partitions_[i].expected_at = now + kDiscoveryAllowance;
}

void Consumers::tick(Time now, ClientEffects& fx) {
  while (const auto broker = silent(now)) {
    fx.hang_ups.emplace_back(*broker, Disconnect::kRequestTimeout);
    fail(now, *broker, Disconnect::kRequestTimeout, fx);
  }
  if (now >= next_look_) {
    next_look_ = now + kLook;
    detect_stalls(now, fx);
  }
  fetch(now, fx);
}

void Consumers::detect_stalls(Time now, ClientEffects& fx) {
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    Partition& partition = partitions_[i];
    if (!partition.known && partition.expected_at <= now) {
      partition.known = true;
      partition.fine_at = now;
    }
    if (!partition.known || partition.stands || partition.fine_at + kResponseInterval + kStallThreshold > now) continue;
    partition.stands = true;
    fx.facts.emplace_back(cluster::PartitionStands{
        .client = client_, .partition = static_cast<std::int32_t>(i), .since = partition.fine_at + partition.pace});
  }
}

/// A broker that has not answered in time.
std::optional<NodeId> Consumers::silent(Time now) const {
  for (const auto& [broker, request] : requests_) {
    if (request.deadline <= now) return broker;
  }
  return metadata_.silent(now);
}

void Consumers::fetch(Time now, ClientEffects& fx) {
  std::map<NodeId, FetchRequest> wanted;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const PartitionIndex index(static_cast<std::int32_t>(i));
    const Leadership& leadership = metadata_.leadership(index);
    if (leadership.leader == kNobody) {
      metadata_.want();
      if (partitions_[i].known) reasons_.leaderless(index, fx);
    } else if (!requests_.contains(leadership.leader) && partitions_[i].retry_at <= now) {
      wanted[leadership.leader].partitions.push_back(
          {.partition = index, .leader_epoch = leadership.epoch, .offset = partitions_[i].position});
    }
  }
  for (auto& [leader, request] : wanted) {
    const std::int64_t id = ++last_id_;
    Request& sent = requests_[leader];
    sent = {.id = id, .deadline = now + config_.request_timeout};
    sent.partitions.reserve(request.partitions.size());
    sent.offsets.reserve(request.partitions.size());
    for (const FetchFrom& from : request.partitions) {
      sent.partitions.push_back(from.partition);
      sent.offsets.push_back(from.offset);
    }
    request.max_wait = config_.fetch_max_wait;
    if (request.max_wait > kStartupFetchWait && !std::ranges::all_of(partitions_, &Partition::known)) {
      request.max_wait = kStartupFetchWait;
    }
    if (request.max_wait > std::min(kResponseInterval, config_.request_timeout / 2)) {
      request.interim_every = kResponseInterval / 2;
    }
    fx.requests.emplace_back(leader, Message{.id = id, .client = client_, .body = std::move(request)});
  }
  if (!metadata_.is_due(now)) return;
  std::map<NodeId, int> busy;
  for (const auto& [broker, request] : requests_) busy[broker] = 1;
  if (const auto broker = metadata_.ask(now, busy)) {
    fx.requests.emplace_back(*broker, Message{.id = ++last_id_, .client = client_, .body = MetadataRequest{}});
  }
}

void Consumers::receive(Time now, NodeId broker, const Message& answer, ClientEffects& fx) {
  metadata_.heard_from(broker);
  if (const auto* metadata = get_if<MetadataResponse>(&answer.body)) {
    metadata_.answered(now, *metadata, fx);
  } else if (const auto asked = requests_.find(broker); asked != requests_.end() && asked->second.id == answer.id) {
    const auto& response = get<FetchResponse>(answer.body);
    for (std::size_t i = 0; i < response.partitions.size(); ++i) {
      const Fetched& result = response.partitions[i];
      // FetchCollector discards a stale fetch: the consumer has read on from a later leader meanwhile.
      const Offset position = partitions_[static_cast<std::size_t>(result.partition.value())].position;
      if (result.error != Error::kNone || position == asked->second.offsets[i]) fetched(now, broker, result, fx);
    }
    if (response.interim) return;
    requests_.erase(asked);
  }
  fetch(now, fx);
}

void Consumers::fetched(Time now, NodeId broker, const Fetched& result, ClientEffects& fx) {
  Partition& partition = partitions_[static_cast<std::size_t>(result.partition.value())];
  if (result.error != Error::kNone) {
    reasons_.rejected(result.partition, broker, result.error, fx);
    const bool news = metadata_.take_hint(result.partition, result.error, result.now);
    partition.retry_at = news ? now : now + config_.backoff(0);
    if (!news) metadata_.want();
    return;
  }
  for (const Run& run : result.records) {
    fx.read.push_back({.partition = result.partition,
                       .epoch = run.epoch,
                       .from = partition.position,
                       .records = run.records,
                       .acks = Acks::kAll});
    partition.position += run.records;
  }
  if (result.diverging) partition.position = result.diverging->end;
  if (result.records.empty() && result.holds_back) {
    if (result.under_min_isr) reasons_.under_min_isr(result.partition, broker, fx);
    return;
  }
  reasons_.recovered(result.partition);
  if (partition.stands) {
    partition.stands = false;
    fx.facts.emplace_back(cluster::PartitionFlows{
        .client = client_, .partition = result.partition.value(), .since = partition.fine_at + partition.pace});
  } else if (partition.known) {
    partition.pace = std::clamp(now - partition.fine_at, partition.pace * 7 / 8, kResponseInterval);
  }
  partition.known = true;
  partition.fine_at = now;
}

void Consumers::connection_lost(Time now, NodeId broker, Disconnect why, ClientEffects& fx) {
  fail(now, broker, why, fx);
  fetch(now, fx);
}

void Consumers::fail(Time now, NodeId broker, Disconnect why, ClientEffects& fx) {
  metadata_.failed(now, broker, why, fx);
  const auto request = requests_.extract(broker);
  if (request.empty()) return;
  reasons_.disconnected(request.mapped().partitions, broker, why, fx);
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const PartitionIndex index(static_cast<std::int32_t>(i));
    if (metadata_.leadership(index).leader != broker) continue;
    partitions_[i].retry_at = now + config_.backoff(0);
  }
}

Time Consumers::wake_at() const {
  Time wake = std::min(next_look_, metadata_.wake_at());
  for (const auto& [broker, request] : requests_) wake = std::min(wake, request.deadline);
  return wake;
}

}  // namespace kraftsim::data
