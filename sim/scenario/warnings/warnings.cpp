// Two tables, one row for each thing that is warned of: of a configuration key on every node that has it, and of an
// expectation. Times on the network are medians, so that what is said holds for every second message.
#include "sim/scenario/warnings/warnings.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/raft/config.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/idle_fetch_wait.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/scenario/names.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::ClusterSpec;
using cluster::NodeSpec;
using kraft::line;  // of durations
using kraft::NodeId;

constexpr std::uint32_t kMedian = 500'000;

/// A cluster, and how far its nodes are from each other.
class Cluster {
 public:
  explicit Cluster(const ClusterSpec& spec) : spec_(spec) {
    for (const cluster::LinkSpec& link : spec.links) {
      exceptions_[{link.from, link.to}] = link.link.latency.quantile(kMedian);
    }
  }

  [[nodiscard]] const ClusterSpec& spec() const { return spec_; }
  [[nodiscard]] std::string name(const NodeSpec& node) const {
    if (cluster::is_broker(node.id)) return fmt::format("broker:{}", node.id.value() - cluster::kFirstBroker + 1);
    return fmt::format("{}:{}", spec_.coordination == Coordination::kKraft ? "controller" : "zookeeper",
                       node.id.value() - cluster::kFirstCoordinator + 1);
  }
  [[nodiscard]] bool has(const NodeSpec& node, std::string_view key) const {
    const bool kraft = spec_.coordination == Coordination::kKraft;
    const Coordination mode = kraft ? Coordination::kKraft : Coordination::kZookeeper;
    return find_key(key, mode, key_role(node.id, mode)) != nullptr;
  }
  [[nodiscard]] std::int64_t value(const NodeSpec& node, std::string_view key) const {
    return cluster::find_key(key)->number(node.config);
  }
  /// Under which a scenario has its settings.
  [[nodiscard]] std::string_view role(const NodeSpec& node) const {
    if (cluster::is_broker(node.id)) return "brokers";
    return spec_.coordination == Coordination::kKraft ? "controllers" : "zookeeper";
  }
  [[nodiscard]] std::string role_in_prose(const NodeSpec& node) const {
    const bool is_server = !cluster::is_broker(node.id) && spec_.coordination != Coordination::kKraft;
    return std::string(is_server ? "ZooKeeper servers" : role(node));
  }

  /// There and back, from a node to each voter but itself, the nearest first.
  [[nodiscard]] std::vector<Duration> round_trips(const NodeSpec& node) const {
    std::vector<Duration> all;
    for (const NodeSpec& voter : voters()) {
      if (voter.id != node.id) all.push_back(one_way(node.id, voter.id) + one_way(voter.id, node.id));
    }
    std::ranges::sort(all);
    return all;
  }
  /// To the farthest voter, who may lead; zero if there is none.
  [[nodiscard]] Duration round_trip(const NodeSpec& node) const {
    const std::vector<Duration> all = round_trips(node);
    return all.empty() ? Duration{} : all.back();
  }
  [[nodiscard]] std::span<const NodeSpec> voters() const {
    return std::span(spec_.coordinators).first(spec_.coordinators.size() - static_cast<std::size_t>(spec_.observers));
  }

 private:
  [[nodiscard]] Duration one_way(NodeId from, NodeId to) const {
    const auto exception = exceptions_.find({from, to});
    return exception == exceptions_.end() ? spec_.link.latency.quantile(kMedian) : exception->second;
  }

  const ClusterSpec& spec_;
  std::map<std::pair<NodeId, NodeId>, Duration> exceptions_;
};

std::int64_t in_ms(Duration duration) { return std::chrono::ceil<std::chrono::milliseconds>(duration).count(); }

// ---- configuration: what is wrong with a node's value, and what would be right ----

struct Wrong {
  std::string what{};      // empty: nothing
  std::int64_t right = 0;  // the nearest value with which nothing is, in the key's own unit
};

/// Followers and observers hear of their leader by the answers to their fetches alone.
Wrong fetch_timeout(const Cluster& cluster, const NodeSpec& node) {
  const Duration silence = cluster::idle_fetch_waits(cluster.spec()).max;
  const Duration timeout = keys::kQuorumFetchTimeout.duration(node.config);
  const Duration needed = silence + cluster.round_trip(node);
  if (timeout > needed) return {};
  return {fmt::format("{} has a fetch timeout of {}, but an idle leader's Fetch response takes {} (a wait of {} for "
                      "new records plus a round trip of {}); set controller.quorum.fetch.timeout.ms above {}",
                      cluster.name(node), line(timeout), line(needed), line(silence), line(needed - silence),
                      in_ms(needed)),
          in_ms(needed) + 1};
}

