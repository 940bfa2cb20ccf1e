// The rules that decide whether a configuration key can affect a simulation.
// The scenario reader warns of each stated key that cannot.
#pragma once

#include <string>
#include <string_view>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

/// A node or a group of clients, with the configuration that it runs with.
struct Configured {
  const cluster::ClusterSpec* spec = nullptr;
  cluster::KeyRole role{};
  cluster::ConfigValues values{};
  std::vector<cluster::DataClients> clients{};  // the producers and the consumers of a clients entry
  std::string_view release{};                   // of a node; empty: the newest

  /// The key's definition for this mode and role; null if there is none.
  [[nodiscard]] const cluster::ConfigKey* find(std::string_view key) const;
  /// The stated value or the default of a key that is defined.
  [[nodiscard]] std::int64_t value(std::string_view key) const;
  friend bool operator==(const Configured&, const Configured&) = default;
};

/// Why the key has no effect there; empty if it can have one.
[[nodiscard]] std::string why_no_effect(const Configured& configured, std::string_view key);
/// Eligible leader replicas (KIP-966) are enabled, so min.insync.replicas comes from the controllers.
[[nodiscard]] bool has_eligible_leader_replicas(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
