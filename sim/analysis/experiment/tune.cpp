// Time-outs that belong together are scaled together. How many hours it takes follows from the wanted rate: with them,
// up to three false failovers still leave the bound below it.
#include "sim/analysis/experiment/tune.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <iterator>
#include <map>
#include <numeric>
#include <set>

#include <fmt/format.h>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/scenario/engine_support.hpp"
#include "sim/support/document.hpp"
#include "sim/model/zookeeper/config.hpp"

namespace kraftsim::scenario {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::int64_t, 13> kTimeoutsMs{600,  800,  1000,   1500,   2000,   3000,  4000,
                                                   6000, 8000, 10'000, 15'000, 20'000, 30'000};
constexpr Duration kWatched = 1h;       // of each run, before the controller is killed
constexpr Duration kForRecovery = 90s;  // after that
constexpr std::uint64_t kBatch = 20;    // runs; of few, since a run of an hour remembers much
constexpr std::uint64_t kLeastRuns = 20;
constexpr std::uint64_t kMostChecks = 8;
constexpr std::uint64_t kInfluenceRuns = 50;
constexpr std::uint64_t kLeastProbes = 3;  // of these, before a setting counts as unused
constexpr Duration kBeforeKill = 30s;  // in these
constexpr Duration kLeastRecovery = 10s;
constexpr double kEarlyConfidence = 0.999;  // for ending a series of runs early, which is considered after each batch
constexpr double kMostOfThree = 7.754;  // upper 95 % bound of a Poisson mean of which 3 were seen

/// The time-outs whose expiry replaces a controller, in their usual proportions.
std::vector<Override> settings_for(Coordination coordination, std::int64_t timeout_ms) {
  const auto set = [](const char* pointer, std::int64_t value) { return Override{pointer, fmt::format("{}", value)}; };
  if (coordination == Coordination::kKraft) {
    return {set("/cluster/controllers/config/controller.quorum.fetch.timeout.ms", timeout_ms),
            set("/cluster/controllers/config/controller.quorum.election.timeout.ms", timeout_ms / 2)};
  }
  // A server grants no session of less than two ticks.
  return {set("/cluster/brokers/config/zookeeper.session.timeout.ms", timeout_ms),
          set("/cluster/zookeeper/config/tickTime", std::min<std::int64_t>(3000, timeout_ms / 2))};
}

/// In ZooKeeper mode, any broker can be the controller.
bool pauses_a_controller(const measure::Measures& measures) {
  const bool of_brokers = measures.coordination == Coordination::kZookeeper;
  return std::ranges::any_of(measures.processes, [&](const measure::Stretch& stretch) {
    return !stretch.is_down() && cluster::is_broker(stretch.node) == of_brokers;
  });
}

/// When a run kills the active controller, and how long it continues.
struct Kill {
  Duration at{};
  Duration spread{};  // each run draws a delay of up to this
  Duration recovery = kForRecovery;
};

/// Whether events come in clusters, from their counts in equal intervals: Pearson's statistic, pooled over runs.
class Dispersion {
 public:
  static constexpr Duration kInterval = 10min;
  using Counts = std::array<double, kWatched / kInterval>;

  void add(const Counts& counts) {
    const double mean = std::accumulate(counts.begin(), counts.end(), 0.0) / static_cast<double>(counts.size());
    if (mean == 0) return;
    for (const double count : counts) statistic_ += (count - mean) * (count - mean) / mean;
    degrees_ += static_cast<double>(counts.size() - 1);
  }

  /// There is evidence, and the variance is at most 1.5 times that of a Poisson process.
  [[nodiscard]] bool is_like_poisson() const { return degrees_ >= 10 && statistic_ <= 1.5 * degrees_; }

 private:
  double statistic_ = 0;
  double degrees_ = 0;
};

/// A run with the chosen settings, with which the same seed under a changed setting is compared.
class Probe {
 public:
  explicit Probe(const RunResult& run) : digest_(run.digest), failovers_(run.measures.failovers) {}

