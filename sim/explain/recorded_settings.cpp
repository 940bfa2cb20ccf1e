// Candidates that the run's record names. A key's declared type and purpose determine the value to test, so a new key
// needs no entry here.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>

#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/supervision_spec.hpp"
#include "sim/cluster/versions.hpp"
#include "sim/explain/explain_candidates.hpp"
#include "sim/explain/places.hpp"

namespace kraftsim::scenario {
namespace {

constexpr std::int64_t kChangeFactor = 4;

/// The value that should relieve the entry; none if the key has no part in it.
std::optional<std::int64_t> relieving_value(const cluster::ConfigKey& key, std::int64_t value,
                                            const measure::Entry& entry) {
  const keys::Declaration& declared = *key.declared;
  if (entry.kind == measure::Kind::kCatchUp && declared.purpose == keys::Purpose::kCatchUp)
    return value * kChangeFactor;
  if (entry.kind == measure::Kind::kLogLoading && declared.purpose == keys::Purpose::kLogLoading) {
    return declared.type == keys::Type::kBytes ? value / kChangeFactor : value * kChangeFactor;
  }
  const auto halved = [&](Duration waited) {
    return std::min<std::int64_t>(value, waited / std::chrono::milliseconds(1)) / 2;
  };
  // Clients that get no error keep their stale metadata.
  if (&declared == &keys::kMetadataMaxAge && entry.client && entry.open && entry.reasons.empty()) {
    return halved(entry.duration.value_or(Duration{}));
  }
  for (const cluster::Reason& reason : entry.reasons) {
    if (reason.key != key.name || reason.client.has_value() != (key.role == keys::Role::kClient)) continue;
    if (&declared == &keys::kRequestTimeout && !reason.client) continue;  // the admin client has no settings
    if (value < 0 && reason.timeout) value = *reason.timeout / std::chrono::milliseconds(1);  // derived from other keys
    if (reason.kind == cluster::Reason::Kind::kExit) return value * kChangeFactor;
    if (reason.timeout) return halved(*reason.timeout);
  }
  return std::nullopt;
}

void add_dns_cache(const cluster::Reason& reason, std::vector<Tried>& tried) {
  for (const auto& [key, name] :
       {std::pair("networkaddress.cache.ttl", "ttl"), {"networkaddress.cache.negative.ttl", "negative_ttl"}}) {
    if (reason.key != key || !reason.timeout || *reason.timeout <= std::chrono::seconds(1)) continue;
    add_setting(tried, fmt::format("network.dns.{} = {}", name, duration_value(*reason.timeout)),
                fmt::format("network.dns.{} = 1s", name), {fmt::format("/network/dns/{}", name)}, "1s");
  }
}

/// Raises the replication factor of topics that can fall below min.insync.replicas without the affected brokers.
void add_replication(const Document& document, const cluster::ClusterSpec& spec,
                     const std::vector<measure::Entry>& entries, std::vector<Tried>& tried) {
  constexpr std::int64_t kUsualFactor = 3;
  std::set<cluster::NodeId> affected;
  for (const measure::Entry& entry : entries) affected.insert(entry.nodes.begin(), entry.nodes.end());
  const std::int64_t lost = std::max<std::int64_t>(1, std::ranges::count_if(affected, cluster::is_broker));
  const std::int64_t min_isr = largest_setting(spec, keys::Role::kBroker, keys::kMinInsyncReplicas);
  for (const char* pattern : {"/cluster/topics/*", "/workload/*/create_topics"}) {
    for (const Stated& topics : find_stated(document, pattern)) {
      if (!topics.value->is_object()) continue;
      const std::int64_t factor = topics.value->value("replication", cluster::TopicSpec().replication);
      const auto raised = std::min<std::int64_t>(std::max(kUsualFactor, factor + 1), std::ssize(spec.brokers));
      if (raised <= factor || factor - lost >= topics.value->value("min_insync_replicas", min_isr)) continue;
      add_setting(tried, fmt::format("replication factor = {}", factor), fmt::format("replication factor = {}", raised),
                  {topics.pointer + "/replication"}, raised);
    }
  }
}

}  // namespace

std::vector<Tried> chain_settings_to_try(const Document& document, const cluster::ClusterSpec& spec,
                                         const Explanation& explanation) {
  std::vector<Tried> tried;
  if (!explanation.effect || !explanation.effect->entry) return tried;
  const measure::Entry& effect = *explanation.effect->entry;
  std::vector<measure::Entry> entries = chain_entries(explanation.run.measures, effect);
  entries.insert(entries.begin(), effect);
  std::set<std::string_view> seen;
  for (const measure::Entry& entry : entries) {
    for (const auto& [mode, key] : cluster::known_keys()) {
      if ((mode != spec.coordination && spec.coordination != Coordination::kMigration) || key.is_boolean()) continue;
      const std::int64_t value = largest_setting(spec, key.role, *key.declared);
      const std::optional<std::int64_t> other = relieving_value(key, value, entry);
      if (!other) continue;
      std::vector<std::string> pointers = places_of(document, key);
      const auto is_tested = [&](const std::string& pointer) { return is_changed(explanation.tried, pointer); };
      if (!seen.insert(key.name).second || std::ranges::any_of(pointers, is_tested)) continue;
      // A reason does not name the role that waited, so brokers change with the controllers if their value is the same.
      const cluster::ConfigKey* const of_brokers = find_key(key.name, mode, keys::Role::kBroker);
      if (key.role == keys::Role::kController && of_brokers != nullptr &&
          largest_setting(spec, keys::Role::kBroker, *key.declared) == value) {
        pointers.push_back(places_of(document, *of_brokers).front());
      }
      const bool is_default = value == key.declared->number(settings_of(spec.release, spec.coordination, key.role));
      add_setting(tried, fmt::format("{} = {}{}", key.name, value, is_default ? ", the default" : ""),
                  fmt::format("{} = {}", key.name, *other), pointers, *other);
    }
    for (const cluster::Reason& reason : entry.reasons) add_dns_cache(reason, tried);
  }
  if (is_about_partitions(effect)) add_replication(document, spec, entries, tried);
  return tried;
}

void add_supervision(const Document& document, const RunResult& run, std::vector<Tried>& tried) {
  std::set<std::string_view> recorded;
  for (const measure::Entry& entry : run.measures.events) {
    for (const cluster::Reason& reason : entry.reasons) recorded.insert(reason.key);
  }
  std::vector<Stated> objects;  // all are changed, so that no override survives
  for (const std::string owner : {"/cluster", "/cluster/*", "/cluster/nodes/*"}) {
    std::ranges::move(find_stated(document, owner + "/supervision"), std::back_inserter(objects));
  }
  // The probe stays, because without a startup probe the liveness probe would take its place.
  for (const auto& [key, name] :
       {std::pair(cluster::kStartupProbeKey, "startup_probe"), {cluster::kLivenessProbeKey, "liveness_probe"}}) {
    std::string text;
    for (const Stated& object : std::views::reverse(objects)) {
      if (!recorded.contains(key) || !object.value->contains(name)) continue;
      if (text.empty()) text = fmt::format("{} = {}", key, object.value->at(name).dump());
      add_setting(tried, text, fmt::format("{}.failure_threshold = {}", name, cluster::kLargestSupervisionCount),
                  {fmt::format("{}/{}/failure_threshold", object.pointer, name)}, cluster::kLargestSupervisionCount);
    }
  }
  for (const Stated& object : objects) {
    // An object that only sets the address may lie under "manager": "none", where other keys are errors.
    if (!recorded.contains(cluster::kStartLimitKey) || object.value->size() == object.value->count("new_address"))
      continue;
    add_setting(tried, fmt::format("the service manager's start limit ({})", cluster::kStartLimitKey),
                "start_limit = 0", {object.pointer + "/start_limit"}, 0);
  }
}

}  // namespace kraftsim::scenario
