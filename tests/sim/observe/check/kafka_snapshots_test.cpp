// Snapshots of a Kafka controller are compared with the committed log. A known bug explains one only with its cause.
#include "sim/observe/check/detail/metadata/kafka_snapshots.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "core/metadata/apply.hpp"
#include "core/metadata/image_records.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check::kafka_snapshots_test {
namespace {

namespace records = kraft::records;
using records::MetadataRecords;

/// The finding for a snapshot that has the effect of `applied`, where `log` is committed with one record per batch.
Finding finding_of(const MetadataRecords& log, const MetadataRecords& applied,
                   const std::vector<Offset>& delta_starts) {
  History<StateMachineSafety> history;
  Offset end(0);
  for (const records::MetadataRecord& record : log) {
    history.store(1, records::make_batch(end, Epoch(1), Time{}, MetadataRecords{record}));
    end = end + 1;
  }
  history[1].view.high_watermark = end;
  REQUIRE_FALSE(history.look(1));
  auto image = kraft::metadata::apply(kraft::share<kraft::metadata::Image>(), applied, Epoch(1));
  const auto snapshot =
      kraft::metadata::snapshot_of(kraft::metadata::skip_to(image, end), {.end_offset = end, .epoch = Epoch(1)});
  return KafkaSnapshots().check(NodeId(1), *snapshot, delta_starts, history.invariant().history()).value_or(Finding{});
}

records::TopicRecord topic() { return {.name = "orders", .topic_id = {7, 7}}; }
records::RemoveTopicRecord removal() { return {{7, 7}}; }
records::ConfigRecord retention(const std::string& name) {
  return {.resource_type = 2, .resource_name = name, .name = "retention.ms", .value = "1"};
}
records::UserScramCredentialRecord credential(const std::string& user) { return {.name = user, .mechanism = 1}; }

}  // namespace

TEST_CASE("a snapshot that differs from the log is reported with the records that differ") {
  const MetadataRecords log{topic(), retention("orders")};
  CHECK(finding_of(log, log, {Offset(0)}).info == nullptr);
  const Finding finding = finding_of(log, {topic()}, {Offset(0)});
  CHECK(finding.detail.contains("lacks Config(resourceType=2 resourceName=orders name=retention.ms"));
  CHECK_FALSE(finding.signature);
}

TEST_CASE("deleted_topic_keeps_config needs the configuration and the deletion in one delta") {
  const MetadataRecords log{topic(), retention("orders"), removal()};
  CHECK(finding_of(log, {retention("orders")}, {Offset(0)}).signature == KnownBugId::kDeletedTopicKeepsConfig);
  CHECK_FALSE(finding_of(log, {retention("orders")}, {Offset(0), Offset(2)}).signature);
  CHECK_FALSE(finding_of(log, {retention("other")}, {Offset(0)}).signature);
}

TEST_CASE("lost_scram_credentials needs a delta that removes all other credentials of the mechanism") {
  const records::RemoveUserScramCredentialRecord deletion{.name = "carol", .mechanism = 1};
  const MetadataRecords log{credential("carol"), deletion, credential("alice")};
  CHECK(finding_of(log, {}, {Offset(0)}).signature == KnownBugId::kLostScramCredentials);
  CHECK_FALSE(finding_of(log, {}, {Offset(0), Offset(2)}).signature);
  const MetadataRecords with_survivor{credential("bob"), credential("carol"), deletion, credential("alice")};
  CHECK_FALSE(finding_of(with_survivor, {credential("bob")}, {Offset(0), Offset(1)}).signature);
}

TEST_CASE("lost_scram_credentials covers a credential that is removed and set again before a snapshot is fetched") {
  const auto deletion = [](const std::string& user) {
    return records::RemoveUserScramCredentialRecord{.name = user, .mechanism = 1};
  };
  const MetadataRecords log{credential("bob"), credential("carol"), deletion("bob"), deletion("carol"),
                            credential("bob")};
  CHECK(finding_of(log, {}, {Offset(0), Offset(2)}).signature == KnownBugId::kLostScramCredentials);
}

TEST_CASE("unknown_type_in_snapshot needs a group's configuration that has an unknown type in the snapshot") {
  const auto of_type = [](std::int8_t type) {
    return records::ConfigRecord{.resource_type = type, .resource_name = "g", .name = "a", .value = "1"};
  };
  CHECK(finding_of({of_type(32)}, {of_type(0)}, {Offset(0)}).signature == KnownBugId::kUnknownTypeInSnapshot);
  CHECK_FALSE(finding_of({of_type(32)}, {}, {Offset(0)}).signature);
  CHECK_FALSE(finding_of({of_type(16)}, {of_type(0)}, {Offset(0)}).signature);
}

TEST_CASE("unknown_type_in_snapshot covers only the ACL operation that Kafka 4.1 added") {
  const auto acl = [](std::int8_t operation) {
    return records::AccessControlEntryRecord{.id = {7, 7}, .operation = operation};
  };
  CHECK(finding_of({acl(15)}, {acl(0)}, {Offset(0)}).signature == KnownBugId::kUnknownTypeInSnapshot);
  CHECK_FALSE(finding_of({acl(3)}, {acl(0)}, {Offset(0)}).signature);
}

TEST_CASE("KAFKA-19383 needs a ClearElrRecord after the deletion, in the same delta") {
  const MetadataRecords log{topic(), removal(), records::ClearElrRecord{}};
  CHECK(finding_of(log, {topic()}, {Offset(0), Offset(1)}).signature == KnownBugId::kDeletedTopicReturns);
  CHECK_FALSE(finding_of(log, {topic()}, {Offset(0), Offset(2)}).signature);
}

}  // namespace kraftsim::check::kafka_snapshots_test
