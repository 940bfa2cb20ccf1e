// A branch's scenario is written only if the branch becomes an example, which few do.
#include "sim/explore/tally.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/check/card.hpp"
#include "sim/measure/catalogue/unknown.hpp"
#include "sim/narrative/impact.hpp"
#include "sim/scenario/replay_section.hpp"

namespace kraftsim::explore {
namespace {

using scenario::Verdict;

/// Adds one branch to a result.
class Counter {
 public:
  Counter(const Tally& tally, const Branch& branch, Result& result)
      : tally_(tally), catalog_(tally.variant->catalog()), branch_(branch), run_(branch.run), result_(result) {}

  void count() {
    count_run();
    switch (run_.verdict) {
      case Verdict::kHeld: count_pass(); break;
      case Verdict::kInconclusive: count_inconclusive(); break;
      case Verdict::kViolated: count_failure(); break;
    }
    for (const check::KnownBugHit& hit : run_.known_bugs) note(result_.known_bugs, hit.name, hit.summary);
    for (const measure::NotModelled& gap : run_.measures.not_modelled)
      note(result_.not_modelled, line(gap.mechanism), gap.text);
    for (std::size_t i = 0; i < std::min(run_.expect.size(), tally_.variant->own_expectations()); ++i) {
      result_.decided[in_mode(run_.expect[i].text)] += run_.expect[i].held ? 1U : 0U;
    }
    for (const measure::Metric* metric : tally_.metrics) count_value(*metric);
  }

 private:
  [[nodiscard]] std::string in_mode(const std::string& text) const { return line(run_.coordination) + ": " + text; }

  [[nodiscard]] std::vector<std::string> faults() const {
    std::vector<std::string> texts;
    texts.reserve(branch_.placements.size());
    for (const Placement& placement : branch_.placements) {
      texts.push_back(fmt::format("at {}: {}", kraft::line(placement.at), catalog_.label(placement)));
    }
    return texts;
  }

  [[nodiscard]] const Example& example() {
    if (example_) return *example_;
    scenario::Document document = tally_.variant->document_of(branch_);
    if (run_.invariant && run_.invariant != scenario::kPropertyFailure)
      document["replay"]["invariant"] = *run_.invariant;
    scenario::set_replay_outcome(document, run_.digest, run_.engine_builds);
    const std::string text = document.dump(-1, ' ', false, scenario::Document::error_handler_t::replace);
    return example_.emplace(Example{run_.seed, faults(), text});
  }

  void note(std::map<std::string, Occurrences>& all, const std::string& key, const std::string& text) {
    Occurrences& these = all[key];
    if (these.runs++ == 0) these = {1, text, example()};
  }

  void count_run() {
    const std::size_t depth = branch_.placements.size();
    ++(depth == 0 ? result_.baselines : depth == 1 ? result_.first_placements : result_.second_placements);
    if (depth > 0) ++result_.by_type[std::string(catalog_.of(branch_.placements.back()).type)];
    result_.events += run_.events;
    result_.digest += run_.digest;
  }

  [[nodiscard]] bool is_final_exit(const measure::Entry& entry) const {
    const auto stays_down = [&](const measure::Stretch& stretch) {
      return !stretch.to && std::ranges::count(entry.nodes, stretch.node) > 0;
    };
    return entry.kind == measure::Kind::kProcessEnded && std::ranges::any_of(run_.measures.processes, stays_down);
  }

  void count_pass() {
    if (!branch_.placements.empty()) ++result_.passed;
    if (const auto loss = measure::data_loss(run_.measures)) note(result_.passed_with, line(*loss), title(*loss));
    if (std::ranges::any_of(run_.measures.events, [&](const measure::Entry& entry) { return is_final_exit(entry); })) {
      note(result_.passed_with, "exit", "a process that exited by itself and was not restarted");
    }
    const auto is_open_reassignment = [](const measure::Entry& entry) {
      return entry.kind == measure::Kind::kReassignment && entry.open;
    };
    if (run_.measures.admin_changes_failed > 0 || std::ranges::any_of(run_.measures.events, is_open_reassignment)) {
      note(result_.passed_with, "operation",
           "a requested change that failed, and that an operator would have to repeat");
    }
  }

