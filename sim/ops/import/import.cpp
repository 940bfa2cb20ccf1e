// Runs the stages of an import and assembles the scenario. The result is read back, so that its errors and warnings
// are reported as problems of the cluster.
#include "sim/ops/import/import.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/import/importer.hpp"
#include "sim/ops/storage/topic_checkpoint.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::tools {

namespace fs = std::filesystem;

Importer::Importer(const std::vector<fs::path>& paths, ImportOptions options) : options_(options) {
  read(paths);
  if (!with_zookeeper_) find_controllers();
  find_brokers();
  take_settings();
}

Importer::Importer(const Quorum& quorum) : quorum_{.nodes = {}, .voters = quorum.voters, .dynamic = quorum.dynamic} {
  for (const QuorumNode& node : quorum.members()) {
    if (!node.is_controller() && !node.settings.has("process.roles", "broker")) continue;
    quorum_.nodes.push_back({.path = node.path, .id = node.id, .settings = node.settings});
  }
  tell_apart();
  find_controllers();
  find_brokers();
  take_settings();
}

Imported Importer::run() {
  Document cluster = Document::object();
  if (with_zookeeper_) {
    cluster["zookeeper"] = servers();
  } else {
    cluster["controllers"] = controllers();
    is_combined_ = is_combined();
    if (is_combined_) cluster["combined"] = true;
  }
  cluster["brokers"] = brokers();
  state_controller_min_isr(cluster);
  if (Document shapes = topics(); !shapes.empty()) cluster["topics"] = std::move(shapes);
  if (!exceptions_.empty()) cluster["nodes"] = std::move(exceptions_);
  if (broker_count() == 0) note("no broker has registered; the scenario contains only controllers");
  leave_aside();
  Document document{{"version", 1},
                    {"name", "imported"},
                    {"description", description()},
                    {"duration", "60s"}};
  if (with_zookeeper_) document["coordination"] = "zookeeper";
  if (const std::string version = release(); !version.empty()) document["kafka"] = version;
  document["cluster"] = std::move(cluster);
  if (broker_count() > 0) {
    const Document load = new_topics(document["cluster"].value("topics", Document::array()));
    document["workload"] = Document::array({{{"create_topics", load}}});
  }
  document["faults"] =
      Document::array({{{"at", "10s"}, {"crash", {{"node", "active_controller"}, {"restart_after", "20s"}}}}});
  std::string text = scenario::text_of(document);
  try {
    const scenario::Scenario read =
        scenario::read_text(text, "the scenario", {.overrides = {}, .only = {}, .simulation_warnings = false});
    std::set<std::string> said;  // once, whichever nodes it is about; and what the files were found to have before
    for (const Problem& mistake : cluster::mistakes_in_files(read.clusters.front())) said.insert(line(mistake));
    for (const bool can_add : {false, true}) {
      if (quorum_.voters.size() == 2) said.insert(line(cluster::two_voters(can_add)));
    }
    for (const scenario::Diagnostic& warning : read.warnings) {
      const std::string key = warning.pointer.substr(warning.pointer.rfind('/') + 1);
      const bool is_setting = key.find('.') != std::string::npos;
      if (!said.insert(is_setting ? key : warning.message).second) continue;
      problems_.push_back(is_setting ? timeout_conflict(key, warning.message, read.clusters.front())
                                     : Problem{warning.message});
      if (is_setting) timeout_conflicts_.push_back(problems_.back());
    }
  } catch (const scenario::ScenarioError& error) {
    throw FileError(fmt::format("this cluster cannot be simulated:\n{}", error.what()));
  }
  std::string checkpoint;
  if (!options_.checkpoint.empty() && state_ != nullptr && document["cluster"].contains("topics")) {
    checkpoint = topic_checkpoint(*state_, options_.anonymous);
    document["cluster"].erase("topics");
    document["cluster"]["checkpoint"] = options_.checkpoint;
    text = scenario::text_of(document);
  }
  return {std::move(text),      std::move(checkpoint), std::move(notes_),
          std::move(problems_), assumed_brokers_ == 0, state_ != nullptr || !deployment_.topics.empty()};
}

void Importer::note(std::string text) {
  if (!text.empty() && std::ranges::find(notes_, text) == notes_.end()) notes_.push_back(std::move(text));
}

/// It is a problem only if the given files show that a broker's session expires between two heartbeats.
Problem Importer::timeout_conflict(const std::string& key, const std::string& message,
                                   const cluster::ClusterSpec& spec) const {
  constexpr std::string_view kInterval = "broker.heartbeat.interval.ms";
  constexpr std::string_view kSessionTimeout = "broker.session.timeout.ms";
  const auto value = [](const cluster::NodeSpec& node, std::string_view name) {
    if (const auto set = node.config.find(name); set != node.config.end()) return set->second;
    return std::ranges::find(scenario::known_keys(), name, [](const auto& known) { return known.key.name; })
        ->key.default_value;
  };
  const bool knows_session = std::ranges::any_of(quorum_.nodes, [&](const QuorumNode& node) {
    return node.is_controller() && !has_placeholder(node.settings.value(kSessionTimeout));
  });
  const bool expires = key == kInterval && knows_session && std::ranges::any_of(spec.brokers, [&](const auto& node) {
                         return value(node, kInterval) >= value(spec.coordinators.front(), kSessionTimeout);
                       });
  return {fmt::format("{}: {}", key, message),
          {},
          expires ? Problem::Severity::kProblem : Problem::Severity::kWarning};
}

Imported import_cluster(const std::vector<fs::path>& paths, const ImportOptions& options) {
  return Importer(paths, options).run();
}

std::vector<Problem> find_timeout_conflicts(const Quorum& quorum) {
  Importer settings(quorum);
  try {
    settings.run();
  } catch (const FileError&) {  // a cluster that cannot be simulated has no timeouts to compare
  }
  return settings.timeout_conflicts();
}

}  // namespace kraftsim::tools