/// Each of a candidate's first votes needs a connection, which costs a round trip, and an answer, which costs another.
/// With no room beside that the next candidate stands before they are counted, and it takes an epoch more; below half a
/// round trip nobody is elected, since the wait is at most twice the time-out.
Wrong election_timeout(const Cluster& cluster, const NodeSpec& node) {
  if (cluster::is_broker(node.id)) return {};  // it never stands
  const std::vector<Duration> all = cluster.round_trips(node);
  const std::size_t needed = cluster.voters().size() / 2;  // beside its own vote
  if (needed == 0) return {};
  const Duration round_trip = all[needed - 1];
  const Duration timeout = keys::kQuorumElectionTimeout.duration(node.config);
  if (timeout >= 3 * round_trip) return {};
  return {fmt::format("{} has an election timeout of {}, but a Vote round trip takes {}, so elections need several "
                      "attempts or always fail; set controller.quorum.election.timeout.ms to at least {}",
                      cluster.name(node), line(timeout), line(round_trip), in_ms(3 * round_trip)),
          in_ms(3 * round_trip)};
}

Wrong request_timeout(const Cluster& cluster, const NodeSpec& node) {
  const world::ConnectionProfile& connection = cluster.spec().connection;
  const Duration answer = cluster.round_trip(node);
  const Duration connecting = connection.handshake ? 2 * answer + connection.negotiation.quantile(kMedian) : Duration{};
  const Duration timeout = keys::kQuorumRequestTimeout.duration(node.config);
  if (timeout > connecting + answer) return {};
  return {fmt::format("{} has a request timeout of {}, but connecting takes {} and the response another {}; set "
                      "controller.quorum.request.timeout.ms above {}",
                      cluster.name(node), line(timeout), line(connecting), line(answer), in_ms(connecting + answer)),
          in_ms(connecting + answer) + 1};
}

/// A Fetch that times out closes its connection, and the reconnect backoff can outlast the fetch timeout.
Wrong idle_fetch(const Cluster& cluster, const NodeSpec& node) {
  const Duration needed = cluster::idle_fetch_waits(cluster.spec()).max + cluster.round_trip(node);
  const Duration timeout = keys::kQuorumRequestTimeout.duration(node.config);
  if (timeout > needed) return {};
  return {fmt::format("{} has a request timeout of {}, but an idle leader's Fetch response takes {}, so it keeps "
                      "disconnecting; set controller.quorum.request.timeout.ms above {}",
                      cluster.name(node), line(timeout), line(needed), in_ms(needed)),
          in_ms(needed) + 1};
}

/// Kafka warns of it as well (KAFKA-19432).
Wrong heartbeats(const Cluster& cluster, const NodeSpec& node) {
  if (!cluster::is_broker(node.id)) return {};
  const Duration interval = keys::kBrokerHeartbeatInterval.duration(node.config);
  Duration session = Duration::max();  // any controller can be the active one
  for (const NodeSpec& controller : cluster.spec().coordinators) {
    session = std::min(session, keys::kBrokerSessionTimeout.duration(controller.config));
  }
  if (2 * interval <= session) return {};
  return {fmt::format("one lost heartbeat is enough to fence {}: two heartbeat intervals take {} and the session "
                      "timeout is {}; set broker.heartbeat.interval.ms to at most {}",
                      cluster.name(node), line(2 * interval), line(session), session.count() / 2'000'000),
          session.count() / 2'000'000};
}

/// A broker waits for the answer to a heartbeat as long as for the next one (KAFKA-19294).
Wrong heartbeat_answer(const Cluster& cluster, const NodeSpec& node) {
  const Duration answer = cluster.round_trip(node);
  const Duration interval = keys::kBrokerHeartbeatInterval.duration(node.config);
  if (!cluster::is_broker(node.id) || interval > answer) return {};
  return {fmt::format("{} has a heartbeat timeout of {}, but a response takes {}; set broker.heartbeat.interval.ms "
                      "above {}",
                      cluster.name(node), line(interval), line(answer), in_ms(answer)),
          in_ms(answer) + 1};
}

