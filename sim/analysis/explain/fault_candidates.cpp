// The faults and operations of a scenario as candidates. Each is undone by removing its item from the scenario.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/analysis/explain/detail/explain_candidates.hpp"
#include "sim/analysis/explain/places.hpp"
#include "sim/observe/measure/catalogue/events.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace fault_candidates {
namespace {

/// A time in a document that the reader has accepted.
Time time_in(const Document& item, const char* key) {
  if (!item.contains(key)) return {};
  const Document& time = item[key].is_array() ? item[key].front() : item[key];
  return Time(parse_duration(time.get<std::string>()).value.value_or(Duration{}));
}

/// The timeline's entry, if it is the only one of that time; otherwise the item as the scenario has it.
std::string operation_text(const measure::Measures& measures, const Stated& operation, std::optional<Time> at) {
  const auto is_it = [&](const measure::Entry& entry) { return is_operation(entry.kind) && entry.at == at; };
  if (std::ranges::count_if(measures.events, is_it) == 1) return std::ranges::find_if(measures.events, is_it)->text;
  return fmt::format("the {} {} {}", at ? "operation" : "workload", operation.name, operation.value->dump());
}

/// An earlier fault with a random time would get another one, because all such times come from one stream.
bool changes_other_times(const Scenario& scenario, std::size_t removed) {
  const auto is_random = [](const cluster::Fault& fault) { return fault.latest > fault.at; };
  return is_random(scenario.faults[removed]) && std::ranges::count_if(scenario.faults, is_random) > 1;
}

}  // namespace
}  // namespace fault_candidates

std::vector<Stated> fault_items(const Document& document) {
  using fault_candidates::time_in;
  std::vector<Stated> items = find_stated(document, "/faults/*");
  std::ranges::stable_sort(items, {}, [](const Stated& item) {
    return time_in(*item.value, item.value->contains("between") ? "between" : "at");
  });
  return items;
}

std::vector<Tried> faults_to_try(const Document& document, const Scenario& scenario, const Explanation& explanation,
                                 const Effect& effect) {
  const std::vector<Settled>& faults = explanation.faults;
  const std::vector<Stated> items = fault_items(document);
  std::map<std::size_t, std::vector<std::size_t>> occurrences;  // by index into Scenario::faults
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (faults[i].fault.at <= effect.until) occurrences[faults[i].planned].push_back(i);
  }
  std::vector<Tried> tried;
  for (auto& [planned, places] : occurrences) {
    const Time begins =
        fault_candidates::changes_other_times(scenario, planned) ? Time{} : faults[places.front()].fault.at;
    // The occurrence that describes the fault comes first: its last recorded cause of the effect, or else its last.
    std::ranges::sort(places, std::greater(),
                      [&](std::size_t i) { return std::pair(is_recorded_cause(faults[i], effect), i); });
    std::string text = words(faults[places.front()], explanation.run.measures.naming());
    const auto occurred = std::ranges::count(faults, planned, &Settled::planned);
    if (occurred > 1) text += fmt::format(" (one of {} occurrences, which the reruns remove together)", occurred);
    tried.push_back({.what = Tried::What::kFault,
                     .text = std::move(text),
                     .faults = std::move(places),
                     .changes = {{.pointer = items.at(planned).pointer}},
                     .begins = begins});
  }
  if (tried.size() <= kMostTried) return tried;
  // The recorded causes and the latest faults are tested one by one, and the others together.
  std::ranges::stable_sort(tried, std::greater(), [&](const Tried& each) {
    return std::pair(is_recorded_cause(faults[each.faults.front()], effect), each.faults.front());
  });
  Tried others{.what = Tried::What::kFault,
               .text = fmt::format("the {} other faults", tried.size() - kMostTried),
               .begins = kraft::kNever};
  std::vector<const Tried*> merged;
  for (const Tried& each : std::span(tried).subspan(kMostTried)) {
    merged.push_back(&each);
    others.faults.insert(others.faults.end(), each.faults.begin(), each.faults.end());
    others.begins = std::min(others.begins, each.begins);
  }
  others.changes = all_removals(merged);
  std::ranges::sort(others.faults);
  tried.resize(kMostTried);
  std::ranges::sort(tried, {}, &Tried::faults);
  tried.push_back(std::move(others));
  return tried;
}

std::vector<Change> pinned_times(const Document& document, const std::vector<Settled>& faults, const Effect& effect) {
  std::map<std::size_t, Time> first_times;  // by index into Scenario::faults
  std::set<std::size_t> causes;
  for (const Settled& fault : faults) {
    first_times.try_emplace(fault.planned, fault.fault.at);
    if (is_recorded_cause(fault, effect)) causes.insert(fault.planned);
  }
  std::vector<Change> pins;
  const std::vector<Stated> items = fault_items(document);
  for (const std::size_t planned : causes) {
    const Stated& item = items.at(planned);
    if (causes.size() == 1 || !item.value->contains("between") || item.value->contains("when")) continue;
    pins.push_back({.pointer = item.pointer + "/between"});
    pins.push_back(
        {.pointer = item.pointer + "/at", .value = duration_value(first_times.at(planned).time_since_epoch())});
  }
  return pins;
}

void add_operations(const Document& document, const measure::Measures& measures, const Effect& effect,
                    std::vector<Tried>& tried) {
  for (const Stated& operation : find_stated(document, "/workload/*/*")) {
    if (operation.name == "clients") continue;
    const Time at = fault_candidates::time_in(*operation.value, "at");
    // Without a continuous load no operation is delayed, which is not a finding. It can be necessary for a violation.
    const bool is_load = operation.value->contains("every");
    if (at > effect.until || (is_load && effect.quantity != Effect::Quantity::kViolation)) continue;
    tried.push_back(
        {.what = Tried::What::kOperation,
         .text = fault_candidates::operation_text(measures, operation, is_load ? std::nullopt : std::optional(at)),
         .changes = {{.pointer = operation.pointer.substr(0, operation.pointer.rfind('/'))}},
         .begins = at});
  }
}

}  // namespace kraftsim::scenario
