// Each type lists its members once, for both directions.
#include "sim/analysis/explore/saved.hpp"

#include "sim/analysis/swarm/saved_part.hpp"

namespace kraftsim::scenario {

static void to_json(Document& json, const SwarmFailure& failure) { json = saved_failure(failure); }
static void from_json(const Document& json, SwarmFailure& failure) { failure = parse_failure(json); }

static void to_json(Document& json, const InconclusiveReason& reason) {
  json = Document::array({line(reason.code), reason.subject});
}
static void from_json(const Document& json, InconclusiveReason& reason) {
  reason = {reason_code_named(json.at(0).get<std::string>()), json.at(1)};
}

}  // namespace kraftsim::scenario

namespace kraftsim::explore {

using scenario::Document;

// NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE supports ordered_json only from version 3.12.
#define KRAFTSIM_SAVED_MEMBERS(Type, ...)                                         \
  static void to_json(Document& nlohmann_json_j, const Type& nlohmann_json_t) {   \
    NLOHMANN_JSON_EXPAND(NLOHMANN_JSON_PASTE(NLOHMANN_JSON_TO, __VA_ARGS__))      \
  }                                                                               \
  static void from_json(const Document& nlohmann_json_j, Type& nlohmann_json_t) { \
    NLOHMANN_JSON_EXPAND(NLOHMANN_JSON_PASTE(NLOHMANN_JSON_FROM, __VA_ARGS__))    \
  }

KRAFTSIM_SAVED_MEMBERS(Example, seed, faults, scenario)
KRAFTSIM_SAVED_MEMBERS(Occurrences, runs, text, first, reason)
KRAFTSIM_SAVED_MEMBERS(FailingWindow, seed, after, from_ns, to_ns)
KRAFTSIM_SAVED_MEMBERS(FailingFault, placements, width_ns, windows, has_more_windows)
KRAFTSIM_SAVED_MEMBERS(FailureGroup, first, first_faults, placements, faults)
KRAFTSIM_SAVED_MEMBERS(Point, at_ns, value, is_lower_bound, fault, lasts)
KRAFTSIM_SAVED_MEMBERS(Worst, runs, lower_bounds, value, example, series, example_lasts, lasting, first_lasting)
KRAFTSIM_SAVED_MEMBERS(Result, baselines, first_placements, second_placements, recoveries, passed, events, digest,
                       by_type, failures, inconclusive, known_bugs, passed_with, not_modelled, decided, worst)
KRAFTSIM_SAVED_MEMBERS(PlannedRun, seed, mode, placements, equivalent, ended_early, settles)
KRAFTSIM_SAVED_MEMBERS(Plan, name, identity, seeds, modes, types, metrics, from_ns, to_ns, depth, allow_known_bugs,
                       stop_at_first, engine_release, notes, runs, has_default_metrics, untested_limits,
                       limits_left_to_sweep)
#undef KRAFTSIM_SAVED_MEMBERS

Document saved_plan(const Plan& plan) {
  Document json = plan;
  json["engine_builds"] = Document::array();
  for (const external::EngineBuild& build : plan.engine_builds) {
    json["engine_builds"].push_back(
        {{"release", build.release}, {"local", build.is_local}, {"program", build.program}});
  }
  return json;
}

Plan parse_plan(const Document& json) {
  Plan plan = json.get<Plan>();
  for (const Document& build : json.at("engine_builds")) {
    plan.engine_builds.push_back(
        {.release = build.at("release"), .program = build.at("program"), .is_local = build.at("local")});
  }
  return plan;
}

Document saved_part(const Part& part) {
  return {{"first", part.positions.first}, {"end", part.positions.end}, {"result", part.result}};
}

Part parse_part(const Document& json) { return {{json.at("first"), json.at("end")}, json.at("result").get<Result>()}; }

}  // namespace kraftsim::explore
