// The table itself, an object per function. Descriptions are sentences for people who write scenarios: they end up in
// the schema, where editors show them, and in scenarios/README.md.
#include "sim/scenario/fields.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/check/marker.hpp"
#include "sim/measure/jmx.hpp"
#include "sim/measure/metrics.hpp"
#include "sim/scenario/fault_fields.hpp"
#include "sim/scenario/versions.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::KeyRole;

constexpr std::int64_t kMostBrokers = 10'000;
constexpr std::int64_t kMost = 100'000'000;
constexpr std::int64_t kMostRivals = 9;
constexpr std::int64_t kMostPartitionsInUse = 10'000;
constexpr std::int64_t kMostPartitions = 9'999;  // of one request: Kafka makes 10,000 records of it at most

std::vector<std::string_view> coordinations() { return {"kraft", "zookeeper", "migration"}; }

/// Those that a duration or a count can bound.
std::vector<std::string_view> metric_names() {
  std::vector<std::string_view> names;
  for (const measure::Metric& metric : measure::metrics()) {
    const bool bounded = metric.unit == measure::Unit::kNanoseconds || metric.unit == measure::Unit::kCount;
    if (bounded && metric.alias_of.empty()) names.push_back(metric.name);
  }
  return names;
}

std::vector<std::string_view> jmx_names() {
  std::vector<std::string_view> names;
  for (const measure::JmxMetric& metric : measure::jmx_metrics()) names.push_back(metric.short_name());
  return names;
}

std::vector<std::string_view> markers() {
  std::vector<std::string_view> names;
  for (const check::MarkerName& marker : check::marker_names()) names.push_back(marker.name);
  return names;
}

Field source() {
  return {.name = "source", .what = "Where these numbers come from."};
}
Field racks() {
  return {.name = "racks", .shape = Shape::kList,
          .what = "Racks, given to the nodes in turn. Without them there are no racks."};
}
Field disk() {
  return {.name = "disk", .kind = Kind::kObject, .of = "disk", .what = "Disks, where they differ from the scenario's."};
}
Field service() {
  return {.name = "service", .kind = Kind::kService,
          .what = "CPU time per kind of work, where it differs from the scenario's."};
}

Field pauses() {
  return {.name = "pauses", .kind = Kind::kObject, .of = "pauses",
          .what = "Pauses of every process; `kraftsim calibrate` makes them of the log of a garbage collector."};
}

ObjectType scenario() {
  return {
      .name = "scenario",
      .what = "One experiment.",
      .fields = {
          {.name = "$schema", .what = "Path of the JSON Schema, for editors."},
          {.name = "version", .kind = Kind::kInteger, .required = true, .min = 1, .max = 1,
           .what = "Version of this format."},
          {.name = "name", .what = "Name in results; by default the file's."},
          {.name = "description", .required = true, .what = "What the scenario shows."},
          {.name = "duration", .kind = Kind::kDuration, .required = true, .min = 1,
           .what = "How long a run lasts, in simulated time after the warm-up."},
          {.name = "warm_up", .kind = Kind::kLatency, .fallback = "5s",
           .what = "Time from the moment when the cluster is ready to the run's time 0. If it is drawn, faults strike "
                   "at another moment of the nodes' timers in each run."},
          {.name = "jmx", .kind = Kind::kDuration, .fallback = "0s",
           .what = "How often Kafka's own metrics of every node are noted, for the table `jmx`. 0: never, or every "
                   "second if `no_alert` asks for them."},
          {.name = "stop_at_first_failover", .kind = Kind::kBoolean, .fallback = "false",
           .what = "End the run once its last fault's failover is over."},
          {.name = "coordination", .kind = Kind::kChoice, .shape = Shape::kOneOrList, .choices = coordinations(),
           .fallback = "kraft",
           .what = "What coordinates the brokers; with several, each seed is run on each. migration: first ZooKeeper, "
                   "and an operator moves the cluster to KRaft (KIP-866)."},
          {.name = "migration", .kind = Kind::kObject, .of = "migration",
           .what = "How the operator does that (migration only)."},
          {.name = "kafka", .kind = Kind::kChoice, .choices = kafka_versions(),
           .what = "The release of Kafka, by default the newest that is known: \"3.6\" sets what later ones changed "
                   "(`kraftsim list versions`). Settings that are stated count more."},
          {.name = "profile", .fallback = "lan",
           .what = "File of latencies and service times: profiles/<name>.json beside the scenario, or a built-in one."},
          {.name = "cluster", .kind = Kind::kObject, .of = "cluster", .what = "Nodes and topics."},
          {.name = "network", .kind = Kind::kObject, .of = "network",
           .what = "Links between nodes; the profile has the rest."},
          {.name = "disk", .kind = Kind::kObject, .of = "disk", .what = "Disks; the profile has the rest."},
          {.name = "service", .kind = Kind::kService, .what = "CPU time per kind of work; the profile has the rest."},
          pauses(),
          {.name = "raft_paper", .kind = Kind::kObject, .of = "raft_paper",
           .what = "Elect as in the Raft papers instead of Kafka's way (kraft only)."},
          {.name = "workload", .kind = Kind::kObject, .shape = Shape::kList, .of = "workload",
           .what = "What clients do."},
          {.name = "faults", .kind = Kind::kObject, .shape = Shape::kList, .of = "fault", .what = "What goes wrong."},
          {.name = "expect", .kind = Kind::kObject, .shape = Shape::kList, .of = "expectation",
           .what = "Expectations beyond the invariants, which are always checked."},
          {.name = "liveness", .kind = Kind::kObject, .of = "liveness",
           .what = "Go on after the faults: heal some nodes, freeze the rest, and demand that the cluster comes back "
                   "(kraft only)."},
          {.name = "sometimes", .kind = Kind::kChoice, .shape = Shape::kList, .choices = markers(),
           .what = "Markers that a sweep must meet at least once; without them it is inconclusive (kraft only)."},
          {.name = "replay", .kind = Kind::kObject, .of = "replay",
           .what = "The run that this file was saved for; `kraftsim replay` repeats it."},
      }};
}

