// What each network fault does to links, and what TCP makes of it for the processes.
#include "tests/fault/story.hpp"
#include "tests/sim/model/world/lab.hpp"

#include <algorithm>

using namespace kraftsim::scenario;
using kraftsim::engine::Quantiles;
using kraftsim::world::at;
using kraftsim::world::Lab;
using kraftsim::world::LinkDamage;
using kraftsim::world::Log;
using kraftsim::world::n;
using kraftsim::world::text;

TEST_CASE("partition into groups") {
  Story story(R"({"at": "2s", "partition": {"groups": [["controller:1"], ["controller:2", "brokers"]], "for": "3s"}})");
  story.until(3s);
  CHECK_FALSE(story.reaches(1, 2));
  CHECK_FALSE(story.reaches(2, 1));
  CHECK(story.world().is_cut(coordinator_id(1), broker_id(3)));
  CHECK(story.reaches(1, 3));  // in no group
  CHECK(story.until(6s).reaches(1, 2));
}

TEST_CASE("partition that isolates one node") {
  Story story(R"({"at": "2s", "partition": {"isolate": "active_controller", "for": "3s"}})");
  const NodeId leader = story.until(1s).leader();
  story.until(3s);
  for (int i = 1; i <= 3; ++i) {
    if (coordinator_id(i) != leader) CHECK(story.world().is_cut(leader, coordinator_id(i)));
    CHECK(story.world().is_cut(broker_id(i), leader));
  }
  CHECK(story.until(4500ms).leader() != leader);
}

TEST_CASE("cut in one direction") {
  Story story(R"({"at": "2s", "cut": {"from": "controller:1", "to": "controller:2", "for": "3s"}})");
  story.until(3s);
  CHECK_FALSE(story.reaches(1, 2));
  CHECK(story.reaches(2, 1));
  CHECK(story.until(6s).reaches(1, 2));
}

TEST_CASE("cut of a random minority") {
  Story story(R"({"at": "2s", "cut": {"from": "minority", "to": "*", "both": true, "for": "3s"}})", {.controllers = 5});
  story.until(3s);
  int isolated = 0;
  for (int i = 1; i <= 5; ++i) {
    isolated += story.world().is_cut(coordinator_id(i), broker_id(1)) ? 1 : 0;
  }
  CHECK(isolated == 2);
}

TEST_CASE("partition with a bridge") {
  Story story(R"({"at": "2s", "partition": {"bridge": "controller:3", "for": "3s"}})", {.controllers = 5});
  story.until(3s);
  int cut = 0;
  for (const int a : {1, 2, 4, 5}) {
    CHECK(story.reaches(3, a));
    CHECK(story.reaches(a, 3));
    for (const int b : {1, 2, 4, 5}) cut += a != b && !story.reaches(a, b) ? 1 : 0;
  }
  CHECK(cut == 8);  // two halves of two
}

TEST_CASE("partition of the links that are named") {
  Story story(R"({"at": "2s", "partition": {"links": [["controller:1", "controller:2"], ["controller:3", "broker:1"]],
                 "for": "3s"}})");
  story.until(3s);
  CHECK_FALSE(story.reaches(1, 2));
  CHECK_FALSE(story.reaches(2, 1));
  CHECK(story.world().is_cut(coordinator_id(3), broker_id(1)));
  CHECK(story.world().is_cut(broker_id(1), coordinator_id(3)));
  CHECK(story.reaches(1, 3));
  CHECK_FALSE(story.world().is_cut(coordinator_id(1), broker_id(1)));
  CHECK(story.until(6s).reaches(1, 2));
}

TEST_CASE("partition as a ring of majorities") {
  Story story(R"({"at": "2s", "partition": {"majorities_ring": "coordinators", "for": "3s"}})", {.controllers = 5});
  story.until(3s);
  std::vector<std::vector<int>> seen;
  for (int a = 1; a <= 5; ++a) {
    std::vector<int> others;
    for (int b = 1; b <= 5; ++b) {
      if (story.reaches(a, b)) others.push_back(b);
    }
    CHECK(others.size() == 3);  // itself included: a majority
    CHECK(std::ranges::find(seen, others) == seen.end());
    seen.push_back(others);
  }
}

