// The scattered order multiplies by a number near the golden ratio of the count, which spreads every prefix evenly.
#include "sim/analysis/explore/plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <numeric>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "sim/observe/check/known_bugs.hpp"

namespace kraftsim::explore {
namespace {

/// A permutation of 0 to count - 1.
std::uint64_t scattered(std::uint64_t number, std::uint64_t count) {
  std::uint64_t stride = count * 618 / 1000 + 1;
  while (std::gcd(stride, count) != 1) ++stride;
  std::uint64_t product = 0;  // number * stride may not fit
  for (; number > 0; number /= 2, stride = stride * 2 % count) {
    if (number % 2 == 1) product = (product + stride) % count;
  }
  return product;
}

}  // namespace

std::uint64_t Plan::placements() const {
  std::uint64_t count = 0;
  for (const PlannedRun& run : runs) count += run.placements;
  return count;
}

std::uint64_t Plan::equivalent() const {
  std::uint64_t count = 0;
  for (const PlannedRun& run : runs) count += run.equivalent;
  return count;
}

Plan::Location Plan::locate(std::uint64_t position) const {
  ENSURE_LT(position, positions());
  const bool is_recovery = position >= first_recovery();
  const std::uint64_t baselines = is_recovery ? 0 : 1;
  std::uint64_t rest = is_recovery ? scattered(position - first_recovery(), placements()) : position;
  const PlannedRun* run = runs.data();
  for (; rest >= baselines + run->placements; ++run) rest -= baselines + run->placements;
  return {run, rest < baselines ? std::nullopt : std::optional(rest - baselines)};
}

Parts::Parts(const Plan& plan)
    : scenario::PartList<Result>(plan.positions(), {}),
      positions_(plan.positions()),
      stop_at_first_(plan.stop_at_first),
      allow_known_bugs_(plan.allow_known_bugs) {}

void Parts::add(Part part) {
  const scenario::Positions positions = part.positions;
  if (positions.first >= positions.end || positions.end > positions_) {
    throw std::invalid_argument("its placements are not part of this exploration");
  }
  const std::uint64_t new_positions = count_missing(positions);
  if (new_positions == 0) return;
  if (new_positions < positions.count()) {
    throw std::invalid_argument("some of its placements are in another part too; divide an exploration in one way");
  }
  const bool ends_search = stop_at_first_ && part.result.has_fatal_failure(allow_known_bugs_);
  insert(std::move(part), ends_search);
}

std::string cause_text(const Plan& plan, const FailureGroup& group) {
  const scenario::SwarmFailure& failure = group.first;
  std::string text = failure.expectation.empty() ? failure.invariant : "expected " + failure.expectation;
  if (!failure.known_bug.empty()) text += "; " + check::bug_label(failure.known_bug);
  if (!failure.is_fatal(plan.allow_known_bugs)) text += " (allowed)";
  return plan.modes.size() > 1 ? fmt::format("{}, in {} mode", text, line(failure.coordination)) : text;
}

std::string run_text(std::uint64_t seed, const std::vector<std::string>& faults) {
  if (faults.empty()) return fmt::format("seed {}, without a placed fault", seed);
  return fmt::format("seed {}, {}", seed, fmt::join(faults, "; then "));
}

}  // namespace kraftsim::explore