ObjectType replay() {
  return {
      .name = "replay",
      .what = "One run, and how it ended.",
      .fields = {
          {.name = "seed", .required = true,
           .what = "The seed, as text, because many programs round large JSON numbers."},
          {.name = "shuffle_ties", .kind = Kind::kBoolean, .fallback = "false", .what = "As --shuffle-ties."},
          {.name = "invariant", .what = "The invariant that it broke."},
          {.name = "digest", .what = "The digest of the run."},
      }};
}

ObjectType profile() {
  return {
      .name = "profile",
      .what = "Latencies and service times under a name, with their source.",
      .fields = {
          {.name = "$schema", .what = "Path of the JSON Schema, for editors."},
          {.name = "description", .required = true, .what = "Which machines these are."},
          {.name = "network", .kind = Kind::kObject, .of = "network", .required = true, .what = "Links."},
          {.name = "disk", .kind = Kind::kObject, .of = "disk", .required = true, .what = "Disks."},
          {.name = "service", .kind = Kind::kService, .required = true, .what = "CPU time per kind of work."},
          pauses(),
      }};
}

ObjectType pauses_object() {
  return {
      .name = "pauses",
      .what = "Pauses of a process in the order in which they came, as the log of a garbage collector has them. Every "
              "process of the cluster plays them, each from a random moment on, again and again: so they keep their "
              "spacing. They are no faults: whoever waits for the end of those does not wait for these.",
      .fields = {
          {.name = "after", .kind = Kind::kDuration, .shape = Shape::kList, .required = true, .min = 1,
           .what = "How long the process ran before each."},
          {.name = "for", .kind = Kind::kDuration, .shape = Shape::kList, .required = true, .min = 1,
           .what = "How long each lasted."},
          source(),
      }};
}

ObjectType cluster_object() {
  return {
      .name = "cluster",
      .what = "Nodes and topics.",
      .fields = {
          {.name = "controllers", .kind = Kind::kObject, .of = "controllers", .what = "The KRaft controllers."},
          {.name = "zookeeper", .kind = Kind::kObject, .of = "zookeeper", .what = "The ZooKeeper ensemble."},
          {.name = "brokers", .kind = Kind::kObject, .of = "brokers", .what = "The brokers."},
          {.name = "topics", .kind = Kind::kObject, .shape = Shape::kList, .of = "topics",
           .what = "Topics that exist from the start."},
          {.name = "checkpoint",
           .what = "A snapshot of a metadata log, its path seen from this file: its topics exist from the start, too, "
                   "under KRaft each replica on the broker that has it. `kraftsim import` writes one."},
          {.name = "combined", .kind = Kind::kBoolean, .fallback = "false",
           .what = "KRaft: controller N and broker N are one process (process.roles=broker,controller): one pause "
                   "stops both, one crash takes both. ZooKeeper has no such thing: its brokers stay by themselves."},
          {.name = "machines", .kind = Kind::kObject, .shape = Shape::kList, .of = "machine",
           .what = "Machines that several nodes share; the others have one each, with as many cores as they need."},
          {.name = "nodes", .kind = Kind::kNodes,
           .what = "Exceptions by node: \"controller:2\", \"zookeeper:1\", \"coordinator:1\" (whichever coordinates), "
                   "\"broker:3\"."},
      }};
}

