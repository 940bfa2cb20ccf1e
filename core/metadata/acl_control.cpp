// Rules are few and looked through one by one.
#include "core/metadata/acl_control.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/metadata/new_id.hpp"

namespace kraft::metadata {
namespace {

using records::AccessControlEntryRecord;
using records::RemoveAccessControlEntryRecord;

constexpr std::int8_t number(auto value) { return static_cast<std::int8_t>(value); }

bool is_valid(const AccessControlEntryRecord& acl) {
  const auto within = [](std::int8_t value, auto first, auto last) {
    return value >= number(first) && value <= number(last);
  };
  return within(acl.resource_type, AclResource::kTopic, AclResource::kUser) &&
         within(acl.pattern_type, AclPattern::kLiteral, AclPattern::kPrefixed) &&
         within(acl.operation, AclOperation::kAll, AclOperation::kTwoPhaseCommit) &&
         within(acl.permission_type, AclPermission::kDeny, AclPermission::kAllow) && !acl.resource_name.empty() &&
         acl.principal.find(':') != std::string::npos &&
         (acl.resource_type != number(AclResource::kCluster) || acl.resource_name == "kafka-cluster");
}

/// The rule's pattern holds for a resource of this name.
bool covers(const AccessControlEntryRecord& acl, const std::string& name) {
  if (acl.pattern_type == number(AclPattern::kPrefixed)) return name.starts_with(acl.resource_name);
  return acl.resource_name == name || acl.resource_name == "*";
}

AccessControlEntryRecord record_of(const CreateAclsRequest::AclCreation& acl) {
  return {.resource_type = acl.resource_type,
          .resource_name = acl.resource_name,
          .pattern_type = acl.resource_pattern_type,
          .principal = acl.principal,
          .host = acl.host,
          .operation = acl.operation,
          .permission_type = acl.permission_type};
}

/// Kafka's 0 is "unknown".
bool is_valid(const AclFilter& filter) {
  return filter.resource_type_filter > 0 && filter.pattern_type_filter > 0 && filter.operation > 0 &&
         filter.permission_type > 0;
}

bool finds(const AclFilter& filter, const AccessControlEntryRecord& acl) {
  const auto is = [](std::int8_t wanted, std::int8_t value) { return wanted == kAny || wanted == value; };
  const auto says = [](const std::optional<std::string>& wanted, const std::string& value) {
    return !wanted || *wanted == value;
  };
  const auto& [type, wanted_name, pattern, principal, host, operation, permission] = filter;
  const bool name = pattern == number(AclPattern::kMatch)
                        ? !wanted_name || covers(acl, *wanted_name)
                        : is(pattern, acl.pattern_type) && says(wanted_name, acl.resource_name);
  return name && is(type, acl.resource_type) && says(principal, acl.principal) && says(host, acl.host) &&
         is(operation, acl.operation) && is(permission, acl.permission_type);
}

/// Whoever may do `granted` may do `wanted` (StandardAuthorizerData.IMPLIES_DESCRIBE, IMPLIES_DESCRIBE_CONFIGS).
bool implies(AclOperation granted, AclOperation wanted) {
  using enum AclOperation;
  if (wanted == kDescribe) return granted == kRead || granted == kWrite || granted == kDelete || granted == kAlter;
  return wanted == kDescribeConfigs && granted == kAlterConfigs;
}

}  // namespace

AclFilter any_acl() {
  return {.resource_type_filter = kAny,
          .resource_name_filter = {},
          .pattern_type_filter = kAny,
          .principal_filter = {},
          .host_filter = {},
          .operation = kAny,
          .permission_type = kAny};
}

Decision<CreateAclsResponse> decide(const Settings& settings, const CreateAclsRequest& request, Rng& rng) {
  Decision<CreateAclsResponse> decision{.records = {}, .response = answer_to(request)};
  auto result = decision.response.results.begin();
  std::vector<AccessControlEntryRecord> present;
  for (const auto& [id, acl] : settings.acls) present.push_back(acl);
  for (const auto& creation : request.creations) {
    AccessControlEntryRecord acl = record_of(creation);
    Error& error = result++->error_code;
    if (!is_valid(acl)) error = Error::kInvalidRequest;
    if (error != Error::kNone) continue;
    const bool known = std::ranges::any_of(present, [&](const AccessControlEntryRecord& other) {
      acl.id = other.id;  // which says nothing about the rule
      return acl == other;
    });
    if (known) continue;
    acl.id = new_id(rng, [&](const Uuid& id) { return settings.acls.contains(id); });
    present.push_back(acl);
    decision.records.push_back(std::move(acl));
  }
  return decision;
}

Decision<DeleteAclsResponse> decide(const Settings& settings, const DeleteAclsRequest& request) {
  Decision<DeleteAclsResponse> decision{.records = {}, .response = answer_to(request)};
  std::set<Uuid> found;
  auto result = decision.response.filter_results.begin();
  for (const AclFilter& filter : request.filters) {
    auto& told = *result++;
    if (!is_valid(filter)) told.error_code = Error::kInvalidRequest;
    if (told.error_code != Error::kNone) continue;
    for (const auto& [id, acl] : settings.acls) {
      if (!finds(filter, acl)) continue;
      found.insert(id);
      told.matching_acls.push_back({.resource_type = acl.resource_type,
                                    .resource_name = acl.resource_name,
                                    .pattern_type = acl.pattern_type,
                                    .principal = acl.principal,
                                    .host = acl.host,
                                    .operation = acl.operation,
                                    .permission_type = acl.permission_type});
    }
  }
  for (const Uuid& id : found) decision.records.push_back(RemoveAccessControlEntryRecord{.id = id});
  return decision;
}

bool is_allowed(const Settings& settings, const Action& action, bool default_allowed) {
  bool ruled = false;  // there is a rule for this resource, whoever it is for
  bool allowed = false;
  for (const auto& [id, acl] : settings.acls) {
    if (acl.resource_type != number(action.resource_type) || !covers(acl, action.resource_name)) continue;
    ruled = true;
    const bool meant = (acl.principal == action.principal || acl.principal == "User:*") &&
                       (acl.host == action.host || acl.host == "*");
    if (!meant) continue;
    const AclOperation operation{acl.operation};
    const bool same = operation == AclOperation::kAll || operation == action.operation;
    if (acl.permission_type == number(AclPermission::kDeny)) {
      if (same) return false;
    } else {
      allowed = allowed || same || implies(operation, action.operation);
    }
  }
  return allowed || (!ruled && default_allowed);
}

}  // namespace kraft::metadata
