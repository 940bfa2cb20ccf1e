// Candidate changes to settings: timeouts, elections, recovery threads and supervision.
// Proposals also collects the structural candidates of candidates.cpp.
#pragma once

#include <functional>
#include <initializer_list>
#include <utility>
#include <vector>

#include "sim/assess/candidates.hpp"

namespace kraftsim::assess {

class Proposals {
 public:
  explicit Proposals(const std::vector<Row>& rows) : rows_(rows) {}

  /// Keeps a new candidate that changes something, if a row has one of the causes (or none are given) and satisfies
  /// `applies`. It addresses the first such row, preferring rows that count towards the verdict.
  void address(std::initializer_list<CauseKind> causes, Candidate candidate,
               const std::function<bool(const Row&)>& applies = {});

  [[nodiscard]] std::vector<Candidate> take() && { return std::move(candidates_); }

 private:
  const std::vector<Row>& rows_;
  std::vector<Candidate> candidates_;
};

void propose_tuning(const Subject& subject, const Survey& survey, Proposals& proposals);

}  // namespace kraftsim::assess
