// The playground's requests, without a page.
#include "sim/web/playground.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "core/base/digest.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

namespace playground_test {
namespace {

using kraftsim::scenario::Document;

const std::string kScenario = R"({"version": 1, "description": "d", "duration": "30s", // a comment
    "coordination": ["kraft", "zookeeper"], "cluster": {"topics": [{"partitions": 6, "replication": 3}]},
    "workload": [{"create_topics": {"every": "500ms", "partitions": 1, "replication": 3}}],
    "faults": [{"at": "20s", "pause": {"node": "broker:3", "for": "2s"}},
               {"at": "15s", "partition": {"isolate": "broker:2"}}]})";

struct Session {
  kraftsim::web::Playground playground{};
  Document work{{"text", kScenario}, {"seed", "7"}, {"mode", "kraft"}, {"faults", Document::array()}};

  Document ask(const char* what, std::int64_t seconds = 0, Document request = Document::object()) {
    request.update({{"do", what}, {"work", work}, {"now_ns", seconds * 1'000'000'000}});
    return Document::parse(playground.answer(request.dump()));
  }
  void inject(std::int64_t seconds, const char* fault) {
    work = ask("inject", seconds, {{"fault", Document::parse(fault)}});
  }
};

Document find_by(const Document& list, const char* key, const std::string& value) {
  const auto found = std::ranges::find_if(list, [&](const Document& item) { return item.at(key) == value; });
  REQUIRE(found != list.end());
  return *found;
}
Document tile(const Document& view, const char* key) {
  return find_by(view.at("clusters").back().at("tiles"), "key", key);
}
Document node(const Document& view, const char* name) {
  return find_by(view.at("clusters").back().at("nodes"), "name", name);
}

}  // namespace

TEST_CASE("a view depends only on the work and the time, and not on the requests before it") {
  Session played;
  played.work["mode"] = "both";
  for (const auto& [seconds, fault] :
       {std::pair(2, R"({"crash": {"node": "active_controller", "restart_after": "5s"}})"),
        std::pair(2, R"({"pause": {"node": "broker:1", "for": "1s"}})"),
        std::pair(16, R"({"at": "18s", "every": "3s", "stall_disk": {"node": "coordinator:1", "for": "1s"}})")}) {
    played.ask("view", seconds);
    played.inject(seconds, fault);
    CHECK(played.ask("view", seconds) == Session{.work = played.work}.ask("view", seconds));
  }
  for (const int seconds : {25, 30, 4})
    CHECK(played.ask("view", seconds) == Session{.work = played.work}.ask("view", seconds));
}

TEST_CASE("the export reproduces the run that is shown") {
  Session session;
  session.work["mode"] = "zookeeper";
  session.inject(2, R"({"crash": {"node": "active_controller"}})");
  const Document exported = session.ask("export");
  const auto scenario = kraftsim::scenario::read_text(exported.at("text").get<std::string>(), "kept.json");
  const std::string digest = kraft::hex(run(scenario, scenario.coordination.front(), scenario.replay.seed, {}).digest);
  CHECK(exported.at("digests") == Document{{"ZooKeeper", digest}});
  CHECK(session.ask("view", 30).at("result").get<std::string>().contains(digest));

  session.work = {{"text", exported.at("text")}, {"seed", "7"}, {"mode", ""}, {"faults", Document::array()}};
  CHECK(session.ask("export").at("change") == "");
  std::string text = exported.at("text");
  session.work["text"] = text.replace(text.find(digest), digest.size(), "0123456789abcdef");
  CHECK(session.ask("export").at("change").get<std::string>().contains("0123456789abcdef"));
}

TEST_CASE("a fault shows in the tiles and the nodes at the time of its injection") {
  Session session;
  CHECK(tile(session.ask("view", 5), "verdict").at("tone") == "ok");
  session.inject(5, R"({"crash": {"node": "broker:1"}})");
  const Document view = session.ask("view", 5);
  CHECK(tile(view, "offline").at("tone") == "bad");
  CHECK(tile(view, "offline").at("text") != "0");
  CHECK(tile(view, "brokers").at("text") == "2 / 3");
  CHECK(node(view, "broker 1").at("state") == "down");
  CHECK(node(view, "broker 1").at("held_by") == 2);
  CHECK(node(session.ask("view", 28), "broker 2").at("notes") == Document{"fenced"});
  CHECK(tile(session.ask("view", 30), "verdict").at("text") == "DEGRADED");
}

TEST_CASE("the scenario's own faults are ended and removed in its text") {
  Session session;
  const Document partition = session.ask("view", 17).at("faults").at(0);
  CHECK(partition.at("number") == 1);  // the list is in order of time
  CHECK(partition.at("can_end") == true);
  for (const int seconds : {18, 17}) session.work = session.ask("end", seconds, {{"number", 1}});
  CHECK(session.work.at("text").get<std::string>().ends_with(R"("broker:2"}, "until": "17s"}]})"));
  CHECK(node(session.ask("view", 16), "broker 2").at("state") == "isolated");
  CHECK(node(session.ask("view", 17), "broker 2").at("state") == "running");
  for (const int number : {0, 1}) {
    Session other{.work = session.ask("remove", 0, {{"number", number}})};
    CHECK(other.ask("view").at("faults").size() == 1);
    other.work = other.ask("remove", 0, {{"number", 0}});
    CHECK(other.work.at("text") == kScenario.substr(0, kScenario.find("[{\"at\"")) + "[]}");
  }
}

TEST_CASE("faults that are still to come are on the timeline, and one that hits one mode says so") {
  Session session;
  session.work["mode"] = "both";
  session.inject(1, R"({"every": "4s", "times": 3, "pause": {"node": "controller:1", "for": "1s"}})");
  const Document view = session.ask("view", 6);
  std::vector<std::int64_t> times;
  for (const Document& fault : view["clusters"][0]["timeline"]["charts"][0].at("planned"))
    times.push_back(fault.at("at_ns").get<std::int64_t>() / 1'000'000'000);
  CHECK(times == std::vector<std::int64_t>{9, 15, 20});
  CHECK(view["faults"][0].at("outcome") == "hit controller 1 until 6.0 s in KRaft mode only");
  CHECK(view["faults"][0].at("tone") == "warn");
}

TEST_CASE("a sweep is inconclusive until it has all its seeds") {
  Session session;
  const auto html = [&](int done) -> std::string {
    return session.ask("sweep", 0, {{"seeds", 3}, {"done", done}, {"report", true}}).at("html");
  };
  CHECK(html(2).contains(R"(data-verdict="inconclusive")"));
  CHECK(html(3).contains(R"(data-verdict="passed")"));
}

TEST_CASE("errors are responses") {
  Session session;
  const Document misspelt = session.ask("inject", 1, {{"fault", {{"crash", {{"nod", "broker:1"}}}}}});
  CHECK(find_by(misspelt.at("problems"), "suggestion", "node").at("pointer").get<std::string>().ends_with("/nod"));
  for (const char* what : {"dance", "inject", "end", "remove", "sweep"})
    CHECK(session.ask(what, 0, {{"number", 9}}).contains("error"));
  CHECK(Document::parse(session.playground.answer("{")).contains("error"));
  session.work["text"] = "{\"version\": 1, \"description\": \"d\", \"duration\": \"5s\",\n\"engine\": \"kafka\"}";
  for (const char* what : {"view", "export"}) CHECK(session.ask(what)["problems"][0].at("line") == 2);
  session.work["seed"] = "-1";
  CHECK(session.ask("view").at("error").get<std::string>().starts_with("expected a seed"));
}

TEST_CASE("the list has the scenarios that a browser can run, and an example of each type of fault") {
  const Document list = Session().ask("list");
  CHECK(list.at("scenarios").contains("demo"));
  for (const Document& text : list.at("scenarios")) CHECK_FALSE(text.get<std::string>().contains("\"engine\""));
  for (const auto& [type, example] : list.at("faults").items())
    CHECK(Document::parse(example.get<std::string>()).contains(type));
}

}  // namespace playground_test
