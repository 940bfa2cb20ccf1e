// Choosing what to show, and laying it out in two columns: the time, and what happened.
#include "sim/report/text/story_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <numeric>

#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using measure::Entry;
using measure::kKinds;

constexpr std::size_t kMostLines = 14;  // beside the one for the rest
constexpr kraft::Duration kLossPause = std::chrono::seconds(5);  // a longer pause ends a series of lost records

/// The restart of node `count` of `total` by a rolling restart.
bool is_roll_step(const Entry& entry) { return entry.kind == measure::Kind::kFault && entry.total; }

/// A broker that restarts quickly cannot register until its previous session has expired.
bool is_routine_in_a_roll(const std::vector<Entry>& story, const Entry& entry) {
  constexpr kraft::Duration kUsualSession = std::chrono::seconds(20);
  return entry.kind == measure::Kind::kRegistrationFailed && !entry.open && entry.duration < kUsualSession &&
         entry.cause && is_roll_step(story[*entry.cause]);
}

/// What a reader misses most comes first, and brings along what set it off. Faults that had no effect, and what merely
/// ends something, come last.
int importance(const std::vector<Entry>& story, std::size_t index) {
  using measure::Kind;
  if (is_routine_in_a_roll(story, story[index])) return 0;
  const Entry& entry = story[index];
  const auto is_effect = [&](const Entry& other) { return other.cause == index && other.kind != Kind::kFaultOver; };
  if (entry.kind == Kind::kFault && std::ranges::none_of(story, is_effect)) return 0;
  if (entry.kind == Kind::kStopped && entry.reasons.empty()) return 0;
  return descriptor(entry.kind).importance;
}

/// Which entries to show: of each kind the one that lasted longest, then the others, and with each what set it off.
std::vector<bool> choose(const std::vector<Entry>& story) {
  std::vector<bool> shown(story.size(), story.size() <= kMostLines);
  if (story.size() <= kMostLines) return shown;
  const auto length = [&](std::size_t i) { return story[i].duration.value_or(kraft::Duration{}); };
  std::vector<std::size_t> order(story.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, std::greater(), length);
  std::vector<int> weight(story.size());
  std::array<bool, kKinds> met{};
  for (const std::size_t i : order) {
    bool& is_met = met[static_cast<std::size_t>(story[i].kind)];
    weight[i] = importance(story, i) + (is_met ? 0 : 2);
    is_met = true;
  }
  std::ranges::stable_sort(order, std::greater(), [&](std::size_t i) { return weight[i]; });
  // The steps of a move are few and belong together.
  for (std::size_t i = 0; i < story.size(); ++i) {
    shown[i] = story[i].kind == measure::Kind::kMove || story[i].kind == measure::Kind::kMoveState;
  }
  // So do those of a rolling restart, which take some of the lines from the other entries.
  constexpr std::int64_t kMostRollSteps = 20;
  std::size_t left = kMostLines;
  for (std::size_t i = 0; i < story.size(); ++i) {
    if (!is_roll_step(story[i]) || story[i].total > kMostRollSteps) continue;
    shown[i] = true;
    if (left > kMostLines * 3 / 4) --left;
  }
  for (const std::size_t i : order) {
    for (std::optional<std::size_t> next = i; next && left > 0 && !shown[*next]; next = story[*next].cause) {
      shown[*next] = true;
      --left;
    }
  }
  return shown;
}

/// "not shown, between 40.0 s and 55.0 s: new active controller (12), controlled shutdown"
std::string rest(const std::vector<Entry>& story, const std::vector<bool>& shown) {
  std::array<std::uint64_t, kKinds> more{};
  std::optional<kraft::Time> from;
  kraft::Time to{};
  for (std::size_t i = 0; i < story.size(); ++i) {
    if (shown[i]) continue;
    ++more[static_cast<std::size_t>(story[i].kind)];
    if (!from) from = story[i].at;
    to = story[i].at;
  }
  if (!from) return {};
  std::string text;
  for (std::size_t kind = 0; kind < more.size(); ++kind) {
    if (more[kind] == 0) continue;
    text += (text.empty() ? "" : ", ") + title(static_cast<measure::Kind>(kind));
    if (more[kind] > 1) text += " (" + count_text(more[kind]) + ")";
  }
  if (moment(*from) == moment(to)) return fmt::format("not shown, at {}: {}", moment(to), text);
  return fmt::format("not shown, between {} and {}: {}", moment(*from), moment(to), text);
}

/// Folds each series of lost records into its first entry, so that it does not crowd out other entries.
std::vector<Entry> merge_losses(const std::vector<Entry>& story) {
  std::vector<Entry> merged;
  std::vector<std::size_t> place;  // in `merged`, of each entry
  std::optional<std::size_t> first;
  std::string first_text;
  kraft::Time last{};
  std::int64_t more = 0;
  for (const Entry& entry : story) {
    const bool is_loss = entry.kind == measure::Kind::kRecordsLost && entry.count.has_value();
    if (is_loss && first && entry.at - last <= kLossPause) {
      more += *entry.count;
      merged[*first].text = fmt::format("{}, and {} more by {}", first_text, measure::grouped(more), moment(entry.at));
      place.push_back(*first);
    } else {
      if (is_loss) {
        first = merged.size();
        first_text = entry.text;
        more = 0;
      }
      place.push_back(merged.size());
      merged.push_back(entry);
    }
    if (is_loss) last = entry.at;
  }
  for (Entry& entry : merged) {
    if (entry.cause) entry.cause = place.at(*entry.cause);
  }
  return merged;
}

}  // namespace

std::string moment(kraft::Time at) {
  const std::int64_t ns = kraft::nanos(at);
  const std::int64_t tenths = ((ns < 0 ? -ns : ns) + 50'000'000) / 100'000'000;
  return fmt::format("{}{}.{} s", ns < 0 && tenths > 0 ? "-" : "", tenths / 10, tenths % 10);
}

std::string story_text(const std::vector<Entry>& entries, bool complete) {
  const std::vector<Entry> story = complete ? entries : merge_losses(entries);
  const std::vector<bool> shown = complete ? std::vector<bool>(story.size(), true) : choose(story);
  std::size_t width = 0;
  for (const Entry& entry : story) width = std::max(width, moment(entry.at).size());
  std::string text;
  const auto add = [&](const std::string& when, std::string_view what) {
    std::string lines = paragraph(what, width + 4);
    lines.replace(0, width + 2, fmt::format("  {:>{}}", when, width));
    text += lines;
  };
  for (std::size_t i = 0; i < story.size(); ++i) {
    if (shown[i]) add(moment(story[i].at), story[i].text);
  }
  if (const std::string more = rest(story, shown); !more.empty()) add("", more);
  return text;
}

std::string not_modelled_text(const std::vector<measure::NotModelled>& gaps) {
  std::string text;
  for (const measure::NotModelled& gap : gaps) text += paragraph("Not modelled: " + gap.text);
  return text;
}

}  // namespace kraftsim::report
