// These gaps need the cluster's specification as well as its episodes.
// The others are in sim/observe/measure/gaps.
#include "sim/run/detail/state_gaps.hpp"

#include <algorithm>

#include "core/base/error.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::scenario {
namespace state_gaps {
namespace {

using measure::Kind;

/// ELR changes an election only after the last member has left the ISR of a replicated partition.
bool depends_on_assumed_elr(const cluster::ClusterSpec& spec, const measure::Episodes& episodes) {
  const cluster::NodeSpec& controller = spec.coordinators.front();
  if (spec.coordination != cluster::Coordination::kKraft || !kraft_host::starts_with_elr(spec, controller) ||
      controller.config.contains(keys::kEligibleLeaderReplicasVersion.name)) {
    return false;
  }
  const auto is_replicated = [](const cluster::TopicSpec& topics) { return topics.replication > 1; };
  const auto empties_isr = [](const measure::Episode& shrink) {
    return shrink.as<measure::IsrDetails>().last_in_sync > 0;
  };
  return std::ranges::any_of(spec.topics, is_replicated) &&
         std::ranges::any_of(episodes.of(Kind::kIsrShrunk), empties_isr);
}

/// The size of a partition of the offsets topic; 0 unless the topic states it. Compaction keeps it small.
std::int64_t offsets_partition_bytes(const cluster::ClusterSpec& spec) {
  for (std::size_t group = 0; group < spec.recovery->partition_sizes.size(); ++group) {
    const cluster::TopicSpec& topics = spec.topics[group];
    if (topics.is_implicit || !topics.find(cluster::kOffsetsTopic)) continue;
    const cluster::PartitionSize& size = spec.recovery->partition_sizes[group];
    return size.is_own ? size.bytes : 0;
  }
  return 0;
}

/// Only meta.properties keeps a broker out of an empty ensemble, and only since KAFKA-7335.
bool would_join_empty_ensemble(const cluster::ClusterSpec& spec, const measure::Facts& facts) {
  if (spec.coordination != cluster::Coordination::kZookeeper) return false;
  const auto would_start = [&](kraft::NodeId broker, const cluster::Reason& reason) {
    const auto wipes_it = [&](const measure::FaultSeen& fault) {
      return fault.action && cluster::wipes_disks(*fault.action) && std::ranges::count(fault.nodes, broker) > 0;
    };
    return reason.error == line(kraft::Error::kInconsistentClusterId) &&
           (cluster::is_before(spec.release, "2.4") || std::ranges::any_of(facts.inputs.faults, wipes_it));
  };
  return !facts.reasons.between(facts.began, facts.end, would_start).empty();
}

}  // namespace
}  // namespace state_gaps

void note_state_gaps(const cluster::ClusterSpec& spec, measure::Recording& recording) {
  using measure::GapId;
  constexpr std::int64_t kQuicklyLoadedBytes = 10'000'000;
  std::vector<measure::NotModelled>& gaps = recording.measures.not_modelled;
  const measure::Episodes& episodes = recording.facts.causes.episodes();
  if (state_gaps::depends_on_assumed_elr(spec, episodes)) {
    gaps.push_back({.mechanism = GapId::kAssumedFeature,
                    .text =
                        "a cluster without eligible leader replicas (ELR). This result assumes them, as in a "
                        "cluster that was formatted with Kafka 4.1 or later. An upgraded cluster may lack them, and "
                        "then stays offline longer or loses records. Set eligible.leader.replicas.version in "
                        "cluster.controllers.config to the level that kafka-features.sh describe shows."});
  }
  const std::int64_t bytes = state_gaps::offsets_partition_bytes(spec);
  if (bytes > kQuicklyLoadedBytes && !episodes.of(measure::Kind::kIsrShrunk).empty() &&
      std::ranges::any_of(spec.workload.data_clients, &cluster::DataClients::is_group)) {
    gaps.push_back(
        {.mechanism = GapId::kGroupLoading,
         .text = "the time that a new group coordinator needs to load " + cluster::about_bytes(bytes) +
                 " of __consumer_offsets. Commits and joins fail with COORDINATOR_LOAD_IN_PROGRESS until then."});
  }
  if (state_gaps::would_join_empty_ensemble(spec, recording.facts)) {
    gaps.push_back({.mechanism = GapId::kNewCluster,
                    .text = "a broker that joins an empty ZooKeeper ensemble. With an empty disk, or before Kafka 2.4, "
                            "it does not exit, but forms a new cluster without topics."});
  }
}

}  // namespace kraftsim::scenario
