// A stall is reported once it has lasted for kStallThreshold, with the time that has passed by then.
#include "sim/model/data/fetch_monitor.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraftsim::data {

void FetchMonitor::forget(kraft::NodeId follower) {
  ENSURE(!followers_.at(follower).is_reported, "a stall must end first");
  followers_.erase(follower);
}

void FetchMonitor::awaits(kraft::NodeId follower, kraft::Time since) {
  Wait& wait = followers_.at(follower);
  if (wait.since == kraft::kNever) wait.since = since;
}

void FetchMonitor::fetched(kraft::NodeId follower, Facts& facts) {
  Wait& wait = followers_.at(follower);
  if (wait.is_reported) facts.emplace_back(cluster::FetcherResumed{.follower = follower, .leader = leader_});
  wait = {};
}

void FetchMonitor::end() {
  for (auto& [follower, wait] : followers_) wait = {};
}

void FetchMonitor::tick(kraft::Time now, Facts& facts) {
  for (auto& [follower, wait] : followers_) {
    if (now < wait.due()) continue;
    wait.is_reported = true;
    facts.emplace_back(cluster::FetcherStalled{.follower = follower, .leader = leader_, .waited = now - wait.since});
  }
}

kraft::Time FetchMonitor::wake_at() const {
  kraft::Time wake = kraft::kNever;
  for (const auto& [follower, wait] : followers_) wake = std::min(wake, wait.due());
  return wake;
}

}  // namespace kraftsim::data
