// Python keeps the JSON of a result, and asks for its tables when they are first used.
#include "python/bindings/result.hpp"

#include <pybind11/stl.h>

#include "python/bindings/bindings.hpp"
#include "python/bindings/pages.hpp"
#include "sim/cli/results/layouts.hpp"
#include "sim/report/data/csv.hpp"

namespace kraftsim::python {
namespace result_binding {
namespace {

report::Layout layout_named(const std::string& name) {
  std::vector<report::Layout> all = results::layouts();
  const auto found = std::ranges::find(all, name, &report::Layout::name);
  if (found == all.end()) throw pybind11::key_error("unknown kind of result '" + name + "'");
  return std::move(*found);
}

}  // namespace
}  // namespace result_binding

scenario::Request request_of(const GivenRequest& given) {
  const auto& [command, operands, options] = given;
  return {command, operands, {options.begin(), options.end()}};
}

pybind11::tuple rendered(report::Result result, std::int64_t wall_ns, bool with_charts) {
  result.heading.wall_ns = wall_ns;
  return pybind11::make_tuple(result.layout().name, result.json_text(), Pages(result, with_charts));
}

void bind_result(pybind11::module_& module) {
  using result_binding::layout_named;
  bind_pages(module);
  module.def(
      "main_table", [](const std::string& kind) { return layout_named(kind).main_table; },
      "The table that --format csv prints.");
  module.def(
      "tables",
      [](const std::string& kind, const std::string& json) {
        return shown(tables_of(layout_named(kind), scenario::parse_document(json)));
      },
      "The declared tables of a result.");
  module.def(
      "csv",
      [](const std::vector<Column>& columns) {
        report::Frame frame;
        for (const Column& column : columns) frame.columns.push_back(*column.data);
        return report::csv(frame);
      },
      "The columns of one table, as --table prints them.");
}

}  // namespace kraftsim::python
