// Restricts the generated requests to those that a running cluster must withstand.
// The invariants assume that a broker does not contradict itself, which a delayed generated request could otherwise do.
#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "core/metadata/config_control.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
#include "sim/model/spec/generated_brokers.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace cluster_requests {
namespace {

constexpr GeneratedBrokers kWithoutProcess{.first = kraftsim::cluster::kFirstGeneratedBroker,
                                           .count = kraftsim::cluster::kGeneratedBrokers};

// Each overload adjusts its request, and returns false if another one must be generated.

bool admit(auto& /*request*/, const Image& /*image*/) { return true; }

bool admit(BrokerRegistrationRequest& request, const Image& /*image*/) {
  std::ranges::sort(request.log_dirs);
  return true;
}

/// The brokers take turns in being silent, because one cannot register again until its session has expired.
/// A broker never revokes a shutdown, and halts instead of reporting the failure of its first directory.
bool admit(BrokerHeartbeatRequest& request, const Image& image) {
  constexpr std::int64_t kRecordsPerTurn = 250;
  const std::int64_t silent = image.end_offset.value() / kRecordsPerTurn % kWithoutProcess.count;
  request.want_shut_down = false;
  return request.broker_id.value() != kWithoutProcess.first.value() + silent &&
         !contains(request.offline_log_dirs, log_directory(request.broker_id, 1));
}

/// A replica does not leave a failed directory, and a broker with a process assigns its replicas itself.
bool admit(AssignReplicasToDirsRequest& request, const Image& image) {
  return request.broker_id >= kWithoutProcess.first && std::ranges::all_of(request.directories, [&](const auto& each) {
           const auto& topic = each.topics.front();
           const Partition* partition = image.partition({topic.topic_id, topic.partitions.front().partition_index});
           return partition == nullptr || !contains(partition->replicas, request.broker_id) ||
                  image.is_online(*partition, request.broker_id);
         });
}

/// Kafka would create both topics: the known difference colliding-names.
bool admit(CreateTopicsRequest& request, const Image& /*image*/) {
  return std::ranges::count_if(request.topics, [](const auto& topic) { return topic.name.starts_with('g'); }) < 2;
}

/// Kafka decides each entry on the same state, so two for one partition corrupt it. No Kafka client can send that.
bool admit(AlterPartitionReassignmentsRequest& request, const Image& /*image*/) {
  std::set<std::pair<std::string, PartitionId>> named;
  return std::ranges::all_of(request.topics, [&](const auto& topic) {
    return named.emplace(topic.name, topic.partitions.front().partition_index).second;
  });
}

/// Kafka appends an empty value to a list as an element, which the native controller does not model.
bool admit(IncrementalAlterConfigsRequest& request, const Image& /*image*/) {
  const auto appends_nothing = [](const auto& change) {
    return metadata::ConfigOp{change.config_operation} == metadata::ConfigOp::kAppend && change.value == "";
  };
  return std::ranges::none_of(
      request.resources, [&](const auto& resource) { return std::ranges::any_of(resource.configs, appends_nothing); });
}

/// Without the feature, Kafka's snapshots omit the ELRs that remain in the log, so the two could not be compared.
bool admit(UpdateFeaturesRequest& request, const Image& /*image*/) {
  return std::ranges::none_of(request.feature_updates, [](const auto& update) {
    return update.feature == kraftsim::keys::kEligibleLeaderReplicasVersion.name && update.max_version_level < 1;
  });
}

}  // namespace
}  // namespace cluster_requests

bool admit(Body& request, const Image& image) {
  return visit([&](auto& message) { return cluster_requests::admit(message, image); }, request);
}

Body request_for_cluster(const Image& image, Rng& rng) {
  Choices choose(rng, image, cluster_requests::kWithoutProcess);
  for (;;) {
    Body request = any_request(choose);
    if (admit(request, image)) return request;
  }
}

}  // namespace kraft::differential
