// Infers which generation of Bitnami's Kafka chart a set of values is for, and the nodes that it deploys.
#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools::operators {
namespace {

using Generations = std::vector<ChartGeneration>;

std::string_view chart_versions(ChartGeneration generation) {
  constexpr std::array<std::string_view, 4> kNames{"21 or earlier", "22 or 23", "24 to 31", "32 or later"};
  return kNames.at(static_cast<std::size_t>(generation));
}

ChartGeneration generation_of(int chart_major) {
  constexpr std::array kFirstMajors{22, 24, 32};
  return static_cast<ChartGeneration>(std::ranges::upper_bound(kFirstMajors, chart_major) - kFirstMajors.begin());
}

bool has_any(const Yaml& values, FieldPath keys) {
  return std::ranges::any_of(keys, [&](std::string_view key) { return values.entries.contains(key); });
}

bool has_in_any_section(const Yaml& values, FieldPath keys) {
  return has_any(values, keys) || has_any(section(values, {"controller"}), keys) ||
         has_any(section(values, {"broker"}), keys);
}

/// The likeliest is first. Files often keep keys that their chart no longer reads, so newer keys take precedence.
Generations possible_generations(const Yaml& values, const std::optional<Release>& release) {
  using enum ChartGeneration;
  const auto is_before = [&](int major, int minor) {
    return release && std::pair{release->major, release->minor} < std::pair{major, minor};
  };
  const bool is_kafka_4 = release && !is_before(4, 0);
  if (has_in_any_section(values, {"overrideConfiguration"}) ||
      has_any(values, {"defaultInitContainers", "existingKraftSecret", "kraftVersion", "log4j2"})) {
    return {kFrom32};
  }
  Generations with_role_sections{is_kafka_4 ? kFrom32 : k24To31};
  const bool has_role_sections =
      is_set(values, {"controller"}) || is_set(values, {"broker"}) || !section(values, {"listeners"}).entries.empty();
  if (has_role_sections) return with_role_sections;

  // The ZooKeeper subchart is configured without being enabled only where it is the default.
  const bool relies_on_zookeeper =
      field(values, {"zookeeper", "enabled"}) == nullptr && is_set(values, {"zookeeper"}) && !is_set(values, {"kraft"});
  const bool is_before_22 = relies_on_zookeeper || (is_before(3, 4) && !is_set(values, {"kraft"}));
  Generations generations = is_before_22 ? Generations{kUpTo21} : Generations{kUpTo21, k22To23};
  if (is_set(values, {"kraft"})) std::ranges::reverse(generations);  // the key was added in chart 21.3
  const bool has_newer_keys = has_any(values, {"extraConfig", "extraConfigYaml", "sasl"});
  const bool has_older_keys = has_any(values, {"replicaCount"}) || is_before_22 ||
                              std::ranges::any_of(bitnami_named_settings(), [&](const auto& named) {
                                return has_any(values, {named.value_name});
                              });
  if (has_newer_keys && !has_older_keys) return with_role_sections;
  if (has_newer_keys || !has_older_keys || (release && !is_before(3, 6))) generations.push_back(with_role_sections[0]);
  return generations;
}

struct LayoutOrError {
  ChartLayout layout{};
  std::string_view error{};  // why the chart's validation rejects the values
};

LayoutOrError layout_in(ChartGeneration generation, const Yaml& values) {
  using enum ChartGeneration;
  ChartLayout layout;
  const bool uses_kraft =
      generation == kFrom32 || boolean_at(values, {"kraft", "enabled"}).value_or(generation != kUpTo21);
  if (generation != kFrom32) {
    layout.deploys_zookeeper = boolean_at(values, {"zookeeper", "enabled"}).value_or(generation == kUpTo21);
    layout.uses_zookeeper = layout.deploys_zookeeper || is_set(values, {"externalZookeeper", "servers"});
  }
  bool is_migrating = false;
  if (generation < k24To31) {
    const std::int32_t replicas = node_count_at(values, {"replicaCount"}).value_or(1);
    const std::string roles = text_or(values, {"kraft", "processRoles"}, "broker,controller");
    (uses_kraft && contains(roles, "controller") ? layout.controllers : layout.brokers) = replicas;
    layout.are_controllers_brokers = uses_kraft && contains(roles, "broker");
  } else {
    if (uses_kraft) layout.controllers = node_count_at(values, {"controller", "replicaCount"}).value_or(3);
    layout.brokers = node_count_at(values, {"broker", "replicaCount"}).value_or(0);
    layout.are_controllers_brokers =
        uses_kraft && !boolean_at(values, {"controller", "controllerOnly"}).value_or(false);
    is_migrating = boolean_at(values, {"controller", "zookeeperMigrationMode"}).value_or(false) ||
                   boolean_at(values, {"broker", "zookeeperMigrationMode"}).value_or(false);
  }
  if (!uses_kraft && !layout.uses_zookeeper) return {.error = "neither KRaft nor ZooKeeper is enabled"};
  if (uses_kraft && layout.uses_zookeeper && !is_migrating) {
    return {.error = "KRaft and ZooKeeper are both enabled without zookeeperMigrationMode"};
  }
  if (uses_kraft && layout.controllers == 0) return {.error = "no replica has the controller role"};
  if (layout.brokers == 0 && !layout.are_controllers_brokers) return {.error = "no replica has the broker role"};
  return {.layout = layout};
}

std::string layout_text(const BitnamiChart& chart) {
  const ChartLayout& layout = chart.layout;
  const std::int32_t brokers = layout.brokers + (layout.are_controllers_brokers ? layout.controllers : 0);
  return fmt::format("chart {} deploys {} broker{} with {}", chart_versions(chart.generation), brokers,
                     brokers == 1 ? "" : "s", layout.uses_zookeeper ? "ZooKeeper" : "KRaft");
}

/// `likeliest`, and each generation that accepts the values and reads at least as many of their keys.
std::vector<BitnamiChart> plausible_charts(const BitnamiChart& likeliest, const std::optional<Release>& release) {
  using enum ChartGeneration;
  const Yaml& values = *likeliest.values;
  const std::size_t unread = unread_keys(likeliest).size();
  std::vector<BitnamiChart> charts{likeliest};
  for (const ChartGeneration generation : {kUpTo21, k22To23, k24To31, kFrom32}) {
    const bool fits_release = !release || (release->major >= 4) == (generation == kFrom32);
    const bool fits_listeners = generation >= k24To31 || section(values, {"listeners"}).entries.empty();
    if (generation == likeliest.generation || !fits_release || !fits_listeners) continue;
    try {
      const LayoutOrError result = layout_in(generation, values);
      const BitnamiChart chart{&values, generation, result.layout};
      const std::vector<std::string> its_unread = unread_keys(chart);
      if (result.error.empty() && its_unread.size() <= unread && its_unread != unread_keys(likeliest)) {
        charts.push_back(chart);
      }
    } catch (const FileError&) {  // NOLINT(bugprone-empty-catch): a key that only this generation reads is invalid
    }
  }
  return charts;
}

BitnamiChart choose_reading(const std::vector<BitnamiChart>& charts, Deployment::Reading& reading) {
  const BitnamiChart& chart = charts.at(reading.number);
  const std::vector<std::string> unread = unread_keys(chart);
  reading.count = charts.size();
  if (charts.size() == 1 && unread.empty()) return chart;
  reading.title = fmt::format("Bitnami's chart {}", chart_versions(chart.generation));
  if (!unread.empty()) reading.title += fmt::format(" (which does not read {})", name_list(unread));
  return chart;
}

}  // namespace

