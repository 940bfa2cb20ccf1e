// An exploration in Python. Its plan and its parts pass as text (sim/explore/saved.hpp), so they can be pickled.
#include <pybind11/stl.h>

#include <chrono>
#include <tuple>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/property.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/explore/saved.hpp"
#include "sim/report/exploration/report.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

/// A scenario's text and path, a metadata mode, and the members of explore::Settings.
using ExploreArguments =
    std::tuple<std::string, std::string, std::optional<std::string>, std::vector<std::string>, std::int64_t,
               std::optional<std::int64_t>, std::optional<std::int64_t>, std::optional<std::int64_t>, std::int64_t,
               std::int64_t, std::vector<std::string>, bool, bool>;

explore::Exploration exploration_of(const ExploreArguments& arguments) {
  const auto& [text, path, mode, types, from, to, length, step, settle, depth, metrics, allow_known_bugs,
               stop_at_first] = arguments;
  scenario::ReadOptions options;
  if (mode) options.only = scenario::choose(scenario::read_text(text, path), mode);
  explore::Settings settings{.types = types,
                             .from = kraft::Duration(from),
                             .settle = kraft::Duration(settle),
                             .depth = depth,
                             .metrics = metrics,
                             .allow_known_bugs = allow_known_bugs,
                             .stop_at_first = stop_at_first};
  if (to) settings.to = kraft::Duration(*to);
  if (length) settings.length = kraft::Duration(*length);
  if (step) settings.step = kraft::Duration(*step);
  return {text, path, options, settings};
}

/// The plan, and the options of the command that select it.
py::tuple plan_exploration(const ExploreArguments& arguments, const SeedRanges& seeds, int jobs,
                           const PropertyArguments& predicate) {
  const explore::Exploration exploration = exploration_of(arguments);
  const PythonProperty property(predicate, exploration.path());
  std::optional<explore::Plan> plan = away_from_python(
      [&](const std::atomic<bool>& going) {
        return exploration.plan(scenario::SeedList::of(ranges_of(seeds)),
                                {.jobs = jobs, .keep_going = [&] { return going.load(); }, .property = property.get()});
      },
      [] {});
  if (!plan) throw std::logic_error("only a signal stops the planning, and that raises an exception");
  return py::make_tuple(saved_plan(*plan).dump(), exploration.options_text() + " --seeds " + plan->seeds);
}

/// One exploration and the parts that it has so far.
class PartialExploration {
 public:
  explicit PartialExploration(const std::string& plan)
      : plan_(explore::parse_plan(scenario::parse_document(plan))), parts_(plan_) {}

  void add(const std::vector<std::string>& parts) {
    for (const std::string& text : parts) parts_.add(explore::parse_part(text));
  }
  [[nodiscard]] std::vector<std::string> parts() const {
    std::vector<std::string> texts;
    for (const auto& [first, part] : parts_.by_position()) texts.push_back(explore::part_text(part));
    return texts;
  }
  [[nodiscard]] std::uint64_t size() const { return plan_.positions(); }
  [[nodiscard]] std::uint64_t first_recovery() const { return plan_.first_recovery(); }
  [[nodiscard]] std::uint64_t end() const { return parts_.end(); }
  [[nodiscard]] SeedRanges missing(std::uint64_t first, std::uint64_t end) const {
    SeedRanges gaps;
    for (const scenario::Positions& gap : parts_.missing({first, end})) gaps.emplace_back(gap.first, gap.end);
    return gaps;
  }

  /// Returns what stopped it early, or None.
  py::object run(const ExploreArguments& arguments, std::uint64_t first, std::uint64_t end, int jobs,
                 const std::optional<double>& seconds, const py::object& told, const PropertyArguments& predicate) {
    using Clock = std::chrono::steady_clock;
    const explore::Exploration exploration = exploration_of(arguments);
    const auto began = Clock::now();
    const auto has_time = [&] { return !seconds || Clock::now() - began < std::chrono::duration<double>(*seconds); };
    Progress progress(told, end - first);
    PythonProperty property(predicate, exploration.path());
    std::exception_ptr stopped;
    const explore::SearchOutcome outcome = away_from_python(
        [&](const std::atomic<bool>& going) {
          return exploration.run_missing(
              plan_, parts_, {first, end},
              {.jobs = jobs,
               .keep_going = [&] { return going && !property.raised() && has_time(); },
               .property = property.get(),
               .on_part = [&](const explore::Part& part) { progress.done += part.positions.count(); }});
        },
        [&] { progress.tell(); }, stopped);
    unfinished_.append(outcome.unfinished);
    property.rethrow();
    if (!stopped) progress.tell();
    return exception_of(stopped, outcome.engine_error);
  }

  /// The report as JSON, text and HTML. Any missing position makes it inconclusive.
  [[nodiscard]] py::tuple report(const std::string& command, std::int64_t wall_ns, bool interrupted,
                                 bool is_timed) const {
    using report::exploration::Ending;
    const Ending early = interrupted ? Ending::kInterrupted : is_timed ? Ending::kBudget : Ending::kPartsMissing;
    auto summed = report::exploration::report_of(plan_, parts_, {0, size()}, early);
    summed.result.append(unfinished_);
    summed.command = command;
    summed.wall_ns = wall_ns;
    const report::Build build = report::this_build();
    return py::make_tuple(json(build, summed), text(build, summed, report::Paint(false)), page(build, summed));
  }

 private:
  explore::Plan plan_;
  explore::Parts parts_;
  explore::Result unfinished_;
};

}  // namespace

void bind_explore(py::module_& module) {
  module.def("plan_exploration", &plan_exploration, "The plan of an exploration, and the options that select it.");
  py::class_<PartialExploration>(module, "PartialExploration", "An exploration and the parts that it has so far.")
      .def(py::init<const std::string&>())
      .def("add", &PartialExploration::add, "Adds parts. Raises ValueError for one that partly overlaps another.")
      .def_property_readonly("parts", &PartialExploration::parts)
      .def_property_readonly("size", &PartialExploration::size)
      .def_property_readonly("first_recovery", &PartialExploration::first_recovery)
      .def_property_readonly("end", &PartialExploration::end)
      .def("missing", &PartialExploration::missing, "The ranges of positions without runs.")
      .def("run", &PartialExploration::run, "Runs the missing ones of these positions. Returns what stopped it early.")
      .def("report", &PartialExploration::report, "The report as JSON, text and HTML.");
}

}  // namespace kraftsim::python
