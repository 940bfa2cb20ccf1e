// Each invariant about metadata images and the active controller is shown a constructed history that violates it,
// and a similar one that does not.
#include <doctest/doctest.h>

#include <vector>

#include "core/metadata/apply.hpp"
#include "sim/observe/check/detail/metadata/images.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check {

namespace raft = kraft::raft;
namespace records = kraft::records;
using raft::Role;

TEST_CASE("ImagesAgree fires on an image that is ahead, and on one that did not come about by the log") {
  History<ImagesAgree> h;
  const auto first = batch(0, 1);
  const auto second = batch(1, 1);
  const std::uint64_t after_first = kraft::metadata::extend(0, *first);
  const std::uint64_t after_second = kraft::metadata::extend(after_first, *second);
  for (int id : {1, 2, 3}) {
    h.store(id, first);
    h.store(id, second);
    h[id].view.high_watermark = Offset(2);
    CHECK_FALSE(h.broken(id));
  }
  const auto apply = [&](int id, int end, std::uint64_t history) {
    h[id].view.image_end = Offset(end);
    h[id].view.image_history = history;
    return h.broken(id);
  };
  CHECK_FALSE(apply(1, 1, after_first));
  CHECK_FALSE(apply(1, 2, after_second));
  CHECK_FALSE(apply(2, 2, after_second));  // both at once
  CHECK(apply(3, 2, kraft::metadata::extend(0, *second)));
  CHECK(apply(1, 3, after_second));
  CHECK(apply(2, 1, after_first));  // back

  h[3].view.incarnation = 2;  // it loads the same records from a snapshot, and goes on from there
  const auto loaded = kraft::records::make_snapshot({.end_offset = Offset(2), .epoch = Epoch(1)}, {});
  h[3].view.snapshot = loaded.get();
  CHECK_FALSE(apply(3, 2, 8));
  const auto third = batch(2, 1);
  h.store(3, third);
  h[3].view.high_watermark = Offset(3);
  CHECK_FALSE(apply(3, 3, kraft::metadata::extend(8, *third)));
}

TEST_CASE("ImagesAgree compares a loaded image with a replayed one of its offset") {
  History<ImagesAgree> h;
  const auto first = batch(0, 1);
  for (int id : {1, 2}) {
    h.store(id, first);
    h[id].view.high_watermark = h[id].view.image_end = Offset(1);
  }
  h[1].view.image_history = kraft::metadata::extend(0, *first);
  CHECK_FALSE(h.broken(1));
  h.new_image().brokers.upsert(NodeId(101)).rack = "a";  // what node 2 has loaded says more
  const auto loaded = kraft::records::make_snapshot({.end_offset = Offset(1), .epoch = Epoch(1)}, {});
  h[2].view.snapshot = loaded.get();
  h[2].view.image_history = 8;
  CHECK(h.broken(2));
}

TEST_CASE(
    "ActiveControllerLeads fires on a controller that does not lead, has not caught up, or decides on old state") {
  History<ActiveControllerLeads> h;
  h.lead(1, 1);
  NodeView& view = h[1].view;
  view.active = true;
  view.epoch_start = Offset(3);
  view.image_end = Offset(4);
  view.ahead_end = view.next_append = Offset(6);
  CHECK_FALSE(h.broken(1));
  view.ahead_end = Offset(5);
  CHECK(h.broken(1));
  view.ahead_end = Offset(6);
  view.image_end = Offset(3);
  CHECK(h.broken(1));
  view.image_end = Offset(4);
  view.role = Role::kFollower;
  CHECK(h.broken(1));
}

/// Node 1 commits `made` as one batch, in a history whose image has it applied.
template <class Invariant> bool breaks_when_committed(History<Invariant>& h, records::MetadataRecords made) {
  for (const auto& record : made) kraft::metadata::apply(h.image(), record);
  h.store(1, records::make_batch(h[1].log.end_offset(), Epoch(1), Time{}, std::move(made)));
  h[1].view.high_watermark = h[1].view.image_end = h[1].log.end_offset();
  return h.broken(1);
}