Wrong session(const Cluster& cluster, const NodeSpec& node) {
  if (!cluster::is_broker(node.id)) return {};
  const bool is_read = keys::kBrokerHeartbeatTimeout.duration(node.config) < Duration::zero();
  if (!is_read && !node.config.contains(keys::kBrokerSessionTimeout.name)) return {};
  const Duration own = keys::kBrokerSessionTimeout.duration(node.config);
  for (const NodeSpec& controller : cluster.spec().coordinators) {
    const Duration decides = keys::kBrokerSessionTimeout.duration(controller.config);
    if (own == decides) continue;
    return {fmt::format("{} has a session timeout of {}, but {} has {}; the controllers' value determines when a "
                        "broker is fenced",
                        cluster.name(node), line(own), cluster.name(controller), line(decides)),
            in_ms(decides)};
  }
  return {};
}

/// ZooKeeperServer.processConnectRequest.
Wrong zookeeper_session(const Cluster& cluster, const NodeSpec& broker) {
  const Duration asked = keys::kZookeeperSessionTimeout.duration(broker.config);
  zookeeper::ServerConfig server;
  Duration granted = asked;
  for (const NodeSpec& node : cluster.spec().coordinators) {  // the broker can connect to any of them
    if (granted != asked) break;
    server = zookeeper::server_config(node.config);
    granted = std::max(server.min_session, std::min(asked, server.max_session));
  }
  if (asked == granted) return {};
  return {fmt::format("{} requests a session timeout of {} but is granted {}; ZooKeeper allows {} to {} (by default 2 "
                      "to 20 times tickTime)",
                      cluster.name(broker), line(asked), line(granted), line(server.min_session),
                      line(server.max_session)),
          in_ms(granted)};
}

/// A new leader writes its whole tree to disk before it deals with anybody; the others give it up after initLimit ticks
/// and begin again.
Wrong init_limit(const Cluster& cluster, const NodeSpec& node) {
  const auto cost = node.service.find("zookeeper.snapshot_write");
  if (cost == node.service.end()) return {};
  const std::int64_t znodes = zookeeper::count_znodes(cluster.spec().topics);
  const Duration needed = znodes * cost->second.quantile(kMedian);
  const zookeeper::ServerConfig config = zookeeper::server_config(node.config);
  if (needed < config.init_limit * config.tick) return {};
  return {fmt::format("the ensemble cannot elect a leader: {} needs {} to write {} znodes to disk, and the other "
                      "servers time out after {} (initLimit times tickTime); set initLimit to at least {}",
                      cluster.name(node), line(std::chrono::ceil<std::chrono::seconds>(needed)), znodes,
                      line(config.init_limit * config.tick), 2 * (needed / config.tick + 1)),
          2 * (needed / config.tick + 1)};
}

/// A lower limit is computed from median latencies, and half of all messages take longer, so it is doubled.
std::int64_t recommended_value(const Cluster& cluster, const NodeSpec& node, std::string_view key, const Wrong& wrong) {
  const std::int64_t usual = cluster.value({}, key);
  return wrong.right > cluster.value(node, key) ? std::max(usual, 2 * wrong.right) : std::min(usual, wrong.right);
}

struct Setting {
  std::string_view key;
  Wrong (*wrong)(const Cluster&, const NodeSpec&);
  std::string_view other;  // the place of what it contradicts, where the file does not state the key
  bool has_remedy = false;  // tests/sim/ops/test_remedies.py applies the recommended value
  bool is_harmless = false;  // see Diagnostic
};
constexpr std::string_view kNetwork = "/network";
constexpr std::array kKraftSettings{
    Setting{keys::kQuorumFetchTimeout.name, fetch_timeout, kNetwork, true},
    Setting{keys::kQuorumElectionTimeout.name, election_timeout, kNetwork, true},
    Setting{keys::kQuorumRequestTimeout.name, request_timeout, kNetwork, true},
    Setting{keys::kQuorumRequestTimeout.name, idle_fetch, kNetwork, true},
    Setting{keys::kBrokerHeartbeatInterval.name, heartbeats, "/cluster/controllers/config/broker.session.timeout.ms",
            true},
    Setting{keys::kBrokerHeartbeatInterval.name, heartbeat_answer, kNetwork, true},
    Setting{keys::kBrokerSessionTimeout.name, session, "/cluster/controllers/config/broker.session.timeout.ms", false,
            true}};
constexpr std::array kZookeeperSettings{
    Setting{keys::kZookeeperSessionTimeout.name, zookeeper_session, "/cluster/zookeeper/config/tickTime", false, true},
    Setting{keys::kInitLimit.name, init_limit, "/cluster/topics", true}};

