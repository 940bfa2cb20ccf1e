// Translates the way in which a deployment runs one node into the scenario's `supervision` and `disk.size`.
// Probes are related to the node's listeners here; one whose meaning is not certain is left out, with a note.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/config/node_runtime.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {

enum class ProcessRole : std::uint8_t { kBroker, kController, kCombined, kZookeeper };

struct NodeSupervision {
  /// A line of the import's report.
  struct Value {
    std::string name{};
    std::string text{};
    Origin origin{};
  };
  scenario::Document document = scenario::Document::object();  // empty if the node is not supervised
  std::vector<Value> values{};
  std::vector<Note> notes{};
};

/// `role` is that of the simulated process, and `settings` are the node's own.
[[nodiscard]] NodeSupervision node_supervision(const NodeRuntime& runtime, const Properties& settings,
                                               ProcessRole role);

/// The probe's check, with kPort resolved against the node's listeners; kUnknown if it does not apply to the role.
[[nodiscard]] DeclaredProbe::Check resolved_check(const DeclaredProbe& probe, const Properties& settings,
                                                  ProcessRole role);

/// The capacity of the volume that contains the node's metadata log, if it is known.
[[nodiscard]] std::optional<Sourced<std::int64_t>> metadata_volume(const NodeRuntime& runtime,
                                                                   const Properties& settings);
/// "8GiB" or "500MB": exact, with the largest possible unit.
[[nodiscard]] std::string exact_size(std::int64_t bytes);

}  // namespace kraftsim::tools
