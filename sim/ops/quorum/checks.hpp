// What the checks of `quorum describe` share: their table rows, and helpers for reading nodes and reporting problems.
// A check reports only what the given files show; its row lists the inputs that it needs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/node_settings.hpp"
#include "sim/ops/quorum/problem.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools::checks {

using cluster::Advice;
using cluster::KafkaDocs;
using cluster::Remedy;
using kraft::NodeId;
using kraft::protocol::Endpoint;
using Severity = Problem::Severity;

/// The inputs that a check can need, as bits. quorum_evidence.cpp describes them.
enum Input : std::uint16_t {
  // Of each node
  kLogDirectory = 1U << 0U,
  kConfiguration = 1U << 1U,
  kCompleteConfiguration = 1U << 2U,
  kResolvedValues = 1U << 3U,    // no placeholder in any value
  kResolvedTopology = 1U << 4U,  // none in the id, roles, listeners or controller addresses
  kReadableLog = 1U << 5U,
  // Of the cluster
  kAnyMetadataLog = 1U << 6U,
  kVoterSet = 1U << 7U,
  kRelease = 1U << 8U,
  kToolOutput = 1U << 9U,
  kZookeeperData = 1U << 10U,
  kEnsemble = 1U << 11U,
  kKnownFormat = 1U << 12U,
};
inline constexpr unsigned kTopology = kConfiguration | kResolvedTopology;
inline constexpr unsigned kOwnLog = kLogDirectory | kReadableLog;

/// Collects the problems that one check finds.
class Findings {
 public:
  Findings(ProblemCode code, std::vector<Problem>& problems) : code_(code), problems_(problems) {}

  Findings& problem(std::string message, Advice advice);
  Findings& warning(std::string message, Advice advice);
  Findings& add(cluster::Problem problem);
  // The following attribute the problem that was added last.
  /// To a node, and to the line that sets `key` in its configuration.
  Findings& setting(const QuorumNode& node, std::string_view key);
  /// To a node, and to the line that sets `key` in its meta.properties.
  Findings& meta(const QuorumNode& node, std::string_view key);
  /// To a node, and to a file in its log directory.
  Findings& file(const QuorumNode& node, std::string_view name = {});
  Findings& node(NodeId id);
  Findings& origin(const Origin& origin);

 private:
  ProblemCode code_;
  std::vector<Problem>& problems_;
};

inline constexpr std::string_view kLogFolder = "__cluster_metadata-0";
inline constexpr std::string_view kQuorumStateFile = "__cluster_metadata-0/quorum-state";
inline constexpr std::string_view kVotersKey = "controller.quorum.voters";
inline constexpr std::string_view kBootstrapKey = "controller.quorum.bootstrap.servers";

struct Check {
  enum class Scope : std::uint8_t { kAll, kKraft, kZookeeper };  // a migrating cluster is in every scope

  ProblemCode code;
  void (*run)(const Quorum&, Findings&);  // reports only what the given files show
  Scope scope;
  unsigned needs;               // of Input
  bool compares_nodes = false;  // it needs the inputs of two nodes
  bool any_format = false;      // it is valid for files that are newer than this kraftsim
};

[[nodiscard]] std::span<const Check> identity_checks();
[[nodiscard]] std::span<const Check> storage_checks();
[[nodiscard]] std::span<const Check> config_checks();
[[nodiscard]] std::span<const Check> release_checks();
[[nodiscard]] std::span<const Check> voter_checks();
[[nodiscard]] std::span<const Check> endpoint_checks();
[[nodiscard]] std::span<const Check> security_checks();
[[nodiscard]] std::span<const Check> registration_checks();
[[nodiscard]] std::span<const Check> election_checks();
[[nodiscard]] std::span<const Check> zookeeper_checks();
/// The problems that only deployment files or the output of kafka-topics show.
[[nodiscard]] std::vector<Problem> deployment_problems(const Quorum& quorum);
/// The problems of the networks, names and published ports of containers.
[[nodiscard]] std::vector<Problem> container_network_problems(const Quorum& quorum);
/// The checks for the cluster's metadata mode, in the order of the report.
[[nodiscard]] std::vector<Check> applicable_checks(const Quorum& quorum);

/// "node 1 (PATH)".
[[nodiscard]] std::string named(const QuorumNode& node);
/// The value of a setting; empty if it is absent or assumed, has a placeholder, or must not be printed.
[[nodiscard]] std::string known_value(const QuorumNode& node, std::string_view key);
[[nodiscard]] std::vector<std::string> known_list(const QuorumNode& node, std::string_view key);
/// The listeners in `key` that have no placeholder.
[[nodiscard]] std::vector<Endpoint> known_listeners(const QuorumNode& node, std::string_view key);
/// Whether its broker.id or node.id is known and is not a number.
[[nodiscard]] bool has_invalid_id(const QuorumNode& node);
/// Whether a placeholder hides the node's identity, listeners or voters.
[[nodiscard]] bool has_unresolved_topology(const QuorumNode& node);
/// Whether it is a ZooKeeper-mode broker that ignores the KRaft settings, because it takes no part in a migration.
[[nodiscard]] bool ignores_controllers(const QuorumNode& node);
/// The well-formed entries of the node's controller.quorum.voters, by id.
[[nodiscard]] std::map<std::int32_t, Endpoint> configured_voters(const QuorumNode& node);
/// The configuration as Kafka reads it, apart from the errors that other checks report. Throws SettingError.
[[nodiscard]] NodeSettings as_kafka_reads(const QuorumNode& node);
/// The same; nothing if it is refused or unresolved.
[[nodiscard]] std::optional<NodeSettings> accepted_settings(const QuorumNode& node);

/// The address at which other brokers replicate from this one; nothing if it is unknown.
[[nodiscard]] std::optional<Endpoint> inter_broker_address(const QuorumNode& node);

/// Whether each node resolves `host` to itself.
[[nodiscard]] bool is_local_host(std::string_view host);
/// Whether the node is known to have a network namespace of its own, as a container does.
[[nodiscard]] bool is_isolated(const QuorumNode& node);
[[nodiscard]] bool has_host(const QuorumNode& node, std::string_view host);

class HostIndex {
 public:
  explicit HostIndex(const Quorum& quorum);
  [[nodiscard]] bool contains(std::string_view host) const;
  /// The only node that has this host name; nullptr if there is none, or several.
  [[nodiscard]] const QuorumNode* node_at(std::string_view host) const;

 private:
  std::map<std::string, const QuorumNode*> owners_;  // null if several nodes have the name
};

/// Groups the names of nodes by a value that their files specify.
class NodesByValue {
 public:
  void add(const std::string& value, const QuorumNode& node);
  [[nodiscard]] const cluster::NodesBy& names() const { return names_; }
  [[nodiscard]] const std::vector<const QuorumNode*>& nodes() const { return nodes_; }
  /// "a: node 1 (PATH); b: node 2 (PATH)".
  [[nodiscard]] std::string text() const;

 private:
  cluster::NodesBy names_;
  std::vector<const QuorumNode*> nodes_;
};

}  // namespace kraftsim::tools::checks
