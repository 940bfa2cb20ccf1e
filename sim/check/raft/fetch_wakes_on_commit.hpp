// FetchWakesOnCommit: a leader keeps no Fetch waiting whose sender does not know the present high watermark: it
// answers at once, and a commit answers all that wait (KIP-1166, KAFKA-13959: otherwise a follower's image lags by a
// whole wait). And a node that does not lead, or whose wait is over, keeps none at all (KAFKA-10677).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class FetchWakesOnCommit {
 public:
  static constexpr Card kCard{
      "FetchWakesOnCommit",
      "A Fetch request is not held for a commit that has already occurred, or by a node that is not the leader.",
      "KIP-1166; KAFKA-13959; KAFKA-10677", kDelta, kOfOneProcess};
  static constexpr Facets kLooksAt =
      about::kFetches | about::kTimer | about::kProcess | about::kStanding | about::kCommits | about::kWriting;

  [[nodiscard]] Broken check(const Step& step) {
    Waiting& waiting = waiting_[step.index];
    const NodeView& now = *step.after;
    if (!same_process(step)) waiting = {};
    if (step.received != nullptr) {
      if (const auto* fetch = get_if<kraft::raft::FetchRequest>(&step.received->body)) {
        waiting.fetches.push_back(
            {step.received->from, step.received->correlation_id, fetch->high_watermark, step.local + fetch->max_wait});
        waiting.to_check = true;
      }
    }
    for (const Message* message : step.sent) {
      if (waiting.fetches.empty()) break;
      if (!holds_alternative<kraft::raft::FetchResponse>(message->body)) continue;
      std::erase_if(waiting.fetches, [&](const Fetch& fetch) {
        return fetch.from == message->to && fetch.id == message->correlation_id;
      });
    }
    // Kafka completes held requests when it resigns or becomes a follower, but not in transitionToUnattached.
    if (step.is_about(about::kStanding)) {
      const bool was_leader = step.before->role == kraft::raft::Role::kLeader;
      if (now.is_external() && was_leader && now.role == kraft::raft::Role::kUnattached) {
        for (Fetch& fetch : waiting.fetches) fetch.may_expire = true;
      } else if (now.role == kraft::raft::Role::kFollower || now.role == kraft::raft::Role::kResigned) {
        for (Fetch& fetch : waiting.fetches) fetch.may_expire = false;
      }
    }
    if (step.is_about(about::kCommits | about::kStanding | about::kTimer)) waiting.to_check = true;
    // What it says to a write of this event, it says once that is durable.
    if (waiting.fetches.empty() || !waiting.to_check || !now.up || now.writing) return {};
    waiting.to_check = false;
    for (const Fetch& fetch : waiting.fetches) {
      std::string why;
      if (now.role != kraft::raft::Role::kLeader && !fetch.may_expire) {
        why = "its role is " + line(now.role);
      } else if (fetch.high_watermark < now.high_watermark) {
        why = "the fetcher has not been sent the high watermark " + line(*now.high_watermark);
      } else if (step.timer && fetch.until < step.local) {
        why = "the wait expired at " + line(fetch.until);
      } else {
        continue;
      }
      return "n" + line(now.id) + " is still holding Fetch #" + line(fetch.id) + " from n" + line(fetch.from) +
             " although " + why;
    }
    return {};
  }

 private:
  struct Fetch {
    NodeId from;
    kraft::CorrelationId id;
    std::optional<Offset> high_watermark;
    Time until{};
    bool may_expire = false;  // a former leader may hold it until then
  };
  struct Waiting {
    std::vector<Fetch> fetches;
    bool to_check = false;
  };
  PerNode<Waiting> waiting_;
};

}  // namespace kraftsim::check
