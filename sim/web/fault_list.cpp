// A run records each occurrence with the position of its fault in the scenario.
// A crash without a restart has no recorded end, so it counts as in effect while it keeps a node down.
#include "sim/web/fault_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/observe/narrative/timeline.hpp"
#include "sim/report/sweep/page.hpp"

namespace kraftsim::web {
namespace fault_listing {
namespace {

bool is_in_effect(const Moment& moment, std::size_t occurrence) {
  const auto& state = moment.result.measures.final_state;
  const measure::FaultSeen& fault = moment.run.recorder().inputs().faults.at(occurrence);
  const auto is_held = [&](kraft::NodeId node) { return fault_that_holds(moment, node) == &fault; };
  return (state && std::ranges::count(state->lasting_faults, static_cast<std::int64_t>(occurrence)) > 0) ||
         std::ranges::any_of(fault.nodes, is_held);
}

FaultRow row_of(const cluster::Fault& fault, std::size_t position, std::span<const Moment> moments) {
  FaultRow row{.text = report::scheduled_text(fault), .outcome = {}};
  std::vector<std::string> hits;
  for (const Moment& moment : moments) {
    const measure::Measures& measures = moment.result.measures;
    const measure::Struck* latest = nullptr;
    for (std::size_t i = 0; i < measures.faults.size(); ++i) {
      if (measures.faults[i].planned != position) continue;
      latest = &measures.faults[i];
      const bool repeats = fault.every != engine::Quantiles() && fault.until > measures.end;
      if (!moment.run.is_over() && (repeats || (is_in_effect(moment, i) && has_duration(fault.action)))) {
        row.can_end = !traits(fault.action).is_roll();
      }
    }
    if (latest == nullptr) continue;
    row.last = std::max(row.last, std::optional(latest->at));
    row.has_missed = row.has_missed || latest->nodes.empty();
    if (latest->nodes.empty()) continue;
    hits.push_back(fmt::format("{}{}{}", names(latest->nodes, measures.naming()),
                               latest->to > latest->at ? " until " + measure::moment(*latest->to) : "",
                               moments.size() > 1 ? " in " + report::title(measures.coordination) + " mode" : ""));
  }
  if (!hits.empty()) row.outcome = fmt::format("hit {}{}", fmt::join(hits, "; "), row.has_missed ? " only" : "");
  if (hits.empty() && row.last) row.outcome = "hit no node";
  return row;
}

}  // namespace
}  // namespace fault_listing

std::vector<FaultRow> fault_rows(const Reading& reading, std::span<const Moment> moments) {
  std::vector<FaultRow> rows;
  for (std::size_t position = 0; const cluster::Fault& fault : reading.scenario->faults) {
    rows.push_back(fault_listing::row_of(fault, position, moments));
    rows.back().number = reading.fault_numbers.at(position++);
  }
  return rows;
}

const measure::FaultSeen* fault_that_holds(const Moment& moment, kraft::NodeId node) {
  if (moment.run.plane().world().exists(node)) return nullptr;
  for (const measure::FaultSeen& fault : std::views::reverse(moment.run.recorder().inputs().faults)) {
    if (!fault.action || !traits(*fault.action).ends_processes() || std::ranges::count(fault.nodes, node) == 0)
      continue;
    return fault.ended > fault.at || fault.is_of_roll() ? nullptr : &fault;
  }
  return nullptr;
}

bool has_duration(cluster::FaultAction action) {
  struct Finder final : cluster::Keys {
    bool has_span = false;
    void span(const cluster::Key& /*key*/, cluster::Span& /*span*/) override { has_span = true; }
  } finder;
  go_over(action, finder);
  return finder.has_span;
}

Document planned_faults(const scenario::Scenario& scenario, kraft::Time now) {
  constexpr std::int64_t kMostRepeats = 100;
  Document planned = Document::array();
  for (const cluster::Fault& fault : scenario.faults) {
    if (!fault.when.empty()) continue;
    const bool is_fixed = fault.latest <= fault.at && !fault.condition;
    const kraft::Duration every =
        is_fixed && fault.every.is_constant() ? cluster::Span(fault.every).fixed() : kraft::Duration{};
    const cluster::Span span = span_of(fault.action);
    const kraft::Duration length = span.length.is_constant() ? span.fixed() : kraft::Duration{};
    const std::int64_t first = fault.at > now ? 0 : every > kraft::Duration{} ? (now - fault.at) / every + 1 : 1;
    const std::int64_t end = every == kraft::Duration{} ? 1 : fault.times > 0 ? fault.times : first + kMostRepeats;
    for (std::int64_t i = first; i < std::min(end, first + kMostRepeats) && fault.at + i * every < fault.until; ++i) {
      const kraft::Time at = fault.at + i * every;
      planned.push_back({{"at_ns", kraft::nanos(at)},
                         {"to_ns", kraft::nanos(std::min(at + length, fault.until))},
                         {"fault", line(fault.action) + (is_fixed ? "" : ", or later")}});
    }
  }
  return planned;
}

}  // namespace kraftsim::web
