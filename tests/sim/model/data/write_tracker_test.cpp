// The tracking of unread writes across an election.
#include "sim/model/data/write_tracker.hpp"

#include <doctest/doctest.h>

namespace kraftsim::data::write_tracker_test {

TEST_CASE("an election splits a write whose start is deleted and whose end is replaced by an earlier epoch") {
  const PartitionIndex partition(0);
  cluster::DataClients consumers;
  consumers.reads = true;
  consumers.partitions = 1;
  WriteTracker tracker({consumers}, {.places = {Place{}}, .clients = {{.used = {partition}, .weights = {1}}}});
  PartitionLog former;
  former.append(LeaderEpoch(1), 4);
  Write write{.records = 4};
  tracker.appended(partition, former, Offset(0), write, Acks::kAll);
  tracker.replicated(kraft::Time(), partition, Offset(4));

  PartitionLog elected;
  elected.append(LeaderEpoch(0), 10);
  elected.start_at(Offset(2));
  const kraft::Time later = kraft::Time() + 100 * cluster::kSlowRecord;
  tracker.elected(later, partition, elected);
  CHECK(tracker.has_lag(later));
  tracker.read(later, 0, partition, Offset(2), {});
  CHECK_FALSE(tracker.has_lag(later));
}

}  // namespace kraftsim::data::write_tracker_test
