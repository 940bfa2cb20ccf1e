// The failovers of a sweep, grouped by the fault that began them.
// Every quantile says how many failovers reached its phase.
#include <fmt/format.h>

#include <algorithm>

#include "sim/report/sweep/page.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/values.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace sweep_phases {
namespace {

using measure::Metric;
using measure::Sorted;
using scenario::RunResult;

constexpr std::uint32_t kMedian = 500'000;

/// The failovers of a side that one fault of the scenario began, over all runs.
struct Group {
  std::string fault;
  std::vector<const measure::Failover*> failovers;
  std::vector<std::pair<const measure::Measures*, std::size_t>> rows;  // the same, as metrics address them
};

/// By fault, in the scenario's order; last, those that no fault began. Groups without a failover are left out.
std::vector<Group> groups_of(const Side& side) {
  const auto& faults = side.scenario->faults;
  std::vector<Group> groups(2 * faults.size() + 1);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    groups[i].fault = scheduled_text(faults[i]);
    groups[faults.size() + i].fault = std::string(measure::kEndOf) + groups[i].fault;
  }
  groups.back().fault = "no initiating fault";
  for (const RunResult* run : side.runs) {
    for (std::size_t row = 0; row < run->measures.failovers.size(); ++row) {
      const measure::Failover& failover = run->measures.failovers[row];
      std::optional<std::size_t> planned;
      if (!failover.fault.empty() && !failover.faults.empty()) {
        planned = run->measures.faults[failover.faults.front()].planned;
      }
      // A failover that names no fault of the scenario belongs to the one that is planned for its time.
      if (const auto same = std::ranges::find(faults, failover.fault_at, &cluster::Fault::at);
          !planned && same != faults.end()) {
        planned = static_cast<std::size_t>(same - faults.begin());
      }
      Group& group = planned ? groups[*planned + (failover.is_of_a_fault ? 0 : faults.size())] : groups.back();
      group.failovers.push_back(&failover);
      group.rows.emplace_back(&run->measures, row);
    }
  }
  std::erase_if(groups, [](const Group& group) { return group.failovers.empty(); });
  return groups;
}

measure::Censored phase_samples(const Group& group, const Metric& metric) {
  std::vector<measure::Sample> samples;
  for (const auto& [measures, row] : group.rows) {
    if (const auto sample = metric.sample(*measures, row)) samples.push_back(*sample);
  }
  return measure::Censored(samples);
}

/// From the first who stood to the leadership that lasted. `several`: where that took more than one election.
std::optional<std::int64_t> median_of_voting(const Group& group, bool several) {
  std::vector<std::int64_t> samples;
  for (const measure::Failover* failover : group.failovers) {
    const auto& stood = failover->at(cluster::Phase::kCandidate);
    const auto& elected = failover->at(cluster::Phase::kElected);
    if (stood && elected && (failover->elections > 1) == several) samples.push_back((*elected - *stood).count());
  }
  return Sorted(std::move(samples)).quantile(kMedian);
}

/// How often the first votes elected nobody, and what that cost: another round may follow within milliseconds.
std::string rounds_text(const Group& group) {
  const auto count = static_cast<std::uint64_t>(std::ranges::count_if(
      group.failovers, [](const measure::Failover* failover) { return failover->elections > 1; }));
  std::string text = fmt::format("More than one election was needed in {} of {} failovers ({})", count_text(count),
                                 count_text(group.failovers.size()), share_text(count, group.failovers.size()));
  const auto with = median_of_voting(group, true);
  const auto without = median_of_voting(group, false);
  if (with) text += fmt::format("; their median election time was {}", duration_text(*with));
  if (with && without) text += fmt::format(", compared with {} for the others", duration_text(*without));
  return text + ".";
}

doc::Table phase_table(const Group& group, cluster::Coordination coordination) {
  doc::Table table{"lrrrrl", {"phase", "p50", "p90", "p99", "max", "milestone"}};
  for (const cluster::Phase phase : phases_of(coordination)) {
    const Metric& metric = measure::phase_metric(phase);
    const measure::Censored samples = phase_samples(group, metric);
    std::string note(metric.what);
    if (const std::size_t reached = samples.count() - samples.open(); reached < group.failovers.size()) {
      note += fmt::format(" ({} of {})", count_text(reached), count_text(group.failovers.size()));
    }
    const auto cell = [&](std::uint32_t millionths) { return sample_text(samples.quantile(millionths), metric.unit); };
    table.add({line(phase), cell(kMedian), cell(900'000), cell(990'000), cell(1'000'000), std::move(note)});
  }
  return table;
}

}  // namespace
}  // namespace sweep_phases

std::string scheduled_text(const cluster::Fault& fault) {
  std::string text = line(fault.action);
  text += fault.latest > fault.at ? fmt::format(" between {} and {}", line(fault.at), line(fault.latest))
                                  : " at " + line(fault.at);
  if (fault.every == decltype(fault.every)()) return text;
  text += ", every " + (fault.every.is_constant() ? kraft::line(fault.every.quantile(0)) : line(fault.every));
  return fault.times > 0 ? fmt::format("{}, {} times", text, fault.times) : text;
}

void add_phases(const Summary& summary, doc::Page& page) {
  const cluster::Coordination mode = summary.side->coordination;
  for (const sweep_phases::Group& group : sweep_phases::groups_of(*summary.side)) {
    doc::Section& section =
        page.section(fmt::format("{}: time after the fault, by phase ({}; {})", shown_label(*summary.side), group.fault,
                                 count_text(group.failovers.size(), "failover", "failovers")));
    section.is_collapsed = true;
    section.add(phase_table(group, mode));
    if (mode == cluster::Coordination::kKraft) section.add(doc::Paragraph{rounds_text(group)});
  }
}

}  // namespace kraftsim::report
