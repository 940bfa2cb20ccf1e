// One queue per connection. A queue is ordered by deadline, except that the timeout restarts when a request is sent.
#include "sim/model/kafka_engine/detail/network_client.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::external {

bool NetworkClient::submit(kraft::Time now, const WireRequest& request, bool after_sync) {
  std::deque<Pending>& queue = pending_[{.peer = request.message.to, .bootstrap = request.message.as_bootstrap}];
  queue.push_back({.request = request, .deadline = now + request_timeout_, .after_sync = after_sync});
  return queue.size() == 1;
}

void NetworkClient::synced(kraft::Time now) {
  for (auto& [connection, queue] : pending_) {
    for (Pending& pending : queue) {
      if (std::exchange(pending.after_sync, false)) pending.deadline = now + request_timeout_;
    }
  }
}

std::optional<WireRequest> NetworkClient::complete(kraft::Time now, const kraft::raft::Message& response,
                                                   std::vector<kraft::raft::Message>& sends) {
  for (const bool bootstrap : {false, true}) {
    const auto found = pending_.find({.peer = response.from, .bootstrap = bootstrap});
    if (found == pending_.end() || found->second.empty()) continue;
    std::deque<Pending>& queue = found->second;
    if (queue.front().request.message.correlation_id != response.correlation_id) continue;
    WireRequest answered = std::move(queue.front().request);
    queue.pop_front();
    if (!queue.empty()) {
      queue.front().deadline = now + request_timeout_;
      sends.push_back(queue.front().request.message);
    }
    return answered;
  }
  return std::nullopt;
}

void NetworkClient::lose(Connection connection) {
  std::deque<Pending>& queue = pending_[connection];
  for (Pending& pending : queue) failed_.push_back(std::move(pending.request));
  queue.clear();
}

void NetworkClient::expire(kraft::Time now, std::vector<Connection>& timed_out) {
  for (auto& [connection, queue] : pending_) {
    if (!queue.empty() && queue.front().deadline <= now) {
      timed_out.push_back(connection);
      lose(connection);
    }
    for (auto pending = queue.begin(); pending != queue.end();) {
      if (pending->deadline > now) {
        ++pending;
        continue;
      }
      failed_.push_back(std::move(pending->request));
      pending = queue.erase(pending);
    }
  }
}

std::optional<WireRequest> NetworkClient::take_failed() {
  if (failed_.empty()) return std::nullopt;
  WireRequest request = std::move(failed_.front());
  failed_.pop_front();
  return request;
}

kraft::Time NetworkClient::deadline() const {
  kraft::Time earliest = failed_.empty() ? kraft::kNever : kraft::Time::min();
  for (const auto& [connection, queue] : pending_) {
    for (const Pending& pending : queue) earliest = std::min(earliest, pending.deadline);
  }
  return earliest;
}

}  // namespace kraftsim::external
