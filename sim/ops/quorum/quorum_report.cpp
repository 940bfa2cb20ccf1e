// Formats a quorum as kafka-metadata-quorum does, and the whole diagnosis as JSON.
#include "sim/ops/quorum/quorum_report.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/quorum/checks.hpp"
#include "sim/ops/quorum/detail/rejoin_advice.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {
namespace quorum_report {
namespace {

enum class Role : std::uint8_t { kLeader, kFollower, kObserver, kUnknown };
constexpr const char* kRoleTitles[] = {"Leader", "Follower", "Observer", "Unknown"};
constexpr const char* kRoleNames[] = {"leader", "follower", "observer", "unknown"};
constexpr const char* kModeNames[] = {"unknown", "kraft", "zookeeper", "migration"};  // by MetadataMode

bool has_known_end(const QuorumNode& node) { return node.has_log_dir && (node.metadata || node.unreadable.empty()); }

/// Whether the node has a directory that takes part in the quorum, or may.
bool is_replica(const QuorumNode& node) {
  return node.has_log_dir && node.is_member() && !checks::ignores_controllers(node);
}

bool has_replica_directory(const Quorum& quorum, kraft::NodeId id) {
  return std::ranges::any_of(quorum.nodes, [&](const QuorumNode& node) { return node.id == id && is_replica(node); });
}

Role role_of(const Quorum& quorum, std::int64_t leader, const QuorumNode& node) {
  const bool votes = quorum.votes(node);
  if (leader >= 0 && node.id.value() == leader && (votes || quorum.voter(node.id) == nullptr)) return Role::kLeader;
  if (votes) return Role::kFollower;
  return quorum.voters.empty() ? Role::kUnknown : Role::kObserver;
}

std::vector<QuorumVoter> observers(const Quorum& quorum) {
  std::vector<QuorumVoter> found;
  for (const QuorumNode& node : quorum.nodes) {
    if (is_replica(node) && !quorum.votes(node)) found.push_back({node.id, node.meta.value("directory.id")});
  }
  for (const QuorumVoter& observer : quorum.described.observers) {
    if (!has_replica_directory(quorum, observer.id)) found.push_back(observer);
  }
  return found;
}

struct Election {
  std::int64_t leader = -1;
  std::int64_t epoch = -1;
};

/// The latest that a quorum-state file or the tool's output shows. A freshly formatted node starts in epoch 0.
Election latest_election(const Quorum& quorum) {
  const DescribedQuorum& described = quorum.described;
  const QuorumStateFile stored = quorum.latest();
  const bool has_state =
      std::ranges::any_of(quorum.members(), [](const QuorumNode& node) { return node.quorum_state.has_value(); });
  const bool stored_is_latest = stored.leader_epoch == described.leader_epoch
                                    ? stored.leader_id >= 0
                                    : stored.leader_epoch > described.leader_epoch;
  if (has_state && stored_is_latest) return {stored.leader_id, stored.leader_epoch};
  if (described.leader_id >= 0 || described.leader_epoch >= 0) return {described.leader_id, described.leader_epoch};
  const auto is_formatted = [](const QuorumNode& node) { return is_replica(node) && !node.meta.empty(); };
  const auto has_run = [](const QuorumNode& node) { return node.end_offset() > 0 || !node.unreadable.empty(); };
  const bool is_fresh = std::ranges::any_of(quorum.nodes, is_formatted) && std::ranges::none_of(quorum.nodes, has_run);
  return {.epoch = is_fresh ? 0 : -1};
}

std::int64_t high_watermark(const Quorum& quorum) {
  const std::int64_t stored = quorum.held_by_majority();
  return stored >= 0 ? stored : quorum.described.high_watermark;
}

std::string stored_cluster_id(const Quorum& quorum) {
  if (quorum.mode() == MetadataMode::kZookeeper && quorum.zookeeper_data) return quorum.zookeeper_data->cluster_id;
  for (const QuorumNode& node : quorum.members()) {
    if (!node.meta.value("cluster.id").empty()) return checks::cluster_of(node);
  }
  return quorum.described.cluster_id;
}

/// -1 unless the log of every voter is known.
std::int64_t stored_follower_lag(const Quorum& quorum) {
  std::int64_t most = 0;
  std::int64_t least = std::numeric_limits<std::int64_t>::max();
  for (const QuorumVoter& voter : quorum.voters) {
    const QuorumNode* const node = quorum.node(voter.id);
    if (node == nullptr || !has_known_end(*node) || !quorum.votes(*node)) return -1;
    most = std::max(most, node->end_offset());
    least = std::min(least, node->end_offset());
  }
  return quorum.voters.empty() ? -1 : most - least;
}

std::int64_t max_follower_lag(const Quorum& quorum) {
  if (const std::int64_t stored = stored_follower_lag(quorum); stored >= 0) return stored;
  std::int64_t most = quorum.described.max_follower_lag;
  for (const auto& [id, replica] : quorum.described.replicas) {
    if (replica.is_voter) most = std::max(most, replica.lag);
  }
  return most;
}

std::int64_t max_follower_lag_ms(const Quorum& quorum) {
  const std::int64_t stored = stored_follower_lag(quorum);
  if (stored < 0) return quorum.described.max_follower_lag_ms;
  return stored == 0 ? 0 : -1;
}

std::int64_t longest_log(const Quorum& quorum) {
  std::int64_t most = 0;
  for (const QuorumNode& node : quorum.members()) most = std::max(most, node.end_offset());
  return most;
}

std::string members_text(const std::vector<QuorumVoter>& members) {
  std::vector<std::string> texts;
  for (const QuorumVoter& member : members) {
    std::string text = fmt::format(R"({{"id": {}, "directoryId": {})", member.id.value(),
                                   member.directory_id.empty() ? "null" : '"' + member.directory_id + '"');
    if (!member.endpoints.empty()) {
      text += fmt::format(R"(, "endpoints": ["{}"])", fmt::join(member.endpoints, R"(", ")"));
    }
    texts.push_back(text + "}");
  }
  return fmt::format("[{}]", fmt::join(texts, ", "));
}

template <class Value> std::string status_line(const char* name, const Value& value) {
  return fmt::format("{:<24}{}\n", name, value);
}

}  // namespace
}  // namespace quorum_report

