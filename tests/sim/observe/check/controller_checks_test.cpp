// The invariants about a controller's responses, sessions, periodic elections and exceptions, on made-up steps.
#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>

#include "sim/model/kafka_engine/differential/reference_model.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
#include "sim/observe/check/detail/controller/faults.hpp"
#include "sim/observe/check/detail/controller/periodic_elections.hpp"
#include "sim/observe/check/detail/controller/responses.hpp"
#include "sim/observe/check/detail/controller/sessions.hpp"
#include "sim/observe/check/detail/metadata/metadata_invariants.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraftsim::check::controller_checks_test {
namespace {

using namespace std::chrono_literals;
namespace api = kraft::metadata;
namespace fixtures = kraft::metadata::testing;
namespace records = kraft::records;
using ImageRef = kraft::Ref<api::Image>;
using kraft::node::Body;

constexpr NodeId kFirst(101);
constexpr NodeId kSecond(102);

/// Two unfenced brokers, and one partition with a replica on each.
ImageRef led_by(NodeId leader) {
  return fixtures::with_partition(fixtures::cluster(2), {kFirst, kSecond}, {kFirst, kSecond}, leader);
}

/// A step of an active controller that is idle afterwards.
kraft_host::ControllerStep step_at(kraft::Duration time, const ImageRef& before, const ImageRef& after) {
  const Time now = kraft::at_nanos(0) + time;
  return {.now = now, .arrival = now, .was_active = true, .is_active = true, .before = before, .after = after};
}

std::string name_of(const std::optional<Finding>& finding) { return finding ? finding->info->name : ""; }

api::BrokerHeartbeatRequest heartbeat_of(const api::Image& image, NodeId broker) {
  return {.broker_id = broker,
          .broker_epoch = image.brokers.find(broker)->epoch,
          .current_metadata_offset = image.last_offset()};
}

}  // namespace

TEST_CASE("StaleRequestsRejected reports each stale field of an accepted AlterPartition request") {
  const ImageRef image = led_by(kFirst);
  const api::AlterPartitionRequest valid = fixtures::alteration(*image, fixtures::kOnly, {kFirst, kSecond});
  const Body accepted = api::decide(*image, valid, {}).response;
  CHECK_FALSE(wrongly_accepted(valid, accepted, *image));
  CHECK(wrongly_accepted(valid, accepted, *fixtures::fenced(image, kSecond)));
  for (int field = 0; field < 4; ++field) {
    CAPTURE(field);
    api::AlterPartitionRequest stale = valid;
    auto& change = stale.topics.front().partitions.front();
    if (field == 0) stale.broker_epoch = kraft::BrokerEpoch(99);
    if (field == 1) change.leader_epoch = kraft::LeaderEpoch(4);
    if (field == 2) change.partition_epoch = kraft::PartitionEpoch(8);
    if (field == 3) change.new_isr_with_epochs.back().broker_epoch = kraft::BrokerEpoch(99);
    CHECK(wrongly_accepted(stale, accepted, *image));
    CHECK_FALSE(wrongly_accepted(stale, api::decide(*image, stale, {}).response, *image));
  }
}

TEST_CASE("StaleRequestsRejected reports a broker that is unfenced before it has caught up") {
  const ImageRef image = fixtures::fenced(fixtures::cluster(2), kSecond);
  api::BrokerHeartbeatRequest request = heartbeat_of(*image, kSecond);
  const Body unfenced = api::BrokerHeartbeatResponse{.is_fenced = false};
  CHECK_FALSE(wrongly_accepted(request, unfenced, *image));
  request.current_metadata_offset = Offset(0);
  CHECK(wrongly_accepted(request, unfenced, *image));
}

