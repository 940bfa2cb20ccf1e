// A longer fault is a new branch from the same instant, so its saved scenario replays like any other.
#include "sim/analysis/explore/detail/lengthening.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kraftsim::explore {
namespace {

/// A failed branch can still show that the limits are met, as when it only needs more time to recover. A property is
/// not evaluated on it.
bool meets_limits(const Tally& tally, const Branch& failed, const Branch& shorter) {
  const scenario::LengthRule& rule = tally.variant->rule();
  const auto is_met = [&](const scenario::RunLimit& limit) { return failed.run.expect.at(limit.index).held == true; };
  return tally.property == nullptr && std::ranges::all_of(rule.limits(), is_met) &&
         rule.undecided_limit(failed, &shorter) == nullptr;
}

/// `failed` has longer faults than the user chose, and `chosen` has passed.
Decision passed_only_by_length(Branch chosen, const Branch& failed, Duration chosen_length, Duration length) {
  const auto& expect = failed.run.expect;
  const auto limit = std::ranges::find(expect, std::optional(false), &scenario::ExpectationResult::held);
  chosen.run.set_inconclusive(
      {scenario::ReasonCode::kUntilFailureEnds,
       limit != expect.end() ? limit->text : failed.run.invariant.value_or("")},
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
  for (Duration length = catalog.length(); branch.run.verdict == scenario::Verdict::kHeld;) {
    if (branch.undecided != nullptr) {
      branch.undecided->leave_undecided(branch.run, "which only the liveness check does");
      break;
    }
    const Branch* const shorter = decision.shorter.empty() ? nullptr : &decision.shorter.back();
    const std::optional<Duration> longer = variant.rule().next_length(
        branch, {catalog.length(), length, shorter}, tally.property, [&] { return variant.document_of(branch); });
    if (!longer) break;
    length = *longer;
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
