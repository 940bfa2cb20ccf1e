// The Kubernetes resources of the input, identified by API group, kind, namespace and name.
// The group matters because several operators define a kind named Kafka.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

inline constexpr std::string_view kStrimziGroup = "kafka.strimzi.io";
inline constexpr std::string_view kConfluentGroup = "platform.confluent.io";

struct Resource {
  const Yaml* yaml = nullptr;
  std::string group{};  // empty for the core group
  std::string kind{};
  std::string name{};
  std::string name_space{};  // empty if it is chosen when the resource is applied

  [[nodiscard]] const Origin& origin() const { return yaml->origin; }
  [[nodiscard]] std::string label(std::string_view key) const { return yaml->text_at({"metadata", "labels", key}); }
  [[nodiscard]] std::string annotation(std::string_view key) const {
    return yaml->text_at({"metadata", "annotations", key});
  }
  [[nodiscard]] bool may_be_in(std::string_view other) const {
    return name_space.empty() || other.empty() || name_space == other;
  }
  /// "Kafka prod/ledger".
  [[nodiscard]] std::string title() const;
  /// "Kafka prod/ledger (kafka.yaml:1)".
  [[nodiscard]] std::string title_with_origin() const { return title() + " (" + origin().text() + ")"; }
  /// " -n prod", for a kubectl command in a message.
  [[nodiscard]] std::string namespace_option() const;
};

using Resources = std::vector<const Resource*>;

/// Expands lists and OpenShift templates, leaves out Helm's test hooks, and keeps one copy of each resource.
/// Refers to the documents.
class ResourceSet {
 public:
  /// Throws FileError if a resource that determines the nodes has two different definitions.
  ResourceSet(const std::vector<Yaml>& documents, Deployment& deployment);
  ResourceSet(const ResourceSet&) = delete;
  ResourceSet& operator=(const ResourceSet&) = delete;

  [[nodiscard]] const std::vector<Resource>& all() const { return resources_; }
  [[nodiscard]] Resources of(std::string_view group, std::string_view kind) const;

 private:
  void add(const Yaml& document, const Yaml* list, int depth, Deployment& deployment);
  void remove_duplicates(Deployment& deployment);

  std::deque<Yaml> instantiated_;  // the objects of templates
  std::int64_t instantiated_bytes_ = 0;
  std::vector<Resource> resources_;
};

/// Throws FileError. The arguments name the clusters, with their origins.
[[noreturn]] void reject_two_clusters(const Origin& origin, std::string_view first, std::string_view second);
/// One note for all of them, if there are any.
void ignore_resources(const Resources& resources, std::string text, Deployment& deployment);

}  // namespace kraftsim::tools::operators
