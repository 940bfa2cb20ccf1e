// The options --kafka-log and --kafka-log-level, which write the log lines of Kafka's own code.
// Each line has the simulated time since the scenario's time 0, the node, the level, the logger and the message.
#pragma once

#include <optional>
#include <vector>

#include "sim/cli/command.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::cli {

void add_kafka_log_options(Options& options);

/// The level that a run must record; kOff without these options.
[[nodiscard]] external::LogLevel kafka_log_level(const Arguments& arguments);

class KafkaLog {
 public:
  /// Reserves the file. Throws UsageError if the options are given although no controller runs Kafka's code.
  KafkaLog(const Arguments& arguments, const scenario::Scenario& scenario);

  /// Does nothing without --kafka-log.
  void write(const std::vector<scenario::RunResult>& runs) const;

 private:
  bool to_stdout_;
  std::optional<OutputFile> file_;
};

}  // namespace kraftsim::cli
