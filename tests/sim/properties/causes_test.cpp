// Recorded causes, checked against reruns of generated scenarios in all three modes.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/observe/measure/waves.hpp"
#include "sim/run/run.hpp"
#include "sim/run/warm_up_cache.hpp"
#include "tests/sim/properties/generator.hpp"

namespace kraftsim::properties::causes {
namespace {

using namespace std::chrono_literals;
using kraft::Duration;
using measure::Entry;
using measure::Kind;
using measure::Measures;

constexpr std::array kAllModes{Coordination::kKraft, Coordination::kZookeeper, Coordination::kMigration};

/// A generated scenario and its run, which all properties share.
struct Baseline {
  Coordination mode;
  std::uint64_t seed;
  Document document = faulty_scenario(seed, mode);
  scenario::Scenario scenario = read(document);
  scenario::WarmUpCache warm_ups;
  scenario::RunResult result;

  Baseline(Coordination coordination, std::uint64_t number) : mode(coordination), seed(number) {
    // The nodes that the faults hit replace their roles, so that no fault depends on another.
    scenario.faults = run(scenario).faults;
    result = run(scenario);
  }

  scenario::RunResult run(const scenario::Scenario& variant) {
    return scenario::run(variant, mode, seed, {.keep_going = {}, .warm_ups = &warm_ups});
  }
};

/// Everything that a run concludes, except about the faults themselves and the periods that they delimit.
std::string conclusions(const scenario::RunResult& run) {
  const Measures& measures = run.measures;
  std::string text = line(run.verdict);
  for (const Entry& entry : measures.events) {
    if (entry.kind == Kind::kFault || entry.kind == Kind::kFaultOver) continue;
    text += fmt::format("\n{} {} <- {}", kraft::nanos(entry.at), entry.text,
                        entry.cause ? measures.events[*entry.cause].text : "");
    for (const std::size_t fault : entry.faults) text += "; " + measures.faults[fault].fault;
  }
  for (const measure::Failover& failover : measures.failovers) text += "\n" + failover.fault;
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.name.starts_with("commit_latency_")) continue;
    std::int64_t sum = 0;
    for (const std::int64_t value : metric.samples(measures)) sum += value;
    text += fmt::format("\n{} {}", metric.name, sum);
  }
  return text;
}

/// Begins shortly after a real fault and changes no event: a CPU at its own speed, or a repetition within the original.
cluster::Fault harmless_fault(const cluster::Fault& real, kraft::Rng& rng) {
  const Duration length = cluster::length(real.action);
  const Duration within = length > Duration{} ? std::min<Duration>(length, 9s) / 2 : 4s;
  cluster::Fault fault{.at = real.at + rng.between(1ms, within), .action = real.action};
  if (auto* pause = get_if<cluster::PauseFault>(&fault.action)) {
    pause->length = within / 2;
  } else if (auto* cut = get_if<cluster::CutFault>(&fault.action)) {
    cut->length = within / 2;
  } else {
    cluster::SlowCpuFault slow;
    visit(
        [&](const auto& hit) {
          if constexpr (requires { slow.node = hit.node; }) slow.node = hit.node;
        },
        real.action);
    slow.percent = 100;
    slow.length = within;
    fault.action = slow;
  }
  return fault;
}

bool is_outage(const Entry& entry) {
  constexpr std::array kOutages{Kind::kControllerLost, Kind::kPartitionsUnserved, Kind::kWritingStood,
                                Kind::kReadingStood,   Kind::kChangesStood,       Kind::kAcksAllUnavailable};
  return entry.kind == Kind::kBrokersFenced || (std::ranges::count(kOutages, entry.kind) > 0 && entry.duration >= 1s);
}

/// The rerun has an entry of this kind that overlaps the outage, give or take a heartbeat interval.
bool recurs(const Entry& outage, const Measures& rerun) {
  const auto end = [](const Entry& entry) { return entry.at + entry.duration.value_or(Duration{}) + 2s; };
  return std::ranges::any_of(rerun.events, [&](const Entry& entry) {
    return entry.kind == outage.kind && entry.at <= end(outage) && outage.at <= end(entry);
  });
}

/// The rerun has the same outage, and not merely another one at that time.
bool is_unchanged(const Entry& outage, const Measures& rerun) {
  return std::ranges::any_of(rerun.events, [&](const Entry& entry) {
    return entry.kind == outage.kind && entry.nodes == outage.nodes && std::chrono::abs(entry.at - outage.at) <= 2s &&
           2 * entry.duration.value_or(Duration{}) >= outage.duration.value_or(Duration{});
  });
}

/// A fault that delays a migration moves the outages of its later steps, which reruns mistake for new outages.
bool follows_migration_step(const Entry& outage, const Measures& measures) {
  const Entry* root = &outage;
  while (root->cause) root = &measures.events[*root->cause];
  return root->kind == Kind::kMove;
}

