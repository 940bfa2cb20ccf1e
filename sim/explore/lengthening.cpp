// A longer fault is a new branch from the same instant, so its saved scenario replays like any other.
#include "sim/explore/lengthening.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kraftsim::explore {
namespace {

using scenario::FailureEnd;
using scenario::ReasonCode;

/// Of the limits that the ends of the branch's faults leave undecided, the one that takes longest to exceed.
const Limit* undecided_limit(const Variant& variant, const Branch& branch, const Branch* shorter) {
  return variant.slowest_limit([&](const scenario::Expectation& limit) {
    for (std::size_t i = 0; i < branch.failure_ends.size(); ++i) {
      const FailureEnd* const before =
          shorter != nullptr && i < shorter->failure_ends.size() ? &shorter->failure_ends[i] : nullptr;
      if (branch.failure_ends[i].threatens(limit) ||
          branch.failure_ends[i].accumulates(limit, before, branch.run.measures))
        return true;
    }
    return false;
  });
}

/// A failed branch can still show that the limits are met, as when it only needs more time to recover. A property is
/// not evaluated on it.
bool meets_limits(const Tally& tally, const Branch& failed, const Branch& shorter) {
  const auto is_met = [&](const Limit& limit) { return failed.run.expect.at(limit.index).held == true; };
  return tally.property == nullptr && std::ranges::all_of(tally.variant->limits(), is_met) &&
         undecided_limit(*tally.variant, failed, &shorter) == nullptr;
}

void leave_limit_undecided(Branch& branch, const Limit& limit, const std::string& when) {
  const std::string text = branch.run.expect.at(limit.index).text;
  branch.run.set_inconclusive({ReasonCode::kUntilFailureEnds, text},
                              fmt::format("{}: the value grows until the failure ends, {}", text, when));
}

/// The property is evaluated once more, with the outages that last until a failure ends as lower bounds.
void check_property_on_lower_bounds(const Tally& tally, Branch& branch) {
  scenario::RunResult reopened = branch.run;
  for (const FailureEnd& end : branch.failure_ends) end.reopen_outages(reopened.measures);
  const scenario::PropertyResult result = tally.property->evaluate(tally.variant->document_of(branch), reopened);
  if (result.verdict == scenario::Verdict::kHeld) return;
  branch.run.set_inconclusive({ReasonCode::kUntilFailureEnds, tally.property->name},
                              tally.property->name + ": it depends on an outage that lasts until the failure ends");
}

/// `failed` has longer faults than the user chose, and `chosen` has passed.
Decision passed_only_by_length(Branch chosen, const Branch& failed, Duration chosen_length, Duration length) {
  const auto& expect = failed.run.expect;
  const auto limit = std::ranges::find(expect, std::optional(false), &scenario::ExpectationResult::held);
  chosen.run.set_inconclusive(
      {ReasonCode::kUntilFailureEnds, limit != expect.end() ? limit->text : failed.run.invariant.value_or("")},
      fmt::format("the run passes only because the fault ends after {} (--length); with {}, it fails: {}",
                  kraft::line(chosen_length), kraft::line(length), failed.run.detail));
  return {std::move(chosen)};
}

}  // namespace

Decision decide(const Tally& tally, const Trunk& trunk, Branch first, const std::function<void(Branch&)>& evaluate) {
  const Variant& variant = *tally.variant;
  const Catalog& catalog = variant.catalog();
  Decision decision{std::move(first)};
  Branch& branch = decision.branch;
  evaluate(branch);
  if (variant.limits().empty() && tally.property == nullptr) return decision;

  const Duration detection = detection_time(variant.spec());
  for (Duration length = catalog.length(); branch.run.verdict == scenario::Verdict::kHeld;) {
    if (branch.undecided != nullptr) {
      leave_limit_undecided(branch, *branch.undecided, "which only the liveness check does");
      break;
    }
    const Limit* const limit =
        undecided_limit(variant, branch, decision.shorter.empty() ? nullptr : &decision.shorter.back());
    const bool has_outage = std::ranges::any_of(branch.failure_ends, &FailureEnd::has_outage);
    const bool is_undetected = !branch.failure_ends.empty() && length < detection;
    if (limit == nullptr && !has_outage && !is_undetected) break;

    const Duration needed = limit != nullptr ? time_to_exceed(*limit->expected) : Duration{};
    const std::optional<Duration> longer = scenario::longer_failure(catalog.length(), length, needed, variant.spec());
    if (!longer) {
      if (limit != nullptr) {
        leave_limit_undecided(branch, *limit, "even after " + kraft::line(length));
      } else if (tally.property != nullptr) {
        check_property_on_lower_bounds(tally, branch);
      }
      break;
    }
    length = std::max(*longer, detection);
    Branch next = trunk.repeat(catalog.lengthened(branch.placements, length));
    evaluate(next);
    if (next.run.verdict == scenario::Verdict::kViolated && catalog.has_chosen_length()) {
      if (meets_limits(tally, next, branch)) break;
      Branch& chosen = decision.shorter.empty() ? branch : decision.shorter.front();
      return passed_only_by_length(std::move(chosen), next, catalog.length(), length);
    }
    decision.shorter.push_back(std::exchange(branch, std::move(next)));
  }
  return decision;
}

}  // namespace kraftsim::explore
