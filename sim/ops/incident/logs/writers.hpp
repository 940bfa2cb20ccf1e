// Decides which kind of process wrote a line. Servers, tools and clients can share one file.
// It must not know about other lines.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/ops/incident/logs/layout.hpp"
#include "sim/ops/incident/logs/patterns.hpp"

namespace kraftsim::incident {

enum class Writer : std::uint8_t {
  kUnstated,  // the line names no package, so it is taken to continue the previous one's process
  kKafka,
  kKafkaAuxiliary,  // a logger of Kafka that has a file of its own, such as the controller's
  kZookeeper,
  kZookeeperClient,  // of a broker or of a tool
  kLibrary,          // any process can log it, so it does not show that a server is running
  kOther,            // a tool, a client or an application
};

/// By the logger, and by the message if that is not enough.
[[nodiscard]] Writer writer_of(const LogLine& line, const std::vector<Match>& matches);

}  // namespace kraftsim::incident
