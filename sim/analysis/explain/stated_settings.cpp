// Candidates that undo what the scenario states: configuration keys, hardware and the Kafka release.
// A run records the timeouts that expired but not the settings that made it slow, so all of these are tested.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/analysis/explain/detail/explain_candidates.hpp"
#include "sim/analysis/explain/places.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/warnings/warnings.hpp"

namespace kraftsim::scenario {
namespace {

/// Whether any part of the document has a key that is relative to the scenario's release.
bool builds_on_release(const Document& value) {
  if (!value.is_structured()) return false;
  return std::any_of(value.begin(), value.end(), [](const Document& part) {
    return part.contains("kafka") || part.contains("metadata_version") || part.contains("release_version") ||
           builds_on_release(part);
  });
}

std::string_view newest_release(Coordination coordination) {
  return *std::find_if(cluster::kafka_versions().rbegin(), cluster::kafka_versions().rend(),
                       [&](std::string_view version) { return cluster::has(version, coordination); });
}

/// "broker:1, broker:2", of one target or a list of them.
std::string targets_text(const Document& targets) {
  if (targets.is_string()) return targets.get<std::string>();
  return fmt::format("{}", fmt::join(targets.get<std::vector<std::string>>(), ", "));
}

void add_key(const Document& document, const cluster::ClusterSpec& spec, const cluster::ConfigKey& key,
             std::vector<Tried>& tried) {
  // The migration procedure enables its flag wherever the scenario does not set it.
  const bool of_migration = key.declared == &keys::kMigrationEnable;
  const std::string usual = key.text(of_migration ? 1 : default_of(spec, key));
  const std::string shown = !key.is_boolean() ? usual : usual == "0" ? "false" : "true";
  const std::string reset =
      fmt::format("{} = {}, {}", key.name, shown, of_migration ? "as the migration procedure sets it" : "the default");
  for (const std::string& pointer : places_of(document, key)) {
    for (const Stated& stated : find_stated(document, pointer)) {
      const Document value = stated.value->is_boolean() ? Document(stated.value->get<bool>() ? 1 : 0) : *stated.value;
      if (value == usual || value.dump() == usual || is_changed(tried, pointer)) continue;
      add_setting(tried, fmt::format("{} = {}", key.name, stated.value->dump()), reset, {pointer}).range =
          range_of(key, value);
    }
  }
  std::map<std::string, std::vector<std::string>> nodes;  // by value
  const std::vector<Stated> overrides = find_stated(document, fmt::format("/cluster/nodes/*/config/{}", key.name));
  for (const Stated& stated : overrides) nodes[stated.value->dump()].push_back(stated.name);
  for (const Stated& stated : overrides) {
    const std::string value = stated.value->dump();
    const std::string text = fmt::format("{} = {}", key.name, value);
    if (is_changed(tried, stated.pointer)) continue;
    if (const auto of_role = std::ranges::find(tried, text, &Tried::text); of_role != tried.end()) {
      of_role->changes.push_back({.pointer = stated.pointer});
    } else {
      add_setting(tried, fmt::format("{} on {}", text, fmt::join(nodes[value], ", ")),
                  of_migration ? reset : fmt::format("{} as on the other nodes", key.name), {stated.pointer})
          .range = range_of(key, *stated.value);
    }
  }
}

void add_hardware(const Document& document, const std::string& object, const std::string& owner,
                  std::vector<Tried>& tried) {
  for (const auto& [key, what] : {std::pair("disk", "the disk"), {"service", "the CPU time"}, {"clock", "the clock"}}) {
    for (const Stated& stated : find_stated(document, object + "/" + key)) {
      Document values = *stated.value;
      values.erase("source");
      const std::string subject = fmt::format("{} of {}", what, owner.empty() ? stated.name : owner);
      add_setting(tried, subject + ": " + values.dump(), subject + " as in the profile", {stated.pointer});
    }
  }
}

void add_environment(const Document& document, const cluster::ClusterSpec& spec, std::vector<Tried>& tried) {
  add_hardware(document, "", "all nodes", tried);
  for (const std::string role : {"controllers", "zookeeper", "brokers"}) {
    if (role == "controllers" && spec.coordination == Coordination::kZookeeper) continue;
    if (role == "zookeeper" && spec.coordination == Coordination::kKraft) continue;
    add_hardware(document, "/cluster/" + role, "the " + role + " role", tried);
  }
  add_hardware(document, "/cluster/nodes/*", "", tried);
  const std::vector<Stated> links = find_stated(document, "/network/links/*");
  for (const Stated& link : links) {
    const bool together = links.size() > kMostTried;
    const std::string text = together ? fmt::format("the {} links with their own settings", links.size())
                                      : fmt::format("the link from {} to {}", targets_text(link.value->at("from")),
                                                    targets_text(link.value->at("to")));
    add_setting(tried, text, text + " reset to the network's defaults", {together ? "/network/links" : link.pointer});
  }
  if (const std::uint32_t loss = spec.link.loss_millionths; loss > 0) {
    add_setting(tried, fmt::format("the network has {:g} % packet loss", loss / 1e4), "no packet loss",
                {"/network/loss"}, 0);
  }
  if (!spec.pauses.empty()) {
    add_setting(tried, "every process has the GC pauses recorded in the profile or scenario", "no recorded pauses",
                {"/pauses"}, {{"after", Document::array()}, {"for", Document::array()}});
  }
}

}  // namespace

std::vector<Tried> settings_to_try(const Document& document, const cluster::ClusterSpec& spec) {
  std::vector<Tried> tried;
  for (const Mend& mend : mends(spec)) {
    const auto key =
        std::ranges::find(cluster::known_keys(), mend.key, [](const cluster::KnownKey& each) { return each.key.name; });
    add_setting(tried, fmt::format("{} = {}", mend.key, mend.stated), fmt::format("{} = {}", mend.key, mend.right),
                {fmt::format("/cluster/{}/config/{}", mend.role, mend.key)}, mend.right)
        .range = range_of(key->key, mend.stated);
  }
  for (const auto& [mode, key] : known_keys()) {
    if (mode == spec.coordination || spec.coordination == Coordination::kMigration) add_key(document, spec, key, tried);
  }
  const auto undo = [&](const char* pattern, const char* text, const char* changed) {
    for (const Stated& stated : find_stated(document, pattern)) {
      add_setting(tried, fmt::format(fmt::runtime(text), stated.value->dump()), changed, {stated.pointer});
    }
  };
  for (const Stated& stated : find_stated(document, "/cluster/topics/*/min_insync_replicas")) {
    const auto value = stated.value->get<std::int64_t>();
    if (value <= 1) continue;
    add_setting(tried, fmt::format("min_insync_replicas = {}", value),
                fmt::format("min_insync_replicas = {}", value - 1), {stated.pointer}, value - 1)
        .range = ValueRange{.name = "min_insync_replicas", .present = value, .max = value};
  }
  undo("/cluster/nodes/*/voters", "some nodes override voters", "the same voters on all nodes");
  undo("/cluster/nodes/*/cluster_id", "some nodes override cluster_id", "the same cluster_id on all nodes");
  undo("/cluster/machines", "nodes on the same machine share CPU cores", "one machine per node");
  undo("/network/latency", "the network's latency: {}", "the profile's network latency");
  undo("/network/bandwidth", "the network's bandwidth: {}", "the profile's network bandwidth");
  add_environment(document, spec, tried);
  // Another release of an external engine needs its own installation, and has no switches for single tickets.
  if (!uses_external_engine(spec) && !builds_on_release(document) && !tickets_to_try(document, spec).empty()) {
    add_setting(tried, "kafka = " + spec.release, fmt::format("kafka = {}", newest_release(spec.coordination)),
                {kReleasePointer}, newest_release(spec.coordination));
  }
  return tried;
}

std::vector<Tried> tickets_to_try(const Document& document, const cluster::ClusterSpec& spec) {
  std::vector<Tried> tried;
  if (spec.release.empty() || spec.coordination == Coordination::kMigration) return tried;
  for (const auto& [mode, key] : known_keys()) {
    if (mode != spec.coordination) continue;
    std::vector<std::string_view> tickets;
    for (const cluster::VersionChange& change : cluster::version_changes()) {
      if (change.coordination != mode || change.role != key.role || change.key != key.name) continue;
      if (!cluster::includes(spec.release, change) && cluster::includes(newest_release(mode), change))
        tickets.push_back(change.ticket);
    }
    for (const std::string& pointer : places_of(document, key)) {
      if (tickets.empty() || !find_stated(document, pointer).empty()) continue;
      add_setting(tried, fmt::format("{}", fmt::join(tickets, " and ")), std::string(key.name), {pointer},
                  key.choices.empty() ? Document(key.default_value) : Document(key.text(key.default_value)));
    }
  }
  return tried;
}

}  // namespace kraftsim::scenario
