// One overload for each API that has a rule. A response with a top-level error is never passed to them.
#include "sim/observe/check/detail/controller/responses.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/metadata/config_control.hpp"
#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {
namespace response_rules {
namespace {

namespace api = kraft::metadata;
using api::Image;
using kraft::Error;
using IsrChange = api::AlterPartitionRequest::TopicData::PartitionData;

/// Calls `check` for the result of each partition that has no error, until it reports something.
Broken for_altered(const api::AlterPartitionRequest& request, const api::AlterPartitionResponse& response,
                   const auto& check) {
  // A broker that returns can change partitions of every topic in one request.
  std::vector<std::pair<kraft::TopicId, std::size_t>> positions;  // in the response
  positions.reserve(response.topics.size());
  for (const auto& results : response.topics) positions.emplace_back(results.topic_id, positions.size());
  std::sort(positions.begin(), positions.end());
  for (const auto& topic : request.topics) {
    auto found = std::lower_bound(positions.begin(), positions.end(), std::pair(topic.topic_id, std::size_t{0}));
    for (; found != positions.end() && found->first == topic.topic_id; ++found) {
      for (const auto& result : response.topics[static_cast<kraft::protocol::ArraySize>(found->second)].partitions) {
        const auto change = std::ranges::find(topic.partitions, result.partition_index, &IsrChange::partition_index);
        if (result.error_code != Error::kNone || change == topic.partitions.end()) continue;
        if (Broken broken = check(api::TopicPartition{topic.topic_id, result.partition_index}, *change, result)) {
          return broken;
        }
      }
    }
  }
  return {};
}

// ---- requests that must be rejected ----

Broken accepted(const auto& /*request*/, const auto& /*response*/, const Image& /*before*/) { return {}; }

Broken accepted(const api::BrokerHeartbeatRequest& request, const api::BrokerHeartbeatResponse& response,
                const Image& before) {
  if (!before.brokers.find(request.broker_id)->fenced || response.is_fenced) return {};
  if (request.want_fence || request.want_shut_down) return failure("it unfenced a broker that did not request it");
  if (request.current_metadata_offset.value() >= request.broker_epoch.value()) return {};
  return failure("it unfenced a broker that has not applied its own registration");
}

Broken accepted(const api::BrokerRegistrationRequest& request, const api::BrokerRegistrationResponse& /*response*/,
                const Image& before) {
  const std::int16_t level = api::finalized_metadata_version(before);
  const auto supports_it = [&](const auto& feature) {
    return feature.name == api::kMetadataVersionFeature && feature.min_supported_version <= level &&
           level <= feature.max_supported_version;
  };
  if (request.features.empty() || std::ranges::any_of(request.features, supports_it)) return {};
  return failure("the broker does not support metadata.version ", level);
}

Broken accepted(const api::UpdateFeaturesRequest& request, const api::UpdateFeaturesResponse& /*response*/,
                const Image& before) {
  for (const auto& update : request.feature_updates) {
    if (update.feature != api::kMetadataVersionFeature) continue;
    for (const auto& [id, broker] : before.brokers) {
      if (!broker.supported || broker.supported->metadata_version.contains(update.max_version_level)) continue;
      return failure("broker ", id, " does not support that metadata.version");
    }
  }
  return {};
}

Broken accepted(const api::AlterPartitionRequest& request, const api::AlterPartitionResponse& response,
                const Image& before) {
  return for_altered(request, response, [&](const auto& id, const IsrChange& change, const auto& /*result*/) -> Broken {
    const api::Partition* partition = before.partition(id);
    if (partition == nullptr) return failure("the partition ", id, " does not exist");
    if (partition->leader != request.broker_id || partition->leader_epoch != change.leader_epoch ||
        partition->partition_epoch != change.partition_epoch) {
      return failure("the partition ", id, " has ", *partition);
    }
    for (const auto& [broker, epoch] : change.new_isr_with_epochs) {
      const bool is_eligible = before.is_active(broker) && api::contains(partition->replicas, broker) &&
                               (epoch == kraft::BrokerEpoch(-1) || epoch == before.brokers.find(broker)->epoch);
      if (!is_eligible) return failure("broker ", broker, " is not eligible for the ISR of ", id);
    }
    return {};
  });
}

// ---- responses that must agree with the records ----

Broken differs(const auto& /*request*/, const auto& /*response*/, const Image& /*before*/, const Image& /*after*/) {
  return {};
}

Broken differs(const api::BrokerRegistrationRequest& request, const api::BrokerRegistrationResponse& response,
               const Image& /*before*/, const Image& after) {
  const api::Broker* broker = after.brokers.find(request.broker_id);
  if (broker == nullptr || broker->incarnation_id != request.incarnation_id) {
    return failure("that incarnation is not registered");
  }
  return broker->epoch == response.broker_epoch ? Broken() : failure("the registration has the epoch ", broker->epoch);
}

Broken differs(const api::BrokerHeartbeatRequest& request, const api::BrokerHeartbeatResponse& response,
               const Image& /*before*/, const Image& after) {
  const api::Broker* broker = after.brokers.find(request.broker_id);
  if (broker == nullptr) return failure("the broker is not registered");
  if (broker->fenced != response.is_fenced) return failure("the broker is ", broker->fenced ? "fenced" : "not fenced");
  if ((request.want_fence || request.want_shut_down) && broker->active()) return failure("the broker is still active");
  if (response.should_shut_down && !broker->fenced) return failure("the broker is not fenced");
  const auto is_offline = [&](const auto& directory) { return api::contains(request.offline_log_dirs, directory); };
  if (std::ranges::any_of(broker->log_dirs, is_offline) && !std::ranges::all_of(broker->log_dirs, is_offline)) {
    return failure("the failed log directory is still registered");
  }
  return {};
}

Broken differs(const api::AlterPartitionRequest& request, const api::AlterPartitionResponse& response,
               const Image& /*before*/, const Image& after) {
  return for_altered(request, response, [&](const auto& id, const IsrChange& /*change*/, const auto& result) -> Broken {
    const api::Partition* partition = after.partition(id);
    if (partition == nullptr) return failure("the partition ", id, " does not exist");
    const bool agrees = partition->leader == result.leader_id && partition->leader_epoch == result.leader_epoch &&
                        partition->partition_epoch == result.partition_epoch &&
                        std::ranges::equal(partition->isr, result.isr);
    return agrees ? Broken() : failure("the partition ", id, " has ", *partition);
  });
}

Broken differs(const api::AllocateProducerIdsRequest& /*request*/, const api::AllocateProducerIdsResponse& response,
               const Image& before, const Image& after) {
  const std::int64_t first = before.settings.next_producer_id;
  const std::int64_t end = after.settings.next_producer_id;
  if (response.producer_id_start == first && response.producer_id_len == end - first && end > first) return {};
  return failure("the log reserves the producer IDs from ", first, " up to ", end);
}

Broken differs(const api::CreateTopicsRequest& request, const api::CreateTopicsResponse& response, const Image& before,
               const Image& after) {
  for (const auto& result : response.topics) {
    if (result.error_code != Error::kNone) continue;
    const api::Topic* topic = after.topic(result.name);
    if (before.topic(result.name) != nullptr) return failure("the topic ", result.name, " existed before");
    if (request.validate_only ? topic != nullptr : topic == nullptr || topic != after.topics.find(result.topic_id)) {
      return failure("the topic ", result.name, request.validate_only ? " was created" : " does not have that ID");
    }
  }
  return {};
}

Broken differs(const api::DeleteTopicsRequest& /*request*/, const api::DeleteTopicsResponse& response,
               const Image& /*before*/, const Image& after) {
  for (const auto& result : response.responses) {
    if (result.error_code == Error::kNone && after.topics.contains(result.topic_id)) {
      return failure("the topic ", result.topic_id, " still exists");
    }
  }
  return {};
}

Broken differs(const api::CreatePartitionsRequest& request, const api::CreatePartitionsResponse& response,
               const Image& before, const Image& after) {
  for (const auto& result : response.results) {
    const auto wanted =
        std::ranges::find_if(request.topics, [&](const auto& each) { return each.name == result.name; });
    if (result.error_code != Error::kNone || wanted == request.topics.end()) continue;
    const auto partitions = [&](const Image& image) {
      const api::Topic* topic = image.topic(result.name);
      return topic == nullptr ? 0 : std::ssize(topic->partitions);
    };
    if (partitions(after) != (request.validate_only ? partitions(before) : wanted->count)) {
      return failure("the topic ", result.name, " has ", partitions(after), " partitions");
    }
  }
  return {};
}

Broken differs(const api::IncrementalAlterConfigsRequest& request, const api::IncrementalAlterConfigsResponse& response,
               const Image& /*before*/, const Image& after) {
  const auto has_error = [](const auto& result) { return result.error_code != Error::kNone; };
  if (request.validate_only || std::ranges::any_of(response.responses, has_error)) return {};
  for (const auto& resource : request.resources) {
    const api::ConfigResource id{.type = api::ResourceType{resource.resource_type}, .name = resource.resource_name};
    for (const auto& change : resource.configs) {
      const auto has_same_key = [&](const auto& other) { return other.name == change.name; };
      if (std::ranges::count_if(resource.configs, has_same_key) > 1) continue;
      const std::string* value = after.settings.config(id, change.name);
      const api::ConfigOp operation{change.config_operation};
      const bool is_unset = operation == api::ConfigOp::kSet && (value == nullptr || *value != change.value);
      if (is_unset || (operation == api::ConfigOp::kDelete && value != nullptr)) {
        return failure(change.name, " of '", id.name, "' is ", value == nullptr ? "not set" : *value);
      }
    }
  }
  return {};
}

/// Calls `check` with the request and the response in their own types.
Broken for_pair(const kraft::node::Body& request, const kraft::node::Body& response, const auto& check) {
  return visit(
      [&]<class Message>(const Message& message) -> Broken {
        if constexpr (kraft::Request<Message>) {
          const auto* typed = get_if<typename Message::Response>(&response);
          if (typed == nullptr) return failure("the response belongs to another API");
          if constexpr (requires { typed->error_code; }) {
            if (typed->error_code != Error::kNone) return {};
          }
          return check(message, *typed);
        } else {
          return {};
        }
      },
      request);
}

}  // namespace
}  // namespace response_rules

Broken wrongly_accepted(const kraft::node::Body& request, const kraft::node::Body& response,
                        const kraft::metadata::Image& before) {
  return response_rules::for_pair(request, response, [&](const auto& message, const auto& result) -> Broken {
    if constexpr (requires { message.broker_epoch; }) {
      const kraft::metadata::Broker* broker = before.brokers.find(message.broker_id);
      if (broker == nullptr) return failure("the broker is not registered");
      if (broker->epoch != message.broker_epoch) return failure("the broker has the epoch ", broker->epoch);
    }
    return response_rules::accepted(message, result, before);
  });
}

Broken contradiction(const kraft::node::Body& request, const kraft::node::Body& response,
                     const kraft::metadata::Image& before, const kraft::metadata::Image& after) {
  return response_rules::for_pair(request, response, [&](const auto& message, const auto& result) {
    return response_rules::differs(message, result, before, after);
  });
}

}  // namespace kraftsim::check