ObjectType controllers() {
  return {
      .name = "controllers",
      .what = "The KRaft controllers, ids from 1: voters of the quorum, then observers.",
      .fields = {
          {.name = "count", .kind = Kind::kInteger, .fallback = "3", .min = 1, .max = kMostCoordinators,
           .what = "How many."},
          racks(),
          {.name = "observers", .kind = Kind::kInteger, .fallback = "0", .max = kMostCoordinators,
           .what = "Further controllers, which do not vote until they are added."},
          {.name = "kraft_version", .kind = Kind::kInteger, .fallback = "0", .max = 1,
           .what = "kraft.version (KIP-853) at the start. 0: the voters are configured and stay; 1: they are in the "
                   "log and may change."},
          {.name = "config", .kind = Kind::kConfig, .role = KeyRole::kController,
           .what = "Kafka's configuration keys, in their own units."},
          disk(),
          service(),
      }};
}

ObjectType zookeeper() {
  return {
      .name = "zookeeper",
      .what = "The ZooKeeper ensemble: voting servers, ids from 1.",
      .fields = {
          {.name = "count", .kind = Kind::kInteger, .fallback = "3", .min = 1, .max = kMostCoordinators,
           .what = "How many."},
          racks(),
          {.name = "config", .kind = Kind::kConfig, .role = KeyRole::kZookeeperServer,
           .what = "ZooKeeper's configuration keys, in their own units."},
          disk(),
          service(),
      }};
}

ObjectType brokers() {
  return {
      .name = "brokers",
      .what = "The brokers, ids from 101.",
      .fields = {
          {.name = "count", .kind = Kind::kInteger, .fallback = "3", .max = kMostBrokers, .what = "How many."},
          racks(),
          {.name = "log_dirs", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = 100,
           .what = "Log directories of each, over which its partitions are spread (JBOD, kraft only)."},
          {.name = "config", .kind = Kind::kConfig, .role = KeyRole::kBroker,
           .what = "Kafka's configuration keys, in their own units. KRaft and ZooKeeper each use their own."},
          disk(),
          service(),
      }};
}

ObjectType node() {
  return {
      .name = "node",
      .what = "What is different about one node.",
      .fields = {
          {.name = "rack", .what = "The rack that it is in."},
          {.name = "config", .kind = Kind::kConfig, .what = "Configuration keys of the node's role."},
          disk(),
          service(),
          {.name = "clock", .kind = Kind::kObject, .of = "node_clock",
           .what = "How wrong its clock is from the start."},
          {.name = "voters",
           .what = "Its controller.quorum.voters, if somebody got it wrong: \"1@host:9093,2@localhost:9093\". At "
                   "localhost a node finds only itself; any other address will do. Empty: it does not start (kraft "
                   "only)."},
          {.name = "cluster_id",
           .what = "The cluster that its disk was formatted for, if that is another one (kraft only)."},
      }};
}

ObjectType machine() {
  return {
      .name = "machine",
      .what = "Nodes that share one machine and its cores.",
      .fields = {
          {.name = "nodes", .kind = Kind::kTarget, .shape = Shape::kOneOrList, .required = true,
           .what = "Nodes by number, or \"brokers\", \"coordinators\", \"*\"."},
          {.name = "cores", .kind = Kind::kInteger, .required = true, .min = 1, .max = 1024, .what = "How many."},
          {.name = "percent", .kind = Kind::kInteger, .fallback = "100", .min = 1, .max = 100'000,
           .what = "How long work takes there, in percent of its usual time: more than 100 if others use the cores, "
                   "too."},
      }};
}

