// Splits one line of `kafka-topics --describe` into its fields. The layout is that of TopicCommand (Kafka 0.8.1 and
// later) and ListTopicCommand (0.8.0). Fields are found by their labels, since pasting rarely preserves the tabs.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace kraftsim::tools::describe {

struct TopicLine {
  enum class Kind : std::uint8_t {
    kOther,
    kSummary,          // "Topic: t  PartitionCount: 3 ..."
    kPartition,        // "Topic: t  Partition: 0 ..."
    kLegacyPartition,  // "topic: t  partition: 0 ..." of Kafka 0.8.0, which prints no summary
  };
  Kind kind = Kind::kOther;
  std::string_view name{};
  std::string_view fields{};  // from the label that follows the name
};

/// Text before "Topic:", such as the prefix of `docker compose logs`, is skipped. A comment is kOther.
[[nodiscard]] TopicLine classify_topic_line(std::string_view line);

struct TopicSummary {
  std::string_view id{};
  std::int32_t partitions = 0;
  std::string_view configs{};
  bool is_being_deleted = false;
};
/// Nothing if a field is missing or invalid.
[[nodiscard]] std::optional<TopicSummary> parse_topic_summary(const TopicLine& line);

struct PartitionState {
  std::int32_t index = 0;
  std::int32_t leader = -1;
  std::vector<std::int32_t> replicas{};
  std::vector<std::int32_t> isr{};
  std::vector<std::int32_t> adding{};
  std::vector<std::int32_t> removing{};
  std::vector<std::int32_t> observers{};  // Confluent Server
};
/// Nothing if a field is missing or invalid.
[[nodiscard]] std::optional<PartitionState> parse_partition_state(const TopicLine& line);

}  // namespace kraftsim::tools::describe
