// One function for each thing that can be asked for.
#include "sim/web/playground.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "core/base/digest.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/html/events.hpp"
#include "sim/report/html/page.hpp"
#include "sim/report/saved_digest.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::web {
namespace {

using scenario::Document;
using scenario::RunResult;
using scenario::Scenario;
using scenario::Simulation;

constexpr const char* kPath = "playground.json";
constexpr const char* kSamplingPointer = "/jmx";

std::string text_at(const Document& request, const char* key) {
  const auto found = request.find(key);
  if (found == request.end() || !found->is_string()) {
    throw std::invalid_argument("expected a string for '" + std::string(key) + "'");
  }
  return found->get<std::string>();
}

std::uint64_t seed_of(const Document& request) {
  const std::string text = text_at(request, "seed");
  std::uint64_t seed = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seed);
  if (error != std::errc() || end != text.data() + text.size()) {
    throw std::invalid_argument("expected a seed from 0 to 18446744073709551615, got '" + text + "'");
  }
  return seed;
}

Document problems(const std::vector<scenario::Diagnostic>& diagnostics) {
  Document list = Document::array();
  for (const scenario::Diagnostic& one : diagnostics) {
    list.push_back({{"line", one.line},
                    {"column", one.column},
                    {"pointer", one.pointer},
                    {"message", one.message},
                    {"suggestion", one.suggestion},
                    {"warning", one.is_warning}});
  }
  return list;
}

Document coordinations(const std::vector<scenario::Coordination>& all) {
  Document names = Document::array();
  for (const scenario::Coordination coordination : all) names.push_back(line(coordination));
  return names;
}

bool needs_external_engine(const Scenario& scenario) {
  return std::ranges::any_of(scenario.clusters, cluster::uses_external_engine);
}

/// Throws ScenarioError, also for a valid scenario that a browser cannot run.
Scenario read_for_browser(const std::string& text) {
  Scenario scenario = scenario::read_text(text, kPath);
  if (!needs_external_engine(scenario)) return scenario;
  throw scenario::ScenarioError({{kPath, 0, 0, "/engine",
                                  "the playground cannot run the Kafka engine, which needs Java; remove \"engine\" to "
                                  "use the native engine, or run this scenario with 'kraftsim run'",
                                  ""}});
}

bool runs_in_browser(const scenario::BuiltIn& one) {
  const std::string text(one.text);
  // Reading every scenario would delay the page, and the default engine is native.
  return text.find("\"engine\"") == std::string::npos || !needs_external_engine(scenario::read_text(text, kPath));
}

Document list() {
  Document scenarios = Document::array();
  for (const scenario::BuiltIn& one : scenario::built_in_scenarios()) {
    if (runs_in_browser(one)) scenarios.push_back(one.name);
  }
  Document faults = Document::array();
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    const cluster::FaultInfo& card = cluster::info_of(kind);
    const Document example{{card.name, scenario::parse_document(card.example)}};
    faults.push_back({{"name", card.name}, {"example", example.dump()}});
  }
  return {{"scenarios", std::move(scenarios)}, {"faults", std::move(faults)}, {"metrics", report::metrics_for_page()}};
}

Document built_in(const std::string& name) {
  const scenario::BuiltIn* found = find(scenario::built_in_scenarios(), name);
  if (found == nullptr) throw std::invalid_argument("unknown scenario '" + name + "'");
  return {{"text", found->text}};
}

Document check(const std::string& text) {
  try {
    const Scenario scenario = read_for_browser(text);
    return {{"problems", problems(scenario.warnings)},
            {"coordination", coordinations(scenario.coordination)},
            {"duration_ns", scenario.duration.count()}};
  } catch (const scenario::ScenarioError& error) {
    return {{"problems", problems(error.diagnostics())}, {"coordination", nullptr}, {"duration_ns", nullptr}};
  }
}

std::string whole(const std::string& text, std::uint64_t seed) {
  const Scenario scenario = read_for_browser(text);
  std::vector<RunResult> runs;
  for (const scenario::Coordination one : scenario.coordination) runs.push_back(scenario::run(scenario, one, seed, {}));
  return report::run_result(scenario, runs).json_text();
}

