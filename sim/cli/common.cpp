// Shared options, loading and output. Only this file of the module reads the environment: NO_COLOR and GITHUB_ACTIONS.
#include "sim/cli/common.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <set>
#include <span>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/cli/diagnostics.hpp"
#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/input.hpp"
#include "sim/cli/outputs.hpp"
#include "sim/analysis/experiment/frame.hpp"
#include "sim/report/data/csv.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/document/render.hpp"
#include "sim/scenario/names.hpp"
#include "sim/support/duration_text.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
using kraft::Duration;

using Words = std::span<const char* const>;
constexpr const char* kCoordinations[] = {"kraft", "zookeeper", "migration"};
constexpr const char* kFormats[] = {"text", "json", "csv", "markdown", "openmetrics", "perfetto", "mermaid"};
constexpr const char* kColours[] = {"auto", "always", "never"};

/// One of the words, by its place.
std::size_t choice(const char* option, const std::string& given, Words words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == given) return i;
  }
  throw UsageError(fmt::format("--{}: expected one of {}, got '{}'", option, fmt::join(words, "|"), given));
}

/// An option that is one of the words, or else the command line is refused before anything is run.
po::typed_value<std::string>* one_of(const char* option, Words words) {
  return po::value<std::string>()
      ->value_name(fmt::format("{}", fmt::join(words, "|")))
      ->notifier([=](const std::string& given) { static_cast<void>(choice(option, given, words)); });
}

Duration checked_duration(const char* option, const std::string& text) {
  constexpr Duration kLongest = std::chrono::hours(24 * 3650);
  const auto parsed = scenario::parse_duration(text);
  if (!parsed.value) throw UsageError(fmt::format("--{}: {}", option, parsed.error));
  if (*parsed.value == Duration{}) {
    throw UsageError(fmt::format("--{}: expected a duration greater than 0, got '{}'", option, text));
  }
  return std::min(*parsed.value, kLongest);
}

}  // namespace

std::vector<scenario::Override> overrides(const Arguments& arguments) {
  std::vector<scenario::Override> result = engine_overrides(arguments);
  if (auto faults = fault_override(arguments)) result.push_back(*std::move(faults));
  if (arguments.count("set") == 0) return result;
  for (const std::string& text : arguments["set"].as<std::vector<std::string>>()) {
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos) {
      throw UsageError(fmt::format("--set: expected POINTER=VALUE, such as /cluster/brokers/count=15, got '{}'", text));
    }
    std::ranges::move(scenario::setting_overrides(text.substr(0, equals), text.substr(equals + 1), "--set " + text),
                      std::back_inserter(result));
  }
  return result;
}

std::optional<scenario::Coordination> only(const Arguments& arguments) {
  if (arguments.count("coordination") == 0) return std::nullopt;
  return static_cast<scenario::Coordination>(
      choice("coordination", arguments["coordination"].as<std::string>(), kCoordinations));
}

void add_coordination_option(Options& options, const char* what, std::size_t modes) {
  options.add_options()("coordination", one_of("coordination", Words(kCoordinations).first(modes)), what);
}

void add_format_option(Options& options, std::size_t formats) {
  options.add_options()("format", one_of("format", Words(kFormats).first(formats))
                                      ->default_value("text"), "output format");
}

void add_run_options(Options& options, std::size_t formats) {
  add_coordination_option(options, "run only this metadata mode");
  add_set_option(options);
  options.add_options()
      ("shuffle-ties", po::bool_switch(), "randomise the order of simultaneous events, based on the seed");
  add_engine_options(options);
  add_output_options(options, formats);
}

void add_result_options(Options& options, std::size_t formats) {
  if (formats > 1) add_format_option(options, formats);
  options.add_options()
      ("quiet,q", po::bool_switch(), "print only errors on stderr")
      ("color", one_of("color", kColours)->default_value("auto"),
       "colour the text output; auto uses colour on a terminal unless NO_COLOR is set");
}

void add_jobs_option(Options& options) {
  options.add_options()("jobs,j", po::value<int>()->default_value(0, "all cores")->value_name("N"),
                        "number of parallel runs; does not affect the result");
}

void add_set_option(Options& options, const std::string& prefix) {
  const std::string help = prefix + "override a scenario value by JSON pointer or Kafka key, such as "
                                    "/cluster/brokers/count=15 or controller.quorum.fetch.timeout.ms=1000; "
                                    "may be repeated";
  options.add_options()("set", po::value<std::vector<std::string>>()->value_name("POINTER=VALUE")->composing(),
                        help.c_str());
}

std::string repeated_text(const Arguments& arguments, const char* option) {
  std::string text;
  if (!arguments.contains(option)) return text;
  for (const std::string& one : arguments[option].as<std::vector<std::string>>()) {
    text += fmt::format(" --{} {}", option, scenario::shell_word(one));
  }
  return text;
}

void add_html_option(Options& options) {
  options.add_options()("html", po::value<std::string>()->value_name("FILE"),
                        "also write a self-contained HTML report to this file");
}

