// The injected faults are appended to the scenario's own, and the ordinary reader reads the result.
// The scenario's own faults are changed in its text, at the places that the JSON parser reports.
#include "sim/web/work.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/saved_digest.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::web {
namespace work_reading {
namespace {

using scenario::Value;

Value tree_of_text(const std::string& text) {
  std::optional<Value> root = scenario::parse_json(text, 0).root;
  if (!root) throw std::invalid_argument("expected a scenario in JSON, got invalid JSON");
  return *std::move(root);
}

std::vector<Value> faults_in(const std::string& text) {
  Value root = tree_of_text(text);
  Value* const faults = root.find("faults");
  return faults == nullptr ? std::vector<Value>() : std::move(faults->items);
}

/// The first key "engine" that does not select the native one.
const scenario::Member* engine_key(const Value& object) {
  for (const scenario::Member& member : object.members) {
    if (member.name == "engine" && member.value.text != "native") return &member;
    if (const scenario::Member* const inner = engine_key(member.value)) return inner;
  }
  return nullptr;
}

scenario::Scenario read_for_browser(const std::string& text) {
  scenario::Scenario scenario = scenario::read_text(text, kPath);
  if (std::ranges::none_of(scenario.clusters, cluster::uses_external_engine)) return scenario;
  const Value root = tree_of_text(text);
  const scenario::Member* const key = engine_key(root);
  const scenario::LineColumn place = scenario::line_column(text, key == nullptr ? 0 : key->name_place.begin);
  throw scenario::ScenarioError({{kPath, place.line, place.column, "",
                                  "the playground cannot run the Kafka engine, which needs Java; remove \"engine\" to "
                                  "use the native engine, or run this scenario with 'kraftsim run'",
                                  ""}});
}

/// The time by which the reader sorts a valid fault.
kraft::Duration start_of(const Value& fault) {
  const Value* const range = fault.find("between");
  const Value* const start = range != nullptr ? &range->items.front() : fault.find("at");
  return start == nullptr ? kraft::Duration{} : scenario::parse_duration(start->text).value.value_or(kraft::Duration{});
}

}  // namespace
}  // namespace work_reading

Work Work::of(const Document& json) {
  Work work{.text = json.at("text"), .mode = json.at("mode"), .faults = json.at("faults")};
  const std::string seed = json.at("seed");
  const auto [end, error] = std::from_chars(seed.data(), seed.data() + seed.size(), work.seed);
  if (error != std::errc() || end != seed.data() + seed.size()) {
    throw std::invalid_argument("expected a seed from 0 to 18446744073709551615, got '" + seed + "'");
  }
  if (!work.faults.is_array()) throw std::invalid_argument("expected a list of faults");
  return work;
}

Document Work::json() const {
  return {{"text", text}, {"seed", std::to_string(seed)}, {"mode", mode}, {"faults", faults}};
}

std::string Work::scenario_text() const {
  if (faults.empty()) return text;
  Document document = scenario::parse_document(text);
  for (const Document& fault : faults) document["faults"].push_back(fault);
  return scenario::text_of(document);
}

Reading::Reading(Work source) : work(std::move(source)) {
  using namespace work_reading;
  scenario::Scenario read = read_for_browser(work.text);
  warnings = read.warnings;
  const std::string text = work.scenario_text();
  try {
    if (!work.faults.empty()) read = read_for_browser(text);
  } catch (const scenario::ScenarioError& error) {
    std::vector<scenario::Diagnostic> problems = error.diagnostics();
    std::erase_if(problems, [](const scenario::Diagnostic& problem) { return problem.is_warning; });
    for (scenario::Diagnostic& problem : problems) problem.line = problem.column = 0;
    throw scenario::ScenarioError(std::move(problems));
  }
  modes = read.coordination;
  if (work.mode != "both") {
    const auto chosen = std::ranges::find(modes, work.mode, [](scenario::Coordination mode) { return line(mode); });
    modes = {chosen == modes.end() ? modes.front() : *chosen};
  }
  const std::vector<Value> stated = faults_in(text);
  fault_numbers.resize(stated.size());
  std::iota(fault_numbers.begin(), fault_numbers.end(), 0);  // NOLINT(modernize-use-ranges): libc++ 19 lacks it
  std::ranges::stable_sort(fault_numbers, {}, [&](std::size_t number) { return start_of(stated[number]); });
  scenario = std::make_shared<const scenario::Scenario>(std::move(read));
}