ObjectType node_clock() {
  return {
      .name = "node_clock",
      .what = "How wrong a clock is from the start.",
      .fields = {
          {.name = "ahead", .kind = Kind::kDuration, .fallback = "0s",
           .what = "How far it is ahead of the true time."},
          {.name = "drift_ppm", .kind = Kind::kInteger, .fallback = "0", .min = -500'000, .max = 500'000,
           .what = "Microseconds that it gains in a second; a negative number: that it loses."},
      }};
}

ObjectType topics() {
  return {
      .name = "topics",
      .what = "Some topics of one shape.",
      .fields = {
          {.name = "count", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = kMost, .what = "How many."},
          {.name = "partitions", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = kMostPartitions,
           .what = "Partitions of each."},
          {.name = "replication", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = kMostBrokers,
           .what = "Replicas of each partition; no more than there are brokers."},
          {.name = "min_insync_replicas", .kind = Kind::kInteger, .fallback = "0", .min = 0, .max = kMostBrokers,
           .what = "Their own min.insync.replicas; 0: they have none, and that of the brokers counts."},
      }};
}

std::vector<Field> link_fields() {
  return {
      {.name = "latency", .kind = Kind::kLatency, .what = "One way, per message."},
      {.name = "bandwidth", .kind = Kind::kRate, .what = "Per direction of a link. Without it there is no limit."},
      {.name = "loss", .kind = Kind::kFraction,
       .what = "Share of segments lost; TCP turns a loss into a retransmission delay."},
  };
}

ObjectType network() {
  ObjectType type{.name = "network", .what = "Links between nodes.", .fields = link_fields()};
  type.fields.push_back({.name = "connection", .kind = Kind::kObject, .of = "connection",
                         .what = "TCP, and what Kafka does on a fresh connection."});
  type.fields.push_back({.name = "links", .kind = Kind::kObject, .shape = Shape::kList, .of = "link",
                         .what = "Links that differ."});
  type.fields.push_back(source());
  return type;
}

ObjectType link() {
  ObjectType type{
      .name = "link",
      .what = "Links from some nodes to others.",
      .fields = {
          {.name = "from", .kind = Kind::kTarget, .shape = Shape::kOneOrList, .required = true,
           .what = "Nodes by number, or \"brokers\", \"coordinators\", \"*\"."},
          {.name = "to", .kind = Kind::kTarget, .shape = Shape::kOneOrList, .required = true,
           .what = "The nodes at the other end."},
          {.name = "both", .kind = Kind::kBoolean, .fallback = "false", .what = "The opposite direction as well."},
      }};
  for (Field& field : link_fields()) type.fields.push_back(std::move(field));
  return type;
}

ObjectType connection() {
  return {
      .name = "connection",
      .what = "TCP, and what Kafka does on a fresh connection.",
      .fields = {
          {.name = "handshake", .kind = Kind::kBoolean,
           .what = "Whether connections must be made before use; false: they are always ready."},
          {.name = "negotiation", .kind = Kind::kLatency,
           .what = "Wait of a client after the handshake: ApiVersions, SASL."},
          {.name = "setup_timeout", .kind = Kind::kDuration, .min = 1,
           .what = "An attempt to connect fails after this (socket.connection.setup.timeout.ms); 10s."},
          {.name = "retransmission_timeout", .kind = Kind::kDuration, .min = 1,
           .what = "First retransmission; each next wait is twice as long; 240ms."},
          {.name = "retransmission_timeout_max", .kind = Kind::kDuration, .min = 1,
           .what = "Longest wait for a retransmission; 120s."},
      }};
}

ObjectType disk_object() {
  return {
      .name = "disk",
      .what = "A disk.",
      .fields = {
          {.name = "write", .kind = Kind::kLatency, .what = "Time to hand one write to the kernel."},
          {.name = "fsync", .kind = Kind::kLatency, .what = "Time of one fsync."},
          {.name = "bandwidth", .kind = Kind::kRate, .what = "Without it there is no limit."},
          source(),
      }};
}

