// The text report of an assessment. The short form has the verdict, its causes, the fix and the main assumptions. The
// full form adds every row and note.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "sim/report/detail/assessment/wording.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace assessment_as_text {
namespace {

using namespace assessment_wording;
using assess::ModeAssessment;
using assess::Row;
using enum Table::Align;

constexpr std::size_t kMostFindings = 3;  // in the short form, as are the next two
constexpr std::size_t kMostSuggestions = 2;
constexpr std::size_t kMostItems = 4;
constexpr std::size_t kTitleWidth = 24;
constexpr std::size_t kFigureWidth = 12;
constexpr std::size_t kDetailIndent = 15;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    lines.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return lines;
}

std::vector<std::string> wrapped(const std::string& text, std::size_t width) {
  std::vector<std::string> lines = lines_of(paragraph(text, kPageWidth - width));
  for (std::string& each : lines) each.erase(0, kPageWidth - width);
  return lines;
}

/// A paragraph whose first line begins with `lead`, and whose other lines are indented as far.
std::string hanging(const std::string& lead, const std::string& text) {
  std::string lines;
  for (const std::string& part : lines_of(printable_text(text))) lines += paragraph(part, lead.size());
  return lines.empty() ? lines : lines.replace(0, lead.size(), lead);
}

/// Splits a shell command before each option and after "&&", outside of quotes.
std::vector<std::string> shell_pieces(const std::string& command) {
  std::vector<std::string> pieces(1);
  bool quoted = false;
  for (std::size_t i = 0; i < command.size(); ++i) {
    if (command[i] == ' ' && !quoted && (command.compare(i, 3, " --") == 0 || pieces.back().ends_with(" &&"))) {
      pieces.emplace_back();
      continue;
    }
    if (command[i] == '\\' && !quoted && i + 1 < command.size()) {
      pieces.back() += command[i++];
    } else if (command[i] == '\'') {
      quoted = !quoted;
    }
    pieces.back() += command[i];
  }
  return pieces;
}

/// Continues lines with a backslash, so that the command can be pasted. A long quoted value is not broken.
std::string command_lines(const std::string& lead, const std::string& command) {
  constexpr std::string_view kContinued = " \\";
  std::string text;
  std::string current = lead;
  for (const std::string& piece : shell_pieces(command)) {
    const bool is_full = current.size() + 1 + piece.size() + kContinued.size() > kPageWidth;
    if (current.size() > lead.size() && (is_full || current.ends_with(" &&"))) {
      text += fmt::format("{}{}\n", current, kContinued);
      current = std::string(lead.size(), ' ');
    }
    current += (current.size() > lead.size() ? " " : "") + piece;
  }
  return text + current + "\n";
}

std::string details_text(const std::vector<Detail>& details) {
  std::string text;
  for (const Detail& detail : details) {
    const std::string lead = fmt::format("    {:<{}}", detail.label, kDetailIndent - 4);
    text += detail.is_command ? command_lines(lead, detail.text) : hanging(lead, detail.text);
  }
  return text;
}

std::string ranking_text(const std::vector<Row>& rows) {
  Table table({kRight, kLeft, kLeft, kLeft, kRight, kRight, kRight, kRight});
  std::vector<std::string> header{"#", "", "failure"};
  for (const std::string_view column : kFigureColumns) header.emplace_back(column);
  table.row(header);
  for (std::size_t index = 0; index < rows.size(); ++index) {
    const Row& row = rows[index];
    std::vector<std::vector<std::string>> columns{{std::to_string(index + 1)},
                                                  {std::string(status_mark(status_of(row)))},
                                                  wrapped(printable_text(row.title), kTitleWidth)};
    for (const std::string& cell : figure_cells(row)) columns.push_back(wrapped(cell, kFigureWidth));
    const std::size_t height = std::ranges::max(columns, {}, &std::vector<std::string>::size).size();
    for (std::size_t i = 0; i < height; ++i) {
      std::vector<std::string> cells;
      cells.reserve(columns.size());
      for (const std::vector<std::string>& lines : columns) cells.push_back(i < lines.size() ? lines[i] : "");
      while (!cells.empty() && cells.back().empty()) cells.pop_back();
      table.row(cells);
    }
  }
  return table.text();
}

std::string outages_text(const ModeAssessment& mode) {
  Table table({kLeft, kRight, kRight, kRight, kRight});
  table.row({"longest outage after", "partition", "controller", "Java client", "librdkafka"});
  for (const assess::FailureKind kind : assess::failure_kinds()) {
    Row worst = worst_counted(mode, kind);
    if (worst.title.empty() && (is_gray(kind) || std::ranges::none_of(mode.rows, &Row::gates))) {
      worst = worst_uncounted(mode, kind);
    }
    const auto cells = figure_cells(worst);
    if (worst.title.empty()) continue;
    table.row({worst.title, cells[2], cells[3], outage_cell(worst.worst.java_lasting, worst.worst.java_outage),
               outage_cell(worst.worst.librdkafka_lasting, worst.worst.librdkafka_outage)});
  }
  return "\n" + table.text();
}

/// Pairs that do not count appear nowhere else in the short form.
std::string pairs_text(const ModeAssessment& mode) {
  const auto is_pair = [](const Row& row) { return row.failures.size() > 1 && !row.gates; };
  const auto worst = std::ranges::find_if(mode.rows, is_pair);
  if (worst == mode.rows.end()) return {};
  const auto count = [&](assess::Severity severity) {
    return std::ranges::count_if(mode.rows, [&](const Row& row) { return is_pair(row) && row.severity == severity; });
  };
  return "\n" + paragraph(printable_text(fmt::format("Of {} pairs, which count only with --fail-on-pairs, {} lose data "
                                                     "and {} cause a lasting outage. The worst: {}.",
                                                     std::ranges::count_if(mode.rows, is_pair),
                                                     count(assess::Severity::kDataLoss),
                                                     count(assess::Severity::kLastingOutage), worst->title)));
}

