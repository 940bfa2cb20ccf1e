// Derives the notices BrokerFenced and BrokerUnfenced from the records that an external controller appends.
// Kafka also writes a fencing record for a broker that is already fenced, which must not produce a notice.
#pragma once

#include <set>
#include <vector>

#include "core/metadata/image.hpp"
#include "core/node/step.hpp"

namespace kraftsim::external {

class FencingTracker {
 public:
  /// `image` is the metadata with which the controller became active.
  explicit FencingTracker(const kraft::metadata::Image& image) {
    for (const auto& [id, broker] : image.brokers) {
      if (!broker.fenced) unfenced_.insert(id);
    }
  }

  /// `volunteers` are the brokers whose requests to be fenced or shut down are being processed.
  void observe(const kraft::records::MetadataRecord& record, const std::set<kraft::NodeId>& volunteers,
               std::vector<kraft::node::Notice>& notices) {
    if (const auto* registration = get_if<kraft::records::RegisterBrokerRecord>(&record)) {
      if (registration->fenced) unfenced_.erase(registration->broker_id);
    } else if (const auto* removal = get_if<kraft::records::UnregisterBrokerRecord>(&record)) {
      unfenced_.erase(removal->broker_id);
    } else if (const auto* change = get_if<kraft::records::BrokerRegistrationChangeRecord>(&record)) {
      const kraft::NodeId id = change->broker_id;
      if (change->fenced == kraft::records::kFence && unfenced_.erase(id) > 0) {
        notices.emplace_back(kraft::node::BrokerFenced{.broker_id = id, .by_session = !volunteers.contains(id)});
      } else if (change->fenced == kraft::records::kUnfence && unfenced_.insert(id).second) {
        notices.emplace_back(kraft::node::BrokerUnfenced{id});
      }
    }
  }

 private:
  std::set<kraft::NodeId> unfenced_;
};

}  // namespace kraftsim::external
