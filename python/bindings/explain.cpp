// Why something happened in a run, for Python: the text that the command prints, and its JSON.
#include "sim/analysis/explain/explain.hpp"

#include <fmt/format.h>
#include <pybind11/stl.h>

#include <mutex>
#include <utility>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/result.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/observe/measure/catalogue/events.hpp"
#include "sim/report/explanation.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

py::tuple explain(const std::string& text, const std::string& path, std::optional<std::uint64_t> stated_seed,
                  const std::optional<std::string>& coordination, const std::optional<std::string>& what,
                  const std::optional<std::int64_t>& at_ns, const std::optional<std::string>& metric,
                  std::optional<std::uint64_t> lucks, std::optional<std::uint64_t> forks, int jobs,
                  std::optional<double> seconds, const GivenRequest& given, const py::object& told) {
  const Stopwatch watch;
  const scenario::Deadline end = deadline_of(seconds);
  if (std::max(lucks, forks) > scenario::kMostReruns) {
    throw py::value_error(fmt::format("expected at most {} reruns and forks", scenario::kMostReruns));
  }
  const scenario::Scenario scenario = scenario::read_text(text, path);
  const std::uint64_t seed = stated_seed.value_or(scenario.replay.seed);
  const bool shuffle_ties = !stated_seed && scenario.replay.shuffle_ties;
  scenario::Document document = scenario::parse_document(text);
  const std::string chosen = line(choose(scenario, coordination));
  document["coordination"] = chosen;
  write_engine_of_mode(text, path, choose(scenario, coordination), document);
  scenario::Question question{.kind = {}, .at = {}, .metric = metric};
  if (what) question.kind = measure::kind_named(*what);
  if (at_ns) question.at = kraft::Time(kraft::Duration(*at_ns));
  const bool has_custom_engine = external::environment_variable(external::kCommandVariable).has_value();
  std::exception_ptr stopped;
  std::mutex mutex;
  std::optional<std::pair<std::uint64_t, std::uint64_t>> untold;  // the completed and the planned reruns
  const auto note = [&](std::uint64_t done, std::uint64_t of) {
    const std::lock_guard lock(mutex);
    untold.emplace(done, of);
  };
  scenario::ProvisionalAnswer answer;
  const auto offer = [&](const scenario::Explanation& so_far) { answer.offer(report::provisional_text(so_far)); };
  const auto tell = [&] {
    if (told.is_none()) show(answer);
    std::unique_lock lock(mutex);
    const auto counts = std::exchange(untold, std::nullopt);
    lock.unlock();
    if (counts && !told.is_none()) told(counts->first, counts->second);
  };
  const scenario::Explanation found = away_from_python(
      [&](const std::atomic<bool>& going) {
        return scenario::explain(document, path, question,
                                 {.seed = seed,
                                  .lucks = lucks,
                                  .forks = forks,
                                  .jobs = jobs,
                                  .shuffle_ties = shuffle_ties,
                                  .keep_going = [&] { return going && !end.has_passed(); },
                                  .on_progress = note,
                                  .on_provisional = offer,
                                  .has_custom_engine = has_custom_engine});
      },
      tell, stopped);
  if (!stopped) tell();
  scenario::Request request = request_of(given).with("seed", std::to_string(seed)).with("coordination", chosen);
  if (shuffle_ties) request.options.emplace("shuffle-ties", std::nullopt);
  return py::make_tuple(rendered(report::explanation_result(scenario, found, request), watch.ns()),
                        exception_of(stopped));
}

}  // namespace

void bind_explain(py::module_& module) {
  module.def("explain", &explain, "The rendered explanation, and what stopped it early.");
}

}  // namespace kraftsim::python
