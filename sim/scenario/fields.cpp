// The table itself, an object per function. Descriptions are sentences for people who write scenarios: they end up in
// the schema, where editors show them, and in scenarios/README.md.
#include "sim/scenario/fields.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/check/marker.hpp"
#include "sim/cluster/versions.hpp"
#include "sim/measure/catalogue/metrics.hpp"
#include "sim/scenario/client_reader.hpp"
#include "sim/scenario/cluster_keys.hpp"
#include "sim/scenario/condition_builder.hpp"
#include "sim/scenario/deployment/deployment_facts.hpp"
#include "sim/scenario/environment_keys.hpp"
#include "sim/scenario/fault_fields.hpp"
#include "sim/scenario/action_reader.hpp"
#include "sim/scenario/recovery_reader.hpp"
#include "sim/scenario/supervision_reader.hpp"

namespace kraftsim::scenario {
namespace {

std::vector<std::string_view> coordinations() { return {"kraft", "zookeeper", "migration"}; }

std::vector<std::string_view> engines() { return {cluster::kEngineNames.begin(), cluster::kEngineNames.end()}; }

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
  for (const check::MarkerName& marker : check::marker_names()) names.push_back(marker.name);
  return names;
}

Field pauses() {
  return {.name = "pauses", .kind = Kind::kObject, .of = "pauses",
          .what = "Background GC pauses of every process. `kraftsim calibrate` derives them from a GC log."};
}

ObjectType scenario() {
  return {
      .name = "scenario",
      .what = "A cluster, its workload, the faults to inject and the expected results.",
      .fields = {
          {.name = "$schema", .what = "Path of the JSON Schema, for editors."},
          {.name = "version", .kind = Kind::kInteger, .required = true, .min = 1, .max = 1,
           .what = "Version of the scenario format."},
          {.name = "name", .what = "Name shown in results. Defaults to the file name."},
          {.name = "description", .required = true, .what = "A description of the scenario."},
          {.name = "duration", .kind = Kind::kDuration, .required = true, .min = 1,
           .what = "Length of a run in simulated time, excluding the warm-up."},
          {.name = "warm_up", .kind = Kind::kLatency, .fallback = "5s",
           .what = "Time between the cluster becoming ready and time 0 of the run. A random `timer_phase` extends it "
                   "by a few seconds."},
          {.name = "timer_phase", .kind = Kind::kChoice, .choices = {"random", "fixed"},
           .what = "With `random`, the seed determines the phase of every periodic timer at time 0. With `fixed`, the "
                   "timers count from the start of the cluster, so a fault meets the same phase in every run. Defaults "
                   "to `fixed` if `warm_up` is a single duration or the file has a `replay` section, and otherwise to "
                   "`random`."},
          {.name = "skip_settled", .kind = Kind::kBoolean, .fallback = "false",
           .what = "Skips the time in which the cluster has settled, which makes long runs much faster. The results "
                   "have the same distribution, but a seed gives another run. `assess` and `forecast` turn it on "
                   "unless it is stated."},
          {.name = "failure_rates", .kind = Kind::kObject, .shape = Shape::kList, .of = "failure_rate",
           .what = "How often each kind of failure occurs. Only `kraftsim forecast` reads this."},
          {.name = "cold_start", .kind = Kind::kBoolean, .fallback = "false",
           .what = "Makes time 0 the start of the processes, so that faults can affect the first election. The run "
                   "then has no warm-up. Requires KRaft mode and a cluster without initial topics."},
          {.name = "jmx", .kind = Kind::kDuration, .fallback = "0s",
           .what = "Sampling interval of each node's Kafka metrics, for the `jmx` table. 0 disables sampling, unless "
                   "`no_alert` is used, which samples every second."},
          {.name = "availability", .kind = Kind::kBoolean, .fallback = "false",
           .what = "Names the affected topics in the availability results, which costs time and memory in large "
                   "clusters. The availability of every partition is always computed."},
          {.name = "stop_at_first_failover", .kind = Kind::kBoolean, .fallback = "false",
           .what = "Ends the run when the failover caused by its last fault completes."},
          {.name = "coordination", .kind = Kind::kChoice, .shape = Shape::kOneOrList, .choices = coordinations(),
           .fallback = "kraft",
           .what = "The metadata mode. With a list, each seed runs in every mode. migration: the cluster starts in "
                   "ZooKeeper mode and is migrated to KRaft (KIP-866)."},
          {.name = "migration", .kind = Kind::kObject, .of = "migration",
           .what = "Timing and steps of the migration (migration only)."},
          {.name = "kafka", .kind = Kind::kChoice, .choices = cluster::kafka_versions(), .accepts_patch_releases = true,
           .what = "The Kafka release to simulate. Defaults to the newest supported. An older release, such as "
                   "\"3.6\", reverts later changes in behaviour (`kraftsim list versions`). \"3.9\" means 3.9.0; a "
                   "patch release, such as \"3.9.2\", includes its backports. Explicit settings take precedence. "
                   "On the Kafka engine, \"4.4.0-local\" means the build of that release in --kafka-home."},
          {.name = "engine", .kind = Kind::kChoice, .choices = engines(), .fallback = "native",
           .what = "The KRaft implementation that the controllers run (kraft only). native: kraftsim's own; kafka: "
                   "Apache Kafka's Raft client and QuorumController, of the release in `kafka`; kafka-raft: Kafka's "
                   "Raft client under kraftsim's controller. With these, brokers are native unless `nodes` specifies "
                   "an engine. kafka-full: kafka on every node, and brokers replicate with Kafka's code (from 4.1)."},
          {.name = "profile", .fallback = "lan",
           .what = "Profile of latencies and service times: profiles/<name>.json next to the scenario, or a built-in "
                   "profile."},
          {.name = "cluster", .kind = Kind::kObject, .of = "cluster", .what = "Nodes and topics."},
          {.name = "deployment", .kind = Kind::kObject, .of = "deployment",
           .what = "How the real cluster is deployed, and what its import left open. `kraftsim import` writes it."},
          {.name = "network", .kind = Kind::kObject, .of = "network",
           .what = "Overrides the profile's network settings."},
          {.name = "disk", .kind = Kind::kObject, .of = "disk", .what = "Overrides the profile's disk settings."},
          {.name = "service", .kind = Kind::kService, .what = "Overrides the profile's service times (CPU time per "
                                                              "operation)."},
          pauses(),
          {.name = "recovery", .kind = Kind::kObject, .of = "recovery",
           .what = "Turns the recovery model on and overrides its constants. {} assumes typical sizes and rates. "
                   "Without the model, topics are empty and processes start instantly."},
          {.name = "raft_paper", .kind = Kind::kObject, .of = "raft_paper",
           .what = "Uses the election algorithm of the Raft papers instead of Kafka's (kraft only)."},
          {.name = "workload", .kind = Kind::kObject, .shape = Shape::kList, .of = "workload",
           .what = "Client and administrative load."},
          {.name = "faults", .kind = Kind::kObject, .shape = Shape::kList, .of = "fault", .what = "Faults to inject."},
          {.name = "expect", .kind = Kind::kObject, .shape = Shape::kList, .of = "expectation",
           .what = "Expectations to check in addition to the invariants, which are always checked."},
          {.name = "liveness", .kind = Kind::kObject, .of = "liveness",
           .what = "Adds a liveness check after the faults: heals some nodes, makes the remaining faults permanent and "
                   "requires the cluster to recover (kraft only)."},
          {.name = "sometimes", .kind = Kind::kChoice, .shape = Shape::kList, .choices = markers(),
           .what = "Coverage markers that a sweep must hit at least once. Otherwise the sweep is inconclusive (kraft "
                   "only)."},
          {.name = "reseed", .kind = Kind::kObject, .shape = Shape::kList, .of = "reseed",
           .what = "Times at which all random streams are reseeded. `Simulation.fork(seed=...)` records them."},
          {.name = "replay", .kind = Kind::kObject, .of = "replay",
           .what = "The run that this file reproduces with `kraftsim replay`."},
      }};
}

ObjectType reseed() {
  return {.name = "reseed",
          .what = "A time from which the run draws other random numbers. Values that were drawn earlier, such as a "
                  "running election timeout or the time of a fault with `between`, remain.",
          .fields = {
              {.name = "at", .kind = Kind::kDuration, .required = true,
               .what = "The time. At 0 the warm-up is reseeded too, which gives an independent run."},
              {.name = "seed", .required = true, .what = "The seed, as a string. It is combined with the run's seed."},
          }};
}

ObjectType replay() {
  return {
      .name = "replay",
      .what = "A saved run and its outcome.",
      .fields = {
          {.name = "seed", .required = true,
           .what = "The seed, as a string, because many programs round large JSON numbers."},
          {.name = "shuffle_ties", .kind = Kind::kBoolean, .fallback = "false",
           .what = "Equivalent to --shuffle-ties."},
          {.name = "invariant", .what = "The invariant that the run violated."},
          {.name = "property", .what = "The name of the Python predicate that the run failed."},
          {.name = "digest", .what = "The digest of the run."},
          {.name = "builds", .kind = Kind::kObject, .shape = Shape::kList, .of = "build",
           .what = "The code that ran on the Kafka engine. `kraftsim replay` reports if it runs other code."},
      }};
}

ObjectType engine_build() {
  return {.name = "build",
          .what = "One release of Kafka in a saved run.",
          .fields = {
              {.name = "release", .required = true, .what = "The release that the engine reported."},
              {.name = "jars", .what = "The digest of the jars."},
              {.name = "local", .kind = Kind::kBoolean, .fallback = "false",
               .what = "Whether the jars were those of --kafka-home."},
              {.name = "program", .what = "The program in KRAFTSIM_ENGINE_COMMAND, if one replaced the JVM."},
          }};
}

ObjectType profile() {
  return {
      .name = "profile",
      .what = "A named set of latencies and service times, with their sources.",
      .fields = {
          {.name = "$schema", .what = "Path of the JSON Schema, for editors."},
          {.name = "description", .required = true, .what = "The hardware that the profile describes."},
          {.name = "network", .kind = Kind::kObject, .of = "network", .required = true, .what = "Links."},
          {.name = "disk", .kind = Kind::kObject, .of = "disk", .required = true, .what = "Disks."},
          {.name = "service", .kind = Kind::kService, .required = true,
           .what = "Service times (CPU time per operation)."},
          {.name = "recovery", .kind = Kind::kObject, .of = "recovery_profile",
           .what = "Constants of the recovery model."},
          pauses(),
      }};
}

ObjectType workload() {
  ObjectType type{
      .name = "workload",
      .what = "One component of the workload.",
      .fields = {
          {.name = "clients", .kind = Kind::kObject, .of = "clients",
           .what = "Producers, consumers and ZooKeeper clients."},
          {.name = "create_topics", .kind = Kind::kObject, .of = "create_topics",
           .what = "Creates topics at a constant rate."},
          {.name = "administration", .kind = Kind::kObject, .of = "administration",
           .what = "Changes configurations, ACLs and other metadata at a constant rate."},
      },
      .one_of = {{}}};
  for (Field& field : request_fields()) type.fields.push_back(std::move(field));
  for (const Field& field : type.fields) type.one_of.front().push_back(field.name);
  return type;
}

std::vector<ObjectType> workload_objects() { return {workload(), describe(administration_keys)}; }

std::vector<ObjectType> load_objects() { return {clients_object(), describe(create_topics_keys)}; }

std::vector<ObjectType> expectation_objects() {
  ObjectType expectation{
      .name = "expectation",
      .what = "A bound on a metric, an alert that must not fire, or a required verdict.",
      .fields = {
          {.name = "metric",
           .kind = Kind::kChoice,
           .choices = metric_names(),
           .what = "The metric to bound; see `kraftsim list metrics`."},
          {.name = "coordination", .kind = Kind::kChoice, .choices = coordinations(),
           .what = "The metadata mode that the expectation applies to. Defaults to all modes of the scenario."},
          {.name = "over", .kind = Kind::kChoice, .choices = {"run", "sweep"}, .fallback = "run",
           .what = "The samples that a metric's bounds apply to: those of each run, or those of all seeds of a sweep "
                   "together."},
          {.name = "clients",
           .what = "The name of the clients entry that a limit on produce_latency, end_to_end_latency, "
                   "failed_writes_ppm or consumer_lag applies to. By default every entry must meet it."},
      },
      .one_of = {{"metric", "no_alert", "verdict"}}};
  for (const std::string_view quantile : {"min", "p50", "p90", "p95", "p99", "p99.9", "max"}) {
    expectation.fields.push_back({.name = quantile, .kind = Kind::kObject, .of = "bound",
                                  .what = "Bounds on this quantile."});
  }
  expectation.fields.push_back({.name = "most", .kind = Kind::kInteger, .max = kLargestCount,
                                .what = "For a count metric, the maximum for the whole run: {\"metric\": "
                                        "\"records_lost\", \"most\": 0}."});
  expectation.fields.push_back({.name = "no_alert", .kind = Kind::kObject, .of = "alert",
                                .what = "An alert rule that must not fire."});
  expectation.fields.push_back({.name = "verdict", .kind = Kind::kChoice, .choices = {"live", "healthy"},
                                .what = "\"healthy\": nothing is degraded at the end of the run, no fault is in "
                                        "effect, and every action has succeeded. "
                                        "\"live\": a record is committed, and every running voter that can reach the "
                                        "leader has caught up. An idle ZooKeeper-mode cluster commits nothing; it is "
                                        "live once its controller could commit a change. In a migration, a controller "
                                        "must also be active."});
  expectation.fields.push_back({.name = "within", .kind = Kind::kDuration, .fallback = "30s", .min = 1,
                                .what = "Deadline for the verdict."});
  expectation.fields.push_back({.name = "after", .kind = Kind::kChoice, .choices = {"last_fault"},
                                .fallback = "last_fault", .what = "The event from which `within` is measured."});
  return {
      expectation,
      {.name = "bound",
       .what = "An upper limit, a lower limit or both.",
       .fields = {
           {.name = "below", .kind = Kind::kDuration, .what = "The value must be less than this."},
           {.name = "above", .kind = Kind::kDuration, .what = "The value must be greater than this."},
       }},
      {.name = "alert",
       .what = "An alert rule on a Kafka JMX metric.",
       .fields = {
           {.name = "metric",
            .kind = Kind::kChoice,
            .choices = jmx_names(),
            .required = true,
            .what = "Short name of the metric. ActiveControllerCount and AvailableVoterCount are summed over all "
                    "nodes; other metrics are evaluated per node."},
           {.name = "above", .kind = Kind::kInteger, .min = -1, .max = kLargestCount,
            .what = "Matches values greater than this."},
           {.name = "below", .kind = Kind::kInteger, .min = -1, .max = kLargestCount, .what = "Matches values less than this."},
           {.name = "not", .kind = Kind::kInteger, .min = -1, .max = kLargestCount,
            .what = "Matches any value other than this."},
           {.name = "for", .kind = Kind::kDuration, .fallback = "0s",
            .what = "The alert fires when the condition has held for this long."},
       },
       .one_of = {{"above", "below", "not"}}},
  };
}

ObjectType liveness() {
  return {
      .name = "liveness",
      .what = "A liveness check after the faults. A set of nodes that is sufficient to serve, the core, is healed, and "
              "all other faults become permanent. The core must then elect a leader, commit, converge and serve its "
              "brokers within a time bound.",
      .fields = {
          {.name = "after", .kind = Kind::kChoice, .choices = {"duration", "last_fault"}, .fallback = "duration",
           .what = "When to heal the core: at the end of the duration, or when the last fault ends."},
          {.name = "core", .kind = Kind::kChoice, .choices = {"auto", "majority", "all", "running"},
           .fallback = "auto",
           .what = "The nodes to heal. auto: a random set that is sufficient to serve; majority: a set that is no "
                   "larger than necessary; all: every node; running: every node except the controllers that "
                   "are down, unless the others need them."},
          {.name = "bound", .kind = Kind::kDuration, .min = 1,
           .what = "Time allowed for recovery. By default it is computed from the timeouts "
                   "(sim/check/liveness/liveness.hpp)."},
      }};
}

}  // namespace

