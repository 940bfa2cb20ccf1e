// Objects are built in the order in which their keys are to appear. One function per object of the schema, so that the
// two can be read side by side.
#include "sim/report/data/json.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "core/base/overloaded.hpp"
#include "sim/experiment/comparison_runner.hpp"
#include "sim/measure/catalogue/unknown.hpp"
#include "sim/narrative/round_text.hpp"
#include "sim/narrative/impact.hpp"
#include "sim/measure/catalogue/tables.hpp"
#include "sim/report/assumptions.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/conclusion.hpp"
#include "sim/report/data/availability_json.hpp"
#include "sim/report/data/disk_json.hpp"
#include "sim/report/data/engine_json.hpp"
#include "sim/report/data/roll_json.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/text/trade_offs.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {
namespace {

using Json = nlohmann::ordered_json;
using scenario::RunResult;

Json or_null(const std::optional<std::int64_t>& value) { return value ? Json(*value) : Json(); }
Json or_null(const std::optional<std::string>& value) { return value ? Json(*value) : Json(); }
Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

std::string dump(const Json& json) {
  // Bytes that are no UTF-8 can only come from the names in a scenario file; they are replaced, not refused.
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

Json build_json(const Build& build) {
  return {{"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}};
}

Json scenario_json(const scenario::Scenario& scenario) {
  Json json{{"name", scenario.name}, {"hash", kraft::hex(scenario.hash)}};
  if (const std::vector<std::string> assumed = assumptions(scenario); !assumed.empty()) json["assumptions"] = assumed;
  return json;
}

Json quantiles_json(const measure::Sorted& samples) {
  return {{"count", samples.count()},
          {"p50", or_null(samples.quantile(500'000))},
          {"p90", or_null(samples.quantile(900'000))},
          {"p99", or_null(samples.quantile(990'000))},
          {"max", or_null(samples.max())}};
}

Json name_json(const std::optional<cluster::NodeId>& node, cluster::Naming naming) {
  return node ? Json(cluster::name(*node, naming)) : Json();
}

Json rounds_json(const measure::Failover& failover, cluster::Naming naming) {
  Json rounds = Json::array();
  for (const measure::ElectionRound& round : failover.rounds) {
    Json votes = Json::array();
    for (const measure::RoundVote& vote : round.votes) {
      votes.push_back(Json{{"voter", name_json(vote.voter, naming)},
                           {"result", line(vote.result)},
                           {"after_ns", vote.after ? Json(vote.after->count()) : Json()}});
    }
    rounds.push_back(Json{{"at_ns", kraft::nanos(round.at)},
                          {"type", line(round.type)},
                          {"candidate", name_json(round.candidate, naming)},
                          {"epoch", round.epoch},
                          {"trigger", round.trigger},
                          {"won", round.won},
                          {"votes", std::move(votes)},
                          {"text", round_text(round, naming)}});
  }
  return rounds;
}

Json markers_json(const check::MarkerCounts& counts) {
  Json json = Json::object();
  for (std::size_t i = 0; i < check::kMarkers; ++i) json[check::marker_names()[i].name] = counts[i];
  return json;
}

/// Each table of the timeline, as a list of its rows.
Json timeline_json(const RunResult& run) {
  Json timeline = Json::object();
  for (const measure::TableCard& table : measure::tables()) {
    if (!table.timeline) continue;
    Json& rows = timeline[table.name] = Json::array();
    for (std::size_t row = 0; row < table.rows(run.measures); ++row) {
      Json json = Json::object();
      for (const measure::ColumnCard& column : columns_of(table)) {
        json[column.name] = visit(
            kraft::overloaded{[&](measure::NumberOf value) { return or_null(value(run.measures, row)); },
                              [&](measure::TextOf value) { return Json(value(run.measures, row)); }},
            column.value);
      }
      rows.push_back(std::move(json));
    }
  }
  return timeline;
}

Json unavailable_json(const measure::Unavailable& unavailable) {
  return {{"controller", unavailable.controller.count()},
          {"controller_longest", unavailable.controller_longest.count()},
          {"changes", unavailable.changes.count()},
          {"changes_longest", unavailable.changes_longest.count()},
          {"write_gap", unavailable.write_gap.count()},
          {"partitions", unavailable.partitions.count()},
          {"partitions_longest", unavailable.partitions_longest.count()},
          {"commits", unavailable.controller.count()}};  // deprecated
}

/// The metrics with a value that was still growing at the end, each with the largest such value.
Json lower_bounds_json(const measure::Measures& measures) {
  Json bounds = Json::object();
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.so_far == nullptr) continue;
    std::optional<std::int64_t> largest;
    for (const measure::Sample& sample : metric.observed(measures)) {
      if (sample.open) largest = std::max(largest.value_or(0), sample.value);
    }
    if (largest) bounds[metric.name] = *largest;
  }
  return bounds;
}

/// The metrics that have one value for each run.
Json run_metrics_json(const measure::Measures& measures) {
  Json values = Json::object();
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.per != "run" || metric.is_alias() || missing_input(metric, measures)) continue;
    if (const auto sample = metric.sample(measures, 0)) values[metric.name] = sample->value;
  }
  return values;
}

Json latencies_json(const measure::Measures& measures) {
  Json latencies = Json::object();
  for (const measure::Metric* metric : measure::latency_metrics()) {
    latencies[metric->name] = quantiles_json(measure::Sorted(metric->samples(measures)));
  }
  return latencies;
}

Json reason_json(const RunResult& run) {
  return run.verdict == scenario::Verdict::kInconclusive ? Json(line(run.reason.code)) : Json();
}

Json not_modelled_json(const measure::Measures& measures) {
  Json notes = Json::array();
  for (const measure::NotModelled& gap : measures.not_modelled) {
    notes.push_back(Json{{"mechanism", line(gap.mechanism)}, {"text", gap.text}});
  }
  return notes;
}

Json impact_json(const scenario::Scenario& scenario, const RunResult& run) {
  Json rows = Json::array();
  for (const measure::ImpactRow& row : measure::impact_table(run.measures, scenario.spec(run.coordination))) {
    rows.push_back(
        Json{{"area", line(row.area)}, {"label", title(row.area)}, {"status", line(row.status)}, {"text", row.text}});
  }
  return rows;
}

Json one_run_json(const scenario::Scenario& scenario, const RunResult& run) {
  const bool violated = run.verdict == scenario::Verdict::kViolated;
  const auto loss = measure::data_loss(run.measures);
  Json failovers = Json::array();
  for (const auto& failover : run.measures.failovers) {
    failovers.push_back(failover_json(failover, run.measures.naming(), phases_of(run.coordination)));
  }
  Json ensemble = Json::array();
  for (const auto& failover : run.measures.ensemble) {
    ensemble.push_back(failover_json(failover, run.measures.naming(), ensemble_phases()));
  }
  Json expectations = Json::array();
  for (const scenario::ExpectationResult& expectation : run.expect) {
    expectations.push_back(Json{{"text", expectation.text},
                                {"observed_ns", or_null(expectation.observed_ns)},
                                {"observed", text_or_null(expectation.observed)},
                                {"held", expectation.held ? Json(*expectation.held) : Json()},
                                {"lower_bound", expectation.lower_bound}});
  }
  Json liveness;
  if (run.liveness) {
    Json core = Json::array();
    for (const cluster::NodeId node : run.liveness->core) core.push_back(node.value());
    liveness = Json{{"began_ns", kraft::nanos(run.liveness->began)},
                    {"bound_ns", run.liveness->bound.count()},
                    {"core", std::move(core)},
                    {"took_ns", run.liveness->took ? Json(run.liveness->took->count()) : Json()}};
  }
  const measure::Measures& measures = run.measures;
  const auto quantiles = [](const std::vector<std::int64_t>& samples) {
    return quantiles_json(measure::Sorted(samples));
  };
  return {{"coordination", line(run.coordination)},
          {"verdict", line(run.verdict)},
          {"invariant", or_null(run.invariant)},
          {"detail", text_or_null(run.detail)},
          {"reason", reason_json(run)},
          {"violated_at_ns", violated ? Json(kraft::nanos(run.violated_at)) : Json()},
          {"digest", kraft::hex(run.digest)},
          {"events", run.events},
          {"simulated_ns", run.simulated.count()},
          {"skipped_ns", run.measures.skipped.count()},
          {"skipped_data_plane_ns", run.measures.skipped_data.count()},
          {"ended_ns", (run.simulated - run.began.value_or(kraft::Time{}).time_since_epoch()).count()},
          {"wall_ns", run.wall.count()},
          {"summary", measures.summary},
          {"data_loss", loss ? Json(line(*loss)) : Json()},
          {"impact", impact_json(scenario, run)},
          {"story", story_json(run.measures)},
          {"failovers", std::move(failovers)},
          {"ensemble_failovers", std::move(ensemble)},
          {"timeline", timeline_json(run)},
          {"commit_latency_ns", quantiles(measures.commit.total_ns)},
          {"commit_latency_by_time_ns",
           {{"before", quantiles_json(commit_latency(measures, measure::When::kBefore))},
            {"during", quantiles_json(commit_latency(measures, measure::When::kDuring))},
            {"after", quantiles_json(commit_latency(measures, measure::When::kAfter))}}},
          {"commit_stages_ns",
           {{"lingered", quantiles(measures.commit.lingered_ns)},
            {"leader_durable", quantiles(measures.commit.leader_durable_ns)},
            {"replicated", quantiles(measures.commit.replicated_ns)}}},
          {"metadata_propagation_ns", quantiles(measure::find_metric("metadata_propagation")->samples(measures))},
          {"operations",
           {{"ok", measures.operations.ok},
            {"failed", measures.operations.failed},
            {"errors", measures.operations.errors},
            {"latency_ns", quantiles(measure::find_metric("operation_latency")->samples(measures))},
            {"unanswered", measures.operations.unanswered}}},
          {"unavailable_ns", unavailable_json(measures.unavailable)},
          {"partitions_unserved_most", measures.unavailable.partitions_most},
          {"metrics", run_metrics_json(measures)},
          {"latencies", latencies_json(measures)},
          {"lower_bounds", lower_bounds_json(measures)},
          {"not_modelled", not_modelled_json(measures)},
          {"expect", std::move(expectations)},
          {"liveness", std::move(liveness)},
          {"markers", markers_json(run.markers)}};
}

// ---- sweeps ----

Json mean_json(const std::optional<double>& mean) {
  return mean ? scenario::parse_document(mean_data(*mean)) : Json();
}

/// The first release listed the metrics of failovers for both modes, so they keep their keys even without samples.
bool has_key(const measure::Metric& metric, const Side& side) {
  return metric.per == "failover" || !is_of_other_mode(metric, side.coordination);
}

Json metric_json(const Samples& samples, const Side& side, bool raw) {
  Json json{{"unit", line(samples.metric->unit)},
            {"per", samples.metric->per},
            {"count", samples.all.count()},
            {"mean", mean_json(samples.all.mean())},
            {"min", or_null(samples.all.min())},
            {"p50", or_null(samples.all.quantile(500'000))},
            {"p90", or_null(samples.all.quantile(900'000))},
            {"p99", or_null(samples.all.quantile(990'000))},
            {"max", or_null(samples.all.max())},
            {"recorded", samples.recorded},
            {"open", samples.observed.open()}};
  for (const auto& [statistic, bound] : lower_bounds_of(samples)) {
    if (samples.observed.open() > 0) json["at_least"][statistic] = mean_json(bound);
  }
  if (raw) {
    Json lists = Json::array();
    for (const RunResult* run : side.runs)
      lists.push_back(samples_of(*samples.metric, run->measures, samples.entry).all);
    json["samples"] = std::move(lists);
  }
  if (raw && samples.observed.open() > 0) {
    for (const RunResult* run : side.runs) {
      Json& bounds = json["open_samples"].emplace_back(Json::array());
      for (const measure::Sample& sample : samples_of(*samples.metric, run->measures, samples.entry).observed) {
        if (sample.open) bounds.push_back(sample.value);
      }
    }
  }
  for (const Samples& each : samples.entries) json["entries"][each.entry] = metric_json(each, side, raw);
  return json;
}

void add_caveats(Json& side, const std::vector<Caveat>& caveats) {
  Json losses = Json::array();
  Json gaps = Json::array();
  for (const Caveat& caveat : caveats) {
    if (caveat.is_loss) {
      losses.push_back({{"metric", caveat.name},
                        {"runs", caveat.runs},
                        {"most", or_null(caveat.amount)},
                        {"worst_seed", std::to_string(caveat.seed)}});
    } else {
      gaps.push_back({{"mechanism", caveat.name}, {"text", caveat.text}, {"runs", caveat.runs}});
    }
  }
  side["losses"] = std::move(losses);
  side["not_modelled"] = std::move(gaps);
}

Json sweep_expectations_json(const Summary& summary) {
  Json list = Json::array();
  for (const scenario::ExpectationResult& result : summary.expect) {
    list.push_back({{"text", result.text},
                    {"observed_ns", or_null(result.observed_ns)},
                    {"observed", text_or_null(result.observed)},
                    {"held", result.held ? Json(*result.held) : Json()},
                    {"lower_bound", result.lower_bound}});
  }
  return list;
}

Json different_roles_json(const std::vector<SidesDiffer>& differences) {
  const auto roles = [&](std::size_t side, const RolesHit& hit) {
    return Json{{"side", side},
                {"times", hit.times},
                {"broker", hit.broker},
                {"dedicated_controller", hit.dedicated_controller},
                {"active_controller", hit.active_controller}};
  };
  Json list = Json::array();
  for (const SidesDiffer& one : differences) {
    list.push_back({{"fault", one.fault},
                    {"baseline", roles(one.baseline, one.roles.baseline)},
                    {"variant", roles(one.variant, one.roles.variant)},
                    {"text", one.text}});
  }
  return list;
}

Json missing_metrics_json(const Summary& summary, const SweepFacts& facts) {
  Json list = Json::array();
  for (const measure::Metric* metric : facts.metrics) {
    const std::optional<Missing> reason = why_missing(summary, *metric);
    if (!reason) continue;
    list.push_back({{"metric", metric->name},
                    {"reason", reason_name(*reason)},
                    {"text", missing_text(*metric, *reason, shown_label(*summary.side))}});
  }
  return list;
}

Json side_json(const Summary& summary, const SweepFacts& facts) {
  const bool raw = facts.samples;
  const Side& side = *summary.side;
  Json metrics = Json::object();
  metrics.get_ref<Json::object_t&>().reserve(summary.metrics.size());  // growing would copy every sample
  for (const Samples& samples : summary.metrics) {
    if (!has_key(*samples.metric, side) || !facts.shows(*samples.metric)) continue;
    metrics[samples.metric->name] = metric_json(samples, side, raw);
  }
  Json seeds = Json::array();
  Json failures = Json::array();
  for (const RunResult* run : side.runs) {
    seeds.push_back(std::to_string(run->seed));
    if (run->verdict == scenario::Verdict::kHeld) continue;
    failures.push_back(Json{{"seed", std::to_string(run->seed)},
                            {"verdict", line(run->verdict)},
                            {"invariant", or_null(run->invariant)},
                            {"detail", text_or_null(run->detail)},
                            {"reason", reason_json(*run)},
                            {"digest", kraft::hex(run->digest)},
                            {"reproduce", reproduce_line(*side.scenario, *run)}});
  }
  Json happened = Json::object();
  for (const Happened& what : summary.happened) {
    happened[line(what.kind)] = Json{{"runs", what.runs},
                                     {"times", what.times},
                                     {"longest_ns", what.longest ? Json(what.longest->count()) : Json()},
                                     {"worst_seed", std::to_string(what.worst_seed)},
                                     {"open", what.open}};
  }
  Json unmet = Json::array();
  for (const check::Marker marker : summary.unmet) unmet.push_back(line(marker));
  Json point = Json::object();
  for (const PointValue& value : side.point) {
    const Json parsed = scenario::try_parse_document(value.value);
    point[value.pointer] = parsed.is_discarded() ? Json(value.value) : parsed;
  }
  Json json{{"label", side.label},
            {"point", std::move(point)},
            {"scenario", scenario_json(*side.scenario)},
            {"coordination", line(side.coordination)},
            {"runs", side.runs.size()},
            {"held", summary.verdicts.held},
            {"violated", summary.verdicts.violated},
            {"inconclusive", summary.verdicts.inconclusive},
            {"events", summary.events},
            {"digest", kraft::hex(summary.digest)},
            {"failures", std::move(failures)},
            {"happened", std::move(happened)},
            {"markers", markers_json(summary.markers)},
            {"unmet", std::move(unmet)}};
  if (raw) json["sample_seeds"] = std::move(seeds);  // whose samples the lists are, in their order
  json["metrics"] = std::move(metrics);
  if (!facts.metrics.empty()) json["missing_metrics"] = missing_metrics_json(summary, facts);
  add_caveats(json, summary.caveats);
  json["expect"] = sweep_expectations_json(summary);
  add_engine_keys(side, json);
  return json;
}

Json sweep_object(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides) {
  Json list = Json::array();
  for (const Summary& side : sides) list.push_back(side_json(side, facts));
  return {{"kraftsim", build_json(build)},
          {"seeds", seeds_json(facts.seeds)},
          {"interrupted", lacks_runs(facts.rule.ending)},
          {"sides", std::move(list)},
          {"recorded_by", text_or_null(facts.recorded_by)},
          {"caveats", caveat_sentences(sides)},
          {"digest", kraft::hex(digest_of(sides))}};
}

Json compared_quantiles_json(const MetricQuantiles& row, const std::string& design) {
  const auto value = [](const std::optional<measure::Sample>& sample, bool open) {
    return sample && sample->open == open ? Json(sample->value) : Json();
  };
  return {{"design", design},
          {"metric", row.metric->name},
          {"entry", text_or_null(row.entry)},
          {"count", row.count},
          {"p50", value(row.p50, false)},
          {"p99", value(row.p99, false)},
          {"p50_at_least", value(row.p50, true)},
          {"p99_at_least", value(row.p99, true)},
          {"missing", row.missing ? Json(reason_name(*row.missing)) : Json()}};
}

Json difference_json(const Difference& difference) {
  const auto& mean = difference.mean;
  return {{"pairs", difference.pairs},
          {"mean", mean ? mean_json(mean->mean) : Json()},
          {"low", mean ? mean_json(mean->low) : Json()},
          {"high", mean ? mean_json(mean->high) : Json()},
          {"ks", difference.ks ? Json(std::round(*difference.ks * 1e6) / 1e6) : Json()},
          {"open", difference.open},
          {"entry", text_or_null(difference.entry)}};
}

}  // namespace

Json reasons_json(const std::vector<cluster::Reason>& reasons, cluster::Naming naming) {
  Json list = Json::array();
  for (const cluster::Reason& reason : reasons) {
    list.push_back(Json{{"kind", line(reason.kind)},
                        {"request", text_or_null(reason.request)},
                        {"key", text_or_null(reason.key)},
                        {"error", text_or_null(reason.error)},
                        {"timeout_ns", reason.timeout ? Json(reason.timeout->count()) : Json()},
                        {"peer", name_json(reason.peer, naming)}});
  }
  return list;
}

Json failover_json(const measure::Failover& failover, cluster::Naming naming,
                   std::span<const cluster::Phase> phases_told) {
  Json phases = Json::object();
  for (const cluster::Phase phase : phases_told) {
    const auto& reached = failover.at(phase);
    phases[line(phase)] = reached ? Json(reached->count()) : Json();
  }
  return {{"fault", text_or_null(failover.fault)},
          {"fault_at_ns", kraft::nanos(failover.fault_at)},
          {"cause", text_or_null(failover.cause)},
          {"epochs", failover.epochs},
          {"elections", failover.elections},
          {"leader", name_json(failover.leader, naming)},
          {"phases", std::move(phases)},
          {"previous_leader", name_json(failover.previous_leader, naming)},
          {"epoch", or_null(failover.epoch)},
          {"faults", failover.faults},
          {"rounds", rounds_json(failover, naming)}};
}

Json story_json(const measure::Measures& measures) {
  Json story = Json::array();
  for (const measure::Entry& entry : measures.story) {
    Json nodes = Json::array();
    for (const cluster::NodeId node : entry.nodes) nodes.push_back(cluster::name(node, measures.naming()));
    story.push_back(Json{{"at_ns", kraft::nanos(entry.at)},
                         {"kind", line(entry.kind)},
                         {"nodes", std::move(nodes)},
                         {"text", entry.text},
                         {"cause", entry.cause ? Json(*entry.cause) : Json()},
                         {"faults", entry.faults},
                         {"duration_ns", entry.duration ? Json(entry.duration->count()) : Json()},
                         {"open", entry.open},
                         {"count", or_null(entry.count)},
                         {"total", or_null(entry.total)},
                         {"reasons", reasons_json(entry.reasons, measures.naming())}});
  }
  return story;
}

std::string run_json(const Build& build, const scenario::Scenario& scenario, const std::vector<RunResult>& runs) {
  ENSURE(!runs.empty());
  Json list = Json::array();
  scenario::Verdict verdict = scenario::Verdict::kHeld;
  for (const RunResult& run : runs) {
    verdict = worse_of(verdict, run.verdict);
    ENSURE_EQ(run.seed, runs.front().seed);
    list.push_back(one_run_json(scenario, run));
    add_engine_keys(scenario, run, list.back());
    add_availability_key(run.measures, list.back());
    add_metadata_disks_key(run.measures, list.back());
    add_rolling_restarts_key(run.measures, list.back());
  }
  Json json{{"kraftsim", build_json(build)},
            {"scenario", scenario_json(scenario)},
            {"seed", std::to_string(runs.front().seed)},
            {"verdict", line(verdict)},
            {"runs", std::move(list)}};
  if (runs.size() > 1) json["different_roles"] = different_roles_json(different_roles(scenario, runs));
  return dump(json);
}

scenario::Document seeds_json(const scenario::SeedList& seeds) {
  scenario::Document json{{"first", std::to_string(seeds.first)}, {"last", std::to_string(seeds.last)}};
  if (!seeds.gaps.empty()) json["list"] = line(seeds);
  return json;
}

std::string sweep_json(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides) {
  Json json = sweep_object(build, facts, sides);
  json["different_roles"] = different_roles_json(different_roles(sides));
  if (facts.is_precise) json["precision_reached"] = *facts.is_precise;
  add_conclusion_keys(sweep_conclusion(sides, facts.rule), json);
  return dump(json);
}

Json comparison_json(const std::vector<Summary>& sides, const Comparison& comparison) {
  const auto label = [&](std::size_t side) { return title_of(*sides[side].side); };
  const auto share = [](double value) { return std::round(value * 1e6) / 1e6; };
  std::vector<std::string> labels;
  for (std::size_t i = 0; i < sides.size(); ++i) labels.push_back(label(i));
  Json looks = Json::array();
  for (const measure::Look& look : comparison.looks) {
    looks.push_back({{"seeds", look.seeds}, {"known", share(look.known)}});
  }
  Json outcomes = Json::array();
  Json also = Json::array();
  Json differing = Json::array();
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const Outcomes& of = comparison.outcomes[i];
    outcomes.push_back(
        {{"design", label(i)}, {"failover", of.failovers}, {"none", of.none}, {"unfinished", of.unfinished}});
    for (const measure::Metric* metric : comparison.differing[i]) {
      differing.push_back({{"design", label(i)}, {"metric", metric->name}});
    }
    for (const scenario::Contrast& one : comparison.also_different[i]) {
      also.push_back({{"design", label(i)}, {"what", one.what}, {"baseline", one.a}, {"here", one.b}});
    }
  }
  Json findings = Json::array();
  for (const Versus& versus : comparison.versus) {
    const measure::Judged judged = versus.judged.known();
    const auto rounded = [&](double measure::Estimate::*what) {
      return judged.difference ? mean_json(*judged.difference.*what) : Json();
    };
    findings.push_back({{"design", label(versus.side)},
                        {"metric", versus.metric->name},
                        {"entry", text_or_null(versus.entry)},
                        {"finding", line(judged.finding)},
                        {"pairs", judged.pairs},
                        {"mean", rounded(&measure::Estimate::mean)},
                        {"low", rounded(&measure::Estimate::low)},
                        {"high", rounded(&measure::Estimate::high)},
                        {"wins", judged.better ? Json(share(*judged.better)) : Json()},
                        {"pairs_wanted", judged.wanted},
                        {"baseline_open", judged.baseline_open},
                        {"design_open", judged.design_open}});
  }
  Json limits = Json::array();
  for (const LimitKept& kept : comparison.limits) {
    const Json held = kept.held ? Json(*kept.held) : Json();
    limits.push_back({{"design", label(kept.side)}, {"limit", kept.limit}, {"kept", held}, {"entries", kept.entries}});
  }
  Json quantiles = Json::array();
  for (const MetricQuantiles& row : comparison.quantiles) {
    quantiles.push_back(compared_quantiles_json(row, label(row.side)));
  }
  Json worst = Json::array();
  for (const WorstRun& one : worst_runs(sides, comparison)) {
    worst.push_back({{"design", label(one.side)},
                     {"metric", one.metric->name},
                     {"seed", std::to_string(one.seed)},
                     {"reproduce", reproduce_line(*sides[one.side].side, one.seed)}});
  }
  return {{"baseline", label(0)},         {"matters", comparison.question.matters}, {"looks", std::move(looks)},
          {"enough", comparison.enough},  {"outcomes", std::move(outcomes)},        {"findings", std::move(findings)},
          {"limits", std::move(limits)},  {"also_different", std::move(also)},
          {"to_be_weighed", to_be_weighed(sides, labels)},
          {"differing", std::move(differing)},
          {"worst", std::move(worst)},
          {"different_roles", different_roles_json(different_roles(sides))},
          {"quantiles", std::move(quantiles)},
          {"notes", comparison_notes(sides, comparison)}};
}

std::string compare_json(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides,
                         const Comparison& comparison) {
  Json differences = Json::object();
  for (const measure::Metric& metric : measure::metrics()) {
    if (!has_key(metric, *sides[0].side) || !has_key(metric, *sides[1].side)) continue;
    differences[metric.name] = difference_json(difference(sides[0], sides[1], metric, error_of(comparison)));
  }
  Json json = sweep_object(build, facts, sides);
  json["differences"] = std::move(differences);
  json["comparison"] = comparison_json(sides, comparison);
  add_conclusion_keys(comparison_conclusion(sides, comparison, facts.rule), json);
  return dump(json);
}

}  // namespace kraftsim::report
