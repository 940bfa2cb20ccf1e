// Symmetry: merges the cases of one layout that must have the same outcome, so that only one of them is simulated.
//
// Nodes are equivalent if their role, settings, machine, rack situation and links agree, and those of their peers do.
// Cases are equivalent if they hit equivalent nodes in the same way, and their partitions are in the same situations:
// size, min ISR, and the kind and relative position of every replica's broker.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/analysis/assess/cases.hpp"

namespace kraftsim::assess {

struct CaseClass {
  Case representative{};               // the member with the most partitions at risk, and then with the highest load
  Exposure exposure{};                 // of the representative
  std::vector<std::string> members{};  // by Case::name, in the order of enumeration
  std::vector<std::string> shown_members{};  // the same with the nodes' real ids
  /// Classes with the same key share a row. It has the same meaning under every seed.
  std::string row_key{};
};

[[nodiscard]] std::vector<CaseClass> classify(const Subject& subject, const Layout& layout,
                                              const std::vector<Case>& cases);

}  // namespace kraftsim::assess
