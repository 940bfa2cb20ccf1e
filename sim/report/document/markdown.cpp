// A page as GitHub Flavored Markdown. Only characters that can begin markup are escaped, so that the source remains
// readable.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <ranges>

#include "sim/report/document/render.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::report::doc {
namespace markdown {
namespace {

std::string prose(const std::string& plain) {
  const std::string text = printable_text(plain);
  const auto is_alphanumeric = [&](std::size_t i) {
    return i < text.size() && std::isalnum(static_cast<unsigned char>(text[i])) != 0;
  };
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_emphasis = text[i] == '_' && (i == 0 || !is_alphanumeric(i - 1) || !is_alphanumeric(i + 1));
    const bool is_link = text[i] == '(' && i > 0 && text[i - 1] == ']';
    const bool begins_block = i == 0 && std::string_view("#>-+=").contains(text[i]);
    if (is_emphasis || is_link || begins_block || std::string_view("\\`*<&~$|").contains(text[i])) escaped += '\\';
    escaped += text[i] == '\n' ? ' ' : text[i];
  }
  return escaped;
}

/// The fence is longer than any run of backticks in the code.
std::string code_block(const std::string& plain, const std::string& language, std::size_t indent) {
  std::string code = printable_text(plain);
  if (code.ends_with('\n')) code.pop_back();
  std::string fence = "```";
  while (code.contains(fence)) fence += '`';
  std::string block;
  for (const auto line : std::views::split(fmt::format("{0}{1}\n{2}\n{0}", fence, language, code), '\n'))
    block += fmt::format("{:{}}{}\n", "", indent, std::string_view(line));
  return block;
}

std::string of(const Items& items, std::size_t indent = 0) {
  std::string text;
  for (const Item& item : items) {
    const std::string label = item.label.empty() ? "" : "**" + prose(item.label) + "** ";
    if (item.style == Item::Style::kProse) {
      text += fmt::format("{:{}}- {}{}\n", "", indent, label, prose(item.text));
    } else if (label.empty()) {
      text += code_block(item.text, "sh", indent);
    } else {
      text += fmt::format("{:{}}- {}\n{}", "", indent, label.substr(0, label.size() - 1),
                          code_block(item.text, "sh", indent + 2));
    }
    text += of(item.details, indent + 2);
  }
  return text;
}

std::string of(const Paragraph& paragraph) { return prose(paragraph.text) + '\n'; }

std::string of(const Table& table) {
  std::string text;
  for (const std::string& title : table.header) text += "| " + prose(title) + " ";
  text += "|\n";
  for (const char align : table.align) text += align == 'l' ? "|---" : "|--:";
  text += "|\n";
  for (const Row& row : table.rows) {
    for (const Cell& cell : row.cells) text += "| " + prose(cell.text) + " ";
    text += "|\n";
  }
  return text;
}

std::string of(const Code& code) {
  return (code.title.empty() ? "" : prose(code.title) + ":\n\n") + code_block(code.text, code.language, 0);
}

std::string of(const Bars& chart) {
  Table table{"lr", {chart.title, ""}};
  for (const Bars::Bar& bar : chart.bars) table.add({bar.label, bar.text});
  return of(table);
}

std::string of(const Plot& chart) { return prose("Chart in the HTML report: " + chart.title) + '\n'; }
std::string of(const Viewer& viewer) { return of(viewer.events); }

}  // namespace
}  // namespace markdown

std::string as_markdown(const Page& page) {
  using markdown::of;
  std::string text = fmt::format("**{}** {}\n", page.label(), markdown::prose(page.answer));
  if (!page.lead.empty()) text += '\n' + of(page.lead);
  for (const Section& section : page.sections) {
    if (!section.title.empty() && !section.blocks.empty()) text += "\n## " + markdown::prose(section.title) + '\n';
    for (const Block& block : section.blocks) text += '\n' + std::visit([](const auto& its) { return of(its); }, block);
  }
  return page.tail.empty() ? text : text + "\n---\n\n" + of(page.tail);
}

}  // namespace kraftsim::report::doc
