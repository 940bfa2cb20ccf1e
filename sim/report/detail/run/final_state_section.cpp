// The degraded items come first, because the brief form has room only for those.
// Partitions have the columns of kafka-topics.sh --describe.
#include "sim/report/detail/run/final_state_section.hpp"

#include <fmt/ranges.h>

#include "sim/observe/measure/catalogue/state_tables.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::report {
namespace final_section {
namespace {

using measure::FinalState;
using measure::ReplicaSet;

doc::Items member_items(const FinalState& state, const measure::Measures& measures) {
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
  doc::Items items{{.label = "nodes", .text = fmt::format("{}", fmt::join(parts, "; ")), .rank = doc::kVerbose}};
  if (!levels.empty())
    items.push_back({.label = "features", .text = fmt::format("{}", fmt::join(levels, ", ")), .rank = doc::kVerbose});
  return items;
}

/// 0 is the worst.
int rank(const ReplicaSet& set) {
  if (!set.leader) return 0;
  if (set.is_below_min_isr()) return 1;
  return set.is_degraded() ? 2 : 3;
}

void add_partitions(const FinalState& state, cluster::Naming naming, doc::Section& section) {
  constexpr std::size_t kMost = 100;
  const auto ids = [&](const std::vector<kraft::NodeId>& nodes) {
    return nodes.empty() ? "-" : measure::id_list(nodes, naming);
  };
  doc::Table table{"llllll", {"partition", "leader", "replicas", "ISR", "ELR", "min ISR"}};
  const auto add = [&](const measure::FinalPartitions::Row& row) {
    const ReplicaSet& set = row.set;
    if (table.rows.size() == kMost) return false;
    table.add({fmt::format("{}-{}", row.topic, row.index), set.leader ? ids({*set.leader}) : "none", ids(set.replicas),
               ids(set.isr), ids(set.elr), std::to_string(set.min_isr)},
              doc::kVerbose);
    return true;
  };
  for (int wanted = 0; wanted <= 3; ++wanted) {
    state.partitions.for_each([&](const ReplicaSet& set) { return rank(set) == wanted; }, add);
  }
  const bool is_full = table.rows.size() == kMost;
  section.add(std::move(table));
  if (is_full) section.add(doc::Paragraph{"These are the first; the table final_partitions has all.", doc::kVerbose});
}

}  // namespace
}  // namespace final_section

void add_final_state(const measure::Measures& measures, doc::Section& section) {
  if (!measures.final_state) return;
  const measure::FinalState& state = *measures.final_state;
  const bool is_healthy = state.degraded.empty() && !measures.cut_short;
  section.title += is_healthy           ? ": healthy"
                   : measures.cut_short ? ": unknown, because the run ended early"
                                        : ": degraded";
  doc::Items items;
  for (const measure::Pending& item : state.degraded) {
    items.push_back(
        {.text = item.text + measure::because(item.reasons, measures.naming()) + "; waits for " + item.waits_for,
         .rank = 2 * std::ssize(items)});
  }
  doc::Items facts = final_section::member_items(state, measures);
  if (const std::int64_t moved = state.without_preferred_leader(); moved > 0) {
    facts.push_back({.label = "leaders",
                     .text = support::plural(moved, "partition is not led by its", "partitions are not led by their") +
                             " preferred replica",
                     .rank = doc::kVerbose});
  }
  for (const std::int64_t index : state.lasting_faults) {
    facts.push_back(
        {.label = "still in effect", .text = measures.faults.at(static_cast<std::size_t>(index)).fault, .rank = 4});
  }
  section.add(std::move(items)).add(std::move(facts));
  final_section::add_partitions(state, measures.naming(), section);
}

}  // namespace kraftsim::report