void check_rounds(const measure::Failover& failover) {
  const auto& rounds = failover.rounds;
  CHECK(std::ranges::is_sorted(rounds, {}, &measure::ElectionRound::at));
  for (const measure::ElectionRound& round : rounds) {
    if (!round.won || round.type == cluster::RoundType::kZnode) continue;
    const auto granted = std::ranges::count(round.votes, cluster::VoteResult::kGranted, &measure::RoundVote::result);
    CHECK(2 * (granted + 1) > std::ssize(round.votes) + 1);
  }
  if (!failover.leader) return;
  CHECK(
      std::ranges::any_of(rounds, [&](const auto& round) { return round.won && round.candidate == failover.leader; }));
}

/// Every new leader won a round with a majority, and no role outlasts its process.
void check_elections(const Measures& measures) {
  std::ranges::for_each(measures.failovers, check_rounds);
  std::ranges::for_each(measures.ensemble, check_rounds);
  for (const measure::Stretch& process : measures.processes) {
    CHECK(std::ranges::none_of(measures.roles, [&](const measure::Stretch& role) {
      return process.what == "down" && role.node == process.node && role.from < process.to.value_or(measures.end) &&
             role.to.value_or(measures.end) > process.from;
    }));
  }
}

/// A fault that changes no event changes no cause, start time, metric or verdict.
void check_harmless_fault(Baseline& base) {
  scenario::Scenario scenario = base.scenario;
  if (scenario.faults.empty()) return;
  kraft::Rng rng = kraft::Rng::stream(base.seed, 0, "harmless");
  const std::size_t real = rng.below(scenario.faults.size());
  const cluster::Fault harmless = harmless_fault(scenario.faults[real], rng);
  scenario.faults.insert(std::ranges::upper_bound(scenario.faults, harmless.at, {}, &cluster::Fault::at), harmless);
  const scenario::RunResult after = base.run(scenario);
  if (after.measures.processes.size() != base.result.measures.processes.size()) return;  // it paused a new process
  INFO("with ", line(harmless.action), " at ", kraft::line(harmless.at));
  CHECK(conclusions(after) == conclusions(base.result));
}

/// One line, which begins with the class of the miss and ends with the scenario.
std::string describe_miss(const Baseline& base, const Entry& outage, std::size_t necessary) {
  const auto& faults = base.result.measures.faults;
  const auto describe = [&](std::size_t i) { return faults[i].fault + " at " + kraft::line(faults[i].at); };
  std::string recorded;
  for (const std::size_t fault : outage.faults) recorded += " [" + describe(fault) + "]";
  std::string_view timing = faults[necessary].to.value_or(kraft::kNever) < outage.at ? "ended" : "active";
  if (faults[necessary].at > outage.at) timing = "later";
  return fmt::format("miss {} {} {} {} | seed {} | {} {} | needs [{}] | has{} | {}", line(base.mode), line(outage.kind),
                     recorded.empty() ? "unknown" : "other", timing, base.seed, kraft::line(outage.at), outage.text,
                     describe(necessary), recorded, base.document.dump());
}

struct Attribution {
  std::int64_t outages = 0;
  std::int64_t attributed = 0;
};

/// The only fault that is necessary for an outage should be among its recorded causes.
void count_attributions(Baseline& base, Attribution& counts) {
  const Measures& measures = base.result.measures;
  const auto is_checked = [&](const Entry& entry) {
    return is_outage(entry) && !follows_migration_step(entry, measures);
  };
  if (std::ranges::none_of(measures.events, is_checked)) return;
  std::vector<Measures> without;
  for (std::ptrdiff_t i = 0; i < std::ssize(base.scenario.faults); ++i) {
    scenario::Scenario fewer = base.scenario;
    fewer.faults.erase(fewer.faults.begin() + i);
    without.push_back(base.run(fewer).measures);
  }
  for (const Entry& entry : measures.events) {
    const auto lacks_it = [&](const Measures& rerun) { return !recurs(entry, rerun); };
    const auto has_it = [&](const Measures& rerun) { return is_unchanged(entry, rerun); };
    if (!is_checked(entry) || std::ranges::count_if(without, lacks_it) != 1) continue;
    if (std::ranges::count_if(without, has_it) + 1 < std::ssize(without)) continue;
    const auto necessary = static_cast<std::size_t>(std::ranges::find_if(without, lacks_it) - without.begin());
    ++counts.outages;
    if (std::ranges::count(entry.faults, necessary) > 0) {
      ++counts.attributed;
    } else {
      MESSAGE(describe_miss(base, entry, necessary));
    }
  }
}

}  // namespace

TEST_CASE("recorded causes include necessary faults and exclude harmless ones, and elections are consistent") {
  for (const Coordination mode : kAllModes) {
    Attribution counts;
    for (std::uint64_t seed = first_seed(); seed < first_seed() + seeds(10); ++seed) {
      Baseline base(mode, seed);
      count_attributions(base, counts);
      INFO("seed ", seed, " of ", base.document.dump());
      check_harmless_fault(base);
      check_elections(base.result.measures);
    }
    MESSAGE(line(mode), ": ", counts.attributed, " of ", counts.outages, " outages");
    CHECK(counts.outages > 0);
    CHECK(100 * counts.attributed >= 99 * counts.outages);
  }
}

}  // namespace kraftsim::properties::causes