std::string status(const Quorum& quorum) {
  using quorum_report::members_text;
  using quorum_report::status_line;
  const quorum_report::Election latest = quorum_report::latest_election(quorum);
  const std::int64_t lag = quorum_report::max_follower_lag(quorum);
  const bool knows_voters = !quorum.voters.empty();
  return status_line("ClusterId:", quorum_report::stored_cluster_id(quorum)) + status_line("LeaderId:", latest.leader) +
         status_line("LeaderEpoch:", latest.epoch) +
         status_line("HighWatermark:", quorum_report::high_watermark(quorum)) + status_line("MaxFollowerLag:", lag) +
         status_line("MaxFollowerLagTimeMs:", quorum_report::max_follower_lag_ms(quorum)) +
         status_line("CurrentVoters:", knows_voters ? members_text(quorum.voters) : "unknown") +
         status_line("CurrentObservers:", knows_voters ? members_text(quorum_report::observers(quorum)) : "unknown");
}

std::string replication(const Quorum& quorum) {
  using quorum_report::Role;
  using Row = std::array<std::string, 7>;
  std::vector<Row> rows{
      {"NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"}};
  const std::int64_t leader = quorum_report::latest_election(quorum).leader;
  const std::int64_t longest = quorum_report::longest_log(quorum);
  for (const Role role : {Role::kLeader, Role::kFollower, Role::kObserver, Role::kUnknown}) {
    for (const QuorumNode& node : quorum.nodes) {
      if (!quorum_report::is_replica(node) || quorum_report::role_of(quorum, leader, node) != role) continue;
      const bool has_end = quorum_report::has_known_end(node);
      rows.push_back({line(node.id), node.meta.value("directory.id"), std::to_string(has_end ? node.end_offset() : -1),
                      std::to_string(has_end ? longest - node.end_offset() : -1), "-1", "-1",
                      quorum_report::kRoleTitles[static_cast<int>(role)]});
    }
    for (const auto& [id, replica] : quorum.described.replicas) {
      const Role as_voter = id.value() == leader ? Role::kLeader : Role::kFollower;
      if ((replica.is_voter ? as_voter : Role::kObserver) != role) continue;
      if (quorum_report::has_replica_directory(quorum, id)) continue;
      rows.push_back({line(id), replica.directory_id, std::to_string(replica.end_offset), std::to_string(replica.lag),
                      std::to_string(replica.last_fetch_ms), std::to_string(replica.last_caught_up_ms),
                      quorum_report::kRoleTitles[static_cast<int>(role)]});
    }
  }
  std::array<std::size_t, 7> widths{};
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) text += fmt::format("{:<{}}\t", row[i], widths[i]);
    text += '\n';
  }
  return text;
}

