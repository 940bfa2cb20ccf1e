// Most lines match nothing, so each word is first looked up by its initial bytes.
#include "sim/ops/incident/logs/patterns.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>

#include "sim/ops/incident/logs/detail/pattern_table.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using namespace tools::lines;
using pattern_table::kPatterns;

constexpr std::size_t kKeyLength = 5;       // no pattern begins with less literal text
constexpr std::size_t kMessageStart = 400;  // the latest position of a message, after the thread and the logger
constexpr std::size_t kBuckets = 4096;

constexpr std::size_t bucket_of(std::string_view word) {
  std::size_t hash = 0;
  for (std::size_t i = 0; i < kKeyLength; ++i) hash = 31 * hash + static_cast<unsigned char>(word[i]);
  return hash % kBuckets;
}

/// Lists of the patterns of each bucket, in the order of the table. Positions count from 1.
struct PatternIndex {
  std::array<std::uint8_t, kBuckets> first{};
  std::array<std::uint8_t, std::size(kPatterns) + 1> next{};
};
constexpr PatternIndex kIndex = [] {
  static_assert(std::size(kPatterns) < 256);
  PatternIndex index;
  for (std::size_t position = std::size(kPatterns); position > 0; --position) {
    std::uint8_t& head = index.first[bucket_of(kPatterns[position - 1].text)];
    index.next[position] = head;
    head = static_cast<std::uint8_t>(position);
  }
  return index;
}();

/// Negative numbers do not match: Kafka uses them for "none" and for bootstrap servers.
template <class Number> bool take_number(std::string_view& text, Number& number, int base = 10) {
  if (text.starts_with('-')) return false;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc()) return false;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

std::string_view take_prefix(std::string_view& text, std::size_t length) {
  const std::string_view prefix = text.substr(0, length);
  text.remove_prefix(prefix.size());
  return prefix;
}

bool capture(std::string_view field, std::string_view& text, Match& match) {
  constexpr std::int64_t kLargestValue = std::int64_t{1} << 48;  // keeps sums of times from overflowing
  if (field == "peer") return take_number(text, match.peer);
  if (field == "self") return take_number(text, match.self);
  if (field == "epoch") return take_number(text, match.epoch);
  if (field == "value") return take_number(text, match.value) && match.value < kLargestValue;
  if (field == "hex") {
    std::uint64_t bits = 0;
    const bool found = take_number(text, bits, 16);
    match.value = static_cast<std::int64_t>(bits);
    return found;
  }
  if (field == "name") {
    match.name = take_prefix(text, text.find(' '));
  } else {
    (field == "ids" ? match.ids.emplace() : match.kept) = take_prefix(text, text.find_first_not_of("0123456789, "));
  }
  return true;
}

bool matches_pattern(std::string_view pattern, std::string_view text, Match& match) {
  while (!pattern.empty()) {
    if (consume(pattern, "{")) {
      if (!capture(take_until(pattern, '}'), text, match)) return false;
      continue;
    }
    const bool skips = consume(pattern, "*");
    std::size_t length = 0;
    while (length < pattern.size() && pattern[length] != '*' && pattern[length] != '{') {
      if (!skips && (length == text.size() || text[length] != pattern[length])) return false;
      ++length;
    }
    const std::string_view literal = take_prefix(pattern, length);
    const std::size_t at = skips ? text.find(literal) : 0;
    if (at == kNowhere) return false;
    text.remove_prefix(at + length);
  }
  return true;
}

struct ContextForm {
  std::string_view start;
  std::string_view before_id;  // later in the brackets; empty if the id follows `start`
  bool is_broker = false;
  bool is_controller = false;
  bool is_raft = false;
  bool is_fetcher = false;
};
constexpr ContextForm kContexts[] = {
    {"RaftManager ", "d=", false, false, true},
    {"QuorumController id=", "", false, true},
    {"ControllerServer id=", "", false, true},
    {"Controller id=", "", true},
    {"Controller ", "", false, true},
    {"Broker id=", "", true},
    {"BrokerServer id=", "", true},
    {"BrokerLifecycleManager id=", "", true},
    {"KafkaServer id=", "", true},
    {"Kafka Server ", "", true},
    {"GroupMetadataManager brokerId=", "", true},
    {"GroupCoordinator ", "", true},
    {"ReplicaFetcher replicaId=", "", true, false, false, true},
    {"ReplicaManager broker=", "", true},
    {"Partition ", " broker=", true},
    {"BrokerToControllerChannelManager ", "="},
    {"NodeToControllerChannelManager id=", ""},
    {"KafkaRaftServer nodeId=", ""},
    {"SharedServer id=", ""},
    {"MetadataLoader id=", ""},
};

}  // namespace

void match_patterns(std::string_view text, std::vector<Match>& matches) {
  matches.clear();
  const std::size_t end = std::min(kMessageStart, text.size() - std::min(text.size(), kKeyLength));
  for (std::size_t at = 0; at < end && matches.empty(); at = std::min(end, text.find(' ', at)) + 1) {
    for (std::size_t position = kIndex.first[bucket_of(text.substr(at))]; position != 0;
         position = kIndex.next[position]) {
      Match match{.pattern = &kPatterns[position - 1]};
      const auto has_type = [&](const Match& earlier) { return earlier.pattern->type == match.pattern->type; };
      if (std::ranges::none_of(matches, has_type) && matches_pattern(match.pattern->text, text.substr(at), match))
        matches.push_back(match);
    }
  }
}

Context context_of(std::string_view text) {
  text = text.substr(0, kMessageStart);
  for (text = after(text, "["); !text.empty(); text = after(text, "[")) {
    Context context;
    std::string_view inside = text.substr(0, text.find(']'));
    context.node.is_zookeeper = consume(inside, "myid:") || consume(inside, "myid=");
    if (context.node.is_zookeeper && take_number(inside, context.node.id)) return context;
    for (const ContextForm& form : kContexts) {
      if (!inside.starts_with(form.start.front()) || !inside.starts_with(form.start)) continue;
      std::string_view id = after(inside.substr(form.start.size()), form.before_id);
      if (!take_number(id, context.node.id)) continue;
      // Before Kafka 1.0, the controller of ZooKeeper mode wrote "[Controller 1]:".
      const bool is_old = form.is_controller && text.substr(inside.size()).starts_with("]:");
      return {context.node, form.is_broker || is_old, form.is_controller && !is_old, form.is_raft, form.is_fetcher};
    }
  }
  return {};
}

Failure failure_in(std::string_view exception) {
  exception = exception.substr(0, kMessageStart);
  if (contains(exception, "Connection refused")) return Failure::kRefused;
  if (contains(exception, "timed out") || contains(exception, "NoRouteToHost")) return Failure::kTimeout;
  return contains(exception, "EOFException") || contains(exception, "Connection reset") ? Failure::kClosed
                                                                                        : Failure::kUnstated;
}

std::vector<std::int32_t> ids_in(std::string_view list) {
  std::vector<std::int32_t> ids;
  while (!list.empty()) {
    std::string_view item = trim(take_until(list, ','));
    if (std::int32_t id = 0; take_number(item, id)) ids.push_back(id);
  }
  return ids;
}

}  // namespace kraftsim::incident
