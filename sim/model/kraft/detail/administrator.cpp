// There are few names for each kind of thing, so that calls often meet.
#include "sim/model/kraft/detail/administrator.hpp"

#include <fmt/format.h>

#include <array>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/metadata/admin_control.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"

namespace kraftsim::kraft_host {
namespace {

using namespace kraft::metadata;
using kraft::NodeId;
using kraft::PartitionId;
using kraft::Rng;
using kraft::node::Body;
using Brokers = kraft::protocol::Array<NodeId>;

template <class Item, std::size_t kCount> Item one_of(const std::array<Item, kCount>& items, Rng& rng) {
  return items[static_cast<std::size_t>(rng.below(kCount))];
}
/// None of an empty map.
template <class Map> auto one_of(const Map& map, Rng& rng) -> const typename Map::Entry* {
  if (map.empty()) return nullptr;
  return &*std::next(map.begin(), static_cast<std::ptrdiff_t>(rng.below(map.size())));
}

std::string a_user(Rng& rng) { return one_of(std::array<std::string, 3>{"alice", "bob", "carol"}, rng); }
std::string a_principal(Rng& rng) { return "User:" + a_user(rng); }

class Administrator {
 public:
  Administrator(const Image& image, Rng& rng) : image_(image), rng_(rng) {
    for (const auto& [name, id] : image.topics_by_name) {
      (name.starts_with('w') ? topics_ : initial_topics_).push_back(name);  // scenario::ClientLoad names them so
    }
  }

  Body draw() {
    if (!topics_.empty() && rng_.chance(1, 2)) return about_a_topic();
    switch (rng_.below(8)) {
      case 0: return IncrementalAlterConfigsRequest{{configure_something()}};
      case 1: return limit();
      case 2: return CreateAclsRequest{{rule()}};
      case 3: {
        AclFilter of_somebody = any_acl();
        of_somebody.principal_filter = a_principal(rng_);
        return DeleteAclsRequest{{std::move(of_somebody)}};
      }
      case 4: return credential();
      case 5: return token();
      case 6: return AllocateProducerIdsRequest{};  // the broker that is asked puts its name to it
      default: return feature();
    }
  }