TEST_CASE("ResponsesMatchLog reports a success whose records are missing") {
  const ImageRef image = led_by(kFirst);
  const auto needs_records = [&](const auto& request, const auto& decision) {
    REQUIRE_FALSE(decision.records.empty());
    CHECK_FALSE(contradiction(request, decision.response, *image, *fixtures::after(image, decision.records)));
    CHECK(contradiction(request, decision.response, *image, *image));
  };
  const api::AlterPartitionRequest shrink = fixtures::alteration(*image, fixtures::kOnly, {kFirst});
  needs_records(shrink, api::decide(*image, shrink, {}));
  const api::BrokerRegistrationRequest registration{.broker_id = NodeId(103), .incarnation_id = {3, 3}};
  needs_records(registration, api::decide(*image, registration, false));
  kraft::Rng rng(1);
  const api::CreateTopicsRequest creation{{{.name = "new", .num_partitions = 1, .replication_factor = 1}}};
  needs_records(creation, api::decide(*image, creation, fixtures::kManyRecords, rng));
}

TEST_CASE("SessionsExpire needs a silent broker and a controller that has been idle repeatedly") {
  const ImageRef image = fixtures::cluster(1);
  const auto first_violation = [&](bool sends_heartbeats, kraft::Duration every) {
    BrokerSessions sessions({}, step_at(0s, image, image));
    const Body heartbeat = heartbeat_of(*image, kFirst);
    for (kraft::Duration time = every; time <= 30s; time += every) {
      const auto finding =
          sessions.check(step_at(time, image, image), sends_heartbeats ? &heartbeat : nullptr, nullptr);
      if (name_of(finding) == "SessionsExpire") return std::optional(time);
    }
    return std::optional<kraft::Duration>();
  };
  CHECK(first_violation(false, 2s) == std::optional<kraft::Duration>(12s));
  CHECK_FALSE(first_violation(true, 2s));
  CHECK_FALSE(first_violation(false, 30s));  // the controller was paused
}

TEST_CASE("SessionsExpire does not add up the silences of different brokers") {
  const ImageRef image = fixtures::cluster(2);
  BrokerSessions sessions({}, step_at(0s, image, image));
  const Body first = heartbeat_of(*image, kFirst);
  const Body second = heartbeat_of(*image, kSecond);
  CHECK_FALSE(sessions.check(step_at(1s, image, image), &first, nullptr));
  CHECK_FALSE(sessions.check(step_at(9500ms, image, image), nullptr, nullptr));  // only the second has expired
  CHECK_FALSE(sessions.check(step_at(9600ms, image, image), &second, nullptr));
  CHECK_FALSE(sessions.check(step_at(10700ms, image, image), nullptr, nullptr));  // only the first has expired
  CHECK(name_of(sessions.check(step_at(12s, image, image), nullptr, nullptr)) == "SessionsExpire");
}

TEST_CASE("SessionsHonoured reports fencing before the session has ended") {
  const ImageRef image = fixtures::cluster(1);
  const auto fence_at = [&](kraft::Duration time) {
    BrokerSessions sessions({}, step_at(0s, image, image));
    return name_of(sessions.check(step_at(time, image, fixtures::fenced(image, kFirst)), nullptr, nullptr));
  };
  CHECK(fence_at(8999ms) == "SessionsHonoured");
  CHECK(fence_at(9s).empty());
}

TEST_CASE("PeriodicElectionsRun reports a preferred leader that is available and never elected") {
  const auto is_violated = [](const ImageRef& image, kraft::Duration interval) {
    kraft::node::ControllerConfig config;
    config.leader_imbalance_check_interval = interval;
    PeriodicElections elections(config);
    for (kraft::Duration time = 1s; time < 30s; time += 1s) {
      if (name_of(elections.check(step_at(time, image, image))) == "PeriodicElectionsRun") return true;
    }
    return false;
  };
  CHECK(is_violated(led_by(kSecond), 5s));
  CHECK_FALSE(is_violated(led_by(kSecond), 0s));
  CHECK_FALSE(is_violated(led_by(kFirst), 5s));
  CHECK_FALSE(is_violated(fixtures::fenced(led_by(kSecond), kFirst), 5s));
}

