// Source: Kafka 4.1.1, ActivationRecordsGenerator, for the cluster-wide min.insync.replicas.
#include "sim/ops/quorum/config_problems.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"

namespace kraftsim::tools {
namespace {

/// The values of the nodes that have `role`, each with one file that states it.
std::map<std::int64_t, std::string> configured_min_isr(const Quorum& quorum, std::string_view role) {
  std::map<std::int64_t, std::string> values;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.settings.has("process.roles", role)) continue;
    const auto value =
        node.settings.contains(cluster::kMinInsync) ? config_integer(node.settings.value(cluster::kMinInsync)) : 1;
    if (value) values.try_emplace(*value, node.settings_from);
  }
  return values;
}

/// Releases have the form "3.9". An image tag that begins with 0 is an operator's version, not Kafka's.
bool predates_default_elr(const std::string& release) {
  return release.starts_with("2.") || release.starts_with("3.") || release == "4.0";
}

}  // namespace

void find_refused_values(const Quorum& quorum, std::vector<cluster::Problem>& problems) {
  std::map<std::pair<std::string, bool>, std::vector<std::string>> sources;
  const auto report_hidden_key = [&](const std::string& file, const Properties& properties) {
    if (properties.hidden_key.empty()) return;
    problems.push_back(
        {byte_order_mark_text(file, properties.hidden_key), cluster::Advice(cluster::KafkaDocs::kConfiguration)});
  };
  for (const QuorumNode& node : quorum.nodes) {
    report_hidden_key(node.settings_from, node.settings);
    report_hidden_key("meta.properties of " + node.path, node.meta);
    for (const RefusedValue& value : refused_values(node.settings))
      sources[{value.what, value.certain}].push_back(node.settings_from);
  }
  for (const auto& [value, names] : sources) {
    const auto& [what, certain] = value;
    const std::string where = fmt::format("{}: {}", fmt::join(names, ", "), what);
    if (certain) {
      problems.push_back({"Kafka does not start with " + where, cluster::Advice(cluster::Remedy::kCorrectConfig)});
    } else {
      problems.push_back({"some Kafka releases do not start with " + where,
                          cluster::Advice(cluster::KafkaDocs::kConfiguration), cluster::Problem::Severity::kWarning});
    }
  }
}

void find_overridden_min_isr(const Quorum& quorum, std::vector<cluster::Problem>& problems) {
  const auto brokers = configured_min_isr(quorum, "broker");
  if (brokers.empty() || brokers.rbegin()->first <= 1) return;
  const std::int64_t wanted = brokers.rbegin()->first;
  const auto warn = [&](const std::string& why) {
    problems.push_back({fmt::format("min.insync.replicas={} in {} {}", wanted, brokers.rbegin()->second, why),
                        cluster::Advice(cluster::Remedy::kSetClusterMinIsr, {std::to_string(wanted)}),
                        cluster::Problem::Severity::kWarning});
  };
  if (const ClusterState* log = quorum.newest_metadata(); log != nullptr && !log->features.empty()) {
    const std::string* actual = log->settings.config({kraft::metadata::ResourceType::kBroker, ""}, cluster::kMinInsync);
    if (actual != nullptr && config_integer(*actual) < wanted) {
      warn(fmt::format("has no effect: the cluster-wide default in the metadata log is {}, and overrides it", *actual));
    }
    return;
  }
  if (!quorum.releases.empty() && std::ranges::all_of(quorum.releases, predates_default_elr)) return;
  const auto controllers = configured_min_isr(quorum, "controller");
  if (!controllers.empty() && controllers.begin()->first >= wanted) return;
  warn(
      "has no effect if the cluster uses eligible leader replicas (the default when formatted with Kafka 4.1 or "
      "later): the first active controller writes its own value as the cluster-wide default, which is " +
      (controllers.empty() ? "unknown without a controller's configuration"
                           : fmt::format("{} for {}", controllers.begin()->first, controllers.begin()->second)));
}

}  // namespace kraftsim::tools
