// The names that `assess` and the scenario format have for the same fault.
// Every option that selects faults accepts both.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace kraftsim::scenario {

/// The name in `assess`, and the name of the fault in a scenario. A power loss is one of the crashes of a search.
inline constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kFaultAliases{
    {{"isolation", "partition"}, {"disk_stall", "stall_disk"}, {"power_loss", "crash"}}};

/// The one of the `known` names that `name` stands for, or else `name` itself.
template <class Names> [[nodiscard]] std::string resolve_fault_alias(const std::string& name, const Names& known) {
  const auto is_known = [&](std::string_view each) { return std::ranges::count(known, each) > 0; };
  if (is_known(name)) return name;
  for (const auto& [assessed, injected] : kFaultAliases) {
    if (name == assessed && is_known(injected)) return std::string(injected);
    if (name == injected && is_known(assessed)) return std::string(assessed);
  }
  return name;
}

}  // namespace kraftsim::scenario
