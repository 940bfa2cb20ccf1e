// The starts and exits of each process, according to its own log.
// What other nodes saw of them is in symptoms.hpp.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/incident/log_query.hpp"

namespace kraftsim::incident {

/// One run of a process. Each event is null if the log does not have it.
struct Incarnation {
  Node node;
  const Event* start = nullptr;  // the node's first event if its log begins during the start-up
  const Event* listening = nullptr;
  const Event* ready = nullptr;
  const Event* log_loading = nullptr;  // tells how the previous incarnation ended
  const Event* empty_disk = nullptr;   // only if the node had data before
  const Event* exit = nullptr;         // a signal, a shutdown or a fatal error

  [[nodiscard]] bool fails_to_start() const {
    // A single ZooKeeper server logs no end of its start.
    return start != nullptr && ready == nullptr && exit != nullptr && is(*exit, EventType::kFatalError) &&
           (!node.is_zookeeper || exit->at < start->at + kMinute);
  }
};

/// "fails to start: CAUSE" or "exits after a fatal error: CAUSE". The exit must be a fatal error.
[[nodiscard]] std::string fatal_exit_text(const Logs& logs, const Incarnation& incarnation);

/// Of each node with a log, in order. The first has no start if the node was running when its log begins.
[[nodiscard]] std::map<Node, std::vector<Incarnation>> find_incarnations(const Logs& logs);

}  // namespace kraftsim::incident
