// Direct copies: replication between two healthy brokers without Fetch messages.
//
// The pairs of a leader and a follower grow with the square of the brokers, and a fault touches few of them. A follower
// of the others gets each record at once, and its leader learns of that after the round trip that a Fetch would take.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/model/data/partition_state.hpp"

namespace kraftsim::data {

/// Up to this size the messages cost little, and a trace shows them all.
inline constexpr std::size_t kMostBrokersWithoutDirectCopies = 5;
/// The median, one way. Over a longer link, the records in flight are a noticeable loss if the leader fails.
inline constexpr kraft::Duration kLongestDirectLatency = std::chrono::milliseconds(2);
/// A link must carry so many bytes in that time.
inline constexpr std::int64_t kWidestCopy = 100'000;

/// The followers of one partition that get direct copies. All are in its ISR, and have the leader's whole log.
struct DirectFollowers {
  NodeId leader = kNobody;
  Brokers followers{};
};

/// The latest Fetch that a follower would have made. It carries the records appended until `begins`.
struct FetchRound {
  kraft::Time begins = kraft::Time::min();
  kraft::Time ends = kraft::Time::min();  // the next request reaches the leader
};

/// The copies of one request's records that their leader has yet to learn of. Times are those of its clock.
struct DirectAppend {
  struct Part {
    kraft::Time due{};
    PartitionIndex partition{};
    LeaderEpoch epoch{};
    Offset end{};
    Brokers followers{};
  };
  std::vector<Part> parts{};  // never empty
  /// That of the first part, which wakes a consumer, and then that of the last, which completes the request.
  kraft::Time due{};
};

}  // namespace kraftsim::data
