// The impact table of a run: one row per area of the cluster, shown by the text, JSON and HTML reports.
// It is derived from the measures alone, so saved results of earlier releases have one too.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

enum class ImpactArea : std::uint8_t {
  kController,
  kMetadataOperations,
  kBrokers,
  kPartitions,
  kProducers,
  kConsumers,
  kDataLoss,
  kMigration,
  kRestarts,
  kReassignment,
  kMetadataDisk,
  kRollingRestart,
  kCompatibility,
  kFinalState,
};
inline constexpr std::array kImpactAreas{
    ImpactArea::kController,    ImpactArea::kMetadataOperations, ImpactArea::kBrokers,        ImpactArea::kPartitions,
    ImpactArea::kProducers,     ImpactArea::kConsumers,          ImpactArea::kDataLoss,       ImpactArea::kMigration,
    ImpactArea::kRestarts,      ImpactArea::kMetadataDisk,       ImpactArea::kRollingRestart, ImpactArea::kReassignment,
    ImpactArea::kCompatibility, ImpactArea::kFinalState};
[[nodiscard]] std::string line(ImpactArea area);   // "data_loss": the JSON name
[[nodiscard]] std::string title(ImpactArea area);  // "Data loss"

enum class ImpactStatus : std::uint8_t {
  kOk,  // observed for the whole run, and unaffected
  kAffected,
  kNotSimulated,  // absent from the scenario or the model, or not observed for long enough to rule out an impact
};
inline constexpr std::array kImpactStatuses{ImpactStatus::kOk, ImpactStatus::kAffected, ImpactStatus::kNotSimulated};
[[nodiscard]] std::string line(ImpactStatus status);  // "not_simulated"

struct ImpactRow {
  ImpactArea area{};
  ImpactStatus status{};
  std::string text;  // "no active controller for 1.8 s"
};

/// Rows in the order of kImpactAreas. Metadata operations and brokers have a row only if they were affected, and
/// migration only if the run has one.
[[nodiscard]] std::vector<ImpactRow> impact_table(const Measures& measures, const cluster::ClusterSpec& spec);

/// A run can pass and still lose data, because Kafka guarantees durability only for some configurations.
enum class DataLoss : std::uint8_t { kObserved, kPossible };
[[nodiscard]] std::string line(DataLoss loss);   // "possible": the JSON value
[[nodiscard]] std::string title(DataLoss loss);  // "possible data loss"
/// Has a value if the data loss row of the impact table is affected.
[[nodiscard]] std::optional<DataLoss> data_loss(const Measures& measures);

/// The outages and slowdowns of a run as self-contained clauses, the most severe first. Excludes data loss and
/// migration.
[[nodiscard]] std::vector<std::string> availability_effects(const Measures& measures);
/// Whether producers or consumers had an outage, or producers failed to deliver records.
[[nodiscard]] bool has_client_impact(const Measures& measures);

}  // namespace kraftsim::measure
