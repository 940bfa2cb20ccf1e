// The table of changes, each with the first series whose branch had it and its backports to earlier series.
#include "sim/cluster/versions.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/check.hpp"
#include "sim/cluster/connections.hpp"

namespace kraftsim::cluster {

namespace {

constexpr std::int32_t kFirstKraft = 303;  // KIP-833: ready for production
constexpr std::int32_t kFirstWithoutZk = 400;
constexpr std::string_view kMoves = "3.9";  // what a cluster moves to KRaft with, here

constexpr std::pair<std::string_view, std::string_view> kFirstReleaseOfKey[] = {
    {"delivery.timeout.ms", "2.1"},
    {"socket.connection.setup.timeout.ms", "2.7"},
    {"socket.connection.setup.timeout.max.ms", "2.7"},
    {"metadata.log.max.snapshot.interval.ms", "3.4"},
    {"retry.backoff.max.ms", "3.7"},
    {"log.dir.failure.timeout.ms", "3.8"},
    {"metadata.recovery.strategy", "3.8"},
    {"unclean.leader.election.interval.ms", "3.9"},
    {"eligible.leader.replicas.version", "4.0"},
    {"controller.quorum.auto.join.enable", "4.2"},
    {"controller.quorum.fetch.max.bytes", "4.3"},
    {"controller.quorum.fetch.snapshot.max.bytes", "4.3"},
};

/// "3.9" for "3.9" and "3.9.2".
std::string_view series_of(std::string_view version) {
  return version.substr(0, version.find('.', version.find('.') + 1));
}

/// 2 for "3.9.2", 0 for "3.9", and -1 if the series is followed by anything but a number of one or two digits.
std::int32_t patch_of(std::string_view version) {
  const std::size_t series = series_of(version).size();
  if (series == version.size()) return 0;
  const std::string_view digits = version.substr(series + 1);
  if (digits.size() > 2 || digits.find_first_not_of("0123456789") != std::string_view::npos) return -1;
  std::int32_t patch = -1;
  std::from_chars(digits.data(), digits.data() + digits.size(), patch);
  return patch;
}

}  // namespace

bool is_release(std::string_view text) {
  return std::ranges::count(kafka_versions(), series_of(text)) > 0 && patch_of(text) >= 0;
}

std::int32_t version_number(std::string_view text) {
  std::int32_t major = 0;
  std::int32_t minor = 0;
  const std::size_t dot = text.find('.');
  ENSURE(dot != std::string_view::npos, text);
  std::from_chars(text.data(), text.data() + text.size(), major);
  std::from_chars(text.data() + dot + 1, text.data() + text.size(), minor);
  return major * 100 + minor;
}

const std::vector<std::string_view>& kafka_versions() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<std::string_view> kVersions{"1.0", "1.1", "2.0", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6",
                                                       "2.7", "2.8", "3.0", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6",
                                                       "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3", "4.4"};
  return kVersions;
}

bool has(std::string_view version, Coordination coordination) {
  if (coordination == Coordination::kMigration) return series_of(version) == kMoves;
  const std::int32_t number = version_number(version);
  return coordination == Coordination::kKraft ? number >= kFirstKraft : number < kFirstWithoutZk;
}

