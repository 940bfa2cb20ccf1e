// Exactness of the statistics, against definitions spelled out the slow way.
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <cmath>

#include "sim/support/stats/proportion.hpp"
#include "sim/support/stats/statistics.hpp"

namespace {

using kraftsim::measure::error_of_zero;
using kraftsim::measure::estimate;
using kraftsim::measure::ks_distance;
using kraftsim::measure::least_events;
using kraftsim::measure::most_events;
using kraftsim::measure::Sorted;
using Numbers = std::vector<std::int64_t>;

TEST_CASE("large samples of any range are sorted and selected as by a comparison sort") {
  for (const int shift : {0, 20, 31, 53, 63}) {
    Numbers numbers;
    std::uint64_t state = 1;
    for (int i = 0; i < 2000; ++i) {
      state = state * 6364136223846793005U + 1442695040888963407U;
      numbers.push_back(static_cast<std::int64_t>(state) >> shift);
    }
    const Sorted sorted(numbers);
    for (const std::uint32_t millionths : {0U, 500'000U, 990'000U, 1'000'000U}) {
      CHECK(kraftsim::measure::select_quantile(numbers, millionths) == sorted.quantile(millionths));
    }
    std::ranges::sort(numbers);
    CHECK(std::ranges::equal(sorted.samples(), numbers));
  }
  CHECK(Sorted(Numbers(1000, 7)).max() == 7);
  CHECK(kraftsim::measure::select_quantile({}, 500'000) == std::nullopt);
}

TEST_CASE("quantiles: the nearest rank of ten samples") {
  const Sorted samples(Numbers{100, 20, 30, 40, 50, 60, 70, 80, 90, 10});
  CHECK(samples.quantile(0) == 10);
  CHECK(samples.quantile(1) == 10);
  CHECK(samples.quantile(100'000) == 10);  // one tenth of the samples is not greater than 10
  CHECK(samples.quantile(100'001) == 20);
  CHECK(samples.quantile(500'000) == 50);
  CHECK(samples.quantile(900'000) == 90);
  CHECK(samples.quantile(990'000) == 100);
  CHECK(samples.quantile(1'000'000) == 100);
  CHECK(samples.mean() == 55);
}

TEST_CASE("nothing is known of no samples") {
  const Sorted none;
  CHECK_FALSE(none.quantile(500'000));
  CHECK_FALSE(none.mean());
  CHECK_FALSE(ks_distance(none, Sorted(Numbers{1})));
  CHECK_FALSE(estimate({}));
}

TEST_CASE("a quantile is the least sample that at least that share does not exceed") {
  const bool ok = rc::check("quantile", [](const Numbers& numbers) {
    const auto millionths = *rc::gen::inRange<std::uint32_t>(0, 1'000'001);
    RC_PRE(!numbers.empty());
    const auto enough = [&](std::int64_t candidate) {
      const auto reached = std::ranges::count_if(numbers, [&](std::int64_t x) { return x <= candidate; });
      return static_cast<std::int64_t>(reached) * 1'000'000 >=
             std::int64_t{millionths} * static_cast<std::int64_t>(numbers.size());
    };
    std::int64_t least = *std::ranges::max_element(numbers);
    for (const std::int64_t number : numbers) {
      if (number < least && enough(number)) least = number;
    }
    RC_ASSERT(Sorted(numbers).quantile(millionths) == least);
  });
  CHECK(ok);
}

TEST_CASE("the mean is exact where a 64-bit sum would overflow") {
  constexpr std::int64_t kHuge = 9'000'000'000'000'000'000;
  CHECK(Sorted(Numbers{kHuge, kHuge, kHuge}).mean() == kHuge);
  CHECK(Sorted(Numbers{1, 2}).mean() == 1.5);
  CHECK(Sorted(Numbers{-1, -2}).mean() == -1.5);
}

/// The definition: at every number that occurs, the difference of the two shares that do not exceed it.
double ks_by_definition(const Numbers& a, const Numbers& b) {
  const auto share = [](const Numbers& of, std::int64_t limit) {
    return static_cast<double>(std::ranges::count_if(of, [&](std::int64_t x) { return x <= limit; })) /
           static_cast<double>(of.size());
  };
  double widest = 0;
  for (const Numbers* numbers : {&a, &b}) {
    for (const std::int64_t at : *numbers) widest = std::max(widest, std::abs(share(a, at) - share(b, at)));
  }
  return widest;
}

TEST_CASE("the KS distance is the one of the definition, ties included") {
  CHECK(ks_distance(Sorted(Numbers{1, 2, 3}), Sorted(Numbers{1, 2, 3})) == 0.0);
  CHECK(ks_distance(Sorted(Numbers{1, 2}), Sorted(Numbers{3, 4})) == 1.0);
  CHECK(ks_distance(Sorted(Numbers{1, 3}), Sorted(Numbers{2, 4})) == 0.5);
  const bool ok = rc::check("ks", [] {
    const auto some = rc::gen::nonEmpty(rc::gen::container<Numbers>(rc::gen::inRange<std::int64_t>(0, 20)));
    const Numbers a = *some;
    const Numbers b = *some;
    const double ours = *ks_distance(Sorted(a), Sorted(b));
    RC_ASSERT(std::abs(ours - ks_by_definition(a, b)) < 1e-12);
  });
  CHECK(ok);
}

TEST_CASE("Student's interval of a mean, and how likely it is 0") {
  const std::vector<double> numbers{1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
  const auto known = estimate(numbers);
  REQUIRE(known);
  CHECK(known->mean == 5.5);
  CHECK(known->low == doctest::Approx(3.334149));  // scipy.stats.t.interval(0.95, 9, 5.5, scipy.stats.sem(numbers))
  CHECK(known->high == doctest::Approx(7.665851));
  CHECK(estimate(numbers, 0.01)->low == doctest::Approx(2.388519));
  CHECK(error_of_zero(numbers) == doctest::Approx(0.000278196));  // scipy.stats.ttest_1samp(numbers, 0)

  const auto point = estimate(std::vector<double>{7, 7, 7});
  REQUIRE(point);
  CHECK(point->low == 7);
  CHECK(point->high == 7);
  CHECK(error_of_zero(std::vector<double>{7, 7, 7}) == 0);
  CHECK(error_of_zero(std::vector<double>{0, 0, 0}) == 1);
}

TEST_CASE("how many events to expect where some were seen") {
  CHECK(most_events(0, 0.95) == doctest::Approx(2.995732));  // the rule of three
  CHECK(most_events(3, 0.95) == doctest::Approx(7.753657));  // scipy.stats.chi2.ppf(0.95, 8) / 2
  CHECK(least_events(0, 0.975) == 0);
  CHECK(least_events(5, 0.975) == doctest::Approx(1.623486));  // scipy.stats.chi2.ppf(0.025, 10) / 2
}

}  // namespace

TEST_CASE("proportions have Clopper-Pearson intervals and the p-values of Fisher's test") {
  using kraftsim::measure::Proportion;
  const auto interval = exact_estimate(Proportion{.hits = 3, .trials = 20});
  CHECK(interval.low == doctest::Approx(0.03207094));
  CHECK(interval.high == doctest::Approx(0.37892683));
  CHECK(exact_estimate(Proportion{.hits = 0, .trials = 10}).high == doctest::Approx(0.3084971));
  CHECK(exact_estimate(Proportion{.hits = 10, .trials = 10}).low == doctest::Approx(0.6915029));
  CHECK(error_of_equal(Proportion{.hits = 1, .trials = 4}, {.hits = 3, .trials = 4}) == doctest::Approx(34.0 / 70));
  CHECK(error_of_equal(Proportion{.hits = 0, .trials = 9}, {.hits = 0, .trials = 90}) == doctest::Approx(1));
}
