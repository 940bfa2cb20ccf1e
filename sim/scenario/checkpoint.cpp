// A snapshot holds things as they are, not how they came about: one record for each broker, topic and partition.
#include "sim/scenario/checkpoint.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "core/metadata/settings.hpp"
#include "core/records/bytes.hpp"
#include "sim/scenario/newer_format.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::scenario {
namespace {

using kraft::NodeId;
using kraft::protocol::PartitionRecord;

constexpr std::int64_t kLargestCheckpoint = std::int64_t{1} << 31;

struct Found {
  std::map<NodeId, NodeId> brokers;  // their ids here
  std::map<kraft::TopicId, std::string> names;
  std::map<std::string, std::int32_t> min_insync;  // of topics that have their own, by name
  std::map<kraft::TopicId, std::map<kraft::PartitionId, std::vector<NodeId>>> replicas;
};

/// Says what is wrong, or nothing.
std::string read(const std::string& text, Found& found) {
  kraft::protocol::Reader in(std::as_bytes(std::span(text)));
  const std::vector<kraft::records::BatchRef> batches = kraft::records::read_batches(in);
  if (in.error()) {
    const std::string newer = newer_batches(std::as_bytes(std::span(text)));
    return fmt::format("cannot be read at byte {}: {}", in.error()->offset, newer.empty() ? in.error()->what : newer);
  }
  const auto* last =
      batches.empty() ? nullptr : get_if<kraft::records::ControlRecords>(&batches.back()->records);
  if (last == nullptr || !holds_alternative<kraft::protocol::SnapshotFooterRecord>(last->back())) {
    return "has no snapshot footer: it is truncated or is not a snapshot";
  }
  for (const kraft::records::BatchRef& batch : batches) {
    const auto* records = get_if<kraft::records::MetadataRecords>(&batch->records);
    if (records == nullptr) continue;
    for (const kraft::records::MetadataRecord& record : *records) {
      visit(kraft::overloaded{
                     [&](const kraft::protocol::RegisterBrokerRecord& r) { found.brokers[r.broker_id] = NodeId(); },
                     [&](const kraft::protocol::TopicRecord& r) { found.names[r.topic_id] = r.name; },
                     [&](const PartitionRecord& r) {
                       auto& replicas = found.replicas[r.topic_id][r.partition_id];
                       std::ranges::copy_if(r.replicas, std::back_inserter(replicas), [&](NodeId id) {
                         return std::ranges::find(r.removing_replicas, id) == r.removing_replicas.end();
                       });
                     },
                     [&](const kraft::protocol::ConfigRecord& r) {
                       const bool of_topic =
                           r.resource_type == static_cast<std::int8_t>(kraft::metadata::ResourceType::kTopic);
                       if (!of_topic || r.name != cluster::kMinInsync || !r.value) return;
                       std::from_chars(r.value->data(), r.value->data() + r.value->size(),
                                       found.min_insync[r.resource_name]);
                     },
                     [](const auto&) {}},
                 record);
    }
  }
  std::int32_t number = 0;
  for (auto& [theirs, ours] : found.brokers) ours = cluster::broker_id(++number);
  return {};
}

/// With as many replicas of each partition: some may be about to move.
cluster::TopicSpec topic(const std::string& name, const std::map<kraft::PartitionId, std::vector<NodeId>>& partitions,
                         const std::map<NodeId, NodeId>& brokers) {
  cluster::TopicSpec topic{.partitions = static_cast<std::int32_t>(partitions.size()), .name = name, .replicas = {}};
  std::size_t least = brokers.size();
  for (const auto& [number, replicas] : partitions) {
    std::vector<NodeId>& here = topic.replicas.emplace_back();
    for (const NodeId id : replicas) {
      if (const auto known = brokers.find(id); known != brokers.end()) here.push_back(known->second);
    }
    least = std::min(least, here.size());
  }
  for (std::vector<NodeId>& replicas : topic.replicas) replicas.resize(least);
  topic.replication = static_cast<std::int32_t>(least);
  return topic;
}

}  // namespace

void add_checkpoint(const Value& root, const std::filesystem::path& folder, const std::string* content,
                    Scenario& scenario, Problems& problems) {
  const Value* cluster = root.find("cluster");
  const Value* named = cluster == nullptr ? nullptr : cluster->find("checkpoint");
  if (named == nullptr || named->kind != Value::Kind::kString || scenario.clusters.empty()) return;
  const auto wrong = [&](std::string what) { problems.add(named->place, "/cluster/checkpoint", std::move(what)); };
  const std::filesystem::path path = folder / named->text;
  TextFile file = content != nullptr ? TextFile{.text = *content, .error = {}}
                                     : read_text_file(path, kLargestCheckpoint, "checkpoint");
  if (!file.error.empty()) return wrong(fmt::format("{}: {}", path.string(), file.error));
  Found found;
  if (const std::string what = read(file.text, found); !what.empty()) {
    return wrong(fmt::format("{} {}", path.string(), what));
  }
  if (found.brokers.size() > scenario.clusters.front().brokers.size()) {
    return wrong(fmt::format("the checkpoint has topics on {} brokers, but the cluster has only {}",
                             found.brokers.size(), scenario.clusters.front().brokers.size()));
  }
  for (const auto& [id, partitions] : found.replicas) {
    cluster::TopicSpec added = topic(found.names[id], partitions, found.brokers);
    if (added.replication == 0) continue;  // whoever had them is gone
    if (const auto own = found.min_insync.find(added.name); own != found.min_insync.end()) {
      added.min_insync = own->second;
    }
    for (cluster::ClusterSpec& spec : scenario.clusters) spec.topics.push_back(added);
  }
  problems.add_source({.path = path.string(), .text = std::move(file.text)});  // the scenario's hash covers it
}

}  // namespace kraftsim::scenario
