// Invariants of Fetch and FetchSnapshot requests, and of their responses.
// They are checked before those of the log, so that a bad message is reported before its consequences.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// FetchAcknowledgesOnlyDurable: a voter's Fetch at an offset tells its leader that all below is there for good, so it
// must be synced on the disk by the time the Fetch leaves (KIP-595; KAFKA-10533, KAFKA-17332).
class FetchAcknowledgesOnlyDurable {
 public:
  static constexpr InvariantInfo kInfo{"FetchAcknowledgesOnlyDurable",
                                       "A voter's fetch offset never exceeds the offset that it has synced to disk.",
                                       "KIP-595; KAFKA-10533; KAFKA-17332", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kRequestSent;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    if (!step.after->voter) return {};
    for (const Message* message : step.sent) {
      const auto* fetch = get_if<kraft::raft::FetchRequest>(&message->body);
      if (fetch == nullptr || fetch->fetch_offset <= step.after->synced_end) continue;
      return failure("n", message->from, " fetches from ", fetch->fetch_offset, ", but its disk is synced only to ",
                     step.after->synced_end);
    }
    return {};
  }
};

// OneFetchInFlight: a replica has at most one Fetch under way, over all servers, or two answers could append the same
// records twice. It may ask again once the first was answered, a connection was lost, given up after the
// request time-out included, or its state changed, which ends all that was under way.
class OneFetchInFlight {
 public:
  static constexpr InvariantInfo kInfo{"OneFetchInFlight", "A replica has at most one Fetch request in flight.",
                                       "KIP-595; KafkaRaftClient.maybeSendFetch", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kFetches | about::kDisconnected | about::kProcess | about::kStanding | about::kQuorumState;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    Asked& asked = asked_[step.index];
    constexpr Facets kEnds = about::kDisconnected | about::kProcess | about::kStanding | about::kQuorumState;
    if (step.is_about(kEnds) || (step.received != nullptr && step.received->correlation_id == asked.id)) {
      asked.open = false;
    }
    for (const Message* message : step.sent) {
      if (!holds_alternative<kraft::raft::FetchRequest>(message->body)) continue;
      if (asked.open && !step.disconnected && !has_expired(asked, step)) {
        return failure("n", message->from, " sends ", *message, " while #", asked.id, " is still in flight");
      }
      asked = {.open = true, .id = message->correlation_id, .at = step.local};
    }
    // What was said before the connection was given up went down with it.
    if (step.disconnected) asked.open = false;
    return {};
  }

 private:
  struct Asked {
    bool open = false;
    kraft::CorrelationId id;
    Time at{};
  };
  /// Kafka's RequestManager times a request out by itself, which may be before NetworkClient closes the connection.
  static bool has_expired(const Asked& asked, const Step& step) {
    const NodeView& node = *step.after;
    return node.is_external() && node.up &&
           step.local - asked.at > node.config->request_timeout - clock_resolution(node);
  }
  PerNode<Asked> asked_;
};

