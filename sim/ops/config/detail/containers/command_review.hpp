// Accounts for every command of a deployment's containers: it is used, known to be harmless, or reported as unread.
// An unread command withholds a pass if it can reach a log directory, or runs one of Kafka's administration tools.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/ops/config/detail/containers/log_directories.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"

namespace kraftsim::tools::containers {

/// When the commands of a container run.
enum class CommandRole : std::uint8_t {
  kServerStart,  // whenever a server starts
  kHook,         // in a lifecycle hook, probe or health check
  kHelper,       // in a container without a server
};

struct ReviewedCommands {
  ContainerCommands run{};
  CommandRole role{};
};

/// Adds topics, defects and notes. Call it after the nodes are added, because their settings complete the topics.
void review_commands(const std::vector<ReviewedCommands>& all, const LogDirectories& directories,
                     Deployment& deployment);

}  // namespace kraftsim::tools::containers