Document measure(const std::string& text, std::uint64_t seed, const std::string& coordination) {
  const Scenario scenario = read_for_browser(text);
  const auto found = std::ranges::find(scenario.coordination, coordination,
                                       [](scenario::Coordination one) { return line(one); });
  if (found == scenario.coordination.end()) {
    throw std::invalid_argument("the scenario does not define the metadata mode '" + coordination + "'");
  }
  const RunResult run = scenario::run(scenario, *found, seed, {});
  return {{"verdict", line(run.verdict)},
          {"invariant", run.invariant ? Document(*run.invariant) : Document()},
          {"values", report::values_for_page(run)},
          {"open", report::open_for_page(run)}};
}

Document replay(const std::string& text) {
  const Scenario scenario = read_for_browser(text);
  scenario::RunOptions options;
  options.shuffle_ties = scenario.replay.shuffle_ties;
  const RunResult run = scenario::run(scenario, scenario.coordination.front(), scenario.replay.seed, options);
  return {{"change", report::digest_change_text(scenario, run)}};
}

Scenario scenario_of(const Simulation& simulation) {
  const Simulation::Source& source = simulation.source();
  return scenario::read_text(source.text, source.path, {.overrides = source.overrides, .only = {}});
}

/// Enables JMX sampling unless the scenario does so itself. Sampling does not affect the digest.
std::vector<scenario::Override> sampling_for(const Scenario& scenario) {
  using std::chrono::milliseconds;
  constexpr std::int64_t kMostSamples = 240;
  if (scenario.jmx > kraft::Duration::zero()) return {};
  const auto interval = std::max(milliseconds(500), duration_cast<milliseconds>(scenario.duration / kMostSamples));
  return {{kSamplingPointer, scenario::duration_value(interval)}};
}

/// {node: rack}, for the nodes that have one.
Document racks_of(const cluster::ClusterSpec& spec) {
  Document racks = Document::object();
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (node.rack) racks[cluster::name(node.id, spec.naming())] = *node.rack;
    }
  }
  return racks;
}

/// {node: the name that it would have without `ids`}. The page derives targets from the latter.
Document positions_of(const cluster::ClusterSpec& spec) {
  const cluster::NodeIds none;
  Document positions = Document::object();
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      positions[cluster::name(node.id, spec.naming())] = cluster::name(node.id, {spec.coordination, none});
    }
  }
  return positions;
}

/// UnderReplicatedPartitions in the latest JMX sample, summed over the brokers that were neither down nor paused.
Document under_replicated(const RunResult& run, kraft::Duration interval) {
  const auto& measures = run.measures;
  // A sample has no rows if all nodes are down, in which case the last row is from an earlier sample.
  if (measures.jmx.empty() || measures.jmx.back().at + interval < measures.end) return nullptr;
  const kraft::Time at = measures.jmx.back().at;
  std::optional<std::int64_t> sum;
  for (auto sample = measures.jmx.rbegin(); sample != measures.jmx.rend() && sample->at == at; ++sample) {
    if (kraftsim::measure::jmx_metrics()[sample->metric].short_name() != "UnderReplicatedPartitions") continue;
    const bool is_stopped = std::ranges::any_of(measures.processes, [&](const auto& stop) {
      return stop.node == sample->node && stop.from <= at && (!stop.to || at < *stop.to);
    });
    if (!is_stopped) sum = sum.value_or(0) + sample->value;
  }
  return sum ? Document{{"count", *sum}, {"at_ns", at.time_since_epoch().count()}} : Document();
}

Document result(const Simulation& simulation, RunResult run) {
  const Scenario scenario = scenario_of(simulation);
  Document replicas = under_replicated(run, scenario.jmx);
  std::vector<RunResult> runs;
  runs.push_back(std::move(run));
  Document all = report::run_result(scenario, runs).json();
  all["under_replicated"] = std::move(replicas);
  return all;
}

