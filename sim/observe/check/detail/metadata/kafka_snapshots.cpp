// Replays from the nearest earlier snapshot that has been checked, and recognises the known bugs by their causes.
#include "sim/observe/check/detail/metadata/kafka_snapshots.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "core/metadata/apply.hpp"
#include "sim/observe/check/detail/metadata/image_difference.hpp"
#include "sim/observe/check/detail/metadata/images.hpp"

namespace kraftsim::check {
namespace kafka_snapshots {
namespace {

using kraft::metadata::Image;

/// Follows Kafka's deltas through the log, and removes from both images what a known bug of a delta can change.
class DeltaBugs {
 public:
  DeltaBugs(Image found, Image expected) : found_(std::move(found)), expected_(std::move(expected)) {}

  std::optional<KnownBugId> explain(std::span<const Offset> delta_starts, const CommittedHistory& committed) {
    if (delta_starts.empty()) return std::nullopt;
    for (const kraft::records::BatchRef& batch : committed.between(Offset(0), expected_.end_offset)) {
      if (std::ranges::binary_search(delta_starts, batch->base_offset)) {
        end_delta();
        at_delta_start_ = image_.settings;
      }
      const auto* records = get_if<kraft::records::MetadataRecords>(&batch->records);
      if (records == nullptr) continue;
      for (const kraft::records::MetadataRecord& record : *records) {
        if (batch->base_offset >= delta_starts.front()) visit([&](const auto& each) { follow(each); }, record);
        kraft::metadata::apply(image_, record);
      }
    }
    end_delta();
    if (forget_unreadable_groups()) bug_ = KnownBugId::kUnknownTypeInSnapshot;
    if (restore_unreadable_acls()) bug_ = KnownBugId::kUnknownTypeInSnapshot;
    if (found_ != expected_) return std::nullopt;
    return bug_;
  }

 private:
  using CredentialKey = kraft::metadata::CredentialKey;

  void follow(const auto& /*record*/) {}
  void follow(const kraft::records::UserScramCredentialRecord& record) {
    written_.insert({record.name, record.mechanism});
  }
  void follow(const kraft::records::RemoveUserScramCredentialRecord& record) {
    removed_.insert({record.name, record.mechanism});
  }

  /// ConfigurationsDelta.replay does nothing unless the topic had a configuration when the delta began.
  void follow(const kraft::records::RemoveTopicRecord& record) {
    deleted_.push_back(record);
    const kraft::metadata::ConfigResource topic{.type = kraft::metadata::ResourceType::kTopic,
                                                .name = image_.topics.find(record.topic_id)->name};
    if (!image_.settings.configs.contains(topic) || at_delta_start_.configs.contains(topic)) return;
    kraft::metadata::forget_topic(found_.settings, topic.name);
    kraft::metadata::forget_topic(expected_.settings, topic.name);
  }

  /// TopicsDelta.replay marks the topics of the base image as changed, even those that the delta has deleted.
  void follow(const kraft::records::ClearElrRecord& /*record*/) {
    for (const kraft::records::RemoveTopicRecord& removal : deleted_) {
      if (!found_.topics.contains(removal.topic_id)) continue;
      kraft::metadata::apply(found_, removal);
      found_.end_offset = expected_.end_offset;
      bug_ = KnownBugId::kDeletedTopicReturns;
    }
  }

  /// ScramDelta.apply drops a mechanism's map when a removal empties it, and then adds credentials to the dropped map.
  /// The delta of a fetched snapshot is not reported apart from the one before, which may have removed a credential.
  void end_delta() {
    for (const CredentialKey& key : written_) {
      const auto is_removed = [&](const CredentialKey& other) {
        return other.second == key.second && removed_.contains(other) && !image_.settings.credentials.contains(other);
      };
      const bool was_emptied =
          std::ranges::any_of(removed_, is_removed) &&
          std::ranges::all_of(at_delta_start_.credentials, [&](const auto& entry) {
            return entry.key.second != key.second || removed_.contains(entry.key) || lost_.contains(entry.key);
          });
      if (!was_emptied) continue;
      lost_.insert(key);
      if (found_.settings.credentials.contains(key) || !expected_.settings.credentials.contains(key)) continue;
      expected_.settings.credentials.erase(key);
      bug_ = KnownBugId::kLostScramCredentials;
    }
    deleted_.clear();
    written_.clear();
    removed_.clear();
  }

  /// Kafka 3.9 reads the resource type GROUP as UNKNOWN, and writes that to its snapshots.
  bool forget_unreadable_groups() {
    using kraft::metadata::ConfigResource;
    std::vector<ConfigResource> unknown;
    for (const auto& entry : found_.settings.configs) {
      if (entry.key.type == kraft::metadata::ResourceType{}) unknown.push_back(entry.key);
    }
    for (const ConfigResource& resource : unknown) {
      found_.settings.configs.erase(resource);
      expected_.settings.configs.erase({.type = kraft::metadata::ResourceType::kGroup, .name = resource.name});
    }
    return !unknown.empty();
  }

  /// Before 4.1, the same happens to the ACL operation TWO_PHASE_COMMIT.
  bool restore_unreadable_acls() {
    constexpr std::int8_t kTwoPhaseCommit = 15;
    std::vector<kraft::records::AccessControlEntryRecord> unknown;
    for (const auto& entry : found_.settings.acls) {
      if (entry.value.operation == 0) unknown.push_back(entry.value);
    }
    for (kraft::records::AccessControlEntryRecord& acl : unknown) {
      acl.operation = kTwoPhaseCommit;
      found_.settings.acls.erase(acl.id);
      kraft::metadata::apply(found_.settings, acl);
    }
    return !unknown.empty();
  }

  Image found_;
  Image expected_;
  Image image_;
  kraft::metadata::Settings at_delta_start_;
  std::set<CredentialKey> written_;                         // in this delta
  std::set<CredentialKey> removed_;                         // in this delta
  std::set<CredentialKey> lost_;                            // possibly, in any delta
  std::vector<kraft::records::RemoveTopicRecord> deleted_;  // in this delta
  KnownBugId bug_ = KnownBugId::kDeletedTopicKeepsConfig;   // unless another one has had an effect
};

}  // namespace
}  // namespace kafka_snapshots

std::optional<Finding> KafkaSnapshots::check(NodeId node, const kraft::records::Snapshot& snapshot,
                                             std::span<const Offset> delta_starts, const CommittedHistory& committed) {
  constexpr std::size_t kMaxReplayed = 16;
  const Offset end = snapshot.header.end_offset;
  if (!committed.ends_batch(end, snapshot.header.epoch)) return std::nullopt;  // SnapshotOfCommitted reports that
  const auto later = replayed_.upper_bound(end);
  kraft::Ref<kraft::metadata::Image> expected =
      later == replayed_.begin() ? kraft::share<kraft::metadata::Image>() : std::prev(later)->second;
  for (const kraft::records::BatchRef& batch : committed.between(expected->end_offset, end)) {
    expected = kraft::metadata::apply(std::move(expected), *batch);
  }
  replayed_[end] = expected;
  if (replayed_.size() > kMaxReplayed) replayed_.erase(replayed_.begin());

  const kraft::Ref<kraft::metadata::Image> found = kraft::metadata::load(snapshot);
  if (*found == *expected) return std::nullopt;
  return Finding{.info = &ImagesAgree::kInfo,
                 .detail = *failure("n", node, "'s snapshot at ", end,
                                    " differs from the committed log: ", image_difference(*found, *expected)),
                 .signature = kafka_snapshots::DeltaBugs(*found, *expected).explain(delta_starts, committed)};
}

}  // namespace kraftsim::check
