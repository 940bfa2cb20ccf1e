// The table names only the worst episode of each kind; the timeline has the others.
#include "sim/observe/narrative/detail/impact_effects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace {

std::string nodes_text(const Measures& measures, const Tally& sum) {
  return cluster::names(sum.nodes, measures.naming());
}

std::string longest_text(const Measures& measures, const Tally& sum) {
  if (sum.longest->open) return until_the_end(measures.cut_short, sum.length());
  return (sum.entries > 1 ? "for up to " : "for ") + about(sum.length());
}

}  // namespace

std::vector<std::string> recovery_effects(const Measures& measures) {
  std::vector<std::string> clauses;
  for (const Kind kind : {Kind::kLogLoading, Kind::kCatchUp}) {
    Tally sum = tally(measures.events, kind, /*open=*/true);
    if (!sum) sum = tally(measures.events, kind);
    if (!sum) continue;
    clauses.push_back(fmt::format("{} {} {} {}", nodes_text(measures, sum), sum.nodes.size() == 1 ? "was" : "were",
                                  kind == Kind::kCatchUp ? "catching up" : "loading logs",
                                  longest_text(measures, sum)));
  }
  return clauses;
}

std::vector<std::string> departure_effects(const Measures& measures) {
  const Entry* const largest = tally(measures.events, Kind::kLeftDuringRecovery).largest;
  if (largest == nullptr) return {};
  return {fmt::format("at {}, {}", about(largest->at.time_since_epoch()), largest->text)};
}

std::vector<std::string> blocked_append_effects(const Measures& measures) {
  const Tally sum = tally(measures.events, Kind::kAppendsBlocked);
  if (!sum) return {};
  return {"the disk blocked appends on " + nodes_text(measures, sum) + " " + longest_text(measures, sum)};
}

std::vector<std::string> supervision_effects(const Measures& measures) {
  std::vector<std::string> clauses;
  const auto settings = [](const Tally& sum) {
    return sum.settings.empty() ? "" : fmt::format(" ({})", fmt::join(sum.settings, ", "));
  };
  for (const bool open : {true, false}) {
    const Tally loops = tally(measures.events, Kind::kCrashLoop, open);
    if (!loops) continue;
    clauses.push_back(fmt::format("crash loop of {} {}, with {}{} exits{}", nodes_text(measures, loops),
                                  longest_text(measures, loops), loops.entries > 1 ? "up to " : "",
                                  grouped(loops.largest->count.value_or(0)), settings(loops)));
  }
  if (const Tally limit = tally(measures.events, Kind::kStartLimitReached)) {
    clauses.push_back("restarts of " + nodes_text(measures, limit) + " stopped at the start limit");
  }
  if (const Tally probes = tally(measures.events, Kind::kProbeFailed)) {
    clauses.push_back("a failed probe terminated " + nodes_text(measures, probes) + settings(probes));
  }
  return clauses;
}

std::vector<std::string> upgrade_effects(const Measures& measures) {
  std::vector<std::string> clauses;
  if (const Tally requests = tally(measures.events, Kind::kAdminChange); requests.count > 0) {
    clauses.push_back(fmt::format("{} of {} to finalize a feature or unregister a broker did not succeed",
                                  requests.count, plural(requests.entries, "request", "requests")));
  }
  if (const Tally conflicts = tally(measures.events, Kind::kIncompatibleNode)) {
    clauses.push_back(fmt::format("{} conflicted with the cluster over {}", nodes_text(measures, conflicts),
                                  fmt::join(conflicts.settings, " or ")));
  }
  return clauses;
}

}  // namespace kraftsim::measure
