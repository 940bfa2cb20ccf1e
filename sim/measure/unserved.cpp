// Every change first settles the time since the one before, so that what counts is how things stood while time passed.
#include "sim/measure/unserved.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace kraftsim::measure {
namespace {

/// Stands for the part of a broker that can no longer read its log.
NodeId unreadable(NodeId broker) { return NodeId(-broker.value()); }

constexpr NodeId kLeaderless = cluster::LeadersMoved::kNone;

}  // namespace

void WaitCohorts::add(Time since, std::int64_t partitions) {
  total_ += partitions;
  if ((by_start_[since] += partitions) == 0) by_start_.erase(since);
}

std::int64_t WaitCohorts::move_to(WaitCohorts& other, std::int64_t wanted) {
  while (wanted > 0 && !empty()) {
    const auto [since, partitions] = *by_start_.rbegin();
    const std::int64_t taken = std::min(wanted, partitions);
    other.add(since, taken);
    add(since, -taken);
    wanted -= taken;
  }
  return wanted;
}

std::int64_t UnservedStretch::total_at(Time at) const {
  const auto later = std::ranges::upper_bound(totals, at, {}, &std::pair<Time, std::int64_t>::first);
  return (later == totals.begin() ? later : std::prev(later))->second;
}

void Unserved::led(NodeId broker, const cluster::PartitionsLed& led, Time at) {
  advance(at);
  shares_[broker].partitions = led.partitions - led.unreadable;
  // A share of its own, which nobody serves until it has passed to others.
  if (led.unreadable > 0 || shares_.contains(unreadable(broker))) {
    shares_[unreadable(broker)].served = false;
    shares_[unreadable(broker)].partitions = led.unreadable;
  }
}

void Unserved::leaderless(std::int64_t partitions, Time at) {
  advance(at);
  shares_[kLeaderless].partitions = partitions;
}

void Unserved::moved(const cluster::LeadersMoved& moved, Time at) {
  advance(at);
  const auto fails = [](const auto& entry) {
    return !entry.second.waiting.empty() || (!entry.second.served && entry.first != kLeaderless);
  };
  // Where every leader serves, the counts say all there is to know.
  if (std::ranges::any_of(shares_, fails)) moves_.insert(moves_.end(), moved.moves.begin(), moved.moves.end());
}

void Unserved::serves(NodeId broker, bool serves, Time at) {
  advance(at);
  shares_[broker].served = serves;
}

void Unserved::begin(Time at) {
  now_ = at;
  open_since_.reset();
  open_ = {};
  sum_ = {};
  stretches_.clear();
  moves_.clear();
  tracked_since_.clear();
  for (auto& [broker, share] : shares_) share.waiting = {};
}

void Unserved::end_waits(const Cohorts& cohorts, bool over) {
  for (const auto& [since, partitions] : cohorts.by_start()) {
    open_.waits.push_back({.from = since, .to = now_, .partitions = partitions, .over = over});
    open_.longest = std::max(open_.longest, now_ - since);
  }
}

std::optional<Time> Unserved::leave(const Move& move) {
  const auto tracked = tracked_since_.extract(move.partition);
  auto share = shares_.find(move.from);
  if (share == shares_.end()) return std::nullopt;
  if (share->second.waiting.empty() && move.from != kLeaderless) {
    share = shares_.find(unreadable(move.from));
    if (share == shares_.end() || share->second.waiting.total() <= share->second.partitions) return std::nullopt;
  }
  const auto& waiting = share->second.waiting.by_start();
  if (waiting.empty()) return std::nullopt;
  auto cohort = tracked ? waiting.find(tracked.mapped()) : waiting.end();
  if (cohort == waiting.end()) cohort = waiting.find(share->second.since);
  if (cohort == waiting.end()) cohort = waiting.begin();
  const Time since = cohort->first;
  share->second.waiting.add(since, -1);
  return since;
}

void Unserved::settle_moves() {
  std::map<decltype(Move::partition), Move> net;  // a partition may move twice in one moment
  for (const Move& move : std::exchange(moves_, {})) net.try_emplace(move.partition, move).first->second.to = move.to;
  std::vector<std::optional<Time>> waits;
  waits.reserve(net.size());
  for (const auto& [partition, move] : net) waits.push_back(leave(move));
  Cohorts ended;
  auto since = waits.begin();
  for (const auto& [partition, move] : net) {
    const auto share = shares_.find(move.to);
    if (share != shares_.end() && !share->second.served) {
      if (share->second.waiting.empty()) share->second.since = now_;
      share->second.waiting.add(since->value_or(now_), 1);
      tracked_since_[partition] = since->value_or(now_);
    } else if (*since) {
      ended.add(**since, 1);
    }
    ++since;
  }
  end_waits(ended, /*over=*/true);
}

/// After the moves, what the counts still differ by has no identity: partitions that left keep waiting if another
/// share that does not serve has grown.
void Unserved::settle() {
  if (!moves_.empty()) settle_moves();
  Cohorts left;
  for (auto& [leader, share] : shares_) share.waiting.move_to(left, share.waiting.total() - share.partitions);
  for (auto& [leader, share] : shares_) {
    if (share.served) {
      end_waits(std::exchange(share.waiting, {}), /*over=*/true);
      continue;
    }
    if (share.waiting.empty()) share.since = now_;
    const std::int64_t added = left.move_to(share.waiting, share.partitions - share.waiting.total());
    if (added > 0) share.waiting.add(now_, added);
  }
  end_waits(left, /*over=*/true);
}

void Unserved::close(bool over) {
  open_.from = *open_since_;
  open_.to = now_;
  open_.over = over;
  stretches_.push_back(std::exchange(open_, {}));
  open_since_.reset();
  tracked_since_.clear();
}

void Unserved::advance(Time at) {
  if (at <= now_) return;
  const auto is_idle = [](const auto& entry) {
    return entry.second.waiting.empty() && (entry.second.served || entry.second.partitions == 0);
  };
  // While every partition is served there is nothing to settle or to count.
  if (!open_since_ && moves_.empty() && std::ranges::all_of(shares_, is_idle)) {
    now_ = at;
    return;
  }
  settle();
  std::int64_t waiting = 0;
  std::int64_t all = 0;
  for (const auto& [broker, share] : shares_) {
    all += share.partitions;
    if (!share.served) waiting += share.partitions;
  }
  if (waiting == 0 && open_since_) close(/*over=*/true);
  if (waiting > 0) {
    if (!open_since_) open_since_ = now_;
    open_.most = std::max(open_.most, waiting);
    if (open_.totals.empty() || open_.totals.back().second != all) open_.totals.emplace_back(now_, all);
    __extension__ using WideSum = __int128;
    constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
    const WideSum sum = WideSum{sum_.count()} + WideSum{waiting} * (at - now_).count();
    sum_ = Duration(sum > kMost ? kMost : static_cast<std::int64_t>(sum));
  }
  now_ = at;
}

void Unserved::finish(Time end) {
  advance(end);
  if (!open_since_) return;
  for (auto& [broker, share] : shares_) end_waits(share.waiting, /*over=*/false);
  close(/*over=*/false);
}

}  // namespace kraftsim::measure
