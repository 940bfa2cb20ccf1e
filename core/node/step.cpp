// Text of what comes out of a node's threads: one line each, in the project's one notation. It must not know who prints
// it.
#include "core/node/step.hpp"

#include <fmt/format.h>

#include "core/base/overloaded.hpp"

namespace kraft::node {

std::string line(Channel channel) {
  switch (channel) {
    case Channel::kHeartbeat: return "heartbeat";
    case Channel::kForwarding: return "forwarding";
    case Channel::kAlterPartition: return "alter-partition";
    case Channel::kDirectories: return "directories";
  }
  return "?";
}

std::string line(BrokerState state) {
  switch (state) {
    case BrokerState::kStarting: return "STARTING";
    case BrokerState::kRecovery: return "RECOVERY";
    case BrokerState::kRunning: return "RUNNING";
    case BrokerState::kPendingControlledShutdown: return "PENDING_CONTROLLED_SHUTDOWN";
    case BrokerState::kShuttingDown: return "SHUTTING_DOWN";
  }
  return "?";
}

std::string line(const Notice& notice) {
  return visit(
      overloaded{
          [](const BecameActive& n) { return fmt::format("active e{}", n.epoch.value()); },
          [](const Renounced& n) {
            return fmt::format("renounced e{} dropped={}", n.epoch.value(), n.dropped_records);
          },
          [](const BatchTooLarge& n) {
            return fmt::format("batch too large e{} records={} bytes={}", n.epoch.value(), n.records, n.bytes);
          },
          [](const BrokerFenced& n) {
            return fmt::format("fenced {}{}", n.broker_id.value(), n.by_session ? " session expired" : "");
          },
          [](const MetadataVersionRefused& n) { return fmt::format("metadata.version {} refused", n.level); },
          [](const BrokerUnfenced& n) { return fmt::format("unfenced {}", n.broker_id.value()); },
          [](const ControllerFound& n) {
            return fmt::format("controller {} on {}", n.controller_id.value(), line(n.channel));
          },
          [](const RequestFailed& n) {
            return fmt::format("{} {}", n.api, n.timeout ? "timed out" : "waits for a controller");
          },
          [](const LifecycleTimedOut& n) { return "timed out after " + kraft::line(n.timeout); },
          [](const BrokerStateChanged& n) { return line(n.state); }},
      notice);
}

void Effects::clear() {
  requests.clear();
  answers.clear();
  hang_ups.clear();
  to_raft.clear();
  placed.clear();
  migrated.reset();
  notices.clear();
  work = {};
  wake_at = kNever;
}

std::string line(const Effects& effects, std::optional<Time> now) {
  std::string text;
  const auto add = [&text](const std::string& item) { text += (text.empty() ? "" : "; ") + item; };
  for (const Notice& notice : effects.notices) add(line(notice));
  for (const HangUp& h : effects.hang_ups) add("hang up on " + line(h.peer) + " " + line(h.channel));
  for (const Outgoing& request : effects.requests) add(line(request.rpc));
  for (const Rpc& answer : effects.answers) add(line(answer));
  for (const raft::Input& input : effects.to_raft) add("raft " + raft::line(input));
  if (!effects.placed.empty()) add(fmt::format("replicas placed in {} partitions", effects.placed.size()));
  const bool from_now = now && effects.wake_at != kNever;
  add(from_now ? "wake in " + kraft::line(effects.wake_at - *now) : "wake " + kraft::line(effects.wake_at));
  return text;
}

}  // namespace kraft::node
