// Tests the helpers that invariants share: the classification of log changes, PerEpoch and failure messages.
#include <doctest/doctest.h>

#include <cstddef>
#include <map>
#include <string>

#include "sim/observe/check/detail/per_epoch.hpp"
#include "sim/observe/check/failure.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check {
namespace {

struct LogChangeProbe {
  static constexpr Facets kLooksAt = about::kState;

  Broken check(const Step& step) {
    structure = step.facets & about::kLogStructure;
    first_new_batch = step.first_new_batch;
    return {};
  }

  Facets structure = 0;
  std::size_t first_new_batch = 0;
};

}  // namespace

TEST_CASE("every log change except a plain append is a change of the log's structure") {
  History<LogChangeProbe> history;
  const auto observes = [&](Facets structure, std::size_t first_new_batch) {
    CHECK_FALSE(history.broken(1));
    return history.invariant().structure == structure && history.invariant().first_new_batch == first_new_batch;
  };
  history.store(1, batch(0, 1));
  CHECK(observes(about::kControlBatch, 0));
  history.store(1, batch(1, 1));
  CHECK(observes(0, 1));
  history.store(1, batch(2, 1));
  history.store(1, batch(3, 2));
  CHECK(observes(about::kControlBatch, 2));
  history.store(1, kraft::records::make_batch(Offset(4), Epoch(2), Time{},
                                              kraft::records::ControlRecords{to_record(history.voters())}));
  CHECK(observes(about::kControlBatch, 4));

  history[1].log.truncate_to(Offset(4));
  history[1].log.append(batch(4, 2));  // the end offset is unchanged
  CHECK(observes(about::kTruncation, 0));
  history[1].log.trim_to({Offset(2), Epoch(1)});
  CHECK(observes(about::kLogStart, 3));
  history[1].view.incarnation = 2;
  CHECK(observes(about::kProcess, 0));
}

TEST_CASE("PerEpoch holds the same values as a map") {
  PerEpoch<int> table;
  std::map<Epoch, int> expected;
  for (const int epoch : {5, 5, 9, 2, 7, 5, 9, 0, 2, 12, 7, 0}) {
    CHECK(++table[Epoch(epoch)] == ++expected[Epoch(epoch)]);
  }
}

TEST_CASE("a failure message concatenates text, integers and printable values") {
  CHECK(failure("n", NodeId(2), std::string(" has "), std::size_t{3}, " as ", kraft::raft::Role::kLeader) ==
        "n2 has 3 as leader");
}

}  // namespace kraftsim::check
