// RollResult: the outcome of one rolling restart.
// The restart of each of its nodes is also a row of Measures::faults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/model/faults/roll_record.hpp"

namespace kraftsim::measure {

struct RollResult {
  enum class Outcome : std::uint8_t { kCompleted, kGaveUp, kUnfinished };

  std::string fault{};  // "rolling restart of brokers"
  kraft::Time from{};
  std::optional<kraft::Time> to{};  // none: it is unfinished
  Outcome outcome = Outcome::kUnfinished;
  std::vector<kraft::NodeId> nodes{};      // all its targets
  std::int64_t processes = 0;              // to restart
  std::vector<kraft::NodeId> restarted{};  // one id per process that has passed the gate; the broker of a combined node
  std::vector<cluster::RollStep> steps{};
  std::vector<cluster::GateWait> waits{};
  // ---- unless it is completed ----
  std::optional<kraft::NodeId> node{};  // whose turn it was; none: the metadata.version change's
  bool before_restart = false;          // that node had not been stopped yet
  cluster::Obstacle obstacle{};
  kraft::Duration waited{};
  std::string reason{};  // "waiting for an active controller"

  std::optional<std::size_t> planned{};  // index into Scenario::faults
};

}  // namespace kraftsim::measure
