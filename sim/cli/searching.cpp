// The threads that ask whether to go on also draw the progress line, so it needs no thread of its own.
// A failure takes precedence over an interruption in the exit code.
#include "sim/cli/searching.hpp"

#include <fmt/format.h>

#include <atomic>
#include <cstdio>

#include "sim/cli/diagnostics.hpp"
#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/option_table.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

report::Shard parse_shard(const std::string& text) {
  const std::size_t slash = text.find('/');
  const std::uint64_t number = parse_seed(text.substr(0, slash)).value_or(Seed{0}).value;
  const std::uint64_t of = slash == std::string::npos ? 0 : parse_seed(text.substr(slash + 1)).value_or(Seed{0}).value;
  if (number < 1 || number > of || of > 1'000'000) {
    throw UsageError(fmt::format("--shard: expected I/N with 1 <= I <= N <= 1000000, such as 3/16, got '{}'", text));
  }
  return {number, of};
}

}  // namespace

void add_conclusion_options(Options& options) {
  double none = 0;
  add_options(options, {scenario::max_inconclusive_option(none)});
}

void add_search_options(Options& options) {
  namespace po = boost::program_options;
  const auto check_shard = [](const std::string& text) { static_cast<void>(parse_shard(text)); };
  auto add = options.add_options();
  add("save", po::value<std::string>()->value_name("FILE"),
      "save each result to this file, and skip the runs that it already contains");
  add("shard", po::value<std::string>()->value_name("I/N")->notifier(check_shard),
      "run only shard I of N; save it with --save and combine the shards with 'kraftsim merge'");
  add_conclusion_options(options);
}

double max_inconclusive(const Arguments& arguments, double fallback) {
  read_options(arguments, {scenario::max_inconclusive_option(fallback)});
  return fallback;
}

search::Invocation invocation_of(const Arguments& arguments, const std::optional<std::string>& path) {
  return {
      .command = request_of(arguments).text(),
      .scenario_arguments =
          path ? " " + scenario::shell_word(*path) + engine_arguments(arguments) + repeated_text(arguments, "set") : "",
      .kafka_home_argument = kafka_home_argument(arguments),
      .build_changes = build_change_arguments(arguments)};
}

void warn_of_damage(const search::Driver& driver) {
  for (const std::string& warning : driver.warnings()) print_diagnostic("kraftsim: warning: {}\n", warning);
}

SearchCommand::SearchCommand(const Arguments& arguments)
    : arguments_(&arguments),
      deadline_(cli::deadline(arguments)),
      file_(output(arguments, "save", OutputFile::Mode::kAppend)) {
  static_cast<void>(max_inconclusive(arguments));
  watch_for_interrupt();
}

void SearchCommand::start(search::Search& search) {
  const Arguments& arguments = *arguments_;
  search::DriverSettings settings{.max_inconclusive = max_inconclusive(arguments)};
  if (arguments.contains("shard")) settings.shard = parse_shard(arguments["shard"].as<std::string>());
  settings.budget = deadline_.time_left();
  search_ = &search;
  search::Driver& driver = driver_.emplace(search, settings);
  if (file_) driver.save_to(*file_);
  warn_of_damage(driver);
}

bool SearchCommand::keep_going() const { return !interrupted() && !deadline_.has_passed(); }

void SearchCommand::run(const std::function<std::string()>& answer) {
  search::Driver& driver = driver_.value();
  Progress progress(search_->unit(), 0, flag(*arguments_, "quiet"));
  std::atomic<std::uint64_t> done = 0;
  std::atomic<std::uint64_t> failed = 0;
  const auto keep_going = [&] {
    progress.update(done, failed > 0 ? fmt::format("{} failed", failed.load()) : "");
    return !interrupted();
  };
  const auto on_step = [&](const search::Step& step) {
    done += step.count;
    failed += step.failed;
    for (const std::string& finding : step.findings) progress.print("found " + finding);
    if (answer && progress.wants_answer()) progress.answer(answer());
  };
  for (bool has_more = true; has_more; has_more = driver.extend()) {
    const search::Pieces missing = driver.missing();
    planned_ += search_->count(missing);
    progress.set_total(planned_);
    driver.run(missing, {.jobs = jobs(*arguments_), .keep_going = keep_going, .on_step = on_step});
  }
  done_ = done;
}

int SearchCommand::finish(scenario::Verdict verdict) {
  driver_.value().close();
  const scenario::Ending ending = rule().ending;
  if (!lacks_runs(ending)) return exit_code(verdict);
  const std::string progress =
      fmt::format("after {}{} {}{}", done_, search_->is_open_ended() ? "" : fmt::format(" of {}", planned_),
                  search_->unit(), file_ ? "; repeat the command to resume" : "");
  if (const auto& error = engine_error()) {
    return report_engine_error(*error, fmt::format("the {} stopped {}", line(search_->header().kind), progress));
  }
  const bool is_interrupted = ending == scenario::Ending::kInterrupted;
  if (is_interrupted || file_) {
    std::fputs(fmt::format("kraftsim: {} {}\n", is_interrupted ? "interrupted" : "stopped", progress).c_str(), stderr);
  }
  return is_interrupted && verdict != scenario::Verdict::kViolated ? kInterrupted : exit_code(verdict);
}

}  // namespace kraftsim::cli
