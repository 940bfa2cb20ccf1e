// Decisions about configurations of topics, brokers, groups and metrics subscriptions (Kafka's
// ConfigurationControlManager, ControllerConfigurationValidator). Pure: the image comes in const, records go out.
#pragma once

#include <cstdint>
#include <string>

#include "core/metadata/image.hpp"
#include "core/metadata/request.hpp"

namespace kraft::metadata {

/// What becomes of a key (AlterConfigOp.OpType); the last two are for lists.
enum class ConfigOp : std::int8_t { kSet, kDelete, kAppend, kSubtract };

using ConfigChanges = IncrementalAlterConfigsRequest::AlterConfigsResource;
/// One change, as it is asked for. `value` does not count for kDelete.
[[nodiscard]] ConfigChanges change_of(const ConfigResource& resource, std::string name, std::string value,
                                      ConfigOp op = ConfigOp::kSet);

/// Each resource changes as a whole or not at all; one that is named twice does not.
[[nodiscard]] Decision<IncrementalAlterConfigsResponse> decide(const Image& image,
                                                               const IncrementalAlterConfigsRequest& request);

/// Configures a topic that is being created; the values are valid.
void append_new_configs(const Image& image, const NewTopic& topic, records::MetadataRecords& records);

/// Whether a topic's configuration may have this value. `name` may be unknown.
[[nodiscard]] bool is_valid_topic_config(const std::string& name, const std::string& value);

}  // namespace kraft::metadata
