// The coins are thrown so that most runs have a little of this and few have much: what is rare in a data centre too
// would otherwise hide what is common.
#include "sim/analysis/swarm/detail/draw_rare.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/analysis/swarm/dice.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"

namespace kraftsim::scenario {
namespace {

using kraft::Duration;
using std::chrono::milliseconds;

class RareDrawing {
 public:
  RareDrawing(std::uint64_t seed, Duration tempo, Duration length, Document& document)
      : seed_(seed), tempo_(tempo), length_(length), document_(document), faults_(document, length) {
    const Document& cluster = document["cluster"];
    voters_ = cluster["controllers"]["count"].get<std::int64_t>();
    observers_ = cluster["controllers"].value("observers", std::int64_t{0});
    brokers_ = cluster["brokers"]["count"].get<std::int64_t>();
  }

  void draw() {
    strikes("swarm groups", 1, 12, &RareDrawing::group);
    strikes("swarm absences", 1, 12, &RareDrawing::absence);
    strikes("swarm shapes", 1, 10, &RareDrawing::shape);
    strikes("swarm links", 1, 12, &RareDrawing::crowded_link);
    strikes("swarm slow disks", 1, 16, &RareDrawing::slow_disk);
    strikes("swarm collections", 1, 12, &RareDrawing::collection);
    if (has_small_snapshots()) strikes("swarm parts", 1, 2, &RareDrawing::parts_lost);
    if (observers_ > 0) strikes("swarm observers", 1, 3, &RareDrawing::observer);
    if (brokers_ > 0) strikes("swarm broker disks", 1, 8, &RareDrawing::broker_disk);
    rivals(Dice(seed_, "swarm rivals"));
    snapshots_by_time(Dice(seed_, "swarm snapshot times"));
    differences(Dice(seed_, "swarm differences"));
    sharing(Dice(seed_, "swarm sharing"));
    if (brokers_ > 0) clients(Dice(seed_, "swarm clients"));
    if (brokers_ > 0) elections(Dice(seed_, "swarm partition leaders"));
    if (brokers_ > 0) administration(Dice(seed_, "swarm administration"));
    if (brokers_ > 0) log_directories(Dice(seed_, "swarm log directories"));
    if (brokers_ > 0) timeouts(Dice(seed_, "swarm timeouts"));
  }

 private:
  using Strike = void (RareDrawing::*)(Dice&, Duration);

  /// A few strikes of one family, if its coin says so.
  void strikes(std::string_view stream, std::uint64_t of, std::uint64_t all, Strike strike) {
    Dice dice(seed_, stream);
    if (!dice.chance(of, all)) return;
    for (std::int64_t left = dice.weighted<std::int64_t>({{1, 3}, {2, 2}, {5, 1}}); left > 0; --left) {
      const Duration at = dice.in_ms(Duration(0), length_);
      (this->*strike)(dice, at);
    }
  }
  std::string a_while(Dice& dice) const { return duration_value(dice.in_ms(tempo_ / 10, tempo_ * 4)); }
  std::string a_controller(Dice& dice) const { return fmt::format("controller:{}", dice.one_to(voters_ + observers_)); }
  std::string a_broker(Dice& dice) const { return fmt::format("broker:{}", dice.one_to(brokers_)); }
  std::string somebody(Dice& dice) const {
    return brokers_ > 0 && dice.chance(1, 4) ? a_broker(dice) : a_controller(dice);
  }

  /// Many at once.
  void group(Dice& dice, Duration at) {
    const char* who = dice.weighted<const char*>(
        {{"majority", 3}, {"minority", 3}, {"coordinators", 2}, {"*", 1}, {brokers_ > 0 ? "brokers" : "majority", 1}});
    Document what{{"node", who}};
    switch (dice.rng().below(4)) {
      case 0: what["for"] = a_while(dice); return faults_.add(at, "pause", std::move(what));
      case 1: what["restart_after"] = a_while(dice); return faults_.add(at, "stop", std::move(what));
      default: break;
    }
    what["restart_after"] = a_while(dice);
    what["machine"] = dice.chance(1, 2);
    what["unsynced"] = dice.weighted<const char*>({{"lost", 2}, {"kept", 1}, {"torn", 1}, {"random", 2}});
    faults_.add(at, "crash", std::move(what));
  }

  /// Nodes that share a process, or the cores of a machine.
  void sharing(Dice dice) {
    if (brokers_ > 0 && dice.chance(1, 8)) document_["cluster"]["combined"] = true;
    if (!dice.chance(1, 8)) return;
    const char* who = dice.chance(1, 2) ? "*" : "coordinators";
    document_["cluster"]["machines"] = Document::array({{{"nodes", who}, {"cores", dice.one_to(4)}}});
  }

