// import: from what people have of a cluster to a scenario that starts with one like it. What the simulator has no
// counterpart for is left aside, and said.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/ops/quorum/quorum_problems.hpp"

namespace kraftsim::tools {

struct ImportOptions {
  bool anonymous = false;    // no names of topics, racks, hosts and files
  std::string checkpoint{};  // the file beside the scenario that is to hold the topics; empty: it has their shapes
};

struct Imported {
  std::string scenario;            // as a file
  std::string checkpoint;          // the file beside it; empty: none is needed
  std::vector<std::string> notes;  // what is different here, and what was left aside; a sentence each
  std::vector<Problem> problems;   // of the cluster itself
  bool knows_brokers = true;       // how many there are; false: it is assumed
  bool knows_topics = true;        // false: the scenario has none
};

/// `paths`, in any number and order: metadata directories, .checkpoint or .log files (cluster_state.hpp); settings as
/// .properties, docker-compose or Strimzi's files (deployment.hpp); what kafka-metadata-quorum describe printed
/// (quorum_output.hpp). What runs counts more than what was written to set it up. Secrets are not taken over.
///
/// Throws FileError.
[[nodiscard]] Imported import_cluster(const std::vector<std::filesystem::path>& paths,
                                      const ImportOptions& options = {});

/// The conflicts between timeouts that `import_cluster` reports for the configurations of these nodes.
[[nodiscard]] std::vector<Problem> find_timeout_conflicts(const Quorum& quorum);

}  // namespace kraftsim::tools