ObjectType migration() {
  return {.name = "migration",
          .what = "The steps of Kafka 3.9's \"ZooKeeper to KRaft Migration\", each so long after the one before is "
                  "complete. A broker is restarted once the one before serves and all replicas are in sync.",
          .fields = {
              {.name = "controllers", .kind = Kind::kDuration, .fallback = "5s",
               .what = "From time 0 until the KRaft controllers start."},
              {.name = "brokers", .kind = Kind::kDuration, .fallback = "5s",
               .what = "Then until the brokers are restarted, ready for the move, which begins by itself after the "
                       "last."},
              {.name = "kraft_brokers", .kind = Kind::kDuration, .fallback = "10s",
               .what = "From the first dual write until the brokers are restarted with KRaft."},
              {.name = "finalize", .kind = Kind::kDuration, .fallback = "10s",
               .what = "Then until the controllers are restarted without zookeeper.metadata.migration.enable, from "
                       "which there is no way back."},
              {.name = "restart", .kind = Kind::kLatency, .fallback = "2s",
               .what = "From the end of a process that is restarted to its next start, drawn for each."},
              {.name = "last_step", .kind = Kind::kChoice,
               .choices = {"controllers", "migrating_brokers", "kraft_brokers", "finalize"}, .fallback = "finalize",
               .what = "After this step the operator stops, or goes back."},
              {.name = "roll_back", .kind = Kind::kDuration,
               .what = "The operator goes back to ZooKeeper, so long after the last step."},
              {.name = "delete_controller", .kind = Kind::kDuration, .fallback = "10s",
               .what = "Of a roll-back: from the end of the controllers until /controller is deleted by hand. Until "
                       "then nobody is the controller."},
              {.name = "forget_migration", .kind = Kind::kBoolean, .fallback = "false",
               .what = "Of a roll-back: /migration is not deleted, by mistake."},
              {.name = "forget_epoch", .kind = Kind::kBoolean, .fallback = "false",
               .what = "Of a roll-back: /controller_epoch is not raised where it is below that of KRaft's controllers. "
                       "ZooKeeper's controller then cannot change the partitions that they have changed "
                       "(KAFKA-20488)."},
              {.name = "again", .kind = Kind::kDuration,
               .what = "So long after a roll-back the move begins anew, with controllers on empty disks."},
          }};
}

ObjectType raft_paper() {
  return {.name = "raft_paper",
          .what = "Elections as the Raft papers have them: one randomised time-out for followers and candidates.",
          .fields = {
              {.name = "timeout", .kind = Kind::kDurationRange, .required = true, .what = "Drawn anew at every reset."},
              {.name = "candidate_timeout", .kind = Kind::kDurationRange,
               .what = "How long a candidate waits for votes, if not as long as `timeout` (Raft Refloated)."},
              {.name = "pre_vote", .kind = Kind::kBoolean, .fallback = "false", .what = "Thesis §9.6."},
              {.name = "check_quorum", .kind = Kind::kBoolean, .fallback = "false", .what = "Thesis §6.2."},
              {.name = "shorter_logs",
               .kind = Kind::kInteger,
               .fallback = "0",
               .max = kMostCoordinators - 1,
               .what = "How many voters start with a shorter log than the rest, each of another length (\"different "
                       "logs\", thesis §9.3)."},
          }};
}

Field quorum_change_at() {
  return {.name = "at", .kind = Kind::kDuration, .required = true, .what = "When; counted as for faults."};
}
Field controller_number() {
  return {.name = "controller", .kind = Kind::kInteger, .required = true, .min = 1, .max = kMostCoordinators,
          .what = "Its number."};
}