  /// Sets a value that has no effect on the simulation, and that differs from the previous one.
  Body change_config() {
    const std::string value = std::to_string(1'000'000 + rng_.below(1'000'000'000));
    if (initial_topics_.empty()) {
      return IncrementalAlterConfigsRequest{{change_of({ResourceType::kBroker, ""}, "log.retention.ms", value)}};
    }
    const std::string& topic = initial_topics_[static_cast<std::size_t>(rng_.below(initial_topics_.size()))];
    return IncrementalAlterConfigsRequest{{change_of({ResourceType::kTopic, topic}, "retention.ms", value)}};
  }

  /// One that does not exist yet.
  Body add_acl() {
    CreateAclsRequest::AclCreation acl = rule();
    acl.principal = "User:" + std::to_string(rng_.next());
    return CreateAclsRequest{{std::move(acl)}};
  }

 private:
  Body about_a_topic() {
    const std::string& name = topics_[static_cast<std::size_t>(rng_.below(topics_.size()))];
    const Topic& topic = *image_.topic(name);
    const auto* partition = one_of(topic.partitions, rng_);
    if (partition == nullptr) return AllocateProducerIdsRequest{};  // it is being created
    switch (rng_.below(5)) {
      case 0: return IncrementalAlterConfigsRequest{{configure(name)}};
      case 1: {
        const auto count = static_cast<std::int32_t>(topic.partitions.size()) + 1;
        return CreatePartitionsRequest{.topics = {{.name = name, .count = count}}};
      }
      case 2: return elect(name, partition->key);
      case 3: return move(name, partition->key, {});
      default: return move(name, partition->key, some_brokers());
    }
  }

  ElectLeadersRequest elect(const std::string& topic, PartitionId partition) {
    const ElectionType type = rng_.chance(1, 4) ? ElectionType::kUnclean : ElectionType::kPreferred;
    ElectLeadersRequest request{.election_type = static_cast<std::int8_t>(type)};
    request.topic_partitions.emplace().push_back({.topic = topic, .partitions = {partition}});
    return request;
  }

  /// Nobody: back to where it was.
  static AlterPartitionReassignmentsRequest move(const std::string& topic, PartitionId partition, Brokers&& to) {
    AlterPartitionReassignmentsRequest request{.topics = {{.name = topic, .partitions = {{partition}}}}};
    if (!to.empty()) request.topics.front().partitions.front().replicas = std::move(to);
    return request;
  }

  ConfigChanges configure(const std::string& topic) {
    using Pair = std::pair<std::string, std::string>;
    const auto [name, value] = one_of(std::array<Pair, 6>{{{keys::kMinInsyncReplicas.name, "1"},
                                                           {keys::kMinInsyncReplicas.name, "2"},
                                                           {keys::kUncleanLeaderElectionEnable.name, "true"},
                                                           {keys::kUncleanLeaderElectionEnable.name, "false"},
                                                           {"retention.ms", "60000"},
                                                           {"retention.ms", "-1"}}},
                                      rng_);
    const ConfigOp op = rng_.chance(1, 4) ? ConfigOp::kDelete : ConfigOp::kSet;
    return change_of({ResourceType::kTopic, topic}, name, value, op);
  }

  ConfigChanges configure_something() {
    const auto* broker = one_of(image_.brokers, rng_);
    const std::string value = std::to_string(1 + rng_.below(4));
    if (broker != nullptr && rng_.chance(1, 2)) {
      return change_of({ResourceType::kBroker, line(broker->key)}, "log.cleaner.threads", value);
    }
    return change_of({ResourceType::kGroup, "g" + value}, "consumer.session.timeout.ms", value + "0000");
  }

  Brokers some_brokers() {
    std::vector<NodeId> ids;
    for (const auto& [id, broker] : image_.brokers) ids.push_back(id);
    if (rng_.chance(1, 8)) ids.emplace_back(999);  // a slip of the pen
    rng_.shuffle(ids);
    if (!ids.empty()) ids.resize(1 + static_cast<std::size_t>(rng_.below(std::min<std::size_t>(ids.size(), 3))));
    return {ids.begin(), ids.end()};
  }

  AlterClientQuotasRequest limit() {
    const bool removes = rng_.chance(1, 3);
    const auto rate = static_cast<kraft::records::Float64>(1000 * rng_.below(4));
    return {{{.entity = {{"user", a_user(rng_)}},
              .ops = {{.key = "producer_byte_rate", .value = removes ? 0 : rate, .remove = removes}}}}};
  }

  CreateAclsRequest::AclCreation rule() {
    return {.resource_type = static_cast<std::int8_t>(AclResource::kTopic),
            .resource_name = one_of(std::array<std::string, 2>{"*", "w"}, rng_),
            .resource_pattern_type = static_cast<std::int8_t>(AclPattern::kPrefixed),
            .principal = a_principal(rng_),
            .host = "*",
            .operation = static_cast<std::int8_t>(rng_.chance(1, 2) ? AclOperation::kRead : AclOperation::kWrite),
            .permission_type = static_cast<std::int8_t>(AclPermission::kAllow)};
  }

  AlterUserScramCredentialsRequest credential() {
    const auto* known = one_of(image_.settings.credentials, rng_);
    if (known != nullptr && rng_.chance(1, 3)) {
      return {.deletions = {{.name = known->key.first, .mechanism = known->key.second}}};
    }
    return {.upsertions = {{.name = a_user(rng_), .mechanism = 1, .iterations = 4096}}};
  }

  /// Whoever asks may renew it, whoever it is for.
  Body token() {
    const auto* known = one_of(image_.settings.tokens, rng_);
    if (known == nullptr || rng_.chance(1, 2)) {
      return CreateDelegationTokenRequest{.owner_principal_type = "User",
                                          .owner_principal_name = a_user(rng_),
                                          .renewers = {{"User", "ANONYMOUS"}},
                                          .max_lifetime_ms = 5000};
    }
    if (rng_.chance(1, 2)) return ExpireDelegationTokenRequest{hmac_of(known->key), -1};
    return RenewDelegationTokenRequest{hmac_of(known->key), -1};
  }

  UpdateFeaturesRequest feature() {
    const std::string name = one_of(std::array<std::string, 2>{"share.version", "streams.version"}, rng_);
    const bool is_on = image_.features.contains(name);
    const UpgradeType type = is_on ? UpgradeType::kSafeDowngrade : UpgradeType::kUpgrade;
    return {.feature_updates = {{.feature = name,
                                 .max_version_level = static_cast<std::int16_t>(is_on ? 0 : 1),
                                 .upgrade_type = static_cast<std::int8_t>(type)}}};
  }

  const Image& image_;
  Rng& rng_;
  std::vector<std::string> topics_;
  std::vector<std::string> initial_topics_;
};

IncrementalAlterConfigsRequest throttle_all(const Image& image, std::int32_t bytes) {
  const std::string name = "leader.replication.throttled.replicas";
  std::string replicas;
  for (std::int32_t i = 0; std::ssize(replicas) < bytes; ++i) {
    replicas += fmt::format("{}{}:{}", i == 0 ? "" : ",", i / 3, cluster::broker_id(1 + i % 3).value());
  }
  IncrementalAlterConfigsRequest request;
  for (const auto& [topic, id] : image.topics_by_name) {
    request.resources.push_back(change_of({ResourceType::kTopic, topic}, name, replicas));
  }
  return request;
}

}  // namespace

Body draw_call(const Image& image, const cluster::AdministrationLoad& load, Rng& rng) {
  if (load.throttle_bytes > 0) return throttle_all(image, load.throttle_bytes);
  switch (load.requests) {
    case cluster::AdministrationLoad::Requests::kConfigs: return Administrator(image, rng).change_config();
    case cluster::AdministrationLoad::Requests::kAcls: return Administrator(image, rng).add_acl();
    case cluster::AdministrationLoad::Requests::kFuzz: return kraft::differential::request_for_cluster(image, rng);
    case cluster::AdministrationLoad::Requests::kLimits: return kraft::differential::request_at_limits(image, rng);
    case cluster::AdministrationLoad::Requests::kSchema:  // no controller runs that could generate one
    case cluster::AdministrationLoad::Requests::kAll: break;
  }
  return Administrator(image, rng).draw();
}

}  // namespace kraftsim::kraft_host
