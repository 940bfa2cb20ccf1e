// One function per invariant. Comparing everything takes time, so it is done where something can have changed: when
// the offset in /migration advances, and once when all metadata have arrived.
#include "sim/observe/check/migration/checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "core/metadata/zookeeper_sync.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"

namespace kraftsim::check {

namespace metadata = kraft::metadata;
using migration::MigrationCluster;
using PathKind = zookeeper::Path::Kind;

namespace {

constexpr InvariantInfo kEquals{
    "ZookeeperEqualsImage",
    "Whenever the offset in /migration advances, ZooKeeper has the metadata as of that offset. Does not apply to "
    "topics that a broker was creating for clients when KRaft took over, or to writes that the controller skipped "
    "because ZooKeeper lacks part of such a topic or the session expired.",
    "KIP-866; KRaftMigrationDriver.MetadataChangeEvent", kDelta, assumes::kContinuousMetadata};
constexpr InvariantInfo kArrives{
    "MigrationCopiesAllMetadata",
    "Once the KRaft controller serves clients, it has exactly one copy of every topic, partition, "
    "configuration, quota, ACL, credential, delegation token and producer ID that ZooKeeper had.",
    "KIP-866; ZkMigrationClient.readAllMetadata", kDelta, assumes::kContinuousMetadata};
constexpr InvariantInfo kOutlive{"MigrationKeepsTopics", "A topic disappears from ZooKeeper only if it was deleted.",
                                 "KIP-866; KRaftMigrationZkWriter.handleTopicsSnapshot", kDelta,
                                 assumes::kContinuousMetadata};
constexpr InvariantInfo kCatchesUp{
    "ZookeeperCatchesUp",
    "While the KRaft controller can reach ZooKeeper and has all metadata, the offset in /migration advances at least "
    "once a minute, plus two seconds per 1,000 partitions. Does not apply to a controller that has lost a ZooKeeper "
    "response, or that finds a topic in ZooKeeper whose creation or new partitions a controller change interrupted.",
    "KAFKA-16171, KAFKA-16667", InvariantKind::kLiveness, assumes::kContinuousMetadata};
constexpr InvariantInfo kEpochs{
    "ControllerEpochsRise",
    "A broker that has accepted a controller's request accepts none with a lower controller epoch.",
    "KIP-866; KAFKA-6082", kDelta, assumes::kContinuousMetadata};

constexpr InvariantInfo kReplicas{
    "BrokersNotifiedOfReplicas",
    "In dual-write mode, a ZooKeeper-mode broker is notified of every replica that it gains or loses. A broker that "
    "has no replica when a controller takes over may keep stray replicas, because Kafka sends it no full LeaderAndIsr "
    "request.",
    "KIP-866; KAFKA-15149, KAFKA-16120, KAFKA-16180", kDelta, assumes::kContinuousMetadata};

bool same(const zookeeper::Replicas& a, const metadata::Replicas& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end());
}

/// Producer ids only ever go up; of other settings any may have been altered.
bool not_given_twice(const std::string& name, const zookeeper::SettingData& there, const metadata::SettingZnode& here) {
  return name != "latest_producer_id_block" ||
         std::stoll(here.values.at("next")) >= std::stoll(there.values.at("next"));
}

/// A topic that is in ZooKeeper.
kraft::TopicId id_there(const zookeeper::ZnodeTree& tree, std::int32_t topic) {
  const auto& assignment = zookeeper::as<zookeeper::AssignmentData>(tree.find({PathKind::kTopic, topic})->data);
  return assignment.id.is_zero() ? migration::Names::id_of(zookeeper::TopicNumber(topic)) : assignment.id;
}

/// A topic that is there, with a partition of which no controller has written a state.
bool is_incomplete(const zookeeper::ZnodeTree& tree, zookeeper::TopicNumber topic) {
  const zookeeper::Znode* const znode = tree.find(zookeeper::topic_path(topic));
  if (znode == nullptr) return false;
  const std::size_t partitions = zookeeper::as<zookeeper::AssignmentData>(znode->data).partitions.size();
  for (std::size_t i = 0; i < partitions; ++i) {
    if (tree.find(zookeeper::state_path({topic, static_cast<std::int32_t>(i)})) == nullptr) return true;
  }
  return false;
}

/// A new controller writes a topic's whole assignment, but does not create the znodes of partitions that its
/// predecessor had not written yet (KRaftMigrationZkWriter.handleTopicsSnapshot).
std::optional<zookeeper::TopicNumber> topic_set_by_sync(const MigrationCluster& cluster,
                                                        const zookeeper::Changes* changes) {
  const auto* set = changes == nullptr || changes->empty() ? nullptr : get_if<zookeeper::SetData>(changes->end() - 1);
  if (set == nullptr || set->path.kind != PathKind::kTopic) return std::nullopt;
  const auto controller = cluster.zookeeper_part().truth().controller();
  const auto host = controller ? cluster.migration_drivers().find(*controller) : cluster.migration_drivers().end();
  if (host == cluster.migration_drivers().end() || host->second.driver() == nullptr) return std::nullopt;
  if (host->second.driver()->state() != kraft::node::MigrationState::kSyncKraftToZk) return std::nullopt;
  return zookeeper::TopicNumber(set->path.first);
}

/// The owner of /controller, if the transaction is the write to /migration with which a controller of an earlier epoch
/// completes its claim. That write checks neither /controller_epoch nor its own version
/// (KRaftMigrationDriver.BecomeZkControllerEvent).
std::optional<kraft::NodeId> victim_of_late_claim(const zookeeper::ZnodeTree& tree, const zookeeper::Txn& txn) {
  const auto* changes = get_if<zookeeper::Changes>(&txn.body);
  if (changes == nullptr || changes->size() != 1) return std::nullopt;
  const auto* set = get_if<zookeeper::SetData>(&changes->front());
  const zookeeper::Znode* const znode = tree.find(zookeeper::path(PathKind::kController));
  if (set == nullptr || set->version != zookeeper::kAnyVersion || znode == nullptr) return std::nullopt;
  const auto& written = zookeeper::as<zookeeper::MigrationData>(set->data);
  const auto& owner = zookeeper::as<zookeeper::ControllerData>(znode->data);
  const bool is_late = written.controller_epoch >= 0 && written.controller_epoch < owner.kraft_epoch;
  return is_late ? std::optional(owner.broker) : std::nullopt;
}

const metadata::Image* image_of(const MigrationCluster& cluster, kraft::NodeId controller) {
  const auto& hosts = cluster.kraft_part().hosts();
  const auto host = std::ranges::find(hosts, controller, &kraft_host::Host::id);
  return host == hosts.end() || host->controller() == nullptr ? nullptr : host->image();
}

std::string gone_text(const std::vector<std::string>& topics) {
  if (topics.size() == 1) return "topic " + topics.front() + " is missing from ZooKeeper";
  return fmt::format("{} topics are missing from ZooKeeper, starting with {}", topics.size(), topics.front());
}

/// Without `both_ways`, leaders and ISRs are not compared.
std::string topic_difference(const zookeeper::ZnodeTree& tree, const kraft::TopicId& id, const metadata::Topic& topic,
                             std::optional<zookeeper::TopicNumber> number, bool both_ways) {
  const zookeeper::Znode* znode = number ? tree.find(zookeeper::topic_path(*number)) : nullptr;
  if (znode == nullptr) return "ZooKeeper has no topic " + topic.name;
  const auto& assignment = zookeeper::as<zookeeper::AssignmentData>(znode->data);
  if (id_there(tree, number->value()) != id) return "topic " + topic.name + " has a different ID in ZooKeeper";
  if (assignment.partitions.size() != topic.partitions.size()) {
    return fmt::format("topic {} has {} partitions in ZooKeeper, {} in KRaft", topic.name,
                       assignment.partitions.size(), topic.partitions.size());
  }
  for (const auto& [partition_id, partition] : topic.partitions) {
    const std::int32_t p = partition_id.value();
    const std::string name = fmt::format("{}-{}", topic.name, p);
    if (!same(assignment.partitions[static_cast<std::size_t>(p)], partition.replicas)) {
      return "the replicas of " + name + " differ";
    }
    if (!both_ways) continue;
    const zookeeper::Znode* found = tree.find(zookeeper::state_path({*number, p}));
    if (found == nullptr) return "ZooKeeper has no state for " + name;
    const auto& state = zookeeper::as<zookeeper::PartitionState>(found->data);
    if (state.leader != partition.leader || state.leader_epoch != partition.leader_epoch.value() ||
        !same(state.isr, partition.isr)) {
      return fmt::format("{} has leader n{} (epoch {}) in ZooKeeper, but n{} (epoch {}) in KRaft", name,
                         state.leader.value(), state.leader_epoch, partition.leader.value(),
                         partition.leader_epoch.value());
    }
  }
  return {};
}

std::string settings_difference(const MigrationCluster& cluster, const metadata::Image& image, bool both_ways,
                                const std::set<std::string>& excepted) {
  const zookeeper::ZnodeTree& tree = cluster.zookeeper_part().truth().tree();
  const migration::Names& names = cluster.known_names();
  for (const auto& [resource, values] : image.settings.configs) {
    if (resource.name == "<default>")
      return "a default configuration was migrated as that of a resource named <default>";
  }
  const bool altered = !both_ways && !cluster.spec().workload.administration.empty();  // perhaps already
  std::map<std::string, metadata::SettingZnode> wanted = metadata::settings_in_zookeeper(image.settings);
  std::erase_if(wanted, [&](const auto& each) { return excepted.contains(each.first); });
  const auto compare = [&](const std::string& name, const zookeeper::DataRef& data) {
    const auto* setting = get_if<zookeeper::SettingData>(&data->value);
    const bool has = setting != nullptr && !setting->values.empty();
    const auto found = wanted.find(name);
    const bool equal = found == wanted.end() ? !has
                       : altered             ? !has || not_given_twice(name, *setting, found->second)
                                             : has && found->second.values == setting->values;
    if (found != wanted.end()) wanted.erase(found);
    return equal;
  };
  for (const std::int32_t number : tree.children(zookeeper::path(PathKind::kSettings))) {
    const std::string& name = names.setting(number);
    if (!excepted.contains(name) && !compare(name, tree.find({PathKind::kSetting, number})->data))
      return "/" + name + " differs";
  }
  for (const auto& [id, topic] : image.topics) {
    const std::string name = metadata::topic_config(topic.name);
    const auto number = names.find_topic(topic.name);
    if (!number || excepted.contains(name)) continue;  // ZooKeeper has never heard of it
    const zookeeper::Znode* config = tree.find(zookeeper::topic_path(PathKind::kTopicConfig, *number));
    if (!both_ways && config == nullptr) continue;
    if (config == nullptr || !compare(name, config->data)) return "/" + name + " differs";
  }
  if (both_ways && !wanted.empty()) return "ZooKeeper has no /" + wanted.begin()->first;
  return {};
}

}  // namespace

