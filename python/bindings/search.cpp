// An invalid option is a ValueError that names Python's keyword, which every table of options is searched for.
// Saved results of another search are a ValueError too, and a file that cannot be read or written is an OSError.
#include "python/bindings/search.hpp"

#include <algorithm>
#include <chrono>

#include "core/base/overloaded.hpp"
#include "python/bindings/away.hpp"
#include "python/bindings/engine.hpp"
#include "sim/analysis/explore/settings.hpp"
#include "sim/analysis/forecast/settings.hpp"
#include "sim/analysis/search/comparison_search.hpp"
#include "sim/analysis/search/packing.hpp"
#include "sim/analysis/search/swarm_search.hpp"
#include "sim/analysis/search/sweep_search.hpp"
#include "sim/support/machine/input_registry.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

/// The tables of options, with the settings that they refer to.
struct AllOptions {
  search::SweepSettings sweep;
  search::ComparisonSettings comparison;
  scenario::SwarmOptions swarm;
  scenario::FaultSearchSettings faults;
  explore::Settings exploration;
  forecast::Settings year;
  std::map<std::string, scenario::OptionTable> tables{
      {"sweep", options_of(sweep)},   {"compare", options_of(comparison)}, {"swarm", search::options_of(swarm)},
      {"faults", options_of(faults)}, {"forecast", options_of(year)},      {"explore", options_of(exploration)}};
};

/// By keyword: how Python converts its argument.
std::map<std::string, std::string> option_types(const std::string& table) {
  const AllOptions all;
  std::map<std::string, std::string> types;
  for (const scenario::Option& option : all.tables.at(table)) {
    const char* const type =
        visit(kraft::overloaded{[](bool*) { return "switch"; }, [](std::int64_t*) { return "integer"; },
                                [](double*) { return "fraction"; }, [](std::vector<std::string>*) { return "list"; },
                                [](auto*) { return "duration"; }},
              option.target);
    types[option.python_keyword()] = type;
  }
  return types;
}

/// The flags and values of those options that differ from their defaults.
std::vector<std::pair<std::string, std::optional<std::string>>> option_flags(const std::string& table,
                                                                             const OptionTexts& texts) {
  const AllOptions given;
  set_options(given.tables.at(table), texts);
  return scenario::changed_options(given.tables.at(table), AllOptions().tables.at(table));
}

/// The results so far, as a results file has them. Those of a sweep with one point become those of `point`.
std::vector<std::string> packed_lines(DrivenSearch& self, std::optional<std::size_t> point) {
  std::vector<std::string> lines;
  self.search().save([&](scenario::Document result) {
    if (point) result.at("point") = *point;
    lines.push_back(search::packed(std::move(result)));
  });
  return lines;
}

/// A method that changes the results or the rule.
template <class Result, class... Argument> auto changing(Result (search::Driver::*change)(Argument...)) {
  return [change](DrivenSearch& self, Argument... arguments) {
    self.forget_report();
    return (self.driver().*change)(arguments...);
  };
}

std::string python_message(const scenario::OptionError& error) {
  const AllOptions all;
  for (const auto& [name, table] : all.tables) {
    const auto option = std::ranges::find(table, error.flag(), &scenario::Option::flag);
    if (option != table.end()) return option->python_keyword() + std::string(error.problem());
  }
  return error.what();
}

void translate_search_errors(std::exception_ptr thrown) {
  try {
    std::rethrow_exception(std::move(thrown));
  } catch (const scenario::OptionError& error) {
    PyErr_SetString(PyExc_ValueError, python_message(error).c_str());
  } catch (const search::ResultsError& error) {
    PyErr_SetString(PyExc_ValueError, error.what());
  }
}

std::optional<double> seconds_left(DrivenSearch& self) {
  const std::optional<kraft::Duration> left = self.driver().time_left();
  return left ? std::optional(std::chrono::duration<double>(*left).count()) : std::nullopt;
}

}  // namespace

search::Pieces pieces_of(const std::vector<Gap>& gaps) {
  search::Pieces pieces;
  pieces.reserve(gaps.size());
  for (const auto& [point, first, end] : gaps) pieces.push_back({point, first, end});
  return pieces;
}

std::vector<Gap> gaps_of(const search::Pieces& pieces) {
  std::vector<Gap> gaps;
  gaps.reserve(pieces.size());
  for (const search::Piece& piece : pieces) gaps.emplace_back(piece.point, piece.first, piece.end);
  return gaps;
}

void set_options(const scenario::OptionTable& table, const OptionTexts& texts) {
  for (const scenario::Option& option : table) {
    const auto given = texts.find(option.python_keyword());
    if (given == texts.end()) continue;
    for (const std::string& text : given->second) option.set(text);
  }
}

scenario::ReadOptions read_options_of(const GivenScenario& given) {
  const auto& [text, path, mode] = given;
  scenario::ReadOptions options;
  if (mode) options.only = scenario::choose(scenario::read_text(text, path), mode);
  return options;
}