TEST_CASE("NoControllerFault names the exception, and a known bug needs its cause as well") {
  const std::string fault = "java.lang.NumberFormatException (at ReplicationControlManager.getTopicEffectiveMinIsr)";
  const ImageRef plain = led_by(kFirst);
  const records::ConfigRecord padding{
      .resource_type = 2, .resource_name = "only", .name = "min.insync.replicas", .value = " 1"};
  const ImageRef padded = fixtures::after(plain, {padding});
  const auto finding_of = [](const std::string& exception, const ImageRef& image) {
    return check_controller_fault(NodeId(1), exception, image.get(), nullptr, {}).value_or(Finding{});
  };
  CHECK(finding_of(fault, plain).detail == "the controller of n1 threw " + fault);
  CHECK_FALSE(finding_of(fault, plain).signature);
  CHECK(finding_of(fault, padded).signature == KnownBugId::kPaddedMinIsr);
  CHECK_FALSE(finding_of("java.lang.NullPointerException", padded).signature);
}

TEST_CASE("NoControllerFault exempts a batch that is too large, even if the exception is wrapped") {
  const std::string too_large = "org.apache.kafka.common.errors.RecordBatchTooLargeException: The total record(s) size";
  for (const std::string& fault : {too_large, "java.lang.RuntimeException: " + too_large}) {
    CHECK_FALSE(check_controller_fault(NodeId(1), fault, nullptr, nullptr, {}));
  }
}

TEST_CASE("DecisionsMatchModel reports a missing record of a request and of a periodic task") {
  const ImageRef image = led_by(kFirst);
  const kraft::node::ControllerConfig config;
  kraft::differential::ReferenceModel model(config, NodeId(1), 404, *image, Time{});
  const Body request = fixtures::alteration(*image, fixtures::kOnly, {kFirst});
  const auto native = model.predict(request, *image, {}, Time{}).value_or(kraft::differential::Outcome{});
  CHECK_FALSE(model.difference(request, *image, {}, native, native));
  CHECK(model.difference(request, *image, {}, native, {.response = native.response}));

  const records::MetadataRecords fencing = api::fence(*image, kFirst, kraft::node::rules_in_force(config, *image));
  CHECK_FALSE(model.task_difference(*image, {}, fencing));
  CHECK(model.task_difference(*image, {}, {fencing.back()}));
}

TEST_CASE("DecisionsMatchModel accepts UNKNOWN_TOPIC_ID for a name only if the topic no longer exists") {
  const auto differs = [](const ImageRef& image) {
    kraft::differential::ReferenceModel model({}, NodeId(1), 404, *image, Time{});
    const Body request = records::DeleteTopicsRequest{.topics = {{.name = "only"}}};
    const Body response = records::DeleteTopicsResponse{
        .responses = {
            {.name = "only", .topic_id = fixtures::kOnly.topic_id, .error_code = kraft::Error::kUnknownTopicId}}};
    const auto native = model.predict(request, *image, {}, Time{}).value_or(kraft::differential::Outcome{});
    return model.difference(request, *image, {}, native, {.response = response}).has_value();
  };
  CHECK_FALSE(differs(fixtures::cluster(2)));
  CHECK(differs(led_by(kFirst)));
}

