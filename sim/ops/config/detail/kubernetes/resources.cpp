// Collects Kubernetes resources from documents, `kubectl get` lists and OpenShift templates.
#include "sim/ops/config/detail/kubernetes/resources.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::operators {
namespace {

bool is_same_yaml(const Yaml& a, const Yaml& b) {
  const auto is_same_entry = [](const auto& x, const auto& y) {
    return x.first == y.first && is_same_yaml(x.second, y.second);
  };
  return a.text == b.text && std::ranges::equal(a.items, b.items, is_same_yaml) &&
         std::ranges::equal(a.entries, b.entries, is_same_entry);
}

bool determines_nodes(const Resource& resource) {
  constexpr std::string_view kKinds[] = {"Kafka", "KafkaNodePool", "Zookeeper", "KRaftController", "StatefulSet"};
  return std::ranges::count(kKinds, resource.kind) > 0;
}

using TemplateParameters = std::map<std::string, std::string, std::less<>>;

/// Replaces ${NAME} and ${{NAME}} as `oc process` does. A parameter without a value stays a placeholder.
void substitute_parameters(Yaml& value, const TemplateParameters& parameters, std::int64_t& bytes) {
  for (Yaml& item : value.items) substitute_parameters(item, parameters, bytes);
  for (auto& [key, entry] : value.entries) substitute_parameters(entry, parameters, bytes);
  std::string result;
  std::string_view rest = value.text;
  for (std::size_t start = rest.find("${"); start != std::string_view::npos; start = rest.find("${")) {
    const std::string_view closing = rest.substr(start).starts_with("${{") ? "}}" : "}";
    const std::size_t name = start + 1 + closing.size();
    const std::size_t end = rest.find(closing, name);
    if (end == std::string_view::npos) break;
    const auto found = parameters.find(rest.substr(name, end - name));
    if (found == parameters.end()) {
      result += rest.substr(0, end + closing.size());
    } else {
      bytes += std::ssize(found->second);
      if (bytes > kMaxYamlBytes) {
        reject(value.origin, fmt::format("template parameters expand to more than {} MiB", kMaxYamlBytes >> 20));
      }
      result.append(rest.substr(0, start)).append(found->second);
    }
    rest.remove_prefix(end + closing.size());
  }
  value.text = result.append(rest);
}

}  // namespace

std::string Resource::title() const {
  if (name.empty()) return kind;
  return fmt::format("{} {}{}{}", kind, name_space, name_space.empty() ? "" : "/", name);
}

std::string Resource::namespace_option() const {
  const bool is_valid = name_space.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
  return " -n " + (is_valid && !name_space.empty() ? name_space : "NAMESPACE");
}

ResourceSet::ResourceSet(const std::vector<Yaml>& documents, Deployment& deployment) {
  for (const Yaml& document : documents) add(document, nullptr, 0, deployment);
  Resources hooks;
  for (const Resource& resource : resources_) {
    if (is_test_hook(resource)) hooks.push_back(&resource);
  }
  ignore_resources(hooks, "Helm's test hooks, which only `helm test` creates", deployment);
  std::erase_if(resources_, is_test_hook);
  remove_duplicates(deployment);
}

void ResourceSet::add(const Yaml& document, const Yaml* list, int depth, Deployment& deployment) {
  if (document.kind == Yaml::Kind::kNothing) return;
  if (depth > kMaxNesting) reject(document.origin, fmt::format("lists are nested more than {} deep", kMaxNesting));
  if (document.kind == Yaml::Kind::kList) {
    for (const Yaml& item : document.items) add(item, nullptr, depth + 1, deployment);
    return;
  }
  std::string kind = document.text_at({"kind"});
  std::string version = document.text_at({"apiVersion"});
  if (kind.empty() && list != nullptr) {  // the API server omits both from the items of a typed list
    kind = list->text_at({"kind"});
    kind.resize(kind.size() - std::string_view("List").size());
    version = list->text_at({"apiVersion"});
  }
  if (kind.empty()) reject(document.origin, "expected a Kubernetes resource, got a value without \"kind\"");

  if (kind.ends_with("List") && field(document, {"spec"}) == nullptr) {
    for (const Yaml& item : list_at(document, {"items"})) add(item, &document, depth + 1, deployment);
  } else if (kind == "Template" && depth <= 1 && is_set(document, {"objects"})) {
    TemplateParameters parameters;
    for (const Yaml& parameter : list_at(document, {"parameters"})) {
      if (const Yaml* value = field(parameter, {"value"})) parameters[parameter.text_at({"name"})] = value->text;
    }
    if (!parameters.empty() && instantiated_.empty()) {
      deployment.assume("the parameters of the OpenShift template have their default values", {}, document.origin);
    }
    Yaml& objects = instantiated_.emplace_back(section(document, {"objects"}));
    substitute_parameters(objects, parameters, instantiated_bytes_);
    add(objects, nullptr, depth + 1, deployment);
  } else {
    const std::size_t slash = version.find('/');
    std::string group = slash == std::string::npos ? "" : version.substr(0, slash);
    if (version.empty() && kind.starts_with("Kafka")) group = kStrimziGroup;
    resources_.push_back({&document, std::move(group), std::move(kind), document.text_at({"metadata", "name"}),
                          document.text_at({"metadata", "namespace"})});
  }
}

void ResourceSet::remove_duplicates(Deployment& deployment) {
  std::vector<Resource> distinct;
  std::map<std::array<std::string, 4>, std::size_t> positions;  // by group, kind, name and namespace
  std::vector<std::string> replaced;
  for (Resource& resource : resources_) {
    const auto [position, is_new] =
        positions.try_emplace({resource.group, resource.kind, resource.name, resource.name_space}, distinct.size());
    if (is_new || resource.name.empty()) {
      distinct.push_back(std::move(resource));
      continue;
    }
    Resource& earlier = distinct[position->second];
    const auto has_same = [&](std::string_view key) {
      return is_same_yaml(section(*earlier.yaml, {key}), section(*resource.yaml, {key}));
    };
    if (!has_same("spec") || !has_same("data")) {
      if (determines_nodes(resource)) {
        reject(resource.origin(), fmt::format("{} differs from its definition at {}; supply only one, or the output of "
                                              "`kustomize build` if one is a patch",
                                              resource.title(), earlier.origin().text()));
      }
      replaced.push_back(earlier.title_with_origin());
    } else if (is_set(*earlier.yaml, {"status"})) {
      continue;
    }
    earlier = std::move(resource);
  }
  resources_ = std::move(distinct);
  if (!replaced.empty()) deployment.ignore("resources that a later definition replaces", name_list(replaced));
}

Resources ResourceSet::of(std::string_view group, std::string_view kind) const {
  Resources found;
  for (const Resource& resource : resources_) {
    if (resource.group == group && resource.kind == kind) found.push_back(&resource);
  }
  return found;
}

void reject_two_clusters(const Origin& origin, std::string_view first, std::string_view second) {
  reject(origin, fmt::format("expected one cluster, found two: {} and {}; supply one at a time", first, second));
}

void ignore_resources(const Resources& resources, std::string text, Deployment& deployment) {
  if (resources.empty()) return;
  std::vector<std::string> titles;
  titles.reserve(resources.size());
  for (const Resource* resource : resources) titles.push_back(resource->title());
  deployment.ignore(std::move(text), name_list(titles), resources.front()->origin());
}

}  // namespace kraftsim::tools::operators
