// Topic deletions that wait for a broker. Overlapping waits for the same broker become one entry.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/observe/measure/deletion_waits.hpp"
#include "sim/observe/narrative/detail/entries.hpp"

namespace kraftsim::measure {
namespace {

struct Backlog {
  DeletionWaits::Wait span;  // from the first wait's start to the last one's end
  Duration longest{};
  std::int64_t topics = 0;
};

std::vector<Backlog> backlogs_of(const std::vector<DeletionWaits::Wait>& waits) {
  std::vector<Backlog> backlogs;
  for (const DeletionWaits::Wait& wait : waits) {
    const auto overlapping = std::ranges::find_if(
        backlogs, [&](const Backlog& each) { return each.span.broker == wait.broker && wait.from <= each.span.to; });
    Backlog& backlog = overlapping == backlogs.end() ? backlogs.emplace_back(Backlog{.span = wait}) : *overlapping;
    backlog.span.to = std::max(backlog.span.to, wait.to);
    backlog.span.open = backlog.span.open || wait.open;
    backlog.longest = std::max(backlog.longest, wait.to - wait.from);
    ++backlog.topics;
  }
  return backlogs;
}

}  // namespace

void add_deletion_waits(Narrative& narrative) {
  for (const auto& [span, longest_wait, topics] :
       backlogs_of(narrative.seen().deletions.until(narrative.facts().end))) {
    const Causes causes = narrative.causes().behind_nodes({span.broker}, span.from, span.to);
    // If only the controller failed, the broker was not the reason for the wait.
    if (!causes.empty() && causes == narrative.causes().behind_nodes({}, span.from, span.to)) continue;
    const Time at = narrative.not_before(causes, span.from);
    const Duration longest = std::min(longest_wait, span.to - at);
    const bool is_exact = topics == 1 || span.open;
    const std::string text = fmt::format(
        "{} marked for deletion {}: the controller waits for {} to delete its replicas (StopReplica)",
        plural(topics, "topic stays", "topics stay"),
        is_exact ? narrative.lasting(longest, span.open) : "for up to " + about(longest), narrative.name(span.broker));
    narrative.add({.at = at,
                   .kind = Kind::kDeletionWaiting,
                   .nodes = {span.broker},
                   .text = text,
                   .duration = longest,
                   .open = span.open,
                   .count = topics},
                  causes);
  }
}

}  // namespace kraftsim::measure
