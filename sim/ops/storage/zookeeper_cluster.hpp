// ZookeeperCluster: what Kafka keeps in ZooKeeper, as the metadata that a migration to KRaft would make of it.
//
// Source: Kafka 3.9.1, ZkData (paths and their JSON), ZkMigrationClient.readAllMetadata (what becomes which record).
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/ops/storage/cluster_state.hpp"

namespace kraftsim::tools {

struct ZookeeperCluster {
  /// Brokers are those that were registered. Of credentials there is only who has one, and which.
  ClusterState state{};
  std::string cluster_id{};
  std::string chroot{};     // "/kafka": where in the ensemble this cluster lies
  std::size_t servers = 0;  // of the ensemble, without observers; 0: nothing says it
  std::size_t znodes = 0;   // of this cluster
  std::int64_t last_zxid = 0;
  std::string incomplete{};          // see ZookeeperData
  bool knows_migration = false;      // /migration is there
  bool migration_is_empty = false;   // and says nothing, as zookeeper-security-migration.sh leaves it
  std::int64_t migrated_up_to = -1;  // the offset in it; -1: nothing was copied
  bool kraft_controls = false;       // /controller belongs to a KRaft controller
};

/// Reads data directories (zookeeper_data.hpp). `connect`: a broker's zookeeper.connect, whose end says which cluster
/// is meant if the ensemble has several; it may be empty. Throws FileError.
[[nodiscard]] ZookeeperCluster read_zookeeper_cluster(const std::vector<std::filesystem::path>& paths,
                                                      const std::string& connect = {});

}  // namespace kraftsim::tools
