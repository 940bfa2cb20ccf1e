// An exploration in Python. It is planned once, and its header then stands for that plan, also in workers.
#include <pybind11/stl.h>

#include "python/bindings/away.hpp"
#include "python/bindings/result.hpp"
#include "python/bindings/search.hpp"
#include "sim/analysis/search/exploration_search.hpp"
#include "sim/report/search/reports.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

std::unique_ptr<const explore::Exploration> exploration_of(const GivenScenario& given, const OptionTexts& texts) {
  explore::Settings settings;
  set_options(options_of(settings), texts);
  return std::make_unique<explore::Exploration>(std::get<0>(given), std::get<1>(given), read_options_of(given),
                                                settings);
}

/// `arguments` are those of search::Invocation.
std::string plan_placements(const GivenScenario& given, const OptionTexts& texts, const SeedRanges& seeds,
                            const GivenInvocation& arguments, int jobs, const PropertyArguments& predicate,
                            std::optional<double> seconds) {
  const scenario::Deadline end = deadline_of(seconds);
  const auto exploration = exploration_of(given, texts);
  const PythonProperty property(predicate, exploration->path());
  const std::optional<search::Header> header = away_from_python(
      [&](const std::atomic<bool>& going) {
        return search::plan_exploration(
            *exploration, scenario::SeedList::of(ranges_of(seeds)), invocation_of(arguments),
            {.jobs = jobs, .keep_going = [&] { return going.load(); }, .property = property.get()}, end);
      },
      [] {});
  if (!header) throw std::logic_error("only a signal stops the planning, and that raises an exception");
  return search::one_line(header->json);
}

class DrivenExploration final : public DrivenSearch {
 public:
  /// Without a scenario, it can only restore and report.
  DrivenExploration(const std::string& header, const std::optional<GivenScenario>& given, const OptionTexts& texts)
      : exploration_(given ? exploration_of(*given, texts) : nullptr),
        placements_(search::Header::parse("this exploration", header), exploration_.get()) {}

  search::ExplorationSearch& search() override { return placements_; }
  [[nodiscard]] std::string provisional_text() const override { return search::provisional_text(placements_); }
  [[nodiscard]] std::uint64_t end() const override { return placements_.parts().end(); }
  /// A position of depth 2 stands for many runs.
  [[nodiscard]] search::Pieces by_pace(const search::Pieces& pieces) const override {
    const std::uint64_t split = placements_.plan().first_recovery();
    search::Pieces divided;
    for (const search::Piece& piece : pieces) {
      if (piece.first < split) divided.push_back({0, piece.first, std::min(piece.end, split)});
      if (piece.end > split) divided.push_back({1, std::max(piece.first, split), piece.end});
    }
    return divided;
  }

  py::tuple report(std::int64_t wall_ns) {
    report::exploration::Report summed = search::report_of(placements_, rule());
    summed.wall_ns = wall_ns;
    return rendered(result_of(summed), wall_ns);
  }

 private:
  std::unique_ptr<const explore::Exploration> exploration_;
  search::ExplorationSearch placements_;
};

}  // namespace

void bind_explore(py::module_& module) {
  module.def("plan_exploration", &plan_placements, "Finds the placements, and returns the header of the exploration.");
  py::class_<DrivenExploration, DrivenSearch>(module, "ExplorationSearch", "An exploration that has been planned.")
      .def(py::init<const std::string&, const std::optional<GivenScenario>&, const OptionTexts&>())
      .def("report", &DrivenExploration::report, "The rendered result.");
}

}  // namespace kraftsim::python