  /// Gone until somebody starts it, or for good.
  void absence(Dice& dice, Duration at) {
    const std::string node = somebody(dice);
    faults_.add(at, dice.chance(1, 4) ? "stop" : "crash", {{"node", node}});
    if (dice.chance(2, 3)) faults_.add(at + dice.in_ms(milliseconds(1), tempo_ * 4), "start", {{"node", node}});
  }

  /// Partitions by their pairs of nodes, or with somebody in between.
  void shape(Dice& dice, Duration at) {
    Document what{{"for", a_while(dice)}};
    if (voters_ >= 3 && dice.chance(1, 2)) {
      what["bridge"] = dice.chance(1, 3) ? std::string("coordinator:leader") : a_controller(dice);
    } else if (voters_ >= 2 && dice.chance(2, 3)) {
      Document links = Document::array();
      for (std::int64_t left = dice.one_to(voters_); left > 0; --left) {
        const std::int64_t one = dice.one_to(voters_);
        const std::int64_t other = 1 + (one - 1 + dice.one_to(voters_ - 1)) % voters_;
        links.push_back({fmt::format("controller:{}", one), fmt::format("controller:{}", other)});
      }
      what["links"] = std::move(links);
    } else {
      what["isolate"] = {dice.chance(1, 2) ? std::string("minority") : somebody(dice)};
    }
    faults_.add(at, "partition", std::move(what));
  }

  [[nodiscard]] bool has_small_snapshots() const {
    return document_["cluster"]["controllers"]["config"].contains(keys::kQuorumFetchSnapshotMaxBytes.name);
  }
  /// Who comes back so far behind that it takes a snapshot gets its parts slowly, and some not at all, or when it has
  /// given its leader up.
  void parts_lost(Dice& dice, Duration at) {
    const bool is_broker = brokers_ > 0 && dice.chance(1, 2);
    const std::string node = is_broker ? a_broker(dice) : a_controller(dice);
    const Duration back = tempo_ * dice.one_to(3);
    faults_.add(at, "crash", {{"node", node}, {"wipe", is_broker}, {"restart_after", duration_value(back)}});
    const Duration longest = dice.chance(1, 2) ? tempo_ / 8 : tempo_ * 2;
    Document slow{{"from", {"coordinator:leader"}}, {"to", {node}}};
    slow["for"] = duration_value(tempo_ * dice.one_to(6));
    Document flaky = slow;
    slow["latency"] = duration_value(dice.in_ms(milliseconds(1), longest));
    flaky["down"] = a_while(dice);
    flaky["up"] = duration_value(dice.in_ms(tempo_ / 10, tempo_));
    faults_.add(at + back, "bad_link", std::move(slow));
    faults_.add(at + back, "flaky", std::move(flaky));
  }

  /// Too narrow for its load, or full of segments that come twice or late.
  void crowded_link(Dice& dice, Duration at) {
    Document what{{"from", {somebody(dice)}}, {"to", {"*"}}, {"both", dice.chance(1, 2)}, {"for", a_while(dice)}};
    if (dice.chance(1, 2)) what["bandwidth"] = dice.weighted<const char*>({{"100kbit/s", 1}, {"1Mbit/s", 2}});
    if (dice.chance(1, 2)) what["duplicate"] = 0.25;
    if (dice.chance(1, 2) || what.size() == 4) what["reorder"] = 0.25;
    faults_.add(at, "bad_link", std::move(what));
  }

  void slow_disk(Dice& dice, Duration at) {
    Document what{{"node", somebody(dice)}, {"for", a_while(dice)}};
    if (dice.chance(1, 2)) {
      what["write"] = duration_value(dice.in_ms(milliseconds(1), std::max<Duration>(tempo_ / 10, milliseconds(1))));
    } else {
      what["bandwidth"] = dice.weighted<const char*>({{"100kbit/s", 1}, {"10Mbit/s", 2}});
    }
    faults_.add(at, "slow_disk", std::move(what));
  }

  void collection(Dice& dice, Duration at) {
    const char* gc = dice.weighted<const char*>(
        {{"g1_6gb", 1}, {"g1_128gb", 3}, {"zgc", 1}, {"full_1gb", 1}, {"mixture", 2}});
    faults_.add(at, "pause", {{"node", somebody(dice)}, {"gc", gc}});
  }