std::vector<ObjectType> workload_objects() {
  return {
      {.name = "workload",
       .what = "One part of the load.",
       .fields = {
           {.name = "clients", .kind = Kind::kObject, .of = "clients", .what = "Clients that are connected."},
           {.name = "create_topics", .kind = Kind::kObject, .of = "create_topics",
            .what = "Topics created at a steady pace."},
           {.name = "administration", .kind = Kind::kObject, .of = "administration",
            .what = "Administrators at work (KRaft only)."},
           {.name = "add_voter", .kind = Kind::kObject, .of = "add_voter",
            .what = "A controller becomes a voter (KIP-853)."},
           {.name = "remove_voter", .kind = Kind::kObject, .of = "remove_voter",
            .what = "A controller ceases to be a voter (KIP-853)."},
           {.name = "finalize", .kind = Kind::kObject, .of = "finalize", .what = "kraft.version is raised."},
       },
       .one_of = {{"clients", "create_topics", "administration", "add_voter", "remove_voter", "finalize"}}},
      {.name = "administration",
       .what = "Administrators who change all that a KRaft controller decides on, one thing at a time: configurations, "
               "quotas, access rules, credentials, tokens, features, and where the partitions of created topics lie.",
       .fields = {{.name = "every", .kind = Kind::kDuration, .required = true, .min = 1,
                   .what = "Time from one change to the next. What is changed is drawn from the seed."},
                  {.name = "throttle_bytes", .kind = Kind::kInteger, .fallback = "0", .max = 1 << 20,
                   .what = "If it is not 0, each change throttles a reassignment of all topics instead, in one request "
                           "as kafka-reassign-partitions does: leader.replication.throttled.replicas of each topic "
                           "gets so many bytes, some eight for a replica."}}},
      {.name = "add_voter",
       .what = "An administrator adds a controller, with the disk that it has then, to the voters, and tries again "
               "until it is done or half a minute has passed.",
       .fields = {quorum_change_at(), controller_number()}},
      {.name = "remove_voter",
       .what = "An administrator removes a controller, with the disk that the voters know it by, from the voters.",
       .fields = {quorum_change_at(), controller_number()}},
      {.name = "finalize",
       .what = "An administrator finalizes a feature level.",
       .fields = {quorum_change_at(),
                  {.name = "kraft_version", .kind = Kind::kInteger, .required = true, .min = 1, .max = 1,
                   .what = "1: from now on the voters are in the log and may change."}}},
      {.name = "clients",
       .what = "Clients by kind.",
       .fields = {
           {.name = "producers", .kind = Kind::kInteger, .fallback = "0", .max = kMost,
            .what = "Producers. Each writes a record to each of the partitions in use, again and again."},
           {.name = "acks", .kind = Kind::kChoice, .choices = {"0", "1", "all"}, .fallback = "all",
            .what = "Whom producers wait for: nobody, the leader, or all in-sync replicas."},
           {.name = "every", .kind = Kind::kDuration, .fallback = "250ms", .min = 1,
            .what = "Time from one record of a producer to its next; outages are seen as exactly as that."},
           {.name = "consumers", .kind = Kind::kInteger, .fallback = "0", .max = kMost,
            .what = "Consumers. Each reads the partitions in use."},
           {.name = "partitions", .kind = Kind::kInteger, .fallback = "24", .min = 1, .max = kMostPartitionsInUse,
            .what = "How many partitions these producers and consumers use: the first of the initial topics."},
           {.name = "config", .kind = Kind::kConfig, .role = KeyRole::kClient,
            .what = "Kafka's producer and consumer keys, such as request.timeout.ms (`kraftsim list config`)."},
           {.name = "zookeeper_sessions", .kind = Kind::kInteger, .fallback = "0", .max = kMostSessions,
            .what = "ZooKeeper sessions of clients other than brokers; there are none under KRaft."},
           {.name = "zookeeper_writes_every", .kind = Kind::kDuration,
            .what = "Each of these clients writes to ZooKeeper, and so long after the answer again, as old consumers "
                    "do with their offsets (auto.commit.interval.ms). Without it they only keep their sessions."},
       }},
      {.name = "create_topics",
       .what = "Topics created at a steady pace.",
       .fields = {
           {.name = "every", .kind = Kind::kDuration, .required = true, .min = 1,
            .what = "Time from one topic to the next."},
           {.name = "partitions", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = kMostPartitions,
            .what = "Partitions of each."},
           {.name = "replication", .kind = Kind::kInteger, .fallback = "1", .min = 1, .max = kMostBrokers,
            .what = "Replicas of each partition."},
           {.name = "keep", .kind = Kind::kInteger, .fallback = "100", .min = 1, .max = kMost,
            .what = "When more exist, the oldest is deleted instead."},
           {.name = "clients", .kind = Kind::kInteger, .fallback = "0", .max = kMost,
            .what = "How many clients share the work. Each waits for its answer before it asks again. 0: as many as "
                    "are needed to keep the pace whatever happens."},
           {.name = "rivals", .kind = Kind::kInteger, .fallback = "0", .max = kMostRivals,
            .what = "Other clients that ask for the same creation or deletion at the same time, each through a random "
                    "broker."},
       }},
  };
}

