// SnapshotArrivesWhole: a leader's snapshot takes the log's place only once each of its bytes has come, by one leader
// and in order (KIP-630: FetchSnapshot's position). In this simulation a part stands for its bytes, so a gap would harm
// nobody here: it is counted on the wire instead.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class SnapshotArrivesWhole {
 public:
  static constexpr Card kCard{"SnapshotArrivesWhole",
                              "A fetched snapshot is installed only after all of its chunks have been received.",
                              "KIP-630; RaftSnapshotWriter", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kSnapshotTransfer | about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    Arrived& arrived = arrived_[step.index];
    Broken broken;
    const auto* part =
        step.received != nullptr ? get_if<kraft::raft::FetchSnapshotResponse>(&step.received->body) : nullptr;
    if (part != nullptr && part->snapshot != nullptr) {
      const kraft::records::Snapshot* snapshot = part->snapshot.get();
      const Offset end = snapshot->header.end_offset;
      std::int64_t& bytes = arrived[end];
      if (part->position <= bytes) bytes = std::max(bytes, part->position + part->bytes);
      const bool is_installed = step.after->snapshot == snapshot && step.before->snapshot != snapshot;
      if (is_installed && bytes < snapshot->size_bytes) {
        broken = failure("n", step.after->id, " installed the snapshot up to ", end, " after receiving only the first ",
                         bytes, " of ", snapshot->size_bytes, " bytes");
      }
    }
    if (step.is_about(about::kProcess | about::kStanding)) arrived = {};
    return broken;
  }

 private:
  /// Where a snapshot ends, and how many bytes of its beginning have come without a gap. Several, because a former
  /// leader's answer may still come in between.
  using Arrived = std::map<Offset, std::int64_t>;
  PerNode<Arrived> arrived_;
};

}  // namespace kraftsim::check
