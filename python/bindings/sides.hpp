// The summaries of the sweeps that Python holds. A worker reduces each run to rows of private tables, which are
// sharded, pickled and merged like the public ones. Sides turns those rows into the summaries that the command has.
#pragma once

#include <pybind11/pybind11.h>

#include <deque>
#include <memory>
#include <vector>

#include "python/bindings/bindings.hpp"
#include "sim/experiment/summary.hpp"

namespace kraftsim::python {

/// The private tables of these runs. Their names start with an underscore.
[[nodiscard]] std::vector<report::Frame> private_frames(const scenario::Scenario& scenario,
                                                        const std::vector<scenario::RunResult>& runs);

/// One summary for each side, without Side::runs and what only those give: samples, events and `happened`.
class Sides {
 public:
  /// `sides` are objects of the class kraftsim.sides.Side.
  Sides(const pybind11::list& sides, double max_inconclusive);
  Sides(const Sides&) = delete;
  Sides& operator=(const Sides&) = delete;

  [[nodiscard]] const std::vector<report::Summary>& summaries() const { return summaries_; }

  /// Of the runs and the expectations over the sweep. A side that is not complete lacks runs.
  [[nodiscard]] scenario::PassRule rule() const;

  /// The same sides with what only the runs give. It refers to the Sides that it was made of.
  struct WithRuns {
    std::deque<scenario::RunResult> outlines;
    std::deque<report::Side> sides;
    std::vector<report::Summary> summaries;
  };
  /// `sides` are those that it was constructed from. Raises ValueError if an earlier release pickled them.
  [[nodiscard]] std::unique_ptr<WithRuns> with_runs(const pybind11::list& sides) const;

 private:
  double max_inconclusive_;
  std::vector<ScenarioPtr> scenarios_;  // that the sides refer to
  std::deque<report::Side> sides_;
  std::vector<report::Summary> summaries_;
};

/// The keys "verdict", "reasons" and "tolerated_runs" of a result.
[[nodiscard]] std::string conclusion_json(const scenario::Conclusion& conclusion);

void bind_sides(pybind11::module_& module);

}  // namespace kraftsim::python
