// FetchWakesOnCommit: a leader keeps no Fetch waiting whose sender does not know the present high watermark: it
// answers at once, and a commit answers all that wait (KIP-1166, KAFKA-13959: otherwise a follower's image lags by a
// whole wait). And a node that does not lead, or whose wait is over, keeps none at all (KAFKA-10677).
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class FetchWakesOnCommit {
 public:
  static constexpr Card kCard{
      "FetchWakesOnCommit",
      "A Fetch request is not held for a commit that has already occurred, or by a node that is not the leader.",
      "KIP-1166; KAFKA-13959; KAFKA-10677", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kFetches | about::kTimer | about::kProcess | about::kStanding | about::kCommits | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    Waiting& waiting = waiting_[step.index];
    const auto* request = step.received == nullptr ? nullptr : get_if<kraft::raft::FetchRequest>(&step.received->body);
    return request == nullptr && waiting.fetches.empty() ? Broken() : follow(step, request, waiting);
  }

 private:
  struct Fetch {
    NodeId from;
    bool may_expire = false;  // a former leader may hold it until then
    kraft::CorrelationId id;
    Offset high_watermark;
    Time until{};
  };
  struct Waiting {
    std::vector<Fetch> fetches;
    /// Only the last so many have not been checked since the last timer or change of role or high watermark.
    std::size_t unchecked = 0;
  };
  static constexpr Offset kUnknown{INT64_MIN};  // high watermark

  [[nodiscard]] static Broken follow(const Step& step, const kraft::raft::FetchRequest* request, Waiting& waiting) {
    const NodeView& now = *step.after;
    std::vector<Fetch>& fetches = waiting.fetches;
    if (!same_process(step)) fetches.clear();
    if (request != nullptr) {
      fetches.push_back({.from = step.received->from,
                         .id = step.received->correlation_id,
                         .high_watermark = request->high_watermark.value_or(kUnknown),
                         .until = step.local + request->max_wait});
      ++waiting.unchecked;
    }
    for (const Message* message : step.sent) {
      if (holds_alternative<kraft::raft::FetchResponse>(message->body)) remove_answered(fetches, *message);
    }
    // Kafka completes held requests when it resigns or becomes a follower, but not in transitionToUnattached.
    if (step.is_about(about::kStanding)) {
      const bool was_leader = step.before->role == kraft::raft::Role::kLeader;
      if (now.is_external() && was_leader && now.role == kraft::raft::Role::kUnattached) {
        for (Fetch& fetch : fetches) fetch.may_expire = true;
      } else if (now.role == kraft::raft::Role::kFollower || now.role == kraft::raft::Role::kResigned) {
        for (Fetch& fetch : fetches) fetch.may_expire = false;
      }
    }
    if (step.is_about(about::kCommits | about::kStanding | about::kTimer)) waiting.unchecked = fetches.size();
    // What it says to a write of this event, it says once that is durable.
    if (fetches.empty() || waiting.unchecked == 0 || !now.up || now.writing) return {};
    return check_held(step, std::span(fetches).last(std::min(std::exchange(waiting.unchecked, 0), fetches.size())));
  }

  static void remove_answered(std::vector<Fetch>& fetches, const Message& response) {
    const auto is_answered = [id = response.correlation_id, to = response.to](const Fetch& fetch) {
      return fetch.from == to && fetch.id == id;
    };
    // Unlike std::erase_if, this moves the remainder as one block. A leader holds a Fetch for each broker.
    auto fetch = std::find_if(fetches.begin(), fetches.end(), is_answered);
    while (fetch != fetches.end()) {
      fetch = fetches.erase(fetch);
      fetch = std::find_if(fetch, fetches.end(), is_answered);
    }
  }

  [[nodiscard]] static Broken check_held(const Step& step, std::span<const Fetch> fetches) {
    const NodeView& now = *step.after;
    const bool leads = now.role == kraft::raft::Role::kLeader;
    const Offset high_watermark = now.high_watermark.value_or(kUnknown);
    for (const Fetch& fetch : fetches) {
      const auto held_although = [&](const auto&... reason) {
        return failure("n", now.id, " is still holding Fetch #", fetch.id, " from n", fetch.from, " although ",
                       reason...);
      };
      if (!leads && !fetch.may_expire) return held_although("its role is ", now.role);
      if (fetch.high_watermark < high_watermark) {
        return held_although("the fetcher has not been sent the high watermark ", *now.high_watermark);
      }
      if (step.timer && fetch.until < step.local) return held_although("the wait expired at ", fetch.until);
    }
    return {};
  }

  PerNode<Waiting> waiting_;
};

}  // namespace kraftsim::check
