// The racks share the default write frequency, so that more racks do not multiply the replication traffic.
#include "sim/analysis/assess/detail/sampling_clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "sim/model/spec/keys/client_keys.hpp"

namespace kraftsim::assess {
namespace {

constexpr std::size_t kWriteIntervalMs = 250;

/// Otherwise Kafka could not create the offsets topic, which the import reports.
bool supports_groups(const cluster::ClusterSpec& spec) {
  return std::ranges::all_of(spec.brokers, [&](const cluster::NodeSpec& broker) {
    return keys::kOffsetsTopicReplicationFactor.number(broker.config) <= std::ssize(spec.brokers);
  });
}

}  // namespace

bool has_acks_all_producers(const cluster::ClusterSpec& spec) {
  return std::ranges::any_of(spec.workload.data_clients, [](const cluster::DataClients& clients) {
    return !clients.reads && clients.acks == cluster::Acks::kAll;
  });
}

std::vector<scenario::Document> sampling_clients(const cluster::ClusterSpec& spec) {
  std::set<std::optional<std::string>> racks;
  for (const cluster::NodeSpec& broker : spec.brokers) racks.insert(broker.rack);
  std::vector<scenario::Document> entries;
  for (const std::optional<std::string>& rack : racks) {
    for (const auto library : {cluster::ClientLibrary::kJava, cluster::ClientLibrary::kLibrdkafka}) {
      scenario::Document entry{{"producers", 1}, {"consumers", 1}, {"library", line(library)}};
      if (supports_groups(spec)) entry["commit"] = line(cluster::OffsetCommit::kAuto);
      if (rack) entry["rack"] = *rack;
      if (racks.size() > 1) entry["every"] = fmt::format("{}ms", kWriteIntervalMs * racks.size());
      entries.push_back(std::move(entry));
    }
  }
  return entries;
}

}  // namespace kraftsim::assess
