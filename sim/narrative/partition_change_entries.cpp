// Entries for requested reassignments and preferred leader elections, and for the outcome of each reassignment.
#include <fmt/format.h>

#include "sim/measure/bottleneck_text.hpp"
#include "sim/narrative/entries.hpp"

namespace kraftsim::measure {
namespace {

using Obstacle = PartitionChangeResult::Obstacle;

std::string response_text(const PartitionChangeResult& result) {
  if (!result.error) return "the request has no response";
  return "the request fails with " + *result.error;
}

std::string request_text(const Narrative& narrative, const PartitionChangeResult& result) {
  const cluster::PartitionChange& change = result.change;
  const std::string partitions =
      plural(result.partitions, "partition", "partitions") + (change.topic.empty() ? "" : " of " + change.topic);
  if (change.kind == cluster::PartitionChange::Kind::kPreferredElection) {
    if (result.partitions == 0) return "a preferred leader election finds every preferred replica leading already";
    const bool has_failed = result.error != "";
    return "a preferred leader election is requested for " + partitions +
           (has_failed ? "; " + response_text(result) : "");
  }
  return fmt::format("a reassignment is requested for {}, from {} to {}{}", partitions, narrative.name(change.from),
                     narrative.name(change.to),
                     change.throttle > 0 ? ", throttled to " + cluster::about_bytes(change.throttle) + "/s" : "");
}

std::string copying_text(const Narrative& narrative, const PartitionChangeResult& result,
                         const cluster::CatchUp& copy) {
  const std::string limit = bottleneck_text(copy.bottleneck, narrative.seen().naming());
  const std::string text = fmt::format("it waits for {} to copy {} more", narrative.names(result.awaited),
                                       cluster::about_bytes(copy.backlog));
  if (copy.bottleneck.blocks()) return text + ", but " + limit;
  return text + ", limited by " + limit +
         (copy.remaining ? "; that takes about " + about(*copy.remaining) : "; the backlog does not shrink");
}

std::string obstacle_text(const Narrative& narrative, const PartitionChangeResult& result) {
  const std::string awaited = narrative.names(result.awaited);
  switch (result.obstacle) {
    case Obstacle::kRequest: return response_text(result);
    case Obstacle::kBrokerDown:
      return fmt::format("it waits for {}, which {} not running", awaited, result.awaited.size() == 1 ? "is" : "are");
    case Obstacle::kNoLeader: return "it waits for a leader to copy from";
    case Obstacle::kCopying:
      if (result.catch_up) return copying_text(narrative, result, *result.catch_up);
      break;
    case Obstacle::kIsr: break;
    case Obstacle::kController: return "it waits for the controller to remove the former replicas";
  }
  return "it waits for " + awaited + " to join the ISR";
}

void add_outcome(Narrative& narrative, const PartitionChangeResult& result) {
  const Time end = result.completed.value_or(narrative.facts().end);
  const std::string subject = fmt::format("the reassignment from {} to {}", narrative.name(result.change.from),
                                          narrative.name(result.change.to));
  std::string text;
  if (result.partitions == 0) {
    text = subject + " moves nothing: no partition has a replica on the first and none on the second";
  } else if (result.completed) {
    text = fmt::format("{} completes after {} ({})", subject, about(end - result.at),
                       plural(result.partitions, "partition", "partitions"));
  } else {
    text = fmt::format("{} is incomplete after {} ({} of {} remaining): {}", subject, about(end - result.at),
                       grouped(result.remaining), plural(result.partitions, "partition", "partitions"),
                       obstacle_text(narrative, result));
  }
  narrative.add({.at = end,
                 .kind = Kind::kReassignment,
                 .nodes = result.awaited,
                 .text = std::move(text),
                 .duration = end - result.at,
                 .open = !result.completed,
                 .count = result.remaining,
                 .total = result.partitions},
                result.completed ? Causes{} : narrative.causes().behind_nodes(result.awaited, result.at, end));
}

}  // namespace

void add_partition_changes(Narrative& narrative) {
  for (const PartitionChangeResult& result : narrative.facts().partition_changes) {
    narrative.add({.at = result.at,
                   .kind = Kind::kPartitionChange,
                   .text = request_text(narrative, result),
                   .count = result.partitions});
    if (result.change.kind == cluster::PartitionChange::Kind::kReassign) add_outcome(narrative, result);
  }
}

}  // namespace kraftsim::measure
