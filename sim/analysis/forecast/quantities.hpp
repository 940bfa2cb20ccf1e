// The quantities that a forecast estimates for a year.
// Where the catalogue of metrics has one for a run, it has the same name and unit.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/observe/measure/gaps/subject.hpp"

namespace kraftsim::forecast {

/// An index into kQuantities.
enum Quantity : std::uint8_t {
  kController,
  kAcksAll,
  kWriting,
  kLeaderless,
  kLateWrites,
  kLongOutages,
  kLoss,
  kPartitionsWithLoss
};

enum class Scale : std::uint8_t { kNanoseconds, kPartsPerMillion, kCount, kProbability };

/// The description of a quantity. Less of it is always better.
struct QuantityRow {
  std::string_view name;
  std::string_view title;
  Scale scale;
  measure::Subject subject;  // of the gaps of the model that can hide some of it
  bool has_causes = false;   // in the report
};

inline constexpr std::array kQuantities{
    QuantityRow{"unavailable_controller", "no active controller", Scale::kNanoseconds, measure::Subject::kController,
                true},
    QuantityRow{"unavailable_acks_all", "a partition rejects writes", Scale::kNanoseconds,
                measure::Subject::kPartitions, true},
    QuantityRow{"unavailable_writing", "a producer is stalled", Scale::kNanoseconds, measure::Subject::kClients},
    QuantityRow{"unavailable_partitions", "partition time without a leader", Scale::kNanoseconds,
                measure::Subject::kPartitions},
    QuantityRow{"late_writes_ppm", "writes within", Scale::kPartsPerMillion, measure::Subject::kClients},
    QuantityRow{"long_outages", "write outages over", Scale::kCount, measure::Subject::kPartitions},
    QuantityRow{"loss_probability", "probability of a loss", Scale::kProbability, measure::Subject::kRecords, true},
    QuantityRow{"partitions_with_loss", "partitions with a loss", Scale::kCount, measure::Subject::kRecords},
};
static_assert(kQuantities.size() == kPartitionsWithLoss + 1);
/// These are estimated for each clients entry.
inline constexpr std::array kClientQuantities{kWriting, kLateWrites};

/// Of an episode. Times are in seconds, kLateWrites is the seconds' worth of writes that are late, and kLoss is 0 or 1.
using Values = std::array<double, kQuantities.size()>;

}  // namespace kraftsim::forecast
