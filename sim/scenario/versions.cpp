// The table. A release is that whose branch first had the change; where a patch release has it, too, the sentence says
// so.
#include "sim/scenario/versions.hpp"

#include <charconv>

#include "core/base/check.hpp"

namespace kraftsim::scenario {

using cluster::Coordination;
using cluster::KeyRole;

namespace {

constexpr std::int32_t kFirstKraft = 303;      // KIP-833: ready for production
constexpr std::int32_t kFirstWithoutZk = 400;
constexpr std::string_view kMoves = "3.9";  // what a cluster moves to KRaft with, here

}  // namespace

std::int32_t version_number(std::string_view text) {
  std::int32_t major = 0;
  std::int32_t minor = 0;
  const std::size_t dot = text.find('.');
  ENSURE(dot != std::string_view::npos, text);
  std::from_chars(text.data(), text.data() + dot, major);
  std::from_chars(text.data() + dot + 1, text.data() + text.size(), minor);
  return major * 100 + minor;
}

const std::vector<std::string_view>& kafka_versions() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<std::string_view> kVersions{"1.0", "1.1", "2.0", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6",
                                                       "2.7", "2.8", "3.0", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6",
                                                       "3.7", "3.8", "3.9", "4.0", "4.1", "4.2"};
  return kVersions;
}

bool has(std::string_view version, Coordination coordination) {
  if (coordination == Coordination::kMigration) return version == kMoves;
  const std::int32_t number = version_number(version);
  return coordination == Coordination::kKraft ? number >= kFirstKraft : number < kFirstWithoutZk;
}

