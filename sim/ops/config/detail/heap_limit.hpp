// Compares the heap of a server's JVM with the memory limit of its container.
// Memory is not simulated, so a heap that does not fit withholds a pass.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/config/node_runtime.hpp"

namespace kraftsim::tools {

/// Texts with options that are separated by white space, in the order in which the JVM reads them.
using JvmOptions = std::vector<Sourced<std::string>>;

/// Withholds a pass if the heap leaves no memory for the rest of the process. `limit` is in bytes.
void check_heap(const JvmOptions& options, std::optional<std::int64_t> limit, NodeRuntime& runtime);

}  // namespace kraftsim::tools
