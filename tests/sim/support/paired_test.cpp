// Looks and findings: against SciPy, and against what happens when a design is compared with itself.
#include "sim/support/stats/paired.hpp"

#include <doctest/doctest.h>

#include "core/base/rng.hpp"

namespace {

using namespace kraftsim::measure;

TEST_CASE("five looks err together as often as one may") {
  // Each bound solved for with scipy.stats.multivariate_normal.cdf; tests/python/test_comparison.py asks it for others.
  std::vector<Look> looks;
  for (const double error : {0.000400, 0.002936, 0.009203, 0.021091, 0.040805}) {
    looks.push_back({.seeds = 20 * (looks.size() + 1), .known = 0.2 * static_cast<double>(looks.size() + 1)});
    CHECK(error_of_last(looks, 0.05) == doctest::Approx(error).epsilon(0.002));
  }
  CHECK(error_of_last(std::vector<Look>{{50, 1}}, 0.05) == doctest::Approx(0.05));
}

/// About normal: 12 uniform numbers.
double draw(kraft::Rng& rng, double mean, double spread) {
  double sum = -6;
  for (int i = 0; i < 12; ++i) sum += static_cast<double>(rng.below(1'000'001)) / 1e6;
  return mean + spread * sum;
}

Pairs some(kraft::Rng& rng, std::size_t count, double more) {
  Pairs pairs;
  for (std::size_t i = 0; i < count; ++i) {
    pairs.baseline.push_back(draw(rng, 100, 20));
    pairs.design.push_back(draw(rng, 100 + more, 20));
  }
  return pairs;
}

TEST_CASE("findings: worse, better, alike, open; ties count half") {
  kraft::Rng rng(1);
  Pairs better = some(rng, 400, 20);
  better.more_is_better = true;
  const std::vector family{some(rng, 400, 20), better, some(rng, 400, 0)};
  const Judgement judgement = judge(family, {}, 400, 0.1, /*last=*/true);
  CHECK(judgement.enough);
  CHECK(judgement.each[0].finding == Finding::kWorse);
  CHECK(judgement.each[1].finding == Finding::kBetter);
  CHECK(judgement.each[2].finding == Finding::kAlike);
  CHECK(judgement.each[0].better.value() < 0.4);

  const Pairs few = some(rng, 5, 0);
  const Judged open = judge(std::vector{few}, {}, 5, 0.1, true).each[0];
  CHECK(open.finding == Finding::kOpen);
  CHECK(open.wanted > 5);

  // Surely worse, by 1 %: too little to matter. Too few runs say nothing of the kind.
  const auto slightly = [](std::size_t count) {
    Pairs pairs{.baseline = std::vector<double>(count, 100), .design = std::vector<double>(count, 101)};
    pairs.design.front() = 102;
    return judge(std::vector{pairs}, {}, count, 0.1, true).each[0].finding;
  };
  CHECK(slightly(kLeastPairs) == Finding::kAlike);
  CHECK(slightly(kLeastPairs - 1) == Finding::kWorse);

  const Pairs same{.baseline = {1, 2, 3, 4}, .design = {1, 2, 3, 3}};
  CHECK(judge(std::vector{same}, {}, 4, 0.1, true).each[0].better == 0.625);
}

TEST_CASE("whoever is interrupted looks again at what there was, or at nothing") {
  kraft::Rng rng(4);
  const std::vector family{some(rng, 50, 20)};
  const Judgement first = judge(family, {}, 50, 0.01, false);
  const Judgement again = judge(family, first.looks, 50, 0.01, true);
  CHECK(again.looks.size() == 1);
  CHECK(again.each[0].difference->low == judge(family, {}, 50, 0.01, true).each[0].difference->low);
  CHECK_FALSE(judge(std::vector<Pairs>(1), {}, 0, 0.1, true).each[0].difference);
}

TEST_CASE("one of many metrics must differ by more to be found, as Holm has it") {
  Pairs pairs{.baseline = {}, .design = {}};
  for (int i = 0; i < 100; ++i) {  // 2.2 standard errors from 0
    pairs.baseline.push_back(100);
    pairs.design.push_back(i % 2 == 0 ? 111.2 : 92.7);
  }
  CHECK(judge(std::vector{pairs}, {}, 100, 0.01, true).each[0].finding == Finding::kWorse);
  kraft::Rng rng(2);
  std::vector family{pairs};
  for (int i = 0; i < 9; ++i) family.push_back(some(rng, 100, 0));
  CHECK(judge(family, {}, 100, 0.01, true).each[0].finding == Finding::kOpen);
}

TEST_CASE("a design compared with itself, looked at until enough is known, is found different in 5 % at most") {
  kraft::Rng rng(3);
  int missed = 0;
  constexpr int kTrials = 1000;
  for (int trial = 0; trial < kTrials; ++trial) {
    const Pairs all = some(rng, 400, 0);
    Judgement judgement;
    for (std::size_t seeds = 25; seeds <= 400; seeds *= 2) {
      const auto first = [&](const std::vector<double>& of) {
        return std::vector(of.begin(), of.begin() + static_cast<std::ptrdiff_t>(seeds));
      };
      const std::vector family{Pairs{.baseline = first(all.baseline), .design = first(all.design)}};
      judgement = judge(family, std::move(judgement.looks), seeds, 0.05, seeds == 400);
      if (judgement.enough) break;
    }
    const Estimate& found = *judgement.each[0].difference;
    if (found.low > 0 || found.high < 0) ++missed;
  }
  CHECK(missed >= kTrials * 3 / 100);
  CHECK(missed <= kTrials * 7 / 100);
}

}  // namespace
