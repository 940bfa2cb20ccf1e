// Invariants of the metadata images that nodes build from the log, and of the controller that acts on one.
// They are checked after the invariants of Raft, whose violations would explain theirs.
#pragma once

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/apply.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/metadata/broker_memo.hpp"
#include "sim/observe/check/detail/metadata/image_difference.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// ImagesAgree: what a node has applied is what its offset says: the committed records up to there, by whoever applied
// them. An image carries a fingerprint of the batches that made it (`Image::history`), so this is shown step by step:
// what was right, and went on by the committed batches, is right.
//
// An image that was loaded from a snapshot has another fingerprint. It is compared once, by its contents, with a
// replayed one of the same offset, as soon as one is at hand, and goes on step by step from there.
class ImagesAgree {
 public:
  static constexpr InvariantInfo kInfo{
      "ImagesAgree",
      "Metadata images at the same offset are identical on all nodes and contain only committed records.",
      "Raft §5.4.3; KAFKA-14618", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits | about::kImage;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, const CommittedHistory& history) {
    const NodeView& now = *step.after;
    Seen& seen = seen_[step.index];
    if (!same_process(step)) seen = {};
    if (!now.up) return {};
    seen.committed = std::max(seen.committed, now.high_watermark.value_or(Offset(0)));
    if (now.image_end == Offset(0) || (same_process(step) && now.image_end == step.before->image_end)) return {};
    return check_image(now, history, seen);
  }

 private:
  /// A process's image as it was judged last.
  struct Seen {
    Offset committed{0};  // the largest that the process knew
    Offset end{0};
    std::uint64_t history = 0;
    bool proven = true;  // false: loaded, and not compared yet
  };
  using Known = std::pair<Offset, kraft::Ref<kraft::metadata::Image>>;

  [[nodiscard]] Broken check_image(const NodeView& now, const CommittedHistory& history, Seen& seen) {
    if (now.image_end > seen.committed) {
      return failure("n", now.id, " applied up to ", now.image_end, ", but the committed log ends at ", seen.committed);
    }
    if (now.image_end < seen.end) {
      return failure("n", now.id, "'s image regressed from ", seen.end, " to ", now.image_end);
    }
    std::uint64_t replayed = seen.history;
    for (const auto& batch : history.between(seen.end, now.image_end)) {
      replayed = kraft::metadata::extend(replayed, *batch);
    }
    const bool loaded = now.image_history != replayed;
    if (loaded && (now.snapshot == nullptr || now.snapshot->is_bootstrap())) {
      return failure("n", now.id, "'s image at ", now.image_end, " was not built from the records in the log");
    }
    if (loaded || !seen.proven) {
      const kraft::metadata::Image* known = find(now.image_end);
      if (known != nullptr && !(*known == *now.image)) {
        return failure("n", now.id, "'s image at ", now.image_end, " differs from other nodes' images at that offset: ",
                       image_difference(*now.image, *known));
      }
      seen.proven = known != nullptr;
    }
    seen.end = now.image_end;
    seen.history = now.image_history;
    if (seen.proven) keep(now);
    return {};
  }
  [[nodiscard]] const kraft::metadata::Image* find(Offset end) const {
    const auto known = std::ranges::lower_bound(known_, end, {}, &Known::first);
    return known == known_.end() || known->first != end ? nullptr : known->second.get();
  }
  void keep(const NodeView& node) {
    if (!known_.empty() && node.image_end <= known_.back().first) return;
    // Large images differ in much, and what they do not share costs memory.
    const std::size_t most = std::clamp<std::size_t>(65'536 / (node.image->topics.size() + 1), 16, 512);
    if (known_.size() >= most) {
      known_.erase(known_.begin(), known_.end() - static_cast<std::ptrdiff_t>(most / 2));
    }
    constexpr std::int64_t kMostRecordsBehind = 100'000;
    while (known_.size() > 1 && node.image_end - known_.front().first > kMostRecordsBehind) {
      known_.erase(known_.begin());
    }
    known_.emplace_back(node.image_end, node.image);
  }

  PerNode<Seen> seen_;
  std::vector<Known> known_;  // the last images that were right, by offset
};

// ActiveControllerLeads: a controller decides only while its node leads, only once it has applied everything up to
// the start of its own epoch, and always on the state that its next record will meet (KAFKA-15345, KAFKA-17333;
// QuorumController).
class ActiveControllerLeads {
 public:
  static constexpr InvariantInfo kInfo{
      "ActiveControllerLeads",
      "The active controller is the Raft leader, has applied the first record of its epoch, "
      "and bases its decisions on every record that it has written.",
      "KIP-631; KAFKA-15345; KAFKA-13100", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kProcess | about::kStanding | about::kImage | about::kActive | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    // What its thread has not heard yet it cannot act upon; what it appends meanwhile, Raft refuses.
    if (!now.up || !now.active || now.writing || !now.settled) return {};
    const auto is_active = [&](const auto&... but) {
      return failure("n", now.id, " is the active controller in epoch ", now.epoch, but...);
    };
    if (now.role != kraft::raft::Role::kLeader) return is_active(" but its Raft role is ", now.role);
    if (now.image_end <= now.epoch_start) {
      return is_active(", which starts at ", now.epoch_start, ", but its image ends at ", now.image_end);
    }
    if (now.ahead_end == now.next_append || awaits_control_records(step)) return {};
    if (lacks_only_control_records(now)) return {};
    return is_active(" with state as of offset ", now.ahead_end, ", but its next record is at ", now.next_append);
  }

