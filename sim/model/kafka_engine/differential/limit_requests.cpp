// Changes one value of a generated request. Numbers are found through the field tables, so every API is covered.
#include <cstdint>
#include <cstring>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace limit_requests {
namespace {

struct Number {
  Type::Kind kind{};
  void* value = nullptr;
  bool is_partition = false;
};

/// A node that registers with another ID, or with other levels than it can run, would stay in the metadata and would
/// contradict the simulated nodes.
bool identifies_node(std::string_view field) {
  return field == "brokerId" || field == "controllerId" || field == "features";
}

void collect_numbers(const Type& type, const void* value, bool is_partition, std::vector<Number>& numbers) {
  using enum Type::Kind;
  if (type.kind == kInt16 || type.kind == kInt32 || type.kind == kInt64) {
    numbers.push_back({.kind = type.kind, .value = const_cast<void*>(value), .is_partition = is_partition});
  }
  for (const Field& field : type.fields) {
    const bool names_partitions = field.name == "partitions" || field.name == "partitionIndex";
    if (!identifies_node(field.name)) collect_numbers(*field.type, field.in(value), names_partitions, numbers);
  }
  for (std::size_t i = 0; type.element != nullptr && i < type.size(value); ++i) {
    collect_numbers(*type.element, type.at(value, i), is_partition, numbers);
  }
}

template <class Integer> void set_limit(const Number& number, Choices& choose) {
  using Limits = std::numeric_limits<Integer>;
  const auto limit = choose.among<Integer>({Limits::min(), -1, 0, Limits::min() + 1, Limits::max() - 1, Limits::max()});
  // Partition 0 is no special value, and the request could then name it twice, which no Kafka client does.
  if (limit != 0 || !number.is_partition) std::memcpy(number.value, &limit, sizeof limit);
}

void set_one_limit(Body& request, Choices& choose) {
  std::vector<Number> numbers;
  const AnyMessage message = any(request);
  collect_numbers(*message.type, message.value, false, numbers);
  if (numbers.empty()) return;
  const Number number = choose.among(numbers);
  if (number.kind == Type::Kind::kInt16) set_limit<std::int16_t>(number, choose);
  if (number.kind == Type::Kind::kInt32) set_limit<std::int32_t>(number, choose);
  if (number.kind == Type::Kind::kInt64) set_limit<std::int64_t>(number, choose);
}

/// Only features that no generated request disables are left out, so the registration is invalid whenever it arrives.
void omit_feature(BrokerRegistrationRequest& request, Choices& choose) {
  constexpr std::string_view kElr = kraftsim::keys::kEligibleLeaderReplicasVersion.name;
  const bool omits_elr = choose.image().features.contains(std::string(kElr)) && choose.percent(60);
  const std::string_view omitted = omits_elr ? kElr : metadata::kMetadataVersionFeature;
  for (const auto& feature : metadata::all_features(metadata::kAllLevels)) {
    if (feature.name != omitted) request.features.push_back(feature);
  }
}

}  // namespace
}  // namespace limit_requests

Body request_at_limits(const Image& image, Rng& rng) {
  Body request = request_for_cluster(image, rng);
  Choices choose(rng, image);
  if (!choose.percent(25)) return request;
  auto* registration = get_if<BrokerRegistrationRequest>(&request);
  if (registration != nullptr && choose.percent(70)) {
    limit_requests::omit_feature(*registration, choose);
    return request;
  }
  Body changed = request;
  limit_requests::set_one_limit(changed, choose);
  return admit(changed, image) ? changed : request;
}

}  // namespace kraft::differential
