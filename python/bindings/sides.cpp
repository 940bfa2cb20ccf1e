// Pickles store these tables, so a table or column may be added but not changed.
#include "python/bindings/sides.hpp"

#include <pybind11/stl.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "core/base/digest.hpp"
#include "python/bindings/outline.hpp"
#include "sim/experiment/compared_metrics.hpp"
#include "sim/report/conclusion.hpp"
#include "sim/report/data/json.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/sweep_expect.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using ValuesJson = nlohmann::json;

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

/// A number if the three means are equal and exact, which is the usual case; otherwise a list of all three.
ValuesJson encode_means(const report::MetricMeans& means) {
  const auto encode = [](const std::optional<measure::RunValue>& value) {
    return value ? ValuesJson::array({value->mean, value->open}) : ValuesJson();
  };
  const auto is_recorded = [&](const std::optional<measure::RunValue>& value) {
    return value && !value->open && value->mean == means.recorded;
  };
  ValuesJson recorded = means.recorded ? ValuesJson(*means.recorded) : ValuesJson();
  if (is_recorded(means.observed) && is_recorded(means.compared)) return recorded;
  return ValuesJson::array({encode(means.observed), encode(means.compared), recorded});
}

report::MetricMeans decode_means(const ValuesJson& json) {
  if (json.is_number()) {
    const measure::RunValue value{json.get<double>(), false};
    return {value, value, value.mean};
  }
  const auto decode = [](const ValuesJson& value) -> std::optional<measure::RunValue> {
    if (value.is_null()) return std::nullopt;
    return measure::RunValue{value.at(0).get<double>(), value.at(1).get<bool>()};
  };
  return {decode(json.at(0)), decode(json.at(1)),
          json.at(2).is_null() ? std::nullopt : std::optional(json.at(2).get<double>())};
}

report::RunValues decode_run_values(const ValuesJson& json) {
  report::RunValues values;
  json.at("seed").get_to(values.seed);
  if (json.contains("failure")) values.failure = json.at("failure").get<std::string>();
  if (json.contains("loss_observed")) {
    values.data_loss = json.at("loss_observed") ? measure::DataLoss::kObserved : measure::DataLoss::kPossible;
  }
  json.at("failovers").get_to(values.failovers);
  json.at("ends_in_failover").get_to(values.ends_in_failover);
  json.at("live_brokers_fenced").get_to(values.live_brokers_fenced);
  const ValuesJson& means = json.at("means");
  for (const measure::Metric& metric : measure::metrics()) {
    const auto found = means.find(std::string(metric.name));
    values.metrics.push_back(found == means.end() ? report::MetricMeans{} : decode_means(*found));
  }
  for (const ValuesJson& each : json.value("entries", ValuesJson::array())) {
    const measure::Metric* const metric = measure::find_metric(each.at(0).get<std::string>());
    if (metric != nullptr) values.entries.push_back({metric, each.at(1).get<std::string>(), decode_means(each.at(2))});
  }
  return values;
}

std::string encode_run_values(const scenario::RunResult& run) {
  const report::RunValues values = report::run_values(run);
  ValuesJson json{{"seed", values.seed},
                  {"failovers", values.failovers},
                  {"ends_in_failover", values.ends_in_failover},
                  {"live_brokers_fenced", values.live_brokers_fenced},
                  {"means", ValuesJson::object()},
                  {"outline", encode_outline(run)}};
  if (values.failure) json["failure"] = *values.failure;
  if (values.data_loss) json["loss_observed"] = values.data_loss == measure::DataLoss::kObserved;
  for (const measure::Metric& metric : measure::metrics()) {
    const report::MetricMeans& means = values.of(metric);
    if (means.observed || means.recorded) json["means"][std::string(metric.name)] = encode_means(means);
  }
  for (const auto& [metric, entry, means] : values.entries) {
    json["entries"].push_back(ValuesJson::array({metric->name, entry, encode_means(means)}));
  }
  return json.dump(-1, ' ', false, ValuesJson::error_handler_t::replace);
}

/// The rows of one of the side's tables, ascending by seed. Each has the seed and then these cells.
template <class... Cell> auto rows_of(const py::handle& side, const char* table) {
  auto rows = side.attr("rows")(table).cast<std::vector<std::tuple<std::uint64_t, Cell...>>>();
  std::ranges::stable_sort(rows, {}, [](const auto& row) { return std::get<0>(row); });
  return rows;
}

void read_verdicts(const py::handle& side, report::Summary& summary) {
  std::vector<std::uint64_t> digests;
  for (const auto& [seed, verdict, digest] : rows_of<std::string, std::string>(side, "runs")) {
    digests.push_back(std::stoull(digest, nullptr, 16));
    summary.verdicts.held += verdict == line(scenario::Verdict::kHeld) ? 1U : 0U;
    summary.verdicts.violated += verdict == line(scenario::Verdict::kViolated) ? 1U : 0U;
  }
  summary.verdicts.inconclusive = digests.size() - summary.verdicts.held - summary.verdicts.violated;
  summary.digest = report::digest_of(digests);
}

