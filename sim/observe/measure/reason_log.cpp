// Reasons that differ only in peer, partition or jittered timeout count as one, represented by the first of them.
#include "sim/observe/measure/reason_log.hpp"

#include <algorithm>
#include <tuple>

namespace kraftsim::measure {
namespace {

bool is_same_cause(const Reason& a, const Reason& b) {
  return std::tie(a.kind, a.request, a.key, a.error) == std::tie(b.kind, b.request, b.key, b.error);
}

struct AccountedTime {
  Reason reason;
  Duration length{};
  Time until{};  // time before this is counted already
};

}  // namespace

std::vector<ReasonLog::Occurrence> ReasonLog::between(Time from, Time to, const Filter& filter) const {
  std::vector<Occurrence> found;
  for (const auto& [node, reasons] : times_) {
    for (const auto& [reason, times] : reasons) {
      if (times.back() < from || times.front() > to || !filter(node, reason)) continue;
      for (auto at = std::ranges::lower_bound(times, from); at != times.end() && *at <= to; ++at) {
        found.push_back({.at = *at, .node = node, .reason = &reason});
      }
    }
  }
  std::ranges::stable_sort(found, {}, &Occurrence::at);
  return found;
}

std::vector<ReasonLog::Occurrence> ReasonLog::recurring(Time from, Time end) const {
  constexpr Duration kLongestRetry = std::chrono::seconds(40);  // of a connection attempt, with its jitter
  constexpr Duration kLongestBackoff = std::chrono::seconds(5);
  constexpr Duration kShortestSeries = std::chrono::seconds(5);
  constexpr std::ptrdiff_t kFewest = 3;
  std::vector<Occurrence> found;
  for (const auto& [node, reasons] : times_) {
    for (const auto& [reason, times] : reasons) {
      const Duration longest_gap = reason.timeout ? 2 * *reason.timeout + kLongestBackoff : kLongestRetry;
      Duration gap{};
      auto first = times.rbegin();
      while (first + 1 != times.rend() && first[1] >= from && first[0] - first[1] <= longest_gap &&
             (first - times.rbegin() + 1 < kFewest || times.back() - *first < kShortestSeries)) {
        gap = std::max(gap, first[0] - first[1]);
        ++first;
      }
      const bool is_series = first - times.rbegin() + 1 >= kFewest && times.back() - *first >= kShortestSeries;
      if (is_series && end - times.back() <= gap + gap / 2) found.push_back({times.back(), node, &reason});
    }
  }
  return found;
}

void add_distinct(std::vector<Reason>& reasons, const std::vector<Reason>& more) {
  for (const Reason& reason : more) {
    const auto is_same = [&](const Reason& known) { return is_same_cause(known, reason); };
    if (std::ranges::none_of(reasons, is_same)) reasons.push_back(reason);
  }
}

std::vector<Reason> ReasonLog::distinct(Time from, Time to, const Filter& filter) const {
  std::vector<Reason> reasons;
  for (const Occurrence& each : between(from, to, filter)) add_distinct(reasons, {*each.reason});
  return reasons;
}

std::vector<Reason> ReasonLog::behind(Time from, Time to, const Filter& filter) const {
  const std::vector<Occurrence> found = between(from, to, filter);
  const auto start_of = [](const Occurrence& each) { return each.at - each.reason->timeout.value_or(Duration{}); };
  std::vector<AccountedTime> accounts;
  for (auto each = found.begin(); each != found.end(); ++each) {
    auto account =
        std::ranges::find_if(accounts, [&](const auto& a) { return is_same_cause(a.reason, *each->reason); });
    if (account == accounts.end()) account = accounts.insert(account, {.reason = *each->reason, .until = from});
    Time end = each->at;
    if (!each->reason->timeout) {
      if (account->until > each->at) continue;
      const auto next = std::find_if(each, found.end(), [&](const Occurrence& later) {
        return later.at > each->at && !is_same_cause(*later.reason, *each->reason);
      });
      end = next == found.end() ? to : start_of(*next);
    }
    account->length += std::max(Duration{}, end - std::max(start_of(*each), account->until));
    account->until = std::max(account->until, end);
  }
  std::ranges::stable_sort(accounts, std::greater(), &AccountedTime::length);
  std::vector<Reason> reasons;
  for (const AccountedTime& account : accounts) {
    if (5 * account.length >= to - from) reasons.push_back(account.reason);
  }
  return reasons;
}

}  // namespace kraftsim::measure
