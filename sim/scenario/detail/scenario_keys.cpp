// The descriptions are written for the authors of scenarios: editors and the manual show them.
#include "sim/scenario/detail/scenario_keys.hpp"

#include "sim/model/spec/versions.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/scenario/detail/cluster_keys.hpp"

#include <algorithm>
#include <charconv>

namespace kraftsim::scenario {
namespace {

/// In the order of the enumerators.
std::vector<std::string_view> coordinations() { return {"kraft", "zookeeper", "migration"}; }

/// Those that a duration or a count can bound.
std::vector<std::string_view> metric_names() {
  std::vector<std::string_view> names;
  for (const measure::Metric& metric : measure::metrics()) {
    const bool bounded = metric.unit != measure::Unit::kPartitionNanoseconds;
    if (bounded) names.push_back(metric.name);
  }
  return names;
}

std::vector<std::string_view> markers() {
  std::vector<std::string_view> names;
  names.reserve(check::marker_names().size());
  for (const check::MarkerName& marker : check::marker_names()) names.push_back(marker.name);
  return names;
}

/// A list whose entries the builder reads, because their errors need positions.
Field list_of(std::string_view name, std::string_view type) {
  return {.name = name, .kind = Kind::kObject, .shape = Shape::kList, .of = type};
}

/// The builder reports a text that is not a number.
void seed_key(Keys& keys, std::uint64_t& seed, std::string_view what) {
  std::string text = std::to_string(seed);
  keys.text({.name = "seed", .required = true}, text, what);
  std::from_chars(text.data(), text.data() + text.size(), seed);
}

void pauses_key(Keys& keys, Environment& environment) {
  keys.object({.name = "pauses"}, pauses_keys, environment.pauses,
              "Background GC pauses of every process. `kraftsim calibrate` derives them from a GC log.");
}

}  // namespace

void scenario_keys(Keys& keys, StatedScenario& stated) {
  Scenario& scenario = stated.scenario;
  Environment& environment = stated.environment;
  keys.type("scenario", "A cluster, its workload, the faults to inject and the expected results.");
  keys.unbound({.name = "$schema"}, "Path of the JSON Schema, for editors.");
  keys.unbound({.name = "version", .kind = Kind::kInteger, .required = true, .min = 1, .max = 1},
               "Version of the scenario format.");
  keys.text({.name = "name"}, scenario.name, "Name shown in results. Defaults to the file name.");
  keys.text({.name = "description", .required = true}, scenario.description, "A description of the scenario.");
  keys.duration({.name = "duration", .required = true, .min = 1}, scenario.duration,
                "Length of a run in simulated time, excluding the warm-up.");
  keys.latency({.name = "warm_up", .fallback = "5s"}, scenario.warm_up,
               "Time between the cluster becoming ready and time 0 of the run. A random `timer_phase` extends it by a "
               "few seconds.");
  keys.choice(
      {.name = "timer_phase"}, stated.timer_phase, {{"random", TimerPhase::kRandom}, {"fixed", TimerPhase::kFixed}},
      "With `random`, the seed determines the phase of every periodic timer at time 0. With `fixed`, the timers count "
      "from the start of the cluster, so a fault meets the same phase in every run. Defaults to `fixed` if `warm_up` "
      "is a single duration or the file has a `replay` section, and otherwise to `random`.");
  keys.boolean(
      {.name = "skip_settled", .fallback = "false"}, scenario.skip_settled,
      "Skips the time in which the cluster has settled, which makes long runs much faster. The results have the same "
      "distribution, but a seed gives another run. `assess`, `forecast` and `explore` turn it on unless it is "
      "stated.");
  keys.duration({.name = "skip_after", .fallback = "6s", .min = 1}, scenario.skip_after,
                "With `skip_settled`, everything before this time is simulated.");
  keys.unbound(list_of("failure_rates", "failure_rate"),
               "How often each kind of failure occurs. Only `kraftsim forecast` reads this.");
  keys.boolean({.name = "cold_start", .fallback = "false"}, scenario.cold_start,
               "Makes time 0 the start of the processes, so that faults can affect the first election. The run then "
               "has no warm-up. Requires KRaft mode and a cluster without initial topics.");
  keys.duration({.name = "jmx", .fallback = "0s"}, scenario.jmx,
                "Sampling interval of each node's Kafka metrics, for the `jmx` table. 0 disables sampling, unless "
                "`no_alert` is used, which samples every second.");
  keys.boolean({.name = "availability", .fallback = "false"}, stated.availability,
               "Names the affected topics in the availability results, which costs time and memory in large clusters. "
               "The availability of every partition is always computed.");
  keys.boolean({.name = "stop_at_first_failover", .fallback = "false"}, scenario.stop_at_first_failover,
               "Ends the run when the failover caused by its last fault completes.");
  keys.unbound({.name = "coordination",
                .kind = Kind::kChoice,
                .shape = Shape::kOneOrList,
                .choices = coordinations(),
                .fallback = "kraft"},
               "The metadata mode. With a list, each seed runs in every mode. migration: the cluster starts in "
               "ZooKeeper mode and is migrated to KRaft (KIP-866).");
  keys.object({.name = "migration"}, migration_keys, stated.migration,
              "Timing and steps of the migration (migration only).");
  keys.unbound(
      {.name = "kafka", .kind = Kind::kChoice, .choices = cluster::kafka_versions(), .accepts_patch_releases = true},
      "The Kafka release to simulate. Defaults to the newest supported. An older release, such as \"3.6\", reverts "
      "later changes in behaviour (`kraftsim list versions`). \"3.9\" means 3.9.0; a patch release, such as \"3.9.2\", "
      "includes its backports. Explicit settings take precedence. On the Kafka engine, \"4.4.0-local\" means the build "
      "of that release in --kafka-home.");
  keys.enumeration(
      {.name = "engine", .choices = {cluster::kEngineNames.begin(), cluster::kEngineNames.end()}, .fallback = "native"},
      stated.engine,
      "The KRaft implementation that the controllers run (kraft only). native: kraftsim's own; kafka: Apache Kafka's "
      "Raft client and QuorumController, of the release in `kafka`; kafka-raft: Kafka's Raft client under kraftsim's "
      "controller. With these, brokers are native unless `nodes` specifies an engine. kafka-full: kafka on every node, "
      "and brokers replicate with Kafka's code (from 4.1).");
  keys.unbound(
      {.name = "profile", .fallback = "lan"},
      "Profile of latencies and service times: profiles/<name>.json next to the scenario, or a built-in profile.");
  keys.unbound({.name = "cluster", .kind = Kind::kObject, .of = "cluster"}, "Nodes and topics.");
  keys.unbound({.name = "deployment", .kind = Kind::kObject, .of = "deployment"},
               "How the real cluster is deployed, and what its import left open. `kraftsim import` writes it.");
  keys.object({.name = "network"}, network_keys, environment, "Overrides the profile's network settings.");
  keys.object({.name = "disk"}, disk_keys, environment.node, "Overrides the profile's disk settings.");
  service_key(keys, {.name = "service"}, environment.node,
              "Overrides the profile's service times (CPU time per operation).");
  pauses_key(keys, environment);
  keys.unbound({.name = "recovery", .kind = Kind::kObject, .of = "recovery"},
               "The sizes, rates and hardware from which start-up, log recovery and catch-up times follow.");
  keys.object({.name = "raft_paper"}, raft_paper_keys, stated.raft_paper,
              "Uses the election algorithm of the Raft papers instead of Kafka's (kraft only).");
  keys.unbound(list_of("workload", "workload"), "Client and administrative load.");
  keys.unbound(list_of("faults", "fault"), "Faults to inject.");
  keys.unbound(list_of("expect", "expectation"),
               "Expectations to check in addition to the invariants, which are always checked.");
  keys.object({.name = "liveness"}, liveness_keys, scenario.liveness,
              "Adds a liveness check after the faults: heals some nodes, makes the remaining faults permanent and "
              "requires the cluster to recover (kraft only).");
  std::vector<std::string> sometimes(scenario.sometimes.size());
  std::ranges::transform(scenario.sometimes, sometimes.begin(), [](check::Marker marker) { return line(marker); });
  keys.texts({.name = "sometimes", .choices = markers()}, sometimes,
             "Coverage markers that a sweep must hit at least once. Otherwise the sweep is inconclusive (kraft only).");
  scenario.sometimes.clear();
  for (const std::string& name : sometimes) {
    if (const auto marker = check::parse_marker(name)) scenario.sometimes.push_back(*marker);
  }
  keys.objects({.name = "reseed"}, reseed_keys, scenario.reseed,
               "Times at which all random streams are reseeded. `Simulation.fork(seed=...)` records them.");
  keys.object({.name = "replay"}, replay_keys, scenario.replay,
              "The run that this file reproduces with `kraftsim replay`.");
}

void profile_keys(Keys& keys, Environment& environment) {
  keys.type("profile", "A named set of latencies and service times, with their sources.");
  keys.unbound({.name = "$schema"}, "Path of the JSON Schema, for editors.");
  keys.unbound({.name = "description", .required = true}, "The hardware that the profile describes.");
  keys.object({.name = "network", .required = true}, network_keys, environment, "Links.");
  keys.object({.name = "disk", .required = true}, disk_keys, environment.node, "Disks.");
  service_key(keys, {.name = "service", .required = true}, environment.node, "Service times (CPU time per operation).");
  keys.unbound({.name = "recovery", .kind = Kind::kObject, .of = "recovery_profile"},
               "Constants of the recovery model.");
  pauses_key(keys, environment);
}

void liveness_keys(Keys& keys, LivenessDemand& liveness) {
  using enum check::CorePolicy;
  keys.type("liveness",
            "A liveness check after the faults. A set of nodes that is sufficient to serve, the core, is healed, and "
            "all other faults become permanent. The core must then elect a leader, commit, converge and serve its "
            "brokers within a time bound.");
  keys.choice({.name = "after", .fallback = "duration"}, liveness.after_last_fault,
              {{"duration", false}, {"last_fault", true}},
              "When to heal the core: at the end of the duration, or when the last fault ends.");
  keys.choice({.name = "core", .fallback = "auto"}, liveness.core,
              {{"auto", kAuto}, {"majority", kMajority}, {"all", kAll}, {"running", kRunning}},
              "The nodes to heal. auto: a random set that is sufficient to serve; majority: a set that is no larger "
              "than necessary; all: every node; running: every node except the controllers that are down, unless the "
              "others need them.");
  keys.duration({.name = "bound", .min = 1}, liveness.bound,
                "Time allowed for recovery. By default it is computed from the timeouts "
                "(sim/observe/check/liveness/liveness.hpp).");
}

void replay_keys(Keys& keys, Replay& replay) {
  keys.type("replay", "A saved run and its outcome.");
  seed_key(keys, replay.seed, "The seed, as a string, because many programs round large JSON numbers.");
  keys.boolean({.name = "shuffle_ties", .fallback = "false"}, replay.shuffle_ties, "Equivalent to --shuffle-ties.");
  keys.text({.name = "invariant"}, replay.invariant, "The invariant that the run violated.");
  keys.text({.name = "property"}, replay.property, "The name of the Python predicate that the run failed.");
  keys.text({.name = "digest"}, replay.digest, "The digest of the run.");
  keys.objects({.name = "builds"}, build_keys, replay.builds,
               "The code that ran on the Kafka engine. `kraftsim replay` reports if it runs other code.");
}

void build_keys(Keys& keys, external::EngineBuild& build) {
  keys.type("build", "One release of Kafka in a saved run.");
  keys.text({.name = "release", .required = true}, build.release, "The release that the engine reported.");
  keys.text({.name = "jars"}, build.jars, "The digest of the jars.");
  keys.boolean({.name = "local", .fallback = "false"}, build.is_local, "Whether the jars were those of --kafka-home.");
  keys.text({.name = "program"}, build.program, "The program in KRAFTSIM_ENGINE_COMMAND, if one replaced the JVM.");
}

void reseed_keys(Keys& keys, Reseeding& reseeding) {
  Duration at = reseeding.at.time_since_epoch();
  keys.type("reseed",
            "A time from which the run draws other random numbers. Values that were drawn earlier, such as a running "
            "election timeout or the time of a fault with `between`, remain.");
  keys.duration({.name = "at", .required = true}, at,
                "The time. At 0 the warm-up is reseeded too, which gives an independent run.");
  reseeding.at = Time(at);
  seed_key(keys, reseeding.seed, "The seed, as a string. It is combined with the run's seed.");
}

void expectation_keys(Keys& keys, Expectation& expected) {
  keys.type("expectation", "A bound on a metric, an alert that must not fire, or a required verdict.");
  keys.text({.name = "metric", .choices = metric_names()}, expected.metric,
            "The metric to bound; see `kraftsim list metrics`.");
  keys.enumeration({.name = "coordination", .choices = coordinations()}, expected.coordination,
                   "The metadata mode that the expectation applies to. Defaults to all modes of the scenario.");
  keys.choice(
      {.name = "over", .fallback = "run"}, expected.over_sweep, {{"run", false}, {"sweep", true}},
      "The samples that a metric's bounds apply to: those of each run, or those of all seeds of a sweep together.");
  keys.unbound({.name = "clients"},
               "The name of the clients entry that a limit on produce_latency, end_to_end_latency, late_writes_ppm, "
               "failed_writes_ppm or consumer_lag applies to. By default every entry must meet it.");
  for (const std::string_view quantile : {"min", "p50", "p90", "p95", "p99", "p99.9", "max"}) {
    keys.unbound({.name = quantile, .kind = Kind::kObject, .of = "bound"}, "Bounds on this quantile.");
  }
  keys.integer({.name = "most", .max = kLargestCount}, expected.most,
               "For a count metric, the maximum for the whole run: {\"metric\": \"records_lost\", \"most\": 0}.");
  if (!keys.is_stated("metric")) expected.most.reset();
  keys.unbound({.name = "no_alert", .kind = Kind::kObject, .of = "alert"}, "An alert rule that must not fire.");
  keys.text({.name = "verdict", .choices = {"live", "healthy"}}, expected.verdict,
            "\"healthy\": nothing is degraded at the end of the run, no fault is in effect, and every action has "
            "succeeded. \"live\": a record is committed, and every running voter that can reach the leader has caught "
            "up. An idle ZooKeeper-mode cluster commits nothing; it is live once its controller could commit a change. "
            "In a migration, a controller must also be active.");
  keys.duration({.name = "within", .fallback = "30s", .min = 1}, expected.within, "Deadline for the verdict.");
  keys.unbound({.name = "after", .kind = Kind::kChoice, .choices = {"last_fault"}, .fallback = "last_fault"},
               "The event from which `within` is measured.");
  keys.one_of({"metric", "no_alert", "verdict"});
}

void bound_keys(Keys& keys, Expectation& expected) {
  keys.type("bound", "An upper limit, a lower limit or both.");
  keys.duration({.name = "below"}, expected.below, "The value must be less than this.");
  keys.duration({.name = "above"}, expected.above, "The value must be greater than this.");
}

}  // namespace kraftsim::scenario
