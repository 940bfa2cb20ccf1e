// Tells the ZooKeeper sessions of a broker from those of tools that log to the same file, such as the check that
// Confluent's image runs before the broker. Both use the same client, which logs the same lines.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "sim/ops/incident/logs/patterns.hpp"

namespace kraftsim::incident {

/// A broker announces each session that it opens. A session that is opened without that belongs to another process.
class ClientSessions {
 public:
  /// Must be given the recognised lines of the broker.
  void add_broker_line(const std::vector<Match>& matches);
  /// Returns whether a line of the ZooKeeper client is the broker's, as far as the lines so far show.
  [[nodiscard]] bool add_client_line(std::string_view text, const std::vector<Match>& matches);

 private:
  std::set<std::int64_t> foreign_;
  bool is_requested_ = false;
  bool is_foreign_ = false;      // the session that was opened or named last
  bool is_established_ = false;  // the session that was opened last
};

}  // namespace kraftsim::incident
