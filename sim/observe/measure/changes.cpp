// What is a standstill is known only at the end, when it is known how long changes take that wait for nothing.
#include "sim/observe/measure/changes.hpp"

#include <algorithm>
#include <array>

namespace kraftsim::measure {
namespace {

constexpr Duration kLeast = std::chrono::milliseconds(50);
// Those who waited for the same thing are served within this of each other: a client waits for up to 1 s between two
// attempts (retry.backoff.max.ms).
constexpr Duration kServedTogether = std::chrono::seconds(2);
// So many in a row do not hang each for itself.
constexpr std::size_t kAll = 10;
constexpr Duration kHangs = std::chrono::seconds(5);
constexpr Duration kSlow = std::chrono::seconds(1);  // whoever waits for longer waits for something to come back

}  // namespace

Outcome outcome(std::string_view error) {
  if (error.empty() || error == "TOPIC_ALREADY_EXISTS") return Outcome::kDone;
  // An available controller rejects these requests too.
  constexpr std::array<std::string_view, 11> kInvalid{
      "UNKNOWN_TOPIC_OR_PARTITION", "INVALID_REQUEST",          "INVALID_PARTITIONS",
      "INVALID_REPLICA_ASSIGNMENT", "INVALID_UPDATE_VERSION",   "RESOURCE_NOT_FOUND",
      "ELECTION_NOT_NEEDED",        "DELEGATION_TOKEN_EXPIRED", "DELEGATION_TOKEN_NOT_FOUND",
      "NO_REASSIGNMENT_IN_PROGRESS", "PREFERRED_LEADER_NOT_AVAILABLE"};
  return std::ranges::count(kInvalid, error) > 0 ? Outcome::kNothingToDo : Outcome::kFailed;
}

void Changes::asked(Time at) { waiting_.insert(waiting_.end(), at); }

void Changes::done(const cluster::OperationDone& done, Time at, bool is_single) {
  const bool was_overtaken = last_done_ && done.submitted < *last_done_;
  switch (is_single && !done.ok ? Outcome::kNothingToDo : outcome(done.error)) {
    case Outcome::kDone: succeeded(done.submitted, at); return;
    case Outcome::kNothingToDo:
      if (const auto asked = waiting_.find(done.submitted); asked != waiting_.end()) waiting_.erase(asked);
      break;
    case Outcome::kFailed:
      ++failed_;
      if (!was_overtaken) given_up_ = std::min(given_up_.value_or(done.submitted), done.submitted);
      break;
  }
  if (was_overtaken) keep_wait({.from = done.submitted, .to = at});
}

bool Changes::belongs_to_earlier(Time submitted, Time at) {
  constexpr int kMany = 2;  // one alone has hung while others were served
  for (auto stretch = stretches_.rbegin(); stretch != stretches_.rend(); ++stretch) {
    Standstill& standstill = stretch->standstill;
    // Stretches are in the order of their ends, so the same holds for all earlier ones.
    if (at - standstill.to >= kServedTogether || submitted >= standstill.to) return false;
    if (submitted < stretch->bound) continue;
    stretch->asked = std::min(stretch->asked, submitted);
    const bool is_last = stretch == stretches_.rbegin();
    if (++stretch->late < kMany && !is_last && standstill.length() < kLeast) return false;
    standstill.from = std::min(standstill.from, stretch->asked);
    return true;
  }
  return false;
}

void Changes::succeeded(Time submitted, Time at) {
  if (!belongs_to_earlier(submitted, at)) {
    const bool was_overtaken = last_done_ && submitted < *last_done_;
    if (was_overtaken) keep_wait({.from = submitted, .to = at});
    const Time from = waiting_.size() >= kAll ? *waiting_.begin() : was_overtaken ? at : submitted;
    const Standstill standstill{
        .from = std::min(from, given_up_.value_or(from)), .to = at, .failed = failed_, .over = true};
    stretches_.push_back({.standstill = standstill, .bound = last_done_.value_or(standstill.from)});
  }
  if (last_done_) gap_ = std::max(gap_, at - *last_done_);
  last_done_ = at;
  done_.push_back({.from = submitted, .to = at});
  waiting_.clear();
  given_up_.reset();
  failed_ = 0;
}

Duration Changes::usual_around(Standstill& standstill, Time end) const {
  constexpr std::size_t kNear = 9;
  constexpr Duration kSoonAfter = std::chrono::seconds(5);
  constexpr std::size_t kQuick = 2;  // of them: the next standstill may be near, and many have waited for its end
  const auto usual = [](std::vector<Duration> took) {
    if (took.size() <= kQuick) return Duration{};
    std::ranges::nth_element(took, took.begin() + kQuick);
    return took[kQuick];
  };
  const auto ended = std::ranges::lower_bound(done_, standstill.to, {}, &Wait::to);
  std::vector<Duration> before;
  for (auto i = ended; i != done_.begin() && before.size() < kNear;) before.push_back((--i)->length());
  std::vector<Duration> after;
  for (auto i = ended; i != done_.end() && after.size() < kNear && i->to - standstill.to < kSoonAfter; ++i) {
    if (i->from >= standstill.to) after.push_back(i->length());  // who asked earlier had waited for its end
  }
  if (after.size() < kNear && end - standstill.to < kSoonAfter) standstill.provisional = true;
  return std::max(usual(std::move(before)), usual(std::move(after)));
}

void Changes::keep_wait(Wait wait) {
  if (wait.length() >= kHangs) waits_.push_back(wait);
}

void Changes::finish(Time end, Duration floor, const std::multiset<Time>& pending) {
  for (const Stretch& stretch : stretches_) {
    Standstill& standstill = standstills_.emplace_back(stretch.standstill);
    const auto older = pending.lower_bound(stretch.bound);  // its response would move the start
    standstill.provisional =
        end - standstill.to < kServedTogether && older != pending.end() && *older < standstill.from;
  }
  if (!waiting_.empty()) {
    if (last_done_) gap_ = std::max(gap_, end - *last_done_);
    standstills_.push_back({.from = *waiting_.begin(), .to = end, .failed = failed_, .over = false});
  }
  std::vector<Standstill> outages;
  for (Standstill& standstill : standstills_) {
    if (standstill.length() < std::max(kLeast, floor)) continue;
    if (standstill.length() < kSlow && standstill.length() < 4 * usual_around(standstill, end)) continue;
    outages.push_back(standstill);
  }
  standstills_ = std::move(outages);
  for (const Wait& wait : waits_) add_hang(wait, std::max(kHangs, floor));
}

/// Only what is left of it beside the standstills counts.
void Changes::add_hang(Wait wait, Duration least) {
  Duration length = wait.length();
  Time from = wait.from;
  for (const Standstill& standstill : standstills_) {
    const Duration both = std::min(wait.to, standstill.to) - std::max(wait.from, standstill.from);
    if (both <= Duration{}) continue;
    length -= both;
    if (standstill.from <= from) from = standstill.to;
  }
  if (length < least) return;
  if (hangs_.empty() || from > hangs_.back().to + kServedTogether) hangs_.push_back({.from = from});
  Hang& hang = hangs_.back();
  hang.from = std::min(hang.from, from);
  hang.to = wait.to;
  ++hang.changes;
  hang.longest = std::max(hang.longest, length);
}

}  // namespace kraftsim::measure