std::optional<OutputFile> html(const Arguments& arguments) {
  if (arguments.count("html") == 0) return std::nullopt;
  const std::string path = arguments["html"].as<std::string>();
  if (path.empty() || path == "-") throw UsageError(fmt::format("--html: expected a file name, got '{}'", path));
  return output(arguments, "html");
}

std::string replay_page(const scenario::Scenario& scenario, const std::string& options_text) {
  scenario::RunOptions options;
  options.shuffle_ties = scenario.replay.shuffle_ties;
  options.trace = true;
  const std::vector runs{scenario::run(scenario, scenario.coordination.front(), scenario.replay.seed, options)};
  const std::string command = "kraftsim replay " + scenario::shell_word(scenario.path) + options_text;
  return report::run_result(scenario, runs, command, /*with_events=*/true).html();
}

bool wants_jmx_table(const Arguments& arguments) {
  return arguments.count("table") > 0 && arguments["table"].as<std::string>() == "jmx";
}

Format format(const Arguments& arguments) {
  return static_cast<Format>(choice("format", arguments["format"].as<std::string>(), kFormats));
}

void add_duration_option(Options& options, const char* option, const char* fallback, const char* what) {
  auto* value = po::value<std::string>()->value_name("DURATION");
  if (*fallback != '\0') value->default_value(fallback);
  value->notifier([=](const std::string& text) { static_cast<void>(checked_duration(option, text)); });
  options.add_options()(option, value, what);
}

Duration duration(const Arguments& arguments, const char* option) {
  return checked_duration(option, arguments[option].as<std::string>());
}

void add_budget_option(Options& options) {
  add_duration_option(options, "for", "", "time budget, such as 10m; when it ends, the result so far is reported");
}

scenario::Deadline deadline(const Arguments& arguments) {
  return scenario::Deadline(arguments.contains("for") ? std::optional(duration(arguments, "for")) : std::nullopt);
}

bool flag(const Arguments& arguments, const char* name) { return arguments[name].as<bool>(); }

scenario::Scenario load_text(const Arguments& arguments, const std::string& text, const std::string& path) {
  scenario::ReadOptions options;
  options.overrides = overrides(arguments);
  options.only = only(arguments);
  scenario::Scenario scenario = scenario::read_text(text, path, options);
  scenario.arguments += build_change_arguments(arguments);
  if (flag(arguments, "shuffle-ties")) scenario.arguments += " --shuffle-ties";
  const Format wanted = arguments.count("format") > 0 ? format(arguments) : Format::kText;
  if (wants_jmx_table(arguments) || wanted == Format::kOpenMetrics || wanted == Format::kPerfetto) {
    report::sample_jmx(scenario);
  }
  return scenario;
}

scenario::Scenario load(const Arguments& arguments, const std::vector<std::string>& given) {
  const scenario::ScenarioInput input = read_input(arguments, given);
  return load_text(arguments, input.text, input.path);
}

std::string page_text(const Arguments& arguments, const report::doc::Page& page) {
  const std::size_t when = choice("color", arguments["color"].as<std::string>(), kColours);
  const char* no_color = std::getenv("NO_COLOR");  // https://no-color.org: set and not empty
  const bool colour = when > 0 ? when == 1 : isatty(STDOUT_FILENO) == 1 && (no_color == nullptr || *no_color == '\0');
  return as_text(flag(arguments, "verbose") ? page : brief(page), colour);
}

bool is_under_github_actions() { return std::getenv("GITHUB_ACTIONS") != nullptr; }

void print(const std::string& text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0) return;
  throw OutputError(fmt::format("stdout cannot be written: {}", std::strerror(errno)));
}

std::optional<OutputFile> output(const Arguments& arguments, const char* option, OutputFile::Mode mode) {
  const std::string path = arguments.count(option) > 0 ? arguments[option].as<std::string>() : "";
  if (path.empty()) return std::nullopt;
  return std::optional<OutputFile>(std::in_place, path, fmt::format("--{}", option), mode);
}

void announce(const Arguments& arguments, const std::string& text) {
  if (flag(arguments, "quiet")) return;
  print_diagnostic("{}\n", text);
}

void warn(const Arguments& arguments, const scenario::Scenario& scenario) { warn(arguments, std::vector{&scenario}); }

void warn(const Arguments& arguments, const std::vector<const scenario::Scenario*>& scenarios) {
  std::set<std::string> printed;
  for (const scenario::Scenario* scenario : scenarios) {
    for (const scenario::Diagnostic& warning : scenario->warnings) {
      const std::string text = line(with_engine_option(warning, arguments));
      if (printed.insert(text).second) announce(arguments, text);
    }
  }
}

int exit_code(scenario::Verdict verdict) {
  switch (verdict) {
    case scenario::Verdict::kHeld: break;
    case scenario::Verdict::kViolated: return kViolated;
    case scenario::Verdict::kInconclusive: return kInconclusive;
  }
  return kHeld;
}

}  // namespace kraftsim::cli
