// An outage that lasts until the failure ends has no duration of its own, so it is a symptom apart.
#include "sim/analysis/assess/detail/symptoms.hpp"

#include <fmt/format.h>

#include <array>
#include <chrono>

#include "sim/model/spec/fault_words.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::assess {
namespace symptom_table {
namespace {

using enum Symptom::Area;
using Scale = Symptom::Scale;
using Value = std::int64_t;

constexpr std::array kSymptoms{
    Symptom{Scale::kPartitions, kDurability,
            [](const Figures& of) { return std::max<Value>(of.partitions_with_loss, of.lost_records > 0 ? 1 : 0); },
            "acknowledged acks=all data is lost in {}"},
    Symptom{Scale::kOccurs, kDurability, [](const Figures& of) { return of.lost_acks_1_records; },
            "acknowledged acks=1 records are lost"},
    Symptom{Scale::kOccurs, kDurability, [](const Figures& of) { return of.metadata_lost; },
            "committed metadata is lost"},
    Symptom{Scale::kOccurs, kQuorum, [](const Figures& of) -> Value { return of.quorum_lasting ? 1 : 0; },
            "there is no active controller until the failure ends"},
    Symptom{Scale::kPartitions, kPartitions, [](const Figures& of) { return of.partitions_lasting; },
            "the outage of {} lasts until the failure ends"},
    Symptom{Scale::kOccurs, kPartitions, [](const Figures& of) -> Value { return of.recovery ? 0 : 1; },
            "the cluster does not recover"},
    Symptom{Scale::kOccurs, kClients, [](const Figures& of) { return of.failed_records; },
            "producers fail to deliver records"},
    Symptom{Scale::kDuration, kPartitions, [](const Figures& of) -> Value { return of.transient_outage.count(); },
            "partitions are unavailable for {}"},
    Symptom{Scale::kDuration, kQuorum, [](const Figures& of) -> Value { return of.controller_outage.count(); },
            "there is no active controller for {}"},
    Symptom{Scale::kDuration, kClients, [](const Figures& of) -> Value { return of.writing_outage.count(); },
            "producers stall for {}"},
    Symptom{Scale::kDuration, kClients, [](const Figures& of) -> Value { return of.reading_outage.count(); },
            "consumers stall for {}"},
    Symptom{Scale::kDuration, kRecovery,
            [](const Figures& of) -> Value { return of.recovery.value_or(Duration()).count(); },
            "the recovery takes {}"},
};

}  // namespace
}  // namespace symptom_table

std::span<const Symptom> symptoms() { return symptom_table::kSymptoms; }

std::string Symptom::describe(std::int64_t found) const {
  return fmt::format(fmt::runtime(text), scale == Scale::kDuration ? cluster::about(Duration(found))
                                                                   : support::plural(found, "partition", "partitions"));
}

bool Symptom::is_worse(std::int64_t before, std::int64_t after, std::int64_t percent) const {
  switch (scale) {
    case Scale::kOccurs: break;
    case Scale::kPartitions: return 100 * after > (100 + percent) * before;
    case Scale::kDuration: return after >= before + before / 5 + Duration(std::chrono::seconds(1)).count();
  }
  return before == 0 && after > 0;
}

FailureFamily family_of(const Row& row) {
  FailureFamily family;
  for (const Failure& failure : row.failures) family.push_back(failure.kind);
  return family;
}

std::map<std::uint64_t, Worst> worst_runs(const std::vector<Row>& rows, const FailureFamily& family,
                                          const Symptom& symptom) {
  std::map<std::uint64_t, Worst> worst;
  for (const Row& row : rows) {
    if (family_of(row) != family) continue;
    for (const Trial& trial : row.trials) {
      const Worst run{symptom.value(trial.figures), &row, &trial};
      Worst& known = worst.try_emplace(trial.seed, run).first->second;
      if (run.value > known.value) known = run;
    }
  }
  return worst;
}

}  // namespace kraftsim::assess
