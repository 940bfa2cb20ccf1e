// Both directions of each thing stand together: topics, then settings by kind.
#include "core/metadata/zookeeper_sync.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <iterator>
#include <string_view>

#include "core/base/check.hpp"
#include "core/metadata/new_id.hpp"
#include "core/protocol/base64.hpp"

namespace kraft::metadata {
namespace {

using records::MetadataRecords;
using ZnodeAct = ZnodeChange::What;
using ZnodeKind = Znode::Kind;

constexpr const char* kProducerIdsPath = "latest_producer_id_block";
constexpr const char* kNextProducerId = "next";
constexpr std::string_view kTopicConfigPath = "config/topics/";
constexpr std::string_view kBrokerConfigPath = "config/brokers/";
constexpr std::string_view kAclPath = "kafka-acl/";
constexpr std::string_view kTokenPath = "delegation_token/tokens/";

records::Array<NodeId> id_list(const Replicas& replicas) { return {replicas.begin(), replicas.end()}; }

ZnodeChange create(ZnodeKind kind, const std::string& name, std::int32_t partition, ZnodeData data) {
  return {.what = ZnodeAct::kCreate, .znode = {kind, name, partition}, .data = std::move(data)};
}
ZnodeChange set_data(ZnodeKind kind, const std::string& name, std::int32_t partition, ZnodeData data) {
  return {.what = ZnodeAct::kSet, .znode = {kind, name, partition}, .data = std::move(data)};
}
ZnodeChange remove(ZnodeKind kind, const std::string& name, std::int32_t partition = 0) {
  return {.what = ZnodeAct::kDelete, .znode = {kind, name, partition}};
}

PartitionZnode state_of(const Partition& partition, Epoch controller_epoch) {
  return {.leader = partition.leader,
          .leader_epoch = partition.leader_epoch,
          .controller_epoch = controller_epoch.value(),
          .isr = partition.isr};
}

TopicZnode znode_of(TopicId id, const Topic& topic) {
  TopicZnode znode{.id = id, .partitions = {}};
  for (const auto& [number, partition] : topic.partitions) {
    ENSURE_EQ(number.value(), std::ssize(znode.partitions), "partitions are numbered without gaps");
    znode.partitions.push_back(partition.replicas);
  }
  return znode;
}

// ---- edits of topics ----

void create_partition(ZnodeEdit& edit, const std::string& topic, PartitionId id, const Partition& partition,
                      Epoch controller_epoch) {
  edit.push_back(create(ZnodeKind::kPartition, topic, id.value(), EmptyZnode{}));
  edit.push_back(create(ZnodeKind::kPartitionState, topic, id.value(), state_of(partition, controller_epoch)));
}

ZnodeEdit create_topic(TopicId id, const Topic& topic, Epoch controller_epoch) {
  ZnodeEdit edit{create(ZnodeKind::kTopic, topic.name, 0, znode_of(id, topic)),
                 create(ZnodeKind::kSetting, topic_config(topic.name), 0, SettingZnode{}),
                 create(ZnodeKind::kPartitions, topic.name, 0, EmptyZnode{})};
  for (const auto& [number, partition] : topic.partitions) {
    create_partition(edit, topic.name, number, partition, controller_epoch);
  }
  return edit;
}

ZnodeEdit delete_topic(const std::string& name, std::size_t partitions) {
  ZnodeEdit edit;
  for (std::size_t i = 0; i < partitions; ++i) {
    edit.push_back(remove(ZnodeKind::kPartitionState, name, static_cast<std::int32_t>(i)));
    edit.push_back(remove(ZnodeKind::kPartition, name, static_cast<std::int32_t>(i)));
  }
  edit.push_back(remove(ZnodeKind::kPartitions, name));
  edit.push_back(remove(ZnodeKind::kSetting, topic_config(name)));
  edit.push_back(remove(ZnodeKind::kTopic, name));
  return edit;
}

/// PartitionRegistration.equals: the epoch, which is the znode's version, counts, and that nobody has said in which log
/// directories the replicas lie, which ZooKeeper does not know.
bool is_same(const Partition& partition, const PartitionRead& there) {
  // What is not there counts as `records_of` has it.
  const PartitionZnode fresh{.leader = partition.replicas.front(), .leader_epoch = {}, .isr = partition.replicas};
  const PartitionZnode& state = there.exists ? there.state : fresh;
  return partition.leader == state.leader && partition.leader_epoch == state.leader_epoch &&
         partition.isr == state.isr && partition.partition_epoch.value() == (there.exists ? there.version : 0) &&
         !partition.directories;
}

/// PartitionRegistration.hasSameAssignment, of all.
bool has_same_assignments(const Topic& topic, const Topic& before) {
  return topic.partitions.size() == before.partitions.size() &&
         std::ranges::all_of(topic.partitions, [&](const auto& each) {
           const Partition& old = *before.partitions.find(each.key);
           return each.value.replicas == old.replicas && each.value.directories == old.directories;
         });
}

bool has_directories(const Topic& topic) {
  return std::ranges::any_of(topic.partitions, [](const auto& each) { return each.value.directories.has_value(); });
}

// ---- settings: "config/topics/orders" and what it holds ----

/// "literal|User:anna|*|3|2": how its pattern is meant, whom it is for, from where, what is done, what is said to that.
std::string text_of(const records::AccessControlEntryRecord& acl) {
  return std::to_string(acl.pattern_type) + "|" + std::to_string(acl.operation) + "|" +
         std::to_string(acl.permission_type) + "|" + acl.host + "|" + acl.principal;
}

std::vector<std::string> split(const std::string& text, char at, std::size_t parts) {
  std::vector<std::string> result;
  std::size_t from = 0;
  while (result.size() + 1 < parts) {
    const std::size_t next = text.find(at, from);
    if (next == std::string::npos) break;
    result.push_back(text.substr(from, next - from));
    from = next + 1;
  }
  result.push_back(text.substr(from));
  return result;
}

std::int8_t small(const std::string& digits) { return static_cast<std::int8_t>(std::stoi(digits)); }

// ---- quotas and credentials: "config/users/anna", "config/users/anna/clients/app" (ZkConfigMigrationClient) ----

struct EntityPath {
  std::string_view type;
  std::string_view path;
};
constexpr EntityPath kEntityPaths[] = {
    {"user", "config/users/"}, {"client-id", "config/clients/"}, {"ip", "config/ips/"}};
constexpr std::string_view kClientsOfUser = "/clients/";

std::string path_of(const QuotaEntity& entity) {
  std::string path;
  for (const auto& [type, root] : kEntityPaths) {
    const auto part = entity.find(std::string(type));
    if (part == entity.end()) continue;
    path += path.empty() ? root : kClientsOfUser;
    path += entity_path(part->second);
  }
  return path;
}

/// Empty: the path is not one of an entity with quotas.
QuotaEntity entity_at(std::string_view path) {
  for (const auto& [type, root] : kEntityPaths) {
    if (!path.starts_with(root)) continue;
    path.remove_prefix(root.size());
    const std::size_t clients = path.find(kClientsOfUser);
    QuotaEntity entity{{std::string(type), entity_name(path.substr(0, clients))}};
    if (clients != std::string_view::npos) {
      entity["client-id"] = entity_name(path.substr(clients + kClientsOfUser.size()));
    }
    return entity;
  }
  return {};
}

constexpr std::array<std::string_view, 2> kMechanisms{"SCRAM-SHA-256", "SCRAM-SHA-512"};  // 1 and 2

/// ScramCredentialUtils.credentialToString.
std::string text_of(const records::UserScramCredentialRecord& credential) {
  return "salt=" + protocol::to_base64(credential.salt) + ",stored_key=" + protocol::to_base64(credential.stored_key) +
         ",server_key=" + protocol::to_base64(credential.server_key) +
         ",iterations=" + std::to_string(credential.iterations);
}

records::UserScramCredentialRecord credential_of(std::string user, std::int8_t mechanism, const std::string& text) {
  records::UserScramCredentialRecord credential{.name = std::move(user), .mechanism = mechanism};
  for (const std::string& part : split(text, ',', 4)) {
    const std::string value = part.substr(part.find('=') + 1);
    const auto bytes = [&] { return protocol::from_base64(value).value_or(protocol::Bytes()); };
    if (part.starts_with("salt=")) credential.salt = bytes();
    if (part.starts_with("stored_key=")) credential.stored_key = bytes();
    if (part.starts_with("server_key=")) credential.server_key = bytes();
    if (part.starts_with("iterations=")) credential.iterations = std::stoi(value);
  }
  return credential;
}

/// The shortest digits that mean just this number.
std::string text_of(records::Float64 number) {
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
}

/// What stands at `key` of an entity: a credential, or else a quota.
records::MetadataRecord record_of(const QuotaEntity& entity, const std::string& key, const std::string& value) {
  const auto mechanism = std::ranges::find(kMechanisms, key);
  if (mechanism != kMechanisms.end()) {
    return credential_of(entity.at("user").value_or(""), static_cast<std::int8_t>(mechanism - kMechanisms.begin() + 1),
                         value);
  }
  records::ClientQuotaRecord quota{.key = key};
  for (const auto& [type, name] : entity) quota.entity.push_back({.entity_type = type, .entity_name = name});
  quota.value = std::strtod(value.c_str(), nullptr);
  return quota;
}

// ---- delegation tokens (DelegationTokenManagerZk) ----

SettingZnode znode_of(const records::DelegationTokenRecord& token) {
  std::string renewers;
  for (const std::string& renewer : token.renewers) renewers += (renewers.empty() ? "" : ",") + entity_path(renewer);
  return {{{"owner", token.owner},
           {"tokenRequester", token.requester},
           {"renewers", renewers},
           {"issueTimestamp", std::to_string(token.issue_timestamp)},
           {"maxTimestamp", std::to_string(token.max_timestamp)},
           {"expiryTimestamp", std::to_string(token.expiration_timestamp)}}};
}

records::DelegationTokenRecord token_of(const std::string& id, const SettingZnode& znode) {
  const std::string& owner = znode.values.at("owner");
  const auto requester = znode.values.find("tokenRequester");  // not in those of before Kafka 3.3 (KIP-373)
  records::DelegationTokenRecord token{.owner = owner,
                                       .requester = requester == znode.values.end() ? owner : requester->second,
                                       .issue_timestamp = std::stoll(znode.values.at("issueTimestamp")),
                                       .max_timestamp = std::stoll(znode.values.at("maxTimestamp")),
                                       .expiration_timestamp = std::stoll(znode.values.at("expiryTimestamp")),
                                       .token_id = id};
  const std::string& renewers = znode.values.at("renewers");
  if (renewers.empty()) return token;
  for (const std::string& renewer : split(renewers, ',', std::string::npos)) {
    token.renewers.push_back(entity_name(renewer).value_or(""));
  }
  return token;
}

}  // namespace

std::string topic_config(const std::string& topic) { return std::string(kTopicConfigPath) + topic; }

// ---- from ZooKeeper ----

MetadataRecords records_of(const TopicRead& read, const SettingZnode& config) {
  MetadataRecords result{records::TopicRecord{.name = read.name, .topic_id = read.topic.id}};
  for (const auto& [name, value] : config.values) {
    result.push_back(records::ConfigRecord{.resource_type = static_cast<std::int8_t>(ResourceType::kTopic),
                                           .resource_name = read.name,
                                           .name = name,
                                           .value = value});
  }
  for (std::size_t i = 0; i < read.topic.partitions.size(); ++i) {
    const Replicas& replicas = read.topic.partitions[i];
    const PartitionRead& found = read.partitions[i];
    result.push_back(records::PartitionRecord{
        .partition_id = PartitionId(static_cast<std::int32_t>(i)),
        .topic_id = read.topic.id,
        .replicas = id_list(replicas),
        .isr = id_list(found.exists ? found.state.isr : replicas),
        .leader = found.exists ? found.state.leader : replicas.front(),
        .leader_epoch = found.exists ? found.state.leader_epoch : LeaderEpoch(0),
        .partition_epoch = PartitionEpoch(found.exists ? found.version : 0)});
  }
  return result;
}

MetadataRecords records_of(const std::string& name, const SettingZnode& setting, Rng& ids) {
  MetadataRecords result;
  if (name.starts_with(kTokenPath)) return {token_of(name.substr(kTokenPath.size()), setting)};
  const QuotaEntity entity = entity_at(name);
  for (const auto& [key, value] : setting.values) {
    if (!entity.empty()) result.push_back(record_of(entity, key, value));
    if (name.starts_with(kBrokerConfigPath)) {
      const std::string broker = name.substr(kBrokerConfigPath.size());
      result.push_back(records::ConfigRecord{.resource_type = static_cast<std::int8_t>(ResourceType::kBroker),
                                             .resource_name = broker == "<default>" ? "" : broker,
                                             .name = key,
                                             .value = value});
    } else if (name == kProducerIdsPath) {
      result.push_back(records::ProducerIdsRecord{
          .broker_id = NodeId(-1), .broker_epoch = BrokerEpoch(-1), .next_producer_id = std::stoll(value)});
    } else if (name.starts_with(kAclPath)) {
      const std::vector<std::string> resource = split(name.substr(kAclPath.size()), '/', 2);
      const std::vector<std::string> entry = split(key, '|', 5);
      result.push_back(records::AccessControlEntryRecord{
          .id = new_id(ids, [](const Uuid&) { return false; }),
          .resource_type = small(resource.at(0)),
          .resource_name = resource.at(1),
          .pattern_type = small(entry.at(0)),
          .principal = entry.at(4),
          .host = entry.at(3),
          .operation = small(entry.at(1)),
          .permission_type = small(entry.at(2))});
    }
  }
  return result;
}

// ---- to ZooKeeper ----

std::map<std::string, SettingZnode> settings_in_zookeeper(const Settings& settings) {
  std::map<std::string, SettingZnode> result;
  for (const auto& [resource, values] : settings.configs) {
    std::string name;
    if (resource.type == ResourceType::kTopic) name = topic_config(resource.name);
    if (resource.type == ResourceType::kBroker) {
      name = std::string(kBrokerConfigPath) + (resource.name.empty() ? "<default>" : resource.name);
    }
    if (name.empty()) continue;  // ZooKeeper knows no others
    for (const auto& [key, value] : values) result[name].values[key] = value;
  }
  for (const auto& [entity, quotas] : settings.quotas) {
    SettingZnode& znode = result[path_of(entity)];
    for (const auto& [key, value] : quotas) znode.values[key] = text_of(value);
  }
  for (const auto& [key, credential] : settings.credentials) {
    const std::string_view mechanism = kMechanisms.at(static_cast<std::size_t>(credential.mechanism - 1));
    result[path_of({{"user", credential.name}})].values[std::string(mechanism)] = text_of(credential);
  }
  for (const auto& [id, token] : settings.tokens) result[std::string(kTokenPath) + id] = znode_of(token);
  for (const auto& [id, acl] : settings.acls) {
    result[std::string(kAclPath) + std::to_string(acl.resource_type) + "/" + acl.resource_name].values[text_of(acl)];
  }
  if (settings.next_producer_id > 0) {
    result[kProducerIdsPath].values[kNextProducerId] = std::to_string(settings.next_producer_id);
  }
  return result;
}

std::vector<ZnodeEdit> sync_topics(const Image& image, const std::vector<TopicRead>& there, Epoch controller_epoch) {
  std::vector<ZnodeEdit> created;
  std::vector<ZnodeEdit> deleted;
  std::vector<ZnodeEdit> changed;
  std::set<TopicId> known;
  for (const TopicRead& read : there) {
    const Topic* topic = image.topics.find(read.topic.id);
    if (topic == nullptr) {
      deleted.push_back(delete_topic(read.name, read.topic.partitions.size()));
      continue;
    }
    known.insert(read.topic.id);
    if (znode_of(read.topic.id, *topic) != read.topic || has_directories(*topic)) {
      changed.push_back({set_data(ZnodeKind::kTopic, read.name, 0, znode_of(read.topic.id, *topic))});
    }
    // What is missing is not created (KRaftMigrationZkWriter.handleTopicsSnapshot calls updateTopicPartitions): of a
    // topic that a controller had begun to create, ZooKeeper refuses the states.
    ZnodeEdit states;
    for (const auto& [id, partition] : topic->partitions) {
      const auto i = static_cast<std::size_t>(id.value());
      if (i < read.partitions.size() && is_same(partition, read.partitions[i])) continue;
      states.push_back(
          set_data(ZnodeKind::kPartitionState, read.name, id.value(), state_of(partition, controller_epoch)));
    }
    if (!states.empty()) changed.push_back(std::move(states));
  }
  for (const auto& [id, topic] : image.topics) {
    if (!known.contains(id)) created.push_back(create_topic(id, topic, controller_epoch));
  }
  // Who was deleted and created anew has its name twice.
  std::vector<ZnodeEdit> all = std::move(deleted);
  std::ranges::move(created, std::back_inserter(all));
  std::ranges::move(changed, std::back_inserter(all));
  return all;
}

std::vector<ZnodeEdit> sync_settings(const Image& image, const std::map<std::string, SettingZnode>& there) {
  std::vector<ZnodeEdit> all;
  std::map<std::string, SettingZnode> wanted = settings_in_zookeeper(image.settings);
  for (const auto& [name, setting] : there) {
    const auto found = wanted.find(name);
    if (found != wanted.end()) {
      if (found->second != setting) all.push_back({set_data(ZnodeKind::kSetting, name, 0, found->second)});
      wanted.erase(found);
    } else if (name.starts_with(kTopicConfigPath)) {  // its znode comes and goes with its topic
      const bool lives = image.topic(name.substr(kTopicConfigPath.size())) != nullptr;
      if (lives && !setting.values.empty()) all.push_back({set_data(ZnodeKind::kSetting, name, 0, SettingZnode{})});
    } else {
      all.push_back({remove(ZnodeKind::kSetting, name)});
    }
  }
  for (auto& [name, setting] : wanted) {
    const bool exists = name.starts_with(kTopicConfigPath);
    all.push_back({exists ? set_data(ZnodeKind::kSetting, name, 0, std::move(setting))
                          : create(ZnodeKind::kSetting, name, 0, std::move(setting))});
  }
  return all;
}

void Touched::add(const records::RecordBatch& batch) {
  const auto* committed = get_if<MetadataRecords>(&batch.records);
  if (committed == nullptr) return;
  for (const records::MetadataRecord& record : *committed) {
    visit(
        [&](const auto& one) {
          using Record = std::remove_cvref_t<decltype(one)>;
          if constexpr (requires { one.topic_id; one.partition_id; }) {
            partitions.insert({one.topic_id, one.partition_id});
            if constexpr (std::is_same_v<Record, records::PartitionRecord>) topics.insert(one.topic_id);
            if constexpr (std::is_same_v<Record, records::PartitionChangeRecord>) {
              if (one.replicas || one.directories) topics.insert(one.topic_id);
            }
          } else if constexpr (requires { one.topic_id; }) {
            topics.insert(one.topic_id);
          } else if constexpr (std::is_same_v<Record, records::RegisterBrokerRecord> ||
                               std::is_same_v<Record, records::UnregisterBrokerRecord> ||
                               std::is_same_v<Record, records::BrokerRegistrationChangeRecord>) {
            brokers.insert(one.broker_id);
          } else if constexpr (std::is_same_v<Record, records::RegisterControllerRecord>) {
            controllers = true;
          } else if constexpr (std::is_same_v<Record, records::ConfigRecord> ||
                               std::is_same_v<Record, records::ProducerIdsRecord> ||
                               std::is_same_v<Record, records::ClientQuotaRecord> ||
                               std::is_same_v<Record, records::UserScramCredentialRecord> ||
                               std::is_same_v<Record, records::RemoveUserScramCredentialRecord> ||
                               std::is_same_v<Record, records::DelegationTokenRecord> ||
                               std::is_same_v<Record, records::RemoveDelegationTokenRecord> ||
                               std::is_same_v<Record, records::AccessControlEntryRecord> ||
                               std::is_same_v<Record, records::RemoveAccessControlEntryRecord>) {
            settings = true;
          }
        },
        record);
  }
}

std::vector<ZnodeEdit> edits(const Image& before, const Image& after, const Touched& touched, Epoch controller_epoch) {
  std::vector<ZnodeEdit> all;
  for (const TopicId& id : touched.topics) {
    const Topic* const old = before.topics.find(id);
    if (old != nullptr && !after.topics.contains(id)) all.push_back(delete_topic(old->name, old->partitions.size()));
  }
  for (const TopicId& id : touched.topics) {
    const Topic* const old = before.topics.find(id);
    const Topic* const topic = after.topics.find(id);
    if (topic == nullptr) continue;
    if (old == nullptr) {
      all.push_back(create_topic(id, *topic, controller_epoch));
    } else if (!has_same_assignments(*topic, *old)) {
      all.push_back({set_data(ZnodeKind::kTopic, topic->name, 0, znode_of(id, *topic))});
    }
  }
  std::map<TopicId, std::pair<ZnodeEdit, ZnodeEdit>> partitions;  // new ones, and other states
  for (const TopicPartition& id : touched.partitions) {
    const Partition* const partition = after.partition(id);
    if (partition == nullptr || !before.topics.contains(id.topic_id)) continue;
    const std::string& topic = after.topics.find(id.topic_id)->name;
    auto& [fresh, states] = partitions[id.topic_id];
    if (before.partition(id) == nullptr) {
      create_partition(fresh, topic, id.partition_id, *partition, controller_epoch);
    } else {
      states.push_back(
          set_data(ZnodeKind::kPartitionState, topic, id.partition_id.value(), state_of(*partition, controller_epoch)));
    }
  }
  for (auto& [id, edits_of_topic] : partitions) {
    if (!edits_of_topic.first.empty()) all.push_back(std::move(edits_of_topic.first));
    if (!edits_of_topic.second.empty()) all.push_back(std::move(edits_of_topic.second));
  }
  if (!touched.settings) return all;
  std::ranges::move(sync_settings(after, settings_in_zookeeper(before.settings)), std::back_inserter(all));
  return all;
}

}  // namespace kraft::metadata
