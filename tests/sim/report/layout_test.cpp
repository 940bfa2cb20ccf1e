// One declaration of a column gives it to every format. Python's tables and the reference are made from the same
// frames and the same schema.
#include "sim/report/data/layout.hpp"

#include <doctest/doctest.h>

#include "sim/report/assessment/render.hpp"
#include "sim/report/data/csv.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "tests/sim/report/fixture.hpp"

namespace kraftsim::report::layout_test {
namespace {

using scenario::Document;

Fields& columns_of_table(Fields& fields, const std::string& name) {
  return std::ranges::find(fields, name, &Field::name)->type.element.front().members;
}

/// `row` is the JSON pointer of the table's first row, and `properties` that of its columns in the schema.
void check_formats(const Result& result, const Layout& layout, const std::string& row, const std::string& properties) {
  const Document json = result.body(layout.fields);
  CHECK(json.at(Document::json_pointer(row + "/added")) == 42);

  const Document schema = schema_of({&layout, 1});
  CHECK(schema.at(Document::json_pointer("/oneOf/0/properties" + properties + "/added")) ==
        Document{{"description", "a new column"}, {"type", "integer"}});

  const std::vector<Frame> tables = tables_of(layout, json);
  const Frame& table = *std::ranges::find(tables, layout.main_table, &Frame::name);
  const Column& column = table.columns.back();
  CHECK(column.name == "added");
  CHECK(column.what == "a new column");
  CHECK(get<Column::Numbers>(column.values).front() == 42);
  CHECK(csv(table).contains(",added\n"));
  CHECK(csv(table).ends_with(",42\n"));
}

TEST_CASE("a column of compare is one declaration") {
  const scenario::Scenario scenario = fixture::scenario();
  const scenario::SweepResult runs = fixture::sweep(42);
  const std::vector<Side> sides = sides_of(scenario, runs);
  const std::vector<Summary> summaries = summarise(sides);
  const Comparison comparison = compare(summaries, {.metrics = {measure::find_metric("controller_failover")}});
  const SweepFacts facts = fixture::facts(42);

  Layout layout = comparison_layout();
  columns_of_table(layout.fields, "findings").push_back(field("added", "a new column", [](const Versus& row) {
    return row.judged.pairs;
  }));
  check_formats(sweep_result(facts, summaries, &comparison), layout, "/findings/0", "/findings/items/properties");
}

TEST_CASE("a column of assess is one declaration, and can use the rows around its own") {
  AssessmentReport report;
  report.result.seeds = {1};
  report.result.modes.push_back({.rows = {{.failures = {{}}, .seed = 40}}, .cases = 2});

  Layout layout = assessment_layout();
  columns_of_table(columns_of_table(layout.fields, "configurations"), "failures")
      .push_back(field("added", "a new column", [](const assess::Row& row, const assess::ModeAssessment& mode) {
        return row.seed + static_cast<std::uint64_t>(mode.cases);
      }));
  check_formats(assessment_result(report), layout, "/configurations/0/failures/0",
                "/configurations/items/properties/failures/items/properties");
}

}  // namespace
}  // namespace kraftsim::report::layout_test
