// Sources are Kafka's classes, all of its controller, and KIPs. To add an invariant is to add a row, and a planted bug
// that breaks it (tests/sim/observe/check/planted).
#include "sim/observe/check/detail/metadata/metadata_invariants.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/apply.hpp"
#include "core/metadata/config_control.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/check/detail/metadata/broker_memo.hpp"

namespace kraftsim::check {
namespace {

using namespace kraft::records;
using kraft::metadata::contains;
using kraft::metadata::Image;
using kraft::metadata::Partition;
using kraft::metadata::Replicas;
using kraft::metadata::ResourceType;
using kraft::metadata::TopicPartition;

bool subset(const auto& some, const auto& of) {
  return std::ranges::all_of(some, [&](NodeId id) { return contains(of, id); });
}
/// True if `holds` is true of all of `now` that were not among `then`.
bool all_gained(const Replicas& now, const Replicas& then, const auto& holds) {
  return std::ranges::all_of(now, [&](NodeId id) { return contains(then, id) || holds(id); });
}

/// The states between the records of a commit. Few commits need them, so a record is applied only on demand.
/// It only moves forward, and each call invalidates the previous result.
class Replay {
 public:
  Replay(const Image& before, const Written& written) : before_(&before), batch_(written.begin()) {}

  const Image& after(std::size_t records) {
    ENSURE_LE(applied_, records);
    if (!image_) image_.emplace(*before_);
    for (; applied_ < records; ++applied_) {
      for (; next_ == batch_->size(); next_ = 0) ++batch_;
      kraft::metadata::apply(*image_, (*batch_)[next_++]);
    }
    return *image_;
  }

 private:
  const Image* before_;
  Written::const_iterator batch_;
  std::size_t next_ = 0;  // in that batch
  std::size_t applied_ = 0;
  std::optional<Image> image_;
};

/// Finds partitions in an image, with one topic lookup for consecutive partitions of the same topic.
class PartitionFinder {
 public:
  explicit PartitionFinder(const Image& image) : image_(&image), topic_(image.topics.find(topic_id_)) {}

  const Partition* find(const TopicPartition& id) {
    if (topic_id_ != id.topic_id) {
      topic_id_ = id.topic_id;
      topic_ = image_->topics.find(id.topic_id);
    }
    return topic_ == nullptr ? nullptr : topic_->partitions.find(id.partition_id);
  }
  /// The topic of the last call of `find`; nullptr if the image has none.
  [[nodiscard]] const kraft::metadata::Topic* topic() const { return topic_; }

 private:
  const Image* image_;
  kraft::TopicId topic_id_{};
  const kraft::metadata::Topic* topic_;
};

// ---- of a partition ----

std::optional<TopicPartition> partition_of(const MetadataRecord& record) {
  if (const auto* made = get_if<PartitionRecord>(&record)) return TopicPartition{made->topic_id, made->partition_id};
  if (const auto* change = get_if<PartitionChangeRecord>(&record)) {
    return TopicPartition{change->topic_id, change->partition_id};
  }
  return std::nullopt;
}

/// The records that are checked together, and the image after all of them.
struct Commit {
  const Image& image;
  const Written& written;
  Awaited awaited;
  Replay replay;
  BrokerMemo active_brokers{};
};

/// The change that one record makes to its partition.
struct Changed {
  const TopicPartition& id;
  const Partition& before;  // without replicas if it was made just now
  const Partition& after;
  const kraft::metadata::Topic* topic;  // after the commit; nullptr if that deletes it
  Commit& commit;
  std::size_t records;         // of the commit, up to and including this one
  bool is_replayed = false;    // the image after the commit does not show the state at this record
  bool is_superseded = false;  // the commit leaves the partition with another leader or other replicas, or deletes it

