// Generates the requests for quotas, ACLs, SCRAM credentials, features and delegation tokens.
#include "core/metadata/credential_control.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace {

EntityData quota_entity(Choices& choose, const std::string& type) {
  if (choose.percent(25)) return {.entity_type = type};
  // Kafka resolves any address that is not a literal, which a test must not cause.
  const std::string name = type == "ip" ? choose.word({"192.0.2.1", "192.0.2.2"}) : choose.word({"alice", "bob"});
  return {.entity_type = type, .entity_name = choose.percent(3) ? "" : name};
}

std::string acl_name(Choices& choose) {
  return choose.percent(3) ? "" : choose.word({"a", "ab", "*", "kafka-cluster"});
}

std::string acl_principal(Choices& choose) {
  return choose.percent(4) ? "alice" : choose.word({"User:alice", "User:*"});
}

}  // namespace

Body alter_quotas(Choices& choose) {
  AlterClientQuotasRequest request{.validate_only = choose.percent(5)};
  for (int i = choose.items(); i > 0; --i) {
    auto& entry = request.entries.emplace_back();
    const std::string type = choose.percent(3) ? "group" : choose.word({"user", "user", "client-id", "ip"});
    entry.entity.push_back(quota_entity(choose, type));
    if (type != "client-id" && choose.percent(20)) entry.entity.push_back(quota_entity(choose, "client-id"));
    if (choose.percent(2)) entry.entity.clear();
    for (int left = choose.items(); left > 0; --left) {
      const bool for_address = choose.percent(type == "ip" ? 90 : 4);
      entry.ops.push_back({for_address ? "connection_creation_rate"
                                       : choose.word({"producer_byte_rate", "consumer_byte_rate", "request_percentage",
                                                      "controller_mutation_rate"}),
                           choose.among<Float64>({10, 10, 10, 1000, 1000, 1000, 2.5, 0, -1, 3e9, 1e19}),
                           choose.percent(25)});
    }
  }
  return request;
}

// All codes are valid, because Kafka rejects a request with any other before it reaches the controller.
Body create_acls(Choices& choose) {
  CreateAclsRequest request;
  for (int i = choose.items(); i > 0; --i) {
    request.creations.push_back({.resource_type = choose.code(2, choose.percent(70) ? 2 : 7),
                                 .resource_name = acl_name(choose),
                                 .resource_pattern_type = choose.code(3, 4),
                                 .principal = acl_principal(choose),
                                 .host = choose.word({"*", "*", "192.0.2.1"}),
                                 .operation = choose.code(2, choose.percent(70) ? 3 : 15),
                                 .permission_type = choose.code(2, 3)});
    if (choose.percent(10)) request.creations.push_back(CreateAclsRequest::AclCreation(request.creations.back()));
  }
  return request;
}

Body delete_acls(Choices& choose) {
  DeleteAclsRequest request;
  const auto any_or = [&](int high) { return choose.percent(65) ? std::int8_t{1} : choose.code(2, high); };
  for (int i = choose.items(); i > 0; --i) {
    auto& filter = request.filters.emplace_back();
    filter.resource_type_filter = any_or(3);
    filter.pattern_type_filter = choose.code(1, 4);
    filter.operation = any_or(3);
    filter.permission_type = any_or(3);
    if (choose.percent(60)) filter.resource_name_filter = acl_name(choose);
    if (choose.percent(25)) filter.principal_filter = acl_principal(choose);
    if (choose.percent(25)) filter.host_filter = "*";
  }
  return request;
}

Body alter_credentials(Choices& choose) {
  AlterUserScramCredentialsRequest request;
  for (int i = choose.items(); i > 0; --i) {
    const std::string user = choose.percent(4) ? "" : choose.word({"alice", "bob", "carol"});
    const std::int8_t mechanism = choose.percent(6) ? choose.code(0, 3) : choose.code(1, 2);
    if (choose.percent(35)) {
      request.deletions.push_back({user, mechanism});
      continue;
    }
    request.upsertions.push_back({.name = user,
                                  .mechanism = mechanism,
                                  .iterations = choose.among<int>({4095, 4096, 4096, 8192, 8192, 16'384, 16'385}),
                                  .salt = Bytes(8, static_cast<std::byte>(choose.number(0, 255))),
                                  .salted_password = Bytes(32, static_cast<std::byte>(choose.number(0, 255)))});
  }
  return request;
}

Body update_features(Choices& choose) {
  UpdateFeaturesRequest request{.validate_only = choose.percent(10)};
  for (int i = choose.percent(80) ? 1 : 2; i > 0; --i) {
    const std::string name =
        choose.percent(40) ? kraftsim::keys::kEligibleLeaderReplicasVersion.name
                           : choose.word({"metadata.version", "metadata.version", "group.version", "share.version",
                                          "streams.version", "transaction.version", "no.such.version"});
    if (!request.feature_updates.empty() && request.feature_updates.front().feature == name) break;
    const std::int16_t* finalized = choose.image().features.find(name);
    const int current = finalized == nullptr ? 0 : *finalized;
    int level = choose.percent(80) ? choose.number(0, 1) : choose.number(-1, 3);
    if (name == "metadata.version") level = choose.percent(10) ? choose.among<int>({0, 6, 99}) : choose.number(21, 30);
    const std::int8_t fitting_type = level < current ? choose.code(2, 3) : std::int8_t{1};
    request.feature_updates.push_back({.feature = name,
                                       .max_version_level = static_cast<std::int16_t>(level),
                                       .upgrade_type = choose.percent(15) ? choose.code(0, 3) : fitting_type});
  }
  return request;
}

Body delegation_token(Choices& choose) {
  std::vector<std::string> ids{"unknown"};
  for (const auto& [id, token] : choose.image().settings.tokens) ids.insert(ids.end(), 3, id);
  const Bytes hmac = metadata::hmac_of(choose.among(ids));
  const auto period_ms = choose.among<std::int64_t>({-1, 0, 2000, 60'000, 1'000'000'000});
  if (ids.size() > 1 && choose.percent(30)) return RenewDelegationTokenRequest{hmac, period_ms};
  if (ids.size() > 1 && choose.percent(40)) return ExpireDelegationTokenRequest{hmac, period_ms};
  CreateDelegationTokenRequest request{
      .owner_principal_type = "User", .owner_principal_name = choose.word({"", "alice"}), .max_lifetime_ms = period_ms};
  if (choose.percent(40)) request.renewers.push_back({choose.word({"User", "User", "Group"}), "ANONYMOUS"});
  return request;
}

}  // namespace kraft::differential
