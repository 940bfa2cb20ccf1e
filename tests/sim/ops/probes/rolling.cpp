// Prints as JSON the parts of a deployment that only `assess` uses: rolling updates, the place of settings, and the
// notes that withhold a pass.
#include <array>
#include <iostream>

#include <nlohmann/json.hpp>

#include "sim/ops/config/role_settings.hpp"
#include "sim/ops/import/detail/node_supervision.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/quorum/cluster_files.hpp"

namespace {

using namespace kraftsim::tools;
using Json = nlohmann::json;

Json runtime_json(const NodeRuntime& runtime, const Properties& settings, ProcessRole role) {
  constexpr std::array kRollers{"unknown", "statefulset", "strimzi", "confluent"};
  constexpr std::array kChecks{"unknown", "process", "port", "broker", "controller", "zookeeper", "ruok"};
  Json result = {{"by", kRollers.at(static_cast<std::size_t>(runtime.roll.by))},
                 {"min_ready", runtime.roll.min_ready_s},
                 {"readiness", nullptr}};
  if (const auto& probe = runtime.readiness) {
    result["readiness"] = Json::array({kChecks.at(static_cast<std::size_t>(resolved_check(*probe, settings, role))),
                                       probe->initial_delay_s, probe->period_s});
  }
  return result;
}

ProcessRole role_of(const Properties& settings) {
  if (!settings.has("process.roles", "controller")) return ProcessRole::kBroker;
  return settings.has("process.roles", "broker") ? ProcessRole::kCombined : ProcessRole::kController;
}

Json deployment_json(const Deployment& deployment) {
  Json result = {{"place", deployment.settings_place},
                 {"prefix", deployment.variable_prefix},
                 {"fixed", deployment.fixed_settings},
                 {"gaps", Json::array()}};
  const auto add_gaps = [&](const std::vector<Note>& notes) {
    for (const Note& note : notes) {
      if (note.withholds_pass) result["gaps"].push_back(note.text);
    }
  };
  add_gaps(deployment.notes);
  RoleSettings brokers(kraftsim::cluster::KeyRole::kBroker);
  for (const Deployment::Node& node : deployment.nodes) {
    result["nodes"].push_back(runtime_json(node.runtime, node.settings, role_of(node.settings)));
    add_gaps(node.runtime.notes);
    brokers.set_for_all(node.settings);
  }
  add_gaps(brokers.replaced());
  for (const Deployment::ZookeeperServer& server : deployment.zookeeper) {
    result["zookeeper"].push_back(runtime_json(server.runtime, server.settings, ProcessRole::kZookeeper));
  }
  return result;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    std::cout << deployment_json(read_cluster_files({argv + 1, argv + argc}).deployment).dump() << '\n';
    return 0;
  } catch (const FileError& error) {
    std::cerr << error.what() << '\n';
    return 3;
  }
}
