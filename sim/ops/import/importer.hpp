// Importer: the state of one import, from a real cluster's files to a scenario and notes on what was ignored.
// Internal to this folder; the members are defined in one file per stage.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/role_settings.hpp"
#include "sim/ops/import/import.hpp"
#include "sim/ops/quorum/quorum_output.hpp"
#include "sim/ops/storage/zookeeper_cluster.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {

class Importer {
 public:
  Importer(const std::vector<std::filesystem::path>& paths, ImportOptions options);
  /// From the nodes' configurations alone.
  explicit Importer(const Quorum& quorum);

  [[nodiscard]] const std::vector<Problem>& timeout_conflicts() const { return timeout_conflicts_; }
  Imported run();

 private:
  using Document = scenario::Document;
  using NodeId = kraft::NodeId;
  using ResourceType = kraft::metadata::ResourceType;

  static kraft::metadata::ConfigResource all_brokers() { return {ResourceType::kBroker, ""}; }

  // import.cpp
  void note(std::string text);
  [[nodiscard]] Problem timeout_conflict(const std::string& key, const std::string& message,
                                         const cluster::ClusterSpec& spec) const;

  // cluster_reader.cpp
  void read(const std::vector<std::filesystem::path>& paths);
  void read_zookeeper(const std::vector<std::filesystem::path>& folders, std::vector<QuorumNode>& nodes);
  void infer_stopped_brokers(ClusterState& state);
  void tell_apart();
  void find_controllers();
  void count_addresses();
  void find_brokers();
  [[nodiscard]] std::size_t broker_count() const { return brokers_.size() + assumed_brokers_; }
  bool is_combined();
  void take_settings();
  void take_settings(std::string_view role, RoleSettings& settings);

  // scenario_writer.cpp
  void write_settings(const RoleSettings& settings, std::string_view role, const std::vector<NodeId>& nodes,
                      Document& into);
  void write_voters(std::string_view role, const std::vector<NodeId>& nodes);
  void write_log_dirs(Document& into);
  Document controllers();
  void state_controller_min_isr(Document& document) const;
  Document servers();
  Document brokers();
  void tell_ids(std::string_view role, const std::vector<NodeId>& ids);
  Document topics();
  Document new_topics(const Document& topics);
  std::string release();
  std::string description() const { return about_it() + numbering_; }
  std::string about_it() const;

  // ignored_input.cpp
  void ignore_unless_known(const std::string& key);
  void leave_aside();

  ImportOptions options_;
  Deployment deployment_;
  DescribedQuorum described_;
  Quorum quorum_;
  const ClusterState* state_ = nullptr;  // in quorum_
  bool with_zookeeper_ = false;
  bool is_combined_ = false;
  std::optional<ZookeeperCluster> zookeeper_;
  std::vector<NodeId> controllers_;      // voters first, as a scenario numbers them
  std::size_t voters_ = 0;
  std::map<NodeId, std::string> brokers_;  // with their racks
  std::size_t assumed_brokers_ = 0;        // that nothing is known of
  RoleSettings controller_settings_{cluster::KeyRole::kController};
  RoleSettings broker_settings_{cluster::KeyRole::kBroker};
  std::string numbering_;                     // which node is which, where the ids differ
  Document exceptions_ = Document::object();  // nodes that differ from their role
  std::set<std::string> ignored_;
  std::vector<std::string> notes_;
  std::vector<Problem> problems_;
  std::vector<Problem> timeout_conflicts_;  // among problems_
};

}  // namespace kraftsim::tools
