// Failovers of the controller and of the ZooKeeper leader are listed together, in order of time.
#include "sim/report/run/elections.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/observe/narrative/round_text.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

struct ElectionRow {
  const measure::Failover* failover = nullptr;
  bool of_ensemble = false;
};

std::string election_heading(const measure::Failover& failover, cluster::Naming naming) {
  const auto name = [naming](std::optional<cluster::NodeId> node) {
    return node ? cluster::name(*node, naming) : "none";
  };
  std::string text = name(failover.previous_leader) + " -> " + name(failover.leader);
  if (failover.epoch) text += fmt::format(", epoch {}", *failover.epoch);
  return text + ": " + (failover.fault.empty() ? "no initiating fault" : failover.fault);
}

/// Phases can be microseconds apart, so each after the first has the time since the previous one.
std::string election_phases(const ElectionRow& row, const measure::Measures& measures, bool from_logs) {
  std::vector<std::pair<kraft::Duration, cluster::Phase>> reached;
  for (int i = 0; i < cluster::kPhases; ++i) {
    const auto phase = static_cast<cluster::Phase>(i);
    if (const auto& after = row.failover->at(phase)) reached.emplace_back(*after, phase);
  }
  // A ZooKeeper-mode controller with nothing to write is active at the instant that it has loaded its state.
  std::ranges::stable_sort(
      reached, {}, [](const auto& each) { return std::pair(each.first, each.second != cluster::Phase::kStateLoaded); });
  std::vector<std::string> parts;
  parts.reserve(reached.size());
  for (kraft::Duration before{}; const auto& [after, phase] : reached) {
    parts.push_back(line(phase) + (parts.empty() ? " " : " +") + measure::about(after - before));
    before = after;
  }
  if (!row.of_ensemble && !row.failover->at(cluster::Phase::kActive) && !(from_logs && row.failover->leader)) {
    parts.push_back("not active after " + duration_text((measures.end - row.failover->fault_at).count()));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace

doc::Items election_items(const measure::Measures& measures, const ElectionsOptions& options) {
  std::vector<ElectionRow> rows;
  rows.reserve(measures.ensemble.size() + measures.failovers.size());
  for (const measure::Failover& failover : measures.ensemble) rows.push_back({&failover, true});
  for (const measure::Failover& failover : measures.failovers) rows.push_back({&failover, false});
  std::ranges::stable_sort(rows, {}, [](const ElectionRow& row) { return row.failover->fault_at; });
  doc::Items items;
  for (const ElectionRow& row : rows) {
    const measure::Failover& failover = *row.failover;
    const auto& last = std::ranges::max(failover.at(cluster::Phase::kActive), failover.at(cluster::Phase::kElected));
    const kraft::Time end = last ? failover.fault_at + *last : measures.end;
    const kraft::Time begin = failover.rounds.empty() ? failover.fault_at : std::min(failover.rounds.front().at, end);
    doc::Item item{.label = options.time_text(failover.fault_at),
                   .text = election_heading(failover, measures.naming()),
                   .span = doc::Span{kraft::nanos(begin), kraft::nanos(end)},
                   .details = {{.label = "phases", .text = election_phases(row, measures, options.from_logs)}}};
    for (kraft::Time before = failover.fault_at; const measure::ElectionRound& round : failover.rounds) {
      item.details.push_back({.label = (round.at < before ? "" : "+") + measure::about(round.at - before),
                              .text = round_text(round, measures.naming()),
                              .rank = doc::kVerbose});
      before = round.at;
    }
    items.push_back(std::move(item));
  }
  return items;
}

}  // namespace kraftsim::report
