// Limits on the input of the commands that read a real cluster's files. docs/inputs.md lists them.
// Readers check them while they read, so that oversized input is refused before it exhausts memory.
#pragma once

#include <cstdint>

namespace kraftsim::tools {

inline constexpr std::int64_t kMaxSettingsBytes = 4 << 20;    // properties, zoo.cfg, .env files and scripts
inline constexpr std::int64_t kMaxYamlBytes = 64 << 20;       // of a file, and of its text after aliases are expanded
inline constexpr std::int64_t kMaxDescribeBytes = 256 << 20;  // output of Kafka's command-line tools
inline constexpr int kMaxYamlValues = 2'000'000;              // after aliases are expanded
inline constexpr int kMaxNesting = 100;                       // of YAML, interpolation, `extends` and scripts
inline constexpr int kMaxDeployedNodes = 10'000;              // brokers, controllers and ZooKeeper servers
inline constexpr std::int64_t kMaxImportedReplicas = 10'000'000;

}  // namespace kraftsim::tools
