// Paths first, then data, each way.
#include "sim/model/migration/names.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/metadata/zookeeper_sync.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"
#include "sim/model/zookeeper/packet.hpp"

namespace kraftsim::migration {

namespace metadata = kraft::metadata;
using kraft::overloaded;
using metadata::Znode;
using PathKind = zookeeper::Path::Kind;

namespace {

zookeeper::Replicas replicas(const metadata::Replicas& ids) { return {ids.begin(), ids.end()}; }
metadata::Replicas replicas(const zookeeper::Replicas& ids) { return {ids.begin(), ids.end()}; }

zookeeper::DataRef to_data(const metadata::ZnodeData& what) {
  return kraft::share<zookeeper::Data>(visit(
      overloaded{
          [](const metadata::EmptyZnode&) -> zookeeper::Data::Value { return zookeeper::NoData{}; },
          [](const metadata::ControllerZnode& z) -> zookeeper::Data::Value {
            return zookeeper::ControllerData{z.controller, z.kraft_epoch};
          },
          [](const metadata::EpochZnode& z) -> zookeeper::Data::Value {
            return zookeeper::ControllerEpochData{z.epoch};
          },
          [](const metadata::TopicZnode& z) -> zookeeper::Data::Value {
            zookeeper::AssignmentData topic{.partitions = {}, .id = z.id};
            for (const metadata::Replicas& each : z.partitions) topic.partitions.push_back(replicas(each));
            return topic;
          },
          [](const metadata::PartitionZnode& z) -> zookeeper::Data::Value {
            return zookeeper::PartitionState{.leader = z.leader,
                                             .leader_epoch = z.leader_epoch.value(),
                                             .controller_epoch = z.controller_epoch,
                                             .isr = replicas(z.isr)};
          },
          [](const metadata::SettingZnode& z) -> zookeeper::Data::Value { return zookeeper::SettingData{z.values}; },
          [](const metadata::MigrationZnode& z) -> zookeeper::Data::Value {
            return zookeeper::MigrationData{.controller = z.controller,
                                            .controller_epoch = z.controller_epoch.value(),
                                            .offset = z.offset.value(),
                                            .epoch = z.epoch.value()};
          },
      },
      what));
}

}  // namespace

Names::Names(kraftsim::data::DataPlane& plane) : data_(&plane) {
  for (const auto& [name, setting] : zookeeper::initial_settings()) static_cast<void>(setting_number(name));
}

zookeeper::TopicNumber Names::topic(const std::string& name) {
  return zookeeper::key_of({.topic = data_->topic(name)}).topic;
}

std::optional<zookeeper::TopicNumber> Names::find_topic(const std::string& name) const {
  const auto topic = data_->classes().find_topic(name);
  return topic ? std::optional(zookeeper::key_of({.topic = *topic}).topic) : std::nullopt;
}

const std::string& Names::topic(zookeeper::TopicNumber number) const {
  return data_->classes().name(zookeeper::place_of({.topic = number}).topic);
}

std::int32_t Names::setting_number(const std::string& name) {
  const auto [it, fresh] = setting_numbers_.try_emplace(name, static_cast<std::int32_t>(settings_.size()) + 1);
  if (fresh) settings_.push_back(name);
  return it->second;
}

/// Kafka's are random, and so is the order in which a change of many topics is written back.
kraft::TopicId Names::id_of(zookeeper::TopicNumber number) {
  auto state = static_cast<std::uint64_t>(number.value());
  return {.high = kraft::splitmix64(state), .low = static_cast<std::uint64_t>(number.value())};
}

zookeeper::Path Names::path(const Znode& znode) {
  const auto of_topic = [&](PathKind kind) -> zookeeper::Path {
    return {kind, topic(znode.name).value(), znode.partition};
  };
  switch (znode.kind) {
    case Znode::Kind::kController: return {PathKind::kController};
    case Znode::Kind::kControllerEpoch: return {PathKind::kControllerEpoch};
    case Znode::Kind::kMigration: return {PathKind::kMigration};
    case Znode::Kind::kBrokerIds: return {PathKind::kBrokerIds};
    case Znode::Kind::kTopics: return {PathKind::kTopics};
    case Znode::Kind::kTopic: return of_topic(PathKind::kTopic);
    case Znode::Kind::kPartitions: return of_topic(PathKind::kPartitions);
    case Znode::Kind::kPartition: return of_topic(PathKind::kPartition);
    case Znode::Kind::kPartitionState: return of_topic(PathKind::kPartitionState);
    case Znode::Kind::kDeletedTopics: return {PathKind::kDeleteTopics};
    case Znode::Kind::kDeletedTopic: return of_topic(PathKind::kDeleteTopic);
    case Znode::Kind::kSettings: return {PathKind::kSettings};
    case Znode::Kind::kSetting:
      if (const std::string configs = metadata::topic_config(""); znode.name.starts_with(configs)) {
        return {PathKind::kTopicConfig, topic(znode.name.substr(configs.size())).value()};
      }
      return {PathKind::kSetting, setting_number(znode.name)};
  }
  return {};
}

zookeeper::Request Names::request(const metadata::ZnodeRequest& request) {
  return visit(overloaded{
                   [&](const metadata::ZnodeRead& read) -> zookeeper::Request {
                     return read.children ? zookeeper::children(path(read.znode)) : zookeeper::get(path(read.znode));
                   },
                   [&](const metadata::ZnodeWrite& write) -> zookeeper::Request {
                     zookeeper::Changes::Items changes;
                     for (const metadata::ZnodeChange& change : write) {
                       const zookeeper::Path where = path(change.znode);
                       switch (change.what) {
                         case metadata::ZnodeChange::What::kCheck:
                           changes.push_back(zookeeper::Check{where, change.version});
                           break;
                         case metadata::ZnodeChange::What::kCreate:
                           changes.push_back(zookeeper::Create{where, to_data(change.data), false});
                           break;
                         case metadata::ZnodeChange::What::kSet:
                           changes.push_back(zookeeper::SetData{where, to_data(change.data), change.version});
                           break;
                         case metadata::ZnodeChange::What::kDelete:
                           changes.push_back(zookeeper::Delete{where, change.version});
                           break;
                       }
                     }
                     return zookeeper::Write{zookeeper::Changes(std::move(changes))};
                   },
               },
               request);
}

metadata::ZnodeData Names::data(const zookeeper::Path& path, const zookeeper::DataRef& what) const {
  return visit(
      overloaded{
          [&](const zookeeper::NoData&) -> metadata::ZnodeData {
            if (path.kind == PathKind::kTopicConfig) return metadata::SettingZnode{};
            return metadata::EmptyZnode{};
          },
          [](const zookeeper::ControllerData& d) -> metadata::ZnodeData {
            return metadata::ControllerZnode{d.broker, d.kraft_epoch};
          },
          [](const zookeeper::ControllerEpochData& d) -> metadata::ZnodeData {
            return metadata::EpochZnode{static_cast<std::int32_t>(d.epoch)};
          },
          [&](const zookeeper::AssignmentData& d) -> metadata::ZnodeData {
            metadata::TopicZnode topic{.id = d.id, .partitions = {}};
            if (topic.id.is_zero()) topic.id = id_of(zookeeper::TopicNumber(path.first));
            for (const zookeeper::Replicas& each : d.partitions) topic.partitions.push_back(replicas(each));
            return topic;
          },
          [](const zookeeper::PartitionState& d) -> metadata::ZnodeData {
            return metadata::PartitionZnode{.leader = d.leader,
                                            .leader_epoch = kraft::LeaderEpoch(d.leader_epoch),
                                            .controller_epoch = static_cast<std::int32_t>(d.controller_epoch),
                                            .isr = replicas(d.isr)};
          },
          [](const zookeeper::SettingData& d) -> metadata::ZnodeData { return metadata::SettingZnode{d.values}; },
          [](const zookeeper::MigrationData& d) -> metadata::ZnodeData {
            return metadata::MigrationZnode{.controller = d.controller,
                                            .controller_epoch = kraft::Epoch(d.controller_epoch),
                                            .offset = kraft::Offset(d.offset),
                                            .epoch = kraft::Epoch(d.epoch)};
          },
      },
      what->value);
}

metadata::ZnodeAnswer Names::answer(const metadata::ZnodeRequest& asked, const zookeeper::Result& result) const {
  using Error = metadata::ZnodeAnswer::Error;
  metadata::ZnodeAnswer answer{.failed = result.failed, .version = result.version};
  switch (result.error) {
    case zookeeper::Error::kNone: break;
    case zookeeper::Error::kNoNode: answer.error = Error::kNoNode; break;
    case zookeeper::Error::kNodeExists: answer.error = Error::kNodeExists; break;
    case zookeeper::Error::kBadVersion: answer.error = Error::kBadVersion; break;
    case zookeeper::Error::kSessionExpired:
    case zookeeper::Error::kSessionMoved: ENSURE(false, "session errors are handled by the client"); break;
  }
  const auto* read = get_if<metadata::ZnodeRead>(&asked);
  if (read == nullptr || !answer.ok()) return answer;
  const zookeeper::Path where = const_cast<Names*>(this)->path(read->znode);  // it was named when it was asked for
  if (result.data) answer.data = data(where, result.data);
  for (const std::int32_t child : result.children) {
    answer.children.push_back(where.kind == PathKind::kBrokerIds  ? std::to_string(child)
                              : where.kind == PathKind::kSettings ? setting(child)
                                                              : topic(zookeeper::TopicNumber(child)));
  }
  return answer;
}

}  // namespace kraftsim::migration
