// AdminCallers: which admin client of one workload entry makes each call. It does not know about brokers.
//
// A fixed number of clients have one call in flight each. Otherwise the entry has one client, which does not wait for
// its responses, and more only while completed calls take longer than the interval between calls. A stalled call does
// not complete, so it adds no client: later calls follow it to its broker, as those of a real client do.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "core/base/time.hpp"

namespace kraftsim::cluster {

class AdminCallers {
 public:
  /// `clients`: their fixed number, or 0.
  explicit AdminCallers(std::int32_t clients) : clients_(clients) {}

  /// Whether all of a fixed number of clients wait for a response.
  [[nodiscard]] bool is_full() const { return clients_ > 0 && std::ssize(open_) >= clients_; }
  /// The client that makes the call, counted from 0. Requires `!is_full()`.
  [[nodiscard]] std::uint32_t begin(std::uint64_t call, kraft::Time now);
  /// Ignores the calls of other entries.
  void end(std::uint64_t call, kraft::Time now);

 private:
  struct Open {
    std::uint32_t client = 0;
    kraft::Time began{};
  };

  [[nodiscard]] std::uint32_t take_idle_client();
  [[nodiscard]] std::uint32_t next_in_turn(kraft::Time now);

  std::int32_t clients_;
  std::map<std::uint64_t, Open> open_;
  std::set<std::uint32_t> idle_;  // of a fixed number: with the clients in `open_`, these are 0 to some N
  std::uint32_t last_client_ = 0;
  kraft::Time last_call_{};
  kraft::Duration last_latency_{};
};

}  // namespace kraftsim::cluster
