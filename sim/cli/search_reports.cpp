// A swarm saves its first 100 failures. With a given scenario, it also saves the first of each further kind.
// An exploration saves every scenario that its report names.
#include "sim/cli/search_reports.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <set>

#include "sim/cli/common.hpp"
#include "sim/cli/saved_scenario.hpp"

namespace kraftsim::cli {

void save_failures(
    const scenario::SwarmResult& result, const ScenarioFolder& folder, report::SwarmFacts& facts,
    const std::function<void(const scenario::SwarmFailure&, const scenario::Document&, report::Kept&)>& on_first) {
  constexpr std::size_t kMostSaved = 100;
  std::set<decltype(scenario::SwarmFailure().kind())> kinds;
  for (const scenario::SwarmFailure* failure : report::unexplained_first(result)) {
    const bool is_first = kinds.insert(failure->kind()).second;
    if (facts.kept.size() >= kMostSaved && !(is_first && result.of_file)) continue;
    scenario::Document document = scenario::parse_document(failure->scenario);
    const std::filesystem::path path = folder.path / fmt::format("seed_{}.json", failure->seed);
    facts.kept.push_back({failure->seed, write_found_scenario(document, folder.source, path), {}, {}});
    if (is_first && on_first) on_first(*failure, document, facts.kept.back());
  }
}

void save_scenarios(report::exploration::Report& report, const ScenarioFolder& folder) {
  for (const auto& [name, text] : report::exploration::scenarios(report.result)) {
    scenario::Document document = scenario::parse_document(*text);
    report.files[*text] = write_found_scenario(document, folder.source, folder.path / name);
  }
}

std::optional<OutputError> try_saving(const std::function<void()>& save) {
  try {
    save();
  } catch (const OutputError& error) {
    return error;
  }
  return std::nullopt;
}

void write_swarm(const report::SwarmFacts& facts, const scenario::SwarmResult& result, const Outputs& outputs) {
  outputs.write(swarm_result(facts, result));
  if (is_under_github_actions()) std::fputs(report::swarm_annotations(facts, result).c_str(), stderr);
}

void save_scenarios(report::year::Report& report, const ScenarioFolder& folder) {
  for (auto& [key, example] : report.examples) {
    example.file = write_found_scenario(example.scenario, folder.source, folder.path / example.file);
    report.folder = folder.path.string();
  }
}

}  // namespace kraftsim::cli
