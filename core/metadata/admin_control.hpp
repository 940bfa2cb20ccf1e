// administer: decides on whatever administrators ask of the active controller. Each decision is in the header of its
// domain; what it goes by besides the metadata is said here, once for all who ask.
#pragma once

#include <cstdint>

#include "core/base/rng.hpp"
#include "core/metadata/acl_control.hpp"
#include "core/metadata/broker_control.hpp"
#include "core/metadata/config_control.hpp"
#include "core/metadata/credential_control.hpp"
#include "core/metadata/feature_control.hpp"
#include "core/metadata/partition_control.hpp"
#include "core/metadata/producer_id_control.hpp"
#include "core/metadata/quota_control.hpp"
#include "core/metadata/reassignment_control.hpp"
#include "core/metadata/topic_control.hpp"

namespace kraft::metadata {

/// What decisions need of the controller that makes them.
struct AdminRules {
  ElectionRules elections;
  TokenLifetimes tokens;
  std::int64_t max_records = 10'000;  // more are refused: QuorumController.MAX_RECORDS_PER_USER_OP
  const FeatureSupport* features = nullptr;  // none: every node runs Kafka 4.1
};

/// Who gets what for their decision.
struct Administration {
  const Image& image;
  const AdminRules& rules;
  std::int64_t now_ms;  // since 1970
  Rng& rng;             // draws ids and places

  auto operator()(const AllocateProducerIdsRequest& asked) const { return decide(image, asked); }
  auto operator()(const AlterClientQuotasRequest& asked) const { return decide(image.settings, asked); }
  auto operator()(const AlterPartitionReassignmentsRequest& asked) const {
    return decide(image, asked, rules.elections);
  }
  auto operator()(const AlterUserScramCredentialsRequest& asked) const { return decide(image.settings, asked); }
  auto operator()(const CreateAclsRequest& asked) const { return decide(image.settings, asked, rng); }
  auto operator()(const CreateDelegationTokenRequest& asked) const {
    return decide(image.settings, asked, token_call(), rng);
  }
  auto operator()(const CreatePartitionsRequest& asked) const { return decide(image, asked, rng); }
  auto operator()(const CreateTopicsRequest& asked) const { return decide(image, asked, rules.max_records, rng); }
  auto operator()(const DeleteAclsRequest& asked) const { return decide(image.settings, asked); }
  auto operator()(const DeleteTopicsRequest& asked) const { return decide(image, asked); }
  auto operator()(const ElectLeadersRequest& asked) const { return decide(image, asked, rules.elections); }
  auto operator()(const ExpireDelegationTokenRequest& asked) const {
    return decide(image.settings, asked, token_call());
  }
  auto operator()(const IncrementalAlterConfigsRequest& asked) const { return decide(image, asked); }
  auto operator()(const RenewDelegationTokenRequest& asked) const {
    return decide(image.settings, asked, token_call());
  }
  auto operator()(const UnregisterBrokerRequest& asked) const { return decide(image, asked, rules.elections); }
  auto operator()(const UpdateFeaturesRequest& asked) const {
    return decide(image, asked, rules.elections, rules.features == nullptr ? FeatureSupport() : *rules.features);
  }

 private:
  [[nodiscard]] TokenCall token_call() const { return {.now_ms = now_ms, .lifetimes = rules.tokens}; }
};

/// What is only to be validated writes nothing.
template <class Asked>
[[nodiscard]] Decision<typename Asked::Response> administer(const Administration& with, const Asked& request) {
  auto decision = with(request);
  if (static_cast<std::int64_t>(decision.records.size()) > with.rules.max_records) {
    return {.records = {},
            .response = refused<typename Asked::Response>(request, Error::kPolicyViolation),
            .refused = true};
  }
  if constexpr (requires { request.validate_only; }) {
    if (request.validate_only) decision.records.clear();
  }
  return decision;
}

}  // namespace kraft::metadata
