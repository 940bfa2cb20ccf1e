// Installation: the changes that an operator has made to a node for its next start, and what its earlier starts have
// left behind that the next one checks. Installer applies and checks them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::kraft_host {

struct Installation {
  struct Pending {
    std::string release{};  // empty: unchanged
    std::optional<std::vector<cluster::VoterAddress>> voters{};
    bool deletes_quorum_state = false;
  };
  std::optional<Pending> pending{};
  std::vector<kraft::NodeId> recorded_voters{};  // currentVoters in its quorum-state file; empty: there is no file
  std::uint64_t recorded_on_disk = 0;            // the generation of the disk with that file
  bool voters_rewritten = false;
  std::uint32_t deleted_quorum_states = 0;
  std::uint64_t level_reported_by = 0;  // the last incarnation that reported an unsupported feature level
  /// Everything that decides whether a process supports the feature levels. Its release is fixed for an incarnation.
  struct LevelCheck {
    std::uint64_t incarnation = 0;
    std::int16_t metadata_version = 0;
    std::int16_t kraft_version = 0;
    std::int16_t cluster_metadata_version = 0;
    friend bool operator==(const LevelCheck&, const LevelCheck&) = default;
  };
  LevelCheck last_level_check{};  // an equal check is not repeated
};

/// The metadata.version that the cluster was formatted with: as the scenario says, or else the newest that all of its
/// nodes support.
[[nodiscard]] std::int16_t initial_metadata_version(const cluster::ClusterSpec& spec);
/// The newest that all nodes support at the start. The cluster must name a release.
[[nodiscard]] std::int16_t newest_common_metadata_version(const cluster::ClusterSpec& spec);

/// Whether this controller formats a cluster with ELR: as its configuration states, or else by the metadata.version.
[[nodiscard]] bool starts_with_elr(const cluster::ClusterSpec& spec, const cluster::NodeSpec& controller);
/// Whether group.version is 1 at the start.
[[nodiscard]] bool has_consumer_protocol(const cluster::ClusterSpec& spec);
/// Whether `kafka-features.sh upgrade --release-version` with this version enables ELR and a dynamic quorum.
[[nodiscard]] bool release_enables_elr(std::string_view version);
/// The static min.insync.replicas of the brokers: their common value, or that of their role if they differ.
[[nodiscard]] std::int32_t brokers_min_isr(const cluster::ClusterSpec& spec);
/// The controller's static min.insync.replicas, which becomes the cluster's when ELR is enabled.
[[nodiscard]] std::int32_t controller_min_isr(const cluster::ClusterSpec& spec, const cluster::NodeSpec& controller);

}  // namespace kraftsim::kraft_host
