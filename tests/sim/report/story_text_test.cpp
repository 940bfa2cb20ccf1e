// A long story on a page: what matters stays, the rest is counted.
#include <algorithm>
#include <doctest/doctest.h>

#include "sim/report/text/story_text.hpp"

namespace {

using namespace kraft::literals;
using namespace kraftsim;
using measure::Entry;
using measure::Kind;

Entry entry(kraft::Duration at, Kind kind, std::string text, std::optional<std::size_t> cause = {},
            std::optional<kraft::Duration> duration = {}) {
  return {
      .at = kraft::Time(at), .kind = kind, .nodes = {}, .text = std::move(text), .cause = cause, .duration = duration};
}

TEST_CASE("a short story is told whole, and broken at the edge of the page") {
  const std::string a(60, 'a');
  const std::string b(60, 'b');
  const std::string text =
      report::story_text({entry(-3800ms, Kind::kFault, "early"), entry(12s, Kind::kController, a + " " + b)});
  CHECK(text == "  -3.8 s  early\n  12.0 s  " + a + "\n          " + b + "\n");
  CHECK(report::story_text({}).empty());
}

TEST_CASE("a hundred short pauses leave the one that cost a minute, with its cause, and are counted") {
  std::vector<Entry> story;
  for (int i = 0; i < 100; ++i) story.push_back(entry(i * 1s, Kind::kFault, "pause " + std::to_string(i), {}, 20ms));
  story.push_back(entry(100s, Kind::kControllerLost, "nobody for a minute", 42, 60s));
  const std::string text = report::story_text(story);
  CHECK(text.find("nobody for a minute") != std::string::npos);
  CHECK(text.find("pause 42 [88 more like this between 11.0 s and 99.0 s]\n") != std::string::npos);
  CHECK(std::ranges::count(text, '\n') <= 15);
}

TEST_CASE("why a move does not go on is not lost among its steps") {
  std::vector<Entry> story;
  for (int i = 0; i < 20; ++i) {
    story.push_back(entry(i * 1s, Kind::kMove, "step " + std::to_string(i)));
    story.push_back(entry(i * 1s, Kind::kBrokersFenced, "fenced " + std::to_string(i)));
  }
  story.push_back(entry(5s, Kind::kFault, "it forgets the flag"));
  story.push_back(entry(25s, Kind::kMoveEnded, "it ends the move", 40));
  const std::string text = report::story_text(story);
  for (const char* line : {"step 0\n", "step 19\n", "it forgets the flag\n", "it ends the move\n"}) {
    CHECK(text.find(line) != std::string::npos);
  }
}

TEST_CASE("a series of lost records takes one line, unless the timeline is complete") {
  std::vector<Entry> story;
  for (const auto at : {10s, 12s, 14s, 30s}) {
    story.push_back(entry(at, Kind::kRecordsLost, "5 are lost"));
    story.back().count = 5;
  }
  CHECK(report::story_text(story) == "  10.0 s  5 are lost, and 10 more by 14.0 s\n  30.0 s  5 are lost\n");
  CHECK(std::ranges::count(report::story_text(story, /*complete=*/true), '\n') == 4);
}

TEST_CASE("ten faults and ten new controllers are all shown, and repeated effects are counted") {
  std::vector<Entry> story;
  for (std::size_t i = 0; i < 10; ++i) {
    const auto at = static_cast<int>(i) * 10s;
    story.push_back(entry(at, Kind::kFault, "kill " + std::to_string(i), {}, 5s));
    story.push_back(entry(at, Kind::kControllerLost, "no controller", 4 * i, 2s));
    story.push_back(entry(at, Kind::kChangesStood, "no writes", 4 * i, 1s));
    story.push_back(entry(at + 2s, Kind::kController, "controller " + std::to_string(i), 4 * i));
  }
  const std::string text = report::story_text(story);
  for (std::size_t i = 0; i < 10; ++i) {
    CHECK(text.find("kill " + std::to_string(i) + "\n") != std::string::npos);
    CHECK(text.find("controller " + std::to_string(i) + "\n") != std::string::npos);
  }
  CHECK(text.find("no writes [8 more like this between 20.0 s and 90.0 s]") != std::string::npos);
}

}  // namespace
