// Failovers of the controller and of the ZooKeeper leader are listed together, in order of time.
#include "sim/report/text/elections_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/observe/narrative/round_text.hpp"
#include "sim/report/text/abridged.hpp"

namespace kraftsim::report {
namespace {

constexpr std::size_t kMostFailovers = 12;
constexpr std::size_t kMostRounds = 6;

struct ElectionRow {
  const measure::Failover* failover = nullptr;
  bool of_ensemble = false;
};

std::string labelled_paragraph(const std::string& label, const std::string& text, std::size_t indent) {
  return paragraph(text, indent).replace(0, indent - 2, fmt::format("{:>{}}", label, indent - 2));
}

std::string election_heading(const measure::Failover& failover, cluster::Naming naming) {
  const auto name = [naming](std::optional<cluster::NodeId> node) {
    return node ? cluster::name(*node, naming) : "none";
  };
  std::string text = name(failover.previous_leader) + " -> " + name(failover.leader);
  if (failover.epoch) text += fmt::format(", epoch {}", *failover.epoch);
  return text + ": " + (failover.fault.empty() ? "no initiating fault" : failover.fault);
}

std::string election_phases(const ElectionRow& row, const measure::Measures& measures, bool from_logs,
                            std::size_t indent) {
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
  for (const auto& [after, phase] : reached) parts.push_back(line(phase) + " " + duration_text(after.count()));
  if (!row.of_ensemble && !row.failover->at(cluster::Phase::kActive) && !(from_logs && row.failover->leader)) {
    parts.push_back("active > " + duration_text((measures.end - row.failover->fault_at).count()));
  }
  // Two lines, so that no phase is separated from its time.
  const std::ptrdiff_t first = parts.size() > 3 ? std::ssize(parts) / 2 : std::ssize(parts);
  return paragraph(fmt::format("{}", fmt::join(parts.begin(), parts.begin() + first, ", ")), indent) +
         paragraph(fmt::format("{}", fmt::join(parts.begin() + first, parts.end(), ", ")), indent);
}

}  // namespace

std::string elections_text(const measure::Measures& measures, const ElectionsOptions& options) {
  std::vector<ElectionRow> rows;
  rows.reserve(measures.ensemble.size() + measures.failovers.size());
  for (const measure::Failover& failover : measures.ensemble) rows.push_back({&failover, true});
  for (const measure::Failover& failover : measures.failovers) rows.push_back({&failover, false});
  if (rows.empty()) return {};
  std::ranges::stable_sort(rows, {}, [](const ElectionRow& row) { return row.failover->fault_at; });
  const std::size_t indent = options.time_text(rows.back().failover->fault_at).size() + 4;
  return abridged(rows, options.complete ? SIZE_MAX : kMostFailovers, "failovers", indent, [&](const ElectionRow& row) {
    const measure::Failover& failover = *row.failover;
    const auto offset = [&](const measure::ElectionRound& round) {
      return (round.at < failover.fault_at ? "" : "+") + duration_text((round.at - failover.fault_at).count());
    };
    std::size_t width = 0;
    for (const measure::ElectionRound& round : failover.rounds) width = std::max(width, offset(round).size());
    const auto round_line = [&](const measure::ElectionRound& round) {
      return labelled_paragraph(offset(round), round_text(round, measures.naming()), indent + width + 2);
    };
    return labelled_paragraph(options.time_text(failover.fault_at), election_heading(failover, measures.naming()),
                              indent) +
           election_phases(row, measures, options.from_logs, indent) +
           abridged(failover.rounds, options.complete ? SIZE_MAX : kMostRounds, "rounds", indent, round_line);
  });
}

}  // namespace kraftsim::report
