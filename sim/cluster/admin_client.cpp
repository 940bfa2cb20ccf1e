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
  it->second.next = now;
  deadlines_.emplace(now, call);
}

void AdminClient::retry(Time now, Call call, std::optional<NodeId> broker) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return;
  State& state = found->second;
  state.asked = false;
  state.broker = broker.value_or(after(state.broker));
  schedule(call, state, now + std::min(kRetryBackoffMax, kRetryBackoff * (1 << std::min(state.retries++, 8))));
}

std::vector<AdminClient::Call> AdminClient::connection_lost(Time now, NodeId broker) {
  std::vector<Call> lost;
  for (const auto& [call, state] : calls_) {
    if (state.asked && state.broker == broker) lost.push_back(call);
  }
  for (const Call call : lost) retry(now, call, std::nullopt);
  return lost;
}

AdminClient::Due AdminClient::due(Time now) {
  Due due;
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const Call call = deadlines_.begin()->second;
    State& state = calls_.at(call);
    if (state.submitted + kApiTimeout <= now) {
      due.failed.push_back(call);
      due.timeouts.emplace_back(call, Reason{.key = "default.api.timeout.ms", .timeout = kApiTimeout});
      deadlines_.erase(deadlines_.begin());  // its state stays until `end`
      state.next = kraft::kNever;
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
    schedule(call, state, now + kRequestTimeout);
  }
  return due;
}

std::optional<Time> AdminClient::end(Call call) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return std::nullopt;
  const Time submitted = found->second.submitted;
  deadlines_.erase({std::min(found->second.next, submitted + kApiTimeout), call});
  calls_.erase(found);
  return submitted;
}

void AdminClient::schedule(Call call, State& state, Time next) {
  const Time end = state.submitted + kApiTimeout;
  deadlines_.erase({std::min(state.next, end), call});
  state.next = next;
  deadlines_.emplace(std::min(next, end), call);
}

NodeId AdminClient::after(NodeId broker) const {
  if (brokers_.empty()) return broker;  // who changes the quorum asks its leader
  const auto next = std::ranges::upper_bound(brokers_, broker);
  return next == brokers_.end() ? brokers_.front() : *next;
}

}  // namespace kraftsim::cluster
