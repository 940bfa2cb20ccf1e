// Completes requests for Kafka's controller, and decodes its responses and records.
#include "sim/model/kafka_engine/controller_codec.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/rpc.hpp"
#include "core/metadata/feature_control.hpp"
#include "core/metadata/supported_levels.hpp"
#include "core/protocol/record.hpp"
#include "core/protocol/rpc.hpp"

namespace kraftsim::external {
namespace request_defaults {
namespace {

namespace protocol = kraft::protocol;

constexpr std::uint16_t kBrokerPort = 9092;
constexpr std::int32_t kApiTimeoutMs = 60'000;  // default.api.timeout.ms

/// Replaces a node's stated levels with all features of its release. A node that states none runs with every level
/// whose records it can read. Any other list is a generated one, and stays.
void complete(kraft::metadata::FeatureList& features) {
  namespace metadata = kraft::metadata;
  const auto levels = features.empty() ? std::optional(metadata::kAllLevels) : metadata::levels_in(features);
  if (levels) features = metadata::all_features(*levels);
}

void complete(protocol::ControllerRegistrationRequest& request, const std::string& /*cluster_id*/) {
  complete(request.features);
}

void complete(protocol::BrokerRegistrationRequest& request, const std::string& cluster_id) {
  request.cluster_id = cluster_id;
  request.listeners = {
      {.name = "PLAINTEXT", .host = fmt::format("broker-{}", request.broker_id.value()), .port = kBrokerPort}};
  complete(request.features);
}

/// Kafka cannot derive keys from an empty password.
void complete(protocol::AlterUserScramCredentialsRequest& request, const std::string& /*cluster_id*/) {
  for (auto& credential : request.upsertions) {
    const auto name = std::as_bytes(std::span(credential.name));
    if (credential.salt.empty()) credential.salt.assign(name.begin(), name.end());
    if (credential.salted_password.empty()) credential.salted_password = credential.salt;
  }
}

/// With a timeout of zero, a request would expire in the controller's queue.
void complete(auto& request, const std::string& /*cluster_id*/) {
  if constexpr (requires { request.timeout_ms; }) {
    if (request.timeout_ms == 0) request.timeout_ms = kApiTimeoutMs;
  }
}

}  // namespace
}  // namespace request_defaults

kraft::protocol::Request to_kafka_request(kraft::node::Body&& body, const std::string& cluster_id) {
  ENSURE(kraft::is_request_body(body));
  kraft::protocol::Request request;
  visit(
      [&]<class Message>(Message message) {  // NOLINT(performance-unnecessary-value-param)
        if constexpr (kraft::Request<Message>) {
          request_defaults::complete(message, cluster_id);
          request = std::move(message);
        }
      },
      std::move(body));
  return request;
}

kraft::node::Body as_sent_to_kafka(kraft::node::Body body) {
  visit([](auto& message) { request_defaults::complete(message, {}); }, body);
  return body;
}

kraft::node::Body read_controller_response(ByteSpan bytes, std::int16_t api_key, kraft::protocol::Version version) {
  kraft::protocol::Reader in(bytes);
  kraft::protocol::Response response = kraft::protocol::read_response(in, api_key, version).second;
  if (in.error()) protocol_error(fmt::format("unreadable response with API key {}: {}", api_key, in.error()->what));
  if (auto* created = get_if<kraft::protocol::CreateTopicsResponse>(&response)) {
    for (auto& topic : created->topics) topic.configs.emplace();  // simulated clients do not read them
  }
  if (auto* updated = get_if<kraft::protocol::UpdateFeaturesResponse>(&response)) {
    // Kafka 3.9 reports an error only for its feature, and later releases for the whole request.
    for (const auto& result : updated->results) {
      if (updated->error_code == kraft::Error::kNone) updated->error_code = result.error_code;
    }
  }
  return visit(
      [&]<class Message>(Message message) -> kraft::node::Body {  // NOLINT(performance-unnecessary-value-param)
        if constexpr (kraft::node::Body::place_of<Message>() < kraft::node::Body::kTypes) {
          return message;
        } else {
          protocol_error(fmt::format("API key {} is not a controller API", api_key));
        }
      },
      std::move(response));
}

kraft::records::MetadataRecords read_appended_records(FieldReader& in) {
  kraft::records::MetadataRecords records;
  for (std::int32_t left = in.i32(); left > 0; --left) {
    kraft::protocol::Reader value(in.bytes());
    records.push_back(kraft::protocol::read_metadata_record(value).record);
    if (value.error()) protocol_error("unreadable metadata record: " + value.error()->what);
  }
  return records;
}

}  // namespace kraftsim::external
