// Reads the JVM options of a server. Each is used, known to be harmless, or noted as unread.
// The values of options are never printed, because they may be secrets.
#pragma once

#include <string>
#include <string_view>

#include "sim/ops/config/detail/heap_limit.hpp"
#include "sim/ops/config/node_runtime.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {

/// `options` are separated by white space.
void read_jvm_options(std::string_view options, const Origin& origin, NodeRuntime& runtime);
/// Reads those variables that Kafka's and ZooKeeper's start scripts, or the JVM itself, take options from.
void read_jvm_variables(const Properties& variables, NodeRuntime& runtime);
/// The options in those variables. `heap` applies unless they have KAFKA_HEAP_OPTS.
[[nodiscard]] JvmOptions jvm_options_of(const Properties& variables, const Sourced<std::string>& heap = {});

}  // namespace kraftsim::tools
