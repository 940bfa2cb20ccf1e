// The last stage of an import: lists the settings and metadata that the scenario does not represent.
// With anonymous output, ignored settings are counted instead of named.
#include "sim/ops/import/importer.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/names.hpp"

namespace kraftsim::tools {

using cluster::KeyRole;

/// Known: the simulator has this setting, or the import has already made use of it.
void Importer::ignore_unless_known(const std::string& key) {
  constexpr std::string_view kUsed[] = {"process.roles",
                                        "node.id",
                                        "broker.id",
                                        "broker.rack",
                                        "zookeeper.connect",
                                        "controller.quorum.voters",
                                        "controller.quorum.bootstrap.servers",
                                        "controller.listener.names",
                                        "listeners",
                                        "num.partitions",
                                        "default.replication.factor",
                                        "cluster.id",
                                        "log.dir",
                                        "log.dirs"};
  const bool is_known = std::ranges::find(kUsed, key) != std::end(kUsed) ||
                        std::ranges::any_of(scenario::known_keys(), [&](const auto& known) {
                          return known.key.name == key && known.key.role != KeyRole::kClient;
                        });
  if (!is_known) ignored_.insert(key);
}

void Importer::leave_aside() {
  if (options_.anonymous && !ignored_.empty()) {
    note(fmt::format("ignored {} settings that do not affect the simulation", ignored_.size()));
  } else if (!ignored_.empty()) {
    note(fmt::format("ignored settings: {}", fmt::join(ignored_, ", ")));
  }
  if (state_ == nullptr) return;
  std::vector<std::string> fenced;
  for (const auto& [id, broker] : state_->brokers) {
    if (broker.fenced) fenced.push_back(line(id));
  }
  std::size_t lacking = 0;
  for (const auto& [id, topic] : state_->topics) {
    lacking += static_cast<std::size_t>(std::ranges::count_if(topic.partitions, [](const auto& partition) {
      return partition.second.isr.size() < partition.second.replicas.size();
    }));
  }
  if (lacking > 0) {
    note(fmt::format("{} partitions were under-replicated; the simulation starts with all replicas in sync", lacking));
  }
  if (!state_->topics.empty())
    note("the workload creates up to 20 additional topics; remove \"workload\" to prevent this");
  if (!fenced.empty()) {
    note(fmt::format("fenced brokers are simulated as healthy: node {}", fmt::join(fenced, ", ")));
  }
  const kraft::metadata::Settings& settings = state_->settings;
  std::vector<std::string> kinds;
  const auto count = [&](const char* what, std::size_t things) {
    if (things > 0) kinds.push_back(fmt::format("{} ({})", what, things));
  };
  std::size_t settings_of_one = 0;
  for (const auto& [resource, values] : settings.configs) {
    if (resource == all_brokers()) continue;
    const bool taken = resource.type == ResourceType::kTopic && values.contains(cluster::kMinInsync);
    settings_of_one += values.size() - (taken ? 1 : 0);
  }
  count("per-topic, per-broker and per-group settings", settings_of_one);
  count("quotas", settings.quotas.size());
  count("ACLs", settings.acls.size());
  count("user credentials", settings.credentials.size());
  count("delegation tokens", settings.tokens.size());
  if (!kinds.empty()) note(fmt::format("ignored metadata: {}", fmt::join(kinds, ", ")));
}

}  // namespace kraftsim::tools
