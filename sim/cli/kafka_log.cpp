// Parses the log options and formats Kafka's log lines.
#include "sim/cli/kafka_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <string>

#include "sim/cli/common.hpp"
#include "sim/scenario/engine_choice.hpp"

namespace kraftsim::cli {
namespace kafka_log {
namespace {

external::LogLevel parse_level(const std::string& given) {
  const auto matches = [&](std::string_view name) {
    return std::ranges::equal(name, given, {}, {}, [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  };
  const auto& names = external::kLogLevelNames;
  const auto found = std::find_if(names.begin() + 1, names.end(), matches);
  if (found == names.end()) {
    throw UsageError(fmt::format("--kafka-log-level: expected one of error|warn|info|debug|trace, got '{}'", given));
  }
  return static_cast<external::LogLevel>(found - names.begin());
}

std::string line_text(const external::LogLine& logged, cluster::Naming naming) {
  constexpr std::int64_t kMicrosPerSecond = 1'000'000;
  const std::int64_t micros = kraft::nanos(logged.at) / 1000;
  const std::string time = fmt::format("{}{}.{:06}", micros < 0 ? "-" : "", std::abs(micros) / kMicrosPerSecond,
                                       std::abs(micros) % kMicrosPerSecond);
  return fmt::format("{:>11} {} {:<5} {}: {}\n", time, cluster::name(logged.node, naming),
                     external::kLogLevelNames.at(static_cast<std::size_t>(logged.level)), logged.logger, logged.text);
}

void write_lines(const std::vector<scenario::RunResult>& runs, const OutputFile::Sink& sink) {
  constexpr std::size_t kChunk = std::size_t{1} << 20U;
  std::string text;
  for (const scenario::RunResult& run : runs) {
    for (const external::LogLine& logged : run.engine_log) {
      text += line_text(logged, run.measures.naming());
      if (text.size() < kChunk) continue;
      sink(text);
      text.clear();
    }
  }
  sink(text);
}

}  // namespace
}  // namespace kafka_log

void add_kafka_log_options(Options& options) {
  namespace po = boost::program_options;
  const auto check = [](const std::string& given) { static_cast<void>(kafka_log::parse_level(given)); };
  options.add_options()("kafka-log", po::value<std::string>()->value_name("FILE"),
                        "write the log of a Kafka engine, with simulated timestamps, to FILE (- for stdout)");
  options.add_options()("kafka-log-level", po::value<std::string>()->value_name("LEVEL")->notifier(check),
                        "error, warn, info, debug or trace, for --kafka-log and --trace (default: info)");
}

external::LogLevel kafka_log_level(const Arguments& arguments) {
  if (arguments.contains("kafka-log-level")) {
    return kafka_log::parse_level(arguments["kafka-log-level"].as<std::string>());
  }
  return arguments.contains("kafka-log") ? external::LogLevel::kInfo : external::LogLevel::kOff;
}

KafkaLog::KafkaLog(const Arguments& arguments, const scenario::Scenario& scenario)
    : to_stdout_(arguments.contains("kafka-log") && arguments["kafka-log"].as<std::string>() == "-"),
      file_(to_stdout_ ? std::nullopt : output(arguments, "kafka-log")) {
  if (kafka_log_level(arguments) == external::LogLevel::kOff) return;
  if (!to_stdout_ && !file_ && !arguments.contains("trace")) {
    throw UsageError("expected --kafka-log FILE or --trace FILE for Kafka's log lines, got no file");
  }
  if (scenario::engine_releases(scenario).empty()) {
    throw UsageError("--kafka-log: expected a Kafka engine, but every node is native; add --engine kafka");
  }
}

void KafkaLog::write(const std::vector<scenario::RunResult>& runs) const {
  if (to_stdout_) kafka_log::write_lines(runs, [](std::string_view text) { print(std::string(text)); });
  if (file_) file_->write([&](const OutputFile::Sink& sink) { kafka_log::write_lines(runs, sink); });
}

}  // namespace kraftsim::cli
