// The state comes first, so that the report ends with the degraded items.
// Partitions have the columns of kafka-topics.sh --describe.
#include "sim/report/detail/text/final_state_section.hpp"

#include <fmt/ranges.h>

#include "sim/observe/measure/catalogue/state_tables.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::report {
namespace final_section {
namespace {

using measure::FinalState;
using measure::ReplicaSet;

std::string members_text(const FinalState& state, const measure::Measures& measures) {
  using enum cluster::Registration;
  std::vector<std::string> parts;
  const auto add = [&](const std::string& label, const auto& belongs) {
    std::vector<kraft::NodeId> nodes;
    for (const measure::FinalNode& each : state.nodes) {
      if (belongs(each)) nodes.push_back(each.node);
    }
    if (!nodes.empty()) parts.push_back(label + ": " + cluster::names(nodes, measures.naming()));
  };
  add("voters", [](const measure::FinalNode& each) { return each.is_voter; });
  const bool has_fencing = measures.coordination != cluster::Coordination::kZookeeper;
  for (const auto& row : {std::pair(kUnfenced, has_fencing ? "unfenced" : "registered"), std::pair(kFenced, "fenced"),
                          std::pair(kNone, "not registered")}) {
    add(row.second, [&](const measure::FinalNode& each) {
      return cluster::is_broker(each.node) && each.registration == row.first;
    });
  }
  std::vector<std::string> levels;
  levels.reserve(state.features.size());
  for (const auto& [name, level] : state.features) levels.push_back(fmt::format("{}={}", name, level));
  return paragraph(fmt::format("{}", fmt::join(parts, "; ")), 2) +
         (levels.empty() ? "" : paragraph(fmt::format("features: {}", fmt::join(levels, ", ")), 2));
}

/// 0 is the worst.
int rank(const ReplicaSet& set) {
  if (!set.leader) return 0;
  if (set.is_below_min_isr()) return 1;
  return set.is_degraded() ? 2 : 3;
}

std::string partitions_text(const FinalState& state, cluster::Naming naming, bool verbose) {
  using enum Table::Align;
  const std::size_t most = verbose ? 100 : 6;
  const auto ids = [&](const std::vector<kraft::NodeId>& nodes) {
    return nodes.empty() ? "-" : measure::id_list(nodes, naming);
  };
  Table table({kLeft, kLeft, kLeft, kLeft, kLeft, kLeft});
  table.row({"partition", "leader", "replicas", "ISR", "ELR", "min ISR"});
  std::size_t count = 0;
  const auto add = [&](const measure::FinalPartitions::Row& row) {
    const ReplicaSet& set = row.set;
    if (++count > most) return true;
    table.row({fmt::format("{}-{}", row.topic, row.index), set.leader ? ids({*set.leader}) : "none", ids(set.replicas),
               ids(set.isr), ids(set.elr), std::to_string(set.min_isr)});
    return true;
  };
  for (int wanted = 0; wanted <= (verbose ? 3 : 2); ++wanted) {
    state.partitions.for_each([&](const ReplicaSet& set) { return rank(set) == wanted; }, add);
  }
  if (count <= most) return count == 0 ? "" : table.text(2);
  return table.text(2) + fmt::format("  and {} more; the table final_partitions has all\n", count_text(count - most));
}

}  // namespace
}  // namespace final_section

std::string final_state_section(const measure::Measures& measures, bool verbose, const Paint& paint) {
  if (!measures.final_state) return {};
  const measure::FinalState& state = *measures.final_state;
  std::string verdict = state.degraded.empty() ? paint.good("healthy") : paint.doubtful("degraded");
  if (measures.cut_short) verdict = paint.doubtful("unknown") + "; this is the state when the run ended early";
  std::string text = '\n' + paint.bold("Final state") + ": " + verdict + '\n' +
                     final_section::members_text(state, measures) +
                     final_section::partitions_text(state, measures.naming(), verbose);
  std::vector<std::string> faults;
  faults.reserve(state.lasting_faults.size());
  for (const std::int64_t index : state.lasting_faults)
    faults.push_back(measures.faults.at(static_cast<std::size_t>(index)).fault);
  if (!faults.empty()) text += paragraph(fmt::format("still in effect: {}", fmt::join(faults, "; ")), 2);
  for (const measure::Pending& item : state.degraded) {
    text += paragraph(item.text + measure::because(item.reasons, measures.naming()), 4).replace(0, 4, "  - ");
    text += paragraph("waits for " + item.waits_for, 6);
  }
  return text;
}

}  // namespace kraftsim::report
