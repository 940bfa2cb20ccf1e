// A forecast for a terminal, and for a CI server. The estimates of all configurations come first.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/report/detail/conclusion.hpp"
#include "sim/report/detail/forecast/wording.hpp"
#include "sim/report/junit.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::report::year {
namespace {

std::string rows_text(Rows rows) {
  Table table(std::vector(rows.front().size(), Table::Align::kLeft));
  for (std::vector<std::string>& row : rows) {
    for (std::string& cell : row) cell = printable_text(cell);
    table.row(std::move(row));
  }
  return table.text(2);
}

/// Two configurations fit side by side.
std::string estimates_text(const Report& report) {
  using enum forecast::Quantity;
  std::string all;
  for (std::size_t first = 0; first < report.result.years.size(); first += 2) {
    const std::size_t end = std::min(first + 2, report.result.years.size());
    Rows rows{{""}};
    for (std::size_t i = first; i < end; ++i) rows.back().push_back(report.plan->configurations[i].label());
    for (const forecast::Quantity quantity : {kController, kAcksAll, kWriting, kLateWrites, kLongOutages, kLoss}) {
      rows.push_back({title_of(quantity, report.plan->settings)});
      for (std::size_t i = first; i < end; ++i)
        rows.back().push_back(estimate_text(quantity, report.result.years[i].estimates[quantity]));
      for (const Detail& detail : details_of(report, quantity)) {
        rows.push_back({"  " + detail.title});
        for (std::size_t i = first; i < end; ++i)
          rows.back().push_back(detail.estimates[i] != nullptr ? estimate_text(quantity, *detail.estimates[i]) : "-");
      }
    }
    all += '\n' + rows_text(std::move(rows));
  }
  return all;
}

}  // namespace

std::string text(const Report& report, const Paint& paint) {
  std::string all =
      paint.bold(printable_text(report.plan->subject)) + '\n' + paragraph(headline(report)) + estimates_text(report);
  if (!report.result.limits.empty()) all += '\n';
  for (const forecast::LimitResult& limit : report.result.limits)
    all += paragraph(printable_text(limit_text(report, limit)));
  if (report.outcomes->size() < report.plan->episodes.size()) {
    all += "\nThis is a part of the forecast. Limits are checked only when it is complete or merged.\n";
  }
  all += conclusion_text(report.result.conclusion);
  for (std::size_t i = 0; i < report.result.years.size(); ++i) {
    all += '\n' + paint.bold("Causes: " + printable_text(report.plan->configurations[i].label())) + '\n' +
           rows_text(cause_rows(report, i));
    for (const std::string& remark : remarks(report, i)) all += paragraph(printable_text(remark), 2);
  }
  all += '\n' + paint.bold("Assumed rates") + '\n' + rows_text(rate_rows(report)) + '\n';
  all += paragraph(printable_text(fmt::format("{}", fmt::join(assumptions(report), " "))));
  if (!report.folder.empty())
    all += paragraph("The examples are in " + printable_text(report.folder) +
                     ", for 'kraftsim replay' and 'kraftsim explain'.");
  return all;
}

std::string junit_xml(const Report& report) {
  std::vector<junit::TestCase> cases;
  for (const forecast::LimitResult& limit : report.result.limits) {
    junit::Outcome outcome =
        limit.verdict == scenario::Verdict::kHeld ? junit::Outcome::kPassed : junit::Outcome::kError;
    if (limit.verdict == scenario::Verdict::kViolated) outcome = junit::Outcome::kFailure;
    cases.push_back({.name = limit_subject(report, limit) + ": " + limit.text,
                     .outcome = outcome,
                     .message = limit_text(report, limit)});
  }
  cases.push_back(junit::completion_case(report.result.conclusion).value_or(junit::TestCase{.name = "episodes"}));
  return junit::document(junit::suite_xml("kraftsim forecast", cases, text(report, Paint(false))));
}

}  // namespace kraftsim::report::year