  [[nodiscard]] bool is_active(NodeId broker) const {
    return commit.active_brokers.passes(broker, [&] { return commit.image.is_active(broker); });
  }
  [[nodiscard]] bool is_new() const { return before.replicas.empty(); }
  [[nodiscard]] const Image& image_at_record() const { return commit.replay.after(records); }
};

bool is_sound(const Changed& p) {
  return subset(p.after.isr, p.after.replicas) &&
         (p.after.leader == kNoLeader || contains(p.after.isr, p.after.leader)) &&
         std::ranges::none_of(p.after.eligible_leader_replicas, [&](NodeId id) { return contains(p.after.isr, id); });
}

bool epochs_rise(const Changed& p) {
  if (p.is_new()) return true;
  const std::int64_t led = p.after.leader_epoch - p.before.leader_epoch;
  if (led < 0 || (led == 0 && p.after.leader != p.before.leader)) return false;
  return led <= 1 && p.after.partition_epoch == p.before.partition_epoch + 1;
}

/// A migration copies the ISR that it finds. Its brokers have registered by then, and may not be unfenced yet
/// (KRaftMigrationDriver.areZkBrokersReadyForMigration).
bool nobody_fenced_joins(const Changed& p) {
  return all_gained(p.after.isr, p.before.isr, [&](NodeId id) {
    if (!p.is_replayed && p.is_active(id)) return true;
    const auto* const copied = p.is_new() ? p.commit.image.brokers.find(id) : nullptr;
    if (copied != nullptr && copied->is_migrating) return true;
    // Without ELR, the last member of the ISR of an offline partition can become inactive without a partition change.
    const bool is_last_member = p.after.isr.size() == 1 && p.after.leader == kNoLeader;
    return (p.is_replayed || is_last_member) && p.image_at_record().is_active(id);
  });
}

bool leader_has_everything(const Changed& p) {
  if (p.is_new() || p.after.leader == kNoLeader || p.after.leader == p.before.leader) return true;
  if (p.after.is_recovering || contains(p.before.isr, p.after.leader) ||
      contains(p.before.eligible_leader_replicas, p.after.leader)) {
    return true;
  }
  // It may have joined the ISR by the very change that ended a reassignment.
  if (p.before.reassignment && !p.after.reassignment) return true;
  // Or by the AlterPartition request of a leader whose registration no longer lists the replica's log directory.
  return contains(p.after.isr, p.before.leader) && !p.image_at_record().is_online(p.after, p.before.leader);
}

bool eligible_were_in_sync(const Changed& p) {
  if (p.is_new()) return true;
  return std::ranges::all_of(p.after.eligible_leader_replicas, [&](NodeId id) {
    return contains(p.before.isr, id) || contains(p.before.eligible_leader_replicas, id);
  });
}

bool unclean_election_clears_elr(const Changed& p) {
  if (p.is_new() || p.after.leader == kNoLeader) return true;
  const bool unclean = p.after.is_recovering && !contains(p.before.isr, p.after.leader) &&
                       !contains(p.before.eligible_leader_replicas, p.after.leader);
  return !unclean || p.after.eligible_leader_replicas.empty();
}

bool replicas_go_last(const Changed& p) {
  if (p.is_new() || subset(p.before.replicas, p.after.replicas)) return true;
  const auto was_being_added = [&](NodeId id) { return contains(p.before.reassignment->adding, id); };
  const bool taken_back = p.before.reassignment && all_gained(p.before.replicas, p.after.replicas, was_being_added);
  if (taken_back || subset(p.after.replicas, p.after.isr)) return true;
  const bool ignores_remaining = p.commit.awaited == Awaited::kAddedReplicasOnly;
  if (!p.before.reassignment) return ignores_remaining && subset(p.after.replicas, p.before.replicas);
  if (p.commit.awaited == Awaited::kAllReplicas) return false;
  const auto& added = p.before.reassignment->adding;
  const bool lowers_replication_factor = p.after.replicas.size() + added.size() < p.before.replicas.size();
  // An unclean election in the same change replaces the ISR.
  return (ignores_remaining || !lowers_replication_factor) && (subset(added, p.after.isr) || p.after.is_recovering);
}

/// Whether a record changed the partition and a later one, of type `Record`, concerns the broker.
template <class Record> bool is_followed_by(const Changed& p, NodeId broker) {
  bool is_assigned = false;
  const auto assigns = [&](const auto* record) {
    return record != nullptr && record->topic_id == p.id.topic_id && record->partition_id == p.id.partition_id;
  };
  for (const auto& records : p.commit.written) {
    for (const MetadataRecord& record : records) {
      is_assigned =
          is_assigned || assigns(get_if<PartitionRecord>(&record)) || assigns(get_if<PartitionChangeRecord>(&record));
      const auto* const later = get_if<Record>(&record);
      if (is_assigned && later != nullptr && later->broker_id == broker) return true;
    }
  }
  return false;
}

bool replicas_are_brokers(const Changed& p) {
  return all_gained(p.after.replicas, p.before.replicas, [&](NodeId id) {
    return p.is_active(id) || p.commit.image.brokers.contains(id) || is_followed_by<UnregisterBrokerRecord>(p, id);
  });
}

/// Somebody may be both: where a new reassignment adds nobody, Kafka keeps the list of the one that it replaces.
bool reassignment_is_sound(const Changed& p) {
  return !p.after.reassignment || (subset(p.after.reassignment->adding, p.after.replicas) &&
                                   subset(p.after.reassignment->removing, p.after.replicas));
}

bool numbers_have_no_gaps(const Changed& p) {
  return !p.is_new() || p.topic == nullptr ||
         p.id.partition_id.value() < static_cast<std::int64_t>(p.topic->partitions.size());
}

/// A broker may amend its registration with other log directories, which moves no leader
/// (ClusterControlManager.registerBroker). AssignReplicasToDirs replaces a leader only in its second record.
bool can_read(const Changed& p) {
  return p.is_superseded || p.after.leader == kNoLeader || p.commit.image.is_online(p.after, p.after.leader) ||
         is_followed_by<RegisterBrokerRecord>(p, p.after.leader);
}

bool each_has_a_place(const Changed& p) {
  return !p.after.directories || p.after.directories->size() == p.after.replicas.size();
}

constexpr const char* kPartitionsSound = "PartitionsSound";
constexpr const char* kNobodyFencedJoins = "FencedBrokerJoinsNoIsr";
constexpr const char* kLeaderHasItsLog = "LeaderLogDirectoryOnline";
constexpr const char* kUncleanElectionClearsElr = "UncleanElectionClearsElr";

/// Whether two adjacent records of one heartbeat change the broker's state and then its log directories.
bool changes_state_and_directories(const Written& written, NodeId broker) {
  for (const auto& records : written) {
    bool changes_state = false;
    for (const MetadataRecord& record : records) {
      if (holds_alternative<PartitionChangeRecord>(record)) continue;
      const auto* change = get_if<BrokerRegistrationChangeRecord>(&record);
      const bool is_own = change != nullptr && change->broker_id == broker;
      if (is_own && changes_state && !change->log_dirs.empty()) return true;
      changes_state = is_own && change->log_dirs.empty();
    }
  }
  return false;
}

/// Whether one record elects the partition's leader and assigns directories without changing the replicas.
bool elects_and_assigns_directory(const Changed& p) {
  const auto does_both = [&](const MetadataRecord& record) {
    const auto* change = get_if<PartitionChangeRecord>(&record);
    return change != nullptr && change->topic_id == p.id.topic_id && change->partition_id == p.id.partition_id &&
           change->leader == p.after.leader && change->directories && !change->replicas;
  };
  return std::ranges::any_of(p.commit.written,
                             [&](const auto& records) { return std::ranges::any_of(records, does_both); });
}

bool unfences_leader_in_shutdown(const Changed& p) {
  const auto unfences = [&](const MetadataRecord& record) {
    const auto* change = get_if<BrokerRegistrationChangeRecord>(&record);
    return change != nullptr && change->broker_id == p.after.leader && static_cast<int>(change->fenced) < 0;
  };
  const auto has_unfencing = [&](const auto& records) { return std::ranges::any_of(records, unfences); };
  const auto* const leader = p.image_at_record().brokers.find(p.after.leader);
  return leader != nullptr && leader->in_controlled_shutdown && std::ranges::any_of(p.commit.written, has_unfencing);
}

std::optional<KnownBugId> signature(const InvariantInfo& violated, const Changed& p) {
  // handleAssignReplicasToDirs accepts a leader by the directory that the replica had before the request.
  if (violated.name == kLeaderHasItsLog && elects_and_assigns_directory(p)) return KnownBugId::kFailedDirectoryLeads;
  // ReplicationControlManager.processBrokerHeartbeat derives the records for both from the state before the heartbeat.
  if ((violated.name == kLeaderHasItsLog || violated.name == kPartitionsSound) &&
      changes_state_and_directories(p.commit.written, p.after.leader)) {
    return KnownBugId::kFailedDirectoryLeads;
  }
  if (p.after.isr.size() != 1) return std::nullopt;
  // ReplicationControlManager.handleBrokerUnfenced accepts the broker as a leader without checking its registration.
  if (violated.name == kNobodyFencedJoins && unfences_leader_in_shutdown(p)) return KnownBugId::kLateHeartbeatUnfences;
  // If only added replicas are in sync, PartitionReassignmentRevert makes the first original replica the ISR.
  if ((violated.name == kNobodyFencedJoins || violated.name == kUncleanElectionClearsElr) && p.before.reassignment &&
      !p.after.reassignment && subset(p.before.isr, p.before.reassignment->adding) &&
      p.after.isr.front() == p.after.replicas.front()) {
    return KnownBugId::kUncleanCancellation;
  }
  // PartitionChangeBuilder.electAnyLeader elects the last known leader without checking that it is acceptable.
  if ((violated.name == kNobodyFencedJoins || violated.name == kLeaderHasItsLog) && p.after.is_recovering &&
      p.after.leader == p.before.last_known_leader && p.after.leader != kNoLeader) {
    return KnownBugId::kFencedLeaderElected;
  }
  return std::nullopt;
}

struct PartitionInvariant {
  InvariantInfo info;
  bool (*holds)(const Changed& partition);
};
constexpr PartitionInvariant kOfPartitions[] = {
    {{kPartitionsSound,
      "For every partition, the ISR is a subset of the replicas, the leader is in the ISR, and no replica is both in "
      "the ISR and an eligible leader replica (ELR).",
      "KIP-631; KIP-966; ReplicationControlManager", kBasic, assumes::kConsensus},
     is_sound},
    {{"PartitionEpochsRise",
      "Each partition change increments the partition epoch by one, and each election increments the leader epoch by "
      "one.",
      "KIP-497; PartitionRegistration.merge", kDelta, assumes::kConsensus},
     epochs_rise},
    {{kNobodyFencedJoins, "A broker that joins an ISR is neither fenced nor in controlled shutdown.", "KIP-841", kDelta,
      assumes::kConsensus},
     nobody_fenced_joins},
    {{"LeaderFromIsrOrElr",
      "A new partition leader was in the ISR or ELR, or the record marks it as recovering from an unclean election.",
      "KIP-966; KIP-704", kDelta, assumes::kConsensus},
     leader_has_everything},
    {{"EligibleWereInSync", "An eligible leader replica was previously in the ISR or ELR.", "KIP-966", kDelta,
      assumes::kConsensus},
     eligible_were_in_sync},
    {{kUncleanElectionClearsElr, "An unclean leader election leaves the partition without eligible leader replicas.",
      "KIP-966; PartitionChangeBuilder.maybeUpdateRecordElr", kDelta, assumes::kConsensus},
     unclean_election_clears_elr},
    {{"ReassignmentSound",
      "A replica that a reassignment adds or removes stays in the replica set until the reassignment completes.",
      "KIP-455", kBasic, assumes::kConsensus},
     reassignment_is_sound},
    {{"ReplicasRemovedAfterSync",
      "A reassignment removes replicas only after all remaining replicas are in sync. From Kafka 4.3, the added "
      "replicas suffice unless it lowers the replication factor.",
      "KIP-455; PartitionReassignmentReplicas", kDelta, assumes::kConsensus},
     replicas_go_last},
    {{"ReplicasAreBrokers", "New replicas are assigned only to registered brokers.",
      "ReplicationControlManager.validateManualPartitionAssignment", kDelta, assumes::kConsensus},
     replicas_are_brokers},
    {{"PartitionsNumbered", "The partitions of a topic are numbered from 0 without gaps.",
      "ReplicationControlManager.createPartitions", kDelta, assumes::kConsensus},
     numbers_have_no_gaps},
    {{kLeaderHasItsLog, "A replica in a failed log directory does not become the partition leader.",
      "KIP-858; ReplicationControlManager.LeaderAcceptor", kBasic, assumes::kConsensus},
     can_read},
    {{"EachReplicaHasLogDirectory", "A partition that lists log directories lists one for each replica.",
      "KIP-858; PartitionRegistration", kBasic, assumes::kConsensus},
     each_has_a_place},
};

// ---- of anything else: a record, what there was and what there is ----

/// True if it is not about such a record.
template <class Record, bool (*kHolds)(const Record&, const Image& before, const Image& after)>
bool of(const MetadataRecord& record, const Image& before, const Written& /*written*/, const Image& after) {
  const auto* one = get_if<Record>(&record);
  return one == nullptr || kHolds(*one, before, after);
}

/// A broker that comes back leads what has waited for it. What it says of a replica's new log directory only later does
/// not count: that elects nobody (ReplicationControlManager.handleAssignReplicasToDirs).
bool nobody_waits_in_vain(const BrokerRegistrationChangeRecord& record, const Image& before, const Image& after) {
  if (record.fenced != kUnfence) return true;  // it says something else of a broker that was back already
  return std::ranges::none_of(after.leaderless, [&](const auto& entry) {
    const Partition& partition = *after.partition(entry.key);
    const Partition* const waited = before.partition(entry.key);
    const auto could_lead = [&](NodeId id) {
      return id == record.broker_id && contains(partition.replicas, id) && after.can_serve(partition, id) &&
             waited != nullptr && after.is_online(*waited, id);
    };
    return std::ranges::any_of(partition.isr, could_lead) ||
           (partition.isr.empty() && std::ranges::any_of(partition.eligible_leader_replicas, could_lead));
  });
}

bool names_are_apart(const TopicRecord& record, const Image& /*before*/, const Image& after) {
  if (std::ranges::none_of(record.name, [](char c) { return c == '.' || c == '_'; })) return true;
  const auto same = [](char a, char b) { return (a == '.' ? '_' : a) == (b == '.' ? '_' : b); };
  std::string first = record.name;
  std::ranges::replace(first, '_', '.');
  auto it = after.topics_by_name.lower_bound(first);  // the first name that may collide
  const auto collides = [&] {
    return it != after.topics_by_name.end() && std::ranges::equal(it->key, record.name, same);
  };
  if (!collides()) return true;  // deleted again
  ++it;
  return !collides();
}

bool leaves_nothing(const RemoveTopicRecord& record, const Image& before, const Image& after) {
  const auto* topic = after.settings.configs.empty() ? nullptr : before.topics.find(record.topic_id);
  const bool configured = topic != nullptr && !after.topics_by_name.contains(topic->name) &&
                          after.settings.configs.contains({ResourceType::kTopic, topic->name});
  const auto listed = [&](const auto& partitions) {
    if (partitions.empty()) return false;
    const auto it = partitions.lower_bound({record.topic_id, {}});
    return it != partitions.end() && it->key.topic_id == record.topic_id;
  };
  return !configured && !after.topics.contains(record.topic_id) && !listed(after.leaderless) &&
         !listed(after.displaced);
}

bool was_given_once(const ProducerIdsRecord& record, const Image& before, const Image& /*after*/) {
  return record.next_producer_id > before.settings.next_producer_id;
}

bool ends_in_time(const DelegationTokenRecord& record, const Image& before, const Image& /*after*/) {
  const auto* known = before.settings.tokens.find(record.token_id);
  return record.expiration_timestamp <= record.max_timestamp &&
         (known == nullptr || known->max_timestamp == record.max_timestamp);
}

bool is_said_once(const AccessControlEntryRecord& record, const Image& /*before*/, const Image& after) {
  if (!after.settings.acls.contains(record.id)) return true;  // it was removed again, and may have been added anew
  AccessControlEntryRecord duplicate = record;
  return std::ranges::none_of(after.settings.acls, [&](const auto& entry) {
    duplicate.id = entry.value.id;
    return entry.key != record.id && entry.value == duplicate;
  });
}

bool can_be_read(const ConfigRecord& record, const Image& /*before*/, const Image& /*after*/) {
  const bool of_topic = ResourceType{record.resource_type} == ResourceType::kTopic;
  return !of_topic || !record.value || kraft::metadata::is_valid_topic_config(record.name, *record.value);
}

bool permits_something(const ClientQuotaRecord& record, const Image& /*before*/, const Image& /*after*/) {
  return record.remove || record.value > 0;
}

/// Whether ELR was enabled when the controller wrote `record`, which is an element of `written`.
bool is_elr_enabled_at(const MetadataRecord& record, const Image& before, const Written& written) {
  const auto feature = keys::kEligibleLeaderReplicasVersion.name;
  bool is_enabled = before.features.contains(feature);
  for (const auto& records : written) {
    for (const MetadataRecord& earlier : records) {
      if (&earlier == &record) return is_enabled;
      const auto* const level = get_if<FeatureLevelRecord>(&earlier);
      if (level != nullptr && level->name == feature) is_enabled = level->feature_level > 0;
    }
  }
  return is_enabled;
}

/// Whether the broker registers after `record`, which is an element of `written`.
bool registers_again(const MetadataRecord& record, NodeId broker, const Written& written) {
  bool is_later = false;
  for (const auto& records : written) {
    for (const MetadataRecord& other : records) {
      const auto* const registration = get_if<RegisterBrokerRecord>(&other);
      if (is_later && registration != nullptr && registration->broker_id == broker) return true;
      is_later = is_later || &other == &record;
    }
  }
  return false;
}

bool has_no_work_left(const MetadataRecord& record, const Image& before, const Written& written, const Image& after) {
  const auto* const unregistration = get_if<UnregisterBrokerRecord>(&record);
  if (unregistration == nullptr) return true;
  const NodeId broker = unregistration->broker_id;
  if (registers_again(record, broker, written)) return true;
  const bool has_elr = is_elr_enabled_at(record, before, written);
  return std::ranges::none_of(after.replicas_on(broker), [&](const TopicPartition& id) {
    const Partition& partition = *after.partition(id);
    // Without ELR an ISR never becomes empty (PartitionChangeBuilder.build).
    const bool is_kept = partition.isr.size() == 1 && partition.leader == kraft::records::kNoLeader && !has_elr;
    return contains(partition.isr, broker) && !is_kept;
  });
}

bool leads_nothing(const BrokerRegistrationChangeRecord& record, const Image& before, const Image& after) {
  if (record.log_dirs.empty()) return true;
  return std::ranges::none_of(after.replicas_on(record.broker_id), [&](const TopicPartition& id) {
    const Partition& partition = *after.partition(id);
    if (partition.leader != record.broker_id || after.is_online(partition, record.broker_id)) return false;
    // A directory that an amended registration dropped earlier is not among those that failed.
    return !before.brokers.contains(record.broker_id) || before.is_online(partition, record.broker_id);
  });
}

struct RecordInvariant {
  InvariantInfo info;
  bool (*holds)(const MetadataRecord& record, const Image& before, const Written& written, const Image& after);
};
constexpr RecordInvariant kOfRecords[] = {
    {{"LeaderlessPartitionElects", "A leaderless partition gets a leader when a broker that may lead it returns.",
      "ReplicationControlManager.handleBrokerUnfenced", kBasic, assumes::kConsensus},
     of<BrokerRegistrationChangeRecord, nobody_waits_in_vain>},
    {{"TopicNamesDoNotCollide", "No two topic names differ only in '.' and '_'.", "common.internals.Topic.hasCollision",
      kBasic, assumes::kConsensus},
     of<TopicRecord, names_are_apart>},
    {{"DeletedTopicLeavesNothing", "Deleting a topic also deletes its partitions and its configuration.",
      "ReplicationControlManager.replay(RemoveTopicRecord)", kDelta, assumes::kConsensus},
     of<RemoveTopicRecord, leaves_nothing>},
    {{"ProducerIdsGivenOnce", "No producer ID is allocated twice.", "KIP-730", kDelta, assumes::kConsensus},
     of<ProducerIdsRecord, was_given_once>},
    {{"TokenLifetimeBounded", "Renewal never extends a delegation token beyond its maximum lifetime.",
      "KIP-48; DelegationTokenControlManager", kDelta, assumes::kConsensus},
     of<DelegationTokenRecord, ends_in_time>},
    {{"NoDuplicateAcls", "There are no duplicate ACLs.", "AclControlManager.createAcls", kBasic, assumes::kConsensus},
     of<AccessControlEntryRecord, is_said_once>},
    {{"TopicConfigsValid", "A topic's configuration contains only keys and values that brokers can parse.",
      "ControllerConfigurationValidator", kDelta, assumes::kNothing},
     of<ConfigRecord, can_be_read>},
    {{"QuotasPositive", "Every client quota is positive.", "ClientQuotaControlManager", kDelta, assumes::kNothing},
     of<ClientQuotaRecord, permits_something>},
    {{"UnregisteredBrokerIsFree",
      "An unregistered broker is not in any ISR, except as the last member of an offline partition without ELR.",
      "ReplicationControlManager.handleBrokerUnregistered", kDelta, assumes::kConsensus},
     has_no_work_left},
    {{"FailedDirectoryLeadsNothing",
      "When a log directory fails, its broker stops leading the partitions in that directory.",
      "KIP-858; ReplicationControlManager.handleDirectoriesOffline", kDelta, assumes::kConsensus},
     of<BrokerRegistrationChangeRecord, leads_nothing>},
};

/// The first invariant of the table that does not hold, or nullptr. Unrolled, so that the checks can be inlined.
template <const auto& kTable, class... Facts> const InvariantInfo* first_violated(const Facts&... facts) {
  return [&]<std::size_t... kRow>(std::index_sequence<kRow...>) {
    const InvariantInfo* violated = nullptr;
    static_cast<void>(((kTable[kRow].holds(facts...) || (violated = &kTable[kRow].info, false)) && ...));
    return violated;
  }(std::make_index_sequence<std::size(kTable)>());
}

/// If so, the image after the commit does not show whether that broker was active when the partition changed.
bool unfences_after_partition_change(const Written& written) {
  bool has_changed = false;
  for (const auto& records : written) {
    for (const MetadataRecord& record : records) {
      if (holds_alternative<PartitionChangeRecord>(record) || holds_alternative<PartitionRecord>(record)) {
        has_changed = true;
      } else if (has_changed) {
        const auto* const change = get_if<BrokerRegistrationChangeRecord>(&record);
        if (change != nullptr && change->fenced == kUnfence) return true;
        if (holds_alternative<UnfenceBrokerRecord>(record)) return true;
      }
    }
  }
  return false;
}

/// Whether `record` alone has made `now` of `then`. Every change increments the partition epoch.
bool is_only_change(const MetadataRecord& record, const Partition* then, const Partition& now) {
  if (then != nullptr) return now.partition_epoch == then->partition_epoch + 1;
  const auto* const made = get_if<PartitionRecord>(&record);
  return made != nullptr && now.partition_epoch == made->partition_epoch;
}

}  // namespace

std::vector<InvariantInfo> metadata_invariants() {
  std::vector<InvariantInfo> infos;
  for (const PartitionInvariant& invariant : kOfPartitions) infos.push_back(invariant.info);
  for (const RecordInvariant& invariant : kOfRecords) infos.push_back(invariant.info);
  return infos;
}

std::optional<Violation> judge_metadata(const Image& before, const Written& written, const Image& after,
                                        Awaited awaited, const Tolerates& tolerates, bool knows_configs) {
  const Partition none;
  PartitionFinder in_before(before);
  PartitionFinder in_after(after);
  Commit commit{.image = after, .written = written, .awaited = awaited, .replay = Replay(before, written)};
  const bool replays_all = unfences_after_partition_change(written);
  Partition former;  // of a record that is replayed
  std::size_t count = 0;
  for (const auto& records : written) {
    for (const MetadataRecord& record : records) {
      ++count;
      const auto id = partition_of(record);
      if (!id) {
        const InvariantInfo* const violated = first_violated<kOfRecords>(record, before, written, after);
        if (violated == nullptr) continue;
        const auto* const setting = get_if<ConfigRecord>(&record);
        if (!knows_configs && setting != nullptr && !can_be_read(*setting, before, after)) continue;
        return violation_of(*violated, line(record));
      }
      const Partition* const last = in_after.find(*id);
      const Partition* then = in_before.find(*id);
      const Partition* now = last;
      const bool is_replayed = replays_all || last == nullptr || !is_only_change(record, then, *last);
      bool is_superseded = false;
      if (is_replayed) {
        then = commit.replay.after(count - 1).partition(*id);
        if (then != nullptr) then = &(former = *then);
        now = commit.replay.after(count).partition(*id);
        is_superseded = last == nullptr || last->leader != now->leader || last->directories != now->directories ||
                        last->replicas != now->replicas;
      }
      const Changed changed{
          *id, then == nullptr ? none : *then, *now, in_after.topic(), commit, count, is_replayed, is_superseded};
      if (const InvariantInfo* const violated = first_violated<kOfPartitions>(changed)) {
        Violation violation =
            violation_of(*violated, line(*id) + " changed from " + line(changed.before) + " to " + line(*now));
        const std::optional<KnownBugId> bug = signature(*violated, changed);
        if (!bug || !tolerates || !tolerates(*bug, violation)) return violation;
      }
    }
  }
  return std::nullopt;
}

std::optional<Violation> MetadataInvariants::check(const Step& step, std::span<const BatchRef> fresh,
                                                   const Tolerates& tolerates) {
  if (judged_ == nullptr) judged_ = kraft::share<Image>();
  const kraft::Ref<Image> before = std::exchange(judged_, kraft::Ref<Image>(step.after->image));
  Written written;
  for (const BatchRef& batch : fresh) {
    if (const auto* records = get_if<MetadataRecords>(&batch->records)) written.emplace_back(*records);
  }
  return judge_metadata(*before, written, *judged_, awaited_, tolerates, knows_configs_);
}

}  // namespace kraftsim::check
