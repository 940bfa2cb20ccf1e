// The canary of a class of partitions: a writer that measures how long one acks=all record waits.
//
// It stands for continuous writes. It needs no network, sends to the newest leader that any replica knows, and has one
// record in flight. While the class is steady it sleeps, and costs nothing.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "sim/model/data/partition_state.hpp"
#include "sim/model/host/control_plane.hpp"

namespace kraftsim::data {

/// The kind of the world::Due event on which canaries write and report their waits.
inline constexpr std::uint32_t kDueCanaries = cluster::kFirstCoordinationDue + 41;
inline constexpr std::int32_t kCanaryClient = -1;  // Message::client
inline constexpr kraft::Duration kCanaryInterval = std::chrono::milliseconds(250);
/// Canaries that stay awake for so many intervals then lag by kCanaryDrift in each. They would otherwise keep their
/// phase to a producer with the same interval, and that phase decides how often a lost segment delays them.
inline constexpr std::int64_t kIntervalsBeforeDrift = 240;
inline constexpr kraft::Duration kCanaryDrift = std::chrono::milliseconds(1);
/// A shorter pause cannot make a record wait noticeably.
inline constexpr kraft::Duration kShortestNoticedPause = std::chrono::milliseconds(100);

/// It waits only while it is awake, or while the ISR is too small. A wait outlasts changes of the leader.
struct Canary {
  enum class Stage : std::uint8_t {
    kUnsent,
    kSubmitted,  // to the thread of `leadership.leader`
    kAccepted,   // and waits for its disk
    kRejected,   // because the ISR is too small
    kAppended,   // before `end`
  };

  Brokers hosts{};   // that have had a replica of the class
  Brokers behind{};  // as these were last told
  Leadership leadership{};
  kraft::Time waits_since = kraft::kNever;  // by the world's clock
  Stage stage = Stage::kUnsent;
  Offset end{};
  std::optional<bool> reported{};  // WritesWait::has_leader, if that was observed
  bool lacked_leader = false;      // when the canaries last wrote
  bool is_awake = false;
  bool has_woken = false;  // ever
  // ---- sharing (data_plane_shared_canaries.cpp): a class lends its canary, borrows one, or does neither ----
  Brokers path{};  // its key in DataPlane::lenders_; empty unless it lends
  std::vector<cluster::ClassId> borrowers{};
  cluster::ClassId lender = cluster::kNoClass;  // that class is awake, and this one sleeps

  [[nodiscard]] bool waits() const { return waits_since != kraft::kNever; }
  [[nodiscard]] bool has_leader() const { return stage >= Stage::kAccepted; }
};

/// The records of canaries that one broker has yet to append. It appends those of all classes together.
struct CanaryWrites {
  std::vector<cluster::ClassId> submitted{};
  std::vector<cluster::ClassId> accepted{};
  kraft::Time due = kraft::kNever;  // by the broker's clock
};

}  // namespace kraftsim::data
