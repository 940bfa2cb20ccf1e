// What the measures add to a fault's own words: who held an office when it was struck, and who started as it ended.
#include "sim/observe/narrative/fault_words.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/model/spec/fault_words.hpp"

namespace kraftsim::measure {

std::string words(const FaultSeen& fault, cluster::Naming naming, bool supervised) {
  if (!fault.action || fault.nodes.empty()) return fault.text;
  const std::array offices{
      std::pair(fault.controller, "the active controller"),
      std::pair(fault.ensemble_leader, "the ZooKeeper leader")};
  std::string role;
  for (const auto& [holder, office] : offices) {
    if (fault.nodes.front() == holder) role = std::string(", ") + office + ",";
  }
  const cluster::Telling telling(fault.nodes, naming, role);
  std::string text = cluster::tell(*fault.action, telling, supervised);
  // Not every fault names those whom it strikes one by one.
  for (const auto& [holder, office] : offices) {
    if (!holder || std::ranges::count(fault.nodes, *holder) == 0 || text.find(office) != std::string::npos) continue;
    text += "; " + cluster::name(*holder, naming) + " is " + office;
  }
  if (!fault.clients.empty()) text += "; the clients there lose power too";
  if (!fault.reachable.empty()) {
    text += "; clients without a rack can still reach " + cluster::names(fault.reachable, naming);
  }
  return text;
}

std::string words_of_end(const FaultSeen& fault, cluster::Naming naming) {
  if (!fault.action || fault.nodes.empty()) return {};
  if (traits(*fault.action).ends_processes()) {
    // Whoever cannot read its disk does not start now.
    if (fault.started.empty()) return {};
    return cluster::tell_end(*fault.action, cluster::Telling(fault.started, naming));
  }
  std::string text = cluster::tell_end(*fault.action, cluster::Telling(fault.nodes, naming));
  // Who lacked its disk starts with it.
  if (!fault.started.empty()) {
    text += "; " + cluster::Telling(fault.started, naming).they("restarts", "restart");
  }
  return text;
}

}  // namespace kraftsim::measure
