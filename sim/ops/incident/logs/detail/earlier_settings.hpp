// Reads the settings and the release from the lines that precede the selected period.
// A server logs them only when it starts, and they hold for as long as it runs.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/logs/patterns.hpp"

namespace kraftsim::incident {

/// What one start of a Kafka or ZooKeeper server states.
struct StatedSettings {
  Millis at = 0;
  Node node{};  // unknown for ZooKeeper, whose servers share their settings
  keys::Values values{};
  std::optional<std::string> release{};
};

/// The last start of each server among the lines of one source. It creates no node and no event.
class EarlierSettings {
 public:
  void add(const LogLine& line, Millis at);
  [[nodiscard]] std::map<Node, StatedSettings> finish() &&;

 private:
  void add_record(const LogLine& line, Millis at);
  void end_settings();

  std::map<Node, StatedSettings> by_node_;
  StatedSettings open_;  // of the latest "KafkaConfig values:"
  bool is_in_settings_ = false;
  std::vector<Match> matches_;
};

}  // namespace kraftsim::incident
