// The rule reads only the measures, so it also applies to the saved results of earlier releases.
#include "sim/observe/measure/catalogue/unknown.hpp"

#include <algorithm>

namespace kraftsim::measure {
namespace {

/// A batch has a row only once it is committed, and a propagation once the last broker has applied the change.
/// One may still be waiting if the run ended without a controller that is known to commit, or with a failed broker that
/// still has its session. An unanswered operation has a row only once it has waited for kNoticed.
bool may_lack_a_row(const Metric& metric, const Measures& measures) {
  if (metric.per == "operation") {
    return measures.operations.unanswered == 0 &&
           (measures.unfinished.recent_fault || measures.is_open(Missed::What::kController));
  }
  if (metric.per != "propagation" && metric.per != "batch") return false;
  if (measures.is_open(Missed::What::kController) || hidden_by(measures, Subject::kController)) return true;
  return metric.per == "propagation" && measures.unfinished.silent_broker;
}

}  // namespace

std::optional<std::string> hidden_by(const Measures& measures, Subject subject) {
  for (const NotModelled& gap : measures.not_modelled) {
    if (gap_of(gap.mechanism).hides.contains(subject)) return gap.text;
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
  // A migrating cluster has both a quorum and an ensemble.
  const bool has_one_mode = measures.coordination != cluster::Coordination::kMigration;
  if (metric.only && metric.only != measures.coordination && has_one_mode) {
    return "this metric does not exist in " + line(measures.coordination) + " mode";
  }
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

bool lacks_only_tail(const Metric& metric, const Measures& measures, std::string_view entry) {
  if (metric.role != Role::kLatency || metric.client == nullptr) return metric.per == "batch";
  const Data& data = measures.data;
  const auto is_open = [&](const LatencyQuantiles& each) {
    return each.outcome != cluster::WriteOutcome::kCompleted &&
           (entry.empty() || data.clients.at(static_cast<std::size_t>(each.client)).name == entry);
  };
  const bool reads = metric.clients == ClientRole::kConsumers;
  return std::ranges::none_of(reads ? data.end_to_end_latencies : data.produce_latencies, is_open);
}

}  // namespace kraftsim::measure
