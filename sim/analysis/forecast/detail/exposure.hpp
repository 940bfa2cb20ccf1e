// Exposure: what the failures of an episode threaten, going only by the nodes that they affect at the same time.
// It groups similar episodes and decides how many of each are simulated. The simulation decides what really happens.
#pragma once

#include <bitset>

#include "sim/analysis/forecast/detail/pilots.hpp"

namespace kraftsim::forecast {

/// Of one episode in one configuration, at its worst moment.
struct Exposure {
  Hazard hazard = Hazard::kNone;
  int erased = 0;             // failure domains of brokers that have lost written data, up to 3
  double without_writes = 0;  // seconds with too few replicas
  double without_quorum = 0;
  std::vector<std::size_t> sources{};  // of the failures that matter then; empty if none applies to the configuration
};

/// Finds exposures for one configuration.
class ExposureFinder {
 public:
  /// `pilots` are those of the configuration, and must outlive it.
  ExposureFinder(const Model& model, const Configuration& configuration, const std::vector<Pilot>& pilots);

  [[nodiscard]] Exposure find(const Episode& episode) const;

 private:
  /// Racks where these hold at most one replica of a partition, and otherwise nodes.
  using Domains = std::bitset<128>;
  /// What one failure affects, or several together.
  struct Reach {
    Domains brokers{};
    Domains voters{};
    Domains erased_brokers{};
    Domains erased_voters{};

    void add(const Reach& other);
  };

  [[nodiscard]] Reach reach_of(const Source& source, const Unit& unit, const cluster::ClusterSpec& spec) const;
  [[nodiscard]] Hazard hazard_of(const Reach& reach) const;

  const std::vector<Pilot>* pilots_;
  std::map<kraft::NodeId, std::size_t> domains_;
  std::vector<std::vector<Reach>> reaches_;  // by source and unit
  std::size_t replicas_ = Domains().size();  // the fewest of any topic
  std::size_t spare_replicas_ = Domains().size();
  std::size_t spare_voters_ = 0;
  bool elects_unclean_ = false;
  bool acknowledges_early_ = false;  // some producers do not wait for the followers
};

}  // namespace kraftsim::forecast
