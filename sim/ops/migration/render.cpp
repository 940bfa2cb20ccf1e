// The brief form is a summary: what is not met, and the timeline. The whole page has each phase.
#include "sim/ops/migration/render.hpp"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/migration/detail/migration_lengths.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using tools::PlanCheck;
using tools::PlannedMigration;
using tools::PlanSign;
using tools::PlanStep;

std::string word(PlanCheck::State state) {
  constexpr std::array kWords{"holds", "problem", "check"};
  return kWords.at(static_cast<std::size_t>(state));
}

void add_checks(doc::Page& page, const PlannedMigration& plan) {
  doc::Items all;
  for (const PlanCheck& check : plan.checks) {
    const bool is_unknown = check.state == PlanCheck::State::kUnknown;  // "check" in JSON, whose values are stable
    const bool is_problem = check.state == PlanCheck::State::kProblem;
    all.push_back({.label = fmt::format("[{}]", is_unknown ? "unknown" : word(check.state)),
                   .text = check.what + " " + check.how,
                   .tone = is_problem   ? doc::Tone::kBad
                           : is_unknown ? doc::Tone::kWarning
                                        : doc::Tone::kGood});
    if (is_problem) page.lead.push_back({.label = "Change", .text = all.back().text, .rank = std::ssize(page.lead)});
  }
  page.section("Prerequisites").add(std::move(all));
}

/// "20 s", "10 s to 30 s".
std::string restart_text(const engine::Quantiles& restart) {
  const std::string least = duration_text(restart.quantile(0).count());
  return restart.is_constant() ? least
                               : fmt::format("{} to {}", least, duration_text(restart.quantile(1'000'000).count()));
}

/// What the lengths rest on, and how near that was to a real cluster.
std::string basis(const std::vector<tools::PlanTrials>& trials) {
  std::string text =
      "The estimates assume the latencies of the scenario's profile and otherwise idle machines. Slower machines take "
      "longer. For comparison, a real cluster on a single two-core machine migrated";
  for (const tools::PlanTrials& size : trials) {
    text += fmt::format("{} {} in {} ({} to {} in {}; simulated: {})", &size == &trials.front() ? "" : ",",
                        count_text(static_cast<std::uint64_t>(size.partitions), "partition", "partitions"),
                        duration_text(size.real[size.real.size() / 2].count()),
                        duration_text(size.real.front().count()), duration_text(size.real.back().count()),
                        count_text(size.real.size(), "trial", "trials"), duration_text(size.simulated.count()));
  }
  text += ".";
  return text;
}

void add_timeline(doc::Section& section, const PlannedMigration& plan) {
  const char* range = plan.runs >= kRunsForRange ? "90 % of runs" : plan.runs > 1 ? "min to max" : "";
  doc::Table table{"lllll", {"phase", "", "duration", range, "rollback"}};
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const PlanStep& step = plan.steps[i];
    const std::string none = step.is_simulated ? "not simulated" : "-";
    table.add({std::to_string(i + 1), step.title, step.length ? duration_text(step.length->middle.count()) : none,
               step.length && plan.runs > 1 ? fmt::format("{} to {}", duration_text(step.length->low.count()),
                                                          duration_text(step.length->high.count()))
                                            : "",
               step.back.empty() ? "no" : "yes"},
              0);
  }
  section.add(std::move(table));
  if (plan.runs == 0) return;
  section.add(doc::Paragraph{
      fmt::format("Durations are based on {}, with {} of downtime per node restart (set yours with --restart). They "
                  "exclude waiting between phases and the time that restarted brokers need to catch up, so a rolling "
                  "restart takes longer under heavier write load.",
                  count_text(plan.runs, "simulated run", "simulated runs"), restart_text(plan.restart)),
      1});
  if (!plan.trials.empty()) section.add(doc::Paragraph{basis(plan.trials), doc::kVerbose});
}

