// A profile's link latencies include the time that a healthy broker takes, so only the excess of a slow one is charged.
// Requests of different connections wait for the disk independently, as they do in the request handler threads.
#include "sim/data/request_queues.hpp"

#include <algorithm>

#include "sim/cluster/write_size.hpp"
#include "sim/world/world.hpp"

namespace kraftsim::data {
namespace {

/// The logs that handling the message appends to.
std::int64_t appends_of(const Message& message) {
  if (const auto* const produce = get_if<ProduceRequest>(&message.body)) return std::ssize(produce->records);
  if (const auto* const group = get_if<GroupRequest>(&message.body)) {
    return group->api == GroupRequest::Api::kOffsetCommit ? 1 : 0;
  }
  const auto* const fetched = get_if<FetchResponse>(&message.body);
  if (fetched == nullptr) return 0;
  if (fetched->partitions.empty()) return 1;  // a probe stands for a record
  return std::ranges::count_if(fetched->partitions, [](const Fetched& each) { return !each.records.empty(); });
}

}  // namespace

RequestQueues::RequestQueues(NodeId broker, std::uint64_t seed)
    : broker_(broker), rng_(kraft::Rng::stream(seed, broker.value(), "broker.appends")) {}

bool RequestQueues::admit(const Request& request) {
  auto found = connections_.find(request.from);
  if (found == connections_.end()) {
    for (auto each = connections_.begin(); each != connections_.end();) {
      const bool is_replaced = each->first.node == request.from.node && each->first.channel == request.from.channel;
      each = is_replaced && !each->second.in_service ? connections_.erase(each) : std::next(each);
    }
    found = connections_.try_emplace(request.from).first;
  }
  Connection& connection = found->second;
  if (connection.in_service) {
    connection.waiting.push(Request(request));
    return false;
  }
  connection.in_service = request.message().id;
  return true;
}

void RequestQueues::finish(kraft::Time now, const Caller& from, std::int64_t id, bool is_connected) {
  const auto found = connections_.find(from);
  if (found == connections_.end() || found->second.in_service != id) return;
  Connection& connection = found->second;
  connection.in_service.reset();
  if (!is_connected) connection.waiting.clear();
  if (connection.waiting.empty()) return;
  due_.push_back({.at = now, .request = connection.waiting.pop()});
  connection.in_service = due_.back().request.message().id;
}

kraft::Duration RequestQueues::service_time(const world::World& world, const Request& request) {
  using cluster::kRequestCpu;
  kraft::Duration time{};
  if (const kraft::Duration slowed = world.at_its_pace(broker_, kRequestCpu); slowed > kRequestCpu) {
    const world::Stream size = request.payload->stream();
    const kraft::Duration work =
        slowed + kraft::Duration(cluster::scaled(slowed.count(), size.bytes, cluster::kBytesPerRequestCpu));
    const kraft::Duration queued = cpu_.add(world.now(), work / cluster::kRequestThreads, size.spread) - world.now();
    time = std::max(slowed - kRequestCpu, queued);
  }
  if (has_slow_appends(world)) {
    for (std::int64_t left = appends_of(request.message()); left > 0; --left) time += draw_append(world);
  }
  return time;
}

bool RequestQueues::has_slow_appends(const world::World& world) const {
  return world.disk(broker_).longest_append() >= cluster::kShortestServiceTime;
}

kraft::Duration RequestQueues::draw_append(const world::World& world) {
  return has_slow_appends(world) ? world.disk(broker_).append(rng_) : kraft::Duration{};
}

bool RequestQueues::charge(const world::World& world, const Request& request) {
  if (request.is_charged) return true;
  const kraft::Duration time = service_time(world, request);
  if (time < cluster::kShortestServiceTime) return true;
  due_.push_back({.at = world.local_now(broker_) + time, .request = request});
  due_.back().request.is_charged = true;
  return false;
}

std::optional<RequestQueues::Request> RequestQueues::take_due(kraft::Time now) {
  const auto first = std::ranges::min_element(due_, {}, &Due::at);
  if (first == due_.end() || first->at > now) return std::nullopt;
  Request request = std::move(first->request);
  due_.erase(first);
  return request;
}

kraft::Time RequestQueues::wake_at() const {
  return due_.empty() ? kraft::kNever : std::ranges::min_element(due_, {}, &Due::at)->at;
}

void RequestQueues::clear() {
  connections_.clear();
  due_.clear();
  cpu_ = {};
}

}  // namespace kraftsim::data
