// Membership: the voters, registrations and features of a cluster, according to its metadata.
// It has the same form in every metadata mode.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/ids.hpp"

namespace kraftsim::cluster {

inline constexpr const char* kKraftVersionFeature = "kraft.version";

/// In ZooKeeper mode a broker is unfenced while its znode exists, and is never fenced.
enum class Registration : std::uint8_t { kNone, kFenced, kUnfenced };

[[nodiscard]] inline std::string line(Registration registration) {
  switch (registration) {
    case Registration::kNone: return "none";
    case Registration::kFenced: return "fenced";
    case Registration::kUnfenced: return "unfenced";
  }
  return {};
}

/// Lists of nodes are in ascending order.
struct Membership {
  std::vector<kraft::NodeId> voters{};  // KRaft controllers, ZooKeeper servers, or in a migration both
  std::map<kraft::NodeId, Registration> brokers{};
  std::map<std::string, std::string> features{};  // those that the simulation depends on, as kafka-features.sh shows
  std::vector<kraft::NodeId> empty_servers{};     // ZooKeeper servers without any of the cluster's data

  [[nodiscard]] bool has_dynamic_quorum() const {
    return features.contains(kKraftVersionFeature) && features.at(kKraftVersionFeature) != "0";
  }
};

/// An observation of a committed change of a feature's level.
struct FeatureChanged {
  std::string feature{};
  std::string level{};
  // If it enables ELR: the min.insync.replicas of topics without a value of their own. Otherwise both are 0.
  std::int32_t min_isr_before = 0;
  std::int32_t min_isr_after = 0;
};

}  // namespace kraftsim::cluster
