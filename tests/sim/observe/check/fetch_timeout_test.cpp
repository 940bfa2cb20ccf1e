// FetchTimeoutHolds on made-up histories of a follower.
#include <doctest/doctest.h>

#include <chrono>

#include "sim/observe/check/detail/raft/timers.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check::fetch_timeout_test {
namespace {

using namespace std::chrono_literals;
using kraft::raft::Role;

/// Node 1 follows node 2 with a fetch timeout of 2 s, and has just fetched a batch.
struct Follower : History<FetchTimeoutHolds> {
  Follower() {
    config().election.follower_timeout = {2s, 2s};
    be(1, Role::kFollower, 1);
    (*this)[1].view.leader_id = NodeId(2);
    REQUIRE_FALSE(look(1));
    store(1, batch(0, 1));
    REQUIRE_FALSE(look(1, {.received = Message{NodeId(2), NodeId(1), {}, kraft::raft::FetchResponse{}}}));
  }
};

}  // namespace

TEST_CASE("FetchTimeoutHolds reports an election before the fetch timeout") {
  for (const kraft::Duration wait : {kraft::Duration(1900ms), kraft::Duration(2s)}) {
    Follower history;
    history.pass(wait);
    history.be(1, Role::kProspective, 1);
    CHECK(history.broken(1, {.timer = true}) == (wait < 2s));
  }
}

TEST_CASE("FetchTimeoutHolds does not take retention for the effect of an ignored Fetch response") {
  for (const kraft::Error error : {kraft::Error::kNone, kraft::Error::kFencedLeaderEpoch}) {
    Follower history;
    history.pass(1s);
    history[1].log.trim_to(history[1].log.end());
    kraft::raft::FetchResponse response;
    response.error = error;
    CHECK_FALSE(history.broken(1, {.received = Message{NodeId(2), NodeId(1), {}, response}}));
    history.pass(1s);
    history.be(1, Role::kProspective, 1);
    CHECK_FALSE(history.broken(1, {.timer = true}));
  }
}

TEST_CASE("FetchTimeoutHolds reports a voter that keeps following a silent leader") {
  Follower history;
  for (int tenths = 1; tenths <= 21; ++tenths) {
    history.pass(100ms);
    CHECK(history.broken(1, {.timer = true}) == (tenths == 21));
  }
}

}  // namespace kraftsim::check::fetch_timeout_test
