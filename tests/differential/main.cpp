// The differential test: sends the same generated requests to the native controller and to Kafka's QuorumController,
// and compares their records and responses. Exits with 1 if a difference is not a known one.
#include <fmt/format.h>

#include <cstdio>
#include <exception>
#include <span>
#include <stdexcept>
#include <string>

#include "sim/model/kafka_engine/differential/known_differences.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "tests/differential/sequence.hpp"

namespace kraft::differential {
namespace {

constexpr const char* kUsage = R"(usage: controller_differential [OPTION]...
  --kafka RELEASE     an installed release (default: the newest supported one)
  --requests N        start sequences until N requests have been compared (default: 10000)
  --seed N            the seed of the first sequence (default: 1)
  --steps N           the maximum length of a sequence (default: 300)
  --keep-going        continue with the next sequence after an unexplained difference
  --verbose           print every step
  --without-kafka     compare two native controllers, which tests this program
  --native KEY=VALUE  change a setting of the native side alone, which should cause a difference
  --list              print the names of the known differences
)";

struct Options {
  SequenceOptions sequence{.release = kraftsim::external::full_release(""), .steps = 300};
  std::int64_t requests = 10'000;
  std::uint64_t seed = 1;
  bool keep_going = false;
  bool list = false;
};

/// Throws std::logic_error.
Options parse(std::span<char*> arguments) {
  Options options;
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string option = arguments[i];
    const auto value = [&] {
      if (++i == arguments.size()) throw std::invalid_argument(option + " needs a value");
      return std::string(arguments[i]);
    };
    if (option == "--kafka") {
      options.sequence.release = kraftsim::external::full_release(value());
    } else if (option == "--requests") {
      options.requests = std::stoll(value());
    } else if (option == "--seed") {
      options.seed = std::stoull(value());
    } else if (option == "--steps") {
      options.sequence.steps = std::stoi(value());
    } else if (option == "--native") {
      const std::string setting = value();
      const std::size_t equals = setting.find('=');
      options.sequence.native_config[setting.substr(0, equals)] = std::stoll(setting.substr(equals + 1));
    } else if (option == "--keep-going") {
      options.keep_going = true;
    } else if (option == "--verbose") {
      options.sequence.verbose = true;
    } else if (option == "--without-kafka") {
      options.sequence.without_kafka = true;
    } else if (option == "--list") {
      options.list = true;
    } else {
      throw std::invalid_argument("unknown option " + option);
    }
  }
  if (options.requests < 1 || options.sequence.steps < 1) throw std::invalid_argument("expected a positive number");
  return options;
}

int run(const Options& options) {
  if (options.list) {
    for (const KnownDifference& difference : known_differences()) fmt::print("{}\n", difference.name);
    return 0;
  }
  Coverage coverage;
  int unexplained = 0;
  for (std::uint64_t seed = options.seed; coverage.requests() < options.requests; ++seed) {
    const std::int64_t compared = coverage.requests();
    const std::optional<std::string> report = run_sequence(seed, options.sequence, coverage);
    if (report) {
      fmt::print("Unexplained difference at {}\n", *report);
      ++unexplained;
    }
    if ((report && !options.keep_going) || coverage.requests() == compared) break;
  }
  fmt::print("{}{} requests, {} unexplained differences\n", coverage.text(), coverage.requests(), unexplained);
  return unexplained == 0 && coverage.requests() >= options.requests ? 0 : 1;
}

}  // namespace
}  // namespace kraft::differential

int main(int argc, char** argv) {
  namespace differential = kraft::differential;
  differential::Options options;
  try {
    options = differential::parse({argv, static_cast<std::size_t>(argc)});
  } catch (const std::logic_error& error) {
    fmt::print(stderr, "invalid arguments: {}\n{}", error.what(), differential::kUsage);
    return 2;
  }
  try {
    return differential::run(options);
  } catch (const kraftsim::external::EngineError& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 69;
  }
}
