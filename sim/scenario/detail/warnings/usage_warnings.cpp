// These warnings concern the scenario and the limits of the model, not the cluster that the scenario describes.
#include "sim/scenario/detail/warnings/usage_warnings.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/scenario/client_reader.hpp"
#include "sim/scenario/detail/alert_rules.hpp"
#include "sim/scenario/names.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace {

/// Whether one run can have enough failovers for a quantile.
bool repeats_faults(const ObjectView& root) {
  constexpr std::int64_t kManyOccurrences = 10;
  std::int64_t occurrences = 0;
  for (const ObjectView& fault : root.objects("faults")) {
    occurrences += fault.has("times") ? fault.integer("times") : fault.has("every") ? kManyOccurrences : 1;
  }
  return occurrences >= kManyOccurrences && !root.boolean("stop_at_first_failover");
}

void warn_of_expectation(const ObjectView& root, const ObjectView& expected, Problems& problems) {
  const std::string name = expected.text("metric");
  const measure::Metric* metric = measure::find_metric(name);
  if (metric == nullptr) return;
  const bool per_fault = metric->per == "failover" || metric->per == "fencing";
  const bool has_one_sample = metric->per == "run" || (per_fault && !repeats_faults(root));
  if (expected.has("over") || !has_one_sample) return;
  for (const Field& field : object_type("expectation").fields) {
    if (!expected.has(field.name) || !parse_quantile_name(field.name)) continue;
    expected.wrong(problems, field.name,
                   fmt::format("{0} is evaluated in each run, and '{1}' has only one sample per {2}; add \"over\": "
                               "\"sweep\" for the {0} of all seeds, or use \"max\" to bound every run",
                               field.name, name, metric->per));
  }
}

void warn_of_alert(const ObjectView& expected, const Scenario& scenario, Problems& problems) {
  std::set<std::string> warnings;
  for (const cluster::ClusterSpec& spec : scenario.clusters) {
    if (expected.has("coordination") && expected.text("coordination") != line(spec.coordination)) continue;
    const std::string warning = alert_warning(expected.object("no_alert"), scenario, spec);
    if (!warning.empty() && warnings.insert(warning).second) expected.wrong(problems, "no_alert", warning);
  }
}

void warn_of_zookeeper_administration(const ObjectView& load, bool also_kraft, Problems& problems) {
  if (load.count("throttle_bytes") > 0) {
    load.wrong(problems, "throttle_bytes", "reassignments are not modelled in ZooKeeper mode, which sends no request");
  } else if (also_kraft && load.text("requests") == "all") {
    load.wrong(problems, "every",
               "KRaft mode sends more kinds of request than ZooKeeper mode, which changes only configurations and "
               "ACLs. For the same load in both, set \"requests\" to \"configs\" or \"acls\"");
  }
}

bool contains_text(const Value* value, const std::string& text) {
  if (value == nullptr) return false;
  return value->text == text ||
         std::ranges::any_of(value->items, [&](const Value& item) { return contains_text(&item, text); }) ||
         std::ranges::any_of(value->members, [&](const Member& member) { return contains_text(&member.value, text); });
}

/// Clients in a misspelled rack would escape the faults and links of the intended one.
void warn_of_client_racks(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  std::set<std::string> racks;
  for (const cluster::ClusterSpec& spec : scenario.clusters) {
    for (const auto* const nodes : {&spec.coordinators, &spec.brokers}) {
      for (const cluster::NodeSpec& node : *nodes) {
        if (node.rack) racks.insert(*node.rack);
      }
    }
  }
  for (const ClientsEntry& entry : clients_entries(root)) {
    if (racks.empty() || !entry.view.has("rack") || racks.contains(entry.view.text("rack"))) continue;
    const std::string target =
        line(cluster::Target{.kind = cluster::Target::Kind::kRack, .name = entry.view.text("rack")});
    if (contains_text(root.find("faults"), target) || contains_text(root.find("network"), target)) continue;
    entry.view.wrong(
        problems, "rack",
        fmt::format("no node is in rack '{}', and no link or fault names it; the racks of the nodes are {}",
                    entry.view.text("rack"), fmt::join(racks, ", ")));
  }
}

}  // namespace

void warn_of_usage(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  warn_of_client_racks(root, scenario, problems);
  for (const ObjectView& expected : root.objects("expect")) {
    warn_of_expectation(root, expected, problems);
    if (expected.has("no_alert")) warn_of_alert(expected, scenario, problems);
  }
  const auto runs_in = [&](cluster::Coordination mode) {
    return std::ranges::count(scenario.clusters, mode, &cluster::ClusterSpec::coordination) > 0;
  };
  for (const ObjectView& load : root.objects("workload")) {
    if (!load.has("administration") || !runs_in(cluster::Coordination::kZookeeper)) continue;
    warn_of_zookeeper_administration(load.object("administration"), runs_in(cluster::Coordination::kKraft), problems);
  }
}

}  // namespace kraftsim::scenario