TEST_CASE("partition at random") {
  Story story(R"({"at": "2s", "every": "2s", "times": 4, "partition": {"random": "*", "for": "1s"}})");
  story.end();
  auto executed = story.executed();
  CHECK(executed.size() == 4);
  for (std::string& each : executed) each.erase(0, each.find("partition"));
  std::ranges::sort(executed);
  CHECK(std::ranges::adjacent_find(executed) == executed.end());  // no two alike
}

TEST_CASE("flaky link with a period") {
  Story story(R"({"at": "2s", "flaky": {"from": "controller:1", "to": "controller:2", "down": "310ms", "up": "150ms",
                 "for": "2s"}})");
  CHECK_FALSE(story.until(2100ms).reaches(1, 2));
  CHECK(story.until(2310ms).reaches(1, 2));
  CHECK_FALSE(story.until(2460ms).reaches(1, 2));
  CHECK(story.until(2770ms).reaches(1, 2));
  CHECK_FALSE(story.until(3900ms).reaches(1, 2));  // down when it ends
  CHECK(story.until(4001ms).reaches(1, 2));
  CHECK(story.until(4100ms).reaches(1, 2));
}

TEST_CASE("half-working link: half of the segments lost below TCP") {
  Lab lab(2);
  lab.connect({{0, 1}});
  const auto damage = lab.world.damage_link(n(0), n(1), LinkDamage{.loss_millionths = 500'000});
  for (int i = 0; i < 40; ++i) lab.world.request(n(0), n(1), text(std::to_string(i)));
  const Log& log = lab.run(300s);
  REQUIRE(log.size() == 40);  // all of them, once, in order …
  for (std::size_t i = 0; i < 40; ++i) CHECK(log[i].ends_with(" " + std::to_string(i)));
  const bool took_seconds = log.back().find("ms") == std::string::npos;
  CHECK((took_seconds || std::stod(log.back()) > 200));  // … and after a retransmission timeout
  lab.world.mend_link(n(0), n(1), damage);
  lab.log.clear();
  lab.world.request(n(0), n(1), text("mended"));
  CHECK(lab.run(301s) == Log{"300.001s 1<-0 mended"});
}

TEST_CASE("half-working link: a cluster lives on it and is slower") {
  Story whole(R"({"at": "1s", "start": {"node": "broker:1"}})");
  Story story(R"({"at": "1s", "bad_link": {"from": "coordinators", "to": "coordinators", "loss": 0.5, "for": "18s"}})");
  const auto slowest = [](const RunResult& result) {
    return *std::ranges::max_element(result.measures.commit.total_ns);
  };
  CHECK(slowest(whole.end().result()) < 100'000'000);
  CHECK(slowest(story.end().result()) >= 200'000'000);  // the first retransmission time-out
}

TEST_CASE("duplication below TCP") {
  auto options = kraftsim::world::plain_options();
  options.trace = true;
  Lab lab(2, options);
  lab.connect({{0, 1}});
  (void)lab.world.damage_link(n(0), n(1), LinkDamage{.duplicate_millionths = 1'000'000});
  for (int i = 0; i < 3; ++i) lab.world.request(n(0), n(1), text(std::to_string(i)));
  CHECK(lab.run(20ms).size() == 3);
  CHECK(std::ranges::count_if(lab.world.trace().entries(), [](const auto& entry) {
          return entry.text.find("[a duplicate, dropped]") != std::string::npos;
        }) == 3);
}

TEST_CASE("reordering below TCP") {
  Lab lab(2);
  lab.connect({{0, 1}});
  const auto damage = lab.world.damage_link(n(0), n(1), LinkDamage{.reorder_millionths = 1'000'000});
  lab.world.request(n(0), n(1), text("overtaken"));
  lab.world.mend_link(n(0), n(1), damage);
  lab.world.request(n(0), n(1), text("behind it"));
  CHECK(lab.run(20ms) == Log{"13ms 1<-0 overtaken", "13.000001ms 1<-0 behind it"});
}

TEST_CASE("latency step and spikes") {
  Lab lab(2);
  lab.connect({{0, 1}});
  const auto step = lab.world.damage_link(n(0), n(1), LinkDamage{.latency = Quantiles(5ms)});
  const auto spike = lab.world.damage_link(n(0), n(1), LinkDamage{.latency = Quantiles(40ms)});
  lab.world.request(n(0), n(1), text("both"));
  lab.world.mend_link(n(0), n(1), spike);
  CHECK(lab.run(60ms) == Log{"56ms 1<-0 both"});
  lab.log.clear();
  lab.world.request(n(0), n(1), text("step"));
  CHECK(lab.run(70ms) == Log{"66ms 1<-0 step"});
  lab.world.mend_link(n(0), n(1), step);

  Story story(R"({"at": "2s", "every": "3s", "until": "11s",
                 "bad_link": {"from": "*", "to": "*", "latency": {"p50": "2ms", "p99": "90ms"}, "for": "1s"}})");
  CHECK(story.end().executed().size() == 3);
}

TEST_CASE("bandwidth") {
  Lab lab(2);
  lab.connect({{0, 1}});
  (void)lab.world.damage_link(n(0), n(1), LinkDamage{.bandwidth_bytes_per_s = 100'000});
  lab.world.request(n(0), n(1), text("first", 1000));
  lab.world.request(n(0), n(1), text("second", 1000));
  CHECK(lab.run(40ms) == Log{"21.52ms 1<-0 first", "32.04ms 1<-0 second"});
  Story story(R"({"at": "2s", "bad_link": {"from": "*", "to": "active_controller", "bandwidth": "1kB/s",
                 "for": "9s"}})");
  CHECK(story.end().executed().size() == 1);
}

TEST_CASE("bandwidth: no message waits for bytes of an earlier damage, or of a dead process") {
  Lab lab(2);
  lab.connect({{0, 1}});
  const auto narrow = [&] { return lab.world.damage_link(n(0), n(1), LinkDamage{.bandwidth_bytes_per_s = 1'000}); };
  const auto first = narrow();
  lab.world.request(n(0), n(1), text("an hour's worth", 3'600'000));
  SUBCASE("mended") {
    lab.world.mend_link(n(0), n(1), first);
    (void)narrow();
    CHECK(lab.world.now() < at(1s));
    lab.world.disconnect(n(0), n(1));
    lab.world.request(n(0), n(1), text("a", 1'000));
  }
  SUBCASE("dead") {
    lab.world.crash(n(0));
    lab.world.start(n(0));
  }
  CHECK(lab.run(60s, [&](const kraftsim::world::What& what) {
    if (holds_alternative<kraftsim::world::Started>(what)) lab.world.request(n(0), n(1), text("a", 1'000));
  }).back().ends_with("1<-0 a"));
}

TEST_CASE("slow connects") {
  Lab lab(3);
  (void)lab.world.damage_link(n(0), n(1), LinkDamage{.connect = Quantiles(700ms)});
  lab.world.request(n(0), n(1), text("slow"));
  lab.world.request(n(0), n(2), text("quick"));
  CHECK(lab.run(1s) == Log{"3ms 2<-0 quick", "703ms 1<-0 slow"});
  Story story(R"({"at": "2s", "bad_link": {"from": "*", "to": "*", "connect": "400ms"}},
                 {"at": "4s", "crash": {"node": "active_controller", "restart_after": "1s"}})");
  CHECK(story.end().executed().size() == 2);
}

TEST_CASE("unreachable endpoint") {
  Lab lab(3);
  lab.connect({{0, 1}});
  (void)lab.world.damage_link(n(0), n(1), LinkDamage{.unreachable = true});
  (void)lab.world.damage_link(n(2), n(1), LinkDamage{.unreachable = true});
  lab.world.request(n(0), n(1), text("on a connection that stands"));
  lab.world.request(n(2), n(1), text("on a new one"));
  CHECK(lab.run(11s) == Log{"11ms 1<-0 on a connection that stands", "10.01s 2 lost server 1"});
  Story story(R"({"at": "2s", "bad_link": {"from": "*", "to": "controller:1", "unreachable": true, "for": "9s"}})");
  CHECK(story.end().executed().size() == 1);
}

TEST_CASE("half-working link: an ensemble of ZooKeeper comes back from it") {
  const Scenario scenario = read_file("scenarios/link_half_works.json");
  for (const std::uint64_t seed : {1U, 2U}) {
    CAPTURE(seed);
    const RunResult result = run(scenario, Coordination::kZookeeper, seed, {});
    CHECK(result.verdict == Verdict::kHeld);
    CHECK(result.expect.at(0).held == true);
  }
}

// ---- combined nodes ----

namespace {

/// Whether the network affects exactly the links between the processes of these numbers, in all their roles.
void check_processes(const Story& story, const auto& is_affected) {
  for (int from = 1; from <= 3; ++from) {
    for (int to = 1; to <= 3; ++to) {
      for (const NodeId sender : {coordinator_id(from), broker_id(from)}) {
        for (const NodeId receiver : {coordinator_id(to), broker_id(to)}) {
          CAPTURE(sender.value());
          CAPTURE(receiver.value());
          CHECK(story.world().is_whole(sender, receiver) == (from == to || !is_affected(from, to)));
        }
      }
    }
  }
}

}  // namespace

TEST_CASE("a network fault on one role of a combined node affects both") {
  for (const std::string role : {"controller", "broker"}) {
    const auto with = [&](const char* fault) {
      return R"({"at": "2s", )" + fmt::format(fmt::runtime(fault), role) + "}";
    };
    const auto isolated = [](int from, int to) { return from == 1 || to == 1; };
    const auto outbound = [](int from, int) { return from == 1; };
    const auto pair = [](int from, int to) { return from + to == 3; };
    const auto check = [&](const char* fault, const auto& is_affected) {
      CAPTURE(with(fault));
      Story story(with(fault), kCombined);
      check_processes(story.until(3s), is_affected);
    };
    check(R"("partition": {{"isolate": "{0}:1"}})", isolated);
    check(R"("partition": {{"groups": [["{0}:1"], ["{0}:2", "controller:3"]]}})", isolated);
    check(R"("partition": {{"links": [["{0}:1", "broker:2"]]}})", pair);
    check(R"("partition": {{"links": [["{0}:1", "*"]]}})", isolated);
    check(R"("partition": {{"bridge": "{0}:3"}})", pair);
    check(R"("cut": {{"from": "{0}:1", "to": "*"}})", outbound);
    check(R"("cut": {{"from": "{0}:1", "to": "controller:2", "both": true}})", pair);
    check(R"("flaky": {{"from": "{0}:1", "to": "*", "both": true, "down": "2s", "up": "2s"}})", isolated);
    check(R"("bad_link": {{"from": "{0}:1", "to": "*", "latency": "5ms"}})", outbound);
    check(R"("bad_link": {{"from": "*", "to": "*", "latency": "5ms"}})", [](int, int) { return true; });
  }
}

TEST_CASE("a random partition keeps the roles of a combined node together") {
  for (int second = 1; second <= 3; ++second) {
    Story story(fmt::format(R"({{"at": "{}s", "partition": {{"random": "*"}}}})", second), kCombined);
    story.until(4s);
    check_processes(story, [&](int from, int to) { return !story.reaches(from, to); });
    CHECK_FALSE((story.reaches(1, 2) && story.reaches(1, 3)));
  }
}

TEST_CASE("a network fault that names the roles of a combined node on different sides separates them") {
  for (const char* fault : {R"({"at": "2s", "partition": {"groups": [["coordinators"], ["brokers"]]}})",
                            R"({"at": "2s", "cut": {"from": "brokers", "to": "coordinators"}})"}) {
    Story story(fault, kCombined);
    story.until(3s);
    CHECK(story.world().is_cut(broker_id(1), coordinator_id(1)));
    CHECK(story.world().is_cut(broker_id(1), coordinator_id(2)));
    CHECK(story.reaches(1, 2));
    CHECK_FALSE(story.world().is_cut(broker_id(1), broker_id(2)));
  }
}
