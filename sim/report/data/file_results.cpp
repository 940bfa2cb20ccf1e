// A file that cannot be read makes a replay inconclusive, and a check fail.
#include "sim/report/data/file_results.hpp"

#include <fmt/format.h>

#include "sim/report/data/run_result.hpp"
#include "sim/report/run/page.hpp"
#include "sim/report/saved_digest.hpp"

namespace kraftsim::report {

scenario::Verdict Replayed::verdict() const {
  ENSURE_EQ(run.has_value(), error.empty());
  return run && untested.empty() ? run->verdict : scenario::Verdict::kInconclusive;
}

doc::Item Replayed::item() const {
  if (!run || !scenario) return {.text = path + ": " + error};
  const bool has_own_reason = untested.empty() || !scenario->replay.property.empty();
  return {.text = fmt::format("{}: seed {}, digest {}: {}", path, run->seed, kraft::hex(run->digest),
                              has_own_reason ? replay_outcome_text(*scenario, *run) : "inconclusive: " + untested),
          .details = notes};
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

Result replay_result(const std::vector<Replayed>& files, const std::string& command) {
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
  if (!heading.scenario) {
    heading.summary = fmt::format("{} of {} passed.", files.size() - heading.reasons.size(),
                                  count_text(files.size(), "file", "files"));
    return {replay_layout, std::move(heading), body_of(files), [&](doc::Page& page) {
              doc::Items items;
              for (const Replayed& file : files) items.push_back(file.item());
              page.section("Files", 1).add(std::move(items));
            }};
  }
  const Replayed& file = files.front();
  heading.summary = file.item().text;
  const auto content = [&file, runs = std::vector{file.run.value()}](doc::Page& page) {
    page.lead.push_back({.label = "Outcome", .text = run_summary(runs), .rank = 0});
    add_runs(file.scenario.value(), runs, page);
    std::erase_if(page.tail, [](const doc::Item& item) { return item.style == doc::Item::Style::kCommand; });
    for (const doc::Item& note : file.notes) {
      doc::Items& place = note.style == doc::Item::Style::kCommand ? page.tail : page.lead;
      if (std::ranges::count(place, note.text, &doc::Item::text) == 0) place.emplace_back(note).rank = 0;
    }
  };
  return {replay_layout, std::move(heading), body_of(files), content, [&file] {
            const scenario::RunResult& run = file.run.value();
            return scenario::Document::array(
                {timeline_data(file.scenario.value(), run, /*with_series=*/true, !run.trace.entries().empty())});
          }};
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
  return {diff_layout, std::move(heading), body_of(found),
          [&](doc::Page& page) { page.section({}, 0).add(doc::Code{.text = found.text}); }};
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

Result check_result(const std::vector<scenario::Diagnostic>& diagnostics, const std::string& command) {
  const auto warnings = std::ranges::count(diagnostics, true, &scenario::Diagnostic::is_warning);
  const auto errors = std::ssize(diagnostics) - warnings;
  Heading heading{.command = command, .summary = fmt::format("Errors: {}. Warnings: {}.", errors, warnings)};
  heading.conclude(errors == 0 ? scenario::Verdict::kHeld : scenario::Verdict::kViolated, "invalid");
  return {check_layout, std::move(heading), body_of(diagnostics), [&](doc::Page& page) {
            doc::Items items;
            for (const scenario::Diagnostic& diagnostic : diagnostics) items.push_back({.text = line(diagnostic)});
            page.section("Diagnostics", 1).add(std::move(items));
          }};
}

}  // namespace kraftsim::report
