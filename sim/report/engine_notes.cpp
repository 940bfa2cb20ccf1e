// Describes engines from the scenario, and releases and known bugs from the runs, so that merged results have them too.
#include "sim/report/engine_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace engine_notes {
namespace {

bool is_mixed(const cluster::ClusterSpec& spec) {
  return std::ranges::adjacent_find(spec.coordinators, std::ranges::not_equal_to(), &cluster::NodeSpec::engine) !=
         spec.coordinators.end();
}

std::string side_engine_text(const Summary& summary) {
  const Side& side = *summary.side;
  const std::vector<external::EngineBuild> planned{{.release = engine_release(side)}};
  return engine_text(side.scenario->spec(side.coordination),
                     side.runs.empty() ? planned : side.runs.front()->engine_builds);
}

std::string known_bug_text(const check::KnownBugHit& hit) {
  const std::string times = hit.count > 1 ? count_text(static_cast<std::uint64_t>(hit.count)) + " times, first " : "";
  return fmt::format("{} ({}at {}; {}). {}", check::bug_label(hit.name), times,
                     duration_text(kraft::nanos(hit.first_at)),
                     hit.affects_safety ? "it ended the run" : "the run continued", hit.summary);
}

std::string bug_sentence(const KnownBugRuns& bug, const Side& side, bool with_label) {
  const std::string effect =
      bug.violations == 0 ? "no violation" : count_text(bug.violations, "violation", "violations");
  std::string label = check::bug_label(bug.name);
  label.front() = static_cast<char>(std::toupper(label.front()));
  return fmt::format("{} in {} of {}{} ({}; first seed {}). {}", label, count_text(bug.runs),
                     count_text(side.runs.size(), "run", "runs"), with_label ? " of " + shown_label(side) : "", effect,
                     bug.first_seed, bug.summary);
}

}  // namespace
}  // namespace engine_notes

std::string engine_name(const cluster::ClusterSpec& spec) {
  if (!uses_external_engine(spec)) return line(cluster::Engine::kNative);
  if (spec.kafka_replication) return line(cluster::Engine::kKafkaFull);
  return engine_notes::is_mixed(spec) ? "mixed" : line(spec.coordinators.front().engine);
}

std::string builds_text(std::span<const external::EngineBuild> builds) {
  std::string releases;
  for (const external::EngineBuild& build : builds) {
    releases += (releases.empty() ? "" : ", ") + build.release;
    if (build.is_local && builds.size() > 1) releases += " from --kafka-home";
  }
  if (builds.empty() || builds.front().program.empty()) return "Apache Kafka " + releases;
  return fmt::format("the program {}, which reports Kafka {}", builds.front().program, releases);
}

std::string engine_text(const cluster::ClusterSpec& spec, std::span<const external::EngineBuild> builds) {
  if (!uses_external_engine(spec)) return {};
  std::string text = fmt::format("{} ({}", engine_name(spec), builds_text(builds));
  if (spec.kafka_replication) return text + "; brokers replicate with Kafka's code)";
  std::map<cluster::Engine, std::vector<cluster::NodeId>> nodes;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    if (engine_notes::is_mixed(spec)) nodes[node.engine].push_back(node.id);
  }
  for (const cluster::NodeSpec& node : spec.brokers) {
    if (node.engine != cluster::Engine::kNative) nodes[node.engine].push_back(node.id);
  }
  for (const auto& [engine, ids] : nodes)
    text += fmt::format("; {} on {}", line(engine), cluster::names(ids, spec.naming()));
  return text + (spec.workload.data_clients.empty() ? ")" : "; replication is kraftsim's model)");
}

std::string engine_release(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  if (!uses_external_engine(spec)) return {};
  return side.runs.empty() ? external::full_release(spec.release) : side.runs.front()->engine_release;
}

const check::KnownBugHit* violating_bug(const scenario::RunResult& run) {
  const auto found = std::ranges::find_if(run.known_bugs, &check::KnownBugHit::affects_safety);
  return run.verdict == scenario::Verdict::kViolated && found != run.known_bugs.end() ? &*found : nullptr;
}

std::string invariant_text(const scenario::RunResult& run) {
  const check::KnownBugHit* const bug = violating_bug(run);
  return run.invariant.value_or("") + (bug == nullptr ? "" : "; " + check::bug_label(bug->name));
}

doc::Items engine_items(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const std::string engine = engine_text(scenario.spec(run.coordination), run.engine_builds);
  if (engine.empty()) return {};
  doc::Items items{{.label = "Engine", .text = engine, .rank = 1}};
  for (const check::KnownBugHit& hit : run.known_bugs)
    items.push_back({.label = "Bug", .text = engine_notes::known_bug_text(hit), .rank = hit.affects_safety ? 0 : 3});
  return items;
}

std::vector<KnownBugRuns> known_bug_runs(const Side& side) {
  std::map<std::string, KnownBugRuns> by_name;
  for (const scenario::RunResult* run : side.runs) {
    for (const check::KnownBugHit& hit : run->known_bugs) {
      const KnownBugRuns first{.name = hit.name, .summary = hit.summary, .first_seed = run->seed};
      KnownBugRuns& bug = by_name.emplace(hit.name, first).first->second;
      ++bug.runs;
      if (&hit == violating_bug(*run)) ++bug.violations;
    }
  }
  std::vector<KnownBugRuns> bugs;
  bugs.reserve(by_name.size());
  for (const auto& [name, bug] : by_name) bugs.push_back(bug);
  return bugs;
}

std::vector<std::string> engine_sentences(const std::vector<Summary>& sides) {
  const bool all_alike =
      std::ranges::adjacent_find(sides, std::ranges::not_equal_to(), engine_notes::side_engine_text) == sides.end();
  std::vector<std::string> sentences;
  for (const Summary& summary : sides) {
    const std::string engine = engine_notes::side_engine_text(summary);
    if (engine.empty()) continue;
    sentences.push_back(fmt::format("Engine{}: {}.", all_alike ? "" : " of " + shown_label(*summary.side), engine));
    if (all_alike) break;
  }
  for (const Summary& summary : sides) {
    for (const KnownBugRuns& bug : known_bug_runs(*summary.side)) {
      sentences.push_back(engine_notes::bug_sentence(bug, *summary.side, sides.size() > 1));
    }
  }
  return sentences;
}

}  // namespace kraftsim::report