  [[nodiscard]] bool has_same_events(const RunResult& run) const { return run.digest == digest_; }
  /// Other traffic moves the phases of a failover by microseconds.
  [[nodiscard]] bool has_same_failovers(const RunResult& run) const {
    return std::ranges::equal(failovers_, run.measures.failovers, [](const auto& ours, const auto& theirs) {
      const auto active = [](const measure::Failover& failover) {
        return failover.fault_at + failover.at(cluster::Phase::kActive).value_or(kWatched);
      };
      return ours.elections == theirs.elections && std::chrono::abs(active(ours) - active(theirs)) <= 1ms;
    });
  }

 private:
  std::uint64_t digest_;
  std::vector<measure::Failover> failovers_;
};

/// The times from the kill of the active controller, one of each for a run.
struct KillTimings {
  std::vector<measure::Sample> detection;
  std::vector<measure::Sample> failover;
};

class Tuner {
 public:
  Tuner(const std::string& text, const std::string& path, const ReadOptions& options, const TuneOptions& how)
      : text_(text), path_(path), options_(options), how_(how) {
    const Scenario scenario = read_text(text, path, options);
    coordination_ = scenario.coordination.front();
    faults_ = scenario.faults.size();
    has_pauses_ = !scenario.spec(coordination_).pauses.empty();
    has_slow_pattern_ = has_pauses_;
    for (const cluster::Fault& fault : scenario.faults) {
      has_slow_pattern_ = has_slow_pattern_ || fault.every.quantile(1'000'000) > Dispersion::kInterval;
      faults_begin_ = std::max({faults_begin_, fault.at.time_since_epoch(), fault.latest.time_since_epoch()});
    }
    options_.overrides.push_back({"/expect", "[]"});
    if (!scenario.doubts.empty()) not_modelled_ = scenario.doubts.front() + ".";
    hours_ = static_cast<std::uint64_t>(std::ceil(kMostOfThree / how.wanted_per_hour));
  }

  Tuned run() {
    Tuned tuned;
    if (faults_ == 0 && !has_pauses_) {
      tuned.lacks_evidence = true;
      return tuned;
    }
    std::uint64_t seed = 1;
    std::size_t chosen = kTimeoutsMs.size();
    for (std::size_t i = 0; i < kTimeoutsMs.size() && going() && !not_modelled_; ++i) {
      tuned.curve.push_back(trade(i, 1, /*all=*/false));
      seed = std::max(seed, 1 + tuned.curve.back().runs);
      if (chosen < i) break;  // one more, to see what more patience costs
      if (chosen == kTimeoutsMs.size() && tuned.curve.back().keeps(how_.wanted_per_hour)) chosen = i;
    }
    tuned.has_pauses = has_pauses_;
    tuned.lacks_evidence = chosen == 0 && !has_pauses_;
    tuned.not_modelled = not_modelled_;
    if (!tuned.lacks_evidence && !tuned.not_modelled) check(tuned, chosen, seed);
    if (tuned.chosen && going()) influences(tuned);
    tuned.interrupted = !going();
    tuned.engine_error = engine_error_;
    tuned.engine_builds = engine_builds_;
    return tuned;
  }

 private:
  [[nodiscard]] bool going() const { return !engine_error_ && (!how_.keep_going || how_.keep_going()); }

  [[nodiscard]] Scenario scenario_with(std::vector<Override> settings, const Kill& when) const {
    ReadOptions options = options_;
    std::ranges::move(settings, std::back_inserter(options.overrides));
    const std::string from = duration_value(when.at);
    const std::string time = when.spread == Duration{} ? fmt::format(R"("at":"{}")", from)
                                                       : fmt::format(R"("between":["{}","{}"])", from,
                                                                     duration_value(when.at + when.spread));
    const std::string kill = fmt::format(R"({{{},"crash":{{"node":"active_controller"}}}})", time);
    const std::string end = duration_value(when.at + when.spread + when.recovery);
    options.overrides.push_back({"/duration", end});
    for (std::size_t i = 0; i < faults_; ++i) options.overrides.push_back({fmt::format("/faults/{}/until", i), end});
    options.overrides.push_back(faults_ == 0 ? Override{"/faults", "[" + kill + "]"}
                                             : Override{fmt::format("/faults/{}", faults_), kill});
    return read_text(text_, path_, options);
  }