std::string_view first_release_of_key(std::string_view key) {
  for (const auto& [name, since] : kFirstReleaseOfKey) {
    if (name == key) return since;
  }
  return {};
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
  constexpr std::string_view kRecoveryThreads =
      "Two threads per log directory load and recover logs at start-up. Before, one did.";
  constexpr std::string_view kBackoff = "Client retry backoff grows from 100 ms to 1 s. Before, it was constant.";
  constexpr std::string_view kDiscovery =
      "Clients learn of a new leader from the error response and retry at once. Before, they backed off and refreshed "
      "their metadata.";
  constexpr std::string_view kRebootstrap =
      "A client that can reach none of the brokers in its metadata returns to its bootstrap servers. Before, it waited "
      "for one of those brokers, unless metadata.recovery.strategy was set (KIP-899, from 3.8).";
  constexpr std::int64_t kKernelTimeoutMs = std::chrono::milliseconds(kKernelConnectTimeout).count();
  constexpr std::string_view kSetupTimeout =
      "Brokers and clients abandon a connection attempt after 10 to 30 s. Before, only the operating system or a "
      "request timeout ended it.";
  constexpr std::int64_t kFixedFetchSize = std::int64_t{8} << 20;  // KafkaRaftClient.MAX_FETCH_SIZE_BYTES
  constexpr std::string_view kFetchSize =
      "A Fetch or FetchSnapshot response carries at most 1 MiB of metadata, which is configurable. Before, the limit "
      "was 8 MiB, so a node that was far behind needed fewer round trips to catch up.";
  // tidy: allow(static) because it is a constant table.
  static const std::vector<VersionChange> kChanges{
      {"KAFKA-5642", "1.1", kZookeeper, kBroker, "controller.sequential", 1,
       "A new controller pipelines its ZooKeeper reads, and moves the partitions of a stopping broker in a batch. "
       "Before, it did both one at a time."},
      {"KIP-91", "2.1", kZookeeper, kClient, "retries", 0,
       "A producer retries until delivery.timeout.ms. Before, its records failed at the first error."},
      {"KIP-91", "2.1", kZookeeper, kClient, "delivery.timeout.ms", 30'000,
       "Records that cannot be sent fail after 120 s. Before, they failed after request.timeout.ms."},
      {"KIP-537", "2.5", kZookeeper, kBroker, "zookeeper.session.timeout.ms", 6000,
       "The session timeout is 18 s instead of 6 s. A broker survives a 10 s pause, and a failed controller is "
       "replaced 12 s later."},
      {"KIP-537", "2.5", kZookeeper, kBroker, "replica.lag.time.max.ms", 10'000,
       "A follower can lag for 30 s instead of 10 s before it leaves the ISR, so producers with acks=all wait longer "
       "for a failed follower."},
      {"KIP-601", "2.7", kZookeeper, kBroker, "socket.connection.setup.timeout.ms", kKernelTimeoutMs, kSetupTimeout},
      {"KIP-601", "2.7", kZookeeper, kBroker, "socket.connection.setup.timeout.max.ms", kKernelTimeoutMs,
       kSetupTimeout},
      {"KAFKA-9189", "3.0", kZookeeper, kBroker, "controlled.shutdown.reads.zookeeper", 1,
       "A stopping broker finds the controller in its metadata cache. Before, it read the controller's id from "
       "ZooKeeper, and without a connection it waited until it was killed."},
      {"KAFKA-14392",
       "3.4",
       kKraft,
       kBroker,
       "broker.heartbeat.timeout.ms",
       30'000,
       "A heartbeat to an unresponsive controller is retried after half the session timeout. Before, it was retried "
       "after 30 s, by which time the new controller had fenced the broker.",
       {"3.3.2"}},
      {"KAFKA-15019", "3.5", kKraft, kController, "controller.sessions.prolonged.by.late.heartbeats", 0,
       "An overloaded controller treats late heartbeats as evidence that brokers are alive. Before, it fenced all of "
       "them."},
      {"KAFKA-15489", "3.7", kKraft, kController, "controller.quorum.check.quorum", 0,
       "A leader resigns if a majority stops fetching from it. Before, an isolated leader remained the active "
       "controller on its side until the network partition healed."},
      {"KAFKA-15583", "3.7", kKraft, kBroker, "replica.strict.min.isr", 0, kStrictMinIsr},
      {"KAFKA-15583", "3.7", kZookeeper, kBroker, "replica.strict.min.isr", 0, kStrictMinIsr},
      {"KIP-580", "3.7", kKraft, kClient, "retry.backoff.max.ms", 100, kBackoff},
      {"KIP-580", "3.7", kZookeeper, kClient, "retry.backoff.max.ms", 100, kBackoff},
      {"KIP-951", "3.7", kKraft, kClient, "client.leader.discovery", 0, kDiscovery},
      {"KIP-951", "3.7", kZookeeper, kClient, "client.leader.discovery", 0, kDiscovery},
      {"KAFKA-12670", "3.9", kKraft, kController, "controller.heeds.unclean.election", 0,
       "unclean.leader.election.enable is honoured: if no replica with all records is alive, another is elected. "
       "Before, the partition stayed offline until an administrator ran kafka-leader-election."},
      {"KIP-996", "4.0", kKraft, kController, "controller.quorum.pre.vote", 0,
       "A voter runs a pre-vote before it starts a new epoch. Before, a voter that could not reach a healthy leader "
       "deposed it. Also, when one of three controllers failed, the other two became candidates together and split the "
       "vote, which added a second to the failover (14 of 14 trials on Kafka 3.9.1)."},
      {"KIP-1030", "4.0", kKraft, kBroker, "num.recovery.threads.per.data.dir", 1, kRecoveryThreads},
      {"KIP-1030", "4.0", kZookeeper, kBroker, "num.recovery.threads.per.data.dir", 1, kRecoveryThreads},
      {"KIP-1102", "4.0", kKraft, kClient, "metadata.recovery.strategy", 0, kRebootstrap},
      {"KIP-1102", "4.0", kZookeeper, kClient, "metadata.recovery.strategy", 0, kRebootstrap},
      {"KAFKA-17793", "4.0", kKraft, kController, "controller.sessions.outlive.fencing", 0,
       "A broker's session outlives its clean shutdown: if it restarts within 9 s, it cannot register until the "
       "session expires. Before, it registered immediately."},
      {"KAFKA-17793", "4.0", kKraft, kController, "controller.periodic.tasks", 0,
       "Sessions are checked eight times per session timeout, and preferred leaders are elected every 300 s. Before, a "
       "broker was fenced as its session expired, and the 300 s started when a partition lost its preferred leader."},
      {"KAFKA-19130", "4.1", kKraft, kController, "controller.sessions.begin.for.fenced", 1,
       "After a controller failover, a broker that shut down cleanly can register immediately. Before, it waited for a "
       "9 s session that the new controller had created for it. This matters most in single-node clusters."},
      {"KIP-966", "4.1", kKraft, kController, "eligible.leader.replicas.version", 0,
       "Replicas that left the ISR while it was below min.insync.replicas remain eligible for leadership. Before, the "
       "partition waited for the last ISR member. Applies to new clusters; opt-in in 4.0."},
      {"KAFKA-18345", "4.1", kKraft, kController, "controller.quorum.candidate.backoff", 1,
       "A candidate rejected by a majority waits for the rest of its election timeout. Before, it retried after a "
       "backoff of initially 0 to 100 ms, which resolved split votes among five voters sooner but occasionally not at "
       "all."},
      {"KAFKA-19294",
       "4.1",
       kKraft,
       kBroker,
       "broker.heartbeat.timeout.ms",
       -1,
       "A heartbeat without a response is retried after one heartbeat interval (2 s). Before, it was retried after "
       "half the session timeout, so two lost heartbeats expired the session.",
       {"3.9.2", "4.0.1"}},
      {"KIP-1166", "4.1", kKraft, kController, "controller.quorum.fetch.high.watermark", 0,
       "Followers learn of a commit immediately. Before, they learned of it with the next record, up to half a second "
       "later."},
      {"KIP-1166", "4.1", kKraft, kBroker, "controller.quorum.fetch.high.watermark", 0,
       "Brokers also learn of a commit immediately, so they take over partition leadership up to half a second "
       "sooner."},
      {"KAFKA-16926", "4.2", kKraft, kController, "controller.quorum.begin.epoch.silent.only", 0,
       "The leader repeats BeginQuorumEpoch only to voters that do not fetch. Before, it sent it to all voters."},
      {"KAFKA-19541", "4.3", kKraft, kController, "controller.quorum.fetch.max.bytes", kFixedFetchSize, kFetchSize},
      {"KAFKA-19541", "4.3", kKraft, kBroker, "controller.quorum.fetch.max.bytes", kFixedFetchSize, kFetchSize},
      {"KAFKA-19541", "4.3", kKraft, kController, "controller.quorum.fetch.snapshot.max.bytes", kFixedFetchSize,
       kFetchSize},
      {"KAFKA-19541", "4.3", kKraft, kBroker, "controller.quorum.fetch.snapshot.max.bytes", kFixedFetchSize,
       kFetchSize},
      {"KAFKA-19975", "4.3", kKraft, kController, "controller.reassignment.waits.for.all.replicas", 1,
       "A reassignment completes when the added replicas are in sync, unless it lowers the replication factor. Before, "
       "it also waited for replicas that stay, so an offline one blocked it."},
  };
  return kChanges;
}

