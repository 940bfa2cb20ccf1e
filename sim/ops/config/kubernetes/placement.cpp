// Sources: the Kubernetes API reference (PodSpec, Affinity), and the affinity presets of Bitnami's common chart.
#include "sim/ops/config/kubernetes/placement.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/ops/config/kubernetes/fields.hpp"

namespace kraftsim::tools::operators {
namespace {

constexpr const char* kHostLabel = "kubernetes.io/hostname";
constexpr std::array kLocationLabels{kZoneLabel, "failure-domain.beta.kubernetes.io/zone", kHostLabel};
constexpr std::string_view kRequiredRules = "requiredDuringSchedulingIgnoredDuringExecution";

bool is_location_label(std::string_view label) { return std::ranges::count(kLocationLabels, label) > 0; }

/// Labels that all machines of an ordinary cluster have alike.
bool is_uniform_label(std::string_view label) {
  return label.ends_with("kubernetes.io/os") || label.ends_with("kubernetes.io/arch") ||
         label.ends_with("kubernetes.io/region");
}

/// Without `labels`, which an operator or chart generates, any selector is taken to match.
bool selects_own_pods(const Yaml& term, const Yaml& labels) {
  if (is_set(term, {"namespaces"}) || field(term, {"labelSelector"}) == nullptr) return false;
  if (labels.entries.empty()) return true;
  const auto has_label = [&](const auto& entry) { return labels.text_at({entry.first}) == entry.second.text; };
  const auto holds = [&](const Yaml& expression) {
    const Yaml* value = labels.find({expression.text_at({"key"})});
    const std::string operation = expression.text_at({"operator"});
    const bool is_listed =
        value != nullptr && std::ranges::count(section(expression, {"values"}).items, value->text, &Yaml::text) > 0;
    return operation == "In"      ? is_listed
           : operation == "NotIn" ? !is_listed
                                  : (value != nullptr) == (operation == "Exists");
  };
  return std::ranges::all_of(section(term, {"labelSelector", "matchLabels"}).entries, has_label) &&
         std::ranges::all_of(section(term, {"labelSelector", "matchExpressions"}).items, holds);
}

bool has_required_anti_affinity(const Yaml& pod, const Yaml& labels) {
  if (!is_set(pod, {"affinity"})) return pod.text_at({"podAntiAffinityPreset"}) == "hard";
  return std::ranges::any_of(
      section(pod, {"affinity", "podAntiAffinity", kRequiredRules}).items, [&](const Yaml& term) {
        return is_location_label(term.text_at({"topologyKey"})) && selects_own_pods(term, labels);
      });
}

/// Cloud providers and storage drivers have zone labels of their own.
bool names_other_zone_label(const Yaml& pod) {
  const auto is_other = [](const std::string& label) { return label.ends_with("zone") && !is_location_label(label); };
  bool found = std::ranges::any_of(section(pod, {"nodeSelector"}).entries,
                                   [&](const auto& entry) { return is_other(entry.first); });
  for (const Yaml& term : section(pod, {"affinity", "nodeAffinity", kRequiredRules, "nodeSelectorTerms"}).items) {
    for (const Yaml& expression : section(term, {"matchExpressions"}).items)
      found = found || is_other(expression.text_at({"key"}));
  }
  return found;
}

/// The constraints that limit or bias the choice of machines in a way that required_label_values does not show.
std::vector<const Yaml*> unread_constraints(const Yaml& pod) {
  std::vector<const Yaml*> unread;
  for (const auto& [label, value] : section(pod, {"nodeSelector"}).entries) {
    if (!is_location_label(label) && !is_uniform_label(label)) unread.push_back(&value);
  }
  for (const auto& [kind, rules] : section(pod, {"affinity", "nodeAffinity"}).entries) {
    if (kind != kRequiredRules && !rules.items.empty()) unread.push_back(&rules);
    for (const Yaml& term : section(rules, {"nodeSelectorTerms"}).items) {
      if (is_set(term, {"matchFields"})) unread.push_back(&term);
      for (const Yaml& expression : section(term, {"matchExpressions"}).items) {
        const std::string label = expression.text_at({"key"});
        const bool is_read = is_location_label(label) && expression.text_at({"operator"}) == "In";
        if (!is_read && !is_uniform_label(label)) unread.push_back(&expression);
      }
    }
  }
  // Helm renders a text, which may be a template.
  for (const char* key : {"affinity", "nodeSelector"}) {
    if (!pod.text_at({key}).empty()) unread.push_back(field(pod, {key}));
  }
  if (is_set(pod, {"nodeAffinityPreset", "type"})) unread.push_back(field(pod, {"nodeAffinityPreset"}));
  if (is_set(pod, {"schedulerName"}) && pod.text_at({"schedulerName"}) != "default-scheduler")
    unread.push_back(field(pod, {"schedulerName"}));
  for (const char* key : {"schedulingGates", "resourceClaims", "runtimeClassName"}) {
    if (is_set(pod, {key})) unread.push_back(field(pod, {key}));
  }
  return unread;
}

}  // namespace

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

void add_placement(NodeRuntime& runtime, const Yaml& pod, bool has_one_pod_per_host, const Yaml& labels) {
  runtime.host = pinned_host(pod);
  for (const char* label : kLocationLabels) {
    if (!runtime.zones.empty() || (label == std::string_view(kHostLabel) && !runtime.host.value.empty())) break;
    for (const Yaml* zone : required_label_values(pod, label)) runtime.zones.insert(zone->text);
  }
  const bool has_known_machines =
      has_one_pod_per_host || has_required_anti_affinity(pod, labels) || !runtime.host.value.empty();
  for (const Yaml* constraint : unread_constraints(pod)) {
    runtime.ignore(has_known_machines ? "scheduling constraints of pods whose machines are known or distinct"
                                      : "a scheduling constraint may put several nodes on one machine, and no required "
                                        "pod anti-affinity prevents that",
                   constraint->origin, !has_known_machines);
  }
  if (names_other_zone_label(pod))
    runtime.ignore("a node label confines the pods to zones whose loss is not simulated", pod.origin, kWithholdsPass);
  const Yaml& preset = section(pod, {"nodeAffinityPreset"});
  if (is_set(preset, {"type"}) && is_location_label(preset.text_at({"key"})))
    runtime.ignore("a nodeAffinityPreset confines the pods to zones or hosts, whose loss is not simulated",
                   preset.origin, kWithholdsPass);
  for (const Yaml* affinity : {field(pod, {"affinity", "podAffinity"}), field(pod, {"podAffinityPreset"})}) {
    if (affinity != nullptr && (!affinity->entries.empty() || !affinity->text.empty()))
      runtime.ignore("a pod affinity may put several nodes on one machine or in one zone", affinity->origin,
                     kWithholdsPass);
  }
}

}  // namespace kraftsim::tools::operators
