// ZookeeperData: the znodes of an ensemble, as one server's data directory holds them: the newest snapshot that is
// complete, and the transactions after it. It must not know what Kafka writes into them.
//
// Source: ZooKeeper 3.8.4, FileSnap, FileTxnLog, DataTree.processTxn. Numbers are big-endian, texts and lists have
// their length in 32 bits before them (jute), and Adler-32 guards both kinds of file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace kraftsim::tools {

struct Znode {
  std::string data;
  std::int64_t owner = 0;  // of an ephemeral node, the session that it ends with
};

struct ZookeeperData {
  std::map<std::string, Znode, std::less<>> znodes;  // by path; the root is ""
  std::int64_t last_zxid = 0;                        // of the last transaction
  std::string source{};                              // the directory that was read
  /// Why the znodes may be out of date; empty if the transaction logs continue the snapshot without a gap.
  std::string incomplete{};
};

/// It is a dataDir or dataLogDir of ZooKeeper's, or the `version-2` in it.
[[nodiscard]] bool is_zookeeper_data(const std::filesystem::path& path);

/// `paths`: the dataDir and dataLogDir of one or more servers, in any order. Returns the most recent state.
/// Throws FileError, which names the file and the byte at which it is wrong. A last transaction that was being written
/// when the server ended counts for nothing.
[[nodiscard]] ZookeeperData read_zookeeper_data(const std::vector<std::filesystem::path>& paths);

}  // namespace kraftsim::tools