TEST_CASE("a request with a number at its limit never disables ELR") {
  const ImageRef image = led_by(kFirst);
  kraft::Rng rng(1);
  int at_limit = 0;
  for (int i = 0; i < 100'000 && at_limit < 5; ++i) {
    const Body request = kraft::differential::request_at_limits(*image, rng);
    const auto* features = get_if<records::UpdateFeaturesRequest>(&request);
    if (features == nullptr) continue;
    for (const auto& update : features->feature_updates) {
      if (update.feature != "eligible.leader.replicas.version") continue;
      CHECK(update.max_version_level >= 1);
      if (update.max_version_level > 30'000) ++at_limit;
    }
  }
  CHECK(at_limit >= 5);
}

TEST_CASE("the stale ELR index can list partition 0 in place of the partition whose ELR was cleared") {
  records::PartitionRecord second{.partition_id = kraft::PartitionId(1),
                                  .topic_id = fixtures::kOnly.topic_id,
                                  .replicas = {kFirst, kSecond},
                                  .isr = {kFirst},
                                  .leader = kFirst};
  second.eligible_leader_replicas.emplace(1, kSecond);
  kraft::differential::StaleIndexes stale;
  stale.update(*fixtures::after(led_by(kFirst), {second}), {records::ClearElrRecord{}});
  CHECK(stale.elr_members.contains({kSecond, fixtures::kOnly}));
  CHECK_FALSE(stale.elr_members.contains({kFirst, fixtures::kOnly}));
}

TEST_CASE("failed_directory_leads covers an election by AssignReplicasToDirs, and a leader outside the ISR") {
  const auto is_explained = [](const records::MetadataRecords& written) {
    const ImageRef before = led_by(kFirst);
    bool explained = false;
    CHECK(judge_metadata(*before, {written}, *fixtures::after(before, written), Awaited::kAddedReplicas,
                         [&](KnownBugId bug, Violation& /*violation*/) {
                           explained = bug == KnownBugId::kFailedDirectoryLeads;
                           return false;
                         }));
    return explained;
  };
  const records::PartitionChangeRecord no_change{.partition_id = fixtures::kOnly.partition_id,
                                                 .topic_id = fixtures::kOnly.topic_id};
  auto election = no_change;
  election.leader = kSecond;
  auto assignment = no_change;
  assignment.directories.emplace(2, api::kLost);
  CHECK_FALSE(is_explained({assignment, election}));
  assignment.leader = kSecond;
  CHECK(is_explained({assignment}));

  auto shrink = no_change;
  shrink.isr.emplace(1, kFirst);
  records::BrokerRegistrationChangeRecord unfencing{.broker_id = kSecond,
                                                    .broker_epoch = led_by(kFirst)->brokers.find(kSecond)->epoch};
  auto directory_failure = unfencing;
  unfencing.fenced = records::kUnfence;
  directory_failure.log_dirs = {kraft::DirectoryId{9, 9}};
  CHECK_FALSE(is_explained({election, unfencing, shrink}));
  CHECK(is_explained({election, unfencing, shrink, directory_failure}));
}

TEST_CASE("unclean_cancellation explains a fenced ISR member only at the cancellation of a reassignment") {
  const auto bug_of = [](bool was_reassigning) {
    ImageRef before =
        fixtures::fenced(fixtures::with_partition(fixtures::cluster(2), {kFirst, kSecond}, {kSecond}, kSecond), kFirst);
    records::PartitionChangeRecord change{.partition_id = fixtures::kOnly.partition_id,
                                          .topic_id = fixtures::kOnly.topic_id};
    change.adding_replicas = kraft::protocol::Array<NodeId>{kSecond};
    if (was_reassigning) before = fixtures::after(before, {change});
    change.adding_replicas = kraft::protocol::Array<NodeId>{};
    change.replicas = kraft::protocol::Array<NodeId>{kFirst};
    change.isr = kraft::protocol::Array<NodeId>{kFirst};
    change.leader = records::kNoLeader;
    const records::MetadataRecords written{change};
    std::optional<KnownBugId> found;
    const auto violation = judge_metadata(*before, {written}, *fixtures::after(before, written),
                                          Awaited::kAddedReplicas, [&](KnownBugId bug, Violation& /*violation*/) {
                                            found = bug;
                                            return false;
                                          });
    CHECK(violation.value_or(Violation{}).invariant == "FencedBrokerJoinsNoIsr");
    return found;
  };
  CHECK(bug_of(true) == KnownBugId::kUncleanCancellation);
  CHECK_FALSE(bug_of(false));
}

}  // namespace kraftsim::check::controller_checks_test