std::string election_note(const Quorum& quorum) {
  const quorum_report::Election latest = quorum_report::latest_election(quorum);
  if (quorum.mode() == MetadataMode::kZookeeper || latest.epoch < 1) return {};
  const std::string elections =
      latest.epoch == 1 ? "there has been one election since the cluster was created"
                        : fmt::format(
                              "there have been {} rounds of election since the cluster was created, not all of "
                              "which need have chosen a leader",
                              latest.epoch);
  return fmt::format(
      "The leader epoch is {}, so {}. The active controller changes only when this number rises. The \"controller\" "
      "that clients, kcat and UIs show in KRaft mode is a randomly chosen broker, and may differ in every response.",
      latest.epoch, elections);
}

std::string zookeeper_status(const Quorum& quorum) {
  using quorum_report::status_line;
  std::set<std::int32_t> ids;
  std::size_t without_id = 0;
  for (const QuorumNode& node : quorum.nodes) {
    if (node.id.value() >= 0) ids.insert(node.id.value());
    if (node.id.value() < 0 && !node.settings.empty()) ++without_id;
  }
  if (quorum.zookeeper_data) {
    for (const auto& [id, broker] : quorum.zookeeper_data->brokers) ids.insert(id.value());
  }
  std::string brokers = fmt::format("{}", fmt::join(ids, ", "));
  const char* const id = std::ranges::any_of(quorum.nodes, checks::has_invalid_id) ? "valid" : "fixed";
  if (without_id > 0)
    brokers += fmt::format("{}{} without a {} broker.id", ids.empty() ? "" : ", and ", without_id, id);
  const std::string cluster_id = quorum_report::stored_cluster_id(quorum);
  return "This cluster runs in ZooKeeper mode and has no controller quorum.\n\n" +
         status_line("ClusterId:", cluster_id.empty() ? "unknown" : cluster_id) +
         status_line("Brokers:", brokers.empty() ? "unknown" : brokers) +
         status_line("ZooKeeperServers:", quorum.ensemble.empty() ? "unknown" : std::to_string(quorum.ensemble.size()));
}

