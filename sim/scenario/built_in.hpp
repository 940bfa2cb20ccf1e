// The scenarios and profiles that come with the program. They are compiled in, so that `kraftsim run demo` and
// `kraftsim.run("demo")` work in any folder.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::scenario {

struct BuiltIn {
  std::string_view name;  // "demo"
  std::string_view text;
};
/// By name. Generated from scenarios/*.json and scenarios/profiles/*.json by cmake/BuiltIn.cmake.
[[nodiscard]] const std::vector<BuiltIn>& built_in_scenarios();
[[nodiscard]] const std::vector<BuiltIn>& built_in_profiles();
/// The files of a project that tests its cluster, by path: python/examples/property_tests. `kraftsim init` writes them.
[[nodiscard]] const std::vector<BuiltIn>& first_project();
/// data/kafka_migration.json: moves of real clusters from ZooKeeper to KRaft, by tools/real_cluster/migration.
[[nodiscard]] std::string_view migration_trials();
/// sim/report/html/page.html, which shows a run.
[[nodiscard]] std::string_view report_page();
/// The one of that name, or nullptr.
[[nodiscard]] const BuiltIn* find(const std::vector<BuiltIn>& all, std::string_view name);

inline constexpr std::string_view kStandardInput = "-";

/// The text of a scenario as people name it: kStandardInput, a file, or, where there is no such file, a built-in
/// scenario. Throws ScenarioError, which names the nearest of both.
[[nodiscard]] std::string scenario_text(const std::string& path);

}  // namespace kraftsim::scenario
