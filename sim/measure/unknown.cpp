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
  std::array<Subject, 4> hides;  // unused elements are kOther
};

constexpr std::array kHidingGaps{
    HidingGap{"data_corruption", {Subject::kRecords}},
    HidingGap{"data_disk", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"data_disk_errors", {Subject::kController, Subject::kLeaders, Subject::kAcksAll, Subject::kClients}},
    HidingGap{"file_system_stall", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"request_cpu", {Subject::kClients}},
    HidingGap{"stopped_load", {Subject::kOperations}},
    HidingGap{"throughput", {Subject::kAcksAll, Subject::kClients}},
    HidingGap{"zookeeper_disk_size", {Subject::kController, Subject::kOperations}},
    HidingGap{"zookeeper_resolved_once",
              {Subject::kController, Subject::kLeaders, Subject::kAcksAll, Subject::kClients}},
};

/// A batch has a row only once it is committed, and a propagation once the last broker has applied the change.
/// One may still be waiting if the run ended without a controller, or with a failed broker that still has its session.
bool may_lack_a_row(const Metric& metric, const Measures& measures) {
  const bool no_controller = measures.is_open(Missed::What::kController);
  if (metric.per == "propagation") return no_controller || measures.unfinished.silent_broker;
  return metric.per == "batch" && no_controller;
}

}  // namespace

std::optional<std::string> hidden_by(const Measures& measures, Subject subject) {
  if (subject == Subject::kOther) return std::nullopt;
  for (const NotModelled& gap : measures.not_modelled) {
    const auto* const row = std::ranges::find(kHidingGaps, gap.mechanism, &HidingGap::mechanism);
    if (row != kHidingGaps.end() && std::ranges::count(row->hides, subject) > 0) return gap.text;
  }
  const auto is_untracked = [](const cluster::DataClients& clients) {
    return !clients.reads && clients.acks == cluster::Acks::kNone;
  };
  if (subject == Subject::kRecords && std::ranges::any_of(measures.data.clients, is_untracked)) {
    return "the loss of records sent with acks=0. They are never acknowledged, so they are not tracked.";
  }
  return std::nullopt;
}

bool is_lower_bound(const Metric& metric, const Measures& measures) {
  return measures.is_incomplete() || hidden_by(measures, metric.subject) || may_lack_a_row(metric, measures);
}

}  // namespace kraftsim::measure