void DrivenSearch::start(report::Shard shard, std::optional<double> seconds, std::optional<double> max_inconclusive) {
  search::DriverSettings settings = saved_settings(search().header());
  settings.shard = shard;
  settings.max_inconclusive = max_inconclusive.value_or(settings.max_inconclusive);
  settings.budget = deadline_of(seconds).time_left();
  forget_report();
  driver_.emplace(search(), settings);
}

void DrivenSearch::save_to(const std::string& path) {
  forget_report();
  scenario::forget_input(path);  // an earlier call may have read it; the driver refuses anything but its own results
  driver().save_to(file_.emplace(path, "", scenario::OutputFile::Mode::kAppend));
}

py::object DrivenSearch::run(const std::vector<Gap>& gaps, int jobs, const py::object& told,
                             const PropertyArguments& predicate) {
  forget_report();
  const search::Pieces pieces = pieces_of(gaps);
  Progress progress(told, search().count(pieces));
  PythonProperty property(predicate, search().header().scenario_path().value_or("<swarm>"));
  const auto on_step = [&](const search::Step& step) {
    progress.done += step.count;
    if (answer_ && answer_->is_wanted()) answer_->offer(provisional_text());
  };
  const auto on_tick = [&] {
    progress.tell();
    if (answer_) show(*answer_);
  };
  std::exception_ptr stopped;
  const auto engine_error = away_from_python(
      [&](const std::atomic<bool>& going) {
        driver().run(pieces, {.jobs = jobs,
                              .keep_going = [&] { return going && !property.raised(); },
                              .on_step = on_step,
                              .property = property.get()});
        return driver().engine_error();
      },
      on_tick, stopped);
  property.rethrow();
  if (!stopped) progress.tell();
  return exception_of(stopped, engine_error);
}

void DrivenSearch::close() {
  try {
    driver().close();
  } catch (const scenario::OutputError&) {
    file_.reset();
    throw;
  }
  file_.reset();
}

scenario::PassRule DrivenSearch::rule() { return driver().rule(); }

namespace {

std::string header_of_parts(const std::vector<std::pair<bool, std::string>>& parts) {
  std::vector<search::Header> headers;
  headers.reserve(parts.size());
  for (const auto& [is_file, text] : parts) {
    headers.push_back(is_file ? search::Header::read(text)
                              : search::Header::parse(fmt::format("result {}", headers.size() + 1), text));
  }
  return search::one_line(merged_header(headers).json);
}

}  // namespace

void bind_search(py::module_& module) {
  using Self = DrivenSearch;
  py::register_exception_translator(&translate_search_errors);
  module.def("option_types", &option_types, "By keyword, the type of each option in a table.");
  module.def("option_flags", &option_flags, "The options of a table as a request has them.");
  module.def("merged_header", &header_of_parts, "For each part, whether it is a file, and its path or its header.");
  py::class_<Self>(module, "Search", "A sweep, swarm or exploration, and the results that it has so far.")
      .def("start",
           [](Self& self, std::uint64_t shard, std::uint64_t shards, std::optional<double> seconds,
              std::optional<double> max_inconclusive) { self.start({shard, shards}, seconds, max_inconclusive); })
      .def("save_to", &Self::save_to, "Restores the results in a file, and appends new ones to it.")
      .def("add_files", changing(&search::Driver::add_files))
      .def("add_lines", changing(&search::Driver::add_lines))
      .def("lines", &packed_lines, py::arg("point") = py::none())
      .def("planned", [](Self& self) { return gaps_of(self.driver().planned()); })
      .def("missing", [](Self& self) { return gaps_of(self.driver().missing()); })
      .def("by_pace", [](Self& self, const std::vector<Gap>& gaps) { return gaps_of(self.by_pace(pieces_of(gaps))); })
      .def("count", [](Self& self, const std::vector<Gap>& gaps) { return self.search().count(pieces_of(gaps)); })
      .def("run", &Self::run, "Runs missing gaps in this process. Returns what stopped it early.")
      .def("show_answers", &Self::show_answers, "Makes `run` print provisional answers.")
      .def("extend", changing(&search::Driver::extend))
      .def("stop",
           [](Self& self, bool by_budget) {
             self.forget_report();
             self.driver().stop(by_budget ? scenario::Ending::kBudget : scenario::Ending::kInterrupted);
           })
      .def("close", &Self::close)
      .def_property_readonly("header", [](Self& self) { return search::one_line(self.driver().header().json); })
      .def_property_readonly("warnings", [](Self& self) { return self.driver().warnings(); })
      .def_property_readonly("unit", [](Self& self) { return self.search().unit(); })
      .def_property_readonly("end", &Self::end)
      .def_property_readonly("is_open_ended", [](Self& self) { return self.search().is_open_ended(); })
      .def_property_readonly("max_inconclusive", [](Self& self) { return self.rule().max_inconclusive; })
      .def_property_readonly("seconds_left", &seconds_left);
}

}  // namespace kraftsim::python
