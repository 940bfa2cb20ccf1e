// The four forms of one result. Only counts and failures are known of a swarm, so all of them are short.
#include "sim/report/swarm.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "core/base/digest.hpp"
#include "sim/check/known_bugs.hpp"
#include "sim/experiment/summary.hpp"
#include "sim/report/conclusion.hpp"
#include "sim/report/data/json.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/junit.hpp"
#include "sim/report/markup.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/scenario/fault_text.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/report/schema_inputs.hpp"

namespace kraftsim::report {
namespace {

std::string passed_text(const scenario::SwarmResult& result) {
  return result.passed_with_loss.empty() ? "passed" : "passed (" + passes_with_loss(result.passed_with_loss) + ")";
}

using Json = nlohmann::ordered_json;
using scenario::ShrinkResult;
using scenario::SwarmFailure;
using scenario::SwarmResult;
using enum Table::Align;

constexpr std::size_t kMostShown = 20;

bool is_native(const SwarmResult& result) { return result.engine == scenario::SwarmEngine::kNative; }

std::string reproduce_line(const SwarmFacts& facts, const SwarmResult& result, const SwarmFailure& failure) {
  std::string text =
      fmt::format("{} swarm{} --seeds {}", command_name(facts.engine_program), facts.file_arguments, failure.seed);
  if (result.of_file) return text;
  if (result.coordination != scenario::Coordination::kKraft) text += " --coordination " + line(result.coordination);
  if (!is_native(result)) text += fmt::format(" --engine {} --kafka {}", line(result.engine), result.release);
  if (!facts.upgrade_from.empty()) text += fmt::format(" --upgrade-from {}", fmt::join(facts.upgrade_from, ","));
  return text + facts.kafka_home_argument;
}

/// The operand of `replay` and `explain`.
std::string shrunk_operand(const SwarmFacts& facts, const Kept& files) {
  return scenario::shell_word(files.shrunk) + facts.kafka_home_argument;
}

std::string violation_text(const SwarmFailure& failure) {
  return failure.invariant + (failure.known_bug.empty() ? "" : "; " + check::bug_label(failure.known_bug));
}

std::string size_text(const scenario::ScenarioSize& size) {
  return count_text(size.faults, "fault", "faults") + ", " + count_text(size.nodes, "node", "nodes");
}

const Kept* kept(const SwarmFacts& facts, std::uint64_t seed) {
  const auto found = std::ranges::find(facts.kept, seed, &Kept::seed);
  return found == facts.kept.end() ? nullptr : &*found;
}

std::string shrunk_faults_text(const scenario::RunResult& run) {
  std::string text;
  for (const cluster::Fault& fault : run.faults) text += fmt::format("  fault      {}\n", scenario::to_json(fault));
  if (run.faults.empty()) text = "  fault      none: the scenario fails without any\n";
  return text + fmt::format("  impact     {}\n", run.measures.summary);
}

std::string failure_text(const SwarmFacts& facts, const SwarmResult& result, const SwarmFailure& failure,
                         const Paint& paint) {
  std::string text = fmt::format("{}  seed {}  at t={}\n  invariant  {}\n  detail     {}\n", paint.bad("FAIL"),
                                 failure.seed, line(failure.violated_at), violation_text(failure), failure.detail);
  if (result.of_file) text += fmt::format("  mode       {}\n", line(failure.coordination));
  if (const Kept* files = kept(facts, failure.seed)) {
    text += fmt::format("  scenario   {}\n", files->path);
    if (files->result) {
      text += fmt::format("  shrunk     {}\n", shrunk_text(*files->result));
      if (result.of_file) text += shrunk_faults_text(files->result->run);
      const std::string program = command_name(facts.engine_program);
      text += fmt::format("  replay     {} replay {}\n", program, shrunk_operand(facts, *files));
      text += fmt::format("  explain    {} explain {}\n", program, shrunk_operand(facts, *files));
      if (!files->page.empty()) text += fmt::format("  report     {}\n", files->page);
    }
  }
  return text + fmt::format("  reproduce  {}\n", reproduce_line(facts, result, failure));
}

Json size_json(const scenario::ScenarioSize& size) {
  return {{"faults", size.faults}, {"nodes", size.nodes}, {"load", size.load}};
}

/// As the runner of a workflow wants the text of its commands.
std::string one_line(std::string_view text) {
  std::string result;
  for (const char c : text) {
    switch (c) {
      case '%': result += "%25"; break;
      case '\r': result += "%0D"; break;
      case '\n': result += "%0A"; break;
      default: result += c;
    }
  }
  return result;
}

/// The commands and the page that show a failure, for those who see nothing but a report.
std::string ways_to_see_it(const SwarmFacts& facts, const SwarmResult& result, const SwarmFailure& failure) {
  std::string text = "reproduce: " + reproduce_line(facts, result, failure);
  const Kept* const files = kept(facts, failure.seed);
  if (files == nullptr || !files->result) return text;
  text += fmt::format("\nshrunk: {}\nreplay: {} replay {}", shrunk_text(*files->result),
                      command_name(facts.engine_program), shrunk_operand(facts, *files));
  if (!files->page.empty()) text += "\nHTML report: " + files->page;
  return text;
}

std::string unmet_text(const SwarmResult& result) {
  std::string names;
  for (const check::Marker marker : result.unmet()) names += (names.empty() ? "" : ", ") + line(marker);
  return names;
}

std::string met_text(const SwarmResult& result) {
  Table markers({kLeft, kRight});
  markers.row({"coverage marker", "runs"});
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    markers.row({std::string(check::marker_names()[i].name), count_text(result.markers[i])});
  }
  return markers.text(2);
}

std::uint64_t violations_of(const SwarmResult& result, const std::string& known_bug) {
  return static_cast<std::uint64_t>(std::ranges::count(result.failures, known_bug, &SwarmFailure::known_bug));
}

std::string known_bugs_text(const SwarmResult& result) {
  if (result.known_bugs.empty()) return {};
  Table bugs({kLeft, kRight, kRight, kRight});
  bugs.row({"known Kafka bug", "runs", "violations", "first seed"});
  for (const auto& [name, bug] : result.known_bugs) {
    bugs.row({name, count_text(bug.runs), count_text(violations_of(result, name)), std::to_string(bug.seed)});
  }
  return bugs.text(2) + "\n";
}

/// A given cluster tends to fail in the same way with many seeds, so only the first of each kind is shown in full.
std::string file_failures_text(const SwarmFacts& facts, const SwarmResult& result, const Paint& paint) {
  if (result.fatal() == 0) return {};
  std::map<decltype(result.failures.front().kind()), std::uint64_t> runs;
  std::vector<const SwarmFailure*> firsts;
  for (const SwarmFailure* failure : unexplained_first(result)) {
    if (runs[failure->kind()]++ == 0) firsts.push_back(failure);
  }
  std::string text;
  Table kinds({kLeft, kRight, kRight});
  kinds.row({"failed expectation or invariant", "runs", "first seed"});
  for (const SwarmFailure* first : firsts) {
    text += failure_text(facts, result, *first, paint) + "\n";
    kinds.row({first->expectation.empty() ? violation_text(*first) : first->expectation,
               count_text(runs[first->kind()]), std::to_string(first->seed)});
  }
  return text + kinds.text(2) + "\n";
}

std::string file_notes_text(const SwarmFacts& facts, const SwarmResult& result) {
  std::string text;
  for (const std::string& note : facts.notes) text += paragraph(note);
  for (const std::string& caveat : swarm_caveats(result)) text += paragraph(caveat);
  return text + "\n";
}

void add_file_keys(const SwarmFacts& facts, const SwarmResult& result, Json& json) {
  if (!result.of_file) return;
  json["notes"] = facts.notes;
  json["caveats"] = swarm_caveats(result);
  json["not_modelled"] = Json::array();
  for (const auto& [mechanism, gap] : result.not_modelled) {
    json["not_modelled"].push_back({{"mechanism", mechanism}, {"runs", gap.runs}, {"text", gap.text}});
  }
}

std::string engine_summary(const SwarmFacts& facts, const SwarmResult& result) {
  if (is_native(result) && result.known_bugs.empty()) return {};
  std::string text = "engine: " + line(result.engine);
  if (!is_native(result)) {
    const external::EngineBuild build{.release = facts.engine_release, .program = facts.engine_program};
    const char* const origin = facts.kafka_home_argument.empty() ? "" : " from --kafka-home";
    const std::string from = fmt::format("{}, upgraded from {}", origin, fmt::join(facts.upgrade_from, ", "));
    text += fmt::format(" ({}{})", builds_text({&build, 1}), facts.upgrade_from.empty() ? "" : from);
  }
  if (result.violated == 0) return text + "\n";
  return text + fmt::format("; violations: {} from known Kafka bugs{}, {} unexplained\n",
                            count_text(result.violated - result.unexplained()),
                            result.allow_known_bugs ? " (allowed)" : "", count_text(result.unexplained()));
}

void add_engine_keys(const SwarmFacts& facts, const SwarmResult& result, Json& json) {
  if (is_native(result)) return;
  json["engine"] = line(result.engine);
  json["engine_release"] = facts.engine_release;
  if (!facts.engine_program.empty()) json["engine_program"] = facts.engine_program;
  if (!facts.upgrade_from.empty()) json["upgrade_from"] = facts.upgrade_from;
  json["engine_error"] = result.engine_error ? Json(result.engine_error->what()) : Json();
  if (!result.inputs.empty()) json["runs_varying_input"] = result.inputs;
  json["unexplained"] = result.unexplained();
  json["allow_known_bugs"] = result.allow_known_bugs;
  json["known_bugs"] = Json::array();
  for (const auto& [name, bug] : result.known_bugs) {
    json["known_bugs"].push_back({{"name", name},
                                  {"summary", bug.summary},
                                  {"runs", bug.runs},
                                  {"violations", violations_of(result, name)},
                                  {"first_seed", std::to_string(bug.seed)}});
  }
}

/// The key "interrupted" is also set for a merge that lacks seeds.
bool is_interrupted(const SwarmFacts& facts) {
  using enum scenario::Ending;
  return facts.rule.ending == kInterrupted || facts.rule.ending == kEngineError ||
         (facts.is_merged && facts.rule.ending == kPartsMissing);
}

junit::SuiteDetails suite_details(const SwarmFacts& facts, const SwarmResult& result) {
  junit::SuiteDetails details{.seconds = static_cast<double>(facts.wall_ns) / 1e9};
  if (is_native(result)) return details;
  details.properties = {{"engine", line(result.engine)}, {"engine_release", facts.engine_release}};
  for (const auto& [name, bug] : result.known_bugs) {
    details.properties.emplace_back("known_bug." + name, std::to_string(bug.runs));
  }
  return details;
}

}  // namespace

