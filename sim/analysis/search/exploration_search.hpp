// An exploration as a search, with the positions of sim/analysis/explore/plan.hpp.
// Its header has the whole plan, so merging needs neither the scenario nor a Kafka engine.
#pragma once

#include <optional>
#include <string>

#include "sim/analysis/explore/exploration.hpp"
#include "sim/analysis/explore/saved.hpp"
#include "sim/analysis/search/part_search.hpp"
#include "sim/support/deadline.hpp"

namespace kraftsim::search {

/// Runs each seed without a placed fault to find the placements. None if it was interrupted. If the deadline
/// passes first, the search is not planned. Throws EngineError or OptionError.
[[nodiscard]] std::optional<Header> plan_exploration(const explore::Exploration& exploration,
                                                     const scenario::SeedList& seeds, const Invocation& invocation,
                                                     const Execution& execution, const scenario::Deadline& deadline);

class ExplorationSearch final : public PartSearch<explore::Parts, &explore::parse_part> {
 public:
  /// To run, it needs the exploration that the header was planned for, which must outlive it. Throws ResultsError.
  explicit ExplorationSearch(const Header& header, const explore::Exploration* exploration = nullptr);

  [[nodiscard]] const explore::Plan& plan() const { return plan_; }
  /// The runs of a part that was interrupted.
  [[nodiscard]] const explore::Result& unfinished() const { return unfinished_; }

  [[nodiscard]] Header header() const override { return header_; }
  [[nodiscard]] std::string unit() const override;
  [[nodiscard]] bool is_planned() const override { return header_.json.value("is_planned", true); }
  [[nodiscard]] std::optional<kraft::Duration> default_budget() const override;
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) override;

 private:
  ExplorationSearch(Header header, explore::Plan plan, const explore::Exploration* exploration);

  Header header_;
  explore::Plan plan_;
  const explore::Exploration* exploration_;
  explore::Result unfinished_;  // is reported, but neither saved nor merged
};

}  // namespace kraftsim::search