  /// Controllers that do not vote, or not yet: struck by number, as roles do not reach them.
  void observer(Dice& dice, Duration at) {
    const std::string node = fmt::format("controller:{}", voters_ + dice.one_to(observers_));
    switch (dice.rng().below(3)) {
      case 0:
        return faults_.add(at, "crash", {{"node", node}, {"restart_after", a_while(dice)}, {"unsynced", "random"}});
      case 1: return faults_.add(at, "pause", {{"node", node}, {"for", a_while(dice)}});
      default: return faults_.add(at, "cut", {{"from", {node}}, {"to", {"*"}}, {"both", true}, {"for", a_while(dice)}});
    }
  }

  /// Nobody counts on a broker's copy of the metadata: it may lose it in any way.
  void broker_disk(Dice& dice, Duration at) {
    const std::string node = a_broker(dice);
    const Duration dies = at + dice.in_ms(Duration(0), tempo_);
    const std::string restart_after = a_while(dice);
    faults_.break_disk(
        dice, {.node = node, .at = at, .lies_for = tempo_ * 2, .dies = dies, .restart_after = restart_after});
  }

  /// Who was too late hears of what may never be committed, unless the controller waits with its answer.
  void rivals(Dice dice) {
    if (!document_.contains("workload") || !dice.chance(1, 3)) return;
    for (Document& load : document_["workload"]) {
      if (load.contains("create_topics")) load["create_topics"]["rivals"] = dice.one_to(2);
    }
  }

