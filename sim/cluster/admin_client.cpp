// A call is either asked or waits to be asked again; its one deadline ends both.
#include "sim/cluster/admin_client.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraftsim::cluster {

using kraft::NodeId;
using kraft::Time;

void AdminClient::submit(Time now, Call call, NodeId broker) {
  const auto [it, fresh] = calls_.try_emplace(call, State{.submitted = now, .broker = broker});
  ENSURE(fresh, "a call is submitted once");
  schedule(call, it->second, now);
}

void AdminClient::retry(Time now, Call call, std::optional<NodeId> broker) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return;
  retry(now, call, found->second, broker.value_or(after(found->second.broker)));
  drop_stale_deadlines();
}

void AdminClient::retry(Time now, Call call, State& state, NodeId broker) {
  state.asked = false;
  state.broker = broker;
  schedule(call, state, now + std::min(kRetryBackoffMax, kRetryBackoff * (1 << std::min(state.retries++, 8))));
}

std::vector<AdminClient::Call> AdminClient::connection_lost(Time now, NodeId broker) {
  std::vector<Call> lost;
  const NodeId next = after(broker);
  for (auto& [call, state] : calls_) {
    if (!state.asked || state.broker != broker) continue;
    lost.push_back(call);
    retry(now, call, state, next);
  }
  drop_stale_deadlines();
  return lost;
}

AdminClient::Due AdminClient::due(Time now) {
  Due due;
  for (; !deadlines_.empty() && deadlines_.top().first <= now; drop_stale_deadlines()) {
    const Call call = deadlines_.top().second;
    State& state = calls_.at(call);
    if (state.submitted + kApiTimeout <= now) {
      due.failed.push_back(call);
      due.timeouts.emplace_back(call, Reason{.key = "default.api.timeout.ms", .timeout = kApiTimeout});
      state.deadline = kraft::kNever;  // its state stays until `end`
      continue;
    }
    if (state.asked) {  // silence: the connection goes, and all that was asked on it is asked elsewhere
      const NodeId silent = state.broker;
      due.silent.push_back(silent);
      due.timeouts.emplace_back(call, Reason{.key = "request.timeout.ms", .timeout = kRequestTimeout, .peer = silent});
      connection_lost(now, silent);
      continue;
    }
    state.asked = true;
    due.ask.emplace_back(call, state.broker);
    deadlines_.pop();
    schedule(call, state, now + kRequestTimeout);
  }
  return due;
}

std::optional<Time> AdminClient::end(Call call) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return std::nullopt;
  const Time submitted = found->second.submitted;
  calls_.erase(found);
  drop_stale_deadlines();
  return submitted;
}

void AdminClient::schedule(Call call, State& state, Time next) {
  state.deadline = std::min(next, state.submitted + kApiTimeout);
  deadlines_.emplace(state.deadline, call);
}

void AdminClient::drop_stale_deadlines() {
  for (; !deadlines_.empty(); deadlines_.pop()) {
    const auto found = calls_.find(deadlines_.top().second);
    if (found != calls_.end() && found->second.deadline == deadlines_.top().first) return;
  }
}

NodeId AdminClient::after(NodeId broker) const {
  if (brokers_.empty()) return broker;  // who changes the quorum asks its leader
  const auto next = std::ranges::upper_bound(brokers_, broker);
  return next == brokers_.end() ? brokers_.front() : *next;
}

}  // namespace kraftsim::cluster
