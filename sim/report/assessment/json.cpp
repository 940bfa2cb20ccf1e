// The JSON result of an assessment. schema.cpp in this folder describes it; keys keep their meaning in later releases.
#include "sim/report/assessment/wording.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {
namespace assessment_as_json {
namespace {

using assessment_wording::runnable;
using scenario::Document;

template <class Items, class Convert> Document list(const Items& items, Convert convert) {
  Document result = Document::array();
  for (const auto& item : items) result.push_back(convert(item));
  return result;
}

Document or_null(const std::optional<kraft::Duration>& duration) {
  return duration ? Document(duration->count()) : Document();
}

Document or_null(const std::string& text) { return text.empty() ? Document() : Document(text); }

Document figures_json(const assess::Figures& figures) {
  return {{"lost_records", figures.lost_records},
          {"partitions_with_loss", figures.partitions_with_loss},
          {"metadata_lost", figures.metadata_lost},
          {"quorum_lasting", figures.quorum_lasting},
          {"partitions_lasting", figures.partitions_lasting},
          {"offline_lasting", figures.offline_lasting},
          {"partitions_affected", figures.partitions_affected},
          {"controller_outage_ns", figures.controller_outage.count()},
          {"partition_outage_ns", figures.partition_outage.count()},
          {"client_outage_ns", figures.client_outage.count()},
          {"java_outage_ns", figures.java_outage.count()},
          {"librdkafka_outage_ns", figures.librdkafka_outage.count()},
          {"recovery_ns", or_null(figures.recovery)},
          {"lost_acks_1_records", figures.lost_acks_1_records},
          {"failed_records", figures.failed_records},
          {"java_lasting", figures.java_lasting},
          {"librdkafka_lasting", figures.librdkafka_lasting}};
}

Document override_json(const scenario::Override& change) {
  const Document value = scenario::try_parse_document(change.value);
  return {{"pointer", change.pointer}, {"value", value.is_discarded() ? Document(change.value) : value}};
}

Document failure_json(const assess::Failure& failure) {
  return {{"kind", line(failure.kind)}, {"role", line(failure.role)}, {"targets", failure.targets}};
}

Document trial_json(const assess::Trial& trial) {
  return {
      {"case", trial.case_id},          {"seed", std::to_string(trial.seed)}, {"targets", trial.targets},
      {"stands_for", trial.stands_for}, {"severity", line(trial.severity)},   {"figures", figures_json(trial.figures)},
      {"digest", trial.digest}};
}

Document topic_json(const assess::TopicImpact& topic) {
  return {{"topic", topic.topic}, {"lasting", topic.lasting}, {"with_loss", topic.with_loss}};
}

Document cause_json(const assess::Cause& cause) { return {{"kind", line(cause.kind)}, {"text", cause.text}}; }

Document row_json(const AssessmentReport& report, const assess::ModeAssessment& mode, const assess::Row& row) {
  return {{"id", row.id},
          {"title", row.title},
          {"failures", list(row.failures, failure_json)},
          {"stands_for", row.stands_for},
          {"severity", line(row.severity)},
          {"gates", row.gates},
          {"breaches", row.breaches},
          {"causes", list(row.causes, cause_json)},
          {"problem", or_null(row.problem)},
          {"doubt", or_null(row.doubt)},
          {"fault_duration_ns", row.fault_duration.count()},
          {"worst", figures_json(row.worst)},
          {"median", figures_json(row.median)},
          {"topics", list(row.topics, topic_json)},
          {"has_more_topics", row.has_more_topics},
          {"notes", row.notes},
          {"case", row.case_id},
          {"seed", std::to_string(row.seed)},
          {"overrides", list(row.overrides, override_json)},
          {"reproduce", assessment_wording::reproduce_command(report, mode, row)},
          {"run_command", runnable(report, row.command)},
          {"trials", list(row.trials, trial_json)}};
}

Document effect_json(const assess::Effect& effect) {
  return {{"row", effect.row},
          {"title", effect.title},
          {"severity_before", line(effect.severity_before)},
          {"severity_after", line(effect.severity_after)},
          {"before", figures_json(effect.before)},
          {"after", figures_json(effect.after)}};
}

Document change_json(const assess::Change& change) {
  return {{"kind", line(change.kind)},
          {"text", change.text},
          {"key", or_null(change.key)},
          {"value", or_null(change.value)},
          {"topics", change.topics}};
}

Document suggestion_json(const assess::Suggestion& suggestion) {
  return {{"title", suggestion.title},
          {"overrides", list(suggestion.overrides, override_json)},
          {"arguments", suggestion.arguments},
          {"trade_off", or_null(suggestion.trade_off)},
          {"conditions", suggestion.conditions},
          {"passes", suggestion.verdict == assess::Verdict::kPass},
          {"verdict", line(suggestion.verdict)},
          {"changes", list(suggestion.changes, change_json)},
          {"improved", list(suggestion.improved, effect_json)},
          {"worsened", list(suggestion.worsened, effect_json)}};
}

Document mode_json(const AssessmentReport& report, const assess::ModeAssessment& mode) {
  return {{"coordination", line(mode.mode)},
          {"verdict", line(mode.verdict)},
          {"reasons", mode.reasons},
          {"weaknesses", mode.weaknesses},
          {"defects", mode.defects},
          {"conditions", mode.conditions},
          {"deciding_assumption", or_null(mode.deciding_assumption)},
          {"caveats", mode.caveats},
          {"cluster",
           {{"voters", mode.cluster.voters},
            {"brokers", mode.cluster.brokers},
            {"combined", mode.cluster.combined},
            {"racks", mode.cluster.racks},
            {"topics", mode.cluster.topics},
            {"partitions", mode.cluster.partitions}}},
          {"cases", mode.cases},
          {"runs", mode.runs},
          {"baseline", or_null(runnable(report, mode.baseline_command))},
          {"rows", list(mode.rows, [&](const assess::Row& row) { return row_json(report, mode, row); })},
          {"suggestions", list(mode.suggestions, suggestion_json)},
          {"suggestions_tried", mode.suggestions_tried},
          {"assumptions", mode.assumptions},
          {"notes", mode.notes}};
}

Document import_json(const std::optional<scenario::ImportSummary>& import) {
  if (!import) return {};
  const auto problem_json = [](const scenario::ImportProblem& problem) {
    return Document{{"code", problem.code}, {"severity", problem.severity}, {"message", problem.message}};
  };
  return {{"command", or_null(import->command)},
          {"notes", import->notes},
          {"problems", list(import->problems, problem_json)}};
}

Document result_json(const AssessmentReport& report) {
  const assess::Assessment& result = report.result;
  const assess::Thresholds& limits = result.thresholds;
  const auto& kinds = report.kinds.empty() ? assess::failure_kinds() : report.kinds;
  return {{"kraftsim",
           {{"version", report.build.version}, {"commit", report.build.commit}, {"compiler", report.build.compiler}}},
          {"name", result.name},
          {"path", result.path},
          {"verdict", line(result.verdict)},
          {"summary", assessment_wording::headline(report)},
          {"interrupted", result.interrupted},
          {"seeds", list(result.seeds, [](std::uint64_t seed) { return std::to_string(seed); })},
          {"depth", result.depth},
          {"kinds", list(kinds, [](assess::FailureKind kind) { return line(kind); })},
          {"only_case", or_null(report.only)},
          {"thresholds",
           {{"partition_outage_ns", or_null(limits.partition_outage)},
            {"controller_outage_ns", or_null(limits.controller_outage)},
            {"client_outage_ns", or_null(limits.client_outage)},
            {"pairs", limits.pairs},
            {"stalls", limits.stalls}}},
          {"modes", list(result.modes, [&](const assess::ModeAssessment& mode) { return mode_json(report, mode); })},
          {"warnings", list(result.warnings, [](const scenario::Diagnostic& warning) { return line(warning); })},
          {"import", import_json(report.input.import)}};
}

}  // namespace
}  // namespace assessment_as_json

std::string assessment_json(const AssessmentReport& report) {
  return assessment_as_json::result_json(report).dump(2, ' ', false, scenario::Document::error_handler_t::replace) +
         '\n';
}

}  // namespace kraftsim::report
