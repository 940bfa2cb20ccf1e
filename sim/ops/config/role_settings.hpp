// RoleSettings: what the nodes of one role have set, of the keys that the simulator knows: what they share, and in what
// some differ.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.hpp"
#include "sim/cluster/spec.hpp"

namespace kraftsim::tools {

/// The value of a setting, as Kafka reads it: a number, or true or false in any case, which are 1 and 0. None: it is
/// neither.
[[nodiscard]] std::optional<std::int64_t> number_in(std::string_view text);

class RoleSettings {
 public:
  /// `coordination`: whose keys count.
  explicit RoleSettings(cluster::KeyRole role, cluster::Coordination coordination = cluster::Coordination::kKraft)
      : role_(role), coordination_(coordination) {}

  /// Returns what is wrong with the value, or nothing. Keys that the simulator lacks for this role are passed over.
  std::string set(kraft::NodeId node, const std::string& key, const std::string& text);
  /// Counts more than what single nodes have.
  std::string set_for_all(const std::string& key, const std::string& text);

  struct Split {
    cluster::ConfigValues usual;                           // without defaults
    std::map<kraft::NodeId, cluster::ConfigValues> other;  // of nodes that differ from that
  };
  [[nodiscard]] Split split() const;

 private:
  std::string read(const std::string& key, const std::string& text, cluster::ConfigValues& into) const;

  cluster::KeyRole role_;
  cluster::Coordination coordination_;
  std::map<kraft::NodeId, cluster::ConfigValues> of_nodes_;
  cluster::ConfigValues of_all_;
};

}  // namespace kraftsim::tools
