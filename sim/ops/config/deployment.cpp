// Which reader a file is for. JSON is YAML, too: `kubectl get -o json` will do.
#include "sim/ops/config/deployment.hpp"

#include <fmt/format.h>

#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {
namespace {

std::vector<std::string> split_at_dots(std::string_view text) {
  std::vector<std::string> parts{""};
  for (const char c : text) {
    if (c == '.') {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

bool is_yaml(const std::filesystem::path& path) {
  return path.extension() == ".yaml" || path.extension() == ".yml" || path.extension() == ".json";
}

}  // namespace

std::string release_in(std::string_view image) {
  const std::size_t colon = image.rfind(':');
  if (colon == std::string_view::npos || image.find('/', colon) != std::string_view::npos) return {};
  const std::vector<std::string> parts = split_at_dots(image.substr(colon + 1));
  const auto major = to_number<std::int32_t>(parts.front());
  const auto minor = parts.size() > 1 ? to_number<std::int32_t>(parts[1]) : std::nullopt;
  if (!major || !minor) return {};
  const bool confluent = image.find("confluentinc/") != std::string_view::npos;
  constexpr std::int32_t kAhead = 4;  // Confluent Platform 7.6 has Kafka 3.6, and 8.0 has 4.0 (from 7.0 on)
  if (confluent && *major < 3 + kAhead) return {};
  return fmt::format("{}.{}", confluent ? *major - kAhead : *major, *minor);
}

bool is_deployment(const std::filesystem::path& path) { return path.extension() == ".properties" || is_yaml(path); }

Deployment read_deployment(const std::vector<std::filesystem::path>& paths) {
  Deployment deployment;
  std::vector<std::pair<std::filesystem::path, Yaml>> compose_files;
  std::vector<Yaml> resources;
  for (const std::filesystem::path& path : paths) {
    if (!is_yaml(path)) {
      deployment.nodes.push_back({path.string(), read_properties(path), /*is_whole=*/true});
      continue;
    }
    for (Yaml& document : read_yaml(path)) {
      if (document.find({"services"}) != nullptr) {
        compose_files.emplace_back(path, std::move(document));
      } else if (document.find({"kind"}) != nullptr) {
        resources.push_back(std::move(document));
      } else if (document.kind != Yaml::Kind::kNothing) {
        throw FileError(document.place +
                        ": expected a Docker Compose file (with \"services\") or a Strimzi resource (with \"kind\")");
      }
    }
  }
  if (!compose_files.empty()) read_compose(compose_files, deployment);
  if (!resources.empty()) read_strimzi(resources, deployment);
  return deployment;
}

}  // namespace kraftsim::tools
