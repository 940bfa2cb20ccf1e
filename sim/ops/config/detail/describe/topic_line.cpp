// Splits one line of `kafka-topics --describe` into its fields.
#include "sim/ops/config/detail/describe/topic_line.hpp"

#include "sim/ops/config/properties.hpp"
#include "sim/ops/limits.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::tools::describe {
namespace {

/// Removes and returns the text up to `label`, and removes the label. Nothing if there is no such label.
std::optional<std::string_view> take_field(std::string_view& text, std::string_view label) {
  const std::size_t at = text.find(label);
  if (at == lines::kNowhere) return {};
  const std::string_view field = lines::trim(text.substr(0, at));
  text.remove_prefix(at + label.size());
  return field;
}

bool parse_broker_ids(std::string_view text, std::vector<std::int32_t>& ids) {
  if (text.ends_with(',')) return false;
  while (!text.empty()) {
    const auto id = to_number<std::int32_t>(lines::trim(lines::take_until(text, ',')));
    if (!id || *id < 0 || std::ssize(ids) >= kMaxDeployedNodes) return false;
    ids.push_back(*id);
  }
  return true;
}

/// The list of ids at the start of `text`, which further fields may follow.
std::string_view leading_ids(std::string_view text) {
  return lines::trim(text.substr(0, text.find_first_not_of("0123456789, \t")));
}

}  // namespace

TopicLine classify_topic_line(std::string_view line) {
  using Kind = TopicLine::Kind;
  if (line.starts_with('#')) return {};
  if (lines::consume(line, "topic: ")) {
    const std::size_t end = line.find("partition: ");
    if (end == lines::kNowhere || !lines::contains(line, "leader: ")) return {};
    return {Kind::kLegacyPartition, lines::trim(line.substr(0, end)), line.substr(end)};
  }
  line = lines::after(line, "Topic:");
  // A topic name has no colon, so the next one ends the second label.
  const std::string_view head = line.substr(0, line.find(':'));
  if (head.size() == line.size()) return {};
  for (const std::string_view label : {"Partition", "TopicId", "PartitionCount"}) {
    if (!head.ends_with(label)) continue;
    const std::size_t end = head.size() - label.size();
    return {label == "Partition" ? Kind::kPartition : Kind::kSummary, lines::trim(line.substr(0, end)),
            line.substr(end)};
  }
  return {};
}

std::optional<TopicSummary> parse_topic_summary(const TopicLine& line) {
  TopicSummary summary;
  std::string_view rest = line.fields;
  const auto id = take_field(rest, "PartitionCount:");
  const auto count = take_field(rest, "ReplicationFactor:");
  if (!id || !count) return {};
  summary.id = lines::trim(lines::after(*id, "TopicId:"));
  summary.partitions = to_number<std::int32_t>(*count).value_or(0);
  if (summary.partitions < 1) return {};
  const std::size_t deletion = rest.find("MarkedForDeletion:");
  summary.is_being_deleted = deletion != lines::kNowhere && lines::contains(rest.substr(deletion), "true");
  summary.configs = lines::after(rest.substr(0, deletion), "Configs:");
  return summary;
}

std::optional<PartitionState> parse_partition_state(const TopicLine& line) {
  const bool is_legacy = line.kind == TopicLine::Kind::kLegacyPartition;
  std::string_view rest = lines::after(line.fields, ":");
  const auto index = take_field(rest, is_legacy ? "leader:" : "Leader:");
  const auto leader = take_field(rest, is_legacy ? "replicas:" : "Replicas:");
  const auto replicas = take_field(rest, is_legacy ? "isr:" : "Isr:");
  if (!index || !leader || !replicas) return {};
  PartitionState state;
  state.index = to_number<std::int32_t>(*index).value_or(-1);
  state.leader = *leader == "none" ? -1 : to_number<std::int32_t>(*leader).value_or(-2);
  const auto optional_ids = [&](std::string_view label, std::vector<std::int32_t>& ids) {
    return parse_broker_ids(leading_ids(lines::after(rest, label)), ids);
  };
  const bool is_valid = state.index >= 0 && state.leader >= -1 && parse_broker_ids(*replicas, state.replicas) &&
                        !state.replicas.empty() && parse_broker_ids(leading_ids(rest), state.isr) &&
                        optional_ids("Adding Replicas:", state.adding) &&
                        optional_ids("Removing Replicas:", state.removing) &&
                        optional_ids("Observers:", state.observers);
  if (!is_valid) return {};
  return state;
}

}  // namespace kraftsim::tools::describe
