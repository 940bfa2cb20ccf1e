// ImagesAgree: what a node has applied is what its offset says: the committed records up to there, by whoever applied
// them. An image carries a fingerprint of the batches that made it (`Image::history`), so this is shown step by step:
// what was right, and went on by the committed batches, is right.
//
// An image that was loaded from a snapshot has another fingerprint. It is compared once, by its contents, with a
// replayed one of the same offset, as soon as one is at hand, and goes on step by step from there.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "core/metadata/apply.hpp"
#include "sim/check/committed_history.hpp"
#include "sim/check/metadata/image_difference.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class ImagesAgree {
 public:
  static constexpr Card kCard{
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

}  // namespace kraftsim::check