  /// Producers and consumers; a follower is given up at a pace that fits the run.
  void clients(Dice dice) {
    if (!dice.chance(1, 4)) return;
    if (!document_.contains("workload")) document_["workload"] = Document::array();
    const std::int64_t acks = dice.weighted<std::int64_t>({{0, 4}, {1, 2}, {2, 1}});
    const std::int64_t every = dice.weighted<std::int64_t>({{20, 1}, {100, 2}});
    document_["workload"].push_back(
        {{"clients",
          {{"producers", dice.one_to(3)},
           {"consumers", dice.one_to(2) - 1},
           {"acks", std::array{"all", "1", "0"}[static_cast<std::size_t>(acks)]},
           {"every", duration_value(milliseconds(every))},
           {"partitions", dice.one_to(6)}}}});
    Document& config = document_["cluster"]["brokers"]["config"];
    const std::int64_t fetch = tempo_ / milliseconds(1);
    config[keys::kMinInsyncReplicas.name] = dice.one_to(2);
    config[keys::kReplicaLagTimeMax.name] = fetch * dice.weighted<std::int64_t>({{2, 1}, {8, 2}});
    config[keys::kReplicaFetchWaitMax.name] = fetch / dice.weighted<std::int64_t>({{2, 1}, {8, 2}});
    sometimes(dice, config, keys::kReplicaFetchBackoff.name, {100, 3000});
    sometimes(dice, config, keys::kReplicaSocketTimeout.name, {5000, 20'000});
    sometimes(dice, config, keys::kRequestTimeout.name, {5000, 20'000});
    Document& client = document_["workload"].back()["clients"]["config"] = Document::object();
    sometimes(dice, client, keys::kRequestTimeout.name, {2000, 5000});
    sometimes(dice, client, keys::kDeliveryTimeout.name, {31'000, 60'000});
    sometimes(dice, client, keys::kMetadataMaxAge.name, {1000, 5000});
    sometimes(dice, client, keys::kFetchMaxWait.name, {100, 1500});
  }

  /// Sets the key to one of two values in a quarter of the scenarios.
  static void sometimes(Dice& dice, Document& config, const char* key, std::array<std::int64_t, 2> values) {
    if (dice.chance(1, 4)) config[key] = values[dice.chance(1, 2) ? 0 : 1];
  }

  static void connections(Dice& dice, Document& config) {
    sometimes(dice, config, keys::kSocketConnectionSetupTimeout.name, {2000, 5000});
    sometimes(dice, config, keys::kSocketConnectionSetupTimeoutMax.name, {5000, 10'000});
    sometimes(dice, config, keys::kConnectionsMaxIdle.name, {300, -1});
  }

  void timeouts(Dice dice) {
    if (dice.chance(1, 2)) document_["cluster"]["uptime"] = "0s";
    if (!dice.chance(1, 2)) return;
    Document& controllers = document_["cluster"]["controllers"]["config"];
    sometimes(dice, controllers, keys::kUncleanLeaderElectionInterval.name, {200, 3000});
    connections(dice, controllers);
    if (dice.chance(1, 4)) controllers[keys::kControllerPeriodicTasks.name] = 0;
    if (dice.chance(1, 4)) controllers[keys::kQuorumBeginEpochSilentOnly.name] = 0;
    Document& brokers = document_["cluster"]["brokers"]["config"];
    connections(dice, brokers);
    sometimes(dice, brokers, keys::kControllerSocketTimeout.name, {3000, 10'000});
    if (dice.chance(1, 4)) brokers[keys::kControlledShutdownEnable.name] = false;
  }

  /// Who may lead a partition whose in-sync replicas are all gone. Unclean elections lose records by design, which
  /// producers would notice.
  void elections(Dice dice) {
    if (!dice.chance(1, 8)) return;
    Document& config = document_["cluster"]["controllers"]["config"];
    if (dice.chance(1, 2)) config[keys::kEligibleLeaderReplicasVersion.name] = 0;
    bool writes = false;
    for (const Document& load : document_.value("workload", Document::array())) writes |= load.contains("clients");
    if (!writes && dice.chance(1, 2)) config[keys::kUncleanLeaderElectionEnable.name] = 1;
  }

  /// Somebody changes whatever else a controller decides on; leaders go back where they should be.
  void administration(Dice dice) {
    if (dice.chance(1, 4)) {
      if (!document_.contains("workload")) document_["workload"] = Document::array();
      const std::int64_t every = dice.weighted<std::int64_t>({{20, 1}, {100, 2}});
      document_["workload"].push_back({{"administration", {{"every", duration_value(milliseconds(every))}}}});
    }
    Document& config = document_["cluster"]["controllers"]["config"];
    if (dice.chance(1, 4)) config[keys::kLeaderImbalanceCheckInterval.name] = dice.one_to(5);
    if (dice.chance(1, 8)) config[keys::kAutoLeaderRebalanceEnable.name] = 0;
  }

  /// Brokers with several log directories, of which some fail; not the first, without which a broker is gone for good.
  void log_directories(Dice dice) {
    if (!dice.chance(1, 8)) return;
    Document& brokers = document_["cluster"]["brokers"];
    brokers["log_dirs"] = 3;
    if (dice.chance(1, 2)) brokers["config"][keys::kLogDirFailureTimeout.name] = tempo_ * 8 / milliseconds(1);
    for (std::int64_t left = dice.one_to(3); left > 0; --left) {
      const Duration at = dice.in_ms(Duration(0), length_);
      const std::string node = a_broker(dice);
      faults_.add(at, "fail_log_dir", {{"node", node}, {"directory", 1 + dice.one_to(2)}});
    }
  }

  /// Kafka's hour and week do not pass in a run of seconds.
  void snapshots_by_time(Dice dice) {
    if (!dice.chance(1, 6)) return;
    const std::int64_t fetch = tempo_ / milliseconds(1);
    const std::int64_t interval = fetch * dice.weighted<std::int64_t>({{1, 1}, {3, 2}});
    const std::int64_t retention = fetch * dice.weighted<std::int64_t>({{2, 1}, {6, 2}});
    for (const char* role : {"controllers", "brokers"}) {
      Document& config = document_["cluster"][role]["config"];
      config[keys::kMetadataLogMaxSnapshotInterval.name] = interval;
      config[keys::kMetadataMaxRetentionTime.name] = retention;
      config[keys::kMetadataLogCleanInterval.name] = fetch;
    }
  }

  /// One node has a configuration of its own, or a clock that is wrong from the start.
  void differences(Dice dice) {
    if (!dice.chance(1, 8)) return;
    const std::int64_t fetch = tempo_ / milliseconds(1);
    const std::string node = a_controller(dice);
    Document what = Document::object();
    if (dice.chance(1, 2)) {
      what["config"] = {{keys::kQuorumFetchTimeout.name, fetch * dice.weighted<std::int64_t>({{1, 1}, {2, 1}})},
                        {keys::kQuorumRetryBackoff.name, dice.weighted<std::int64_t>({{5, 1}, {200, 1}})}};
    } else {
      what["clock"] = {{"ahead", duration_value(dice.in_ms(Duration(0), tempo_ * 10))},
                       {"drift_ppm", dice.weighted<std::int64_t>({{0, 1}, {1'000, 1}, {-1'000, 1}})}};
    }
    document_["cluster"]["nodes"][node] = std::move(what);
  }

  std::uint64_t seed_;
  Duration tempo_;
  Duration length_;
  Document& document_;
  DrawnFaults faults_;
  std::int64_t voters_ = 0;
  std::int64_t observers_ = 0;
  std::int64_t brokers_ = 0;
};

}  // namespace

void draw_rare(std::uint64_t seed, Duration tempo, Duration length, Document& document) {
  RareDrawing(seed, tempo, length, document).draw();
}

}  // namespace kraftsim::scenario
