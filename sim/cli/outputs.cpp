// A table has no place for the caveats of its result, so they go to stderr.
#include "sim/cli/outputs.hpp"

#include <fmt/ranges.h>

#include "sim/cli/common.hpp"
#include "sim/report/data/csv.hpp"
#include "sim/report/document/render.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::cli {
namespace {

std::string text_option(const Arguments& arguments, const char* option) {
  return arguments.contains(option) ? arguments[option].as<std::string>() : "";
}

}  // namespace

void add_output_options(Options& options, std::size_t formats) {
  namespace po = boost::program_options;
  options.add_options()("table", po::value<std::string>()->value_name("NAME"),
                        "print this table of the result as CSV instead of the report");
  add_html_option(options);
  options.add_options()("junit", po::value<std::string>()->value_name("FILE"), "also write the result as JUnit XML");
  options.add_options()("verbose,v", po::bool_switch(),
                        "print the whole report instead of its most important 30 lines");
  add_result_options(options, formats);
}

const measure::TableCard* run_table(const Arguments& arguments) {
  const auto found = std::ranges::find(measure::tables(), text_option(arguments, "table"), &measure::TableCard::name);
  return found == measure::tables().end() ? nullptr : &*found;
}

Outputs::Outputs(const Arguments& arguments, const report::Layout& layout, bool has_run_tables)
    : arguments_(&arguments), page_(html(arguments)), junit_(output(arguments, "junit")) {
  if (!arguments.contains("table")) return;
  if (format(arguments) == Format::kJson || format(arguments) == Format::kMarkdown) {
    throw UsageError(fmt::format("--table: expected no --format {}, because a table is printed as CSV",
                                 text_option(arguments, "format")));
  }
  std::vector<std::string> names;
  for (const measure::TableCard& table : measure::tables()) {
    if (has_run_tables) names.emplace_back(table.name);
  }
  for (const report::Frame& table : tables_of(layout, scenario::Document::object())) {
    if (std::ranges::count(names, table.name) == 0) names.push_back(table.name);
  }
  const std::string name = text_option(arguments, "table");
  if (std::ranges::count(names, name) > 0) return;
  throw UsageError(fmt::format("--table: unknown table '{}'{}\navailable tables: {}", name,
                               did_you_mean(scenario::nearest(name, names)), fmt::join(names, ", ")));
}

bool Outputs::prints_text() const { return format(*arguments_) == Format::kText && !arguments_->contains("table"); }

int Outputs::write(report::Result result, const std::optional<std::string>& instead) const {
  const Arguments& arguments = *arguments_;
  result.heading.wall_ns = std::chrono::nanoseconds(Clock::now() - began_).count();
  if (arguments.contains("shard")) result.heading.command += " --shard " + text_option(arguments, "shard");
  const Format wanted = format(arguments);
  if (wanted != Format::kJson && wanted != Format::kMarkdown && !prints_text()) {
    for (const std::string& caveat : result.heading.caveats) announce(arguments, "note: " + caveat);
  }
  if (instead) {
    print(*instead);
  } else if (wanted == Format::kJson) {
    print(result.json_text());
  } else if (wanted == Format::kMarkdown) {
    print(as_markdown(result.page()));
  } else if (prints_text()) {
    print(page_text(arguments, result.page()));
  } else {
    const report::Layout layout = result.layout();
    const std::string name = arguments.contains("table") ? text_option(arguments, "table") : layout.main_table;
    for (const report::Frame& table : tables_of(layout, result.json())) {
      if (table.name == name) print(report::csv(table));
    }
  }
  if (junit_) junit_->write(result.junit());
  if (page_) page_->write(result.html());
  return exit_code(result.heading.verdict);
}

}  // namespace kraftsim::cli
