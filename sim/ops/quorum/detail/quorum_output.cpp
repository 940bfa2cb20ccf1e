// Both forms may stand in one file.
#include "sim/ops/quorum/detail/quorum_output.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/consistency.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/limits.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {
namespace {

using kraft::NodeId;
using scenario::Document;

class OutputReader {
 public:
  void file(const InputText& file) {
    in_table_ = false;
    std::string_view rest = file.text;
    for (int number = file.first_line; !rest.empty(); ++number) {
      origin_ = Origin::file(file.name, number);
      place_ = origin_.text();
      take(trim_input(take_input_line(rest)));
    }
  }

  DescribedQuorum quorum;

 private:
  void take(std::string_view line) {
    constexpr std::string_view kClusterId = "ClusterId:";
    constexpr std::string_view kVoters = "CurrentVoters:";
    constexpr std::string_view kObservers = "CurrentObservers:";
    if (line.starts_with(kClusterId)) {
      in_table_ = false;
      cluster_id(trim_input(line.substr(kClusterId.size())));
    } else if (line.starts_with(kVoters)) {
      members(line.substr(kVoters.size()), quorum.voters);
    } else if (line.starts_with(kObservers)) {
      members(line.substr(kObservers.size()), quorum.observers);
    } else if (line.starts_with("NodeId")) {
      has_directories_ = line.contains("DirectoryId");
      in_table_ = true;
    } else if (!status_number(line) && in_table_) {
      row(line);
    }
  }

  static std::int64_t number_or_unknown(std::string_view text) {
    return std::max<std::int64_t>(config_integer(text).value_or(-1), -1);
  }

  /// Whether the line is one of the numbers of --status.
  bool status_number(std::string_view line) {
    constexpr std::pair<std::string_view, std::int64_t DescribedQuorum::*> kFields[] = {
        {"LeaderId:", &DescribedQuorum::leader_id},
        {"LeaderEpoch:", &DescribedQuorum::leader_epoch},
        {"HighWatermark:", &DescribedQuorum::high_watermark},
        {"MaxFollowerLag:", &DescribedQuorum::max_follower_lag},
        {"MaxFollowerLagTimeMs:", &DescribedQuorum::max_follower_lag_ms}};
    for (const auto& [label, field] : kFields) {
      if (!line.starts_with(label)) continue;
      quorum.*field = number_or_unknown(line.substr(label.size()));
      return true;
    }
    return false;
  }

  void cluster_id(std::string_view id) {
    if (id.empty() || id == cluster_id_) return;
    std::string source = fmt::format("{} ({})", place_, printable_value("cluster.id", id));
    if (!cluster_id_.empty()) refuse_two_clusters("different cluster ids", cluster_id_source_, source);
    cluster_id_ = id;
    quorum.cluster_id = printable_value("cluster.id", id);
    cluster_id_source_ = std::move(source);
  }

  /// "[1,2]" or "[{"id": 1, "directoryId": "…", "endpoints": ["CONTROLLER://…"]}]": JSON, both.
  void members(std::string_view text, std::vector<QuorumVoter>& members) {
    const Document list = scenario::try_parse_document(text);
    if (!list.is_array())
      throw FileError(place_ + ": expected a JSON array of members; the line is truncated or was edited");
    for (const Document& each : list) {
      const Document& id = each.is_object() && each.contains("id") ? each["id"] : each;
      if (!id.is_number_integer() || id < 0 || id > INT32_MAX) {
        throw FileError(place_ + ": expected an integer id for each member");
      }
      QuorumVoter member{NodeId(id.get<std::int32_t>())};
      if (each.is_object()) {
        if (const auto found = each.find("directoryId"); found != each.end() && found->is_string()) {
          member.directory_id = found->get<std::string>();
        }
        if (const auto endpoints = each.find("endpoints"); endpoints != each.end()) {
          for (const Document& endpoint : *endpoints) {
            if (endpoint.is_string()) member.endpoints.push_back(endpoint.get<std::string>());
          }
        }
      }
      add(std::move(member), members);
    }
  }

  /// "1  XITuaUenT7CIIhvqJayvyQ  5261  0  …  Follower".
  void row(std::string_view line) {
    std::istringstream words{std::string(line)};
    std::vector<std::string> cells;
    for (std::string word; words >> word;) cells.push_back(word);
    // What follows the table may be the output of another tool.
    in_table_ = !cells.empty() && cells.front().find_first_not_of("0123456789") == std::string::npos;
    if (!in_table_) return;
    std::int32_t id = 0;
    const std::string& first = cells.front();
    const auto [end, error] = std::from_chars(first.data(), first.data() + first.size(), id);
    const std::string& status = cells.back();
    const bool votes = status == "Leader" || status == "Follower";
    if (error != std::errc() || end != first.data() + first.size() || (!votes && status != "Observer")) {
      throw FileError(place_ +
                      ": expected a replica row that begins with a node id and ends with Leader, Follower or Observer");
    }
    add({NodeId(id), has_directories_ ? cells[1] : ""}, votes ? quorum.voters : quorum.observers);
    if (status == "Leader" && quorum.leader_epoch < 0) quorum.leader_id = id;
    // A node whose disk was replaced has a row as a voter and another as an observer.
    if (!votes && quorum.replicas.contains(NodeId(id)) && quorum.replicas[NodeId(id)].is_voter) return;
    const std::size_t offset = has_directories_ ? 2 : 1;
    const auto number = [&](std::size_t column) {
      return offset + column < cells.size() ? number_or_unknown(cells[offset + column]) : -1;
    };
    const bool has_timestamps = cells.size() == offset + 5;  // --human-readable prints "5 ms ago" instead
    quorum.replicas[NodeId(id)] = {.directory_id = has_directories_ ? printable_value("directory.id", cells[1]) : "",
                                   .end_offset = number(0),
                                   .lag = number(1),
                                   .last_fetch_ms = has_timestamps ? number(2) : -1,
                                   .last_caught_up_ms = has_timestamps ? number(3) : -1,
                                   .is_voter = votes,
                                   .origin = origin_};
  }

  /// Once: --status and --replication name the same.
  void add(QuorumVoter member, std::vector<QuorumVoter>& members) const {
    if (std::ssize(members) > kMaxDeployedNodes) {
      throw FileError(fmt::format("{}: exceeds the limit of {} nodes", place_, kMaxDeployedNodes));
    }
    const auto known = std::ranges::find(members, member.id, &QuorumVoter::id);
    if (known == members.end()) {
      members.push_back(std::move(member));
    } else if (known->endpoints.empty()) {
      *known = std::move(member);
    }
  }

  Origin origin_;
  std::string place_;
  std::string cluster_id_;
  std::string cluster_id_source_;
  bool in_table_ = false;
  bool has_directories_ = false;
};

}  // namespace

DescribedQuorum read_quorum_output(const std::vector<InputText>& files) {
  OutputReader reader;
  for (const InputText& file : files) reader.file(file);
  return std::move(reader.quorum);
}

}  // namespace kraftsim::tools
