// The first release of each feature that a scenario has to ask for. Keys and changes of default behaviour are in
// versions.cpp.
#include "sim/scenario/detail/warnings/release_warnings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/versions.hpp"

namespace kraftsim::scenario {
namespace {

/// The stated release, or the newest one that supports the mode.
std::string simulated_release(const ObjectView& root, Coordination mode) {
  if (root.has("kafka")) return root.text("kafka");
  const auto supports = [&](std::string_view release) { return cluster::has(release, mode); };
  return std::string(*std::find_if(cluster::kafka_versions().rbegin(), cluster::kafka_versions().rend(), supports));
}

std::string missing_in(std::string_view release, std::string_view feature, std::string_view since) {
  if (cluster::version_number(release) >= cluster::version_number(since)) return {};
  return fmt::format("{} requires Kafka {} or later, but the release is {}; the results do not apply to that release",
                     feature, since, release);
}

/// A controller outside the quorum that does not list itself as a voter.
bool has_plain_observer(const cluster::ClusterSpec& spec) {
  return std::any_of(spec.coordinators.end() - spec.observers, spec.coordinators.end(), [](const auto& node) {
    return !node.voters || std::ranges::count(*node.voters, node.id, &cluster::VoterAddress::id) == 0;
  });
}

/// From then on the controller itself refuses what the nodes' releases do not support.
bool changes_release_by(const ObjectView& root, kraft::Duration time) {
  return std::ranges::any_of(root.objects("faults"), [&](const ObjectView& fault) {
    const bool upgrades = fault.object("restart").has("kafka") || fault.object("rolling_restart").has("kafka");
    return upgrades && !fault.has("when") && !fault.has("between") && fault.duration("at") < time;
  });
}

}  // namespace

std::string key_missing_in_release(const ObjectView& root, const Configured& configured, std::string_view key) {
  const std::string_view since = cluster::first_release_of_key(key);
  if (since.empty() || configured.value(key) == 0) return {};  // 0 disables the feature
  return missing_in(simulated_release(root, configured.spec->coordination), key, since);
}

void warn_of_release(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  if (std::ranges::count(scenario.coordination, Coordination::kKraft) == 0) return;
  const std::string release = simulated_release(root, Coordination::kKraft);
  const auto uses = [&](const ObjectView& view, const char* field, std::string_view feature, std::string_view since) {
    std::string message = missing_in(release, feature, since);
    if (view.has(field) && !message.empty()) view.wrong(problems, field, std::move(message));
  };
  const ObjectView controllers = root.object("cluster").object("controllers");
  if (controllers.count("kraft_version") > 0) uses(controllers, "kraft_version", "a dynamic quorum (KIP-853)", "3.9");
  if (has_plain_observer(scenario.spec(Coordination::kKraft))) {
    uses(controllers, "observers", "a dynamic quorum (KIP-853)", "3.9");
  }
  const ObjectView brokers = root.object("cluster").object("brokers");
  if (brokers.count("log_dirs") > 1) uses(brokers, "log_dirs", "JBOD with KRaft (KIP-858)", "3.7");
  for (const ObjectView& load : root.objects("workload")) {
    for (const char* field : {"add_voter", "remove_voter"}) uses(load, field, "changing the voters (KIP-853)", "3.9");
    const ObjectView finalize = load.object("finalize");
    if (!finalize.has("kraft_version") || changes_release_by(root, finalize.duration("at"))) continue;
    uses(load, "finalize", "upgrading a static quorum to kraft.version 1", cluster::kFirstReleaseToUpgradeQuorum);
  }
}

}  // namespace kraftsim::scenario