BitnamiChart identify_bitnami_chart(const Yaml& values, std::optional<int> chart_major,
                                    const std::optional<Release>& release, Deployment& deployment) {
  std::optional<BitnamiChart> chosen;
  std::string error;
  const Generations generations =
      chart_major ? Generations{generation_of(*chart_major)} : possible_generations(values, release);
  for (const ChartGeneration generation : generations) {
    const LayoutOrError result = layout_in(generation, values);
    if (!result.error.empty()) {
      error += fmt::format("with chart {}, {}; ", chart_versions(generation), result.error);
      continue;
    }
    const BitnamiChart chart{&values, generation, result.layout, chart_major};
    if (chosen && chosen->layout != chart.layout) {
      reject(values.origin, fmt::format("the cluster depends on the version of Bitnami's Kafka chart, which these "
                                        "values do not show: {}, and {}; {}",
                                        layout_text(*chosen), layout_text(chart), kSupplyRenderedChart));
    }
    if (!chosen) chosen = chart;
  }
  if (!chosen) {
    reject(values.origin, fmt::format("these values of Bitnami's Kafka chart do not define a complete cluster: {}{}",
                                      error, kSupplyRenderedChart));
  }
  if (!chart_major) {
    chosen = choose_reading(plausible_charts(*chosen, release), deployment.reading);
    deployment.assume(fmt::format("the values are for Bitnami's Kafka chart, version {}, judging by their keys",
                                  chart_versions(chosen->generation)),
                      {}, values.origin);
  }
  return *chosen;
}

}  // namespace kraftsim::tools::operators
