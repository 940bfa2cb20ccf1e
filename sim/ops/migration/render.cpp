// Both texts have the same parts in the same order; a Page knows how each part looks.
#include "sim/ops/migration/render.hpp"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/secrets.hpp"
#include "sim/ops/migration/detail/markdown.hpp"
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

class Page {
 public:
  explicit Page(bool markdown) : markdown_(markdown) {}

  void heading(const std::string& title, int level) {
    if (!text_.empty() && !text_.ends_with("\n\n")) text_ += '\n';
    text_ += markdown_ ? fmt::format("{} {}\n\n", std::string(static_cast<std::size_t>(level), '#'), title)
                       : report::heading(title, Paint(false));
  }
  void say(const std::string& text) { text_ += markdown_ ? prose(text) + "\n\n" : paragraph(prose(text)); }
  void items(const std::vector<std::string>& items, bool numbered = false) {
    std::size_t number = 0;
    for (const std::string& item : items) {
      const std::string mark = numbered ? fmt::format("{}. ", ++number) : "- ";
      if (markdown_) {
        text_ += mark + prose(item) + '\n';
      } else {
        std::string lines = paragraph(prose(item), mark.size() + 2);
        text_ += lines.replace(0, mark.size() + 2, "  " + mark);
      }
    }
    if (markdown_) text_ += '\n';
  }
  void code(const std::string& title, const std::string& text, const char* language) {
    if (markdown_) {
      text_ += fmt::format("{}:\n\n{}\n", title, markdown_code_block(text, language));
      return;
    }
    text_ += title + ":\n";
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = std::min(text.find('\n', begin), text.size());
      text_ += "    " + text.substr(begin, end - begin) + '\n';
      begin = end + 1;
    }
  }
  /// The first row is the head.
  void table(const std::vector<std::vector<std::string>>& rows) {
    if (!markdown_) {
      Table table(std::vector<Table::Align>(rows.front().size(), Table::Align::kLeft));
      for (const auto& row : rows) table.row(row);
      text_ += table.text(2) + '\n';
      return;
    }
    for (const auto& row : rows) {
      for (const std::string& cell : row) text_ += "| " + cell + " ";
      text_ += "|\n";
      if (&row != &rows.front()) continue;
      for (std::size_t i = 0; i < row.size(); ++i) text_ += "|---";
      text_ += "|\n";
    }
    text_ += '\n';
  }

  std::string take() { return std::move(text_); }

 private:
  /// Sentences quote values from the input.
  [[nodiscard]] std::string prose(const std::string& text) const {
    const std::string line = tools::without_control_characters(text);
    return markdown_ ? markdown_text(line) : line;
  }

  bool markdown_;
  std::string text_;
};

void add_checks(Page& page, const PlannedMigration& plan) {
  page.heading("Prerequisites", 2);
  std::vector<std::string> items;
  for (const PlanCheck& check : plan.checks) {
    const bool is_unknown = check.state == PlanCheck::State::kUnknown;  // "check" in JSON, whose values are stable
    items.push_back(fmt::format("[{}] {} {}", is_unknown ? "unknown" : word(check.state), check.what, check.how));
  }
  page.items(items);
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

void add_timeline(Page& page, const PlannedMigration& plan) {
  page.heading("Timeline", 2);
  const char* range = plan.runs >= kRunsForRange ? "90 % of runs" : plan.runs > 1 ? "min to max" : "";
  std::vector<std::vector<std::string>> rows{{"phase", "", "duration", range, "rollback"}};
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const PlanStep& step = plan.steps[i];
    const std::string none = step.is_simulated ? "not simulated" : "-";
    rows.push_back({std::to_string(i + 1), step.title, step.length ? duration_text(step.length->middle.count()) : none,
                    step.length && plan.runs > 1 ? fmt::format("{} to {}", duration_text(step.length->low.count()),
                                                               duration_text(step.length->high.count()))
                                                 : "",
                    step.back.empty() ? "no" : "yes"});
  }
  page.table(rows);
  if (plan.runs == 0) return;
  page.say(
      fmt::format("Durations are based on {}, with {} of downtime per node restart (set yours with --restart). They "
                  "exclude waiting between phases and the time that restarted brokers need to catch up, so a rolling "
                  "restart takes longer under heavier write load.",
                  count_text(plan.runs, "simulated run", "simulated runs"), restart_text(plan.restart)));
  if (!plan.trials.empty()) page.say(basis(plan.trials));
}

void add_step(Page& page, const PlanStep& step, std::size_t number) {
  page.heading(fmt::format("Phase {}: {}", number, step.title), 2);
  for (const std::string& sentence : step.what) page.say(sentence);
  for (const PlanStep::File& file : step.files) page.code(file.name, file.text, "properties");
  if (!step.commands.empty()) {
    std::string commands;
    for (const std::string& command : step.commands) commands += command + '\n';
    page.code("Commands", commands, "sh");
  }
  page.say("Availability impact:");
  std::vector<std::string> unavailable = step.unavailable;
  if (step.no_writes > cluster::Duration{}) {
    unavailable.push_back(fmt::format("in the simulated runs, some partitions were unavailable for writes for up to {}",
                                      duration_text(step.no_writes->count())));
  }
  page.items(unavailable);
  if (!step.signs.empty()) {
    page.say("Verification:");
    std::vector<std::string> items;
    for (const PlanSign& sign : step.signs) {
      items.push_back(sign.is_log ? fmt::format("{} log: {}", sign.where, sign.what)
                                  : fmt::format("{}: {} is {}", sign.where, sign.what, sign.value));
    }
    page.items(items);
  }
  if (!step.if_not.empty()) {
    page.say("Troubleshooting:");
    page.items(step.if_not);
  }
  if (step.back.empty()) {
    page.say("Rollback to ZooKeeper is no longer possible.");
  } else {
    const cluster::Advice& rollback = step.rollback;
    page.say(rollback.empty() ? "Rollback:"
                              : fmt::format("Rollback [{}], only if {}; {}:", rollback.name(), rollback.precondition(),
                                            rollback.action()));
    page.items(step.back, step.back.size() > 1);
  }
}

std::string page_of(const PlannedMigration& plan, bool markdown) {
  Page page(markdown);
  page.heading("ZooKeeper to KRaft migration plan", 1);
  std::vector<std::string> known;
  if (plan.brokers) known.push_back(count_text(*plan.brokers, "broker", "brokers"));
  known.push_back(count_text(plan.servers, "ZooKeeper server", "ZooKeeper servers"));
  if (plan.topics) known.push_back(count_text(*plan.topics, "topic", "topics"));
  if (plan.partitions) known.push_back(count_text(*plan.partitions, "partition", "partitions"));
  page.say(fmt::format("{}.", fmt::join(known, ", ")));
  if (!plan.unknown.empty()) page.say(plan.unknown);
  add_checks(page, plan);
  page.heading("Controller hardware", 2);
  page.items(plan.hardware);
  add_timeline(page, plan);
  for (std::size_t i = 0; i < plan.steps.size(); ++i) add_step(page, plan.steps[i], i + 1);
  return page.take();
}

}  // namespace

std::string migration_text(const PlannedMigration& plan) { return page_of(plan, false); }
std::string migration_markdown(const PlannedMigration& plan) { return page_of(plan, true); }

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
  heading.summary =
      fmt::format("Steps: {}. Prerequisites that are not met: {}.", plan.steps.size(), heading.reasons.size());
  return {migration_layout, std::move(heading), body_of(plan),
          [&](const TextOptions&) { return migration_text(plan); }};
}

}  // namespace kraftsim::report
