// Procedure: how the assessed cluster is restarted.
// It comes from the scenario's own rolling restarts, or else from its deployment, or else it is assumed.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/assess/subject.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {

struct Procedure {
  struct Roll {
    scenario::Document keys{};  // of the fault, without any upgrade or change of settings
    Duration offset{};          // from the start of the first roll
    std::string pointer{};      // of its declaration; empty if it is assumed
    std::string gate{};
    Duration wait{};
    Duration initial_delay{};

    [[nodiscard]] bool checks_replicas() const { return gate == "in_sync" || gate == "min_isr"; }
  };
  std::vector<Roll> rolls{};  // at least one

  [[nodiscard]] bool is_assumed() const { return rolls.front().pointer.empty(); }
  /// Whether it can stop a broker while another one is out of sync.
  [[nodiscard]] bool ignores_replicas() const;
  /// "gate port".
  [[nodiscard]] std::string gates() const;
  /// Its gates, orders and waits, as sentences.
  [[nodiscard]] std::vector<std::string> description() const;
};

[[nodiscard]] Procedure procedure_of(const Subject& subject);

}  // namespace kraftsim::assess
