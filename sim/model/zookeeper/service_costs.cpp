// The names of the services, their default times and where these come from: published figures, and what was
// measured on a cluster of three brokers on loopback, with Kafka 3.9.1 and ZooKeeper 3.8.
#include "sim/model/zookeeper/service_costs.hpp"

#include "core/base/check.hpp"
#include "sim/model/spec/log_creation.hpp"

namespace kraftsim::zookeeper {

const std::vector<cluster::ServiceName>& service_names() {
  // tidy: allow(static) because it is constant and of a type that cannot be constexpr
  static const std::vector<cluster::ServiceName> names{
      {"zookeeper.read", "process one read (ZooKeeper server)"},
      {"zookeeper.write", "prepare, log and apply one transaction (ZooKeeper server)"},
      {"zookeeper.ping", "process one client ping (ZooKeeper server)"},
      {"zookeeper.connect", "accept or reconnect one client (ZooKeeper server)"},
      {"zookeeper.leader_start", "initialise a new ZooKeeper leader before it accepts connections, excluding its "
                                 "snapshot"},
      {"zookeeper.snapshot_write", "write a snapshot, per znode (ZooKeeper server; every new leader writes one)"},
      {"zookeeper.snapshot_read", "load a snapshot from disk or from the leader, per znode (ZooKeeper server)"},
      {"controller.answer", "decode the data of one znode (ZooKeeper-mode controller)"},
      {"controller.replica", "run the state machines, per replica and pass (ZooKeeper-mode controller)"},
      {"controller.log_partition",
       "format each partition's state for logging, for every leader elected (controller up to Kafka 1.0)"},
      {"controller.tell", "build a request to one broker (controller up to Kafka 1.0)"},
      {"broker.partition", "apply UpdateMetadata, per partition (broker)"},
      {"broker.replica", "process LeaderAndIsr, per replica, whether changed or not (broker)"},
      {"broker.follow", "become a follower of a new leader or epoch, per replica (broker)"},
      {"broker.lead", "become the leader or start a new epoch, per replica, including the leader epoch checkpoint "
                      "(broker)"},
      {"broker.stop", "begin a shutdown, from SIGTERM to the ControlledShutdown request (broker)"},
      {"broker.close_log", "flush and close one log during shutdown (broker)"},
      {"broker.exit", "finish a shutdown, from closing the session to process exit (broker)"},
      {"broker.create_log", "create the log of a new replica (ZooKeeper-mode broker)"},
      {"broker.create_logs", "process a LeaderAndIsr that creates logs, excluding the work per replica (broker)"},
      {"broker.publish", "begin to apply a change of leaders to the partitions that clients use (broker)"},
      {"broker.zookeeper_call", "pass a synchronous ZooKeeper request and its response between threads (broker)"},
      {"broker.admin_request", "receive, validate and answer an administrative request (ZooKeeper-mode broker)"},
      {"driver.state",
       "load JVM classes on first entering a migration state (KRaft controller)"},
      {"driver.topic", "convert one ZooKeeper topic to metadata records (KRaft controller)"},
      {"zookeeper.stop_role", "stop the request processors before an election (ZooKeeper server)"},
      {"broker.close", "stop the listeners, request handlers and coordinators in a shutdown (ZooKeeper-mode broker)"},
      {"broker.first_use", "load and link JVM classes for the first LeaderAndIsr of a process (ZooKeeper-mode broker)"},
  };
  return names;
}

cluster::ServiceTimes default_service_times() {
  using engine::Quantiles;
  using namespace std::chrono_literals;
  return {
      // 0.045 to 0.09 ms per pipelined read (KAFKA-6082); 0.085 (KAFKA-5642); 0.046 (linkedin/kafka#373). One 3.8.0
      // on loopback answers 10,356 pipelined reads a second, client included.
      {"zookeeper.read", Quantiles(70us)},
      // KAFKA-5894: 20,000 mixed operations take 3 s pipelined, 0.15 ms each; with 0.07 ms for the read, 0.1 ms and
      // a tenth of a round (two messages, two fsyncs) per write come to that.
      {"zookeeper.write", Quantiles(100us)},
      // No figure is published; a ping takes no lock and touches one session. Assumed a seventh of a read.
      {"zookeeper.ping", Quantiles(10us)},
      // Assumed: a socket accept, a session look-up and a reply, as dear as three reads.
      {"zookeeper.connect", Quantiles(200us)},
      // Measured: 0.58 to 0.65 s from SIGKILL to a new leader, of which 0.2 s are finalizeWait.
      {"zookeeper.leader_start", Quantiles::uniform(370ms, 440ms)},
      // Measured with ZooKeeper 3.8.4 on 2.5 million znodes of Kafka's (410 MB): 16 s to write, 21 s to read.
      {"zookeeper.snapshot_write", Quantiles(6us)},
      {"zookeeper.snapshot_read", Quantiles(8us)},
      // With what a read takes at the server, this makes the 0.085 ms a read of KAFKA-5642.
      {"controller.answer", Quantiles(15us)},
      // Measured: 138 ms for 1,201 partitions of 3 replicas in ReplicaStateMachine.startup; 51 s for 275,000 of them at
      // LinkedIn (linkedin/kafka#373), 62 us a replica.
      {"controller.replica", Quantiles(36us)},
      // Kafka 1.0.0 needed 6.5 min to move 5,000 leaders among 25,000 partitions, and 30 s without this logging (Rao,
      // "Apache Kafka Supports 200K Partitions Per Cluster", 2018).
      {"controller.log_partition", Quantiles(2900ns)},
      // Of those 30 s ZooKeeper takes 12. The rest are 60,000 requests, one for each partition and broker.
      {"controller.tell", Quantiles(300us)},
      // What a broker does was measured on the cluster of 1,201 partitions (tools/validation/figures kafka_zookeeper),
      // where other programs took a fifth of the machine. LeaderAndIsr without news took 45 ms; 233 new followers 65
      // ms; 233 new leaders 320 ms, since each syncs a file. UpdateMetadata took 10 to 20 ms. From the controller's
      // consent to the end of the session it was 1.8 s, and 0.3 s from there to the end of the process.
      {"broker.partition", Quantiles(12us)},
      {"broker.replica", Quantiles(37us)},
      {"broker.follow", Quantiles(200us)},
      {"broker.lead", Quantiles(1600us)},
      {"broker.stop", Quantiles(90ms)},
      {"broker.close_log", Quantiles(1250us)},
      {"broker.exit", Quantiles(250ms)},
      {"broker.create_log", Quantiles(cluster::kCreateLogTime)},
      {"broker.create_logs", Quantiles(cluster::kCreateLogsTime)},
      // Measured by tools/real_cluster/migration with 40 and with 1,200 partitions: taking /controller and nothing else
      // took 0.15 s to 0.19 s. Copying took 4.1 ms for each further topic of four partitions, 1.7 ms of which are its
      // requests.
      {"driver.state", Quantiles(140ms)},
      {"driver.topic", Quantiles(2400us)},
  };
}

ServiceCosts::ServiceCosts(const cluster::ServiceTimes& times, kraft::Rng rng) : rng_(rng) {
  for (std::size_t i = 0; i < times_.size(); ++i) {
    if (const auto it = times.find(service_names()[i].name); it != times.end()) times_[i] = it->second;
  }
}

kraft::Duration ServiceCosts::take(Service service, std::int64_t count) {
  const engine::Quantiles& time = times_[static_cast<std::size_t>(service)];
  if (time.is_constant()) return time.sample(rng_) * count;
  kraft::Duration total{};
  for (std::int64_t i = 0; i < count; ++i) total += time.sample(rng_);
  return total;
}

}  // namespace kraftsim::zookeeper
