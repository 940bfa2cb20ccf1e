// The sentences and tables of a forecast's report, as plain text.
// Its page and its JSON share them.
#pragma once

#include "sim/report/forecast/report.hpp"

namespace kraftsim::report::year {

/// A row below a total: a part of the year, or a clients entry.
struct Detail {
  std::string title;
  std::vector<const forecast::YearlyEstimate*> estimates;  // by configuration; null if it has no such entry
};

[[nodiscard]] std::vector<Detail> details_of(const Report& report, std::size_t quantity);
[[nodiscard]] std::string title_of(std::size_t quantity, const forecast::Settings& settings);
/// "12 min (10 min to 15 min)".
[[nodiscard]] std::string estimate_text(std::size_t quantity, const forecast::YearlyEstimate& estimate);
/// "kraft, clients:orders".
[[nodiscard]] std::string limit_subject(const Report& report, const forecast::LimitResult& limit);
[[nodiscard]] std::string limit_text(const Report& report, const forecast::LimitResult& limit);
[[nodiscard]] std::string headline(const Report& report);
/// The scenario's name, or the first of the imported files.
[[nodiscard]] std::string subject_of(const Report& report);
/// The input, and the episodes that the estimates come from.
[[nodiscard]] std::string scope_text(const Report& report);
/// "KRaft", followed by the name of a variant.
[[nodiscard]] std::string label_of(const Report& report, std::size_t configuration);
[[nodiscard]] doc::Table cause_table(const Report& report, std::size_t configuration);
[[nodiscard]] doc::Table rate_table(const Report& report);
/// What the estimates of a configuration depend on, differ by and lack.
[[nodiscard]] std::vector<std::string> remarks(const Report& report, std::size_t configuration);
[[nodiscard]] std::vector<std::string> assumptions(const Report& report);

}  // namespace kraftsim::report::year
