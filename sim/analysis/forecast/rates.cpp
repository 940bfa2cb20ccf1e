// Dean's figures are for a cluster of 1,800 machines in 45 racks. Whatever they do not state is marked as assumed.
#include "sim/analysis/forecast/rates.hpp"

#include <algorithm>

#include "sim/observe/measure/waves.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::forecast {
namespace {

/// `lengths` are ascending, and occurred in the time `recorded`.
FailureRate rate_of_pauses(const std::vector<Duration>& lengths, Duration recorded) {
  constexpr std::size_t kMillion = 1'000'000;
  std::vector<engine::Quantiles::Point> steps;
  const std::size_t count = std::min(lengths.size(), kMillion / 4);
  for (std::size_t i = 0; i < count; ++i) {
    const Duration length = lengths[(i + 1) * lengths.size() / count - 1];
    steps.push_back({static_cast<std::uint32_t>(i * kMillion / count), length});
    steps.push_back({static_cast<std::uint32_t>((i + 1) * kMillion / count - 1), length});
  }
  return FailureRate{
      .name = "recorded GC pause",
      .source = "the scenario's pauses",
      .each = FailureRate::Each::kNodes,
      .per_year = static_cast<double>(lengths.size()) * in_seconds(scenario::kYear) / in_seconds(recorded),
      .action = cluster::PauseFault{.length = engine::Quantiles::from_points(std::move(steps))}};
}

}  // namespace

std::string default_rates() {
  return R"([
{"name": "crash", "each": "nodes", "rate": "2/year", "source": "Dean 2009; length assumed",
 "crash": {"restart_after": {"uniform": ["30s", "10m"]}}},
{"name": "machine failure", "each": "nodes", "rate": "0.56/year", "source": "Dean 2008; length assumed",
 "crash": {"machine": true, "restart_after": {"uniform": ["5m", "1h"]}}},
{"name": "disk loss", "each": "nodes", "rate": "0.03/year", "source": "Dean 2009; length assumed",
 "crash": {"wipe": true, "restart_after": {"uniform": ["1h", "8h"]}}},
{"name": "rack failure", "each": "racks", "rate": "0.44/year", "source": "Dean 2008; power loss assumed",
 "crash": {"machine": true, "restart_after": {"uniform": ["1h", "6h"]}}},
{"name": "overheating", "each": "site", "rate": "0.5/year", "source": "Dean 2008; clean stop assumed",
 "stop": {"restart_after": {"uniform": ["24h", "48h"]}}},
{"name": "PDU failure", "each": "site", "rate": "0.07/year", "source": "Dean 2008; extent assumed",
 "crash": {"machine": true, "restart_after": "6h"}},
{"name": "packet loss", "each": "nodes", "rate": "0.11/year", "source": "Dean 2008; length assumed",
 "bad_link": {"both": true, "loss": 0.5, "for": {"uniform": ["1m", "5m"]}}},
{"name": "isolation", "each": "nodes", "rate": "0.09/year", "source": "Dean 2008; extent assumed",
 "partition": {"for": "30m"}},
{"name": "GC pause", "each": "nodes", "rate": "1/month", "source": "assumed",
 "pause": {"for": {"p50": "1s", "p99": "15s"}}},
{"name": "rolling restart", "rate": "1/month", "source": "assumed", "rolling_restart": {"node": "*"}}])";
}

DividedPauses divide_pauses(const std::vector<cluster::PauseSpec>& recording, std::size_t processes) {
  constexpr Duration kShortestInterval = std::chrono::minutes(10);  // between the rare pauses of all processes
  Duration recorded{};
  std::vector<Duration> rare;
  for (const cluster::PauseSpec& pause : recording) {
    recorded += pause.after + pause.length;
    if (pause.length >= measure::kNoticed) rare.push_back(pause.length);
  }
  std::ranges::sort(rare);
  const std::int64_t most = recorded / kShortestInterval / static_cast<std::int64_t>(processes);
  if (std::ssize(rare) > most) rare.erase(rare.begin(), std::ranges::upper_bound(rare, *(rare.rbegin() + most)));

  std::vector<cluster::PauseSpec> frequent;
  Duration omitted{};
  for (const cluster::PauseSpec& pause : recording) {
    if (!rare.empty() && pause.length >= rare.front()) {
      omitted += pause.after + pause.length;
    } else {
      frequent.push_back({.after = pause.after + std::exchange(omitted, {}), .length = pause.length});
    }
  }
  Document text;
  for (const cluster::PauseSpec& pause : frequent) {
    text["after"].push_back(scenario::duration_value(pause.after + std::exchange(omitted, {})));
    text["for"].push_back(scenario::duration_value(pause.length));
  }
  return {.rare = rare.empty() ? std::nullopt : std::optional(rate_of_pauses(rare, recorded)),
          .frequent = frequent.empty() ? "" : text.dump()};
}

std::string name_of(const FailureRate& rate) {
  if (!rate.name.empty()) return rate.name;
  if (traits(rate.action).termination == cluster::Termination::kKill && wipes_disks(rate.action)) return "disk loss";
  if (traits(rate.action).scope == cluster::FaultScope::kMachine) return "power loss";
  std::string name(info_of(rate.action).name);
  std::ranges::replace(name, '_', ' ');
  return name;
}

Document describe(const FailureRate& rate) {
  const engine::Quantiles length = cluster::span_of(rate.action).length;
  return {{"name", name_of(rate)},
          {"each", FailureRate::kEachNames.at(static_cast<std::size_t>(rate.each))},
          {"racks", rate.racks > 0 ? Document(rate.racks) : Document()},
          {"per_year", rate.per_year},
          {"fault", info_of(rate.action).name},
          {"shortest_ns", length.quantile(0).count()},
          {"median_ns", length.quantile(500'000).count()},
          {"longest_ns", length.quantile(1'000'000).count()},
          {"source", rate.source}};
}

}  // namespace kraftsim::forecast
