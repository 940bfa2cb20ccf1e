// Sources: the Kubernetes API reference (PodSpec, Affinity, TopologySpreadConstraint).
// A rule counts only if its selector can match the pods themselves.
#include "sim/ops/config/detail/kubernetes/placement.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <string_view>

#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::operators {
namespace {

using Spread = NodeRuntime::Spread;

constexpr std::array kLocationLabels{kZoneLabel, "failure-domain.beta.kubernetes.io/zone", kHostLabel};
constexpr std::string_view kRequiredRules = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kPreferredRules = "preferredDuringSchedulingIgnoredDuringExecution";

bool is_location_label(std::string_view label) { return std::ranges::count(kLocationLabels, label) > 0; }

/// Cloud providers, storage drivers and data centres have such labels of their own.
bool is_zone_label(std::string_view label) { return label.ends_with("zone") || label.ends_with("rack"); }

/// Whether all machines of a Kubernetes cluster usually have the same value.
bool is_shared_label(std::string_view label) {
  return is_region_label(label) || label.ends_with("kubernetes.io/os") || label.ends_with("kubernetes.io/arch") ||
         label.ends_with("kubernetes.io/instance-type");
}

bool selects_own_pods(const Yaml& term, const PodLabels& labels) {
  const Yaml* selector = field(term, {"labelSelector"});
  return !is_set(term, {"namespaces"}) && selector != nullptr && may_select(*selector, labels);
}

void read_anti_affinity(const Yaml& pod, const PodLabels& labels, NodeRuntime& runtime) {
  for (const Yaml& term : section(pod, {"affinity", "podAntiAffinity", kRequiredRules}).items) {
    if (!selects_own_pods(term, labels)) continue;
    // Any other label may be absent from the machines, and the rule then has no effect.
    const std::string label = term.text_at({"topologyKey"});
    if (is_zone_label(label)) {
      runtime.spread = Spread::kZones;
      runtime.spread_zones = std::numeric_limits<std::int32_t>::max();
    } else if (label == kHostLabel) {
      runtime.spread = std::max(runtime.spread, Spread::kHosts);
    } else if (is_shared_label(label)) {
      runtime.ignore(
          "the topologyKey of a required pod anti-affinity is a label that all machines usually share, such as the "
          "region, so only one of the pods can be scheduled",
          term.origin, kWithholdsPass);
    }
  }
  for (const Yaml& preference : section(pod, {"affinity", "podAntiAffinity", kPreferredRules}).items) {
    const Yaml& term = section(preference, {"podAffinityTerm"});
    if (!is_zone_label(term.text_at({"topologyKey"})) || !selects_own_pods(term, labels)) continue;
    runtime.spread_zones = std::max(runtime.spread_zones, kAssumedZones);
  }
}

void read_topology_spread(const Yaml& pod, const PodLabels& labels, NodeRuntime& runtime) {
  for (const Yaml& constraint : section(pod, {"topologySpreadConstraints"}).items) {
    const std::string label = constraint.text_at({"topologyKey"});
    if (!selects_own_pods(constraint, labels) || (label != kHostLabel && !is_zone_label(label))) continue;
    if (constraint.text_at({"whenUnsatisfiable"}) == "DoNotSchedule" && constraint.text_at({"maxSkew"}) == "1") {
      runtime.spread = std::max(runtime.spread, label == kHostLabel ? Spread::kHosts : Spread::kZones);
    }
    if (label == kHostLabel) continue;
    const auto domains = to_number<std::int32_t>(constraint.text_at({"minDomains"}));
    runtime.spread_zones = std::max({runtime.spread_zones, kAssumedZones, domains.value_or(0)});
  }
}

bool names_other_zone_label(const Yaml& pod) {
  const auto is_other = [](const std::string& label) { return is_zone_label(label) && !is_location_label(label); };
  bool found = std::ranges::any_of(section(pod, {"nodeSelector"}).entries,
                                   [&](const auto& entry) { return is_other(entry.first); });
  for (const Yaml& term : section(pod, {"affinity", "nodeAffinity", kRequiredRules, "nodeSelectorTerms"}).items) {
    for (const Yaml& expression : section(term, {"matchExpressions"}).items)
      found = found || (is_other(expression.text_at({"key"})) && expression.text_at({"operator"}) == "In");
  }
  return found;
}

/// The constraints that can draw the pods to particular machines in a way that required_label_values does not show.
/// One that selects a pool of machines is not among them: without it, the pods can share a machine too.
std::vector<const Yaml*> concentrating_constraints(const Yaml& pod) {
  std::vector<const Yaml*> found;
  const auto names_host = [](const Yaml& expression) {
    return expression.text_at({"key"}) == kHostLabel && expression.text_at({"operator"}) == "In";
  };
  for (const Yaml& term : section(pod, {"affinity", "nodeAffinity", kRequiredRules, "nodeSelectorTerms"}).items) {
    if (is_set(term, {"matchFields"})) found.push_back(&term);
  }
  for (const Yaml& rule : section(pod, {"affinity", "nodeAffinity", kPreferredRules}).items) {
    const Yaml& term = section(rule, {"preference"});
    if (is_set(term, {"matchFields"}) || std::ranges::any_of(section(term, {"matchExpressions"}).items, names_host))
      found.push_back(&rule);
  }
  // A text in their place is a template that was not rendered.
  for (const char* key : {"affinity", "nodeSelector"}) {
    if (!pod.text_at({key}).empty()) found.push_back(field(pod, {key}));
  }
  if (is_set(pod, {"schedulerName"}) && pod.text_at({"schedulerName"}) != "default-scheduler")
    found.push_back(field(pod, {"schedulerName"}));
  return found;
}

/// Whether a pod affinity can gather the pods in a failure domain over which nothing spreads them.
bool gathers_pods(const Yaml& pod, Spread spread) {
  if (spread == Spread::kZones) return false;
  bool gathers = false;
  for (const auto& [kind, rules] : section(pod, {"affinity", "podAffinity"}).entries) {
    for (const Yaml& rule : rules.items) {
      const Yaml& term = kind == kRequiredRules ? rule : section(rule, {"podAffinityTerm"});
      gathers = gathers || spread == Spread::kNone || term.text_at({"topologyKey"}) != kHostLabel;
    }
  }
  return gathers;
}

}  // namespace

