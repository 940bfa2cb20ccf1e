// One clause for all crash loops that had ended, one for those that had not, and one for each other kind of event.
#include "sim/measure/supervision_impact.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace {

struct SupervisionTally {
  std::vector<NodeId> nodes{};
  std::set<std::string> causes{};
  std::int64_t entries = 0;
  std::int64_t most_exits = 0;
  Duration longest{};
};

SupervisionTally tally_supervision(const Measures& measures, Kind kind, bool open = false) {
  SupervisionTally tally;
  for (const Entry& entry : measures.story) {
    if (entry.kind != kind || entry.open != open) continue;
    ++tally.entries;
    tally.nodes.insert(tally.nodes.end(), entry.nodes.begin(), entry.nodes.end());
    tally.most_exits = std::max(tally.most_exits, entry.count.value_or(0));
    tally.longest = std::max(tally.longest, entry.duration.value_or(Duration{}));
    for (const cluster::Reason& reason : entry.reasons)
      tally.causes.insert(reason.key.empty() ? reason.error : reason.key);
  }
  tally.nodes = ascending(std::move(tally.nodes));
  tally.causes.erase("");
  return tally;
}

}  // namespace

std::vector<std::string> supervision_effects(const Measures& measures) {
  std::vector<std::string> clauses;
  const auto names = [&](const SupervisionTally& tally) { return cluster::names(tally.nodes, measures.coordination); };
  for (const bool open : {true, false}) {
    const SupervisionTally loops = tally_supervision(measures, Kind::kCrashLoop, open);
    if (loops.entries == 0) continue;
    const char* const up_to = loops.entries > 1 ? "up to " : "";
    clauses.push_back(fmt::format(
        "crash loop of {} {}, with {}{} exits{}", names(loops),
        open ? until_the_end(measures.cut_short, loops.longest) : fmt::format("for {}{}", up_to, about(loops.longest)),
        up_to, grouped(loops.most_exits),
        loops.causes.empty() ? "" : fmt::format(" ({})", fmt::join(loops.causes, ", "))));
  }
  if (const SupervisionTally limit = tally_supervision(measures, Kind::kStartLimitReached); limit.entries > 0) {
    clauses.push_back(fmt::format("restarts of {} stopped at the start limit", names(limit)));
  }
  if (const SupervisionTally probes = tally_supervision(measures, Kind::kProbeFailed); probes.entries > 0) {
    clauses.push_back(fmt::format("a failed probe terminated {} ({})", names(probes), fmt::join(probes.causes, ", ")));
  }
  return clauses;
}

}  // namespace kraftsim::measure
