// RaftClient: the Raft thread of a node (Kafka's KafkaRaftClient): a replica, and the news that it gives to the thread
// above.
//
// It answers votes and fetches, appends and syncs, and is never held up by what records mean. It must not know who
// listens.
#pragma once

#include <concepts>
#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/node/raft_news.hpp"
#include "core/raft/replica.hpp"

namespace kraft::node {

/// Records that this leader appended are committed now: the stages of their commit latency on its own clock.
struct BatchCommitted {
  Offset base_offset;
  Offset end_offset;
  Time queued;    // its first record was handed to Raft
  Time appended;  // it left the accumulator (append linger) for the log
  Time durable;   // the leader's own fsync was done
};
[[nodiscard]] std::string line(const BatchCommitted& batch);

struct RaftEffects {
  raft::Effects raft;
  std::optional<RaftNews> news;
  std::vector<BatchCommitted> committed;

  void clear() {
    raft.clear();
    news.reset();
    committed.clear();
  }
};

/// `Replica` has the step function and the accessors of raft::Replica. The definitions are in raft_client_impl.hpp.
template <class Replica>
class BasicRaftClient {
 public:
  /// As Replica's constructor; step `Tick` right after.
  BasicRaftClient(const raft::Config& config, raft::ReplicaKey self, raft::VoterSet voters, raft::Durable durable,
                  Rng rng, Time now)
    requires std::same_as<Replica, raft::Replica>
      : replica_(config, self, std::move(voters), std::move(durable), rng, now) {}
  explicit BasicRaftClient(Replica replica) : replica_(std::move(replica)) {}

  /// Steps the replica; `effects` must be clear.
  void step(Time now, raft::Input&& input, RaftEffects& effects);
  /// Equivalent to the input `Receive{message}`, without copying the message.
  void step(Time now, const raft::Message& message, RaftEffects& effects);
  void reschedule(Time now, const NextRun& next_run)
    requires std::same_as<Replica, raft::Replica>
  {
    replica_.reschedule(now, next_run);
  }
  void set_rng(const Rng& rng)
    requires std::same_as<Replica, raft::Replica>
  {
    replica_.set_rng(rng);
  }

  [[nodiscard]] const Replica& replica() const { return replica_; }

 private:
  struct Write {
    Offset base;
    Offset end;
    Time queued{};
    Time appended{};
    std::optional<Time> durable;
  };
  [[gnu::always_inline]] inline void check_for_news(Time now, RaftEffects& effects);
  [[gnu::noinline]] void make_news(Time now, const raft::LeaderAndEpoch& leader, bool leads, RaftEffects& effects);
  void note_appended(Time now, const raft::Appended& appended, RaftNews& news);
  void note_committed(Time now, RaftEffects& effects);
  void tell_committed(RaftNews& news);

  Replica replica_;
  Offset told_{0};                     // everything before it that is committed
  std::optional<Offset> told_quorum_;  // since where that counts
  raft::LeaderAndEpoch told_leader_;
  bool told_leads_ = false;
  std::optional<Time> first_queued_;  // of what lingers
  std::vector<Write> writes_;         // of this leader, not committed yet; by offset
};

using RaftClient = BasicRaftClient<raft::Replica>;
extern template class BasicRaftClient<raft::Replica>;

}  // namespace kraft::node
