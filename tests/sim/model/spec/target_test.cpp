// Targets and the small texts of sim/model/host: what a scenario writes is what comes back.
#include "sim/model/spec/target.hpp"

#include <doctest/doctest.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"

using namespace kraftsim::cluster;
using Kind = Target::Kind;

TEST_CASE("every form of target is parsed and printed as it was written") {
  for (const char* text : {"controller:2", "zookeeper:1", "coordinator:3", "broker:15", "coordinator:leader",
                           "active_controller", "follower:any", "broker:any", "brokers", "coordinators", "*"}) {
    const auto target = parse_target(text);
    REQUIRE_MESSAGE(target.has_value(), text);
    CHECK(line(*target) == text);
  }
  CHECK(*parse_target("broker:15") == Target{.kind = Kind::kBroker, .number = 15});
  CHECK(*parse_target("coordinator:leader") == Target{.kind = Kind::kLeader, .number = 0});
}

TEST_CASE("what is no target is refused") {
  for (const char* text : {"", "broker", "broker:", "broker:0", "broker:-1", "broker:+1", "broker:01", "broker:1x",
                           "broker:99999999999", "Broker:1", "leader", "controller:leader", " *"}) {
    CHECK_MESSAGE(!parse_target(text).has_value(), text);
  }
}

TEST_CASE("a rack is named by its name; sets that are drawn have names of their own") {
  const Target rack = *parse_target("rack:eu-1a");
  CHECK(rack.kind == Kind::kRack);
  CHECK(rack.name == "eu-1a");
  CHECK(line(rack) == "rack:eu-1a");
  CHECK_FALSE(parse_target("rack:").has_value());
  for (const char* text : {"controller:any", "coordinator:any", "majority", "minority"}) {
    REQUIRE(parse_target(text).has_value());
    CHECK(line(*parse_target(text)) == text);
    CHECK_FALSE(is_fixed(*parse_target(text)));
  }
  CHECK(is_fixed(rack));
}

TEST_CASE("what is fixed means nodes of the cluster, a role none") {
  ClusterSpec spec;
  for (int i = 1; i <= 3; ++i) {
    spec.coordinators.emplace_back().id = coordinator_id(i);
    spec.brokers.emplace_back().id = broker_id(i);
  }
  spec.coordinators[1].rack = spec.brokers[2].rack = "b";
  const auto nodes = [&](const char* text) { return fixed_nodes(*parse_target(text), spec); };
  using Nodes = std::vector<NodeId>;
  CHECK(nodes("controller:2") == Nodes{NodeId(2)});
  CHECK(nodes("controller:4") == Nodes{});
  CHECK(nodes("zookeeper:2") == Nodes{});
  CHECK(nodes("rack:b") == Nodes{NodeId(2), NodeId(103)});
  CHECK(nodes("brokers") == Nodes{NodeId(101), NodeId(102), NodeId(103)});
  CHECK(nodes("*")->size() == 6);
  CHECK(nodes("broker:any") == std::nullopt);
  spec.coordination = Coordination::kZookeeper;
  CHECK(nodes("controller:2") == Nodes{});
  CHECK(nodes("zookeeper:2") == nodes("coordinator:2"));
}

TEST_CASE("the names offered in error messages are the forms") {
  const auto names = target_names();
  CHECK(names.size() == 21);
  CHECK(names.front() == "controller:<n>");
  CHECK(names.back() == "*");
}

TEST_CASE("a config value is what was set, else the key's default") {
  CHECK(kraftsim::keys::kTickTime.number({}) == 3000);
  CHECK(kraftsim::keys::kTickTime.number({{"tickTime", 2000}, {"other", 1}}) == 2000);
}

TEST_CASE("phases have the names of the result object") {
  CHECK(line(Phase::kPreVote) == "pre_vote");
  CHECK(line(Phase::kLastBrokerTold) == "last_broker_told");
  CHECK(line(Coordination::kZookeeper) == "zookeeper");
}

TEST_CASE("an observation is one line") {
  const Observation elected{.at = kraft::at_nanos(1'500'000'000),
                            .event = 42,
                            .node = NodeId(101),
                            .fact = PhaseReached{.phase = Phase::kElected, .epoch = 3, .cause = "fetch timeout"}};
  CHECK(line(elected) == "1.5s #42 n101 phase elected e3 cause=fetch timeout");
  const Observation none{.at = {}, .event = 0, .node = NodeId(1), .fact = ActiveControllerChanged{}};
  CHECK(line(none) == "0s #0 n1 active_controller none");
}
