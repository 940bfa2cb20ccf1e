// Model: the clusters of a forecast, and the sources of their failures.
// All configurations share the sources, so that they can run the same episodes.
#pragma once

#include <set>

#include "sim/analysis/forecast/rates.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario_input.hpp"

namespace kraftsim::forecast {

/// The nodes that one occurrence affects.
using Unit = std::vector<cluster::Target>;

/// The failures of one rate on the units of one role. `rate.each` is never kNodes.
struct Source {
  FailureRate rate;
  std::string name;
  std::size_t units = 0;  // of the configuration that has most; at least 1

  [[nodiscard]] double per_second() const {
    const std::size_t with_rate = rate.each == FailureRate::Each::kSite ? 1 : units;
    return rate.per_year * static_cast<double>(with_rate) / in_seconds(scenario::kYear);
  }
  [[nodiscard]] bool is_of_whole_site() const { return rate.each == FailureRate::Each::kSite && rate.racks == 0; }
  [[nodiscard]] bool is_roll() const { return traits(rate.action).is_roll(); }
};

/// A cluster in one metadata mode, prepared as for `assess`.
struct Configuration {
  ConfigurationSummary summary;
  scenario::Scenario scenario;    // without faults and pauses
  scenario::Scenario background;  // the same with its frequent pauses, and without skipped time
  std::set<kraft::NodeId> ephemeral;
  scenario::ReadOptions read;              // with which Model::text gives the cluster as the user stated it
  std::vector<std::size_t> clients{};      // of `summary.clients`, as positions in Workload::data_clients
  std::vector<std::vector<Unit>> units{};  // by source

  [[nodiscard]] const cluster::ClusterSpec& spec() const { return scenario.clusters.front(); }
};

/// It has at least one configuration and one source.
struct Model {
  Settings settings;
  std::string text;  // of the scenario
  std::vector<Configuration> configurations{};
  std::vector<Source> sources{};
  Document rates = Document::array();
  std::vector<std::string> assumptions{};
  scenario::ScenarioInput input{};
};

/// Throws ScenarioError, OptionError or NoForecast.
[[nodiscard]] Model read_model(const scenario::ScenarioInput& input, scenario::ReadOptions read,
                               const Settings& settings);

}  // namespace kraftsim::forecast