/// What the invariants remember of earlier events, and their checks.
class MigrationChecker::Impl {
 public:
  [[nodiscard]] std::optional<Violation> after_event(const migration::MigrationCluster& cluster);
  [[nodiscard]] std::optional<Violation> at_the_end() const;
  [[nodiscard]] std::optional<KnownBugId> signature(const Violation& violation,
                                                    const migration::MigrationCluster& cluster) const;

 private:
  using NodeId = kraft::NodeId;
  /// The image that ZooKeeper was equal to last, but for what was excepted; and what has changed there since, by
  /// number.
  struct Compared {
    kraft::Ref<kraft::metadata::Image> image{};
    std::set<std::int32_t> changed{};
    std::set<std::string> excepted{};
  };

  [[nodiscard]] std::optional<Violation> other_invariants(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken zookeeper_equals_image(const migration::MigrationCluster& cluster);
  void note_interrupted_topics(const migration::MigrationCluster& cluster,
                               const zookeeper::ZookeeperCluster::CommittedTxn& committed);
  void note_excuses(const migration::MigrationCluster& cluster);
  [[nodiscard]] std::set<std::string> excepted(const migration::MigrationCluster& cluster, NodeId writer,
                                               const kraft::metadata::Image& image);
  /// What ZooKeeper has otherwise than the image, but for what is `excepted`; empty: nothing. Without `last`, the
  /// comparison before this one, only the topics that were there at the start count, and not who leads: clients' first
  /// changes are in the log with the end of the move.
  [[nodiscard]] static std::string difference(const migration::MigrationCluster& cluster,
                                              const kraft::metadata::Image& image, const Compared* last,
                                              const std::set<std::string>& excepted = {});
  [[nodiscard]] Broken everything_arrives(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken topics_outlive(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken epochs_rise(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken replicas_known(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken catches_up(const migration::MigrationCluster& cluster);

  /// Pairs a descriptor with the member function that checks it.
  template <const InvariantInfo& kDescriptor, Broken (Impl::*kFunction)(const MigrationCluster&)> struct Invariant {
    static constexpr const InvariantInfo& kInfo = kDescriptor;
    static constexpr auto kCheck = kFunction;
  };
  /// All but MigrationKeepsTopics, which is checked first and explains their violations.
  using Invariants =
      InvariantList<Invariant<kEquals, &Impl::zookeeper_equals_image>, Invariant<kArrives, &Impl::everything_arrives>,
                    Invariant<kEpochs, &Impl::epochs_rise>, Invariant<kReplicas, &Impl::replicas_known>,
                    Invariant<kCatchesUp, &Impl::catches_up>>;
  friend std::vector<InvariantInfo> migration_invariants();

  template <class... Members>
  [[nodiscard]] std::optional<Violation> first_violation(const MigrationCluster& cluster, InvariantList<Members...>) {
    std::optional<Violation> found;
    const auto is_violated = [&](const InvariantInfo& info, Broken broken) {
      if (broken) found = violation_of(info, *std::move(broken));
      return broken.has_value();
    };
    static_cast<void>((is_violated(Members::kInfo, (this->*Members::kCheck)(cluster)) || ...));
    return found;
  }

  std::int64_t written_ = -1;  // the offset in /migration
  Compared compared_;
  /// Controllers that left something out, or got stuck, for a reason of Kafka's; and the topics and settings that this
  /// was about.
  std::map<NodeId, std::set<std::string>> excused_;
  std::set<std::int32_t> begun_topics_;        // by number: a broker has created no more than their configuration
  std::set<std::int32_t> interrupted_topics_;  // whoever was to choose their leaders is no longer the controller
  /// The owner of /controller, if the last write to /migration was a predecessor's unconditional one.
  std::optional<NodeId> overwritten_;
  bool arrived_ = false;
  bool stall_reported_ = false;
  std::vector<std::string> gone_;  // topics, from ZooKeeper
  kraft::Time gone_at_{};          // the last of them
  std::map<NodeId, std::int64_t> obeyed_;  // the epoch of the controller that each broker obeyed last
  kraft::Time look_at_{};  // again, at the replicas that brokers know
  kraft::Time progress_{};  // ZooKeeper has got nearer to KRaft's metadata, or could not
};

std::string MigrationChecker::Impl::difference(const MigrationCluster& cluster, const metadata::Image& image,
                                               const Compared* last, const std::set<std::string>& excepted) {
  const bool both_ways = last != nullptr;
  const zookeeper::ZnodeTree& tree = cluster.zookeeper_part().truth().tree();
  const migration::Names& names = cluster.known_names();
  const auto counts_there = [&](std::int32_t topic) {
    return !excepted.contains(names.topic(zookeeper::TopicNumber(topic)));
  };
  const auto counts_here = [&](const auto& each) { return !excepted.contains(each.value.name); };
  const auto there = std::ranges::count_if(tree.children(zookeeper::path(PathKind::kTopics)), counts_there);
  const auto here = std::ranges::count_if(image.topics, counts_here);
  if (both_ways && there != here) return fmt::format("ZooKeeper has {} topics, but KRaft has {}", there, here);
  const std::int32_t initial = zookeeper::count_topics(cluster.spec().topics);
  std::int32_t found_initial = 0;
  for (const auto& [id, topic] : image.topics) {
    const auto number = names.find_topic(topic.name);
    const bool was_there = number && number->value() <= initial;
    found_initial += was_there ? 1 : 0;
    if ((!both_ways && !was_there) || excepted.contains(topic.name)) continue;
    const bool is_shared = both_ways && last->image && last->image->topics.find(id) == &topic;
    const bool was_equal = is_shared && number && !last->excepted.contains(topic.name);
    if (was_equal && !last->changed.contains(number->value())) continue;
    if (std::string found = topic_difference(tree, id, topic, number, both_ways); !found.empty()) return found;
  }
  if (found_initial < initial) return fmt::format("KRaft has {} of {} topics", found_initial, initial);
  return settings_difference(cluster, image, both_ways, excepted);
}

std::optional<Violation> MigrationChecker::Impl::after_event(const MigrationCluster& cluster) {
  if (Broken broken = topics_outlive(cluster)) return violation_of(kOutlive, *std::move(broken));
  std::optional<Violation> other = other_invariants(cluster);
  return other && !gone_.empty() ? at_the_end() : other;  // it comes of that
}

std::optional<Violation> MigrationChecker::Impl::other_invariants(const MigrationCluster& cluster) {
  note_excuses(cluster);
  return first_violation(cluster, Invariants{});
}

/// Brokers create topics in ZooKeeper, their configuration first, without a look at who is the controller by now
/// (AdminZkClient.createTopicWithAssignment). ZooKeeper's controller then chooses leaders. One of KRaft's leaves what
/// it finds as it is, also if it has a topic of that name (ZkTopicMigrationClient.createTopic).
void MigrationChecker::Impl::note_interrupted_topics(const MigrationCluster& cluster,
                                                     const zookeeper::ZookeeperCluster::CommittedTxn& committed) {
  const zookeeper::ZnodeTree& tree = cluster.zookeeper_part().truth().tree();
  if (std::ranges::find(committed.touched, zookeeper::path(PathKind::kController)) != committed.touched.end()) {
    for (const std::int32_t topic : tree.children(zookeeper::path(PathKind::kTopics))) {
      if (is_incomplete(tree, zookeeper::TopicNumber(topic))) interrupted_topics_.insert(topic);
    }
  }
  const auto* changes = get_if<zookeeper::Changes>(&committed.txn->body);
  if (const auto extended = topic_set_by_sync(cluster, changes); extended && is_incomplete(tree, *extended)) {
    interrupted_topics_.insert(extended->value());
  }
  const auto* create = changes == nullptr || changes->empty() ? nullptr : get_if<zookeeper::Create>(&changes->front());
  if (create == nullptr) return;  // KRaft's controllers check something first
  const std::int32_t topic = create->path.first;
  if (create->path.kind == PathKind::kTopicConfig) begun_topics_.insert(topic);
  if (create->path.kind != PathKind::kTopic) return;
  const auto controller = cluster.zookeeper_part().truth().controller();
  if (!controller || cluster::is_broker(*controller)) {
    begun_topics_.erase(topic);
  } else {
    interrupted_topics_.insert(topic);
  }
}

/// Kafka's driver leaves changes out, and gets stuck, for the same reasons (tools/real_cluster/migration
/// --lose-answers).
void MigrationChecker::Impl::note_excuses(const MigrationCluster& cluster) {
  const auto has_reason = [&](NodeId controller, const std::string& topic) {
    if (cluster.migration_drivers().at(controller).has_lost_answers()) return true;
    const auto excused = excused_.find(controller);
    if (excused != excused_.end() && excused->second.contains(topic)) return true;
    const auto number = cluster.known_names().find_topic(topic);
    return number && (begun_topics_.contains(number->value()) || interrupted_topics_.contains(number->value()));
  };
  for (const auto& [controller, notice] : cluster.noticed()) {
    const auto* entered = get_if<kraft::node::MigrationStateChanged>(&notice);
    const auto* left_out = get_if<kraft::node::ChangeLeftOut>(&notice);
    const auto* stuck = get_if<kraft::node::MigrationStuck>(&notice);
    const bool leads_anew = entered != nullptr && entered->to == kraft::node::MigrationState::kWaitForControllerQuorum;
    if (leads_anew) excused_.erase(controller);
    const std::string* const topic = left_out != nullptr ? &left_out->topic
                                     : stuck != nullptr  ? &stuck->topic
                                                         : nullptr;
    if (topic == nullptr || !has_reason(controller, *topic)) continue;
    std::set<std::string>& names = excused_[controller];
    const kraft::node::MigrationDriver* const driver = cluster.migration_drivers().at(controller).driver();
    if (driver == nullptr || !driver->left_out()) continue;
    for (const metadata::Znode& znode : *driver->left_out()) names.insert(znode.name);
  }
}

/// Names of topics and settings that may be otherwise in ZooKeeper than in the image.
std::set<std::string> MigrationChecker::Impl::excepted(const MigrationCluster& cluster, NodeId writer,
                                                       const metadata::Image& image) {
  const zookeeper::ZnodeTree& tree = cluster.zookeeper_part().truth().tree();
  std::erase_if(interrupted_topics_, [&](std::int32_t topic) {
    const bool is_gone = tree.find({PathKind::kTopic, topic}) == nullptr;
    return is_gone ||
           (!is_incomplete(tree, zookeeper::TopicNumber(topic)) && image.topics.contains(id_there(tree, topic)));
  });
  const auto excused = excused_.find(writer);
  std::set<std::string> names = excused == excused_.end() ? std::set<std::string>() : excused->second;
  for (const std::int32_t topic : interrupted_topics_) {
    const std::string& name = cluster.known_names().topic(zookeeper::TopicNumber(topic));
    names.insert({name, metadata::topic_config(name)});
  }
  return names;
}

/// The driver that writes the offset holds the image of which it says so.
Broken MigrationChecker::Impl::zookeeper_equals_image(const MigrationCluster& cluster) {
  for (const auto& committed : cluster.zookeeper_part().committed()) {
    note_interrupted_topics(cluster, committed);
    for (const zookeeper::Path& path : committed.touched) compared_.changed.insert(path.first);
    const auto touched = std::ranges::find(committed.touched, zookeeper::path(PathKind::kMigration));
    if (touched == committed.touched.end()) continue;
    overwritten_ = victim_of_late_claim(cluster.zookeeper_part().truth().tree(), *committed.txn);
    const zookeeper::Znode* znode = cluster.zookeeper_part().truth().tree().find(zookeeper::path(PathKind::kMigration));
    if (znode == nullptr) {  // on the way back: another move begins anew
      written_ = -1;
      compared_ = {};
      continue;
    }
    const auto& now = zookeeper::as<zookeeper::MigrationData>(znode->data);
    const bool advances = now.offset > written_;
    if (advances) progress_ = cluster.world().now();
    written_ = now.offset;
    const auto writer = cluster.migration_drivers().find(now.controller);
    if (!advances || writer == cluster.migration_drivers().end() || writer->second.driver() == nullptr) continue;
    const kraft::Ref<metadata::Image> latest = writer->second.driver()->image();
    const metadata::Image& image = *latest;
    if (image.last_offset().value() != now.offset) continue;  // what has just been moved is looked at below
    std::set<std::string> but_for = excepted(cluster, now.controller, image);
    const std::string other = difference(cluster, image, &compared_, but_for);
    if (!other.empty()) return fmt::format("/migration records offset {}, but {}", now.offset, other);
    compared_ = {.image = latest, .changed = {}, .excepted = std::move(but_for)};
  }
  return {};
}

Broken MigrationChecker::Impl::everything_arrives(const MigrationCluster& cluster) {
  const auto controller = cluster.kraft_part().active_controller();
  const metadata::Image* const image = controller ? image_of(cluster, *controller) : nullptr;
  if (image == nullptr) return {};
  if (image->migration != metadata::MigrationPhase::kUnderWay) {
    arrived_ = arrived_ && image->migration != metadata::MigrationPhase::kBefore;  // it begins anew
    return {};
  }
  if (std::exchange(arrived_, true)) return {};
  const std::string other = difference(cluster, *image, nullptr);
  return other.empty() ? Broken() : Broken(other);
}

/// Clients delete no topic but those that they have made. Where one goes, others follow: it is told when a moment has
/// passed without, so that the story has them all.
Broken MigrationChecker::Impl::topics_outlive(const MigrationCluster& cluster) {
  constexpr kraft::Duration kMoment = std::chrono::seconds(1);
  const kraft::Time now = cluster.world().now();
  for (const auto& committed : cluster.zookeeper_part().committed()) {
    for (const zookeeper::Path& path : committed.touched) {
      const bool was_there =
          path.kind == PathKind::kTopic && path.first <= zookeeper::count_topics(cluster.spec().topics);
      if (!was_there || cluster.zookeeper_part().truth().tree().find(path) != nullptr) continue;
      gone_.push_back(cluster.known_names().topic(zookeeper::TopicNumber(path.first)));
      gone_at_ = now;
    }
  }
  return gone_.empty() || now - gone_at_ < kMoment ? Broken() : Broken(gone_text(gone_));
}

std::optional<Violation> MigrationChecker::Impl::at_the_end() const {
  if (gone_.empty()) return {};
  return violation_of(kOutlive, gone_text(gone_));
}

/// Looked at now and then, in moments in which nothing is on its way. Brokers keep count of what they were told.
Broken MigrationChecker::Impl::replicas_known(const MigrationCluster& cluster) {
  constexpr kraft::Duration kEvery = std::chrono::seconds(1);
  const auto controller = cluster.kraft_part().active_controller();
  if (!controller || cluster.world().now() < look_at_) return {};
  const metadata::Image* const latest = image_of(cluster, *controller);
  const auto host = cluster.migration_drivers().find(*controller);
  const kraft::node::MigrationDriver* const driver =
      host == cluster.migration_drivers().end() ? nullptr : host->second.driver();
  if (latest == nullptr || driver == nullptr || !driver->is_up_to_date()) return {};
  if (driver->image()->last_offset() != latest->last_offset()) return {};
  look_at_ = cluster.world().now() + kEvery;
  const auto listens = [&](NodeId broker) {
    return cluster.mode(broker) == migration::Mode::kMigrating && cluster.serves(broker) &&
           host->second.has_told(broker);
  };
  if (std::ranges::none_of(cluster.spec().brokers, listens, &cluster::NodeSpec::id)) return {};
  std::map<NodeId, std::int64_t> wanted;
  for (const auto& [id, topic] : latest->topics) {
    for (const auto& [number, partition] : topic.partitions) {
      for (const NodeId replica : partition.replicas) ++wanted[replica];
    }
  }
  for (const auto& [broker, count] : wanted) {
    if (!listens(broker)) continue;
    const std::optional<std::int64_t> known = cluster.zookeeper_part().broker(broker).replicas();
    if (!known || *known == count) continue;
    if (*known > count && host->second.may_keep_stray_replicas(broker)) continue;
    return fmt::format("n{} was notified of {} replicas, but is assigned {}", broker.value(), *known, count);
  }
  return {};
}

/// KRaft commits twice a second at least.
Broken MigrationChecker::Impl::catches_up(const MigrationCluster& cluster) {
  constexpr kraft::Duration kPatience = std::chrono::minutes(1);
  constexpr kraft::Duration kForEach = std::chrono::milliseconds(2);  // partition: all may have changed
  const kraft::Time now = cluster.world().now();
  const auto controller = cluster.kraft_part().active_controller();
  const auto leader = cluster.zookeeper_part().leader();
  const auto driver = controller ? cluster.migration_drivers().find(*controller) : cluster.migration_drivers().end();
  const bool works = leader && driver != cluster.migration_drivers().end() && driver->second.driver() != nullptr &&
                     driver->second.driver()->state() >= kraft::node::MigrationState::kSyncKraftToZk &&
                     cluster.world().process(*controller) == world::ProcessState::kUp &&
                     cluster.world().is_whole(*controller, *leader) && cluster.world().is_whole(*leader, *controller) &&
                     !(driver->second.driver()->stuck() && excused_.contains(*controller));
  if (!works) progress_ = now;
  if (stall_reported_ || now - progress_ < kPatience) return {};
  std::int64_t partitions = 0;
  for (const cluster::TopicSpec& topics : cluster.spec().topics) {
    partitions += std::int64_t{topics.count} * topics.partitions;
  }
  if (now - progress_ < kPatience + kForEach * partitions) return {};
  stall_reported_ = true;
  return fmt::format("/migration has stayed at offset {} for {} while the KRaft metadata log has advanced", written_,
                     kraft::line(now - progress_));
}

/// The overwritten controller's next write fails its version check, which it never recovers from.
std::optional<KnownBugId> MigrationChecker::Impl::signature(const Violation& violation,
                                                            const MigrationCluster& cluster) const {
  if (violation.invariant != kCatchesUp.name || !overwritten_) return std::nullopt;
  if (cluster.kraft_part().active_controller() != overwritten_) return std::nullopt;
  const auto& stuck = cluster.migration_drivers().at(*overwritten_).driver()->stuck();
  if (!stuck || stuck->why != kraft::node::MigrationStuck::Why::kWritten) return std::nullopt;
  return KnownBugId::kMigrationZnodeOverwritten;
}

Broken MigrationChecker::Impl::epochs_rise(const MigrationCluster& cluster) {
  for (const cluster::NodeSpec& node : cluster.spec().brokers) {
    if (cluster.mode(node.id) == migration::Mode::kKraft) continue;
    const std::int64_t epoch = cluster.zookeeper_part().broker(node.id).known_epoch();
    std::int64_t& before = obeyed_[node.id];
    if (epoch != 0 && epoch < before) {  // 0: a process that has just started
      return fmt::format("n{} accepted controller epoch {} after epoch {}", node.id.value(), epoch, before);
    }
    before = epoch;
  }
  return {};
}

std::vector<InvariantInfo> migration_invariants() {
  std::vector<InvariantInfo> all = MigrationChecker::Impl::Invariants::descriptors();
  all.insert(all.begin() + 2, kOutlive);  // listed after the comparisons of all metadata
  return all;
}

MigrationChecker::MigrationChecker() : impl_(std::in_place) {}

std::optional<Violation> MigrationChecker::after_event(const MigrationCluster& cluster) {
  return impl_->after_event(cluster);
}

std::optional<Violation> MigrationChecker::at_the_end() const { return impl_->at_the_end(); }

std::optional<KnownBugId> MigrationChecker::signature(const Violation& violation,
                                                      const MigrationCluster& cluster) const {
  return impl_->signature(violation, cluster);
}

}  // namespace kraftsim::check
