// Traces are compared as the text that the user sees, so that a difference can be read.
// Two runs are the same only if their digests are equal too.
#include "sim/report/run_diff.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/digest.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/report/engine_notes.hpp"

namespace kraftsim::report {
namespace {

/// Times count from `zero`, which is the same for both runs.
std::string trace_excerpt(const scenario::RunResult& run, kraft::Time zero, std::size_t from, std::size_t to,
                          std::string_view mark) {
  const auto& trace = run.trace.entries();
  std::string text;
  for (std::size_t i = from; i < std::min(to, trace.size()); ++i) {
    text += fmt::format("{} {}\n", mark, line(trace[i], zero));
  }
  if (to > trace.size()) text += fmt::format("{} (end of the run)\n", mark);
  return text;
}

}  // namespace

std::optional<RunDiff> diff_runs(const scenario::Scenario& first, std::uint64_t first_seed,
                                 const scenario::Scenario& second, std::uint64_t second_seed, bool shuffle_ties,
                                 const std::function<bool()>& keep_going) {
  const auto traced = [&](const scenario::Scenario& scenario, std::uint64_t seed) {
    return scenario::run(scenario, scenario.coordination.front(), seed,
                         {.shuffle_ties = shuffle_ties || scenario.replay.shuffle_ties,
                          .trace = true,
                          .keep_going = [&](std::uint64_t, kraft::Time) { return keep_going(); }});
  };
  const scenario::RunResult a = traced(first, first_seed);
  if (!keep_going()) return std::nullopt;
  const scenario::RunResult b = traced(second, second_seed);
  if (!keep_going()) return std::nullopt;

  const auto [in_a, in_b] = std::ranges::mismatch(a.trace.entries(), b.trace.entries(),
                                                  [](const auto& x, const auto& y) { return line(x) == line(y); });
  const bool same_traces = in_a == a.trace.entries().end() && in_b == b.trace.entries().end();
  if (same_traces && a.digest == b.digest) {
    return RunDiff{true, std::nullopt,
                   fmt::format("identical: {} events, digest {}\n", a.events, kraft::hex(a.digest))};
  }
  std::string text = fmt::format("- {} {} seed {}\n+ {} {} seed {}\n\n", first.path, line(a.coordination), a.seed,
                                 second.path, line(b.coordination), b.seed);
  if (same_traces) {
    text += fmt::format("The traces are identical, but the digests differ: {} and {}\n", kraft::hex(a.digest),
                        kraft::hex(b.digest));
    return RunDiff{false, std::nullopt, text};
  }
  constexpr std::size_t kExcerptLines = 5;
  const auto at = static_cast<std::size_t>(in_a - a.trace.entries().begin());
  const kraft::Time zero = a.began.value_or(kraft::Time{});
  text += fmt::format("The traces diverge after {} identical {}:\n\n", at, at == 1 ? "entry" : "entries");
  text += trace_excerpt(a, zero, at - std::min(at, kExcerptLines), at, " ");
  text += trace_excerpt(a, zero, at, at + kExcerptLines, "-");
  text += trace_excerpt(b, zero, at, at + kExcerptLines, "+");
  return RunDiff{false, at, text};
}

std::string replay_outcome_text(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const scenario::Replay& told = scenario.replay;
  if (run.verdict != scenario::Verdict::kViolated) {
    const std::string why = run.verdict == scenario::Verdict::kInconclusive ? ": " + run.detail : "";
    const auto loss = measure::data_loss(run.measures);
    const std::string passed = loss ? "passed with " + title(*loss) : "passed";
    const std::string verdict = run.verdict == scenario::Verdict::kHeld ? passed : "inconclusive";
    if (!told.property.empty() && run.verdict == scenario::Verdict::kHeld) {
      return fmt::format("inconclusive: no invariant is violated, but the run was saved for the Python property {}",
                         told.property);
    }
    if (told.invariant.empty()) return verdict + why;
    return fmt::format("{}{}; it no longer violates {}", verdict, why, told.invariant);
  }
  std::string broken = fmt::format("violates {}", *run.invariant);
  if (const check::KnownBugHit* bug = violating_bug(run)) broken += " (" + check::bug_label(bug->name) + ")";
  if (told.invariant.empty()) return broken;
  if (told.invariant != *run.invariant) return fmt::format("{} (previously {})", broken, told.invariant);
  return broken + (told.digest == kraft::hex(run.digest) ? " again, with the same digest" : " again");
}

}  // namespace kraftsim::report