std::vector<ObjectType> expectation_objects() {
  ObjectType expectation{
      .name = "expectation",
      .what = "Bounds on a metric, an alert that must not fire, or a demand on how the run ends.",
      .fields = {
          {.name = "metric",
           .kind = Kind::kChoice,
           .choices = metric_names(),
           .deprecated_choices = {"unavailable_commits"},
           .what = "The metric to bound: one of `kraftsim list metrics`."},
          {.name = "coordination", .kind = Kind::kChoice, .choices = coordinations(),
           .what = "By default each that the scenario runs on."},
          {.name = "over", .kind = Kind::kChoice, .choices = {"run", "sweep"}, .fallback = "run",
           .what = "The samples that a metric's bounds apply to: those of each run, or those of all seeds of a sweep "
                   "together."},
      },
      .one_of = {{"metric", "no_alert", "verdict"}}};
  for (const std::string_view quantile : {"min", "p50", "p90", "p95", "p99", "p99.9", "max"}) {
    expectation.fields.push_back({.name = quantile, .kind = Kind::kObject, .of = "bound",
                                  .what = "Bounds of this quantile."});
  }
  expectation.fields.push_back({.name = "most", .kind = Kind::kInteger, .max = kMost,
                                .what = "Of a metric that counts: so many there may be in the whole run, {\"metric\": "
                                        "\"records_lost\", \"most\": 0}."});
  expectation.fields.push_back({.name = "no_alert", .kind = Kind::kObject, .of = "alert",
                                .what = "An alert rule that must not fire."});
  expectation.fields.push_back({.name = "verdict", .kind = Kind::kChoice, .choices = {"live"},
                                .what = "\"live\": something is committed, and every voter that runs and reaches the "
                                        "leader has caught up."});
  expectation.fields.push_back({.name = "within", .kind = Kind::kDuration, .fallback = "30s", .min = 1,
                                .what = "How soon the verdict must hold."});
  expectation.fields.push_back({.name = "after", .kind = Kind::kChoice, .choices = {"last_fault"},
                                .fallback = "last_fault", .what = "From when `within` counts."});
  return {
      expectation,
      {.name = "bound",
       .what = "One limit or both.",
       .fields = {
           {.name = "below", .kind = Kind::kDuration, .what = "Less than this."},
           {.name = "above", .kind = Kind::kDuration, .what = "More than this."},
       }},
      {.name = "alert",
       .what = "An alert rule on one of Kafka's own metrics.",
       .fields = {
           {.name = "metric",
            .kind = Kind::kChoice,
            .choices = jmx_names(),
            .required = true,
            .what = "The metric, by its short name. ActiveControllerCount is summed over all nodes; of any other, "
                    "each node's value counts by itself."},
           {.name = "above", .kind = Kind::kInteger, .min = -1, .max = kMost, .what = "It is more than this."},
           {.name = "below", .kind = Kind::kInteger, .min = -1, .max = kMost, .what = "It is less than this."},
           {.name = "not", .kind = Kind::kInteger, .min = -1, .max = kMost, .what = "It is anything but this."},
           {.name = "for", .kind = Kind::kDuration, .fallback = "0s",
            .what = "The alert fires once that has held for so long."},
       },
       .one_of = {{"above", "below", "not"}}},
  };
}

ObjectType liveness() {
  return {
      .name = "liveness",
      .what = "What must happen once the faults are over. Some nodes that are enough to serve, the core, are healed; "
              "every other fault stays for good. The core must then elect a leader, commit, agree and serve its "
              "brokers in bounded time.",
      .fields = {
          {.name = "after", .kind = Kind::kChoice, .choices = {"duration", "last_fault"}, .fallback = "duration",
           .what = "When the core is healed: at the end of the duration, or once the last fault is over."},
          {.name = "core", .kind = Kind::kChoice, .choices = {"auto", "majority", "all"}, .fallback = "auto",
           .what = "Who is healed. auto: a random set that is enough to serve; majority: one no larger than needed; "
                   "all: everybody."},
          {.name = "bound", .kind = Kind::kDuration, .min = 1,
           .what = "How long that may take; by default, a bound computed from the time-outs "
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
    std::vector<ObjectType> types{scenario(), profile(),    cluster_object(), controllers(), zookeeper(),
                                  brokers(),  node(),       machine(),        node_clock(),  topics(),
                                  network(),  link(),       connection(),     disk_object(), raft_paper(),
                                  liveness(), replay(),   migration(),   pauses_object()};
    for (auto more : {workload_objects(), fault_objects(), expectation_objects()}) {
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
