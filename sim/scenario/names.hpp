// What a scenario can name that other rooms define: configuration keys, kinds of work, nodes. Here they are put side
// by side, for the checker, the schema and `kraftsim list`.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"

namespace kraftsim::scenario {

struct Override;

using cluster::known_keys;
using cluster::KnownKey;

struct KnownService {
  cluster::Coordination coordination;
  cluster::ServiceName service;
};
[[nodiscard]] const std::vector<KnownService>& known_services();
[[nodiscard]] cluster::KeyRole key_role(kraft::NodeId node, cluster::Coordination coordination);
/// "controllers", "brokers", "ZooKeeper servers".
[[nodiscard]] std::string_view plural(cluster::KeyRole role);
/// The role's member of "cluster" in a scenario: "controllers", "brokers", "zookeeper".
[[nodiscard]] std::string_view section_name(cluster::KeyRole role);
/// A JSON pointer as it is, or the pointers that a bare configuration key sets; the first names the setting in results.
/// Throws ScenarioError, which names `source`, if the key is unknown or if several kinds of nodes read it differently.
[[nodiscard]] std::vector<std::string> setting_pointers(const std::string& name, const std::string& source);
/// The overrides that give each of those pointers the value.
[[nodiscard]] std::vector<Override> setting_overrides(const std::string& name, const std::string& value,
                                                      const std::string& source);
/// The target that was probably meant, or empty.
[[nodiscard]] std::string nearest_target(std::string_view text);

}  // namespace kraftsim::scenario
