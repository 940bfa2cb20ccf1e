// Formats a quorum as kafka-metadata-quorum does, and the whole diagnosis as JSON.
#include "sim/ops/quorum/quorum_report.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/quorum/checks.hpp"
#include "sim/ops/quorum/rejoin_advice.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {
namespace quorum_report {
namespace {

using scenario::Document;

enum class Role : std::uint8_t { kLeader, kFollower, kObserver, kUnknown };
constexpr const char* kRoleTitles[] = {"Leader", "Follower", "Observer", "Unknown"};
constexpr const char* kRoleNames[] = {"leader", "follower", "observer", "unknown"};
constexpr const char* kModeNames[] = {"unknown", "kraft", "zookeeper", "migrating"};  // by MetadataMode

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

Document or_null(std::int64_t number) { return number < 0 ? Document() : Document(number); }
Document or_null(const std::string& text) { return text.empty() ? Document() : Document(text); }

Document members_json(const std::vector<QuorumVoter>& members) {
  Document list = Document::array();
  for (const QuorumVoter& member : members) {
    list.push_back(
        {{"id", member.id.value()}, {"directory_id", or_null(member.directory_id)}, {"endpoints", member.endpoints}});
  }
  return list;
}

Document status_json(const Quorum& quorum) {
  const Election latest = latest_election(quorum);
  const bool knows_voters = !quorum.voters.empty();
  return {{"leader_id", or_null(latest.leader)},
          {"leader_epoch", or_null(latest.epoch)},
          {"high_watermark", or_null(high_watermark(quorum))},
          {"max_follower_lag", or_null(max_follower_lag(quorum))},
          {"voters", knows_voters ? members_json(quorum.voters) : Document()},
          {"observers", knows_voters ? members_json(observers(quorum)) : Document()}};
}

Document nodes_json(const Quorum& quorum) {
  const std::int64_t leader = latest_election(quorum).leader;
  const std::int64_t longest = longest_log(quorum);
  const bool has_quorum = quorum.mode() != MetadataMode::kZookeeper;
  Document list = Document::array();
  for (const QuorumNode& node : quorum.nodes) {
    const bool replicates = has_quorum && is_replica(node);
    const bool has_end = replicates && has_known_end(node);
    const std::vector<std::string> roles =
        node.is_zookeeper_broker() ? std::vector<std::string>{"broker"} : checks::known_list(node, "process.roles");
    list.push_back(
        {{"id", or_null(node.id.value())},
         {"roles", roles.empty() ? Document() : Document(roles)},
         {"zookeeper_mode", node.is_zookeeper_broker()},
         {"configuration", or_null(node.settings_from)},
         {"log_directory", node.has_log_dir ? Document(node.path) : Document()},
         {"cluster_id", or_null(checks::cluster_of(node))},
         {"directory_id", or_null(node.meta.value("directory.id"))},
         {"status", replicates ? Document(kRoleNames[static_cast<int>(role_of(quorum, leader, node))]) : Document()},
         {"log_end_offset", or_null(has_end ? node.end_offset() : -1)},
         {"lag", or_null(has_end ? longest - node.end_offset() : -1)}});
  }
  return list;
}

Document advice_json(const cluster::Advice& advice) {
  if (advice.empty()) return {};
  if (!advice.is_remedy()) return {{"see", advice.action()}};
  return {{"remedy", advice.name()}, {"only_if", advice.precondition()}, {"fix", advice.action()}};
}

Document problem_json(const Problem& problem) {
  Document origins = Document::array();
  for (const Origin& origin : problem.origins) origins.push_back(origin.text());
  return {{"code", code_name(problem.code)}, {"severity", severity_name(problem.severity)},
          {"message", problem.what},         {"advice", advice_json(problem.advice)},
          {"nodes", problem.nodes},          {"origins", std::move(origins)}};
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

std::string diagnosis_json(const Quorum& quorum, const std::vector<Problem>& problems, const Coverage& coverage) {
  using scenario::Document;
  const MetadataMode mode = quorum.mode();
  Document json{{"mode", quorum_report::kModeNames[static_cast<int>(mode)]},
                {"cluster_id", quorum_report::or_null(quorum_report::stored_cluster_id(quorum))},
                {"status", mode == MetadataMode::kZookeeper ? Document() : quorum_report::status_json(quorum)},
                {"nodes", quorum_report::nodes_json(quorum)},
                {"problems", Document::array()},
                {"checks_made", Document::array()},
                {"checks_not_made", Document::array()},
                {"unknowns", coverage.unknowns},
                {"election_note", quorum_report::or_null(election_note(quorum))}};
  for (const Problem& problem : problems) json["problems"].push_back(quorum_report::problem_json(problem));
  for (const Coverage::Made& check : coverage.made) {
    json["checks_made"].push_back({{"code", code_name(check.code)}, {"nodes", check.nodes}});
  }
  for (const Coverage::NotMade& check : coverage.not_made) {
    json["checks_not_made"].push_back(
        {{"code", code_name(check.code)}, {"needs", check.needs}, {"nodes", check.nodes}});
  }
  return json.dump(2, ' ', false, Document::error_handler_t::replace) + "\n";
}

}  // namespace kraftsim::tools
