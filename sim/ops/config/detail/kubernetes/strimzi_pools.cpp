// Reads Strimzi's node pools, and assigns node ids as the operator's NodeIdAssignor does.
#include <algorithm>
#include <limits>
#include <set>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::operators {
namespace {

/// The first ids of an annotation such as "[3, 10-19]", in order. The operator ignores an invalid annotation.
std::vector<std::int32_t> annotated_ids(const StrimziPool& pool, std::string_view key, std::size_t limit) {
  const Yaml& value = section(*pool.resource->yaml, {"metadata", "annotations", key});
  std::string text = value.text;
  for (const Yaml& item : value.items) text += item.text + ",";
  std::erase_if(text, [](char c) { return c == '[' || c == ']' || c == ' '; });
  std::vector<std::int32_t> ids;
  for (const std::string& range : split_list(text)) {
    if (range.empty()) continue;
    const std::size_t dash = range.find('-');
    const auto first = to_number<std::int32_t>(range.substr(0, dash));
    const auto last = dash == std::string::npos ? first : to_number<std::int32_t>(range.substr(dash + 1));
    if (!first || !last) return {};
    const std::int64_t step = *first <= *last ? 1 : -1;
    for (std::int64_t id = *first; id != *last + step && ids.size() < limit; id += step) {
      ids.push_back(static_cast<std::int32_t>(id));
    }
  }
  return ids;
}

std::size_t pool_replicas(const StrimziPool& pool) {
  const auto replicas = node_count_at(*pool.spec, {"replicas"});
  if (!replicas) reject(pool.resource->origin(), "a KafkaNodePool needs spec.replicas");
  return static_cast<std::size_t>(*replicas);
}

}  // namespace

StrimziPool read_node_pool(const Resource& resource) {
  StrimziPool pool{.name = resource.name, .resource = &resource, .spec = &section(*resource.yaml, {"spec"})};
  for (const Yaml& role : list_at(*resource.yaml, {"spec", "roles"})) {
    if (role.text != "broker" && role.text != "controller") {
      reject(role.origin, "spec.roles: expected controller or broker, got another value");
    }
    (role.text == "broker" ? pool.is_broker : pool.is_controller) = true;
  }
  if (!pool.is_broker && !pool.is_controller) {
    reject(resource.origin(), "a KafkaNodePool needs spec.roles: controller, broker or both");
  }
  return pool;
}

void assign_node_ids(std::vector<StrimziPool>& pools, Deployment& deployment) {
  // The operator receives the pools from the API server, which lists them by name.
  std::ranges::stable_sort(pools, {}, &StrimziPool::name);
  std::set<std::int32_t> in_use;
  std::size_t total = 0;
  const StrimziPool* previous = nullptr;
  for (StrimziPool& pool : pools) {
    if (previous != nullptr && !pool.name.empty() && previous->name == pool.name) {
      reject(pool.resource->origin(), fmt::format("{} is also defined at {}; supply only one definition",
                                                  pool.resource->title(), previous->resource->origin().text()));
    }
    previous = &pool;
    for (const Yaml& id : list_at(*pool.resource->yaml, {"status", "nodeIds"})) {
      pool.ids.push_back(integer_of(id, "status.nodeIds", 0, std::numeric_limits<std::int32_t>::max()));
      if (!in_use.insert(pool.ids.back()).second) {
        reject(id.origin, fmt::format("status.nodeIds: expected unique node ids, got {} twice", pool.ids.back()));
      }
    }
    total += std::max(pool_replicas(pool), pool.ids.size());
    if (total > kMaxDeployedNodes || pools.size() > kMaxDeployedNodes) {
      reject(pool.resource->origin(), fmt::format("expected at most {} nodes in total, got more", kMaxDeployedNodes));
    }
  }

  std::int32_t lowest_free = 0;
  bool has_guessed = false;
  for (StrimziPool& pool : pools) {
    const std::size_t replicas = pool_replicas(pool);
    std::set<std::int32_t> ids(pool.ids.begin(), pool.ids.end());
    if (ids.size() > replicas) {
      for (const std::int32_t id : annotated_ids(pool, "strimzi.io/remove-node-ids", kMaxDeployedNodes)) {
        if (ids.size() > replicas) ids.erase(id);
      }
      while (ids.size() > replicas) ids.erase(std::prev(ids.end()));
    }
    for (const std::int32_t id : annotated_ids(pool, "strimzi.io/next-node-ids", in_use.size() + replicas)) {
      if (ids.size() == replicas) break;
      if (in_use.insert(id).second) ids.insert(id);
    }
    has_guessed = has_guessed || ids.size() < replicas;
    for (; ids.size() < replicas; ++lowest_free) {
      if (!in_use.insert(lowest_free).second) continue;
      ids.insert(lowest_free);
      pool.guessed_ids.insert(lowest_free);
    }
    pool.ids.assign(ids.begin(), ids.end());
  }
  if (has_guessed && pools.size() > 1) {
    deployment.assume(
        "node ids follow the order of the pool names, unless status.nodeIds or the output of Kafka's tools shows them");
  }
}

}  // namespace kraftsim::tools::operators