// ---- expectations of a metric: why there will be no sample; empty: there may be ----

std::string other_coordination(const Scenario&, const ClusterSpec& spec, const measure::Metric& metric) {
  if (!metric.only || *metric.only == spec.coordination) return {};
  return fmt::format("'{}' is not measured with coordination \"{}\"; add \"coordination\": \"{}\" to this expectation",
                     metric.name, line(spec.coordination), line(*metric.only));
}

std::string no_failover(const Scenario& scenario, const ClusterSpec& spec, const measure::Metric& metric) {
  const bool calm = scenario.faults.empty() && !spec.workload.has<cluster::QuorumChange>() && !spec.raft_paper;
  if (metric.per != "failover" || !calm) return {};
  return fmt::format("'{}' is measured during a controller failover, but no fault in this scenario causes one",
                     metric.name);
}

std::string no_operation(const Scenario&, const ClusterSpec& spec, const measure::Metric& metric) {
  if (metric.per != "operation" || !spec.workload.create_topics.empty()) return {};
  return fmt::format("'{}' is measured on metadata operations, but the workload has none; add a workload with "
                     "\"create_topics\"",
                     metric.name);
}

constexpr std::array kNoSample{other_coordination, no_failover, no_operation};

/// Of the expectation that the cluster lives after the last fault.
std::string never_over(const Scenario& scenario) {
  for (const cluster::Fault& fault : scenario.faults) {
    const Time over = std::min(fault.at + cluster::span_of(fault.action).length.quantile(0), fault.until);
    if (over <= Time(scenario.duration)) continue;
    return fmt::format("this expectation is checked after the last fault, but '{}' ends at {}, after the end of the "
                       "run",
                       line(fault.action), line(over.time_since_epoch()));
  }
  return {};
}

// ---- saying it where the file states it ----

class Warner {
 public:
  Warner(const Value& root, Problems& problems) : root_(root), problems_(problems) {}

