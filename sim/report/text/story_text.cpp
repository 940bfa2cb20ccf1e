// Folds the repetitions of a timeline, and lays it out in two columns: the time and the event.
#include "sim/report/text/story_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "sim/report/detail/text/timeline_selection.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using measure::Entry;

constexpr kraft::Duration kLossPause = std::chrono::seconds(5);  // a longer pause ends a series of lost records

/// Appends to the shown entries the count of those that repeat them. Returns the line for the remaining ones:
/// "not shown, between 40.0 s and 55.0 s: ISR expansion (12), controlled shutdown".
std::string fold_omitted(std::vector<Entry>& story, const std::vector<bool>& shown) {
  std::map<Series, std::size_t> representative;  // the last shown entry of each series
  for (std::size_t i = 0; i < story.size(); ++i) {
    // The entries of a rolling restart's progress differ from each other.
    if (shown[i] && story[i].kind != measure::Kind::kRoll) representative[series_of(story, story[i])] = i;
  }
  std::map<std::size_t, measure::Repetitions> repetitions;
  std::map<measure::Kind, std::uint64_t> others;
  measure::Repetitions all_others;
  for (std::size_t i = 0; i < story.size(); ++i) {
    if (shown[i]) continue;
    if (const auto found = representative.find(series_of(story, story[i])); found != representative.end()) {
      repetitions[found->second].add(story[i].at);
    } else {
      ++others[story[i].kind];
      all_others.add(story[i].at);
    }
  }
  for (const auto& [index, folded] : repetitions) story[index].text += folded.text();
  std::string text;
  for (const auto& [kind, count] : others) {
    text += (text.empty() ? "" : ", ") + title(kind) + (count > 1 ? " (" + count_text(count) + ")" : "");
  }
  return text.empty() ? text : fmt::format("not shown, {}: {}", all_others.period(), text);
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

std::string story_text(const std::vector<Entry>& entries, bool complete) {
  std::vector<Entry> story = complete ? entries : merge_losses(entries);
  const std::vector<bool> shown = complete ? std::vector<bool>(story.size(), true) : select_entries(story);
  const std::string omitted = fold_omitted(story, shown);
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
  if (!omitted.empty()) add("", omitted);
  return text;
}

std::string not_modelled_text(const std::vector<measure::NotModelled>& gaps) {
  std::string text;
  for (const measure::NotModelled& gap : gaps) text += paragraph("Not modelled: " + gap.text);
  return text;
}

}  // namespace kraftsim::report
