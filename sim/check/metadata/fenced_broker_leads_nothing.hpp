// FencedBrokerLeadsNothing: a broker that is fenced in what is committed leads no partition in it (KIP-631): the
// change and the elections that follow from it are one batch. Looked at are the brokers that a batch registers, fences
// or makes leaders. A migration from ZooKeeper copies the leaders that it finds, though their brokers may not be
// unfenced yet (see FencedBrokerJoinsNoIsr): so a migrating broker is looked at only when it is fenced.
#pragma once

#include <span>

#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"
#include "sim/check/metadata/broker_memo.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class FencedBrokerLeadsNothing {
 public:
  static constexpr Card kCard{"FencedBrokerLeadsNothing", "A fenced broker leads no partition.",
                              "KIP-631; ReplicationControlManager.handleBrokerFenced", kBasic, assumes::kConsensus};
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

}  // namespace kraftsim::check
