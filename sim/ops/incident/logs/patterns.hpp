// Matches the text of a line against the recognised messages, which pattern_table.hpp lists.
// It must not know about other lines.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

/// The process that logs a message.
enum class Speaker : std::uint8_t {
  kKafka,
  kKafkaClient,  // any Kafka client logs it too, so it counts only with the context of a server's component
  kKraft,
  kKraftController,
  kZookeeperBroker,
  kZookeeperClient,
  kZookeeperServer,
  kAnyServer,
  kAnyProcess,  // Kafka's tools log it too
};

/// In `text`, '*' skips to the next literal text. {peer}, {self}, {epoch}, {value} and {hex} are numbers, {name} is a
/// word, and {ids} and {kept} are lists of ids. A message with {ids} is one event for each id that is not in {kept}.
struct Pattern {
  Speaker speaker;
  std::int32_t first_release;  // of Kafka: 309 for 3.9
  std::int32_t last_release;
  EventType type;
  std::string_view text;
  std::uint8_t detail = 0;
  const keys::Declaration* key = nullptr;  // of a kSetting
};
inline constexpr std::int32_t kOldestRelease = 303;
inline constexpr std::int32_t kNewestRelease = 404;

struct Match {
  const Pattern* pattern = nullptr;
  std::int32_t peer = kUnknownId;
  std::int32_t self = kUnknownId;
  std::int32_t epoch = 0;
  std::int64_t value = 0;
  std::string_view name{};
  std::optional<std::string_view> ids{};
  std::string_view kept{};
};

/// Replaces `matches` by those of the first recognised message in `text`. Of each event type, the first pattern counts.
void match_patterns(std::string_view text, std::vector<Match>& matches);

/// The context that Kafka and ZooKeeper put before a message, such as "[RaftManager id=1]".
struct Context {
  Node node{};
  bool is_broker = false;
  bool is_controller = false;  // of KRaft
  bool is_raft = false;        // its peers are voters
  bool is_fetcher = false;     // its peers are the leaders of partitions
};
[[nodiscard]] Context context_of(std::string_view text);

[[nodiscard]] Failure failure_in(std::string_view exception);
/// "1, 2,3".
[[nodiscard]] std::vector<std::int32_t> ids_in(std::string_view list);

}  // namespace kraftsim::incident