/// With everything that was put in, for this coordination alone, and with the run that it gives.
std::string written(const Simulation& simulation, const RunResult& run) {
  const Simulation::Source& source = simulation.source();
  Document document = scenario::parse_document(source.text);
  document.erase("$schema");  // its path led there from another folder
  for (const scenario::Override& set : source.overrides) {
    if (set.pointer == kSamplingPointer) continue;
    document[Document::json_pointer(set.pointer)] = scenario::parse_document(set.value);
  }
  document["coordination"] = Document::array({line(run.coordination)});
  scenario::start_replay_section(document, run.seed);
  scenario::edit_replay(document, [&](scenario::Replay& replay) {
    replay.digest = kraft::hex(run.digest);
    replay.invariant = run.invariant.value_or("");
  });
  return scenario::text_of(document);
}

}  // namespace

std::string Playground::answer(std::string_view request) {
  try {
    const Document asked = scenario::parse_document(request);
    const std::string what = text_at(asked, "do");
    if (what == "list") return list().dump();
    if (what == "scenario") return built_in(text_at(asked, "name")).dump();
    if (what == "check") return check(text_at(asked, "text")).dump();
    if (what == "whole") return whole(text_at(asked, "text"), seed_of(asked));
    if (what == "replay") return replay(text_at(asked, "text")).dump();
    if (what == "measure") {
      return measure(text_at(asked, "text"), seed_of(asked), text_at(asked, "coordination")).dump();
    }
    if (what == "start") {
      const std::string text = text_at(asked, "text");
      const Scenario scenario = read_for_browser(text);
      Simulation started({text, kPath, sampling_for(scenario)}, seed_of(asked), text_at(asked, "coordination"));
      Document state = scenario::parse_document(started.state());
      state["racks"] = racks_of(scenario.spec(started.coordination()));
      state["positions"] = positions_of(scenario.spec(started.coordination()));
      runs_.emplace(++last_, std::move(started));
      state["run"] = last_;
      return state.dump();
    }
    const auto found = runs_.find(asked.value("run", std::int64_t{0}));
    if (found == runs_.end()) throw std::invalid_argument("unknown run");
    Simulation& simulation = found->second;
    if (what == "go") {
      simulation.run_until(asked.at("until_ns").get<std::int64_t>());
      return simulation.state();
    }
    if (what == "inject") {
      const std::string did = simulation.inject(asked.at("fault").dump());
      Document state = scenario::parse_document(simulation.state());
      state["did"] = did;
      return state.dump();
    }
    if (what == "fork") {
      runs_.emplace(++last_, simulation);
      return Document{{"run", last_}}.dump();
    }
    if (what == "result") return result(simulation, simulation.so_far()).dump();
    if (what == "finish") {
      const RunResult run = simulation.finish();
      Document all = result(simulation, run);
      all["scenario"]["text"] = written(simulation, run);
      return all.dump();
    }
    if (what == "events") {
      Simulation copy = simulation;
      const RunResult ended = copy.finish();
      // Nobody traces while it is played, which would take twice as long: the same run is made once more.
      const Scenario scenario = scenario::read_text(written(copy, ended), kPath);
      scenario::RunOptions options;
      options.trace = true;
      const RunResult again = scenario::run(scenario, ended.coordination, ended.seed, options);
      Document all = result(copy, again);
      all["events"] = scenario::parse_document(report::packed_events(again));
      return all.dump();
    }
    if (what == "drop") {
      runs_.erase(found);
      return "{}";
    }
    throw std::invalid_argument("unknown request '" + what + "'");
  } catch (const scenario::ScenarioError& error) {
    return Document{{"error", error.what()}, {"problems", problems(error.diagnostics())}}.dump(
        -1, ' ', false, Document::error_handler_t::replace);
  } catch (const std::exception& error) {
    return Document{{"error", error.what()}, {"problems", Document::array()}}.dump(
        -1, ' ', false, Document::error_handler_t::replace);
  }
}

}  // namespace kraftsim::web
