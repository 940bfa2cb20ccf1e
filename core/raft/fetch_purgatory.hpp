// FetchPurgatory: fetches at the end of the leader's log, parked until there is something to say (Kafka's fetch
// purgatory). It is what makes pull replication as quick as push.
//
// Only a fetch at the log's end is parked, so new records complete all of them at once and there is no need to look for
// whom they concern. It must not know logs or how an answer is made.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraft::raft {

struct ParkedFetch {
  NodeId from;
  CorrelationId correlation_id;
  Offset fetch_offset;
  std::optional<Offset> high_watermark;  // that the fetcher knows
  Time deadline;
};

class FetchPurgatory {
 public:
  void park(const ParkedFetch& fetch) {
    // All wait equally long, so this is the end nearly always.
    if (empty() || fetches_.back().deadline <= fetch.deadline) return fetches_.push_back(fetch);
    erase_expired();
    fetches_.insert(std::ranges::upper_bound(fetches_, fetch.deadline, {}, &ParkedFetch::deadline), fetch);
  }
  /// The earliest expiry; kNever when nothing is parked.
  [[nodiscard]] Time deadline() const { return empty() ? kNever : fetches_[expired_].deadline; }

  /// Calls `answer` for every parked fetch, in order of expiry, and forgets them all.
  template <class Answer>
  void complete_all(Answer&& answer) {
    erase_expired();
    for (const ParkedFetch& fetch : fetches_) answer(fetch);
    fetches_.clear();
  }
  /// The same for those to whom this high watermark is news.
  template <class Answer>
  void complete_committed(Offset high_watermark, Answer&& answer) {
    erase_expired();
    std::erase_if(fetches_, [&](const ParkedFetch& fetch) {
      if (fetch.high_watermark >= high_watermark) return false;
      answer(fetch);
      return true;
    });
  }
  /// The same for those whose time is up.
  template <class Answer>
  void complete_expired(Time now, Answer&& answer) {
    while (!empty() && fetches_[expired_].deadline <= now) answer(fetches_[expired_++]);
    if (2 * expired_ > fetches_.size()) erase_expired();
  }

 private:
  [[nodiscard]] bool empty() const { return expired_ >= fetches_.size(); }
  void erase_expired() {
    if (expired_ == 0) return;
    fetches_.erase(fetches_.begin(), fetches_.begin() + static_cast<std::ptrdiff_t>(expired_));
    expired_ = 0;
  }

  std::vector<ParkedFetch> fetches_;  // by deadline
  /// The first so many have been answered. They are erased in bulk, so that one expiry does not shift all the others.
  std::size_t expired_ = 0;
};

}  // namespace kraft::raft
