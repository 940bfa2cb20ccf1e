// What servers agree on: one leader in an epoch, one order of transactions, none of them lost (Zab). Logs are compared
// by pointer, since servers share their transactions, and only as far as they are new.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "sim/observe/check/detail/ensemble/step.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"

namespace kraftsim::check::ensemble {

class OneEnsembleLeader {
 public:
  static constexpr InvariantInfo kInfo{
      "OneEnsembleLeader", "A ZooKeeper ensemble has at most one leader in each epoch.",
      "Zab (Junqueira, Reed, Serafini 2011), primary order", kDelta, assumes::kDurableEnsemble};

  [[nodiscard]] static bool applies(const Step& step) { return step.is_at_leader(); }
  [[nodiscard]] Broken check(const Step& step) {
    const zookeeper::Server* server = step.server;
    const auto [first, fresh] = leaders_.try_emplace(server->epoch(), step.node);
    if (fresh || first->second == step.node) return {};
    return fmt::format("n{} and n{} both lead epoch {}", first->second.value(), step.node.value(), server->epoch());
  }

 private:
  std::map<std::int64_t, NodeId> leaders_;
};

/// Keeps what was committed, for itself and for the next one.
class SameTransactions {
 public:
  static constexpr InvariantInfo kInfo{
      "SameTransactions", "Every ZooKeeper server applies all committed transactions, in order.",
      "Zab (Junqueira, Reed, Serafini 2011), total order", kDelta, assumes::kDurableEnsemble};

  [[nodiscard]] bool applies(const Step& step) const { return step.has_commits() || seen_.is_outdated(step); }
  [[nodiscard]] Broken check(const Step& step) {
    for (const CommittedTxn& committed : step.committed()) history_.push_back(committed.txn);
    if (step.server == nullptr) return {};
    const auto applied = step.server->applied();
    for (std::size_t& seen = seen_.resume(step); seen < applied.size(); ++seen) {
      if (seen < history_.size() && applied[seen].get() == history_[seen].get()) continue;
      return fmt::format("n{} applies {} at position {}, but that transaction is {}", step.node.value(),
                         line(*applied[seen]), seen, seen < history_.size() ? line(*history_[seen]) : "not committed");
    }
    return {};
  }
  [[nodiscard]] const std::vector<zookeeper::TxnRef>& history() const { return history_; }

 private:
  std::vector<zookeeper::TxnRef> history_;
  AppliedCursors seen_;
};

class LeaderHasCommitted {
 public:
  static constexpr InvariantInfo kInfo{
      "LeaderHasCommitted", "A new leader of a ZooKeeper ensemble has every committed transaction.",
      "Zab (Junqueira, Reed, Serafini 2011), Lemma 6", kDelta, assumes::kDurableEnsemble};

  [[nodiscard]] bool applies(const Step& step) const { return step.is_at_leader() && step.server->epoch() > epoch_; }
  [[nodiscard]] Broken check(const Step& step, const SameTransactions& committed) {
    const zookeeper::Server* server = step.server;
    epoch_ = server->epoch();
    if (server->applied().size() >= committed.history().size()) return {};
    return fmt::format("n{} leads epoch {} with {} of {} committed transactions", step.node.value(), epoch_,
                       server->applied().size(), committed.history().size());
  }

 private:
  std::int64_t epoch_ = 0;  // the last one that was looked at
};

class MajorityHasCommitted {
 public:
  static constexpr InvariantInfo kInfo{
      "MajorityHasCommitted",
      "Every transaction that a ZooKeeper leader commits is on the disks of a majority of servers.",
      "Zab (Junqueira, Reed, Serafini 2011)", kDelta, assumes::kDurableEnsemble};

  [[nodiscard]] static bool applies(const Step& step) { return step.has_commits(); }
  [[nodiscard]] static Broken check(const Step& step) {
    const zookeeper::TxnRef& last = step.committed().back().txn;  // which nobody has without those before it
    const auto& servers = step.cluster.servers();
    const auto holders = std::ranges::count_if(servers, [&](const auto& server) {
      const auto durable = server.second.durable();
      // Zxids ascend, and only uncommitted transactions follow it, so the search starts at the end.
      const auto found =
          std::find_if(durable.rbegin(), durable.rend(), [&](const auto& txn) { return txn->zxid <= last->zxid; });
      return found != durable.rend() && found->get() == last.get();
    });
    if (2 * holders > std::ssize(servers)) return {};
    return fmt::format("{} is on only {} of {} disks", line(*last), holders, servers.size());
  }
};

using HistoryInvariants = InvariantList<OneEnsembleLeader, SameTransactions, LeaderHasCommitted, MajorityHasCommitted>;

}  // namespace kraftsim::check::ensemble
