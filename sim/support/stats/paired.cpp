// Sums are taken in the order of seeds. Whether to stop depends on how differences scatter and on what is found, and
// looks.hpp allows for the latter.
#include "sim/support/stats/paired.hpp"

#include <algorithm>
#include <cmath>

#include "core/base/check.hpp"

namespace kraftsim::measure {
namespace {

/// Standard errors between 0 and a difference that is found in 95 % of comparisons at 5 %: the normal distribution's
/// quantiles at 97.5 and 95 %. It is to be 80 % at least although the scatter itself is estimated from few seeds, and
/// although a design that is 10 % worse is measured by its own mean (tools/validation/null_check).
constexpr double kFound = 1.959964 + 1.644854;
constexpr double kError = 0.05;

struct Known {
  Judged judged;
  std::vector<double> differences;
  double error_differ = 1;  // with which it could be said that there is a difference
  double error_alike = 1;   // and that there is none that matters
};

/// Of the claim that the true mean is closer to 0 than `matters`: by a test against the nearer bound (Schuirmann 1987).
double error_of_alike(std::vector<double> differences, double mean, double matters) {
  if (differences.size() < kLeastPairs || std::abs(mean) > matters) return 1;
  if (matters == 0) return 0;  // neither design has any
  for (double& difference : differences) difference += mean < 0 ? matters : -matters;
  return error_of_zero(differences);
}

Known know(const Pairs& pairs, double matters) {
  ENSURE_EQ(pairs.baseline.size(), pairs.design.size());
  Known known;
  const std::size_t count = pairs.baseline.size();
  known.judged.pairs = count;
  known.judged.baseline_open = pairs.baseline_open;
  known.judged.design_open = pairs.design_open;
  double better = 0;
  double sums[2] = {0, 0};
  for (std::size_t i = 0; i < count; ++i) {
    const double difference = pairs.design[i] - pairs.baseline[i];
    known.differences.push_back(difference);
    better += difference == 0 ? 0.5 : (difference > 0) == pairs.more_is_better ? 1 : 0;
    sums[0] += pairs.baseline[i];
    sums[1] += pairs.design[i];
  }
  if (count > 0) known.judged.better = better / static_cast<double>(count);
  if (count < 2) return known;
  const double whole = std::max(std::abs(sums[0]), std::abs(sums[1]));
  const double much = matters * whole / static_cast<double>(count);
  known.error_differ = error_of_zero(known.differences);
  known.error_alike = error_of_alike(known.differences, (sums[1] - sums[0]) / static_cast<double>(count), much);
  const double spread = standard_error(known.differences) * std::sqrt(static_cast<double>(count));
  const double root = spread > 0 ? spread * kFound / much : 0;
  const auto least = static_cast<double>(kLeastPairs);
  known.judged.wanted = static_cast<std::uint64_t>(std::clamp(std::ceil(root * root), least, 1e15));
  return known;
}

/// Holm: the least error first, against the strictest bound; the first that fails ends it. Of the two claims about a
/// metric at most one can be false (Shaffer), so that the bound is as strict as with one for each.
void find(std::vector<Known>& all, std::span<const Pairs> family, std::span<const Look> looks, double total_error) {
  struct Claim {
    std::size_t which;
    bool alike;
    double error;
  };
  std::vector<Claim> claims;
  for (std::size_t i = 0; i < all.size(); ++i) {
    claims.push_back({i, false, all[i].error_differ});
    claims.push_back({i, true, all[i].error_alike});
  }
  std::ranges::stable_sort(claims, {}, &Claim::error);
  for (std::size_t done = 0; done < claims.size(); ++done) {
    const auto& [which, alike, error] = claims[done];
    const std::size_t perhaps_false = std::min(all.size(), claims.size() - done);
    if (error > error_of_last(looks, total_error / static_cast<double>(perhaps_false))) break;
    Judged& judged = all[which].judged;
    const bool more = judged.difference->mean > 0;
    if (alike) {
      judged.finding = Finding::kAlike;  // even if there is a small difference
    } else if (judged.finding == Finding::kOpen) {
      judged.finding = more == family[which].more_is_better ? Finding::kBetter : Finding::kWorse;
    }
  }
}

/// Whether a finding holds for any true values above the lower bounds.
bool survives_lower_bounds(Finding finding, const Pairs& pairs) {
  switch (finding) {
    case Finding::kBetter: return !pairs.may_be_worse();
    case Finding::kWorse: return !pairs.may_be_better();
    case Finding::kAlike: return !pairs.may_be_worse() && !pairs.may_be_better();
    case Finding::kOpen: break;
  }
  return true;
}

}  // namespace

std::optional<RunValue> run_value(std::span<const Sample> samples) {
  if (samples.empty()) return std::nullopt;
  RunValue value;
  for (const Sample& sample : samples) {
    value.mean += static_cast<double>(sample.value);
    value.open = value.open || sample.open;
  }
  value.mean /= static_cast<double>(samples.size());
  return value;
}

void Pairs::add(RunValue of_baseline, RunValue of_design) {
  baseline.push_back(of_baseline.mean);
  design.push_back(of_design.mean);
  baseline_open += of_baseline.open ? 1 : 0;
  design_open += of_design.open ? 1 : 0;
}

std::string line(Finding finding) {
  switch (finding) {
    case Finding::kBetter: return "better";
    case Finding::kWorse: return "worse";
    case Finding::kAlike: return "equivalent";
    case Finding::kOpen: return "inconclusive";
  }
  ENSURE(false, "a finding without a name");
  return {};
}

Judged judge_one(const Pairs& pairs, std::span<const Look> looks, double matters, double error) {
  std::vector<Known> all{know(pairs, matters)};
  Judged& judged = all.front().judged;
  judged.difference = estimate(all.front().differences, error_of_last(looks, error));
  find(all, {&pairs, 1}, looks, error);
  if (!survives_lower_bounds(judged.finding, pairs)) judged.finding = Finding::kOpen;
  return judged;
}

Judgement judge(std::span<const Pairs> family, std::vector<Look> before, std::uint64_t seeds, double matters,
                bool last) {
  std::vector<Known> all;
  double least = 1;  // of the wanted information, what the metric has that lacks most
  for (const Pairs& pairs : family) {
    all.push_back(know(pairs, matters));
    const Judged& judged = all.back().judged;
    if (judged.wanted > judged.pairs) {
      least = std::min(least, static_cast<double>(judged.pairs) / static_cast<double>(judged.wanted));
    }
    if (judged.pairs < 2) least = std::min(least, 0.01);
  }
  Judgement judgement{.each = {}, .looks = std::move(before), .enough = least >= 1};
  // Whoever is interrupted looks again at what there was, or at nothing.
  seeds = std::max<std::uint64_t>(seeds, 1);
  while (!judgement.looks.empty() && judgement.looks.back().seeds >= seeds) judgement.looks.pop_back();
  const double known = judgement.looks.empty() ? least : std::max(least, judgement.looks.back().known);
  judgement.looks.push_back({seeds, last ? 1 : known});

  const double error = error_of_last(judgement.looks, kError);
  for (Known& one : all) one.judged.difference = estimate(one.differences, error);
  find(all, family, judgement.looks, kError);
  bool all_found = true;
  for (Known& one : all) {
    const Judged& judged = one.judged;
    all_found = all_found && (judged.finding != Finding::kOpen || judged.wanted <= judged.pairs);
    judgement.each.push_back(judged);
  }
  judgement.enough = judgement.enough || all_found;
  // After the decision to stop, because more seeds do not close an open interval.
  for (std::size_t i = 0; i < family.size(); ++i) {
    Finding& finding = judgement.each[i].finding;
    if (!survives_lower_bounds(finding, family[i])) finding = Finding::kOpen;
  }
  return judgement;
}

}  // namespace kraftsim::measure