// StaleResponseIgnored: an answer to a question that the node no longer asks, of an earlier connection, round, role
// or life, changes nothing (KIP-595: correlation ids, and connections reset on every change of state). Not judged
// where a timer of the node was due as well: then something may change, and not on the answer's account.
class StaleResponseIgnored {
 public:
  static constexpr InvariantInfo kInfo{"StaleResponseIgnored",
                                       "A response to a request that is no longer in flight is ignored.",
                                       "KIP-595; KafkaRaftClient.RequestManager", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kRequestSent | about::kResponseReceived | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    Questions& questions = questions_[step.index];
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    Broken broken;
    const Message* answer = step.received;
    if (answer != nullptr && !kraft::raft::is_request(*answer)) {
      const auto open = std::ranges::find_if(
          questions, [&](const auto& each) { return each.peer == answer->from && each.id == answer->correlation_id; });
      const bool expected = open != questions.end();
      // Kafka's controller appends to the accumulator itself, so any poll may write records that are on their way.
      const bool had_work = before.wake_at <= step.local ||
                            (before.engine == cluster::Engine::kKafka && !before.settled);
      if (!expected && same_process(step) && !had_work && !same(before, now)) {
        broken = failure("n", now.id, " processed ", *answer, ", which matches no request in flight: ", before.role,
                         " of epoch ", before.epoch, " became ", now.role, " of epoch ", now.epoch,
                         "; its log end offset is ", now.log->end_offset());
      }
      if (expected) questions.erase(open);
    }
    if (step.is_about(about::kProcess | about::kStanding)) questions.clear();
    for (const Message* message : step.sent) {
      if (!kraft::raft::is_request(*message)) continue;
      // Kafka's client has a second connection to a peer that is also a bootstrap server.
      const bool as_bootstrap = message->as_bootstrap && now.is_external();
      const auto open = std::ranges::find_if(
          questions, [&](const auto& each) { return each.peer == message->to && each.as_bootstrap == as_bootstrap; });
      if (open == questions.end()) {
        questions.push_back({message->to, message->correlation_id, as_bootstrap});
      } else {
        open->id = message->correlation_id;
      }
    }
    return broken;
  }

 private:
  struct Question {
    NodeId peer;
    kraft::CorrelationId id;
    bool as_bootstrap = false;
  };
  using Questions = std::vector<Question>;
  static bool same(const NodeState& before, const NodeView& now) {
    return before.role == now.role && before.epoch == now.epoch && before.leader_id == now.leader_id &&
           before.high_watermark == now.high_watermark && before.log_mark.end == now.log->end_offset();
  }
  PerNode<Questions> questions_;
};

// SnapshotArrivesWhole: a leader's snapshot takes the log's place only once each of its bytes has come, by one leader
// and in order (KIP-630: FetchSnapshot's position). In this simulation a part stands for its bytes, so a gap would harm
// nobody here: it is counted on the wire instead.
class SnapshotArrivesWhole {
 public:
  static constexpr InvariantInfo kInfo{
      "SnapshotArrivesWhole", "A fetched snapshot is installed only after all of its chunks have been received.",
      "KIP-630; RaftSnapshotWriter", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kSnapshotTransfer | about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    Arrived& arrived = arrived_[step.index];
    Broken broken;
    const auto* part =
        step.received != nullptr ? get_if<kraft::raft::FetchSnapshotResponse>(&step.received->body) : nullptr;
    if (part != nullptr && part->snapshot != nullptr) {
      const kraft::records::Snapshot* snapshot = part->snapshot.get();
      const Offset end = snapshot->header.end_offset;
      std::int64_t& bytes = arrived[end];
      if (part->position <= bytes) bytes = std::max(bytes, part->position + part->bytes);
      const bool is_installed = step.after->snapshot == snapshot && step.before->snapshot != snapshot;
      if (is_installed && bytes < snapshot->size_bytes) {
        broken = failure("n", step.after->id, " installed the snapshot up to ", end, " after receiving only the first ",
                         bytes, " of ", snapshot->size_bytes, " bytes");
      }
    }
    if (step.is_about(about::kProcess | about::kStanding)) arrived = {};
    return broken;
  }

 private:
  /// Where a snapshot ends, and how many bytes of its beginning have come without a gap. Several, because a former
  /// leader's answer may still come in between.
  using Arrived = std::map<Offset, std::int64_t>;
  PerNode<Arrived> arrived_;
};

// FetchWakesOnCommit: a leader keeps no Fetch waiting whose sender does not know the present high watermark: it
// answers at once, and a commit answers all that wait (KIP-1166, KAFKA-13959: otherwise a follower's image lags by a
// whole wait). And a node that does not lead, or whose wait is over, keeps none at all (KAFKA-10677).
class FetchWakesOnCommit {
 public:
  static constexpr InvariantInfo kInfo{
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

using FetchInvariants = InvariantList<FetchAcknowledgesOnlyDurable, OneFetchInFlight, StaleResponseIgnored,
                                      SnapshotArrivesWhole, FetchWakesOnCommit>;

}  // namespace kraftsim::check
