// Clients are numbered without gaps, so that a light load always uses client 0.
#include "sim/model/host/admin_callers.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::cluster {

std::uint32_t AdminCallers::begin(std::uint64_t call, kraft::Time now) {
  ENSURE(!is_full(), "a call needs an idle client");
  const std::uint32_t client = clients_ > 0 ? take_idle_client() : next_in_turn(now);
  open_.emplace(call, Open{.client = client, .began = now});
  return client;
}

void AdminCallers::end(std::uint64_t call, kraft::Time now) {
  const auto open = open_.find(call);
  if (open == open_.end()) return;
  last_latency_ = now - open->second.began;
  if (clients_ > 0) idle_.insert(open->second.client);
  open_.erase(open);
}

std::uint32_t AdminCallers::take_idle_client() {
  return idle_.empty() ? static_cast<std::uint32_t>(open_.size()) : idle_.extract(idle_.begin()).value();
}

std::uint32_t AdminCallers::next_in_turn(kraft::Time now) {
  const kraft::Duration interval = std::max(now - std::exchange(last_call_, now), kraft::Duration(1));
  const std::int64_t needed = 1 + last_latency_ / interval;
  last_client_ = last_client_ + 1 < needed ? last_client_ + 1 : 0;
  return last_client_;
}

}  // namespace kraftsim::cluster