std::vector<const SwarmFailure*> unexplained_first(const SwarmResult& result) {
  std::vector<const SwarmFailure*> failures;
  for (const SwarmFailure& failure : result.failures) {
    if (failure.is_fatal(result.allow_known_bugs)) failures.push_back(&failure);
  }
  std::ranges::stable_partition(failures, [](const SwarmFailure* failure) { return failure->known_bug.empty(); });
  return failures;
}

std::vector<std::string> swarm_caveats(const SwarmResult& result) {
  std::vector<std::string> caveats;
  if (!result.passed_with_loss.empty()) {
    caveats.push_back(fmt::format("Runs that passed include {}.", passes_with_loss(result.passed_with_loss)));
  }
  for (const auto& [mechanism, gap] : result.not_modelled) {
    const std::string runs = count_text(gap.runs, "run", "runs");
    caveats.push_back(fmt::format("Not modelled in {}, for example: {}", runs, gap.text));
  }
  return caveats;
}

std::string shrunk_text(const ShrinkResult& result) {
  return fmt::format("{} -> {}{}; {}", size_text(result.before), size_text(result.after),
                     result.minimal ? ", 1-minimal" : ", stopped early", count_text(result.runs, "run", "runs"));
}

std::string swarm_text(const Build& build, const SwarmFacts& facts, const SwarmResult& result,
                       const TextOptions& options) {
  const Paint paint(options.colour);
  std::string text = result.of_file ? file_failures_text(facts, result, paint) : "";
  const auto failures = result.of_file ? std::vector<const SwarmFailure*>() : unexplained_first(result);
  for (std::size_t i = 0; i < std::min(kMostShown, failures.size()); ++i) {
    text += failure_text(facts, result, *failures[i], paint) + "\n";
  }
  if (failures.size() > kMostShown) {
    text += fmt::format("and {} more failing seeds\n\n", failures.size() - kMostShown);
  }
  Table faults({kLeft, kRight});
  faults.row({"fault type", "runs"});
  for (const auto& [kind, runs] : result.faults) faults.row({kind, count_text(runs)});
  text += faults.text(2) + "\n";
  text += schema_inputs_text(result.inputs);
  if (result.of_file) {
    text += file_notes_text(facts, result);
  } else if (result.coordination == scenario::Coordination::kKraft) {
    text += met_text(result) + "\n";
  }
  text += known_bugs_text(result);
  for (const auto& [reason, alike] : result.inconclusive) {
    const std::string runs = fmt::format("inconclusive {}: {} (for example, seed {})", count_text(alike.runs),
                                         reason.text(), alike.seed);
    text += paragraph(printable_text(runs), 4).substr(2);
  }
  text += fmt::format("seeds {}: {}, {} {}, {} violated, {} inconclusive\n", line(facts.seeds),
                      count_text(result.runs(), "run", "runs"), count_text(result.held), passed_text(result),
                      count_text(result.violated), count_text(result.runs() - result.held - result.violated));
  text += conclusion_text(result.conclusion(facts.rule)) + engine_summary(facts, result);
  const double s = static_cast<double>(facts.wall_ns) / 1e9;
  const std::uint64_t new_runs = result.runs() - std::min(facts.saved_runs, result.runs());
  const double rate = static_cast<double>(new_runs) / std::max(s, 1e-9);
  const std::string speed =
      facts.is_merged ? "" : fmt::format("{:.1f} s, {:.{}f} runs/s, ", s, rate, rate < 10 ? 2 : 0);
  text += fmt::format("{}, {} simulated, {}digest {}\n", count_text(result.events, "event", "events"),
                      duration_text(result.simulated.count()), speed, kraft::hex(result.digest));
  return text + fmt::format("kraftsim {} ({}, {})\n", build.version, build.commit, build.compiler);
}

