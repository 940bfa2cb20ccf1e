// Builds the engine keys of JSON results. schema.cpp describes them.
#include "sim/report/data/engine_json.hpp"

#include <string>

#include "sim/report/engine_notes.hpp"

namespace kraftsim::report {
namespace {

void add_engine_identity(const cluster::ClusterSpec& spec, const std::string& release, scenario::Document& json) {
  json["engine"] = engine_name(spec);
  json["engine_release"] = release;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    json["controller_engines"][cluster::name(node.id, spec.naming())] = line(node.engine);
  }
  json["known_bugs"] = scenario::Document::array();
}

}  // namespace

void add_engine_keys(const scenario::Scenario& scenario, const scenario::RunResult& run, scenario::Document& json) {
  const cluster::ClusterSpec& spec = scenario.spec(run.coordination);
  if (!uses_external_engine(spec)) return;
  add_engine_identity(spec, run.engine_release, json);
  json["engine_builds"] = scenario::Document::array();
  for (const external::EngineBuild& build : run.engine_builds) {
    json["engine_builds"].push_back(
        {{"release", build.release}, {"jars", build.jars}, {"local", build.is_local}, {"program", build.program}});
  }
  json["engine_steps"] = run.engine_steps;
  for (const check::KnownBugHit& hit : run.known_bugs) {
    json["known_bugs"].push_back({{"name", hit.name},
                                  {"summary", hit.summary},
                                  {"invariant", hit.invariant},
                                  {"detail", hit.detail},
                                  {"first_at_ns", kraft::nanos(hit.first_at)},
                                  {"count", hit.count},
                                  {"affects_safety", hit.affects_safety}});
  }
}

void add_engine_keys(const Side& side, scenario::Document& json) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  if (!uses_external_engine(spec)) return;
  add_engine_identity(spec, engine_release(side), json);
  for (const KnownBugRuns& bug : known_bug_runs(side)) {
    json["known_bugs"].push_back({{"name", bug.name},
                                  {"summary", bug.summary},
                                  {"runs", bug.runs},
                                  {"violations", bug.violations},
                                  {"first_seed", std::to_string(bug.first_seed)}});
  }
}

}  // namespace kraftsim::report
