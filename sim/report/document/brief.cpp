// Selects the brief form of a page. All items and rows are put in one order by rank, and the longest beginning of that
// order whose text fits is kept.
#include <algorithm>
#include <numeric>
#include <ranges>
#include <span>

#include "sim/report/document/page.hpp"
#include "sim/report/document/render.hpp"

namespace kraftsim::report::doc {
namespace briefing {
namespace {

constexpr std::size_t kLongestProse = 275;  // three lines beside a label

/// Ends at a clause if it can.
std::string shortened(const std::string& text) {
  if (text.size() <= kLongestProse) return text;
  for (const char* const separator : {". ", "; ", ", ", " "}) {
    const std::size_t end = text.rfind(separator, kLongestProse);
    if (end != std::string::npos && end > kLongestProse / 3) return text.substr(0, end) + separator + "...";
  }
  return text.substr(0, kLongestProse) + "...";
}

Item shortened(Item item) {
  if (item.style == Item::Style::kProse) item.text = shortened(item.text);
  std::erase_if(item.details, [](const Item& detail) { return detail.rank >= kVerbose; });
  for (Item& detail : item.details) detail = shortened(std::move(detail));
  return item;
}
Row shortened(Row row) { return row; }

std::size_t uncounted_lines(const Items& items) {
  std::size_t lines = 0;
  for (const Item& item : items) {
    if (item.style == Item::Style::kKafkaCommand)
      lines += 1 + static_cast<std::size_t>(std::ranges::count(item.text, '\n'));
    lines += uncounted_lines(item.details);
  }
  return lines;
}

/// Copies the parts of a page for which `keeps(rank)` is true. It asks for each part once, in the order of the page.
template <class Keeps> class Selection {
 public:
  explicit Selection(Keeps keeps) : keeps_(std::move(keeps)) {}

  Page of(const Page& whole) {
    Page page{.kind = whole.kind,
              .subject = whole.subject,
              .verdict = whole.verdict,
              .finding = whole.finding,
              .finding_tone = whole.finding_tone,
              .checked = whole.checked,
              .answer = shortened(whole.answer)};
    page.lead = of(whole.lead, 0);
    for (const Section& section : whole.sections) {
      if (section.rank >= kVerbose) continue;
      Section kept{.title = section.title, .rank = section.rank};
      is_partial_ = false;
      for (const Block& block : section.blocks) std::visit([&](const auto& its) { add(its, kept); }, block);
      if (is_partial_ && !kept.title.empty()) kept.title += " (abridged)";
      if (!kept.blocks.empty()) page.sections.push_back(std::move(kept));
    }
    page.tail = of(whole.tail, 0);
    page.tail.push_back({.label = "More", .text = "--verbose has the whole report."});
    return page;
  }

  [[nodiscard]] std::size_t uncounted() const { return uncounted_; }

 private:
  template <class Part> std::vector<Part> of(const std::vector<Part>& parts, Rank base) {
    std::vector<Part> kept;
    for (Rank position = 0; const Part& part : parts) {
      const Rank rank = base + part.rank.value_or(position);
      ++position;
      if (rank >= kVerbose) continue;
      if (keeps_(rank)) {
        kept.push_back(shortened(part));
      } else {
        is_partial_ = true;
      }
    }
    if constexpr (std::is_same_v<Part, Item>) uncounted_ += uncounted_lines(kept);
    return kept;
  }

  void add(const Items& items, Section& kept) { kept.add(of(items, kept.rank)); }
  void add(const Viewer& viewer, Section& kept) { add(viewer.events, kept); }
  void add(const Table& table, Section& kept) { kept.add(Table{table.align, table.header, of(table.rows, kept.rank)}); }
  void add(const Paragraph& paragraph, Section& kept) {
    if (paragraph.rank < kVerbose && keeps_(kept.rank + paragraph.rank)) kept.add(Paragraph{shortened(paragraph.text)});
  }
  void add(const Code& code, Section& kept) {
    if (keeps_(kept.rank)) kept.add(code);
  }
  void add(const Bars& /*chart*/, Section& /*kept*/) {}
  void add(const Plot& /*chart*/, Section& /*kept*/) {}

  Keeps keeps_;
  bool is_partial_ = false;
  std::size_t uncounted_ = 0;
};

}  // namespace
}  // namespace briefing

Page brief(const Page& page, std::size_t most_lines) {
  std::vector<Rank> ranks;
  briefing::Selection([&](Rank rank) { return ranks.push_back(rank), false; }).of(page);
  std::vector<std::size_t> order(ranks.size());
  std::iota(order.begin(), order.end(), 0U);  // NOLINT(modernize-use-ranges): libc++ 19 lacks ranges::iota
  std::ranges::stable_sort(order, {}, [&](std::size_t part) { return ranks[part]; });

  const auto with_first = [&](std::size_t count) {
    std::vector<bool> is_kept(ranks.size());
    for (const std::size_t part : std::span(order).first(count)) is_kept[part] = true;
    briefing::Selection selection([&is_kept, next = std::size_t{0}](Rank) mutable -> bool { return is_kept[next++]; });
    Page selected = selection.of(page);
    const auto lines = static_cast<std::size_t>(std::ranges::count(as_text(selected), '\n'));
    return std::pair(std::move(selected), lines - selection.uncounted());
  };
  const auto essential = static_cast<std::size_t>(std::ranges::count(ranks, kEssential));
  const auto more = std::views::iota(essential + 1, std::min(ranks.size(), essential + most_lines) + 1);
  const auto too_many =
      std::ranges::partition_point(more, [&](std::size_t count) { return with_first(count).second <= most_lines; });
  return with_first(essential + static_cast<std::size_t>(too_many - more.begin())).first;
}

}  // namespace kraftsim::report::doc
