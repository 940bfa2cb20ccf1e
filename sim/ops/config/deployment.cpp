// Properties of a deployment as a whole.
#include "sim/ops/config/deployment.hpp"

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::tools {

MetadataMode metadata_mode(const Deployment& deployment) {
  bool has_kraft_nodes = false;
  bool has_zookeeper_brokers = false;
  bool enables_migration = false;
  for (const Deployment::Node& node : deployment.nodes) {
    const Properties& settings = node.settings;
    if (settings.value("process.roles").empty()) {
      has_zookeeper_brokers = has_zookeeper_brokers || settings.contains("zookeeper.connect");
    } else {
      has_kraft_nodes = true;
      const bool enabled = config_boolean(settings.value(keys::kMigrationEnable.name)).value_or(false);
      enables_migration = enables_migration || enabled;
    }
  }
  if (!has_kraft_nodes) return has_zookeeper_brokers ? MetadataMode::kZookeeper : MetadataMode::kUnknown;
  return has_zookeeper_brokers || enables_migration ? MetadataMode::kMigrating : MetadataMode::kKraft;
}

}  // namespace kraftsim::tools
