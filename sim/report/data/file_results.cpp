// A file that cannot be read makes a replay inconclusive, and a check fail.
#include "sim/report/data/file_results.hpp"

#include <fmt/format.h>

#include "sim/report/data/run_result.hpp"
#include "sim/report/saved_digest.hpp"

namespace kraftsim::report {

scenario::Verdict Replayed::verdict() const {
  ENSURE_EQ(run.has_value(), error.empty());
  return run && untested.empty() ? run->verdict : scenario::Verdict::kInconclusive;
}

Layout replay_layout() {
  using Files = std::vector<Replayed>;
  const auto with_scenario = [](const Replayed& file) {
    return file.run && file.scenario ? std::optional(std::pair(*file.scenario, &*file.run)) : std::nullopt;
  };
  const Fields file{field("path", "the file", &Replayed::path).key(),
                    verdict_field(field("verdict", "its outcome", &Replayed::verdict)),
                    field("error", "why it could not be read", &Replayed::error),
                    field("outcome", "how the run relates to the saved failure",
                          [](const Replayed& its) {
                            return its.run && its.scenario ? replay_outcome_text(*its.scenario, *its.run) : "";
                          }),
                    field("digest_changed", "whether the run differs from the saved one",
                          [](const Replayed& its) {
                            return its.run && its.scenario && !digest_change_text(*its.scenario, *its.run).empty();
                          }),
                    record("run", "the run", with_scenario,
                           Fields{seed_field("seed", "its seed", &scenario::RunResult::seed)} + one_run_fields())};
  return {.name = "replay",
          .description = "The runs that scenario files have recorded.",
          .fields = {rows("files", "each file", &itself<Files>, file)},
          .main_table = "files"};
}

Result replay_result(const std::vector<Replayed>& files, const std::string& command, std::string text) {
  Heading heading{.command = command};
  for (const Replayed& file : files) {
    heading.verdict = worse_of(heading.verdict, file.verdict());
    if (!file.run) heading.reasons.push_back({"unreadable", file.path, 0, file.error});
    if (!file.untested.empty()) heading.reasons.push_back({"not_tested", file.path, 1, file.untested});
    if (file.run && file.run->verdict != scenario::Verdict::kHeld) heading.reasons.push_back(reason_of(*file.run));
    if (files.size() > 1 || !file.run || !file.scenario) continue;
    heading.scenario = identity_of(*file.scenario);
    heading.seeds = std::to_string(file.run->seed);
  }
  heading.summary = fmt::format("Files: {} of {} passed.", files.size() - heading.reasons.size(), files.size());
  return {replay_layout, std::move(heading), body_of(files),
          [text = std::move(text)](const TextOptions&) { return text; }};
}

Layout diff_layout() {
  return {.name = "diff",
          .description = "The first event at which two runs differ.",
          .fields = {field("same", "whether the runs are identical", &RunDiff::same),
                     field("first_difference", "the position of the first trace entry that differs",
                           &RunDiff::first_difference),
                     field("text", "the events around it", &RunDiff::text)},
          .main_table = "reasons"};
}

Result diff_result(const scenario::Scenario& first, std::uint64_t seed, const RunDiff& found,
                   const std::string& command) {
  Heading heading{.command = command,
                  .scenario = identity_of(first),
                  .seeds = std::to_string(seed),
                  .summary = found.same ? "The runs are identical." : "The runs differ."};
  heading.conclude(found.same ? scenario::Verdict::kHeld : scenario::Verdict::kViolated, "runs_differ");
  return {diff_layout, std::move(heading), body_of(found), [&](const TextOptions&) { return found.text; }};
}

Layout check_layout() {
  using scenario::Diagnostic;
  using Diagnostics = std::vector<Diagnostic>;
  return {.name = "check",
          .description = "The errors and warnings of scenario files.",
          .fields = {rows(
              "diagnostics", "each error and warning", &itself<Diagnostics>,
              {field("path", "the file", &Diagnostic::path), field("line", "the line, from 1", &Diagnostic::line),
               field("column", "the column, from 1", &Diagnostic::column),
               field("pointer", "the JSON pointer of the value", &Diagnostic::pointer),
               field("message", "the problem", &Diagnostic::message),
               field("suggestion", "the name that was probably meant", &Diagnostic::suggestion),
               field("severity", "error or warning",
                     [](const Diagnostic& its) { return its.is_warning ? "warning" : "error"; })})},
          .main_table = "diagnostics"};
}

Result check_result(const std::vector<scenario::Diagnostic>& diagnostics, const std::string& command,
                    std::string text) {
  const auto warnings = std::ranges::count(diagnostics, true, &scenario::Diagnostic::is_warning);
  const auto errors = std::ssize(diagnostics) - warnings;
  Heading heading{.command = command, .summary = fmt::format("Errors: {}. Warnings: {}.", errors, warnings)};
  heading.conclude(errors == 0 ? scenario::Verdict::kHeld : scenario::Verdict::kViolated, "invalid");
  return {check_layout, std::move(heading), body_of(diagnostics),
          [text = std::move(text)](const TextOptions&) { return text; }};
}

}  // namespace kraftsim::report
