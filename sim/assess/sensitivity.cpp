// Counts and gates have one alternative. Rates and sizes are searched for the largest value that passes.
#include "sim/assess/sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/assess/procedure.hpp"
#include "sim/cluster/faults/fault_words.hpp"
#include "sim/cluster/recovery_spec.hpp"

namespace kraftsim::assess {
namespace {

constexpr std::int32_t kUsualCount = 3;  // of replicas and voters
/// Of an assumed rate or size. A cluster that needs less than the last is not considered usable.
constexpr std::array<std::int64_t, 7> kPercentages{75, 50, 33, 20, 10, 3, 1};

class Assumptions {
 public:
  Assumptions(const Subject& subject, Scope failing, Batches& batches)
      : subject_(subject), failing_(std::move(failing)), batches_(batches) {}

  [[nodiscard]] std::string about_counts() {
    const cluster::ClusterSpec& spec = subject_.spec();
    Overrides change;
    std::string assumed;
    if (subject_.deployment().voters_assumed && subject_.voters() < kUsualCount && !spec.combined) {
      change.push_back({subject_.uses_kraft() ? "/cluster/controllers/count" : "/cluster/zookeeper/count",
                        std::to_string(kUsualCount)});
      assumed = fmt::format("the input does not show how many {} there are; it fails with the assumed {}",
                            subject_.uses_kraft() ? "controllers" : "ZooKeeper servers", subject_.voters());
    }
    if (subject_.assumes_topic() && spec.topics.front().replication < kUsualCount &&
        std::ssize(spec.brokers) >= kUsualCount) {
      change.push_back(subject_.assumed_replication(kUsualCount));
      assumed += fmt::format(
          "{}the input has no topics; it fails with the default replication factor of {} (default.replication.factor)",
          assumed.empty() ? "" : ", and ", spec.topics.front().replication);
    }
    return !change.empty() && passes_with(change) ? fmt::format("{}, and passes with {}", assumed, kUsualCount) : "";
  }

  [[nodiscard]] std::string about_gate() {
    if (!subject_.deployment().gate_assumed) return {};
    Overrides change;
    for (const Procedure::Roll& roll : procedure_of(subject_).rolls)
      change.push_back({roll.pointer + "/gate", "in_sync"});
    return passes_with(change)
               ? "the readiness probe is not understood; the rolling restart fails if it checks only an "
                 "open port, as assumed, and passes if it waits for in-sync replicas"
               : "";
  }

  [[nodiscard]] std::string about_traffic() {
    const cluster::RecoverySpec& recovery = *subject_.spec().recovery;
    if (recovery.produce_rate_stated) return {};
    const std::int64_t rate = largest_passing("/recovery/produce_rate", recovery.produce_rate, "B/s");
    if (rate == 0) return {};
    return fmt::format(
        "the input states no traffic; it fails at the assumed {}/s in total, and passes at {}/s "
        "(recovery.produce_rate)",
        cluster::about_bytes(recovery.produce_rate), cluster::about_bytes(rate));
  }

  [[nodiscard]] std::string about_sizes() {
    if (std::ranges::all_of(subject_.spec().recovery->partition_sizes, &cluster::PartitionSize::stated)) return {};
    const std::int64_t size = largest_passing("/recovery/partition_size", cluster::kDefaultPartitionSize, "B");
    if (size == 0) return {};
    return fmt::format(
        "the input states no topic sizes; it fails with the assumed {} per partition, and passes with {} "
        "(recovery.partition_size)",
        cluster::about_bytes(cluster::kDefaultPartitionSize), cluster::about_bytes(size));
  }

 private:
  bool passes_with(const Overrides& change) { return survey(subject_.changed(change), failing_, batches_).rows_pass(); }

  /// Zero if even the smallest value fails.
  std::int64_t largest_passing(const std::string& pointer, std::int64_t assumed, const char* unit) {
    const auto value = [&](std::int64_t percent) { return assumed * percent / 100; };
    const auto fails = [&](std::int64_t percent) {
      return !passes_with({{pointer, fmt::format("{}{}", value(percent), unit)}});
    };
    if (value(kPercentages.back()) == 0 || fails(kPercentages.back())) return 0;
    return value(*std::partition_point(kPercentages.begin(), std::prev(kPercentages.end()), fails));
  }

  const Subject& subject_;
  Scope failing_;
  Batches& batches_;
};

/// Whether the row fails at any rate and size.
bool ignores_load(const Row& row) {
  const auto is_fixed = [](const Cause& cause) {
    return is_structural(cause.kind) || cause.kind == CauseKind::kWeakAcks ||
           cause.kind == CauseKind::kEphemeralStorage;
  };
  return !row.passes() && std::ranges::any_of(row.causes, is_fixed);
}

}  // namespace

void find_conditions(const Subject& subject, Survey& surveyed, Batches& batches) {
  surveyed.assessment.conditions = subject.deployment().conditions;
  const auto is_roll = [](const Row& row) {
    return row.failures.front().kind == FailureKind::kRollingRestart && row.passes();
  };
  if (!subject.deployment().wait_assumed || std::ranges::none_of(surveyed.assessment.rows, is_roll)) return;
  Overrides change;
  for (const Procedure::Roll& roll : procedure_of(subject).rolls) change.push_back({roll.pointer + "/wait", "0s"});
  if (survey(subject.changed(change), {.kinds = {FailureKind::kRollingRestart}}, batches).rows_pass()) return;
  surveyed.assessment.conditions.emplace_back(
      "Kubernetes is 1.34 or later (earlier releases ignore minReadySeconds in a Parallel StatefulSet, and the rolling "
      "restart then fails; initialDelaySeconds in the readiness probe works in all)");
}

void weigh_assumptions(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches) {
  ModeAssessment& assessment = surveyed.assessment;
  if (assessment.rows.empty() || surveyed.rows_pass() || !assessment.defects.empty()) return;
  Assumptions assumptions(subject, surveyed.failing_part(scope), batches);
  std::string deciding = assumptions.about_counts();
  if (std::ranges::none_of(assessment.rows, ignores_load)) {
    for (const auto about : {&Assumptions::about_gate, &Assumptions::about_traffic, &Assumptions::about_sizes}) {
      if (deciding.empty()) deciding = (assumptions.*about)();
    }
  }
  if (deciding.empty() || batches.interrupted()) return;
  assessment.verdict = Verdict::kInconclusive;
  assessment.reasons.insert(assessment.reasons.begin(), "an assumption decides the verdict: " + deciding);
  assessment.deciding_assumption = std::move(deciding);
}

}  // namespace kraftsim::assess
