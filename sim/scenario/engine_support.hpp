// The limits of the Kafka engines. The scenario reader refuses whatever these rules refuse, and programs that generate
// scenarios avoid it. A refusal is a sentence that states the cause and what is expected instead.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

// `release` is as a scenario states it: "4.1", "4.1.1", or empty for the newest.

/// Why no engine can run this release.
[[nodiscard]] std::optional<std::string> engine_refuses_release(std::string_view release);
/// The same for the engine kafka-full, of a release that the other engines support.
[[nodiscard]] std::optional<std::string> replication_refuses_release(std::string_view release);

/// Why a controller on this engine cannot have this value of a configuration key. The native engine refuses none.
[[nodiscard]] std::optional<std::string> engine_refuses_key(cluster::Engine engine, std::string_view release,
                                                            std::string_view key, std::int64_t value);

/// Why the cluster's controllers cannot form one quorum with the engines that they have.
[[nodiscard]] std::optional<std::string> engine_refuses_quorum(const cluster::ClusterSpec& spec);

/// Why the fault cannot be injected into this cluster. A target that is resolved during the run, such as
/// "active_controller", counts as every controller.
[[nodiscard]] std::optional<std::string> engine_refuses_fault(const cluster::FaultAction& action,
                                                              const cluster::ClusterSpec& spec);

/// Whether Kafka's Raft client can upgrade a static quorum to kraft.version 1.
[[nodiscard]] bool engine_can_finalize(std::string_view release);

}  // namespace kraftsim::scenario
