// What people get wrong in the files of a quorum: what a run makes of it, and that its story names cause and mend.
#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;

namespace {

RunResult result_of(const std::string& name) {
  return run(read_file("scenarios/" + name + ".json"), Coordination::kKraft, 1, {});
}

std::string story(const RunResult& result) {
  std::string text;
  for (const auto& entry : result.measures.story) text += entry.text + "\n";
  return text;
}

}  // namespace

TEST_CASE("the story says why no controller can act, and what would be right") {
  struct Row {
    const char* scenario;
    std::vector<std::string_view> says;
  };
  const std::vector<Row> rows{
      {"mistake_voters_at_localhost",
       {"no active controller for the whole run (at least 30 s): ",
        "the other voters at localhost, so each contacts only itself", "[correct-voter-addresses]"}},
      {"mistake_another_cluster_id",
       {"no active controller for 3", " s: controller 1 is down; ", "another: controller 3", "[format-empty-node]"}},
      {"mistake_no_voters_after_upgrade",
       {"for the whole run (at least 30 s): controllers 2 and 3 are down; ",
        "of controllers 2 and 3 specifies no controller", "[restore-voters]"}},
      {"mistake_two_controllers",
       {"no active controller for 3", " s: controller 2 is down; ", "two voters", "#kraft_reconfig"}},
      {"mistake_disk_replaced",
       {"controller 1 is down; ", "controller 3 has a new disk", "first restore controller 1"}},
      {"mistake_request_too_large",
       {" resigns as leader: one request generates 100 records", "move fewer partitions at once"}},
  };
  for (const Row& row : rows) {
    CAPTURE(row.scenario);
    const RunResult result = result_of(row.scenario);
    const std::string text = story(result);
    for (const std::string_view part : row.says) {
      CHECK_MESSAGE(text.find(part) != std::string::npos, part, " in ", text);
    }
    CHECK(result.verdict == Verdict::kHeld);
  }
}

TEST_CASE("voters that disagree about who votes have no promise to break") {
  const RunResult result = result_of("mistake_each_votes_alone");
  CHECK(result.verdict == Verdict::kInconclusive);
  CHECK(result.detail.starts_with(
      "controller.quorum.voters differs: controller 1 lists [1]; brokers 1 to 3 list [1, 2, 3]; "));
  CHECK(result.detail.find("ElectionSafety") != std::string::npos);
}