std::string more_text(std::size_t count, std::size_t shown) {
  return count <= shown ? "" : fmt::format("  and {} more\n", count_text(count - shown));
}

std::string list_text(const std::string& title, const std::vector<std::string>& items, std::size_t most,
                      const Paint& paint) {
  if (items.empty()) return {};
  std::string text = "\n" + heading(title, paint);
  for (std::size_t i = 0; i < std::min(most, items.size()); ++i) text += hanging("  - ", items[i]);
  return text + more_text(items.size(), most);
}

std::string findings_text(const AssessmentReport& report, const ModeAssessment& mode, bool all, const Paint& paint) {
  const std::vector<Finding> found = findings(mode);
  const std::size_t most = all ? found.size() : kMostFindings;
  if (found.empty()) return {};
  const auto failing = static_cast<std::size_t>(std::ranges::count(mode.rows, false, &Row::passes));
  std::string text = "\n" + heading(count_text(failing, "failure does not pass", "failures do not pass"), paint);
  for (std::size_t i = 0; i < std::min(most, found.size()); ++i) {
    const std::string count = fmt::format(" ({})", count_text(found[i].rows.size(), "failure", "failures"));
    text += i == 0 || all ? hanging("  * ", found[i].cause) + details_text(finding_details(report, mode, found[i]))
                          : hanging("  * ", found[i].cause + count);
  }
  return text + more_text(found.size(), most);
}

std::string suggestions_text(const AssessmentReport& report, const ModeAssessment& mode, bool all, const Paint& paint) {
  if (mode.suggestions_tried == 0) return {};
  std::string text = "\n" + heading("Suggestions", paint);
  if (mode.suggestions.empty()) {
    return text + fmt::format("No rerun showed an improvement ({} tried).\n",
                              count_text(static_cast<std::uint64_t>(mode.suggestions_tried), "change", "changes"));
  }
  const std::size_t room = mode.suggestions.front().changes.size() > 3 ? 1 : kMostSuggestions;
  const std::size_t shown = all ? mode.suggestions.size() : std::min(room, mode.suggestions.size());
  for (const assess::Suggestion& suggestion : std::span(mode.suggestions).first(shown)) {
    text += hanging("  * ", suggestion.title) + details_text(suggestion_details(report, suggestion, all));
  }
  return text + more_text(mode.suggestions.size(), shown);
}

std::string painted(assess::Verdict verdict, const Paint& paint) {
  const std::string_view word = verdict_word(verdict);
  if (verdict == assess::Verdict::kPass) return paint.good(word);
  return verdict == assess::Verdict::kInconclusive ? paint.doubtful(word) : paint.bad(word);
}

std::string verdict_text(const AssessmentReport& report, const Paint& paint) {
  const assess::Assessment& result = report.result;
  const std::string word(verdict_word(result.verdict));
  return hanging(word + "  ", headline(report)).replace(0, word.size(), painted(result.verdict, paint)) +
         (result.interrupted ? "Interrupted: only the completed failures are shown.\n" : "");
}

std::string rows_text(const AssessmentReport& report, const ModeAssessment& mode) {
  std::string text = "\n" + ranking_text(mode.rows) + "\n" + paragraph(kTableLegend);
  for (std::size_t index = 0; index < mode.rows.size(); ++index) {
    const Row& row = mode.rows[index];
    text += "\n" + hanging(fmt::format("{:>2}. ", index + 1), row.title) + details_text(row_details(report, mode, row));
  }
  return text;
}

std::string mode_text(const AssessmentReport& report, const ModeAssessment& mode, bool all, const Paint& paint) {
  const std::string verdict = report.result.modes.size() > 1 ? fmt::format(" ({})", verdict_word(mode.verdict)) : "";
  std::string text =
      "\n" + paragraph(fmt::format("{}{}: {}", mode_title(mode), verdict, scope_text(report.result, mode)));
  if (mode.rows.empty()) {
    if (report.result.modes.size() > 1 && !mode.reasons.empty()) text += hanging("  - ", mode.reasons.front());
    if (mode.baseline_command.empty()) return text;
    return text + details_text({{"reproduce", runnable(report, mode.baseline_command), true}});
  }
  if (!report.only.empty()) return text + rows_text(report, mode);
  if (!all && mode.verdict == assess::Verdict::kPass) text += outages_text(mode);
  text += findings_text(report, mode, all, paint) + pairs_text(mode);
  if (!all) text += list_text(std::string(kWeaknessesTitle), mode.weaknesses, kMostFindings, paint);
  text += suggestions_text(report, mode, all, paint);
  return all ? text + "\n" + heading("All failures", paint) + rows_text(report, mode).substr(1) : text;
}

}  // namespace
}  // namespace assessment_as_text

std::string assessment_text(const AssessmentReport& report, const AssessmentTextOptions& options) {
  const Paint paint(options.colour);
  std::string text = assessment_as_text::verdict_text(report, paint);
  for (const assess::ModeAssessment& mode : report.result.modes) {
    text += assessment_as_text::mode_text(report, mode, options.all, paint);
  }
  if (!options.all && report.only.empty()) {
    return text +
           assessment_as_text::list_text("Assumptions", assessment_wording::main_assumptions(report),
                                         assessment_as_text::kMostItems, paint) +
           "\n--verbose lists every failure, warning and note.\n";
  }
  for (const assessment_wording::NoteSection& section : assessment_wording::note_sections(report)) {
    text += assessment_as_text::list_text(section.title, section.items, section.items.size(), paint);
  }
  return text;
}

}  // namespace kraftsim::report