std::string swarm_json(const Build& build, const SwarmFacts& facts, const SwarmResult& result) {
  Json failures = Json::array();
  for (const SwarmFailure& failure : result.failures) {
    Json one{{"seed", std::to_string(failure.seed)},
             {"invariant", failure.invariant},
             {"detail", failure.detail},
             {"violated_at_ns", kraft::nanos(failure.violated_at)},
             {"digest", kraft::hex(failure.digest)},
             {"reproduce", reproduce_line(facts, result, failure)},
             {"scenario", nullptr},
             {"shrunk", nullptr}};
    if (const Kept* files = kept(facts, failure.seed)) {
      one["scenario"] = files->path;
      if (files->result) {
        one["shrunk"] = {{"path", files->shrunk},
                         {"before", size_json(files->result->before)},
                         {"after", size_json(files->result->after)},
                         {"minimal", files->result->minimal},
                         {"runs", files->result->runs},
                         {"replay", fmt::format("{} replay {}{}", command_name(facts.engine_program), files->shrunk,
                                                facts.kafka_home_argument)},
                         {"page", files->page}};
      }
    }
    if (!failure.known_bug.empty()) {
      one["known_bug"] = failure.known_bug;
    } else if (!is_native(result)) {
      one["known_bug"] = nullptr;
    }
    if (result.of_file) {
      one["expectation"] = failure.expectation.empty() ? Json() : Json(failure.expectation);
      one["coordination"] = line(failure.coordination);
    }
    failures.push_back(std::move(one));
  }
  Json inconclusive = Json::object();
  for (const auto& [reason, alike] : result.inconclusive) inconclusive[reason.text()] = alike.runs;
  Json faults = Json::object();
  for (const auto& [kind, runs] : result.faults) faults[kind] = runs;
  Json markers = Json::object();
  for (std::size_t i = 0; i < check::kMarkers; ++i) markers[check::marker_names()[i].name] = result.markers[i];
  Json unmet = Json::array();
  for (const check::Marker marker : result.unmet()) unmet.push_back(line(marker));
  Json json{{"kraftsim", {{"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}}},
            {"seeds", seeds_json(facts.seeds)},
            {"interrupted", is_interrupted(facts)},
            {"runs", result.runs()},
            {"held", result.held},
            {"violated", result.violated},
            {"inconclusive", std::move(inconclusive)},
            {"events", result.events},
            {"simulated_ns", result.simulated.count()},
            {"wall_ns", facts.wall_ns},
            {"digest", kraft::hex(result.digest)},
            {"runs_with_fault", std::move(faults)},
            {"runs_with_marker", std::move(markers)},
            {"unmet", std::move(unmet)},
            {"failures", std::move(failures)}};
  add_conclusion_keys(result.conclusion(facts.rule), json);
  add_engine_keys(facts, result, json);
  add_file_keys(facts, result, json);
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

std::string swarm_junit(const SwarmFacts& facts, const SwarmResult& result) {
  std::vector<junit::TestCase> tests{
      {.name = fmt::format("{} of seeds {} {}", result.held, line(facts.seeds), passed_text(result))}};
  for (const SwarmFailure& failure : result.failures) {
    if (!failure.is_fatal(result.allow_known_bugs)) continue;
    tests.push_back({fmt::format("seed {}", failure.seed), junit::Outcome::kFailure, violation_text(failure),
                     failure.detail + "\n" + ways_to_see_it(facts, result, failure)});
  }
  if (result.engine_error) {
    tests.push_back({"engine", junit::Outcome::kError, "the Kafka engine failed", result.engine_error->what()});
  } else if (auto incomplete = junit::completion_case(result.conclusion(facts.rule))) {
    tests.push_back(*std::move(incomplete));
  }
  std::string caveats;
  for (const std::string& caveat : swarm_caveats(result)) caveats += caveat + "\n";
  return junit::document(junit::suite_xml("swarm", tests, caveats, suite_details(facts, result)));
}

std::string swarm_annotations(const SwarmFacts& facts, const SwarmResult& result) {
  std::string text;
  for (const SwarmFailure& failure : result.failures) {
    if (!failure.is_fatal(result.allow_known_bugs)) continue;
    text += fmt::format("::error title=swarm seed {}: {}::{}\n", failure.seed, violation_text(failure),
                        one_line(failure.detail + "\n" + ways_to_see_it(facts, result, failure)));
  }
  if (const std::string never = unmet_text(result); !never.empty()) {
    text += fmt::format("::error title=swarm: coverage markers not hit::{}\n", one_line(never));
  }
  return text;
}

}  // namespace kraftsim::report
