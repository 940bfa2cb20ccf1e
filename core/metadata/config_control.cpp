// The names, kinds and limits are those of Kafka 4.1's LogConfig.
#include "core/metadata/config_control.hpp"

#include <algorithm>
#include <charconv>
#include <concepts>
#include <cstdint>
#include <limits>
#include <locale>
#include <map>
#include <sstream>
#include <string_view>

#include "core/metadata/topic_control.hpp"

namespace kraft::metadata {
namespace {

using records::ConfigRecord;
using records::MetadataRecords;

enum class Kind : std::uint8_t { kInteger, kRatio, kFlag, kWord, kList, kReplicas };
struct TopicConfig {
  std::string_view name;
  Kind kind{};
  std::int64_t least = std::numeric_limits<std::int64_t>::min();
  std::string_view words{};  // that are allowed, between commas; empty: any
  std::int64_t most = std::numeric_limits<std::int64_t>::max();
};
constexpr std::int64_t kMaxInt = std::numeric_limits<std::int32_t>::max();
constexpr std::string_view kMinIsrKey = "min.insync.replicas";
constexpr std::string_view kGzipLevelKey = "compression.gzip.level";  // 0 is not a level
constexpr TopicConfig kTopicConfigs[] = {
    {"cleanup.policy", Kind::kList, 0, ",compact,delete,"},
    {kGzipLevelKey, Kind::kInteger, -1, {}, 9},
    {"compression.lz4.level", Kind::kInteger, 1, {}, 17},
    {"compression.type", Kind::kWord, 0, ",uncompressed,zstd,lz4,snappy,gzip,producer,"},
    {"compression.zstd.level", Kind::kInteger, -131'072, {}, 22},
    {"delete.retention.ms", Kind::kInteger, 0},
    {"file.delete.delay.ms", Kind::kInteger, 0},
    {"flush.messages", Kind::kInteger, 1},
    {"flush.ms", Kind::kInteger, 0},
    {"follower.replication.throttled.replicas", Kind::kReplicas},
    {"index.interval.bytes", Kind::kInteger, 0, {}, kMaxInt},
    {"leader.replication.throttled.replicas", Kind::kReplicas},
    {"local.retention.bytes", Kind::kInteger, -2},
    {"local.retention.ms", Kind::kInteger, -2},
    {"max.compaction.lag.ms", Kind::kInteger, 1},
    {"max.message.bytes", Kind::kInteger, 0, {}, kMaxInt},
    {"message.timestamp.after.max.ms", Kind::kInteger, 0},
    {"message.timestamp.before.max.ms", Kind::kInteger, 0},
    {"message.timestamp.type", Kind::kWord, 0, ",CreateTime,LogAppendTime,"},
    {"min.cleanable.dirty.ratio", Kind::kRatio, 0},
    {"min.compaction.lag.ms", Kind::kInteger, 0},
    {kMinIsrKey, Kind::kInteger, 1, {}, kMaxInt},
    {"preallocate", Kind::kFlag},
    {"remote.log.copy.disable", Kind::kFlag},
    {"remote.log.delete.on.disable", Kind::kFlag},
    {"remote.storage.enable", Kind::kFlag},
    {"retention.bytes", Kind::kInteger},
    {"retention.ms", Kind::kInteger, -1},
    {"segment.bytes", Kind::kInteger, 1'048'576, {}, kMaxInt},
    {"segment.index.bytes", Kind::kInteger, 4, {}, kMaxInt},
    {"segment.jitter.ms", Kind::kInteger, 0},
    {"segment.ms", Kind::kInteger, 1},
    {"unclean.leader.election.enable", Kind::kFlag},
};

const TopicConfig* find(std::string_view name) {
  const auto found = std::ranges::find(kTopicConfigs, name, &TopicConfig::name);
  return found == std::end(kTopicConfigs) ? nullptr : found;
}

/// ConfigDef ignores white space around a value and around the items of a list.
std::string trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  return std::string(text.substr(0, text.find_last_not_of(kSpace) + 1));
}

bool is_flag(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text == "true" || text == "false";
}

template <std::integral Number> bool parses(std::string_view text, Number& number) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

/// Not every library's std::from_chars reads these.
bool parses(const std::string& text, records::Float64& number) {
  std::istringstream in(text);
  in.imbue(std::locale::classic());
  return in >> std::noskipws >> number && in.peek() == std::istringstream::traits_type::eof();
}

/// The parts between commas, without the empty ones.
std::vector<std::string> parts(std::string_view text) {
  std::vector<std::string> found;
  while (!text.empty()) {
    const std::size_t comma = std::min(text.find(','), text.size());
    if (comma > 0) found.emplace_back(text.substr(0, comma));
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return found;
}

std::string joined(const std::vector<std::string>& parts) {
  std::string text;
  for (const std::string& part : parts) text += (text.empty() ? "" : ",") + part;
  return text;
}

bool is_among(std::string_view words, const std::string& word) {
  return words.find("," + word + ",") != std::string_view::npos;
}

/// "*", or "partition:broker" for each.
bool is_replicas(const std::string& value) {
  return value == "*" || std::ranges::all_of(parts(value), [](const std::string& part) {
           const std::size_t colon = part.find(':');
           std::int32_t number = 0;
           return colon != std::string::npos && parses(std::string_view(part).substr(0, colon), number) &&
                  parses(std::string_view(part).substr(colon + 1), number);
         });
}

/// Lists of other resources that are appended to: of brokers, and of metrics subscriptions.
constexpr std::string_view kOtherLists =
    ",log.cleanup.policy,listeners,advertised.listeners,metric.reporters,metrics,match,";

bool is_list(const ConfigResource& resource, const std::string& name) {
  if (resource.type != ResourceType::kTopic) return is_among(kOtherLists, name);
  const TopicConfig* config = find(name);
  return config != nullptr && (config->kind == Kind::kList || config->kind == Kind::kReplicas);
}

/// What an append begins with where nothing is set.
std::string default_list(const std::string& name) { return name == "cleanup.policy" ? "delete" : ""; }

/// The names that resources can have, and whether there is such a one, in Kafka's order.
Error check(const Image& image, const ConfigResource& resource) {
  constexpr Error kNoSuchType = Error::kUnsupportedVersion;
  switch (resource.type) {
    case ResourceType::kTopic:
      if (resource.name.empty()) return Error::kInvalidRequest;
      if (!is_valid_topic_name(resource.name)) return Error::kInvalidTopicException;
      return image.topics_by_name.contains(resource.name) ? Error::kNone : Error::kUnknownTopicOrPartition;
    case ResourceType::kBroker: {
      if (resource.name.empty()) return Error::kNone;
      std::int32_t id = -1;
      if (!parses(resource.name, id) || id < 0) return Error::kInvalidRequest;
      const bool registered = image.brokers.contains(NodeId(id)) || image.controllers.contains(NodeId(id));
      return registered ? Error::kNone : Error::kBrokerIdNotRegistered;
    }
    case ResourceType::kClientMetrics:
    case ResourceType::kGroup: return resource.name.empty() ? Error::kInvalidRequest : Error::kNone;
  }
  return kNoSuchType;
}

ConfigRecord config_record(const ConfigResource& resource, const std::string& name,
                           const std::optional<std::string>& value) {
  return {.resource_type = static_cast<std::int8_t>(resource.type),
          .resource_name = resource.name,
          .name = name,
          .value = value};
}

bool has_elr(const Image& image) { return image.features.contains("eligible.leader.replicas.version"); }

/// An eligible leader replica is known to have every committed record only while min.insync.replicas stays as it is
/// (KIP-966). The ClearElrRecords follow all ConfigRecords from `first` on.
void append_elr_resets(const Image& image, std::size_t first, MetadataRecords& records) {
  for (std::size_t i = first, end = records.size(); i < end; ++i) {
    const auto& config = get<ConfigRecord>(records[i]);
    if (config.name != kMinIsrKey || !has_elr(image)) continue;
    const bool of_topic = ResourceType{config.resource_type} == ResourceType::kTopic;
    records.push_back(records::ClearElrRecord{.topic_name = of_topic ? config.resource_name : ""});
  }
}

/// With ELR, the cluster-wide min.insync.replicas cannot be deleted and a single broker cannot have its own.
bool conflicts_with_elr(const Image& image, const ConfigResource& resource, const std::string& name, bool deletes) {
  return resource.type == ResourceType::kBroker && name == kMinIsrKey && (deletes || !resource.name.empty()) &&
         has_elr(image);
}

ConfigResource resource_of(const ConfigChanges& asked) {
  return {ResourceType(asked.resource_type), asked.resource_name};
}

Error alter(const Image& image, const ConfigChanges& asked, MetadataRecords& records) {
  const ConfigResource resource = resource_of(asked);
  MetadataRecords changes;
  bool valid = true;
  for (auto config = asked.configs.begin(); config != asked.configs.end(); ++config) {
    const auto& [name, operation, value] = *config;
    const auto same_key = [&](const auto& other) { return other.name == config->name; };
    if (std::any_of(std::next(config), asked.configs.end(), same_key)) continue;  // the last operation on a key counts
    const ConfigOp op{operation};
    const std::string* before = image.settings.config(resource, name);
    std::optional<std::string> after;
    if (op == ConfigOp::kSet) {
      after = value;
    } else if (op != ConfigOp::kDelete) {
      if (!is_list(resource, name)) return Error::kInvalidConfig;
      std::vector<std::string> list = parts(before != nullptr ? *before : default_list(name));
      for (const std::string& part : parts(value.value_or(""))) {
        const auto found = std::ranges::find(list, part);
        if (op == ConfigOp::kAppend && found == list.end()) list.push_back(part);
        if (op == ConfigOp::kSubtract && found != list.end()) list.erase(found);
      }
      after = joined(list);
    }
    if (conflicts_with_elr(image, resource, name, !after)) return Error::kInvalidConfig;
    valid = valid && (!after || resource.type != ResourceType::kTopic || is_valid_topic_config(name, *after));
    // A broker's are written even if nothing changes, so that it loads its key stores anew (KAFKA-14136).
    const bool same = before == nullptr ? !after : after == *before;
    if (same && resource.type != ResourceType::kBroker) continue;
    changes.push_back(config_record(resource, name, after));
  }
  // Kafka checks the name, then the values, then that the topic exists.
  const Error error = check(image, resource);
  if (!valid && (error == Error::kNone || error == Error::kUnknownTopicOrPartition)) return Error::kInvalidConfig;
  if (error != Error::kNone) return error;
  std::ranges::move(changes, std::back_inserter(records));
  return Error::kNone;
}

}  // namespace

bool is_valid_topic_config(const std::string& name, const std::string& value) {
  const TopicConfig* config = find(name);
  if (config == nullptr) return false;
  const std::string text = trimmed(value);
  std::int64_t integer = 0;
  records::Float64 ratio = 0;
  switch (config->kind) {
    case Kind::kInteger:
      return parses(text, integer) && integer >= config->least && integer <= config->most &&
             (integer != 0 || name != kGzipLevelKey);
    case Kind::kRatio: return parses(text, ratio) && ratio >= 0 && ratio <= 1;
    case Kind::kFlag: return is_flag(text);
    case Kind::kWord: return is_among(config->words, text);
    case Kind::kList:
      return std::ranges::all_of(parts(text), [&](const auto& part) { return is_among(config->words, trimmed(part)); });
    case Kind::kReplicas: return is_replicas(text);
  }
  return false;
}

void append_new_configs(const Image& image, const NewTopic& topic, MetadataRecords& records) {
  const std::size_t first = records.size();
  for (const auto& [name, value] : topic.configs) {
    records.push_back(config_record({ResourceType::kTopic, topic.name}, name, value));
  }
  append_elr_resets(image, first, records);
}

ConfigChanges change_of(const ConfigResource& resource, std::string name, std::string value, ConfigOp op) {
  ConfigChanges changes{.resource_type = static_cast<std::int8_t>(resource.type), .resource_name = resource.name};
  auto& config = changes.configs.emplace_back();
  config.name = std::move(name);
  config.config_operation = static_cast<std::int8_t>(op);
  if (op != ConfigOp::kDelete) config.value = std::move(value);
  return changes;
}

Decision<IncrementalAlterConfigsResponse> decide(const Image& image, const IncrementalAlterConfigsRequest& request) {
  std::map<ConfigResource, int> named;
  for (const ConfigChanges& asked : request.resources) ++named[resource_of(asked)];
  Decision<IncrementalAlterConfigsResponse> decision{.records = {}, .response = answer_to(request)};
  auto result = decision.response.responses.begin();
  for (const ConfigChanges& asked : request.resources) {
    const bool once = named.at(resource_of(asked)) == 1;
    result++->error_code = once ? alter(image, asked, decision.records) : Error::kInvalidRequest;
  }
  append_elr_resets(image, 0, decision.records);
  return decision;
}

}  // namespace kraft::metadata