void read_values(const py::handle& side, report::Summary& summary) {
  std::uint64_t without_reason = summary.verdicts.inconclusive;  // in a sweep that an earlier release pickled
  for (const auto& [seed, text] : rows_of<std::string>(side, "_run_values")) {
    const ValuesJson json = ValuesJson::parse(text);
    if (json.contains("outline") && json.at("outline").contains("reason")) {
      ++summary.verdicts.reasons[decode_outline(json.at("outline")).reason];
      --without_reason;
    }
    const bool is_repeated = !summary.values.empty() && summary.values.back().seed == seed;
    if (!is_repeated) summary.values.push_back(decode_run_values(json));
  }
  if (without_reason > 0) summary.verdicts.reasons[{}] += without_reason;
}

report::Samples read_samples(const py::handle& side, const measure::Metric& metric, const std::string& entry = {}) {
  auto [all, observed, recorded] = side.attr("samples")(metric.name, entry)
                                       .cast<std::tuple<std::vector<std::int64_t>, ObservedByRun::value_type, bool>>();
  return {&metric, measure::Sorted(std::move(all)), measure::Censored(samples_by_run({observed}).front()), recorded,
          entry};
}

void read_caveats(const py::handle& side, report::Summary& summary) {
  using Count = std::uint64_t;
  std::vector<report::Caveat> caveats;
  for (const auto& [seed, name, text, general_text, is_loss, amount] :
       rows_of<std::string, std::string, std::string, bool, std::int64_t>(side, "_caveats")) {
    caveats.push_back({is_loss, name, text, amount > 0 ? std::optional(amount) : std::nullopt, seed, 1, general_text});
  }
  summary.caveats = report::summarise_caveats(caveats);
  for (const auto& [seed, fault, times, broker, dedicated, active] :
       rows_of<std::size_t, Count, Count, Count, Count>(side, "_roles")) {
    summary.roles.push_back({fault, times, broker, dedicated, active});
  }
}

void read_expectations(const py::handle& side, report::Summary& summary) {
  const scenario::Scenario& subject = *summary.side->scenario;
  const auto expectations = scenario::sweep_expectations(subject, summary.side->coordination);
  std::vector<std::vector<measure::Sample>> samples(expectations.size());
  for (const auto& [seed, which, value, open] :
       rows_of<std::size_t, std::int64_t, bool>(side, "_expectation_samples")) {
    samples.at(which).push_back({value, open});
  }
  for (std::size_t i = 0; i < expectations.size(); ++i) {
    summary.expect.push_back(scenario::judge_over_sweep(*expectations[i], samples[i], summary.side->complete));
  }
  for (const auto& [seed, which, times] : rows_of<std::size_t, std::uint64_t>(side, "_markers")) {
    summary.markers[static_cast<std::size_t>(subject.sometimes.at(which))] += times;
  }
  summary.unmet = report::unmet_markers(*summary.side, summary.markers);
}

py::list expectations_of(const Sides& sides, std::size_t side) {
  const report::Summary& summary = sides.summaries().at(side);
  py::list results;
  for (const scenario::ExpectationResult& result : summary.expect) {
    results.append(
        py::make_tuple(result.held, result.observed_ns, result.lower_bound, expectation_sentence(summary, result)));
  }
  return results;
}

std::string sweep_result(const Sides& sides, const py::list& given, const SeedRanges& seeds,
                         const std::string& recorded_by, std::optional<bool> is_precise) {
  const report::SweepFacts facts{.seeds = scenario::SeedList::of(ranges_of(seeds)),
                                 .rule = sides.rule(),
                                 .recorded_by = recorded_by,
                                 .is_precise = is_precise};
  return report::sweep_json(report::this_build(), facts, sides.with_runs(given)->summaries);
}

std::vector<std::string> side_digests(const std::vector<report::Summary>& summaries) {
  std::vector<std::string> digests;
  digests.reserve(summaries.size());
  for (const report::Summary& summary : summaries) digests.push_back(kraft::hex(summary.digest));
  return digests;
}

std::vector<std::string_view> default_metric_names(const std::vector<report::Summary>& summaries) {
  std::vector<std::string_view> names;
  for (const measure::Metric* metric : report::default_metrics(summaries)) names.push_back(metric->name);
  return names;
}

/// A getter that applies `function` to the summaries.
template <class Function> auto of_summaries(Function function) {
  return [function](const Sides& sides) { return function(sides.summaries()); };
}

}  // namespace

