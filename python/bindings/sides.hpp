// The summaries of the sweeps that Python holds. A worker reduces each run to rows of private tables, which are
// sharded, pickled and merged like the public ones. Sides turns those rows into the summaries that the command has.
#pragma once

#include <pybind11/pybind11.h>

#include <deque>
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
  explicit Sides(const pybind11::list& sides);
  Sides(const Sides&) = delete;
  Sides& operator=(const Sides&) = delete;

  [[nodiscard]] const std::vector<report::Summary>& summaries() const { return summaries_; }

 private:
  std::vector<ScenarioPtr> scenarios_;  // that the sides refer to
  std::deque<report::Side> sides_;
  std::vector<report::Summary> summaries_;
};

void bind_sides(pybind11::module_& module);

}  // namespace kraftsim::python
