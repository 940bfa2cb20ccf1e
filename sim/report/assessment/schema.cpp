// Describes every key that json.cpp in this folder writes.
#include "sim/report/assessment/schema.hpp"

#include "sim/report/assessment/request.hpp"
#include "sim/report/data/schema_parts.hpp"

namespace kraftsim::report {
namespace assessment_schema_parts {
namespace {

using namespace schema_parts;

Json said(Json type, const char* description) {
  type["description"] = description;
  return type;
}

/// The JSON names of all enumerators up to `last`.
template <class Enum> Json enum_up_to(Enum last) {
  Json names = Json::array();
  for (int i = 0; i <= static_cast<int>(last); ++i) names.push_back(line(static_cast<Enum>(i)));
  return {{"enum", std::move(names)}};
}

Json texts() { return list_of(text()); }
Json failure_kind() { return {{"enum", failure_kind_names()}}; }
Json severity() { return enum_up_to(assess::Severity::kDataLoss); }
Json assessment_verdict() { return enum_up_to(assess::Verdict::kUnhealthy); }

Json override_list() {
  return list_of(object({{"pointer", text()}, {"value", said(Json::object(), "null removes the key")}}));
}

Json figures() {
  return object(
      {{"lost_records", said(count(), "acknowledged acks=all records of the sampling clients")},
       {"partitions_with_loss", said(count(), "partitions that lost acknowledged acks=all data")},
       {"metadata_lost", said(count(), "committed metadata records or ZooKeeper transactions")},
       {"quorum_lasting", said(flag(), "no active controller until the failure ended")},
       {"partitions_lasting", said(count(), "partitions that were offline or below min ISR until the failure ended")},
       {"offline_lasting", said(count(), "those of them without a working leader")},
       {"partitions_affected", said(count(), "the most partitions that were unavailable at one time")},
       {"controller_outage_ns", said(count(), "the longest time without an active controller")},
       {"partition_outage_ns", said(count(), "the longest time that one partition was unavailable")},
       {"client_outage_ns", said(count(), "the longest time that a sampling client could not write or read")},
       {"java_outage_ns", said(count(), "the same for the Java client; 0 if no client uses it")},
       {"librdkafka_outage_ns", said(count(), "the same for librdkafka")},
       {"recovery_ns",
        said(maybe(count()), "from the end of the failure to full ISRs and voters; null if not within the run")},
       {"lost_acks_1_records", said(count(), "acknowledged records of the scenario's acks=1 producers")},
       {"failed_records", said(count(), "records that producers gave up on, without an acknowledgement")},
       {"java_lasting", said(flag(), "a Java client stalled until the failure ended, so its outage is a lower bound")},
       {"librdkafka_lasting", said(flag(), "the same for librdkafka")}});
}

Json trial() {
  return object({{"case", text()},
                 {"seed", ref("seed")},
                 {"targets", texts()},
                 {"stands_for", said(texts(), "the cases that are equivalent under this seed")},
                 {"severity", severity()},
                 {"figures", ref("figures")},
                 {"digest", ref("digest")}});
}

Json ranked_row() {
  const Json failure =
      object({{"kind", failure_kind()}, {"role", enum_up_to(assess::Role::kCluster)}, {"targets", texts()}});
  return object({{"id", said(text(), "unique within a mode")},
                 {"title", text()},
                 {"failures", said(list_of(failure), "one, or two for a pair")},
                 {"stands_for", said(texts(), "the nodes or racks that the row covers under at least one seed")},
                 {"severity", severity()},
                 {"gates", said(flag(), "whether the row counts towards the verdict")},
                 {"breaches", said(texts(), "why the row fails the verdict; empty if it does not")},
                 {"causes", list_of(object({{"kind", enum_up_to(assess::CauseKind::kOther)}, {"text", text()}}))},
                 {"problem", said(maybe(text()), "the violated invariant, or why a run was inconclusive")},
                 {"doubt", said(maybe(text()), "why the row cannot pass, if it has no breach")},
                 {"fault_duration_ns", count()},
                 {"worst", ref("figures")},
                 {"median", ref("figures")},
                 {"topics", list_of(object({{"topic", text()}, {"lasting", flag()}, {"with_loss", flag()}}))},
                 {"has_more_topics", flag()},
                 {"notes", texts()},
                 {"case", said(text(), "of the worst run; the value of --show")},
                 {"seed", ref("seed")},
                 {"overrides", said(override_list(), "turn the assessed scenario into that of the worst run")},
                 {"reproduce", said(text(), "a shell command that shows the worst run")},
                 {"run_command", said(text(), "the same run as a 'kraftsim run' command")},
                 {"trials", list_of(trial())}});
}

Json suggestion() {
  const Json effects = list_of(object({{"row", text()},
                                       {"title", text()},
                                       {"severity_before", severity()},
                                       {"severity_after", severity()},
                                       {"before", ref("figures")},
                                       {"after", ref("figures")}}));
  return object({{"title", text()},
                 {"overrides", override_list()},
                 {"arguments", said(text(), "the overrides as --set options")},
                 {"conditions", said(texts(), "of its verdict, as for a mode")},
                 {"trade_off", maybe(text())},
                 {"passes", said(flag(), "the assessment passes with the changes")},
                 {"verdict", said(assessment_verdict(), "with the changes")},
                 {"changes", list_of(object({{"kind", enum_up_to(assess::ChangeKind::kRollGate)},
                                             {"text", said(text(), "in the terms of the input files")},
                                             {"key", maybe(text())},
                                             {"value", maybe(text())},
                                             {"topics", texts()}}))},
                 {"improved", effects},
                 {"worsened", effects}});
}

Json assessed_mode() {
  return object(
      {{"coordination", {{"enum", Json::array({"kraft", "zookeeper"})}}},
       {"verdict", assessment_verdict()},
       {"reasons", texts()},
       {"weaknesses", said(texts(), "problems that no run can show; each withholds a pass")},
       {"defects", said(texts(), "those weaknesses that are certain; each fails the verdict")},
       {"conditions", said(texts(), "a pass depends on them, and the input does not show that they hold")},
       {"deciding_assumption", said(maybe(text()), "rows fail only because of it, so the verdict is inconclusive")},
       {"caveats", said(texts(), "what the verdict does not cover")},
       {"cluster", object({{"voters", count()},
                           {"brokers", count()},
                           {"combined", flag()},
                           {"racks", texts()},
                           {"topics", count()},
                           {"partitions", count()}})},
       {"cases", said(count(), "failures before equivalent ones were merged")},
       {"runs", count()},
       {"baseline", said(maybe(text()), "a shell command for the run without failures")},
       {"rows", said(list_of(ranked_row()), "the most severe first")},
       {"suggestions", list_of(suggestion())},
       {"suggestions_tried", count()},
       {"assumptions", texts()},
       {"notes", texts()}});
}

Json whole_result() {
  const Json import =
      object({{"command", said(maybe(text()), "writes the scenario to `path`; null if it was saved")},
              {"notes", texts()},
              {"problems", list_of(object({{"code", text()}, {"severity", text()}, {"message", text()}}))}});
  return object({{"kraftsim", ref("build")},
                 {"name", text()},
                 {"path", text()},
                 {"verdict", said(assessment_verdict(), "the worst of the modes")},
                 {"summary", said(text(), "the main reason for the verdict")},
                 {"interrupted", flag()},
                 {"seeds", list_of(ref("seed"))},
                 {"depth", count()},
                 {"kinds", said(list_of(failure_kind()), "the failure types that were requested")},
                 {"only_case", said(maybe(text()), "the value of --show")},
                 {"thresholds", object({{"partition_outage_ns", value()},
                                        {"controller_outage_ns", value()},
                                        {"client_outage_ns", value()},
                                        {"pairs", flag()},
                                        {"stalls", flag()}})},
                 {"modes", list_of(assessed_mode())},
                 {"warnings", texts()},
                 {"import", said(maybe(import), "null if the input was a scenario")}});
}

}  // namespace
}  // namespace assessment_schema_parts

scenario::Document assessment_schema(scenario::Document& definitions) {
  definitions["figures"] = assessment_schema_parts::figures();
  return assessment_schema_parts::whole_result();
}

}  // namespace kraftsim::report