bool includes(std::string_view version, const VersionChange& change) {
  const auto covers = [&](std::string_view backport) {
    return series_of(backport) == series_of(version) && patch_of(backport) <= patch_of(version);
  };
  return version_number(change.since) <= version_number(version) || std::ranges::any_of(change.backports, covers);
}

ConfigValues settings_of(std::string_view version, Coordination coordination, KeyRole role) {
  ConfigValues values;
  const bool moves = coordination == Coordination::kMigration;
  if (moves && !has(version, coordination)) version = kMoves;
  if (version.empty()) return values;
  for (const VersionChange& change : version_changes()) {
    if ((change.coordination != coordination && !moves) || change.role != role) continue;
    // Of several changes of one key, the first after this release tells what it had.
    if (!includes(version, change)) values.emplace(change.key, change.before);
  }
  return values;
}

bool has_gap(std::string_view version, ReleaseGap gap) {
  return !version.empty() && version_number(version) < version_number(describe(gap).since);
}

bool tracks_releases(const ClusterSpec& spec) {
  return spec.coordination == Coordination::kKraft && !spec.release.empty() && has(spec.release, spec.coordination) &&
         !uses_external_engine(spec);
}

void set_release(NodeSpec& node, std::string_view version, Coordination coordination, KeyRole role) {
  for (const std::string& key : std::exchange(node.release_keys, {})) node.config.erase(key);
  node.release = version;
  for (const auto& [key, value] : settings_of(version, coordination, role)) {
    if (node.config.emplace(key, value).second) node.release_keys.push_back(key);
  }
}

void set_explicitly(NodeSpec& node, const ConfigValues& settings) {
  for (const auto& [key, value] : settings) {
    node.config[key] = value;
    std::erase(node.release_keys, key);
  }
}

}  // namespace kraftsim::cluster
