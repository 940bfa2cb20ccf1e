// Counts and gates have one alternative. Rates and sizes are searched for the largest value that passes.
#include "sim/analysis/assess/detail/sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "sim/analysis/assess/detail/procedure.hpp"
#include "sim/analysis/assess/evidence_gaps.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/recovery_spec.hpp"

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

void set_deciding(ModeAssessment& assessment, std::string deciding) {
  assessment.verdict = Verdict::kInconclusive;
  assessment.defects.clear();  // they remain weaknesses
  assessment.reasons.insert(assessment.reasons.begin(), "an assumption decides the verdict: " + deciding);
  assessment.deciding_assumption = std::move(deciding);
}

/// The brokers of Kafka 3.3 are slow to give up on a controller whose machine has failed (KAFKA-14392).
void find_release_condition(const Subject& subject, Survey& surveyed, Batches& batches) {
  const bool is_open = subject.is_imported() && subject.uses_kraft() && !subject.stated().has("kafka");
  const auto is_power_loss = [](const Row& row) { return row.failures.front().kind == FailureKind::kPowerLoss; };
  if (!is_open || subject.spec().kraft_version > 0 || std::ranges::none_of(surveyed.assessment.rows, is_power_loss))
    return;
  const std::optional<Subject> oldest = subject.alternative({.set = {R"(/kafka="3.3")"}});
  if (!oldest || survey(*oldest, {.kinds = {FailureKind::kPowerLoss}}, batches).rows_pass()) return;
  surveyed.assessment.conditions.emplace_back("Kafka is 3.4 or later (with 3.3, it does not tolerate a power loss)");
}

/// That a wait takes place, if the rolling restart fails without it.
void find_wait_condition(const Subject& subject, Survey& surveyed, Batches& batches) {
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

void weigh_assumed_values(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches) {
  ModeAssessment& assessment = surveyed.assessment;
  if (assessment.rows.empty() || surveyed.rows_pass() || !assessment.defects.empty()) return;
  Assumptions assumptions(subject, surveyed.failing_part(scope), batches);
  std::string deciding = assumptions.about_counts();
  if (std::ranges::none_of(assessment.rows, ignores_load)) {
    for (const auto about : {&Assumptions::about_gate, &Assumptions::about_traffic, &Assumptions::about_sizes}) {
      if (deciding.empty()) deciding = (assumptions.*about)();
    }
  }
  if (!deciding.empty() && !batches.interrupted()) set_deciding(assessment, std::move(deciding));
}

/// An unhealthy cluster counts as one that fails.
Verdict verdict_of(const Subject& subject, const Scope& scope, Batches& batches) {
  if (!defects_of(subject).empty()) return Verdict::kFail;
  Survey surveyed = survey(subject, scope, batches);
  weigh_assumed_values(subject, scope, surveyed, batches);
  return std::min(surveyed.assessment.verdict, Verdict::kFail);
}

/// None unless it questions a pass, or is better than any other verdict.
std::optional<Verdict> other_verdict(const Subject& other, const Scope& scope, const Survey& surveyed,
                                     Batches& batches) {
  const Verdict own = std::min(surveyed.assessment.verdict, Verdict::kFail);
  if (own == Verdict::kPass) {
    const Verdict verdict =
        defects_of(other).empty() ? survey(other, scope, batches).assessment.verdict : Verdict::kFail;
    return verdict == own ? std::nullopt : std::optional(verdict);
  }
  if (own == Verdict::kInconclusive && !weaknesses_of(other).empty()) return std::nullopt;
  const Scope failing = surveyed.failing_part(scope);
  if (!failing.kinds.empty() && verdict_of(other, failing, batches) >= own) return std::nullopt;
  const Verdict verdict = verdict_of(other, scope, batches);
  return verdict < own ? std::optional(verdict) : std::nullopt;
}

/// Whether both have the same nodes and topics, so that they share every structural cause.
bool differs_only_in_release(const scenario::Alternative& other) {
  return other.set.size() == 1 && other.set.front().starts_with("/kafka=");
}

const char* outcome_words(Verdict verdict) {
  if (verdict == Verdict::kPass) return "passes";
  return verdict == Verdict::kInconclusive ? "does not pass" : "fails";
}

void weigh_alternatives(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches) {
  ModeAssessment& assessment = surveyed.assessment;
  for (const scenario::Alternative& each : subject.deployment().alternatives) {
    if (differs_only_in_release(each) && std::ranges::any_of(assessment.rows, ignores_load)) continue;
    const std::optional<Subject> other = subject.alternative(each);
    const std::optional<Verdict> verdict = other ? other_verdict(*other, scope, surveyed, batches) : std::nullopt;
    if (batches.interrupted()) return;
    if (!verdict) continue;
    const bool fails_less = *verdict == Verdict::kInconclusive && assessment.verdict != Verdict::kPass;
    return set_deciding(assessment, fmt::format("{}; the cluster {} with {}, and {} with {}", each.doubt,
                                                outcome_words(assessment.verdict), each.assumed,
                                                fails_less ? "may pass" : outcome_words(*verdict), each.other));
  }
}

}  // namespace

void weigh_assumptions(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches) {
  weigh_assumed_values(subject, scope, surveyed, batches);
  weigh_alternatives(subject, scope, surveyed, batches);
  if (surveyed.assessment.verdict != Verdict::kPass) return;
  surveyed.assessment.conditions = subject.deployment().conditions;
  find_release_condition(subject, surveyed, batches);
  find_wait_condition(subject, surveyed, batches);
}

}  // namespace kraftsim::assess
