// A finding with the signature of a known bug counts as that bug only on an affected release.
#include "sim/observe/check/engine_findings.hpp"

#include <algorithm>

#include "sim/model/kafka_engine/protocol.hpp"
#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {

std::vector<InvariantInfo> engine_invariants() {
  const auto info = [](const char* name, const char* statement, const char* source) {
    return InvariantInfo{
        .name = name, .statement = statement, .source = source, .kind = kDelta, .assumptions = assumes::kConsensus};
  };
  return {info("NoErrorLogged",
               "Kafka's replication code logs no error other than those that faults and invalid requests cause.",
               "engines/kafka/replication/src/LoggedErrors.java"),
          info("LogIsWellFormed",
               "A topic log has consecutive, intact batches that agree with its offsets and its leader epoch cache. "
               "Everything before its recovery point is synced.",
               "UnifiedLog; KIP-101"),
          info("ReplicasFollowMetadata",
               "A broker has exactly the replicas, leaders and topic settings of the metadata that it has applied.",
               "BrokerMetadataPublisher"),
          info("IsrFollowsLag",
               "A leader removes a follower from the ISR if, and only if, it has lagged for replica.lag.time.max.ms.",
               "Apache Kafka documentation, Replication"),
          info("ResponsesMatchState",
               "A response of Kafka's code agrees with the node's logs and metadata, is sent when it is due, and has "
               "an error message only with an error.",
               "Kafka protocol guide"),
          info("MetricsMatchLog",
               "Kafka's counts of brokers, topics, partitions and unclean elections agree with the metadata log.",
               "Apache Kafka documentation, Monitoring")};
}

std::optional<Violation> check_engine_findings(const kraft_host::KraftCluster& cluster,
                                               const ReplicationChecker& replication, KnownBugDetector& detector) {
  for (const external::Finding& finding : cluster.engine().incidents().findings) {
    const std::vector<InvariantInfo> infos = engine_invariants();
    const auto info =
        std::ranges::find_if(infos, [&](const InvariantInfo& each) { return finding.invariant == each.name; });
    if (info == infos.end()) external::protocol_error("a finding names the unknown invariant " + finding.invariant);
    Violation violation = violation_of(*info, *failure("n", finding.node, ": ", finding.detail));

    const auto bug = std::ranges::find(known_bugs(), finding.known_bug, &KnownBug::name);
    const auto& hosts = cluster.hosts();
    const auto node = std::ranges::find(hosts, finding.node, &kraft_host::Host::id) - hosts.begin();
    const bool is_known = bug != known_bugs().end() && detector.applies(bug->id, static_cast<std::size_t>(node));
    if (!is_known) return violation;
    if (bug->id == KnownBugId::kDeletedRecordsReturn && !replication.has_returned_records()) return violation;
    if (!detector.tolerates(bug->id, violation, cluster.world().now())) return violation;
  }
  return std::nullopt;
}

}  // namespace kraftsim::check