const std::vector<VersionChange>& version_changes() {
  constexpr auto kKraft = Coordination::kKraft;
  constexpr auto kZookeeper = Coordination::kZookeeper;
  constexpr auto kController = KeyRole::kController;
  constexpr auto kBroker = KeyRole::kBroker;
  constexpr auto kClient = KeyRole::kClient;
  constexpr std::string_view kStrictMinIsr =
      "The high watermark stops while the ISR is below min.insync.replicas, which is capped at the replication factor. "
      "Before, consumers kept reading, and a topic with too few replicas rejected every acks=all write.";
  constexpr std::string_view kBackoff = "Client retry backoff grows from 100 ms to 1 s. Before, it was constant.";
  constexpr std::string_view kDiscovery =
      "Clients learn of a new leader from the error response and retry at once. Before, they backed off and refreshed "
      "their metadata.";
  // tidy: allow(static) because it is a constant table.
  static const std::vector<VersionChange> kChanges{
      {"KAFKA-5642", "1.1", kZookeeper, kBroker, "controller.sequential", 1,
       "A new controller reads ZooKeeper with many requests at a time, and moves a stopping broker's partitions "
       "together; before, one by one."},
      {"KIP-537", "2.5", kZookeeper, kBroker, "zookeeper.session.timeout.ms", 6000,
       "Sessions last 18 s, not 6 s: a pause of 10 s costs a broker nothing any more, and a dead controller is "
       "replaced 12 s later."},
      {"KIP-537", "2.5", kZookeeper, kBroker, "replica.lag.time.max.ms", 10'000,
       "A follower may lag for 30 s, not 10 s, before it leaves the in-sync replicas: producers with acks=all wait "
       "longer for one that is gone."},
      {"KAFKA-14392", "3.4", kKraft, kBroker, "broker.heartbeat.timeout.ms", 30'000,
       "A heartbeat that a silent controller does not answer is sent again after half a session; before, after 30 s, "
       "when the new controller had fenced the broker. Also in 3.3.2."},
      {"KAFKA-15019", "3.5", kKraft, kController, "controller.sessions.prolonged.by.late.heartbeats", 0,
       "An overloaded controller knows from their late heartbeats that brokers live; before, it fenced them all."},
      {"KAFKA-15489", "3.7", kKraft, kController, "controller.quorum.check.quorum", 0,
       "A leader that no majority fetches from resigns; before, one that was cut off stayed the active controller of "
       "its side for as long as that lasted."},
      {"KAFKA-15583", "3.7", kKraft, kBroker, "replica.strict.min.isr", 0, kStrictMinIsr},
      {"KAFKA-15583", "3.7", kZookeeper, kBroker, "replica.strict.min.isr", 0, kStrictMinIsr},
      {"KIP-580", "3.7", kKraft, kClient, "retry.backoff.max.ms", 100, kBackoff},
      {"KIP-580", "3.7", kZookeeper, kClient, "retry.backoff.max.ms", 100, kBackoff},
      {"KIP-951", "3.7", kKraft, kClient, "client.leader.discovery", 0, kDiscovery},
      {"KIP-951", "3.7", kZookeeper, kClient, "client.leader.discovery", 0, kDiscovery},
      {"KAFKA-12670", "3.9", kKraft, kController, "controller.heeds.unclean.election", 0,
       "unclean.leader.election.enable counts: where no replica with all records lives, another leads; before, nobody "
       "did until an administrator ran kafka-leader-election."},
      {"KIP-996", "4.0", kKraft, kController, "controller.quorum.pre.vote", 0,
       "A voter asks whether it could win before it opens a new epoch; before, one that could not hear a healthy "
       "leader deposed it. And of three controllers, the two that a dead one left stood at once and split their votes: "
       "a failover took a second more, 14 times of 14 in Kafka 3.9.1."},
      {"KAFKA-17793", "4.0", kKraft, kController, "controller.sessions.outlive.fencing", 0,
       "The session of a broker that stopped cleanly goes on: back within 9 s, it waits for its end before it can "
       "register; before, it registered at once."},
      {"KAFKA-17793", "4.0", kKraft, kController, "controller.periodic.tasks", 0,
       "Sessions are checked eight times per session timeout, and preferred leaders are elected every 300 s. Before, a "
       "broker was fenced as its session expired, and the 300 s started when a partition lost its preferred leader."},
      {"KAFKA-19130", "4.1", kKraft, kController, "controller.sessions.begin.for.fenced", 1,
       "After a change of the controller a broker that had stopped cleanly can come back at once; before, when a "
       "session of 9 s had ended that the new controller gave it. It matters most where there is one node."},
      {"KIP-966", "4.1", kKraft, kController, "eligible.leader.replicas.version", 0,
       "Replicas that left an in-sync set below min.insync.replicas can still lead; before, the partition waited for "
       "the last one that was in it. Of new clusters; in 4.0 one had to ask for it."},
      {"KAFKA-18345", "4.1", kKraft, kController, "controller.quorum.candidate.backoff", 1,
       "A candidate that a majority refused waits for the rest of its election time-out; before, it stood again after "
       "0 to 100 ms at first, which settled split votes of five sooner and now and then not at all."},
      {"KAFKA-19294", "4.1", kKraft, kBroker, "broker.heartbeat.timeout.ms", -1,
       "A heartbeat without an answer is sent again after a heartbeat interval, 2 s; before, after half a session, so "
       "that two lost ones cost the session. Also in 4.0.1."},
      {"KIP-1166", "4.1", kKraft, kController, "controller.quorum.fetch.high.watermark", 0,
       "Followers hear of a commit at once; before, with the next record, up to half a second later."},
      {"KIP-1166", "4.1", kKraft, kBroker, "controller.quorum.fetch.high.watermark", 0,
       "The same for brokers: they begin to lead partitions that much sooner."},
      {"KAFKA-16926", "4.2", kKraft, kController, "controller.quorum.begin.epoch.silent.only", 0,
       "The leader repeats BeginQuorumEpoch only to voters that do not fetch. Before, it sent it to all voters."},
  };
  return kChanges;
}

cluster::ConfigValues settings_of(std::string_view version, Coordination coordination, KeyRole role) {
  cluster::ConfigValues values;
  const bool moves = coordination == Coordination::kMigration;
  if (moves) version = kMoves;
  if (version.empty()) return values;
  for (const VersionChange& change : version_changes()) {
    if ((change.coordination != coordination && !moves) || change.role != role) continue;
    // Of several changes of one key, the first after this release tells what it had.
    if (version_number(change.since) > version_number(version)) values.emplace(change.key, change.before);
  }
  return values;
}

}  // namespace kraftsim::scenario
