// Entries with priority are selected first. The effects then compete for a fixed number of lines.
#include "sim/report/detail/text/timeline_selection.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <numeric>
#include <set>

namespace kraftsim::report {
namespace {

using measure::Entry;
using measure::Kind;

constexpr std::int64_t kMostOfOneKind = 12;  // faults, or new controllers
constexpr std::int64_t kMostRollSteps = 20;
constexpr std::size_t kMostEffectLines = 12;

/// A broker that restarts quickly cannot register until its previous session has expired.
bool is_routine_in_a_roll(const std::vector<Entry>& story, const Entry& entry) {
  constexpr kraft::Duration kUsualSession = std::chrono::seconds(20);
  return entry.kind == Kind::kRegistrationFailed && !entry.open && entry.duration < kUsualSession && entry.cause &&
         is_roll_step(story[*entry.cause]);
}

/// Faults that had no effect, and entries that only end something, are the least important.
int importance(const std::vector<Entry>& story, std::size_t index) {
  if (is_routine_in_a_roll(story, story[index])) return 0;
  const Entry& entry = story[index];
  const auto is_effect = [&](const Entry& other) { return other.cause == index && other.kind != Kind::kFaultOver; };
  if (entry.kind == Kind::kFault && std::ranges::none_of(story, is_effect)) return 0;
  if (entry.kind == Kind::kStopped && entry.reasons.empty()) return 0;
  return descriptor(entry.kind).importance;
}

/// Of more faults than fit, the first occurrence of each fault of the scenario has priority.
std::vector<bool> with_priority(const std::vector<Entry>& story) {
  const auto is_fault = [](const Entry& entry) {
    return (entry.kind == Kind::kFault && !is_roll_step(entry)) || entry.kind == Kind::kNeverStruck;
  };
  const bool all_faults_fit = std::ranges::count_if(story, is_fault) <= kMostOfOneKind;
  std::vector<bool> shown;
  std::set<Series> faults;
  std::int64_t controllers = 0;
  std::int64_t kills = 0;
  std::int64_t pending_faults = 0;
  for (const Entry& entry : story) {
    bool has_priority = entry.kind == Kind::kMove || entry.kind == Kind::kMoveState;
    if (is_kill(entry)) has_priority = ++kills <= kMostOfOneKind;
    if (entry.kind == Kind::kFault) {
      const bool is_first = faults.insert(series_of(story, entry)).second && std::ssize(faults) <= kMostOfOneKind;
      has_priority = is_first || (is_roll_step(entry) ? entry.total <= kMostRollSteps : all_faults_fit);
    }
    if (entry.kind == Kind::kNeverStruck) has_priority = ++pending_faults <= kMostOfOneKind;
    if (entry.kind == Kind::kController) has_priority = ++controllers <= kMostOfOneKind;
    shown.push_back(has_priority);
  }
  return shown;
}

/// The indexes of the entries, the most relevant first. Among those of equal importance, that is the longest of each
/// kind, and then the longest of each kind that each fault initiated.
std::vector<std::size_t> by_relevance(const std::vector<Entry>& story) {
  std::vector<std::size_t> order(story.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, std::greater(),
                           [&](std::size_t i) { return story[i].duration.value_or(kraft::Duration{}); });
  std::set<Kind> kinds;
  std::set<std::pair<Kind, std::size_t>> kinds_by_fault;
  std::vector<int> weight(story.size());
  for (const std::size_t i : order) {
    const Entry& entry = story[i];
    const bool is_longest = kinds.insert(entry.kind).second;
    const bool is_longest_of_fault =
        !entry.faults.empty() && kinds_by_fault.emplace(entry.kind, entry.faults.front()).second;
    weight[i] = 2 * importance(story, i) + (is_longest ? 2 : is_longest_of_fault ? 1 : 0);
  }
  std::ranges::stable_sort(order, std::greater(), [&](std::size_t i) { return weight[i]; });
  return order;
}

}  // namespace

Series series_of(const std::vector<Entry>& story, const Entry& entry) {
  const Entry& fault = entry.kind == Kind::kFaultOver && entry.cause ? story[*entry.cause] : entry;
  return {entry.kind, entry.client, fault.kind == Kind::kFault ? fault.planned : std::nullopt, is_kill(entry)};
}

std::vector<bool> select_entries(const std::vector<Entry>& story) {
  std::vector<bool> shown = with_priority(story);
  std::size_t left = kMostEffectLines;
  for (const std::size_t i : by_relevance(story)) {
    for (std::optional<std::size_t> next = i; next && left > 0 && !shown[*next]; next = story[*next].cause) {
      shown[*next] = true;
      --left;
    }
  }
  return shown;
}

}  // namespace kraftsim::report