  void settings(const ClusterSpec& spec, std::span<const Setting> table) {
    const Cluster cluster(spec);
    for (const Setting& setting : table) {
      for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
        for (const NodeSpec& node : *nodes) {
          if (!cluster.has(node, setting.key)) continue;
          const Wrong wrong = setting.wrong(cluster, node);
          if (wrong.what.empty()) continue;
          const std::string value = std::to_string(recommended_value(cluster, node, setting.key, wrong));
          const cluster::Advice fix(cluster::Remedy::kSetTimeout,
                                    {std::string(setting.key), value, cluster.role_in_prose(node)});
          say(place(cluster, node, setting), setting.key,
              setting.has_remedy ? line(cluster::Problem{wrong.what, fix}) : wrong.what, setting.is_harmless);
        }
      }
    }
  }

  /// Each where the file first says something of the kind.
  void files(const ClusterSpec& spec) {
    for (const cluster::Problem& mistake : cluster::mistakes_in_files(spec)) {
      say(first_of_files(), mistake.what, line(mistake));
    }
    if (Cluster(spec).voters().size() != 2) return;
    const std::string count = "/cluster/controllers/count";
    say({find(count) != nullptr ? find(count) : &root_, count}, count,
        line(cluster::two_voters(spec.kraft_version > 0)));
  }

  /// What administrators ask for at once must fit into one batch of the log.
  void requests(const ClusterSpec& spec) {
    std::int64_t topics = 0;
    for (const cluster::TopicSpec& kind : spec.topics) topics += kind.count;
    const std::int64_t most = kraft::raft::Config().max_batch_bytes;
    const Value* workload = root_.find("workload");
    auto load = spec.workload.administration.begin();
    for (std::size_t i = 0; load != spec.workload.administration.end(); ++i) {
      const Value* stated = workload->items[i].find("administration");
      if (stated == nullptr) continue;
      const std::int64_t bytes = (load++)->throttle_bytes * topics;
      if (bytes <= most) continue;
      const std::string what = line(cluster::batch_too_large(topics, bytes, most));
      say({stated->find("throttle_bytes"), fmt::format("/workload/{}/administration/throttle_bytes", i)}, what, what);
    }
  }

  void expectations(const Scenario& scenario, const ClusterSpec& spec) {
    const Value* list = root_.find("expect");
    for (std::size_t i = 0; list != nullptr && i < list->items.size(); ++i) {
      const Value& expected = list->items[i];
      const Value* only = expected.find("coordination");
      if (only != nullptr && only->text != line(spec.coordination)) continue;
      const auto never = [&](const std::string& what) {
        if (!what.empty()) say({&expected, fmt::format("/expect/{}", i)}, what, what);
      };
      if (expected.find("verdict") != nullptr) {
        never(never_over(scenario));
      } else if (const Value* metric = expected.find("metric")) {
        for (const auto& no_sample : kNoSample) never(no_sample(scenario, spec, *measure::find_metric(metric->text)));
      }
    }
  }

 private:
  struct Stated {
    const Value* value;
    std::string pointer;
  };

  /// Where the file states the value that counts for a node, else what it contradicts, else the file.
  [[nodiscard]] Stated place(const Cluster& cluster, const NodeSpec& node, const Setting& setting) const {
    const bool broker = cluster::is_broker(node.id);
    const std::string name = cluster.name(node);
    for (const std::string& pointer :
         {fmt::format("/cluster/nodes/{}/config/{}", name, setting.key),
          fmt::format("/cluster/nodes/coordinator:{}/config/{}", broker ? 0 : node.id.value(), setting.key),
          fmt::format("/cluster/{}/config/{}", cluster.role(node), setting.key), std::string(setting.other)}) {
      if (const Value* stated = find(pointer)) return {stated, pointer};
    }
    return {&root_, {}};
  }

  [[nodiscard]] Stated first_of_files() const {
    const Value* nodes = find("/cluster/nodes");
    for (const Member& member : nodes->members) {
      for (const std::string_view key : {"voters", "cluster_id"}) {
        const Value* stated = member.value.find(key);
        if (stated != nullptr) return {stated, fmt::format("/cluster/nodes/{}/{}", member.name, key)};
      }
    }
    return {nodes, "/cluster/nodes"};
  }

  /// What stands there in the file, without going into lists.
  [[nodiscard]] const Value* find(std::string_view pointer) const {
    const Value* value = &root_;
    const auto tokens = pointer_tokens(pointer);
    for (std::size_t i = 0; value != nullptr && i < tokens->size(); ++i) value = value->find((*tokens)[i]);
    return value;
  }

  /// Once of each subject at each place: what is wrong with a role's value is wrong on all its nodes.
  void say(const Stated& at, std::string_view subject, const std::string& what, bool is_harmless = false) {
    if (said_.emplace(at.pointer, subject).second) problems_.add(at.value->place, at.pointer, what, {}, is_harmless);
  }

  const Value& root_;
  Problems& problems_;
  std::set<std::pair<std::string, std::string>> said_;
};

}  // namespace

std::vector<Mend> mends(const ClusterSpec& spec) {
  std::vector<Mend> found;
  const Cluster cluster(spec);
  const auto look = [&](const NodeSpec& node, const Setting& setting) {
    if (!cluster.has(node, setting.key)) return;
    const Wrong wrong = setting.wrong(cluster, node);
    if (wrong.what.empty()) return;
    Mend mend{.role = std::string(cluster.role(node)), .key = std::string(setting.key)};
    mend.stated = cluster.value(node, setting.key);
    mend.right = recommended_value(cluster, node, setting.key, wrong);
    const auto same = [&](const Mend& other) { return other.role == mend.role && other.key == mend.key; };
    if (std::ranges::none_of(found, same)) found.push_back(std::move(mend));
  };
  const bool kraft = spec.coordination == Coordination::kKraft;
  if (spec.raft_paper || spec.coordination == Coordination::kMigration) return found;
  for (const Setting& setting : kraft ? std::span<const Setting>(kKraftSettings) : kZookeeperSettings) {
    for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
      for (const NodeSpec& node : *nodes) look(node, setting);
    }
  }
  return found;
}

void warn(const Value& root, const Scenario& scenario, Problems& problems) {
  Warner warner(root, problems);
  for (const ClusterSpec& spec : scenario.clusters) {
    if (spec.coordination == Coordination::kMigration) continue;  // each half has its own scenarios to be warned of
    if (spec.coordination == Coordination::kZookeeper) {
      warner.settings(spec, kZookeeperSettings);
    } else if (!spec.raft_paper) {  // these studies choose time-outs to see them fail
      warner.settings(spec, kKraftSettings);
      warner.files(spec);
      warner.requests(spec);
    }
    warner.expectations(scenario, spec);
  }
}

}  // namespace kraftsim::scenario
