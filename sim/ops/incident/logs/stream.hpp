// The lines of one kind of server from one source, reduced to events and facts about the cluster.
// The node that wrote them may be known only after all files have been read, so events do not yet name it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/incident/logs/errors.hpp"
#include "sim/ops/incident/logs/events.hpp"
#include "sim/ops/incident/logs/selection.hpp"
#include "sim/ops/incident/logs/writers.hpp"

namespace kraftsim::incident {

/// Stores a setting if the simulator has the key, and the value is a number or a boolean.
void keep_setting(std::string_view key, std::string_view value, keys::Values& settings);

void keep_earliest(std::optional<Millis>& earliest, Millis at);

/// The first line of a record, and what is known about it.
struct Record {
  const LogLine& line;
  Millis at;
  Citation source;
  Writer writer;
  const std::vector<Match>& matches;
};

class Stream {
 public:
  explicit Stream(Logs& logs) : logs_(&logs) {}

  void add_record(const Record& record);
  void add_continuation(std::string_view text, Citation source);
  void finish();
  /// The node that a line names, or else the one that is starting; unknown if there is neither.
  [[nodiscard]] Node node_of(std::string_view text) const;
  /// The number of events, errors and periods of activity.
  [[nodiscard]] std::size_t size() const {
    return events.size() + errors.runs.size() + log.activity.size() + cluster_ids.size();
  }

  std::set<Node> writers;  // that the lines name; several if brokers share a file, or in an excerpt that merges logs
  bool is_kafka = false;
  bool is_zookeeper = false;
  bool is_server_log = false;
  NodeLog log;
  std::deque<Event> events;
  ErrorRuns errors;
  std::optional<std::string> release;
  std::vector<StatedClusterId> cluster_ids;  // without their origin

 private:
  /// What the stream had before a ZooKeeper session that no line of the broker has accounted for yet.
  struct Doubt {
    std::size_t events = 0;
    std::size_t activities = 0;
    std::optional<Activity> last_activity{};
    bool had_session_timeout = false;
  };

  /// Lasts from its proposal until the followers have returned.
  struct Shrink {
    std::optional<Millis> proposed{};  // until the next update of the ISR
    std::set<std::int32_t> leaving{};  // according to that proposal
    std::set<std::int32_t> removed{};
  };

  void add_activity(Millis at, Citation source);
  void track_start(const Record& record);
  void track_session(const Record& record);
  void name_starter(Node node);
  void add_settings(std::string_view text);
  void add_match(const Match& match, const Context& context);
  void note_speaker(const Pattern& pattern);
  /// Returns whether the match is also an event.
  bool note_facts(const Match& match, Node node);
  void note_partition(const Match& match);
  void note_isr(const Match& match, const Event& event);
  /// Notes the followers that leave and return. Returns whether the line is the outcome of a shrink.
  bool track_isr(const Match& match, const Event& event);
  /// Counts each offline partition once, and notes when all of them have a leader again.
  void track_offline(const Match& match, Event& event);
  void store(const Event& event);
  void release_disconnects(Millis before);

  Logs* logs_;
  Millis now_ = 0;
  Citation source_;
  std::vector<Match> matches_;
  bool is_in_settings_ = false;
  std::optional<Event> possible_start_;  // tools log its line too
  std::optional<Millis> starting_since_;
  Node starter_;  // whose lines without a context these are, if several brokers share the file
  std::optional<Doubt> doubt_;
  std::optional<Event> awaits_exception_;
  std::vector<Event> disconnects_;  // that a failed attempt to connect may yet explain
  std::map<std::pair<EventType, std::int32_t>, std::size_t> latest_;  // of events that are counted, by type and peer
  std::map<std::string, Shrink, std::less<>> shrinks_;                // by partition
  std::map<std::string, Millis, std::less<>> offline_;                // partitions, and when each was last reported
};

}  // namespace kraftsim::incident