  /// Calls `look` with each run, in the order of seeds.
  template <class Look> void sweep_some(const Scenario& scenario, SeedRange seeds, Look look) {
    if (engine_error_) return;
    SweepOptions options;
    options.keep_going = how_.keep_going;
    const SweepResult result = sweep(scenario, seeds, how_.jobs, options);
    for (const RunResult& run : result.runs) look(run);
    if (!result.runs.empty()) engine_builds_ = result.runs.front().engine_builds;
    engine_error_ = result.engine_error;
  }

  /// Adds the false failovers of a run, and the timing of the failover after the kill.
  void add_run(const RunResult& run, const Kill& kill, Trade& trade, KillTimings& timings) {
    if (!run.began) {
      ++trade.not_ready;
      return;
    }
    if (!not_modelled_) not_modelled_ = hidden_by(run.measures, measure::Subject::kController);
    has_pauses_ = has_pauses_ || pauses_a_controller(run.measures);
    Time killed_at(kill.at);
    for (const measure::Struck& fault : run.measures.faults) {
      if (fault.planned == faults_) killed_at = fault.at;
    }
    std::uint64_t false_failovers = 0;
    Dispersion::Counts counts{};
    for (std::size_t i = 0; i < run.measures.failovers.size(); ++i) {
      const auto after_kill = [&](cluster::Phase phase) {
        auto sample = measure::phase_metric(phase).sample(run.measures, i);
        if (sample) sample->value += (run.measures.failovers[i].fault_at - killed_at).count();
        return sample;
      };
      // A controller that is killed during a pause was lost when the pause began. So only the time of the next
      // controller tells whether a failover came before the kill.
      const auto active = after_kill(cluster::Phase::kActive);
      if (active && active->value < 0) {
        ++false_failovers;
        const auto interval = run.measures.failovers[i].fault_at.time_since_epoch() / Dispersion::kInterval;
        ++counts[static_cast<std::size_t>(std::clamp<std::int64_t>(interval, 0, std::ssize(counts) - 1))];
        continue;
      }
      const auto seen = after_kill(coordination_ == Coordination::kKraft ? cluster::Phase::kDetected
                                                                         : cluster::Phase::kSessionExpired);
      if (seen) timings.detection.push_back(*seen);
      if (active) timings.failover.push_back(*active);
      break;
    }
    if (kill.at != kWatched) return;  // too short to represent the rate
    const Duration watched = std::clamp(run.measures.end.time_since_epoch(), Duration::zero(), kWatched);
    trade.hours += std::chrono::duration<double, std::ratio<3600>>(watched).count();
    trade.failovers += false_failovers;
    dispersion_.add(counts);
  }

  /// If false failovers come in clusters, a few quiet hours would understate the rate.
  [[nodiscard]] bool clearly_keeps(const Trade& trade) const {
    return !has_slow_pattern_ && dispersion_.is_like_poisson() &&
           measure::most_events(trade.failovers, kEarlyConfidence) < how_.wanted_per_hour * trade.hours;
  }

  [[nodiscard]] bool clearly_misses(const Trade& trade) const {
    return measure::least_events(trade.failovers, kEarlyConfidence) > how_.wanted_per_hour * trade.hours;
  }

  /// The runs of an hour end at a clear pass, and unless `all` at a clear miss. Short runs supply the other timings.
  [[nodiscard]] Trade trade(std::size_t which, std::uint64_t first, bool all) {
    Trade trade{.timeout = std::chrono::milliseconds(kTimeoutsMs[which]),
                .settings = settings_for(coordination_, kTimeoutsMs[which])};
    KillTimings timings;
    const auto add_runs = [&](std::uint64_t count, const Kill& kill) {
      sweep_some(scenario_with(trade.settings, kill), {first + trade.runs, first + trade.runs + count - 1},
                 [&](const RunResult& run) { add_run(run, kill, trade, timings); });
      trade.runs += count;
    };
    const std::uint64_t most = std::max(hours_, kLeastRuns);
    while (trade.runs < most && going() && !clearly_keeps(trade) && (all || !clearly_misses(trade))) {
      if (how_.tell) how_.tell(fmt::format("{}, {} of up to {} hours", kraft::line(trade.timeout), trade.runs, most));
      const std::uint64_t batch = std::clamp<std::uint64_t>(trade.runs / 4 * 2, 2, kBatch);
      add_runs(std::min(batch, most - trade.runs), {.at = kWatched});
      if (trade.not_ready == trade.runs) break;
    }
    if (trade.runs < kLeastRuns && going()) {
      // So early in a run, a fixed time would find the periodic requests in the same phase for every seed.
      add_runs(kLeastRuns - trade.runs, {.at = faults_begin_ + kBeforeKill, .spread = kBeforeKill});
    }
    trade.most_per_hour = trade.hours > 0 ? measure::most_events(trade.failovers, 0.95) / trade.hours : INFINITY;
    trade.noticed = measure::Censored(timings.detection);
    trade.back = measure::Censored(timings.failover);
    return trade;
  }