void add_step(doc::Section& section, const PlanStep& step) {
  const auto list = [&](std::string title, doc::Items items) {
    if (!items.empty()) section.add(doc::Paragraph{std::move(title)}).add(std::move(items));
  };
  for (const std::string& sentence : step.what) section.add(doc::Paragraph{sentence});
  for (const PlanStep::File& file : step.files) section.add(doc::Code{file.name, file.text, "properties"});
  section.add(doc::Code{"Commands", fmt::format("{}", fmt::join(step.commands, "\n")), "sh"});
  std::vector<std::string> unavailable = step.unavailable;
  if (step.no_writes > cluster::Duration{}) {
    unavailable.push_back(fmt::format("in the simulated runs, some partitions were unavailable for writes for up to {}",
                                      duration_text(step.no_writes->count())));
  }
  list("Availability impact:", doc::items_of(unavailable));
  doc::Items signs;
  for (const PlanSign& sign : step.signs) {
    signs.push_back({.text = sign.is_log ? fmt::format("{} log: {}", sign.where, sign.what)
                                         : fmt::format("{}: {} is {}", sign.where, sign.what, sign.value)});
  }
  list("Verification:", std::move(signs));
  list("Troubleshooting:", doc::items_of(step.if_not));
  if (step.back.empty()) section.add(doc::Paragraph{"Rollback to ZooKeeper is no longer possible."});
  doc::Items back = doc::items_of(step.back);
  for (std::size_t i = 0; i < back.size() && back.size() > 1; ++i) back[i].label = fmt::format("{}.", i + 1);
  const cluster::Advice& rollback = step.rollback;
  list(rollback.empty()
           ? "Rollback:"
           : fmt::format("Rollback [{}], only if {}; {}:", rollback.name(), rollback.precondition(), rollback.action()),
       std::move(back));
}

std::string summary_of(const PlannedMigration& plan) {
  const auto checks = [&](PlanCheck::State state) { return std::ranges::count(plan.checks, state, &PlanCheck::state); };
  cluster::Duration total{};
  cluster::Duration no_writes{};
  for (const PlanStep& step : plan.steps) {
    if (step.length) total += step.length->middle;
    no_writes = std::max(no_writes, step.no_writes.value_or(no_writes));
  }
  std::string text = fmt::format("Prerequisites: {} not met, {} unknown, of {}. The migration has {} phases",
                                 checks(PlanCheck::State::kProblem), checks(PlanCheck::State::kUnknown),
                                 plan.checks.size(), plan.steps.size());
  if (total == cluster::Duration{}) return text + ".";
  return text + fmt::format(", which take about {}; partitions reject writes for up to {}.",
                            duration_text(total.count()), duration_text(no_writes.count()));
}

void add_plan(const PlannedMigration& plan, const std::string& command, doc::Page& page) {
  page.subject = "ZooKeeper to KRaft";
  add_checks(page, plan);
  std::vector<std::string> known;
  if (plan.brokers) known.push_back(count_text(*plan.brokers, "broker", "brokers"));
  known.push_back(count_text(plan.servers, "ZooKeeper server", "ZooKeeper servers"));
  if (plan.topics) known.push_back(count_text(*plan.topics, "topic", "topics"));
  if (plan.partitions) known.push_back(count_text(*plan.partitions, "partition", "partitions"));
  page.lead.push_back({.label = "Cluster", .text = fmt::format("{}.", fmt::join(known, ", ")), .rank = 0});
  if (!plan.unknown.empty()) page.lead.push_back({.label = "Unknown", .text = plan.unknown, .rank = 0});
  page.section("Controller hardware", 4).add(doc::items_of(plan.hardware));
  add_timeline(page.section("Timeline", 1), plan);
  std::ranges::rotate(page.sections, page.sections.end() - 1);
  for (std::size_t number = 0; const PlanStep& step : plan.steps)
    add_step(page.section(fmt::format("Phase {}: {}", ++number, step.title)), step);
  page.tail.push_back(doc::command("Next", command + " --format markdown > plan.md", 0));
}

}  // namespace

