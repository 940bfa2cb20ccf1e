// Runs an incident's scenario with many seeds.
// What followed each fault in the logs is compared with its distribution over the runs.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/replay/incident_scenario.hpp"
#include "sim/run/seed_list.hpp"
#include "sim/support/stats/statistics.hpp"

namespace kraftsim::incident {

/// The JSON name.
[[nodiscard]] std::string line(Quantity quantity);

/// The time from a fault to one of its consequences, which need not occur.
struct Compared {
  std::size_t fault = 0;
  Quantity quantity{};
  std::optional<std::int64_t> observed_ns{};
  measure::Sorted simulated_ns{};  // of the runs in which it occurred
  bool agrees = false;
};
inline constexpr std::uint32_t kLowQuantile = 50'000;  // in millionths
inline constexpr std::uint32_t kHighQuantile = 950'000;

struct Replay {
  enum class Verdict : std::uint8_t { kReproduced, kNotReproduced, kNothingToCompare };
  IncidentScenario scenario;
  std::uint64_t runs = 0;  // in which every fault struck a node in the same role as in the incident
  std::vector<Compared> compared{};
  measure::Sorted write_stall_ns{};  // the longest of each of these runs, for its producer
  measure::Sorted read_stall_ns{};   // and for its consumer
  Verdict verdict = Verdict::kNothingToCompare;
};
[[nodiscard]] std::string line(Replay::Verdict verdict);

struct ReplayOptions {
  scenario::SeedList seeds{.first = 1, .last = 100};
  int jobs = 1;
  std::function<bool()> keep_going{};           // called from every thread
  std::function<void(std::uint64_t)> on_run{};  // with the number of completed runs
};
inline constexpr std::uint64_t kMostReplaySeeds = 100'000;

/// None if it was stopped.
[[nodiscard]] std::optional<Replay> replay(const Incident& incident, IncidentScenario scenario,
                                           const ReplayOptions& options);

}  // namespace kraftsim::incident