bool is_region_label(std::string_view label) { return label.ends_with("region"); }

std::vector<const Yaml*> required_label_values(const Yaml& pod, const std::string& label) {
  if (const Yaml* selected = field(pod, {"nodeSelector", label})) return {selected};
  std::vector<const Yaml*> values;
  const Yaml& terms =
      section(pod, {"affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"});
  for (const Yaml& term : terms.items) {
    for (const Yaml& expression : section(term, {"matchExpressions"}).items) {
      if (expression.text_at({"key"}) != label || expression.text_at({"operator"}) != "In") continue;
      for (const Yaml& value : section(expression, {"values"}).items) values.push_back(&value);
    }
  }
  return values;
}

Sourced<std::string> pinned_host(const Yaml& pod) {
  const std::vector<const Yaml*> hosts =
      is_set(pod, {"nodeName"}) ? std::vector{field(pod, {"nodeName"})} : required_label_values(pod, kHostLabel);
  return hosts.size() == 1 ? Sourced<std::string>{hosts.front()->text, hosts.front()->origin} : Sourced<std::string>{};
}

void add_placement(NodeRuntime& runtime, const Yaml& pod, bool has_one_pod_per_host, const PodLabels& labels) {
  runtime.host = pinned_host(pod);
  for (const char* label : kLocationLabels) {
    if (!runtime.zones.empty() || (label == std::string_view(kHostLabel) && !runtime.host.value.empty())) break;
    for (const Yaml* zone : required_label_values(pod, label)) runtime.zones.insert(zone->text);
  }
  read_anti_affinity(pod, labels, runtime);
  read_topology_spread(pod, labels, runtime);
  if (has_one_pod_per_host) runtime.spread = std::max(runtime.spread, Spread::kHosts);
  const bool has_known_machines = runtime.spread != Spread::kNone || !runtime.host.value.empty();
  for (const Yaml* constraint : concentrating_constraints(pod)) {
    runtime.ignore(has_known_machines ? "scheduling constraints of pods whose machines are known or distinct"
                                      : "a scheduling constraint may put several nodes on one machine, and no required "
                                        "pod anti-affinity or topology spread prevents that",
                   constraint->origin, !has_known_machines);
  }
  if (names_other_zone_label(pod))
    runtime.ignore("a node label confines the pods to zones whose loss is not simulated", pod.origin, kWithholdsPass);
  if (gathers_pods(pod, runtime.spread)) {
    runtime.ignore("a pod affinity may put several nodes on one machine or in one zone",
                   origin_or(pod, {"affinity", "podAffinity"}, pod.origin), kWithholdsPass);
  }
}

}  // namespace kraftsim::tools::operators
