// A search as the sum of its parts. Its runs are numbered by position. Threads, shards, executors and resumed files all
// deliver parts, in any order, and the sum does not depend on how the positions were divided.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "core/base/check.hpp"

namespace kraftsim::scenario {

/// From `first` up to, but not including, `end`.
struct Positions {
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  [[nodiscard]] std::uint64_t count() const { return end - first; }
};

/// The result of the runs at these positions. In a search that stops at its first failure, only the last can be one.
template <class Result> struct Part {
  Positions positions;
  Result result;
};

/// The complete parts of one search. They do not overlap, and adjacent ones are joined with `Result::append`.
template <class Result> class PartList {
 public:
  PartList(std::uint64_t count, Result empty) : empty_(std::move(empty)), end_(count) {}

  /// The position after the last run that counts.
  [[nodiscard]] std::uint64_t end() const { return end_; }
  /// A part has ended the search.
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// Those of `wanted` that count and have no run, in order.
  [[nodiscard]] std::vector<Positions> missing(Positions wanted) const {
    std::vector<Positions> gaps;
    wanted.end = std::min(wanted.end, end_);
    for (const auto& [first, part] : parts_) {
      if (part.positions.end <= wanted.first || first >= wanted.end) continue;
      if (first > wanted.first) gaps.push_back({wanted.first, first});
      wanted.first = part.positions.end;
    }
    if (wanted.first < wanted.end) gaps.push_back(wanted);
    return gaps;
  }
  [[nodiscard]] std::uint64_t count_missing(Positions wanted) const {
    std::uint64_t count = 0;
    for (const Positions& gap : missing(wanted)) count += gap.count();
    return count;
  }
  [[nodiscard]] const std::map<std::uint64_t, Part<Result>>& by_position() const { return parts_; }
  [[nodiscard]] Result sum() const {
    Result total = empty_;
    for (const auto& [first, part] : parts_) total.append(part.result);
    return total;
  }

 protected:
  [[nodiscard]] const Result& empty() const { return empty_; }

  /// All its positions must be missing. If it `ends_search`, later positions no longer count.
  void insert(Part<Result> part, bool ends_search) {
    const Positions positions = part.positions;
    ENSURE_EQ(count_missing(positions), positions.count());
    if (ends_search) {
      has_ended_ = true;
      end_ = positions.end;
      parts_.erase(parts_.lower_bound(end_), parts_.end());
    }
    const auto added = parts_.emplace(positions.first, std::move(part)).first;
    join_next(added);
    if (added != parts_.begin()) join_next(std::prev(added));
  }

 private:
  template <class Iterator> void join_next(Iterator earlier) {
    const auto later = std::next(earlier);
    if (later == parts_.end() || later->first != earlier->second.positions.end) return;
    earlier->second.positions.end = later->second.positions.end;
    earlier->second.result.append(later->second.result);
    parts_.erase(later);
  }

  Result empty_;
  std::uint64_t end_;
  bool has_ended_ = false;
  std::map<std::uint64_t, Part<Result>> parts_;  // by their first position
};

}  // namespace kraftsim::scenario
