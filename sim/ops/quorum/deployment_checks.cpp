// Reports the defects of commands and volumes, temporary log directories, and partitions without a leader.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/quorum/checks.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::checks {
namespace deployment_rules {
namespace {

Problem problem_of(Deployment::Defect::Kind kind, const std::string& where) {
  using enum Deployment::Defect::Kind;
  const auto problem = [&](ProblemCode code, std::string_view text) {
    return Problem(code, fmt::format("{} ({})", text, where), Advice(KafkaDocs::kProvisioning));
  };
  switch (kind) {
    case kErasedAtStart:
      return problem(ProblemCode::kLogDirectoryErased,
                     "a node deletes its log directory whenever it starts, so every restart loses its data");
    case kSharedDirectory:
      return problem(ProblemCode::kLogDirectoryUnusable,
                     "several nodes use the same log directory of one volume, so only one of them can start");
    case kReadOnlyDirectory:
      return problem(ProblemCode::kLogDirectoryUnusable,
                     "a log directory is on a read-only volume, so its node cannot start");
    case kRandomClusterId: break;
  }
  return problem(ProblemCode::kRandomClusterId,
                 "each node generates a cluster id of its own, so the nodes reject each other's requests");
}

void add_defects(const Quorum& quorum, std::vector<Problem>& problems) {
  std::map<Deployment::Defect::Kind, std::size_t> positions;
  for (const Deployment::Defect& defect : quorum.defects) {
    const auto [position, is_new] = positions.try_emplace(defect.kind, problems.size());
    if (is_new) problems.push_back(problem_of(defect.kind, defect.origin.text()));
    problems[position->second].add_origin(defect.origin);
  }
}

/// No service cleans the /tmp of a container.
void add_temporary_directories(const Quorum& quorum, std::vector<Problem>& problems) {
  Problem problem(ProblemCode::kLogDirectoryTemporary,
                  "log directories are in /tmp, which many systems empty at boot or clean of old files; Kafka then "
                  "loses data, or stops with a failed log directory",
                  Advice(KafkaDocs::kConfiguration), Severity::kWarning);
  const auto is_temporary = [](const std::string& path) { return path.starts_with("/tmp/"); };
  for (const QuorumNode& node : quorum.nodes) {
    for (const char* key : {"log.dirs", "log.dir", "metadata.log.dir"}) {
      if (!node.hosts.empty() || node.has_log_dir || std::ranges::none_of(node.settings.list(key), is_temporary))
        continue;
      problem.add_node(node.id.value());
      problem.add_origin(node.settings.origin(key));
    }
  }
  if (!problem.origins.empty()) problems.push_back(std::move(problem));
}

/// The ids of the replicas without a leader that no broker of the cluster can have. Empty if that is unknown.
std::set<std::int32_t> missing_brokers(const Quorum& quorum) {
  if (!quorum.has_all_nodes) return {};
  std::set<std::int32_t> missing = quorum.leadership.offline_replicas;
  std::set<std::int32_t> unclaimed = quorum.leadership.leaders;
  std::size_t generated = 0;
  for (const std::int32_t id : unclaimed) missing.erase(id);
  for (const QuorumNode& node : quorum.nodes) {
    if (node.settings.origin(node.settings.contains("node.id") ? "node.id" : "broker.id").kind ==
        Origin::Kind::kAssumption)
      return {};
    if (node.id.value() < 0) ++generated;
    missing.erase(node.id.value());
    unclaimed.erase(node.id.value());
  }
  // Otherwise a broker without a fixed id leads nothing and may be the one that is down, or the files are not all.
  return unclaimed.size() == generated ? missing : std::set<std::int32_t>();
}

void add_offline_partitions(const Quorum& quorum, std::vector<Problem>& problems) {
  const Quorum::Leadership& leadership = quorum.leadership;
  if (leadership.offline_partitions == 0) return;
  const std::string offline =
      support::plural(leadership.offline_partitions, "partition has", "partitions have") + " no leader";
  const std::set<std::int32_t> missing = missing_brokers(quorum);
  const auto brokers = [](const std::set<std::int32_t>& ids) {
    return fmt::format("{} {}", ids.size() == 1 ? "broker" : "brokers", fmt::join(ids, ", "));
  };
  if (missing.empty()) {
    problems.emplace_back(
        ProblemCode::kOfflinePartitions,
        fmt::format(
            "{}. The replicas are on {}; no in-sync replica is running, or its broker has returned with another id",
            offline, brokers(leadership.offline_replicas)),
        Advice(KafkaDocs::kDebugging));
  } else {
    problems.emplace_back(
        ProblemCode::kReplicasOnMissingBroker,
        fmt::format(
            "{}: the replicas are on {}, and no broker has that id any more{}. A broker gets another id when "
            "its broker.id is changed, or when it has none and starts with an empty log directory. The data is "
            "only in the old log directory",
            offline, brokers(missing),
            leadership.leaders.empty() ? "" : fmt::format(" (the leaders are on {})", brokers(leadership.leaders))),
        Advice(KafkaDocs::kConfiguration));
    for (const std::int32_t id : missing) problems.back().add_node(id);
  }
  problems.back().add_origin(leadership.origin);
}

}  // namespace
}  // namespace deployment_rules

std::vector<Problem> deployment_problems(const Quorum& quorum) {
  std::vector<Problem> problems;
  deployment_rules::add_defects(quorum, problems);
  deployment_rules::add_offline_partitions(quorum, problems);
  deployment_rules::add_temporary_directories(quorum, problems);
  return problems;
}

}  // namespace kraftsim::tools::checks
