// Proposes changes to replication, racks and the quorum. tuning_candidates.cpp proposes those to settings.
#include "sim/assess/candidates.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/assess/tuning_candidates.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {
namespace {

constexpr std::int32_t kSafeCount = 3;  // of replicas, voters and racks: the fewest that survive the loss of one
constexpr const char* kMinIsrTradeOff =
    "With min.insync.replicas 1, a write can be acknowledged by one replica and lost with it.";

class StructureProposer {
 public:
  StructureProposer(const Subject& subject, const Survey& survey, Proposals& proposals)
      : subject_(subject), spec_(subject.spec()), survey_(survey), proposals_(proposals) {}

  void propose() {
    using enum CauseKind;
    proposals_.address({kSingleReplica, kMinIsr, kUnflushedData}, raise_replication());
    proposals_.address({kReplicasTogether}, spread_brokers());
    proposals_.address({kReplicasTogether}, raise_replication());
    proposals_.address({kQuorumMajority}, change_voters(std::max(kSafeCount, subject_.voters())));
    if (subject_.voters() >= kSafeCount)
      proposals_.address({kQuorumMajority}, change_voters((subject_.voters() + 1) | 1));
    proposals_.address({kUnflushedData, kUncleanElection}, raise_min_isr());
    proposals_.address({kMinIsr, kReplicasTogether}, lower_min_isr());
    if (!subject_.ephemeral().empty()) {
      proposals_.address({kUnflushedData, kRollBlocked, kSlowRecovery},
                         {.title = "use persistent storage", .overrides = {{"/cluster/ephemeral", "null"}}},
                         [](const Row& row) { return row.failures.front().kind == FailureKind::kDiskLoss; });
    }
    if (spec_.combined) {
      proposals_.address({kControllerFailover}, separate_roles(),
                         [](const Row& row) { return row.failures.front().role == Role::kCombinedActive; });
    }
  }

 private:
  struct TopicGroup {
    std::string pointer{};
    std::int32_t replication = 0;
    std::int32_t min_isr = 0;
  };

  /// Only topics that the scenario lists can be changed, not those of a checkpoint.
  [[nodiscard]] std::vector<TopicGroup> topic_groups() const {
    std::vector<TopicGroup> groups;
    for (const scenario::ObjectView& topics : subject_.stated().object("cluster").objects("topics")) {
      groups.push_back(
          {topics.pointer(), topics.count("replication"), survey_.layout->min_isr_of_topics.at(groups.size())});
    }
    return groups;
  }

  [[nodiscard]] Candidate raise_replication() const {
    Candidate candidate{.trade_off = "More replicas need more disk space and replication traffic.",
                        .area = Area::kReplication};
    std::set<std::int32_t> factors;
    for (const TopicGroup& group : topic_groups()) {
      const std::int32_t factor = std::max(kSafeCount, group.min_isr + 1);
      if (group.replication >= factor) continue;
      candidate.overrides.push_back({group.pointer + "/replication", std::to_string(factor)});
      factors.insert(factor);
    }
    if (factors.empty()) return {};
    candidate.title = fmt::format("raise the replication factor to {}", fmt::join(factors, " or "));
    if (*factors.rbegin() > std::ssize(spec_.brokers)) {
      candidate.overrides.push_back({"/cluster/brokers/count", std::to_string(*factors.rbegin())});
      candidate.title += fmt::format(", with {} brokers", *factors.rbegin());
    }
    return candidate;
  }

  [[nodiscard]] Candidate raise_min_isr() const {
    Candidate candidate{.title = "raise min.insync.replicas to 2",
                        .trade_off = "acks=all writes are rejected while only one replica is in sync."};
    for (const TopicGroup& group : topic_groups()) {
      if (group.min_isr == 1 && group.replication >= kSafeCount) {
        candidate.overrides.push_back({group.pointer + "/min_insync_replicas", "2"});
      }
    }
    return candidate;
  }

  [[nodiscard]] Candidate lower_min_isr() const {
    Candidate candidate{.area = Area::kReplication};
    std::set<std::int32_t> values;
    for (const TopicGroup& group : topic_groups()) {
      if (group.replication == 1 || group.min_isr < group.replication) continue;
      candidate.overrides.push_back({group.pointer + "/min_insync_replicas", std::to_string(group.replication - 1)});
      values.insert(group.replication - 1);
    }
    candidate.title = fmt::format("lower min.insync.replicas to {}", fmt::join(values, " or "));
    candidate.trade_off = values.contains(1) ? kMinIsrTradeOff : "A write is acknowledged by fewer replicas.";
    return candidate;
  }