 private:
  /// Kafka's controller gets its offsets from BatchAccumulator, which may hold control records that are not in the log
  /// yet. The Raft client appends those without waiting.
  static bool awaits_control_records(const Step& step) {
    const NodeView& now = *step.after;
    return now.engine == cluster::Engine::kKafka && now.ahead_end > now.next_append && now.wake_at <= step.local;
  }

  /// Kafka's Raft client does not tell the controller of a control record until it is committed.
  static bool lacks_only_control_records(const NodeView& now) {
    if (now.engine != cluster::Engine::kKafka || now.ahead_end > now.next_append) return false;
    for (Offset offset = now.ahead_end; offset < now.next_append; offset = offset + 1) {
      const kraft::records::RecordBatch* batch = now.log->find(offset);
      if (batch == nullptr || holds_alternative<kraft::records::MetadataRecords>(batch->records)) return false;
    }
    return true;
  }
};

// FencedBrokerLeadsNothing: a broker that is fenced in what is committed leads no partition in it (KIP-631): the
// change and the elections that follow from it are one batch. Looked at are the brokers that a batch registers, fences
// or makes leaders. A migration from ZooKeeper copies the leaders that it finds, though their brokers may not be
// unfenced yet (see FencedBrokerJoinsNoIsr): so a migrating broker is looked at only when it is fenced.
class FencedBrokerLeadsNothing {
 public:
  static constexpr InvariantInfo kInfo{"FencedBrokerLeadsNothing", "A fenced broker leads no partition.",
                                       "KIP-631; ReplicationControlManager.handleBrokerFenced", kBasic,
                                       assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kImage;

  [[nodiscard]] Broken check(const Step& step, std::span<const kraft::records::BatchRef> fresh) const {
    using kraft::records::BrokerRegistrationChangeRecord;
    const auto& brokers = step.after->image->brokers;
    BrokerMemo unfenced;
    for (const auto& batch : fresh) {
      const auto* records = get_if<kraft::records::MetadataRecords>(&batch->records);
      if (records == nullptr) continue;
      for (const auto& record : *records) {
        const NodeId id = named_by(record);
        const auto is_unfenced = [&] {
          const auto* registered = brokers.find(id);
          return registered == nullptr || !registered->fenced;
        };
        if (id == kraft::records::kNoLeader || unfenced.passes(id, is_unfenced)) continue;
        const auto* broker = brokers.find(id);
        if (broker->is_migrating && !holds_alternative<BrokerRegistrationChangeRecord>(record)) continue;
        const std::int64_t leads = step.after->image->leaders_on(id);
        if (leads == 0) continue;
        return failure("broker ", id, " is fenced but leads ", leads, " partitions");
      }
    }
    return {};
  }

 private:
  /// The broker that the record registers, changes or makes a leader; kNoLeader if there is none.
  static NodeId named_by(const kraft::records::MetadataRecord& record) {
    using namespace kraft::records;
    return visit(
        kraft::overloaded{[](const RegisterBrokerRecord& r) { return r.broker_id; },
                          [](const BrokerRegistrationChangeRecord& r) { return r.broker_id; },
                          [](const PartitionRecord& r) { return r.leader; },
                          [](const PartitionChangeRecord& r) { return std::max(r.leader, kNoLeader); },
                          [](const auto&) { return kNoLeader; }},
        record);
  }
};

// BrokerEpochsRise: every registration of a broker has a higher epoch than the one before, or an old incarnation's
// request could pass for the new one's (KIP-380, KIP-631).
class BrokerEpochsRise {
 public:
  static constexpr InvariantInfo kInfo{
      "BrokerEpochsRise",
      "Every new incarnation of a broker has a higher broker epoch than the previous one, "
      "and a repeated registration of one incarnation keeps its epoch.",
      "KIP-631; KIP-380", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kImage;

  [[nodiscard]] Broken check(std::span<const kraft::records::BatchRef> fresh) {
    for (const auto& batch : fresh) {
      const auto* records = get_if<kraft::records::MetadataRecords>(&batch->records);
      if (records == nullptr) continue;
      for (const auto& record : *records) {
        if (const auto* removed = get_if<kraft::records::UnregisterBrokerRecord>(&record)) {
          const auto last = registered_.find(removed->broker_id);
          if (last != registered_.end()) last->second.incarnation_id = {};  // the same process gets a new epoch
        }
        const auto* registered = get_if<kraft::records::RegisterBrokerRecord>(&record);
        if (registered == nullptr) continue;
        const auto [last, first] = registered_.emplace(registered->broker_id, *registered);
        // A process that registers again, because it got no answer, keeps the epoch that it has.
        const bool again = last->second.incarnation_id == registered->incarnation_id;
        if (!first && (again ? registered->broker_epoch != last->second.broker_epoch
                             : registered->broker_epoch <= last->second.broker_epoch)) {
          return failure("broker ", registered->broker_id, " registered with epoch ", registered->broker_epoch,
                         " after ", last->second.broker_epoch);
        }
        last->second = *registered;
      }
    }
    return {};
  }

 private:
  std::map<NodeId, kraft::records::RegisterBrokerRecord> registered_;  // the last of each
};

using ImageInvariants = InvariantList<ImagesAgree, ActiveControllerLeads>;

/// These see each committed batch once, on the first node that applies it.
using AppliedInvariants = InvariantList<FencedBrokerLeadsNothing, BrokerEpochsRise>;

}  // namespace kraftsim::check
