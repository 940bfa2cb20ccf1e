// A page for a terminal. Colour is added after padding and wrapping, so it changes no position.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>

#include "sim/report/document/render.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report::doc {
namespace terminal {
namespace {

/// Collects the lines of one page.
class Writer {
 public:
  explicit Writer(bool colour) : colour_(colour) {}

  void write(const Page& page) {
    const std::string label = page.label();
    // The label takes part in the wrapping, and the second space after it is kept.
    std::string head = paragraph(label + "_ " + printable_text(page.answer), 2).substr(2);
    text_ = head.replace(0, label.size() + 1, painted(label, page.tone()) + " ");
    write(page.lead, 0);
    for (const Section& section : page.sections) {
      if (section.blocks.empty()) continue;
      text_ += section.title.empty() ? "\n" : "\n" + styled(one_line(section.title), "1") + "\n";
      for (const Block& block : section.blocks) std::visit([this](const auto& its) { write(its, kIndent); }, block);
    }
    if (!page.tail.empty()) text_ += '\n';
    write(page.tail, 0);
  }

  void write(const Items& items, std::size_t indent) {
    constexpr std::size_t kWidestLabel = 24;
    std::size_t width = 0;
    for (const Item& item : items) width = std::max(width, std::min(item.label.size(), kWidestLabel));
    for (const Item& item : items) {
      const bool has_bullet = item.label.empty() && item.style == Item::Style::kProse;
      const std::string label = one_line(item.label);
      const std::string gap(label.empty() ? 0 : 2 + width - std::min(width, label.size()), ' ');
      // Times are aligned at their right ends.
      const auto lead = [&](const std::string& shown) {
        return has_bullet ? "- " : item.span && !label.empty() ? gap.substr(2) + shown + "  " : shown + gap;
      };
      const std::size_t inner = indent + lead(label).size();
      std::string lines = item.style == Item::Style::kProse
                              ? wrapped(item.text, inner)
                              : std::string(inner, ' ') + printable_text(item.text) + '\n';
      if (lines.empty()) lines = std::string(inner, ' ') + '\n';
      text_ += lines.replace(indent, inner - indent, lead(painted(label, item.tone)));
      write(item.details, item.span ? inner : indent + (has_bullet ? 4 : 2));
    }
  }

  std::string take() { return std::move(text_); }

 private:
  static constexpr std::size_t kIndent = 2;

  static std::string one_line(const std::string& text) {
    std::string line = printable_text(text);
    std::ranges::replace(line, '\n', ' ');
    return line;
  }

  static std::string wrapped(const std::string& text, std::size_t indent) {
    std::string lines;
    for (const auto part : std::views::split(printable_text(text), '\n'))
      lines += paragraph(std::string_view(part), indent);
    return lines;
  }

  /// `code`: the parameters of an ANSI sequence.
  [[nodiscard]] std::string styled(const std::string& text, std::string_view code) const {
    return colour_ && !code.empty() ? fmt::format("\x1b[{}m{}\x1b[0m", code, text) : text;
  }

  [[nodiscard]] std::string painted(const std::string& text, Tone tone) const {
    return styled(text, std::array{"", "32", "33", "1;31"}.at(static_cast<std::size_t>(tone)));
  }

  void write(const Paragraph& its, std::size_t indent) { text_ += wrapped(its.text, indent); }

  void write(const Table& table, std::size_t indent) {
    std::vector<Row> rows{{{table.header.begin(), table.header.end()}}};
    rows.insert(rows.end(), table.rows.begin(), table.rows.end());
    std::vector<std::size_t> widths(table.align.size());
    for (Row& row : rows) {
      for (std::size_t i = 0; i < row.cells.size(); ++i) {
        row.cells[i].text = one_line(row.cells[i].text);
        widths[i] = std::max(widths[i], row.cells[i].text.size());
      }
    }
    for (const Row& row : rows) {
      std::string line(indent, ' ');
      for (std::size_t i = 0; i < row.cells.size(); ++i) {
        const std::string cell = painted(row.cells[i].text, row.cells[i].tone);
        const std::string padding(widths[i] - row.cells[i].text.size(), ' ');
        line += (table.align[i] == 'l' ? cell + padding : padding + cell) + "  ";
      }
      line.erase(line.find_last_not_of(' ') + 1);
      if (!line.empty()) text_ += line + '\n';
    }
  }

  void write(const Code& code, std::size_t indent) {
    if (!code.title.empty()) text_ += wrapped(code.title + ":", std::exchange(indent, 2 * indent));
    std::string lines = printable_text(code.text);
    if (lines.ends_with('\n')) lines.pop_back();
    for (const auto line : std::views::split(lines, '\n'))
      text_ += fmt::format("{:{}}{}\n", "", line.empty() ? 0 : indent, std::string_view(line));
  }

  void write(const Bars& chart, std::size_t indent) {
    constexpr double kWidth = 30;
    const double longest = std::ranges::max(chart.bars, {}, &Bars::Bar::value).value;
    Table table{"lll", {chart.title, "", ""}};
    for (const Bars::Bar& bar : chart.bars) {
      const auto length = static_cast<std::size_t>(longest > 0 ? std::ceil(kWidth * bar.value / longest) : 0);
      table.add({bar.label, std::string(length, '#'), bar.text});
    }
    text_ += '\n';
    write(table, indent);
  }

  void write(const Plot& chart, std::size_t indent) {
    text_ += wrapped("Chart in the HTML report: " + chart.title, indent);
  }

  void write(const Viewer& viewer, std::size_t indent) { write(viewer.events, indent); }

  bool colour_;
  std::string text_;
};

}  // namespace
}  // namespace terminal

std::string as_text(const Page& page, bool colour) {
  terminal::Writer writer(colour);
  writer.write(page);
  return writer.take();
}

std::string as_text(const Items& items) {
  terminal::Writer writer(false);
  writer.write(items, 0);
  return writer.take();
}

}  // namespace kraftsim::report::doc
