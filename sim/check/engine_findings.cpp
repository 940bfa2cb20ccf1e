// A finding with the signature of a known bug counts as that bug only on an affected release.
#include "sim/check/engine_findings.hpp"

#include <algorithm>

#include "sim/check/failure.hpp"
#include "sim/external/protocol.hpp"

namespace kraftsim::check {

std::vector<Card> engine_invariants() {
  const auto card = [](const char* name, const char* statement, const char* source) {
    return Card{
        .name = name, .promise = statement, .source = source, .kind = kDelta, .assumptions = assumes::kConsensus};
  };
  return {card("NoErrorLogged",
               "Kafka's replication code logs no error other than those that faults and invalid requests cause.",
               "engines/kafka/replication/src/LoggedErrors.java"),
          card("LogIsWellFormed",
               "A topic log has consecutive, intact batches that agree with its offsets and its leader epoch cache. "
               "Everything before its recovery point is synced.",
               "UnifiedLog; KIP-101"),
          card("ReplicasFollowMetadata",
               "A broker has exactly the replicas, leaders and topic settings of the metadata that it has applied.",
               "BrokerMetadataPublisher"),
          card("IsrFollowsLag",
               "A leader removes a follower from the ISR if, and only if, it has lagged for replica.lag.time.max.ms.",
               "Apache Kafka documentation, Replication"),
          card("ResponsesMatchState",
               "A response of Kafka's code agrees with the node's logs and metadata, is sent when it is due, and has "
               "an error message only with an error.",
               "Kafka protocol guide"),
          card("MetricsMatchLog",
               "Kafka's counts of brokers, topics, partitions and unclean elections agree with the metadata log.",
               "Apache Kafka documentation, Monitoring")};
}

std::optional<Violation> check_engine_findings(const kraft_host::KraftCluster& cluster,
                                               const ReplicationChecker& replication, KnownBugDetector& detector) {
  for (const external::Finding& finding : cluster.engine_findings()) {
    const std::vector<Card> cards = engine_invariants();
    const auto card = std::ranges::find_if(cards, [&](const Card& each) { return finding.invariant == each.name; });
    if (card == cards.end()) external::protocol_error("a finding names the unknown invariant " + finding.invariant);
    Violation violation = violation_of(*card, *failure("n", finding.node, ": ", finding.detail));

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