  /// The cluster's racks, and new ones up to three.
  [[nodiscard]] std::vector<std::string> enough_racks() const {
    std::vector<std::string> racks = survey_.assessment.cluster.racks;
    for (int number = 1; std::ssize(racks) < kSafeCount; ++number) {
      const std::string name = fmt::format("new-{}", number);
      if (std::ranges::count(racks, name) == 0) racks.push_back(name);
    }
    return racks;
  }

  void assign_racks(const std::string& role, const std::vector<cluster::NodeSpec>& nodes, Candidate& candidate) const {
    candidate.overrides.push_back({"/cluster/" + role + "/racks", scenario::Document(enough_racks()).dump()});
    for (const cluster::NodeSpec& node : nodes) {
      for (const scenario::Member* const entry : subject_.node_entries(node.id)) {
        if (entry->value.find("rack") == nullptr) continue;
        candidate.overrides.push_back({scenario::pointer_to("/cluster/nodes", entry->name) + "/rack", "null"});
      }
    }
    if (std::ssize(survey_.assessment.cluster.racks) < kSafeCount) {
      candidate.trade_off = "This needs another rack or zone, and adds its latency.";
    }
  }

  [[nodiscard]] Candidate spread_brokers() const {
    if (survey_.layout->racks.empty()) return {};
    Candidate candidate{.title =
                            fmt::format("spread the brokers and their replicas over {} racks", enough_racks().size())};
    assign_racks("brokers", spec_.brokers, candidate);
    if (spec_.combined) assign_racks("controllers", spec_.coordinators, candidate);
    return candidate;
  }

  [[nodiscard]] Candidate change_voters(std::int32_t voters) const {
    const bool kraft = subject_.mode() == cluster::Coordination::kKraft;
    const std::string role = kraft ? "controllers" : "zookeeper";
    const char* const noun = kraft ? "voters" : "ZooKeeper servers";
    Candidate candidate{.area = Area::kQuorum};
    if (voters != subject_.voters()) {
      candidate.title = fmt::format("use {} {}", voters, noun);
      candidate.overrides.push_back({"/cluster/" + role + "/count", std::to_string(voters)});
    }
    const auto has_voter = [](const Domain& rack) { return cluster::is_coordinator(rack.nodes.front()); };
    if (std::ranges::none_of(survey_.layout->racks, has_voter)) return candidate;
    candidate.title = candidate.title.empty() ? fmt::format("spread the {} over {} racks", noun, enough_racks().size())
                                              : fmt::format("{} in {} racks", candidate.title, enough_racks().size());
    assign_racks(role, spec_.coordinators, candidate);
    if (spec_.combined) assign_racks("brokers", spec_.brokers, candidate);
    return candidate;
  }

  [[nodiscard]] Candidate separate_roles() const {
    Candidate candidate{.title = "run the controllers in processes of their own",
                        .overrides = {{"/cluster/combined", "false"}},
                        .trade_off = "Dedicated controllers need more machines.",
                        .aim = Aim::kPartitionOutage};
    std::vector<std::string> racks;  // a controller stays in its broker's rack
    for (const cluster::NodeSpec& controller : spec_.coordinators) {
      const auto broker = cluster::partner_of(spec_, controller.id);
      if (!controller.rack && broker && subject_.node(*broker).rack) racks.push_back(*subject_.node(*broker).rack);
    }
    if (!racks.empty()) candidate.overrides.push_back({"/cluster/controllers/racks", scenario::Document(racks).dump()});
    return candidate;
  }

  const Subject& subject_;
  const cluster::ClusterSpec& spec_;
  const Survey& survey_;
  Proposals& proposals_;
};

}  // namespace

std::vector<Candidate> propose_changes(const Subject& subject, const Survey& survey) {
  Proposals proposals(survey.assessment.rows);
  StructureProposer(subject, survey, proposals).propose();
  propose_tuning(subject, survey, proposals);
  return std::move(proposals).take();
}

}  // namespace kraftsim::assess
