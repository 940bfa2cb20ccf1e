// Converts a Deployment to JSON. Every setting passes through the checks in secrets.hpp.
#include "sim/ops/import/deployment_json.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "sim/ops/config/secrets.hpp"
#include "sim/support/control_characters.hpp"

namespace kraftsim::tools {
namespace shown {
namespace {

using Json = nlohmann::json;  // the ordered variant takes linear time to insert a key

const char* mode_name(MetadataMode mode) {
  switch (mode) {
    case MetadataMode::kKraft: return "kraft";
    case MetadataMode::kZookeeper: return "zookeeper";
    case MetadataMode::kMigrating: return "migrating";
    case MetadataMode::kUnknown: break;
  }
  return "unknown";
}

Json settings(const Properties& properties) {
  Json result = Json::object();
  for (const auto& [key, value] : properties) {
    if (!is_printable_key(key, value)) continue;
    result[key] = {{"value", listed_value(key, value)}, {"origin", properties.origin(key).text()}};
  }
  return result;
}

Json node(const Deployment::Node& each) {
  return {{"from", each.from},
          {"origin", each.origin.text()},
          {"hosts", each.hosts},
          {"ephemeral_storage", each.ephemeral_storage.has_value()},
          {"settings", settings(each.settings)}};
}

Json server(const Deployment::ZookeeperServer& each) {
  return {{"origin", each.origin.text()},
          {"hosts", each.hosts},
          {"observer", each.is_observer},
          {"ephemeral_storage", each.ephemeral_storage.has_value()},
          {"settings", settings(each.settings)}};
}

Json topic(const Deployment::Topic& each) {
  Json placement = Json::array();
  for (const Deployment::Partition& partition : each.placement) placement.emplace_back(partition.replicas);
  return {{"name", each.name},
          {"partitions", each.partitions},
          {"replicas", each.replicas},
          {"min_insync_replicas", each.min_insync},
          {"origin", each.origin.text()},
          {"placement", std::move(placement)},
          {"configs", settings(each.configs)}};
}

Json note(const Note& each) {
  return {{"kind", each.kind == Note::Kind::kAssumed ? "assumed" : "ignored"},
          {"text", each.text},
          {"subject", each.subject},
          {"origin", each.origin.text()}};
}

template <class Range, class Convert> Json array_of(const Range& range, Convert convert) {
  Json result = Json::array();
  for (const auto& each : range) result.push_back(convert(each));
  return result;
}

}  // namespace
}  // namespace shown

std::string deployment_json(const Deployment& deployment) {
  using shown::array_of;
  using shown::Json;
  Json result = Json::object();
  result["files"] =
      array_of(deployment.files, [](const auto& file) { return Json{{"path", file.first}, {"format", file.second}}; });
  result["mode"] = shown::mode_name(metadata_mode(deployment));
  result["has_all_nodes"] = deployment.has_all_nodes;
  result["releases"] = array_of(deployment.releases, [](const Release& release) {
    return Json{{"version", release.text()}, {"origin", release.origin.text()}};
  });
  result["nodes"] = array_of(deployment.nodes, shown::node);
  result["zookeeper"] = array_of(deployment.zookeeper, shown::server);
  result["topics"] = array_of(deployment.topics, shown::topic);
  result["known_brokers"] = array_of(deployment.known_brokers, [](const auto& broker) { return broker.first; });
  result["cluster_config"] = shown::settings(deployment.cluster_config);
  Json& of_brokers = result["broker_configs"] = Json::object();
  for (const auto& [id, values] : deployment.broker_configs) of_brokers[std::to_string(id)] = shown::settings(values);
  result["notes"] = array_of(deployment.notes, shown::note);
  return support::replace_controls(result.dump(2, ' ', false, Json::error_handler_t::replace), '?', "\n") + "\n";
}

}  // namespace kraftsim::tools
