// ServiceTimer: what dealing with each kind of thing costs a process, sampled from its node's profile.
//
// One stream per node, so that what one process takes moves no other.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/base/rng.hpp"
#include "core/node/message.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/world/quantiles.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::kraft_host {

enum class Service : std::uint8_t {
  kFetch,
  kFetchResponse,
  kVote,
  kVoteResponse,
  kBeginEpoch,
  kEndEpoch,
  kTimer,
  kQuorumState,
  kBecomeLeader,
  kWriteDone,
  kControllerRequest,
  kActivate,
  kShutdown,
  kExit,
  kBrokerResponse,
  kDecideRecord,
  kApplyRecord,
  kLead,
  kPublish,
  kFirstUse,
  kCreateLog,
  kCreateLogs,
};
inline constexpr std::size_t kServices = 22;

class ServiceTimer {
 public:
  ServiceTimer() = default;
  ServiceTimer(const cluster::ServiceTimes& times, kraft::Rng rng);

  [[nodiscard]] kraft::Duration sample(Service service) {
    return times_[static_cast<std::size_t>(service)].sample(rng_);
  }
  /// `count` times one sample: what is counted in records is charged by the record.
  [[nodiscard]] kraft::Duration sample(Service service, std::int64_t count) {
    return count == 0 ? kraft::Duration{} : sample(service) * count;
  }
  /// For a measurement, which must not draw from the node's stream.
  [[nodiscard]] kraft::Duration median(Service service) const {
    return times_[static_cast<std::size_t>(service)].quantile(500'000);
  }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  std::array<engine::Quantiles, kServices> times_;
  kraft::Rng rng_{0};
};

/// The kind of work that an arriving message is.
[[nodiscard]] Service service_of(const kraft::raft::Message& message);
[[nodiscard]] Service service_of(const kraft::node::Rpc& rpc);

}  // namespace kraftsim::kraft_host