  /// With seeds that had no part in the choice. Where they say otherwise the choice moves, and is checked again.
  void check(Tuned& tuned, std::size_t chosen, std::uint64_t seed) {
    for (std::uint64_t i = 0; i < kMostChecks && chosen < kTimeoutsMs.size() && going(); ++i) {
      Trade fresh = trade(chosen, seed, /*all=*/true);
      std::optional<Trade> smaller;
      if (chosen > 0) smaller = trade(chosen - 1, seed, /*all=*/false);
      seed += fresh.runs;
      const bool smaller_does = smaller && smaller->keeps(how_.wanted_per_hour);
      const bool does = fresh.keeps(how_.wanted_per_hour);
      tuned.chosen = fresh.timeout;
      tuned.fresh = std::move(fresh);
      tuned.fresh_smaller = std::move(smaller);
      if (does && !smaller_does) return;
      chosen = does ? chosen - 1 : chosen + 1;
    }
    tuned.chosen.reset();
  }

  // ---- settings one by one ----

  struct Setting {
    std::string pointer;
    std::string name;
    std::int64_t usual;
    std::int64_t least;
    std::int64_t most;
    bool simulator_only;
  };

  [[nodiscard]] bool can_affect_failover(const cluster::ConfigKey& key) const {
    if (coordination_ == Coordination::kKraft) return key.role != cluster::KeyRole::kClient;
    // The ensemble keeps its leader when the controller fails.
    return key.component == keys::Component::kZookeeperBroker ||
           (key.component == keys::Component::kZookeeperServer && key.declared->purpose != keys::Purpose::kElection);
  }

