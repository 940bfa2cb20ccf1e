// Armitage, McPherson and Rowe's recursion (1969): where the sum of differences is after a look, if no look before has
// seen anything, is a density; the next one is that density spread by what came since. It is kept at points, for
// Simpson's rule.
#include "sim/support/stats/looks.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <vector>

#include "core/base/check.hpp"

namespace kraftsim::measure {
namespace {

/// A normal variable exceeds x.
double beyond(double x) { return std::erfc(x / std::numbers::sqrt2) / 2; }
double density(double x) { return std::exp(-x * x / 2) / std::sqrt(2 * std::numbers::pi); }

/// The x from 0 that a decreasing function takes to `value`.
template <class Function> double solve(Function decreasing, double value) {
  double low = 0;
  double high = 40;  // beyond 38 a double holds nothing
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (decreasing(middle) > value ? low : high) = middle;
  }
  return (low + high) / 2;
}

struct Mass {
  double at;      // the sum of differences, each with variance 1
  double weight;  // probability
};

}  // namespace

double error_of_last(std::span<const Look> looks, double error) {
  ENSURE(!looks.empty());
  constexpr int kSteps = 120;  // even
  std::vector<Mass> masses{{0, 1}};
  double seeds = 0;
  double before = 0;
  double bound = 0;  // in standard deviations
  for (const Look& look : looks) {
    const double now = static_cast<double>(look.seeds);
    ENSURE(now > seeds && look.known > 0);
    const double spread = std::sqrt(now - seeds);
    const double all = error * std::pow(std::min(1.0, look.known), 3);
    const auto leaves = [&](double x) {
      const double edge = x * std::sqrt(now);
      double sum = 0;
      for (const Mass& mass : masses) {
        sum += mass.weight * (beyond((edge - mass.at) / spread) + beyond((edge + mass.at) / spread));
      }
      return sum;
    };
    bound = solve(leaves, std::max(0.0, all - before));
    const double edge = std::min(bound, 9.0) * std::sqrt(now);  // there is nothing further out
    const double step = 2 * edge / kSteps;
    std::vector<Mass> next;
    for (int i = 0; i <= kSteps; ++i) {
      const double at = -edge + i * step;
      const double simpson = i == 0 || i == kSteps ? 1 : i % 2 == 1 ? 4 : 2;
      double sum = 0;
      for (const Mass& mass : masses) sum += mass.weight * density((at - mass.at) / spread) / spread;
      next.push_back({at, sum * simpson * step / 3});
    }
    masses = std::move(next);
    seeds = now;
    before = all;
  }
  return 2 * beyond(bound);
}

}  // namespace kraftsim::measure
