// An observed election names only the new leaders.
// Its partitions are taken to be those whose ISR then consists of such a leader alone.
#include "sim/observe/check/data/unclean_elections.hpp"

#include <algorithm>
#include <span>

#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/zookeeper/cluster.hpp"

namespace kraftsim::check {
namespace {

std::span<const kraft_host::Host> kraft_hosts(const model::Cluster& cluster) {
  return cluster.kraft() == nullptr ? std::span<const kraft_host::Host>() : cluster.kraft()->hosts();
}

/// Reads the nodes' present settings, because a restart can change them.
bool allows_unclean_elections(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  if (spec.workload.uses_schemas()) return true;
  const auto allows_them = [](const cluster::OperatorAction& action) {
    const auto setting = action.config.find(keys::kUncleanLeaderElectionEnable.name);
    const bool enables = setting != action.config.end() && setting->second == "true";
    return enables || action.kind == cluster::OperatorAction::Kind::kUncleanElection;
  };
  if (spec.workload.any<cluster::OperatorAction>(allows_them)) return true;
  for (const kraft_host::Host& host : kraft_hosts(cluster)) {
    if (!cluster::is_coordinator(host.id)) continue;
    const auto rules = kraft_host::controller_config(spec, *host.spec).elections;
    if (rules.unclean && rules.heeds_unclean) return true;
  }
  if (cluster.zookeeper() == nullptr) return false;
  return std::ranges::any_of(spec.brokers, [&](const cluster::NodeSpec& node) {
    return cluster.zookeeper()->broker(node.id).config().controller.unclean_election;
  });
}

/// The data plane numbers the partitions of the initial topics consecutively.
std::pair<std::string, std::int32_t> topic_and_index(std::int32_t number, const cluster::ClusterSpec& spec) {
  for (std::size_t group = 0;; ++group) {
    const cluster::TopicSpec& topics = spec.topics.at(group);
    const std::int32_t topic = number / topics.partitions;
    if (topic < topics.count) return {initial_topic_name(spec, group, topic), number % topics.partitions};
    number -= topics.count * topics.partitions;
  }
}

}  // namespace

void UncleanElections::observe(const cluster::LeadersElected& elected, const model::Cluster& cluster,
                               const cluster::ClusterSpec& spec) {
  if (elected.type != cluster::LeadersElected::Type::kUnclean || spec.workload.data_clients.empty()) return;
  if (!allows_unclean_elections(cluster, spec)) return;
  for (const cluster::PartitionStatus& partition : cluster.control().partitions()) {
    if (partition.isr.size() == 1 && std::ranges::count(elected.leaders, partition.isr.front()) > 0) {
      partitions_.emplace(partition.topic, partition.index);
    }
  }
}

bool UncleanElections::explain(const cluster::RecordsLost& lost, const model::Cluster& cluster,
                               const cluster::ClusterSpec& spec) const {
  const auto key = topic_and_index(lost.partition, spec);
  if (partitions_.contains(key)) return true;
  // A broker can apply a committed election before the active controller does, and so before it is observed.
  const auto has_applied_election = [&](const kraft_host::Host& host) {
    const auto* topic = host.image() == nullptr ? nullptr : host.image()->topic(key.first);
    const auto* partition = topic == nullptr ? nullptr : topic->partitions.find(kraft::PartitionId(key.second));
    return partition != nullptr && partition->is_recovering;
  };
  return std::ranges::any_of(kraft_hosts(cluster), has_applied_election) && allows_unclean_elections(cluster, spec);
}

}  // namespace kraftsim::check