records::RegisterBrokerRecord registration(int epoch, std::uint64_t incarnation, bool fenced) {
  return {.broker_id = NodeId(101),
          .incarnation_id = {0, incarnation},
          .broker_epoch = kraft::BrokerEpoch(epoch),
          .fenced = fenced};
}
/// A partition that broker 101 alone has.
records::PartitionRecord led_by_101(const kraft::TopicId& topic) {
  return {.partition_id = kraft::PartitionId(0),
          .topic_id = topic,
          .replicas = {NodeId(101)},
          .isr = {NodeId(101)},
          .leader = NodeId(101)};
}

TEST_CASE("FencedBrokerLeadsNothing fires when a broker registers fenced and leads, and when it is made a leader") {
  const kraft::TopicId topic{0, 7};
  const records::RegisterBrokerRecord live = registration(1, 1, false);
  const records::RegisterBrokerRecord again = registration(9, 2, true);
  const records::PartitionRecord led = led_by_101(topic);
  History<FencedBrokerLeadsNothing> registers;
  CHECK_FALSE(breaks_when_committed(registers, {live, records::TopicRecord{"t", topic}, led}));
  CHECK(breaks_when_committed(registers, {again}));
  History<FencedBrokerLeadsNothing> made_leader;
  CHECK_FALSE(breaks_when_committed(made_leader, {again, records::TopicRecord{"t", topic}}));
  CHECK(breaks_when_committed(made_leader, {led}));
}

TEST_CASE("FencedBrokerLeadsNothing fires when a broker is fenced and its partitions are left to it") {
  const kraft::TopicId topic{0, 7};
  const records::MetadataRecords given{registration(1, 1, false), records::TopicRecord{"t", topic}, led_by_101(topic)};
  const records::BrokerRegistrationChangeRecord fence{
      .broker_id = NodeId(101), .broker_epoch = kraft::BrokerEpoch(1), .fenced = records::kFence};
  History<FencedBrokerLeadsNothing> h;
  CHECK_FALSE(breaks_when_committed(h, given));
  CHECK(breaks_when_committed(h, {fence}));
  History<FencedBrokerLeadsNothing> right;
  CHECK_FALSE(breaks_when_committed(right, given));
  const records::PartitionChangeRecord leaderless{
      .partition_id = kraft::PartitionId(0), .topic_id = topic, .leader = records::kNoLeader};
  CHECK_FALSE(breaks_when_committed(right, {fence, leaderless}));
}

TEST_CASE("FencedBrokerLeadsNothing lets a migration copy a leader that has registered and is not unfenced yet") {
  const kraft::TopicId topic{0, 7};
  records::RegisterBrokerRecord migrating = registration(1, 1, true);
  migrating.is_migrating_zk_broker = true;
  History<FencedBrokerLeadsNothing> h;
  CHECK_FALSE(breaks_when_committed(h, {migrating, records::TopicRecord{"t", topic}, led_by_101(topic)}));
  CHECK(breaks_when_committed(
      h, {records::BrokerRegistrationChangeRecord{
             .broker_id = NodeId(101), .broker_epoch = kraft::BrokerEpoch(1), .fenced = records::kFence}}));
}

TEST_CASE("BrokerEpochsRise fires on a registration with an epoch that was") {
  const auto registered = [](int epoch, std::uint64_t incarnation) {
    return records::MetadataRecords{registration(epoch, incarnation, true)};
  };
  History<BrokerEpochsRise> h;
  CHECK_FALSE(breaks_when_committed(h, registered(4, 1)));
  CHECK_FALSE(breaks_when_committed(h, registered(4, 1)));  // the same process, asking again
  CHECK_FALSE(breaks_when_committed(h, registered(6, 2)));
  CHECK(breaks_when_committed(h, registered(6, 3)));

  History<BrokerEpochsRise> repeated;
  CHECK_FALSE(breaks_when_committed(repeated, registered(4, 1)));
  CHECK(breaks_when_committed(repeated, registered(5, 1)));
}

}  // namespace kraftsim::check
