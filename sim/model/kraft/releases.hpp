// Nodes of different releases in one cluster: the feature levels that each supports, and the requests that an older
// release does not understand or accept.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/metadata/supported_levels.hpp"
#include "sim/model/kraft/nodes.hpp"

namespace kraftsim::cluster {
struct LevelUnsupported;
}  // namespace kraftsim::cluster

namespace kraftsim::kraft_host {

/// Tracks the cluster's feature levels, which only rise, and stops the nodes that do not support them.
class Releases : public NodesPart {
 public:
  explicit Releases(Nodes& nodes);

  /// Whether nodes may differ from the scenario's release or from their first voters. From then on, nodes that start
  /// state their feature levels, and requests are checked against the receiver's release.
  [[nodiscard]] bool is_active() const { return is_active_; }
  void activate() { is_active_ = true; }
  [[nodiscard]] std::int16_t initial_metadata_version() const { return initial_metadata_version_; }
  [[nodiscard]] std::int16_t kraft_version() const { return kraft_version_; }

  [[nodiscard]] std::optional<kraft::metadata::SupportedLevels> stated_levels(const Host& host) const;
  void set_feature_support(const Host& host, kraft::node::ControllerConfig& config) const;
  /// Whether this node supports every level that the cluster has reached.
  [[nodiscard]] bool can_run(const cluster::NodeSpec& node) const;
  /// Reports, and possibly halts, a process that has applied a level that it does not support.
  void check_levels(Host& host);
  /// Why Kafka's controller on this node must halt on the feature levels that have been written, if it must.
  [[nodiscard]] std::optional<cluster::LevelUnsupported> unsupported_by_kafka(const cluster::NodeSpec& node) const;
  void note_written_levels(const kraft::records::MetadataRecords& records);
  void halt_on_level(const Host& host, cluster::LevelUnsupported&& unsupported);
  [[nodiscard]] bool refuses_kraft_version(const Host& host, std::int16_t level);

 private:
  [[nodiscard]] std::optional<cluster::LevelUnsupported> unsupported_level(const cluster::NodeSpec& node,
                                                                           std::int16_t metadata_version,
                                                                           std::int16_t kraft_version) const;

  bool is_active_ = false;
  std::int16_t initial_metadata_version_;
  std::int16_t metadata_version_;  // the newest that any node has applied
  std::int16_t kraft_version_;
  std::map<std::string, std::int16_t> written_levels_;  // by feature: the highest that Kafka's controller has written
};

void report_refusal(Nodes& nodes, const Host& host, const kraft::node::MetadataVersionRefused& refused);
/// The response of a node that cannot take part in the election that the request belongs to. A request for a
/// pre-vote does not fit any version of Vote that a node without pre-vote has.
[[nodiscard]] std::optional<kraft::raft::Body> election_refusal(const Host& host, const kraft::raft::Message& request);
/// A Fetch request has the newest version that both ends support.
[[gnu::noinline]] void fit_to_receiver(Nodes& nodes, kraft::raft::Message& message);

}  // namespace kraftsim::kraft_host
