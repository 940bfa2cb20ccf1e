// Traffic: the bytes that the records of the partitions in use stand for, from the rates of the producers.
// A log counts records, so all records of a partition have the mean size of those that are written to it.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include <boost/container/flat_map.hpp>

#include "sim/model/data/client_sample.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/data/message.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

/// Without a stated rate it is empty, and messages keep their own small size.
class Traffic {
 public:
  Traffic() = default;
  Traffic(const cluster::ClusterSpec& spec, const ClientSample& sample);

  void configure(NodeId broker, const cluster::ConfigValues& config);
  /// Of all producers together.
  [[nodiscard]] std::int64_t bytes_per_second() const { return bytes_per_second_; }
  /// The most records of each partition in one Fetch response; empty if there is no limit.
  [[nodiscard]] std::vector<std::int64_t> fetch_limits() const;
  void fetch_sent(kraft::Time now, NodeId leader, NodeId follower);
  void fetch_arrived(kraft::Time now, NodeId leader, NodeId follower);
  /// A broker's response. That to a follower is limited by the socket buffers of both.
  [[nodiscard]] world::PayloadRef response(kraft::Time now, NodeId from, NodeId to, Message&& message);

 private:
  struct Partition {
    std::int64_t record_bytes = 0;  // in the log, with its share of the batch header
    std::int64_t bytes_per_second = 0;
  };
  /// Records that a sampled write stands for can have used a follower's link only while its fetch waited at the leader.
  /// The link is also idle while the next request is on its way, but that time is lost to real replication too.
  struct FetchCycle {
    kraft::Time last_step{};  // the departure or arrival of a request
    kraft::Duration slack{};  // the waits less the requests' travel times; from 0 to `spread_`
  };

  std::vector<Partition> partitions_;
  boost::container::flat_map<std::pair<NodeId, NodeId>, FetchCycle> cycles_;  // by leader and follower
  std::int64_t bytes_per_second_ = 0;
  std::int64_t replication_weight_ = 1;  // Stream::weight
  kraft::Duration spread_{};             // the longest interval of producers with a rate
  kraft::Duration fetch_interval_{};     // the longest of consumers
  kraft::Duration thread_latency_{};
  boost::container::flat_map<NodeId, cluster::RecoveryConfig> brokers_;
};

}  // namespace kraftsim::data
