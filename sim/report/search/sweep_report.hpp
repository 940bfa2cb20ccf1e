// SweepReport: the result and the tables of a sweep or a comparison, for both front ends.
// It summarises the runs once, however many formats are asked for.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/analysis/experiment/frame.hpp"
#include "sim/analysis/search/sweep_search.hpp"
#include "sim/report/data/result.hpp"
#include "sim/report/sweep_facts.hpp"

namespace kraftsim::search {

/// It refers to the runs of the sweep, which must outlive it and gain no more.
class SweepReport {
 public:
  /// `facts` has the rule and what is to be shown. The sweep supplies the others.
  SweepReport(const SweepSearch& sweep, report::SweepFacts facts);
  SweepReport(const SweepReport&) = delete;
  SweepReport& operator=(const SweepReport&) = delete;
  ~SweepReport() = default;

  [[nodiscard]] const report::SweepFacts& facts() const { return facts_; }
  [[nodiscard]] const std::vector<report::Side>& sides() const { return sides_; }
  [[nodiscard]] const std::vector<report::Summary>& summaries() const { return summaries_; }
  /// Null for a sweep.
  [[nodiscard]] const report::Comparison* comparison() const { return comparison_ ? &*comparison_ : nullptr; }
  /// It refers to this object.
  [[nodiscard]] report::Result result() const;
  /// The rows of all runs, by point, seed and metadata mode. They begin with the parameters of the grid, or with the
  /// configuration of a comparison.
  [[nodiscard]] report::Frame table(const measure::TableCard& card) const;

 private:
  report::SweepFacts facts_;
  std::vector<report::Side> sides_;
  std::vector<report::Summary> summaries_;
  std::optional<report::Comparison> comparison_;
};

/// The sweep or the comparison of a results file, without its runs.
[[nodiscard]] std::unique_ptr<SweepSearch> saved_sweep(const Header& header);

}  // namespace kraftsim::search
