// Walks backwards from the end of the wait: to the delay that ended last, and then to what preceded that delay.
#include "sim/observe/narrative/detail/critical_path.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kraftsim::measure {
namespace {

/// From the end of a delay to its effect: a backoff of the client, one of a follower, and some requests.
constexpr Duration kLongestReaction = std::chrono::milliseconds(2500);
/// The outages of partitions are recorded at this resolution.
constexpr Duration kTolerance = std::chrono::milliseconds(100);

class Walk {
 public:
  Walk(std::span<const Delay> delays, const PartitionWait& wait)
      : delays_(delays), wait_(wait), significant_(wait.length() / 5) {}

  std::vector<Reason> reasons() && {
    if (wait_.over) {
      for (Time until = wait_.to; until - wait_.from > significant_;) until = step_back(until);
    } else {
      add_persisting();
    }
    std::ranges::stable_sort(shares_, std::greater(), &Share::second);
    std::vector<Reason> reasons;
    for (const auto& [reason, length] : shares_) {
      if (length >= significant_) reasons.push_back(*reason);
    }
    return reasons;
  }

 private:
  using Share = std::pair<const Reason*, Duration>;

  [[nodiscard]] Time start_of(const Delay& delay) const { return std::max(delay.from, wait_.from); }

  /// The best of the delays that match, by a rank in which greater is better; null if none matches.
  template <class Matches, class Rank> [[nodiscard]] const Delay* best(Matches matches, Rank rank) const {
    const Delay* found = nullptr;
    for (const Delay& delay : delays_) {
      if (matches(delay) && (found == nullptr || rank(delay) > rank(*found))) found = &delay;
    }
    return found;
  }

  /// A timer that expires just after an obstacle has gone was overdue, as the ISR check of a broker that resumes is.
  template <class Matches> [[nodiscard]] const Delay* last_to_end(Matches matches) const {
    return best(matches, [&](const Delay& delay) {
      return std::pair(delay.to + (delay.is_timer() ? Duration{} : kNoticed),
                       delay.reason.partition == wait_.partition);
    });
  }

  void credit(const Delay& delay, Duration length) {
    const auto is_same = [&](const Share& share) {
      const Reason& known = *share.first;
      return known.kind == delay.reason.kind && known.key == delay.reason.key;
    };
    auto share = std::ranges::find_if(shares_, is_same);
    if (share == shares_.end()) share = shares_.emplace(share, &delay.reason, Duration{});
    share->second += length;
  }

  /// Accounts for the time that ends at `until`, and returns the earlier time from which it is accounted for.
  Time step_back(Time until) {
    const Delay* last = last_to_end([&](const Delay& delay) {
      return delay.to <= until + kTolerance && delay.to >= until - kLongestReaction &&
             start_of(delay) < std::min(delay.to, until - kTolerance);
    });
    if (last == nullptr) last = longest_obstacle(until);
    if (last == nullptr) return wait_.from;
    const Time end = std::min(last->to, until);
    const Delay* const awaited = !last->is_dependent ? nullptr : last_to_end([&](const Delay& delay) {
      return !delay.is_dependent && delay.to > start_of(*last) + kTolerance && delay.to <= end && delay.from < until;
    });
    // One timer that runs from the start delays the end whatever happens meanwhile, unless that takes nearly as long.
    if (awaited == nullptr || (last->is_timer() && start_of(*last) - wait_.from <= significant_ &&
                               5 * (end - awaited->to) >= end - wait_.from)) {
      credit(*last, end - start_of(*last));
      return start_of(*last);
    }
    credit(*last, end - awaited->to);
    credit(*awaited, awaited->to - start_of(*awaited));
    return start_of(*awaited);
  }

  /// Where the end of no delay explains a recovery, as that of a slow node.
  [[nodiscard]] const Delay* longest_obstacle(Time until) const {
    const auto overlap = [&](const Delay& delay) { return std::min(delay.to, until) - start_of(delay); };
    return best([&](const Delay& delay) { return !delay.is_timer() && overlap(delay) > significant_ / 2; },
                [&](const Delay& delay) { return std::pair(overlap(delay), !delay.is_dependent); });
  }

  void add_persisting() {
    for (const Delay& delay : delays_) {
      const bool is_known =
          std::ranges::contains(shares_, delay.reason.kind, [](auto& each) { return each.first->kind; });
      const Duration length = wait_.to - start_of(delay);
      if (!delay.is_timer() && delay.to >= wait_.to && length >= significant_ && !is_known) credit(delay, length);
    }
  }

  std::span<const Delay> delays_;
  const PartitionWait& wait_;
  Duration significant_;
  std::vector<Share> shares_;
};

}  // namespace

std::vector<Reason> critical_path(std::span<const Delay> delays, const PartitionWait& wait) {
  return Walk(delays, wait).reasons();
}

}  // namespace kraftsim::measure
