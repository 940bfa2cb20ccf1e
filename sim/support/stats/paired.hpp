// Paired: designs against a baseline under the same seeds, so that most of what is luck cancels out, and what may be
// concluded from that.
//
// Differences have Student's intervals. Several metrics of several designs are one family, and Holm's method (1979,
// with Shaffer's bound, 1986) keeps the chance of any false finding among them at 5 %. Whoever looks at results that
// still grow passes the looks that were taken before (looks.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/support/stats/censored.hpp"
#include "sim/support/stats/looks.hpp"
#include "sim/support/stats/statistics.hpp"

namespace kraftsim::measure {

/// The value of one run: the mean of its samples.
struct RunValue {
  double mean = 0;
  bool open = false;  // a lower bound

  friend bool operator==(const RunValue&, const RunValue&) = default;
};
/// None if there is no sample.
[[nodiscard]] std::optional<RunValue> run_value(std::span<const Sample> samples);

/// A metric, once for each seed in which both have it.
struct Pairs {
  std::vector<double> baseline;
  std::vector<double> design;
  bool more_is_better = false;
  std::uint64_t baseline_open = 0;  // how many of the values are lower bounds
  std::uint64_t design_open = 0;

  void add(RunValue of_baseline, RunValue of_design);
  /// The design's true values may be worse, relative to the baseline, than the recorded ones.
  [[nodiscard]] bool may_be_worse() const { return (more_is_better ? baseline_open : design_open) > 0; }
  [[nodiscard]] bool may_be_better() const { return (more_is_better ? design_open : baseline_open) > 0; }
};

/// Fewer may all miss what happens in one run of ten: nobody is said to be alike by them, or within a limit.
inline constexpr std::size_t kLeastPairs = 20;

enum class Finding : std::uint8_t {
  kBetter,  // the design, against the baseline
  kWorse,
  kAlike,   // the difference, if there is one, is too small to matter
  kOpen,    // too few seeds to tell, or lower bounds that leave it undecided
};
[[nodiscard]] std::string line(Finding finding);  // "better"

struct Judged {
  std::uint64_t pairs = 0;
  std::optional<Estimate> difference{};  // design minus baseline; none below two pairs
  std::optional<double> better{};        // how likely the design has the better run of a pair; ties count half
  Finding finding = Finding::kOpen;
  std::uint64_t wanted = 0;  // pairs after which a difference that matters is found in four of five comparisons
  std::uint64_t baseline_open = 0;  // as in Pairs
  std::uint64_t design_open = 0;
  [[nodiscard]] bool has_lower_bounds() const { return baseline_open + design_open > 0; }
  /// Without the figures that lower bounds leave unknown.
  [[nodiscard]] Judged known() const {
    Judged result = *this;
    if (has_lower_bounds()) result.better.reset();
    if (baseline_open > 0 && design_open > 0) result.difference.reset();
    return result;
  }
};

struct Judgement {
  std::vector<Judged> each;  // in the order of the family
  std::vector<Look> looks;   // with the present one
  bool enough = false;       // everything is found, or known well enough; more seeds are not needed
};

/// `seeds`: that were run by now. `matters`: the least difference that is to be found, as a share of the larger of both
/// means: 0.1 is 10 %. `last`: there will be no further look, whatever comes of this one.
[[nodiscard]] Judgement judge(std::span<const Pairs> family, std::vector<Look> before, std::uint64_t seeds,
                              double matters, bool last);

/// One comparison at the last of `looks`, which the caller has planned. All of the looks together make a false finding
/// with a probability of at most `error`, so a caller with several comparisons divides its error rate among them.
[[nodiscard]] Judged judge_one(const Pairs& pairs, std::span<const Look> looks, double matters, double error);

}  // namespace kraftsim::measure
