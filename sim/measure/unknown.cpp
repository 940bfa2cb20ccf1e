// Gaps are identified by their mechanism, so the rule also applies to the saved results of earlier releases.
#include "sim/measure/unknown.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/measure/metrics.hpp"

namespace kraftsim::measure {
namespace {

/// A gap with which the real cluster would do worse than the simulated one.
struct HidingGap {
  std::string_view mechanism;
  std::array<Subject, 5> hides;  // unused elements are kOther
};

constexpr std::array kHidingGaps{
    HidingGap{"data_corruption", {Subject::kRecords}},
    HidingGap{"data_disk", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"data_disk_errors",
              {Subject::kController, Subject::kCommits, Subject::kLeaders, Subject::kAcksAll, Subject::kClients}},
    HidingGap{"file_system_stall", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"request_cpu", {Subject::kClients}},
    HidingGap{"slow_commits", {Subject::kCommits}},
    HidingGap{"slow_replication", {Subject::kAcksAll}},
    HidingGap{"stopped_load", {Subject::kOperations}},
    HidingGap{"throughput", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"zookeeper_disk_size", {Subject::kController, Subject::kCommits, Subject::kOperations}},
    HidingGap{"zookeeper_resolved_once",
              {Subject::kController, Subject::kCommits, Subject::kLeaders, Subject::kAcksAll, Subject::kClients}},
};

/// A batch has a row only once it is committed, and a propagation once the last broker has applied the change.
/// One may still be waiting if the run ended without a controller that is known to commit, or with a failed broker that
/// still has its session.
bool may_lack_a_row(const Metric& metric, const Measures& measures) {
  if (metric.per != "propagation" && metric.per != "batch") return false;
  if (measures.is_open(Missed::What::kController) || hidden_by(measures, Subject::kCommits)) return true;
  return metric.per == "propagation" && measures.unfinished.silent_broker;
}

}  // namespace

std::optional<std::string> hidden_by(const Measures& measures, Subject subject) {
  if (subject == Subject::kOther) return std::nullopt;
  for (const NotModelled& gap : measures.not_modelled) {
    const auto hides_it = [&](const HidingGap& row) {
      return row.mechanism == gap.mechanism && std::ranges::count(row.hides, subject) > 0;
    };
    if (std::ranges::any_of(kHidingGaps, hides_it)) return gap.text;
  }
  const auto is_untracked = [](const cluster::DataClients& clients) {
    return !clients.reads && clients.acks == cluster::Acks::kNone;
  };
  if (subject == Subject::kRecords && std::ranges::any_of(measures.data.clients, is_untracked)) {
    return "the loss of records sent with acks=0. They are never acknowledged, so they are not tracked.";
  }
  return std::nullopt;
}

std::optional<std::string> missing_input(const Metric& metric, const Measures& measures) {
  switch (metric.input) {
    case Input::kNone: break;
    case Input::kTopics:
      if (measures.availability && measures.availability->partitions == 0) return "the scenario has no topics";
      break;
    case Input::kOperations:
      if (measures.operations.asked.empty()) return "no metadata operation was requested";
      break;
  }
  return std::nullopt;
}

bool is_lower_bound(const Metric& metric, const Measures& measures) {
  return measures.is_incomplete() || hidden_by(measures, metric.subject) || may_lack_a_row(metric, measures);
}

}  // namespace kraftsim::measure
