// What the reports of a sweep need beyond its public tables. Each run's part travels as rows, so that it is sharded,
// pickled and merged like the other tables; the conclusions are drawn by the same functions as on the command line.
#include <pybind11/stl.h>

#include <algorithm>
#include <array>
#include <tuple>

#include "python/bindings/bindings.hpp"
#include "sim/experiment/caveats.hpp"
#include "sim/experiment/fault_roles.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/sweep_expect.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

/// A table with the columns coordination and seed, then texts, then numbers.
class DetailTable {
 public:
  DetailTable(const char* name, std::initializer_list<const char*> texts, std::initializer_list<const char*> numbers)
      : frame_{.name = name, .what = {}, .columns = {}} {
    add_column("coordination", report::Column::Texts{});
    add_column("seed", report::Column::Seeds{});
    for (const char* text : texts) add_column(text, report::Column::Texts{});
    for (const char* number : numbers) add_column(number, report::Column::Numbers{});
  }

  template <class... Number>
  void add(const scenario::RunResult& run, std::initializer_list<std::string_view> texts, Number... numbers) {
    auto column = frame_.columns.begin();
    get<report::Column::Texts>(column++->values).push_back(line(run.coordination));
    get<report::Column::Seeds>(column++->values).push_back(run.seed);
    for (const std::string_view text : texts) get<report::Column::Texts>(column++->values).push_back(text);
    (get<report::Column::Numbers>(column++->values).push_back(static_cast<std::int64_t>(numbers)), ...);
  }
  [[nodiscard]] report::Frame take() { return std::move(frame_); }

 private:
  template <class Values> void add_column(const char* name, Values values) {
    frame_.columns.push_back({.name = name, .unit = {}, .what = {}, .values = std::move(values)});
  }

  report::Frame frame_;
};

// The rows of each table, from the seed on.
using CaveatRow = std::tuple<std::uint64_t, std::string, std::string, std::string, bool, std::int64_t>;
using RolesRow = std::array<std::uint64_t, 6>;
using SampleRow = std::tuple<std::uint64_t, std::size_t, std::int64_t, bool>;

/// Each side is its label, its number of runs and its rows.
std::vector<std::string> caveat_texts(
    const std::vector<std::tuple<std::string, std::uint64_t, std::vector<CaveatRow>>>& sides) {
  std::vector<report::SideCaveats> all;
  all.reserve(sides.size());
  for (const auto& [label, runs, rows] : sides) {
    std::vector<report::Caveat> caveats;
    caveats.reserve(rows.size());
    for (const auto& [seed, name, text, general_text, is_loss, amount] : rows) {
      caveats.push_back(
          {is_loss, name, text, amount > 0 ? std::optional(amount) : std::nullopt, seed, 1, general_text});
    }
    all.push_back({label, runs, report::summarise_caveats(caveats)});
  }
  return report::caveat_texts(all);
}

std::vector<report::RolesHit> roles_from(const std::vector<RolesRow>& rows) {
  std::vector<report::RolesHit> hits;
  hits.reserve(rows.size());
  for (const auto& [seed, fault, times, broker, dedicated, active] : rows) {
    hits.push_back({static_cast<std::size_t>(fault), times, broker, dedicated, active});
  }
  return hits;
}

std::vector<std::string> role_texts(const ScenarioPtr& scenario, const std::string& baseline,
                                    const std::vector<RolesRow>& of_baseline, const std::string& variant,
                                    const std::vector<RolesRow>& of_variant) {
  std::vector<std::string> texts;
  for (const auto& difference : report::role_differences(roles_from(of_baseline), roles_from(of_variant))) {
    texts.push_back(role_difference_text(difference, *scenario, baseline, variant));
  }
  return texts;
}

py::list judge_sweep(const ScenarioPtr& scenario, const std::string& coordination, const std::vector<SampleRow>& rows,
                     bool complete) {
  const auto expectations = scenario::sweep_expectations(*scenario, choose(*scenario, coordination));
  std::vector<std::vector<measure::Sample>> samples(expectations.size());
  for (const auto& [seed, which, value, open] : rows) samples.at(which).push_back({value, open});
  py::list results;
  for (std::size_t i = 0; i < expectations.size(); ++i) {
    const scenario::ExpectationResult result = scenario::judge_over_sweep(*expectations[i], samples[i], complete);
    results.append(py::make_tuple(result.held, result.observed_ns, result.lower_bound, sweep_result_text(result)));
  }
  return results;
}

}  // namespace

std::vector<report::Frame> detail_frames(const scenario::Scenario& scenario,
                                         const std::vector<scenario::RunResult>& runs) {
  DetailTable caveats("_caveats", {"_name", "_text", "_general_text"}, {"_is_loss", "_amount"});
  DetailTable roles("_roles", {}, {"_fault", "_times", "_broker", "_dedicated_controller", "_active_controller"});
  DetailTable samples("_expectation_samples", {}, {"_expectation", "_value", "_open"});
  DetailTable values("_run_values", {"_values"}, {});
  DetailTable engines("_engines", {"_engine", "_release", "_known_bugs"}, {});
  for (const scenario::RunResult& run : runs) {
    std::string bugs;
    for (const check::KnownBugHit& bug : run.known_bugs) bugs += (bugs.empty() ? "" : " ") + bug.name;
    engines.add(run, {report::engine_name(scenario.spec(run.coordination)), run.engine_release, bugs});
    values.add(run, {encode_run_values(run)});
    for (const report::Caveat& caveat : report::caveats_of(run.measures, run.seed)) {
      caveats.add(run, {caveat.name, caveat.text, caveat.general_text}, caveat.is_loss, caveat.amount.value_or(0));
    }
    for (const report::RolesHit& hit : report::roles_hit(scenario, run)) {
      roles.add(run, {}, hit.fault, hit.times, hit.broker, hit.dedicated_controller, hit.active_controller);
    }
    const auto expectations = scenario::sweep_expectations(scenario, run.coordination);
    for (std::size_t i = 0; i < expectations.size(); ++i) {
      for (const measure::Sample& sample : scenario::samples_for(*expectations[i], run.measures)) {
        samples.add(run, {}, i, sample.value, sample.open);
      }
    }
  }
  return {caveats.take(), roles.take(), samples.take(), values.take(), engines.take()};
}

void bind_details(py::module_& module) {
  module.def("caveats", &caveat_texts, py::arg("sides"), "A sentence for each loss and each gap of the model.");
  module.def("different_roles", &role_texts, py::arg("scenario"), py::arg("baseline"), py::arg("baseline_rows"),
             py::arg("variant"), py::arg("variant_rows"), "A sentence for each fault that hits different roles.");
  module.def("judge_sweep", &judge_sweep, py::arg("scenario"), py::arg("coordination"), py::arg("rows"),
             py::arg("complete"), "For each expectation over the sweep: held, observed_ns, lower_bound, a sentence.");
  module.def(
      "has_sweep_expectations",
      [](const ScenarioPtr& scenario, const std::string& coordination) {
        return !scenario::sweep_expectations(*scenario, choose(*scenario, coordination)).empty();
      },
      py::arg("scenario"), py::arg("coordination"));
}

}  // namespace kraftsim::python