const Field* ObjectType::find(std::string_view field) const {
  const auto found = std::find_if(fields.begin(), fields.end(), [&](const Field& f) { return f.name == field; });
  return found == fields.end() ? nullptr : &*found;
}

const std::vector<ObjectType>& object_types() {
  // tidy: allow(static) because it is constant and of a type that cannot be constexpr
  static const std::vector<ObjectType> kTypes = [] {
    std::vector<ObjectType> types{
        scenario(), profile(), describe(cluster_keys), describe(controllers_keys), describe(zookeeper_keys),
        describe(brokers_keys), describe(node_keys), describe(machine_keys), describe(clock_keys),
        describe(topics_keys), describe(network_keys), describe(link_keys), describe(connection_keys),
        describe(disk_keys), describe(raft_paper_keys), liveness(), replay(), engine_build(),
        describe(migration_keys), describe(pauses_keys), describe(dns_keys), reseed()};
    for (auto more : {workload_objects(), quorum_change_objects(), load_objects(), fault_objects(),
                      expectation_objects(), supervision_objects(), recovery_objects(), deployment_objects(),
                      action_objects(), failure_rate_objects()}) {
      for (ObjectType& type : more) types.push_back(std::move(type));
    }
    return types;
  }();
  return kTypes;
}

const ObjectType& object_type(std::string_view name) {
  const auto& types = object_types();
  const auto found = std::find_if(types.begin(), types.end(), [&](const ObjectType& t) { return t.name == name; });
  ENSURE(found != types.end(), name);
  return *found;
}

}  // namespace kraftsim::scenario