  void count_inconclusive() {
    const std::string key = in_mode(run_.reason.text());
    note(result_.inconclusive, key, run_.detail);
    result_.inconclusive[key].reason = run_.reason;
  }

  /// Every assertion has the same invariant, so its message, without the numbers, is part of the cause.
  [[nodiscard]] std::string cause() const {
    const auto failed = std::ranges::find(run_.expect, std::optional(false), &scenario::ExpectationResult::held);
    const std::string invariant = run_.invariant.value_or("");
    const std::string bug = scenario::known_bug_of(run_);
    std::string detail;
    if (invariant == "Expectation" && failed != run_.expect.end()) detail = failed->text;
    if (invariant == check::kAssertion.name && bug.empty()) {
      detail = run_.detail.substr(0, run_.detail.find(';'));
      std::erase_if(detail, [](char c) { return c >= '0' && c <= '9'; });
    }
    return in_mode(fmt::format("{}; {}; {}", invariant, bug, detail));
  }

  void count_failure() {
    const auto [entry, is_new] = result_.failures.try_emplace(cause());
    FailureGroup& group = entry->second;
    if (is_new) {
      scenario::Document document = tally_.variant->document_of(branch_);
      if (run_.invariant == scenario::kPropertyFailure) document["replay"]["property"] = tally_.property->name;
      group.first = scenario::failure_of(std::move(document), run_);
      group.first_faults = faults();
    }
    if (branch_.placements.empty()) return;
    ++group.placements;
    const Placement& last = branch_.placements.back();
    const std::string after = branch_.placements.size() > 1 ? faults().front() : "";
    add_window(group.faults[catalog_.label(last)], {run_.seed, after, last.at.count(), last.until.count()});
  }

  void count_value(const measure::Metric& metric) {
    if (missing_input(metric, run_.measures)) return;
    const std::vector<measure::Sample> samples = metric.observed(run_.measures);
    if (samples.empty()) return;
    const std::int64_t value = std::ranges::max(samples, {}, &measure::Sample::value).value;
    const bool is_open = std::ranges::any_of(samples, &measure::Sample::open) || is_lower_bound(metric, run_.measures);
    Worst& worst = result_.worst[line(run_.coordination)][std::string(metric.name)];
    if (worst.runs++ == 0 || value > worst.value) {
      worst.value = value;
      if (value > 0 || tally_.plan->reports_zero(metric)) worst.example = example();
    }
    if (is_open) ++worst.lower_bounds;
    if (branch_.placements.size() != 1) return;
    const Placement& placement = branch_.placements.front();
    const Duration interval = (tally_.window.to - tally_.window.from) / Worst::kIntervals + Duration(1);
    if (label_.empty()) label_ = catalog_.label(placement);
    add_point(worst.series[std::string(catalog_.of(placement).type)], (placement.at - tally_.window.from) / interval,
              {placement.at.count(), value, is_open, label_});
  }

  const Tally& tally_;
  const Catalog& catalog_;
  const Branch& branch_;
  const scenario::RunResult& run_;
  Result& result_;
  // ---- computed when they are first needed ----
  std::optional<Example> example_;
  std::string label_;  // of the only placement
};

}  // namespace

void Tally::evaluate(Branch& branch) const {
  scenario::RunResult& run = branch.run;
  // A placement need not cause what an expectation measures: a follower's crash causes no failover. The exploration is
  // inconclusive only if no placement has a value.
  if (run.only_lacks_samples()) run.set_passed();
  if (run.verdict != Verdict::kHeld) return;
  if (property != nullptr && property->apply(variant->document_of(branch), run) != Verdict::kHeld) return;
  // With a node down for good, some partitions may never recover. Only the liveness check knows what must.
  const auto is_permanent = [&](const Placement& each) { return variant->catalog().of(each).is_permanent(); };
  if (!expects_settling || !branch.settled.pending || std::ranges::any_of(branch.placements, is_permanent)) return;
  const std::string pending(describe(*branch.settled.pending));
  run.set_inconclusive({scenario::ReasonCode::kNotSettled, pending},
                       fmt::format("{} after {} without faults", pending, kraft::line(variant->settle())));
}

void Tally::count(const Branch& branch, Result& result) const { Counter(*this, branch, result).count(); }

}  // namespace kraftsim::explore
