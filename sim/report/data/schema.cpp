// The schema of result objects. The lists of phases and metrics come from their tables, so that a new metric is in the
// schema without being written here; sim/report/result.schema.json is this text, committed, and a test compares them.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/narrative/impact.hpp"
#include "sim/measure/catalogue/tables.hpp"
#include "sim/report/assessment/schema.hpp"
#include "sim/report/data/json.hpp"
#include "sim/report/data/schema_parts.hpp"

namespace kraftsim::report {
namespace {

using namespace schema_parts;

/// An object whose keys are among `names`, with a value of one type each; with `all`, every name is there.
Json by_name(Json names, Json type, bool all = false) {
  Json schema{{"type", "object"}};
  if (all) schema["minProperties"] = names.size();
  schema["propertyNames"] = {{"enum", std::move(names)}};
  schema["additionalProperties"] = std::move(type);
  return schema;
}

Json quantiles() {
  return object({{"count", count()},
                 {"p50", value()},
                 {"p90", value()},
                 {"p99", value()},
                 {"max", value()}});
}

Json phases(std::span<const cluster::Phase> told) {
  Json names = Json::array();
  for (const cluster::Phase phase : told) names.push_back(line(phase));
  return by_name(std::move(names), value(), true);
}

Json markers() {
  Json names = Json::array();
  for (const check::MarkerName& marker : check::marker_names()) names.push_back(marker.name);
  return by_name(std::move(names), count(), true);
}

Json coordinations() { return {{"enum", Json::array({"kraft", "zookeeper"})}}; }
Json verdicts() { return {{"enum", Json::array({"held", "violated", "inconclusive"})}}; }

Json timeline() {
  Json lists = Json::object();
  for (const measure::TableCard& table : measure::tables()) {
    if (!table.timeline) continue;
    Json columns = Json::object();
    for (const measure::ColumnCard& column : columns_of(table)) {
      Json& type = columns[column.name] =
          holds_alternative<measure::TextOf>(column.value) ? text() : value();
      type["description"] = column.what;
    }
    lists[table.name] = list_of(object(std::move(columns)));
    lists[table.name]["description"] = table.what;
  }
  return object(std::move(lists));
}

Json impact() {
  Json areas = Json::array();
  for (const measure::ImpactArea area : measure::kImpactAreas) areas.push_back(line(area));
  Json statuses = Json::array();
  for (const measure::ImpactStatus status : measure::kImpactStatuses) statuses.push_back(line(status));
  Json rows = list_of(object({{"area", {{"enum", std::move(areas)}}},
                              {"label", text()},
                              {"status", {{"enum", std::move(statuses)}}},
                              {"text", text()}}));
  rows["description"] = "the impact table; not_simulated also covers an impact that the run could not rule out";
  return rows;
}

/// Adds the keys that only the results of a Kafka engine have.
Json with_engine(Json schema, Json known_bug) {
  Json& properties = schema["properties"];
  properties["engine"] = {{"enum", Json::array({"kafka", "kafka-raft", "kafka-full", "mixed"})},
                          {"description", "absent if every controller is native, like the keys that follow"}};
  properties["engine_release"] = text();
  properties["controller_engines"] = {{"type", "object"}, {"additionalProperties", {{"enum", cluster::kEngineNames}}}};
  properties["known_bugs"] = list_of(std::move(known_bug));
  const Json build{{"release", text()}, {"jars", text()}, {"local", {{"type", "boolean"}}}, {"program", text()}};
  properties["engine_builds"] = list_of({{"type", "object"}, {"properties", build}});
  properties["engine_steps"] = count();
  return schema;
}

Json with_availability(Json schema) {
  const auto groups = [](Json properties) {
    properties.update({{"partitions", count()},
                       {"replicas", count()},
                       {"min_isr", count()},
                       {"topics", list_of(text())},
                       {"has_more_topics", flag()}});
    return list_of(object(std::move(properties)));
  };
  schema["properties"]["availability"] = object(
      {{"partitions", count()},
       {"outages", groups({{"from_ns", count()},
                           {"to_ns", count()},
                           {"open", flag()},
                           {"longest_ns", count()},
                           {"condition", text()}})},
       {"losses", groups({{"at_ns", count()}, {"cause", text()}})},
       {"producer_partitions", count()},
       {"consumer_partitions", count()},
       {"longest_at_least_ns", maybe(count())},
       {"controller_view", maybe(object({{"offline", count()}, {"still_served", count()}}))}});
  return schema;
}

Json with_metadata_disks(Json schema) {
  schema["properties"]["metadata_disks"] = list_of(object({{"node", text()},
                                                           {"capacity_bytes", count()},
                                                           {"peak_bytes", count()},
                                                           {"filled", flag()},
                                                           {"log_bytes_per_hour", maybe(count())},
                                                           {"full_after_ns", maybe(count())},
                                                           {"bounded_at_bytes", maybe(count())}}));
  return schema;
}

Json with_rolling_restarts(Json schema) {
  const Json step = object({{"node", text()},
                            {"stopped_ns", count()},
                            {"killed", flag()},
                            {"started_ns", maybe(count())},
                            {"serving_ns", maybe(count())}});
  schema["properties"]["rolling_restarts"] = list_of(object({{"fault", text()},
                                                             {"outcome", text()},
                                                             {"from_ns", count()},
                                                             {"to_ns", maybe(count())},
                                                             {"nodes", count()},
                                                             {"done", count()},
                                                             {"blocked_at", maybe(text())},
                                                             {"obstacle", maybe(text())},
                                                             {"reason", maybe(text())},
                                                             {"steps", list_of(step)}}));
  return schema;
}

Json known_bug_of_run() {
  return object({{"name", text()},
                 {"summary", text()},
                 {"invariant", text()},
                 {"detail", text()},
                 {"first_at_ns", integer()},
                 {"count", count()},
                 {"affects_safety", flag()}});
}

Json known_bug_of_side() {
  return object(
      {{"name", text()}, {"summary", text()}, {"runs", count()}, {"violations", count()}, {"first_seed", ref("seed")}});
}

Json run() {
  return object({
      {"coordination", coordinations()},
      {"verdict", verdicts()},
      {"invariant", maybe(text())},
      {"detail", maybe(text())},
      {"reason", maybe(text())},
      {"violated_at_ns", value()},
      {"digest", ref("digest")},
      {"events", count()},
      {"simulated_ns", count()},
      {"skipped_ns", count()},
      {"skipped_data_plane_ns", count()},
      {"ended_ns", count()},
      {"wall_ns", count()},
      {"summary", text()},
      {"data_loss",
       {{"enum", Json::array({line(measure::DataLoss::kObserved), line(measure::DataLoss::kPossible), nullptr})},
        {"description", "null unless the data_loss row of the impact table is affected"}}},
      {"impact", impact()},
      {"story", list_of(ref("entry"))},
      {"failovers", list_of(ref("failover"))},
      {"ensemble_failovers", list_of(ref("failover"))},
      {"timeline", timeline()},
      {"commit_latency_ns", ref("quantiles")},
      {"commit_latency_by_time_ns",
       object({{"before", ref("quantiles")}, {"during", ref("quantiles")}, {"after", ref("quantiles")}})},
      {"commit_stages_ns", object({{"lingered", ref("quantiles")},
                                   {"leader_durable", ref("quantiles")},
                                   {"replicated", ref("quantiles")}})},
      {"metadata_propagation_ns", ref("quantiles")},
      {"operations",
       object({{"ok", count()},
               {"failed", count()},
               {"errors", {{"type", "object"}, {"additionalProperties", count()}}},
               {"latency_ns", ref("quantiles")},
               {"unanswered", count()}})},
      {"unavailable_ns", object({{"controller", count()},
                                 {"controller_longest", count()},
                                 {"changes", count()},
                                 {"changes_longest", count()},
                                 {"write_gap", count()},
                                 {"partitions", count()},
                                 {"partitions_longest", count()},
                                 {"commits", {{"type", "integer"}, {"deprecated", true}}}})},
      {"partitions_unserved_most", count()},
      {"metrics", {{"type", "object"}, {"additionalProperties", integer()}}},
      {"latencies", {{"type", "object"}, {"additionalProperties", ref("quantiles")}}},
      {"lower_bounds", {{"type", "object"}, {"additionalProperties", count()}}},
      {"not_modelled", list_of(object({{"mechanism", text()}, {"text", text()}}))},
      {"expect",
       list_of(object({{"text", text()},
                       {"observed_ns", value()},
                       {"observed", maybe(text())},
                       {"held", maybe(flag())},
                       {"lower_bound", flag()}}))},
      {"liveness", maybe(object({{"began_ns", integer()},
                                 {"bound_ns", count()},
                                 {"core", list_of(integer())},
                                 {"took_ns", value()}}))},
      {"markers", ref("markers")},
  }, {"data_loss", "impact", "reason", "metrics", "latencies", "skipped_ns", "skipped_data_plane_ns"});
}

Json election_round() {
  return object({{"at_ns", integer()},
                 {"type", text()},
                 {"candidate", text()},
                 {"epoch", integer()},
                 {"trigger", text()},
                 {"won", flag()},
                 {"votes", list_of(object({{"voter", maybe(text())}, {"result", text()}, {"after_ns", value()}}))},
                 {"text", text()}});
}

Json failover() {
  return object({{"fault", maybe(text())},
                 {"fault_at_ns", integer()},
                 {"cause", maybe(text())},
                 {"epochs", count()},
                 {"elections", count()},
                 {"leader", maybe(text())},
                 {"phases",
                  {{"oneOf", Json::array({phases(phases_of(cluster::Coordination::kKraft)),
                                          phases(phases_of(cluster::Coordination::kZookeeper)),
                                          phases(ensemble_phases())})}}},
                 {"previous_leader", maybe(text())},
                 {"epoch", value()},
                 {"faults", list_of(count())},
                 {"rounds", list_of(election_round())}},
                {"previous_leader", "epoch", "faults", "rounds"});
}

Json kinds() {
  Json names = Json::array();
  for (int kind = 0; kind < measure::kKinds; ++kind) names.push_back(line(static_cast<measure::Kind>(kind)));
  return names;
}

/// The names of all of them; a result has those of its coordination.
Json metrics() {
  Json names = Json::array();
  for (const measure::Metric& row : measure::metrics()) names.push_back(row.name);
  return names;
}

Json reason() {
  return object({{"kind", {{"enum", Json::array({"timeout", "rejection", "unreachable", "exit"})}}},
                 {"request", maybe(text())},
                 {"key", maybe(text())},
                 {"error", maybe(text())},
                 {"timeout_ns", maybe(count())},
                 {"peer", maybe(text())}});
}

Json entry() {
  return object({{"at_ns", integer()},
                 {"kind", {{"enum", kinds()}}},
                 {"nodes", list_of(text())},
                 {"text", text()},
                 {"cause", maybe(count())},
                 {"duration_ns", maybe(count())},
                 {"open", flag()},
                 {"count", maybe(count())},
                 {"total", maybe(count())},
                 {"reasons", list_of(reason())},
                 {"faults", list_of(count())}},
                {"faults"});
}

Json metric() {
  Json pers = Json::array();
  for (const measure::TableCard& table : measure::tables()) {
    if (std::ranges::any_of(measure::metrics(), [&](const auto& row) { return row.per == table.per; })) {
      pers.push_back(table.per);
    }
  }
  Json at_least = Json::object();
  for (const AtLeast& one : lower_bounds_of({})) at_least[one.statistic] = mean();
  at_least = object(std::move(at_least));
  at_least["description"] = "lower bounds that include the `open` intervals; null if the statistic is exact";
  return object({{"unit", {{"enum", Json::array({line(measure::Unit::kNanoseconds),
                                                line(measure::Unit::kPartitionNanoseconds),
                                                line(measure::Unit::kCount)})}}},
                 {"per", {{"enum", std::move(pers)}}},
                 {"count", count()},
                 {"mean", mean()},
                 {"min", value()},
                 {"p50", value()},
                 {"p90", value()},
                 {"p99", value()},
                 {"max", value()},
                 {"recorded", flag()},
                 {"open", count()},
                 {"at_least", std::move(at_least)},
                 {"samples", list_of(list_of(integer()))},
                 {"open_samples", list_of(list_of(integer()))},
                 {"entries", {{"type", "object"}, {"additionalProperties", ref("metric")}}}},
                {"at_least", "samples", "open_samples", "entries"});
}

Json missing_reasons() {
  Json names = Json::array();
  for (const Missing reason : kMissingReasons) names.push_back(reason_name(reason));
  return names;
}

Json side() {
  Json failure = object({{"seed", ref("seed")},
                         {"verdict", verdicts()},
                         {"invariant", maybe(text())},
                         {"detail", maybe(text())},
                         {"reason", maybe(text())},
                         {"digest", ref("digest")},
                         {"reproduce", text()}},
                        {"reason"});
  Json happened = object(
      {{"runs", count()}, {"times", count()}, {"longest_ns", value()}, {"worst_seed", ref("seed")}, {"open", count()}});
  Json loss = object({{"metric", text()}, {"runs", count()}, {"most", value()}, {"worst_seed", ref("seed")}});
  Json expectation = object({{"text", text()},
                             {"observed_ns", value()},
                             {"observed", maybe(text())},
                             {"held", maybe(flag())},
                             {"lower_bound", flag()}});
  return object({{"label", text()},
                 {"point", {{"type", "object"},
                            {"description",
                             "the parameter values of this grid point, by JSON pointer; empty without a grid"}}},
                 {"scenario", ref("scenario")},
                 {"coordination", coordinations()},
                 {"runs", count()},
                 {"held", count()},
                 {"violated", count()},
                 {"inconclusive", count()},
                 {"events", count()},
                 {"digest", ref("digest")},
                 {"failures", list_of(std::move(failure))},
                 {"happened", by_name(kinds(), std::move(happened))},
                 {"markers", ref("markers")},
                 {"unmet", list_of(text())},
                 {"sample_seeds", list_of(ref("seed"))},
                 {"metrics", by_name(metrics(), ref("metric"))},
                 {"missing_metrics",
                  list_of(object({{"metric", text()}, {"reason", {{"enum", missing_reasons()}}}, {"text", text()}}))},
                 {"losses", list_of(std::move(loss))},
                 {"not_modelled", list_of(object({{"mechanism", text()}, {"text", text()}, {"runs", count()}}))},
                 {"expect", list_of(std::move(expectation))}},
                {"sample_seeds", "missing_metrics"});
}

Json different_roles_schema() {
  const Json roles = object({{"side", count()},
                             {"times", count()},
                             {"broker", count()},
                             {"dedicated_controller", count()},
                             {"active_controller", count()}});
  return list_of(object({{"fault", text()}, {"baseline", roles}, {"variant", roles}, {"text", text()}}));
}

Json comparison() {
  const Json share{{"type", "number"}, {"minimum", 0}, {"maximum", 1}};
  Json findings = Json::array();
  for (const auto finding :
       {measure::Finding::kBetter, measure::Finding::kWorse, measure::Finding::kAlike, measure::Finding::kOpen}) {
    findings.push_back(line(finding));
  }
  Json missing = missing_reasons();
  missing.push_back(nullptr);
  return object(
      {{"baseline", text()},
       {"matters", {{"type", "number"}}},
       {"looks", list_of(object({{"seeds", count()}, {"known", share}}))},
       {"enough", flag()},
       {"outcomes",
        list_of(object({{"design", text()}, {"failover", count()}, {"none", count()}, {"unfinished", count()}}))},
       {"findings", list_of(object({{"design", text()},
                                    {"metric", {{"enum", metrics()}}},
                                    {"entry", maybe(text())},
                                    {"finding", {{"enum", std::move(findings)}}},
                                    {"pairs", count()},
                                    {"mean", mean()},
                                    {"low", mean()},
                                    {"high", mean()},
                                    {"wins", {{"type", Json::array({"number", "null"})}}},
                                    {"pairs_wanted", count()},
                                    {"baseline_open", count()},
                                    {"design_open", count()}}))},
       {"limits", list_of(object(
                      {{"design", text()}, {"limit", text()}, {"kept", maybe(flag())}, {"entries", list_of(text())}}))},
       {"also_different",
        list_of(object({{"design", text()}, {"what", text()}, {"baseline", text()}, {"here", text()}}))},
       {"to_be_weighed", list_of(text())},
       {"differing", list_of(object({{"design", text()}, {"metric", {{"enum", metrics()}}}}))},
       {"worst",
        list_of(object(
            {{"design", text()}, {"metric", {{"enum", metrics()}}}, {"seed", ref("seed")}, {"reproduce", text()}}))},
       {"different_roles", different_roles_schema()},
       {"quantiles", list_of(object({{"design", text()},
                                     {"metric", text()},
                                     {"entry", maybe(text())},
                                     {"count", count()},
                                     {"p50", value()},
                                     {"p99", value()},
                                     {"p50_at_least", value()},
                                     {"p99_at_least", value()},
                                     {"missing", {{"enum", std::move(missing)}}}}))},
       {"notes", list_of(text())}},
      {"differing"});
}

/// Of a sweep or, with what follows from it, of a comparison.
Json sweep() {
  Json difference = object({{"pairs", count()},
                            {"mean", mean()},
                            {"low", mean()},
                            {"high", mean()},
                            {"ks", {{"type", Json::array({"number", "null"})}, {"minimum", 0}, {"maximum", 1}}},
                            {"open", count()},
                            {"entry", maybe(text())}});
  return object({{"kraftsim", ref("build")},
                 {"seeds", object({{"first", ref("seed")}, {"last", ref("seed")}})},
                 {"interrupted", flag()},
                 {"sides", list_of(ref("side"))},
                 {"recorded_by", maybe(text())},
                 {"caveats", list_of(text())},
                 {"digest", ref("digest")},
                 {"different_roles", different_roles_schema()},
                 {"differences", by_name(metrics(), std::move(difference))},
                 {"comparison", comparison()},
                 {"verdict", verdicts()},
                 {"reasons",
                  list_of(object({{"code", text()}, {"subject", text()}, {"runs", count()}, {"text", text()}}))},
                 {"tolerated_runs", count()},
                 {"precision_reached", flag()}},
                {"different_roles", "differences", "comparison", "verdict", "reasons", "tolerated_runs",
                 "precision_reached"});
}

}  // namespace

std::string result_schema() {
  const Json digest{{"type", "string"}, {"pattern", "^[0-9a-f]{16}$"}};
  const Json seed{{"type", "string"}, {"pattern", "^[0-9]{1,20}$"}};
  const Json value_or_null = maybe(integer());
  const Json run_object = object({{"kraftsim", ref("build")},
                                  {"scenario", ref("scenario")},
                                  {"seed", ref("seed")},
                                  {"verdict", verdicts()},
                                  {"runs", list_of(ref("run"))},
                                  {"different_roles", different_roles_schema()}},
                                 {"different_roles", "verdict"});
  Json schema{
      {"$schema", "https://json-schema.org/draft/2020-12/schema"},
      {"title", "kraftsim result"},
      {"description",
       "The output of run, sweep, compare and assess with --format json. "
       "Durations are integer nanoseconds of simulated time. "
       "Phases are measured from the fault, and are null if they were not reached."},
      {"oneOf", Json::array({run_object, sweep()})},
      {"$defs",
       {{"build", object({{"version", text()}, {"commit", text()}, {"compiler", text()}})},
        {"scenario", object({{"name", text()}, {"hash", digest}, {"assumptions", list_of(text())}}, {"assumptions"})},
        {"value", value_or_null},
        {"digest", digest},
        {"seed", seed},
        {"quantiles", quantiles()},
        {"entry", entry()},
        {"failover", failover()},
        {"markers", markers()},
        {"run", with_rolling_restarts(with_availability(with_engine(with_metadata_disks(run()), known_bug_of_run())))},
        {"metric", metric()},
        {"side", with_engine(side(), known_bug_of_side())}}}};
  Json assessment = assessment_schema(schema["$defs"]);
  schema["oneOf"].push_back(std::move(assessment));
  return schema.dump(2) + '\n';
}

}  // namespace kraftsim::report