Work with_fault(Work work, const Document& fault, kraft::Duration now) {
  if (!fault.is_object()) throw std::invalid_argument("expected a fault as a JSON object, got " + fault.dump());
  Document item = fault.contains("between") ? Document::object() : Document{{"at", scenario::duration_value(now)}};
  item.update(fault);
  work.faults.push_back(std::move(item));
  return Reading(std::move(work)).work;
}

Work without_fault(Work work, std::size_t number) {
  const std::vector<scenario::Value> own = work_reading::faults_in(work.text);
  if (number >= own.size()) {
    work.faults.erase(number - own.size());
    return work;
  }
  scenario::Place place = own[number].place;  // with one of its commas
  if (number + 1 < own.size()) {
    place.end = own[number + 1].place.begin;
  } else if (number > 0) {
    place.begin = own[number - 1].place.end;
  }
  work.text.erase(place.begin, place.end - place.begin);
  return work;
}

Work with_fault_ended(Work work, std::size_t number, kraft::Duration now) {
  const Reading reading(work);
  const auto position = std::ranges::find(reading.fault_numbers, number) - reading.fault_numbers.begin();
  if (reading.scenario->faults.at(static_cast<std::size_t>(position)).at >= kraft::Time(now)) {
    return without_fault(std::move(work), number);
  }
  const Document until = scenario::duration_value(now);
  const std::vector<scenario::Value> own = work_reading::faults_in(work.text);
  if (number >= own.size()) {
    work.faults.at(number - own.size())["until"] = until;
  } else if (const scenario::Value* const former = own[number].find("until")) {
    work.text.replace(former->place.begin, former->place.end - former->place.begin, until.dump());
  } else {
    work.text.insert(own[number].members.back().value.place.end, ", \"until\": " + until.dump());
  }
  return Reading(std::move(work)).work;
}

Document exported(const Reading& reading) {
  const scenario::Scenario& scenario = *reading.scenario;
  scenario::RunOptions options;
  options.shuffle_ties = scenario.replay.shuffle_ties;
  std::vector<scenario::RunResult> runs;
  Document digests;
  for (const scenario::Coordination mode : reading.modes) {
    digests[report::title(mode)] =
        kraft::hex(runs.emplace_back(run(scenario, mode, reading.work.seed, options)).digest);
  }
  const scenario::RunResult& first = runs.front();
  Document document = scenario::parse_document(reading.work.scenario_text());
  document.erase("$schema");  // its path is relative to another folder
  document["coordination"] = Document::array({line(first.coordination)});
  for (const scenario::Coordination mode : scenario.coordination) {
    if (mode != first.coordination) document["coordination"].push_back(line(mode));
  }
  scenario::start_replay_section(document, first.seed);
  scenario::edit_replay(document, [&](scenario::Replay& replay) {
    replay.shuffle_ties = options.shuffle_ties;
    replay.digest = kraft::hex(first.digest);
    replay.invariant = first.invariant.value_or("");
  });
  const bool is_saved_run = reading.work.faults.empty() && first.seed == scenario.replay.seed &&
                            first.coordination == scenario.coordination.front();
  return {{"text", scenario::text_of(document)},
          {"digests", std::move(digests)},
          {"change", is_saved_run ? report::digest_change_text(scenario, first) : ""}};
}

}  // namespace kraftsim::web
