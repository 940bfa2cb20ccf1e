// FenceChanges holds a controller's decisions to fence or unfence brokers until they are committed. A controller that
// has lost its majority keeps deciding, but no broker ever sees those records.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "core/metadata/image.hpp"

namespace kraftsim::kraft_host {

class FenceChanges {
 public:
  struct Change {
    kraft::NodeId broker;
    bool fenced = false;
    kraft::Epoch epoch;       // of the controller that decided
    kraft::Offset committed;  // the end offset at which it takes effect
  };

  void decided(const Change& change) { pending_.push_back(change); }
  [[nodiscard]] bool empty() const { return pending_.empty(); }

  /// Removes and returns the changes that are in the committed image of the controller that is active in `epoch`.
  [[nodiscard]] std::vector<Change> take_committed(const kraft::metadata::Image& image, kraft::Epoch epoch) {
    std::vector<Change> committed;
    std::erase_if(pending_, [&](const Change& change) {
      if (change.epoch == epoch && image.end_offset < change.committed) return false;
      // An earlier leader's record was either committed by its successor or truncated.
      const auto* const broker = image.brokers.find(change.broker);
      if (change.epoch == epoch || (broker != nullptr && broker->fenced == change.fenced)) committed.push_back(change);
      return true;
    });
    return committed;
  }

 private:
  std::vector<Change> pending_;
};

}  // namespace kraftsim::kraft_host
