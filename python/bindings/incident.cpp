// `incident` for Python: reads and replays without the GIL, and returns the reports in every format.
#include <pybind11/stl.h>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "sim/incident/output/render.hpp"
#include "sim/incident/request.hpp"
#include "sim/support/machine/input_registry.hpp"

namespace kraftsim::python {
namespace incident_binding {
namespace {

/// Without `seeds`, there is no replay.
std::vector<std::string> read_incident(const std::vector<std::string>& paths, const std::string& since,
                                       const std::string& until, const std::string& time_zone,
                                       const std::optional<SeedRanges>& seeds, int jobs) {
  const incident::Request request{paths, since, until, time_zone};
  incident::ReadOptions options = incident::read_options(request);
  scenario::forget_inputs();
  const auto work = [&](const std::atomic<bool>& going) -> std::vector<std::string> {
    options.on_progress = [&](std::uint64_t, std::uint64_t) { return going.load(); };
    std::optional<incident::Logs> logs = incident::read_logs(paths, options);
    if (!logs) return {};
    const incident::Incident found(std::move(*logs));
    incident::IncidentReport report{found, options.zone, request};
    if (seeds) {
      report.replay =
          incident::replay(found, incident::scenario_of(found),
                           {.seeds = scenario::SeedList::of(ranges_of(*seeds)), .jobs = jobs, .keep_going = [&] {
                              return going.load();
                            }});
    }
    return {incident::incident_text(report, /*complete=*/false, /*colour=*/false), incident::incident_json(report),
            incident::incident_page(report), report.replay ? report.replay->scenario.text : ""};
  };
  return away_from_python(work, [] {});
}

}  // namespace
}  // namespace incident_binding

void bind_incident(pybind11::module_& module) {
  module.attr("MOST_REPLAY_SEEDS") = incident::kMostReplaySeeds;
  module.def("incident", &incident_binding::read_incident, "The incident as text, JSON and HTML, and its scenario.");
}

}  // namespace kraftsim::python
