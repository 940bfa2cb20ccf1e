// The generations of Bitnami's Kafka chart, and the cluster that each makes of a set of values.
// Source: bitnami/kafka in bitnami/charts, at each major version.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

enum class ChartGeneration : std::uint8_t {
  kUpTo21,  // one StatefulSet; ZooKeeper by default
  k22To23,  // one StatefulSet; KRaft by default
  k24To31,  // a StatefulSet of controllers and one of brokers; KRaft by default
  kFrom32,  // the same without ZooKeeper; configuration as YAML
};

struct ChartLayout {
  bool uses_zookeeper = false;
  bool deploys_zookeeper = false;
  std::int32_t controllers = 0;
  std::int32_t brokers = 0;  // without the controller role
  bool are_controllers_brokers = false;
  bool operator==(const ChartLayout&) const = default;
};

struct BitnamiChart {
  const Yaml* values = nullptr;
  ChartGeneration generation = ChartGeneration::kUpTo21;
  ChartLayout layout{};
  std::optional<int> major{};  // of the chart's version, if the input states it

  [[nodiscard]] bool has_role_sections() const { return generation >= ChartGeneration::k24To31; }
};

[[nodiscard]] inline Origin bitnami_default() { return Origin::default_of("the Bitnami chart"); }

/// Throws FileError if no generation accepts the values, or if the possible ones give different clusters.
/// Values with the keys of several generations have a Deployment::Reading for each.
[[nodiscard]] BitnamiChart identify_bitnami_chart(const Yaml& values, std::optional<int> chart_major,
                                                  const std::optional<Release>& release, Deployment& deployment);

/// Whether the values have a key that only this chart has, such as `kraft` or `offsetsTopicReplicationFactor`.
[[nodiscard]] bool has_bitnami_kafka_key(const Yaml& values);
/// Whether the image and most top-level keys are those of some generation of this chart.
[[nodiscard]] bool fits_bitnami_chart(const Yaml& values);

/// Accounts for the commands and volumes that the values add. Call it after the nodes and topics are added.
void review_bitnami_extensions(const BitnamiChart& chart, Deployment& deployment);

/// Helm accepts the keys of other generations without a warning.
[[nodiscard]] std::vector<std::string> unread_keys(const BitnamiChart& chart);

struct NamedSetting {
  std::string_view value_name;
  std::string_view key;
  std::string_view chart_default{};  // empty if it is Kafka's default or does not affect a simulation
};
/// The values that set one Kafka setting each, up to chart 23.
[[nodiscard]] std::span<const NamedSetting> bitnami_named_settings();

/// The settings that the values give to the nodes of one section: `controller`, `broker`, or up to chart 23
/// the values themselves.
struct ChartSettings {
  std::optional<Properties> replacement{};  // `config`, which replaces the generated file
  Properties overrides{};
};
[[nodiscard]] ChartSettings bitnami_settings(const BitnamiChart& chart, const Yaml& role, Deployment& deployment);

}  // namespace kraftsim::tools::operators
