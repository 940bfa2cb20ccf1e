// What the verbs that run scenarios share: their options, loading, and what is made of results. It must not know what a
// verb does with them.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sim/cli/command.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/document/page.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/deadline.hpp"

namespace kraftsim::cli {

enum class Format { kText, kJson, kCsv, kMarkdown, kOpenMetrics, kPerfetto, kMermaid };

// What an option may be is checked before a command begins. `formats`: how many of Format it knows.

/// --coordination, --set, --shuffle-ties, the engine options and those of outputs.hpp.
void add_run_options(Options& options, std::size_t formats = 4);
/// --format, --quiet, --color.
void add_result_options(Options& options, std::size_t formats = 2);
void add_format_option(Options& options, std::size_t formats = 2);
/// `modes`: how many of kraft, zookeeper and migration the command accepts.
void add_coordination_option(Options& options, const char* what, std::size_t modes = 3);
/// --jobs, which jobs() of many.hpp reads.
void add_jobs_option(Options& options);
/// --set. `prefix` begins its help.
void add_set_option(Options& options, const std::string& prefix = {});
/// " --set A --set B", as it was given.
[[nodiscard]] std::string repeated_text(const Arguments& arguments, const char* option);
/// --html.
void add_html_option(Options& options);
/// Reserves the file that --html names, if it is given.
[[nodiscard]] std::optional<OutputFile> html(const Arguments& arguments);
/// The run that a file was saved for, with every event, as a page. `options_text` ends its replay command.
[[nodiscard]] std::string replay_page(const scenario::Scenario& scenario, const std::string& options_text);
[[nodiscard]] bool wants_jmx_table(const Arguments& arguments);
/// The overrides of the engine options and of --set.
[[nodiscard]] std::vector<scenario::Override> overrides(const Arguments& arguments);
/// What --coordination says.
[[nodiscard]] std::optional<scenario::Coordination> only(const Arguments& arguments);
/// A wall-clock time that is more than 0 and at most ten years; `fallback` "": none.
void add_duration_option(Options& options, const char* option, const char* fallback, const char* what);

[[nodiscard]] Format format(const Arguments& arguments);
[[nodiscard]] kraft::Duration duration(const Arguments& arguments, const char* option);
/// --for.
void add_budget_option(Options& options);
/// Of --for, from now on.
[[nodiscard]] scenario::Deadline deadline(const Arguments& arguments);
[[nodiscard]] bool flag(const Arguments& arguments, const char* name);
/// A scenario or a deployment (input.hpp). Throws UsageError or ScenarioError.
[[nodiscard]] scenario::Scenario load(const Arguments& arguments, const std::vector<std::string>& given);
/// The same for text at hand, which `path` names.
[[nodiscard]] scenario::Scenario load_text(const Arguments& arguments, const std::string& text,
                                           const std::string& path);

/// The text of a page, as --verbose and --color ask for it.
[[nodiscard]] std::string page_text(const Arguments& arguments, const report::doc::Page& page);
[[nodiscard]] bool is_under_github_actions();
/// Writes a result to stdout. Throws OutputError.
void print(const std::string& text);
/// Reserves the file that an option names, if it is given. Call it after the inputs are read and before long work.
[[nodiscard]] std::optional<OutputFile> output(const Arguments& arguments, const char* option,
                                               OutputFile::Mode mode = OutputFile::Mode::kReplace);
/// What was said first of all, on stderr: which command this is, with its seed.
void announce(const Arguments& arguments, const std::string& text);
/// Then what is odd about the scenario, unless --quiet.
void warn(const Arguments& arguments, const scenario::Scenario& scenario);
/// Prints a warning that several of the scenarios have once.
void warn(const Arguments& arguments, const std::vector<const scenario::Scenario*>& scenarios);


[[nodiscard]] int exit_code(scenario::Verdict verdict);

}  // namespace kraftsim::cli