  /// Those that are times, as they are in the chosen cluster.
  [[nodiscard]] std::vector<Setting> times(const Scenario& scenario) const {
    const cluster::ClusterSpec& spec = scenario.spec(coordination_);
    const bool kraft = coordination_ == Coordination::kKraft;
    std::vector<Setting> settings;
    for (const cluster::KnownKey& known : cluster::known_keys()) {
      const cluster::ConfigKey& key = known.key;
      if (known.coordination != coordination_ || !can_affect_failover(key)) continue;
      const bool broker = key.role == cluster::KeyRole::kBroker;
      const std::vector<cluster::NodeSpec>& nodes = broker ? spec.brokers : spec.coordinators;
      if (key.declared->type != keys::Type::kMilliseconds || nodes.empty()) continue;
      const std::int64_t usual = key.declared->number(nodes.front().config);
      if (usual <= 1 || usual > 60'000) continue;  // nothing that matters within a minute
      const auto is_fixed_in_kafka = [&](const cluster::NodeSpec& node) {
        return engine_refuses_key(node.engine, node.release, key.name, 2 * usual).has_value();
      };
      if (std::ranges::any_of(nodes, is_fixed_in_kafka)) continue;
      const char* place = broker ? "brokers" : kraft ? "controllers" : "zookeeper";
      settings.push_back({fmt::format("/cluster/{}/config/{}", place, key.name),
                          fmt::format("{} ({})", key.name,
                                      broker  ? "brokers"
                                      : kraft ? "controllers"
                                              : "servers"),
                          usual, key.min, key.max, key.declared->simulator_only});
    }
    return settings;
  }

  struct Values {
    std::map<std::uint64_t, measure::RunValue> of_metric;  // by seed
    std::vector<Time> false_failovers;                     // when they began
    Duration longest_recovery{};                           // from the kill to the last phase of its failover
    std::map<std::uint64_t, Probe> probes;                 // of the first seed with each course of the failovers

    [[nodiscard]] bool has_lower_bounds() const {
      return std::ranges::any_of(of_metric, [](const auto& entry) { return entry.second.open; });
    }
    [[nodiscard]] std::uint64_t false_failovers_before(Time end) const {
      return static_cast<std::uint64_t>(std::ranges::count_if(false_failovers, [&](Time at) { return at < end; }));
    }
  };
  [[nodiscard]] Values values(const std::vector<Override>& settings, Duration recovery) {
    Values values;
    const Scenario scenario = scenario_with(settings, {.at = kBeforeKill, .recovery = recovery});
    std::set<std::vector<std::pair<std::int64_t, std::size_t>>> courses;
    sweep_some(scenario, {1, kInfluenceRuns}, [&](const RunResult& run) {
      std::vector<std::pair<std::int64_t, std::size_t>> course;
      for (const measure::Failover& each : run.measures.failovers)
        course.emplace_back(each.elections, each.rounds.size());
      if (courses.insert(course).second || run.seed <= kLeastProbes) values.probes.emplace(run.seed, run);
      const auto& failovers = run.measures.failovers;
      const auto of_kill = std::ranges::find_if(failovers, [](const measure::Failover& failover) {
        const auto& active = failover.at(cluster::Phase::kActive);
        return !active || failover.fault_at + *active >= Time(kBeforeKill);
      });
      for (auto failover = failovers.begin(); failover != failovers.end(); ++failover) {
        if (failover != of_kill) values.false_failovers.push_back(failover->fault_at);
      }
      if (of_kill != failovers.end()) {
        const Time ended = of_kill->fault_at + std::ranges::max(of_kill->phases).value_or(Duration{});
        values.longest_recovery = std::max(values.longest_recovery, ended - Time(kBeforeKill));
      }
      std::vector<measure::Sample> samples;
      if (how_.metric->per != "failover") {
        samples = how_.metric->observed(run.measures);
      } else if (of_kill != failovers.end()) {
        const auto value = how_.metric->sample(run.measures, static_cast<std::size_t>(of_kill - failovers.begin()));
        if (value) samples.push_back(*value);
      }
      if (const auto value = measure::run_value(samples)) values.of_metric[run.seed] = *value;
    });
    return values;
  }

  /// The settings change none of the courses that the failovers of the baseline take, including split votes.
  [[nodiscard]] bool has_no_effect(const std::vector<Override>& settings, Duration recovery, const Values& baseline) {
    const Scenario scenario = scenario_with(settings, {.at = kBeforeKill, .recovery = recovery});
    const bool is_failover_time = how_.metric->value == measure::phase_metric(cluster::Phase::kActive).value;
    return std::ranges::all_of(baseline.probes, [&](const auto& probe) {
      bool is_same = false;
      sweep_some(scenario, {probe.first, probe.first},
                 [&](const RunResult& run) {
        is_same = is_failover_time ? probe.second.has_same_failovers(run) : probe.second.has_same_events(run);
      });
      return is_same;
    });
  }

  /// How long the runs with a changed setting continue after the kill. A metric of that failover is final when it ends.
  [[nodiscard]] Duration recovery_for(const Values& usual) const {
    if (how_.metric->per != "failover" || usual.has_lower_bounds() || faults_begin_ > kBeforeKill) return kForRecovery;
    const Duration doubled = std::chrono::ceil<std::chrono::seconds>(2 * usual.longest_recovery);
    return std::clamp(doubled, kLeastRecovery, kForRecovery);
  }

  void influences(Tuned& tuned) {
    const std::vector<Override> chosen = tuned.fresh->settings;
    if (report::is_of_other_mode(*how_.metric, coordination_)) {
      tuned.metric_missing = report::Missing::kOtherMode;
      return;
    }
    const Values usual = values(chosen, kForRecovery);
    if (usual.of_metric.empty() && going()) {
      tuned.metric_missing = report::Missing::kNoSamples;
      return;
    }
    tuned.influence_runs = kInfluenceRuns;
    const Duration recovery = recovery_for(usual);
    tuned.influence_length = kBeforeKill + recovery;
    const Values baseline = recovery < kForRecovery ? values(chosen, recovery) : usual;
    std::vector<measure::Pairs> family;
    for (const Setting& setting : times(scenario_with(chosen, {.at = kBeforeKill}))) {
      for (const std::int64_t tried :
           {std::max(setting.least, setting.usual / 2), std::min(setting.most, 2 * setting.usual)}) {
        if (tried == setting.usual) continue;
        if (!going()) return;
        if (how_.tell) how_.tell(fmt::format("{} {}", setting.name, tried));
        std::vector<Override> settings = chosen;
        settings.push_back({setting.pointer, fmt::format("{}", tried)});
        measure::Pairs pairs{.baseline = {}, .design = {}, .more_is_better = how_.metric->more_is_better};
        Values now = has_no_effect(settings, recovery, baseline) ? usual : values(settings, recovery);
        const bool is_cut_short = now.has_lower_bounds() || now.of_metric.size() < usual.of_metric.size();
        if (is_cut_short && recovery < kForRecovery) now = values(settings, kForRecovery);
        for (const auto& [seed, value] : now.of_metric) {
          const auto before = usual.of_metric.find(seed);
          if (before == usual.of_metric.end()) continue;
          pairs.add(before->second, value);
        }
        family.push_back(std::move(pairs));
        tuned.influences.push_back({.setting = setting.name,
                                    .simulator_only = setting.simulator_only,
                                    .usual = setting.usual,
                                    .tried = tried,
                                    .false_usual = usual.false_failovers_before(Time(tuned.influence_length)),
                                    .false_tried = now.false_failovers_before(Time(tuned.influence_length)),
                                    .judged = {}});
      }
    }
    const measure::Judgement judgement = measure::judge(family, {}, kInfluenceRuns, 0.1, /*last=*/true);
    for (std::size_t i = 0; i < family.size(); ++i) tuned.influences[i].judged = judgement.each[i];
    std::ranges::stable_sort(tuned.influences, std::greater(), [](const Influence& influence) {
      const auto& difference = influence.judged.difference;
      const bool shown =
          influence.judged.finding == measure::Finding::kBetter || influence.judged.finding == measure::Finding::kWorse;
      return shown && difference ? std::abs(difference->mean) : 0;
    });
  }

  const std::string& text_;
  const std::string& path_;
  ReadOptions options_;
  const TuneOptions& how_;
  Coordination coordination_{};
  std::size_t faults_ = 0;
  Duration faults_begin_{};  // the last of them
  bool has_pauses_ = false;  // of a controller, in the profile or in a run so far
  bool has_slow_pattern_ = false;  // a recording or a rare fault, which a few hours may not have reached
  Dispersion dispersion_;          // of the false failovers, with all timeouts so far
  std::optional<std::string> not_modelled_;
  std::uint64_t hours_ = 0;  // that are simulated
  std::optional<external::EngineError> engine_error_;
  std::vector<external::EngineBuild> engine_builds_;
};

}  // namespace

std::optional<double> false_failovers_per_hour(const std::string& text) {
  char* end = nullptr;
  const double count = std::strtod(text.c_str(), &end);
  const std::string_view per(end);
  const double hours = per == "/hour" ? 1 : per == "/day" ? 24 : per == "/week" ? 168 : 0;
  const double rate = hours > 0 ? count / hours : 0;
  return rate >= 1.0 / 168 && rate <= 60 ? std::optional(rate) : std::nullopt;
}

std::string why_not_tunable(const Scenario& scenario) {
  if (scenario.coordination.front() == Coordination::kMigration) {
    return "a migrating cluster uses both ZooKeeper and KRaft timeouts; tune the new quorum with --coordination kraft";
  }
  for (const cluster::Fault& fault : scenario.faults) {
    if (traits(fault.action).ends_processes()) {
      return fmt::format("'{}' terminates a process, so a failover after it is not a false failover; remove this fault",
                         line(fault.action));
    }
    if (fault.every == engine::Quantiles() || fault.times != 0 || fault.until < Time(scenario.duration)) {
      return fmt::format(
          "'{}' does not last until the end of the run, so no rate can be measured; add \"every\" and set \"until\" to "
          "the scenario's duration",
          line(fault.action));
    }
  }
  return {};
}

Tuned tune(const std::string& text, const std::string& path, const ReadOptions& options, const TuneOptions& how) {
  return Tuner(text, path, options, how).run();
}

}  // namespace kraftsim::scenario