std::vector<report::Frame> private_frames(const scenario::Scenario& scenario,
                                          const std::vector<scenario::RunResult>& runs) {
  DetailTable caveats("_caveats", {"_name", "_text", "_general_text"}, {"_is_loss", "_amount"});
  DetailTable roles("_roles", {}, {"_fault", "_times", "_broker", "_dedicated_controller", "_active_controller"});
  DetailTable samples("_expectation_samples", {}, {"_expectation", "_value", "_open"});
  DetailTable values("_run_values", {"_values"}, {});
  DetailTable engines("_engines", {"_engine", "_release", "_known_bugs"}, {});
  DetailTable markers("_markers", {}, {"_marker", "_times"});
  for (const scenario::RunResult& run : runs) {
    for (std::size_t i = 0; i < scenario.sometimes.size(); ++i) {
      markers.add(run, {}, i, run.markers[static_cast<std::size_t>(scenario.sometimes[i])]);
    }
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
  return {caveats.take(), roles.take(), samples.take(), values.take(), engines.take(), markers.take()};
}

Sides::Sides(const py::list& sides, double max_inconclusive) : max_inconclusive_(max_inconclusive) {
  for (const py::handle& side : sides) {
    const auto& subject = scenarios_.emplace_back(side.attr("scenario").attr("_checked").cast<ScenarioPtr>());
    report::Side& labelled = sides_.emplace_back();
    labelled.label = side.attr("name").cast<std::string>();
    labelled.scenario = subject.get();
    labelled.coordination = choose(*subject, side.attr("coordination").cast<std::string>());
    labelled.complete = side.attr("is_complete").cast<bool>();
    using GridValue = std::tuple<std::string, std::string, std::string>;
    for (const auto& [name, pointer, value] : side.attr("grid_values").cast<std::vector<GridValue>>()) {
      labelled.point.push_back({name, pointer, value});
    }
    report::Summary& summary = summaries_.emplace_back();
    summary.side = &labelled;
    read_verdicts(side, summary);
    read_values(side, summary);
    read_caveats(side, summary);
    read_expectations(side, summary);
  }
}

scenario::PassRule Sides::rule() const {
  const bool is_complete = std::ranges::all_of(sides_, &report::Side::complete);
  return {max_inconclusive_, is_complete ? scenario::Ending::kComplete : scenario::Ending::kPartsMissing};
}

std::unique_ptr<Sides::WithRuns> Sides::with_runs(const py::list& sides) const {
  auto all = std::make_unique<WithRuns>();
  for (std::size_t i = 0; i < summaries_.size(); ++i) {
    report::Side& side = all->sides.emplace_back(sides_[i]);
    const auto runs = rows_of<std::string, std::string>(sides[i], "runs");
    const auto values = rows_of<std::string>(sides[i], "_run_values");
    for (std::size_t row = 0; row < runs.size(); ++row) {
      const ValuesJson json = row < values.size() ? ValuesJson::parse(std::get<1>(values[row])) : ValuesJson();
      if (!json.contains("outline"))
        throw py::value_error("this sweep was saved by an earlier version of kraftsim; run it again");
      scenario::RunResult& run = all->outlines.emplace_back(decode_outline(json.at("outline")));
      run.coordination = side.coordination;
      run.seed = std::get<0>(runs[row]);
      run.digest = std::stoull(std::get<2>(runs[row]), nullptr, 16);
      side.runs.push_back(&run);
    }
    const report::Summary of_outlines = report::summarise(side);
    report::Summary& summary = all->summaries.emplace_back(summaries_[i]);
    summary.side = &side;
    summary.events = of_outlines.events;
    summary.markers = of_outlines.markers;
    summary.happened = of_outlines.happened;
    for (const measure::Metric& metric : measure::metrics()) {
      report::Samples& samples = summary.metrics.emplace_back(read_samples(sides[i], metric));
      for (const std::string& entry : listed_entries(summary, metric)) {
        samples.entries.push_back(read_samples(sides[i], metric, entry));
      }
    }
    mark_exact_means(summary);
  }
  return all;
}

std::string conclusion_json(const scenario::Conclusion& conclusion) {
  scenario::Document json;
  report::add_conclusion_keys(conclusion, json);
  return json.dump(-1, ' ', false, scenario::Document::error_handler_t::replace);
}

void bind_sides(py::module_& module) {
  py::class_<Sides>(module, "Sides", "The summaries of the sides of a sweep or a comparison.")
      .def(py::init<const py::list&, double>())
      .def("json", &sweep_result, "The output of `kraftsim sweep --format json`.")
      .def("expectations", &expectations_of, "Of one side: held, observed_ns, lower_bound and a sentence for each.")
      .def_property_readonly("caveats", of_summaries(&report::caveat_sentences))
      .def_property_readonly("different_roles", of_summaries(&report::role_sentences))
      .def_property_readonly("default_metrics", of_summaries(&default_metric_names))
      .def_property_readonly("varying_metric", of_summaries([](auto& all) { return report::varying_metric(all).name; }))
      .def_property_readonly("side_digests", of_summaries(&side_digests))
      .def_property_readonly("passes_with_loss", of_summaries([](auto& all) { return report::passes_with_loss(all); }))
      .def_property_readonly("digest", of_summaries([](auto& all) { return kraft::hex(report::digest_of(all)); }))
      .def_property_readonly("conclusion", [](const Sides& sides) {
        return conclusion_json(report::sweep_conclusion(sides.summaries(), sides.rule()));
      });
  module.def(
      "has_sweep_expectations",
      [](const ScenarioPtr& scenario, const std::string& coordination) {
        return !scenario::sweep_expectations(*scenario, choose(*scenario, coordination)).empty();
      },
      py::arg("scenario"), py::arg("coordination"));
}

}  // namespace kraftsim::python