namespace quorum_report {
namespace {

using report::field;
using report::Fields;
using report::only_if;

/// A negative number is unknown.
std::optional<std::int64_t> known(std::int64_t number) { return only_if(number >= 0, number); }

report::Field status() {
  const auto members = [](const char* name, const char* description, auto list) {
    return report::rows(name, description, list,
                        {field("id", "its node id", [](const QuorumVoter& its) { return its.id.value(); }),
                         field("directory_id", "its directory id", &QuorumVoter::directory_id),
                         field("endpoints", "its endpoints", &QuorumVoter::endpoints)});
  };
  return report::record(
      "status", "as kafka-metadata-quorum describes it; null in ZooKeeper mode",
      [](const Quorum& its) { return its.mode() == MetadataMode::kZookeeper ? nullptr : &its; },
      {field("leader_id", "the last leader", [](const Quorum& its) { return known(latest_election(its).leader); }),
       field("leader_epoch", "its epoch", [](const Quorum& its) { return known(latest_election(its).epoch); }),
       field("high_watermark", "the end of the committed log",
             [](const Quorum& its) { return known(high_watermark(its)); }),
       field("max_follower_lag", "the largest lag of a voter",
             [](const Quorum& its) { return known(max_follower_lag(its)); }),
       members("voters", "the voters; empty if they are unknown", &Quorum::voters),
       members("observers", "the other replicas",
               [](const Quorum& its) { return its.voters.empty() ? std::vector<QuorumVoter>() : observers(its); })});
}

bool replicates(const Quorum& quorum, const QuorumNode& node) {
  return quorum.mode() != MetadataMode::kZookeeper && is_replica(node);
}

Fields node_fields() {
  const auto of_end = [](auto value) {
    return [value](const Quorum& quorum, const QuorumNode& node) {
      return known(replicates(quorum, node) && has_known_end(node) ? value(quorum, node.end_offset()) : -1);
    };
  };
  return {
      field("id", "its node id", [](const QuorumNode& node) { return known(node.id.value()); }),
      field("roles", "its process.roles",
            [](const QuorumNode& node) {
              const std::vector<std::string> roles = node.is_zookeeper_broker()
                                                         ? std::vector<std::string>{"broker"}
                                                         : checks::known_list(node, "process.roles");
              return only_if(!roles.empty(), roles);
            }),
      field("zookeeper_mode", "whether it is a broker in ZooKeeper mode", &QuorumNode::is_zookeeper_broker),
      field("configuration", "the file of its settings", &QuorumNode::settings_from),
      field("log_directory", "its log directory",
            [](const QuorumNode& node) { return node.has_log_dir ? node.path : ""; }),
      field("cluster_id", "its cluster id", [](const QuorumNode& node) { return checks::cluster_of(node); }),
      field("directory_id", "its directory id", [](const QuorumNode& node) { return node.meta.value("directory.id"); }),
      field("status", "its role in the quorum",
            [](const Quorum& quorum, const QuorumNode& node) {
              if (!replicates(quorum, node)) return "";
              return kRoleNames[static_cast<int>(role_of(quorum, latest_election(quorum).leader, node))];
            }),
      field("log_end_offset", "the end of its log", of_end([](const Quorum&, std::int64_t end) { return end; })),
      field("lag", "records that it lacks of the longest log",
            of_end([](const Quorum& quorum, std::int64_t end) { return longest_log(quorum) - end; }))};
}

Fields problem_fields() {
  using cluster::Advice;
  return {field("code", "a stable name", [](const Problem& its) { return code_name(its.code); }),
          field("severity", "its severity", [](const Problem& its) { return severity_name(its.severity); }),
          field("message", "the problem", [](const Problem& its) { return its.what; }),
          report::record(
              "advice", "what to do", [](const Problem& its) { return its.advice.empty() ? nullptr : &its.advice; },
              {field("remedy", "a stable name of the remedy",
                     [](const Advice& its) { return its.is_remedy() ? std::string(its.name()) : ""; }),
               field("only_if", "its precondition",
                     [](const Advice& its) { return its.is_remedy() ? std::string(its.precondition()) : ""; }),
               field("fix", "its action",
                     [](const Advice& its) { return its.is_remedy() ? std::string(its.action()) : ""; }),
               field("see", "without a remedy, where to look",
                     [](const Advice& its) { return its.is_remedy() ? "" : std::string(its.action()); })}),
          field("nodes", "the ids of the nodes that have it", [](const Problem& its) { return its.nodes; }),
          field("origins", "the files and lines that show it", [](const Problem& its) {
            std::vector<std::string> texts;
            texts.reserve(its.origins.size());
            for (const Origin& origin : its.origins) texts.push_back(origin.text());
            return texts;
          })};
}

}  // namespace
}  // namespace quorum_report

report::Layout quorum_layout() {
  using namespace quorum_report;
  using Problems = std::vector<Problem>;
  using report::rows;
  return {
      .name = "quorum describe",
      .description = "The state and the problems of a cluster, from the files of its nodes.",
      .fields = {field("coordination", "the metadata mode, or unknown",
                       [](const Quorum& its) { return kModeNames[static_cast<int>(its.mode())]; }),
                 field("cluster_id", "the stored cluster id", [](const Quorum& its) { return stored_cluster_id(its); }),
                 status(), rows("nodes", "each node", &Quorum::nodes, node_fields()),
                 rows("problems", "each problem", &report::itself<Problems>, problem_fields()),
                 rows("checks_made", "the checks that were made", &Coverage::made,
                      {field("code", "its name", [](const Coverage::Made& its) { return code_name(its.code); }),
                       field("nodes", "the nodes that it covered", &Coverage::Made::nodes)}),
                 rows("checks_not_made", "those that lacked their input", &Coverage::not_made,
                      {field("code", "its name", [](const Coverage::NotMade& its) { return code_name(its.code); }),
                       field("needs", "that input", &Coverage::NotMade::needs),
                       field("nodes", "the nodes that lack it", &Coverage::NotMade::nodes)}),
                 field("unknowns", "values that the files do not determine", &Coverage::unknowns),
                 field("election_note", "who can win an election",
                       [](const Quorum& its) { return election_note(its); })},
      .main_table = "problems"};
}

}  // namespace kraftsim::tools