Layout migration_layout() {
  using Plan = PlannedMigration;
  using tools::PlanLength;
  using tools::PlanTrials;
  const Fields step{
      field("id", "a stable name", &PlanStep::id).key("step"),
      field("title", "its title", &PlanStep::title),
      record(
          "duration", "its simulated duration", &PlanStep::length,
          {field("p05_ns", "the 5th percentile", &PlanLength::low), field("p50_ns", "the median", &PlanLength::middle),
           field("p95_ns", "the 95th percentile", &PlanLength::high)}),
      field("no_writes_ns", "the longest time without metadata writes", &PlanStep::no_writes),
      field("description", "what it does", &PlanStep::what),
      field("files", "the files to write, by name",
            [](const PlanStep& its) {
              Named<std::string> files;
              for (const PlanStep::File& file : its.files) files.emplace_back(file.name, file.text);
              return files;
            }),
      field("commands", "its shell commands", &PlanStep::commands),
      field("unavailable", "what is unavailable meanwhile", &PlanStep::unavailable),
      rows("signs", "how to verify it", &PlanStep::signs,
           {field("where", "the nodes to look at", &PlanSign::where),
            field("log", "a log message", [](const PlanSign& sign) { return sign.is_log ? sign.what : ""; }),
            field("metric", "or a metric", [](const PlanSign& sign) { return sign.is_log ? "" : sign.what; }),
            field("value", "its value", [](const PlanSign& sign) { return only_if(!sign.is_log, sign.value); })}),
      field("if_not", "what else may be seen", &PlanStep::if_not),
      field("back_only_if", "the precondition of a rollback",
            [](const PlanStep& its) { return its.rollback.precondition(); }),
      field("back", "how to roll back", &PlanStep::back)};
  return {
      .name = "plan migration",
      .description = "The steps of a migration from ZooKeeper to KRaft.",
      .fields = {field("brokers", "number of brokers", &Plan::brokers),
                 field("zookeeper_servers", "number of ZooKeeper servers", &Plan::servers),
                 field("topics", "number of topics", &Plan::topics),
                 field("partitions", "number of partitions", &Plan::partitions),
                 field("metadata_bytes", "the size of the metadata", &Plan::metadata_bytes),
                 field("unknown", "what the input does not state", &Plan::unknown),
                 field("runs", "the runs that the durations are from", &Plan::runs),
                 field("restart_ns", "the shortest and the longest restart of a node",
                       [](const Plan& plan) {
                         return std::array{plan.restart.quantile(0), plan.restart.quantile(1'000'000)};
                       }),
                 rows("real_trials", "real migrations beside their simulation", &Plan::trials,
                      {field("partitions", "their size", &PlanTrials::partitions),
                       field("real_ns", "their durations", &PlanTrials::real),
                       field("simulated_ns", "the simulated duration", &PlanTrials::simulated)}),
                 rows("checks", "the prerequisites", &Plan::checks,
                      {field("state", "whether it is met", [](const PlanCheck& check) { return word(check.state); }),
                       field("description", "the prerequisite", &PlanCheck::what),
                       field("how", "how to check or meet it", &PlanCheck::how)}),
                 field("hardware", "what the controllers need", &Plan::hardware),
                 rows("steps", "the steps, in order", &Plan::steps, step)},
      .main_table = "steps"};
}

Result migration_result(const PlannedMigration& plan, const scenario::Request& request) {
  Heading heading{.command = request.text()};
  if (const auto seeds = request.options.find("seeds"); seeds != request.options.end() && plan.runs > 0)
    heading.seeds = seeds->second.value_or("");
  for (const PlanCheck& check : plan.checks) {
    if (check.state == PlanCheck::State::kProblem)
      heading.reasons.push_back({.code = "prerequisite", .text = check.what});
  }
  if (!heading.reasons.empty()) heading.verdict = scenario::Verdict::kViolated;
  heading.summary = summary_of(plan);
  return {migration_layout, std::move(heading), body_of(plan),
          [&, command = request.text()](doc::Page& page) { add_plan(plan, command, page); }};
}

}  // namespace kraftsim::report
