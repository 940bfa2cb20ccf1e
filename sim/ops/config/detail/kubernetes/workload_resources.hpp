// Looks up the Kubernetes resources that a pod refers to.
// It refers to the parsed resources, which must outlive it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/ops/config/detail/compose/expansion_budget.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"

namespace kraftsim::tools::workloads {

using operators::section;

class ResourceIndex {
 public:
  explicit ResourceIndex(const std::vector<const Yaml*>& resources) {
    for (const Yaml* resource : resources) {
      by_name_[{resource->text_at({"kind"}), resource->text_at({"metadata", "name"})}].push_back(resource);
      if (resource->text_at({"kind"}) == "Service") services_.push_back(resource);
    }
  }

  /// A resource without a namespace gets one when it is applied, so it matches any.
  [[nodiscard]] static bool is_in_namespace(const Yaml& resource, std::string_view name_space) {
    const std::string own = resource.text_at({"metadata", "namespace"});
    return own.empty() || name_space.empty() || own == name_space;
  }

  [[nodiscard]] std::vector<const Yaml*> find_all(const std::string& kind, const std::string& name,
                                                  std::string_view name_space, ExpansionBudget& budget) const {
    std::vector<const Yaml*> result;
    const auto found = by_name_.find({kind, name});
    if (found == by_name_.end()) return result;
    for (const Yaml* resource : found->second) {
      budget.charge(0, resource->origin);
      if (is_in_namespace(*resource, name_space)) result.push_back(resource);
    }
    return result;
  }

  /// The last such resource, as after `kubectl apply`; nullptr if there is none.
  [[nodiscard]] const Yaml* find(const std::string& kind, const std::string& name, std::string_view name_space,
                                 ExpansionBudget& budget) const {
    const std::vector<const Yaml*> all = find_all(kind, name, name_space, budget);
    return all.empty() ? nullptr : all.back();
  }

  [[nodiscard]] const std::vector<const Yaml*>& services() const { return services_; }

 private:
  std::map<std::pair<std::string, std::string>, std::vector<const Yaml*>> by_name_;
  std::vector<const Yaml*> services_;
};

/// One replica of a workload.
struct Pod {
  const Yaml* definition = nullptr;  // a Pod or a pod template
  std::string name{};                // empty if it is generated
  std::string name_space{};          // empty if it is chosen when the manifest is applied
  std::map<std::string, std::string> labels{};
  std::string identity{};  // its name, or else one that no other pod has
};

}  // namespace kraftsim::tools::workloads
