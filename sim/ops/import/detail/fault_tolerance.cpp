// One check for each kind of single point of failure. Defaults are those of Kafka's GroupCoordinatorConfig,
// TransactionLogConfig and ReplicationConfigs, which are the same in all simulated releases.
#include "sim/ops/import/detail/fault_tolerance.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/ops/import/detail/import_report.hpp"

namespace kraftsim::tools {
namespace fault_tolerance {
namespace {

using Severity = Problem::Severity;

constexpr std::size_t kMostTopicNames = 3;
constexpr int kSafeFactor = 3;  // the fewest replicas that keep two after a failure

/// Topics that the brokers create with a replication factor from their configuration.
struct ConfiguredTopics {
  std::string_view topic;  // empty: all that are created without a replication factor
  std::string_view factor_key;
  std::int64_t default_factor;
  std::string_view min_isr_key;
  std::int64_t default_min_isr;
  std::string_view users;
  bool is_always_used;  // false: a cluster that leaves the key unset may never create such a topic
};
constexpr ConfiguredTopics kConfiguredTopics[] = {
    {"__consumer_offsets", keys::kOffsetsTopicReplicationFactor.name, 3, keys::kMinInsyncReplicas.name, 1,
     "consumer groups", true},
    {"__transaction_state", "transaction.state.log.replication.factor", 3, "transaction.state.log.min.isr", 2,
     "transactions", false},
    {"", keys::kDefaultReplicationFactor.name, 1, keys::kMinInsyncReplicas.name, 1, "new topics", false},
};

/// KAFKA-15583 caps min.insync.replicas at the replication factor.
constexpr std::int32_t kFirstWithCappedMinIsr = 307;

class Checks {
 public:
  explicit Checks(const ClusterOutline& cluster) : cluster_(cluster) {}

  std::vector<Problem> run() && {
    if (has_one_broker()) check_single_broker();
    check_voter_count();
    check_voter_storage();
    check_voter_racks();
    for (const ConfiguredTopics& topics : kConfiguredTopics) check_configured(topics);
    check_application_topics();
    check_existing_topics();
    check_replica_racks();
    return std::move(problems_);
  }

 private:
  [[nodiscard]] bool has_one_broker() const { return cluster_.brokers == 1U; }
  [[nodiscard]] bool is_single_node() const { return has_one_broker() && cluster_.voters.value_or(1) == 1; }
  [[nodiscard]] const char* voter() const { return cluster_.uses_zookeeper ? "ZooKeeper server" : "controller"; }

  [[nodiscard]] bool caps_min_isr() const { return cluster_.release >= kFirstWithCappedMinIsr; }
  [[nodiscard]] std::string effect_of_high_min_isr() const {
    if (caps_min_isr()) {
      return "Kafka caps the minimum at the replication factor, so acks=all writes fail when one broker stops";
    }
    if (cluster_.release) return "acks=all writes always fail";
    return "acks=all writes fail when one broker stops, and before Kafka 3.7 they always fail";
  }

  Problem& add(ProblemCode code, std::string message, Severity severity = Severity::kWarning) {
    return problems_.emplace_back(code, std::move(message), cluster::Advice(), severity);
  }

  /// None if the value is unknown.
  [[nodiscard]] std::optional<std::int64_t> setting(std::string_view key, std::int64_t fallback) const {
    if (cluster_.broker_settings.contains(key)) return config_integer(cluster_.broker_settings.value(key));
    return cluster_.has_broker_settings ? std::optional(fallback) : std::nullopt;
  }

  void check_single_broker() {
    add(ProblemCode::kSingleNode,
        fmt::format("the cluster has a single broker{}, so it cannot survive a failure{}",
                    cluster_.voters == 1U ? fmt::format(" and a single {}", voter()) : "",
                    is_single_node() && !cluster_.ephemeral_voters.empty()
                        ? "; its metadata is on ephemeral storage and is lost when the pod is replaced"
                        : ""));
  }

  void check_voter_count() {
    if (is_single_node() || !cluster_.voters || *cluster_.voters > 2) return;
    add(ProblemCode::kTooFewVoters,
        *cluster_.voters == 1
            ? fmt::format("the cluster has a single {}: while it is down, no leader is elected and no topic changes; "
                          "three tolerate one failure",
                          voter())
            : fmt::format("the cluster has two {}s: a majority needs both; three tolerate one failure", voter()));
  }

  void check_voter_storage() {
    if (is_single_node() || cluster_.ephemeral_voters.empty()) return;
    const std::size_t count = cluster_.ephemeral_voters.size();
    Problem& problem = add(
        ProblemCode::kEphemeralMetadataStorage,
        cluster_.voters == 1U
            ? fmt::format("the only {} has ephemeral storage: all metadata is lost when its pod is replaced", voter())
            : fmt::format("{} {}{} ephemeral storage: a replaced pod returns without its log, so committed "
                          "metadata can be lost",
                          count, voter(), count == 1 ? " has" : "s have"));
    problem.add_origin(cluster_.ephemeral_voters.front());
  }

  void check_voter_racks() {
    const std::size_t voters = cluster_.voter_racks.size();
    if (voters < 3) return;
    std::map<std::string, std::size_t> counts;
    for (const std::string& rack : cluster_.voter_racks) ++counts[rack];
    for (const auto& [rack, count] : counts) {
      if (rack.empty() || voters - count > voters / 2) continue;  // empty: the rack is unknown
      add(ProblemCode::kSingleRackMajority,
          fmt::format("{} of {} voters are in rack {}: the quorum has no majority if that rack fails", count, voters,
                      rack));
      return;
    }
  }

  void check_configured(const ConfiguredTopics& topics) {
    const bool exists = !topics.topic.empty() && std::ranges::find(cluster_.topics, topics.topic,
                                                                   &Deployment::Topic::name) != cluster_.topics.end();
    const auto factor = setting(topics.factor_key, topics.default_factor);
    if (exists || !factor || *factor < 1) return;
    const bool is_set = cluster_.broker_settings.contains(topics.factor_key);
    const auto min_isr = setting(topics.min_isr_key, topics.default_min_isr);
    const std::string stated = fmt::format("{} is {}{}", topics.factor_key, *factor, is_set ? "" : " by default");
    const std::string_view created = topics.topic.empty() ? topics.users : topics.topic;
    const std::size_t before = problems_.size();
    if (cluster_.brokers && std::cmp_greater(*factor, *cluster_.brokers)) {
      if (!is_set && !topics.is_always_used) return;
      const std::string effect = topics.topic.empty() ? "" : fmt::format(", so {} do not work", topics.users);
      const std::string message = fmt::format("{}, but the cluster has {} broker{}: {} cannot be created{}", stated,
                                              *cluster_.brokers, has_one_broker() ? "" : "s", created, effect);
      if (has_one_broker() && !is_set) {
        problems_.front().what += "; " + message;
        return;
      }
      add(ProblemCode::kReplicationFactorExceedsBrokers, message, is_set ? Severity::kProblem : Severity::kWarning);
    } else if (min_isr > factor) {
      const bool both_are_set = is_set && cluster_.broker_settings.contains(topics.min_isr_key);
      if (has_one_broker() && !both_are_set) return;
      add(ProblemCode::kMinIsrTooHigh,
          fmt::format("{} and {} is {}, which affects {}: {}", stated, topics.min_isr_key, *min_isr, topics.users,
                      effect_of_high_min_isr()),
          both_are_set && !caps_min_isr() ? Severity::kProblem : Severity::kWarning);
    } else if (*factor > 1 && min_isr == factor) {
      add(ProblemCode::kMinIsrTooHigh,
          fmt::format("{} and {} is {}, which affects {}: acks=all writes fail when one broker stops", stated,
                      topics.min_isr_key, *min_isr, topics.users));
    }
    if (*factor == 1 && is_set && !has_one_broker()) {
      add(ProblemCode::kReplicationFactorOne,
          fmt::format("{}: {} are unavailable while the broker with their partition is down", stated, topics.users));
    }
    for (std::size_t i = before; i < problems_.size(); ++i) {
      if (is_set) problems_[i].add_origin(cluster_.broker_settings.origin(topics.factor_key));
      // Without topics, an assessment assumes one with the default replication factor.
      const bool is_assumed = topics.topic.empty() && cluster_.topics.empty() &&
                              std::cmp_less_equal(*factor, cluster_.brokers.value_or(kSafeFactor));
      problems_[i].is_simulated = is_assumed || !(is_set || topics.is_always_used);
      problems_[i].is_certain = is_set && topics.is_always_used &&
                                cluster_.broker_settings.origin(topics.factor_key).kind != Origin::Kind::kAssumption;
      if (*factor != kSafeFactor || cluster_.brokers.value_or(kSafeFactor) < kSafeFactor) {
        problems_[i].fix.push_back(fmt::format("{}={}", topics.factor_key, kSafeFactor));
      }
      if (min_isr >= kSafeFactor) problems_[i].fix.push_back(fmt::format("{}={}", topics.min_isr_key, kSafeFactor - 1));
    }
  }

  void check_application_topics() {
    const std::int64_t min_isr = setting(keys::kMinInsyncReplicas.name, 1).value_or(1);
    std::set<std::string_view> reported;
    for (const Deployment::ApplicationTopics& topics : cluster_.application_topics) {
      if (has_one_broker() || topics.replicas > min_isr || !reported.insert(topics.application).second) continue;
      const bool is_single = topics.replicas == 1;
      Problem& problem =
          add(is_single ? ProblemCode::kReplicationFactorOne : ProblemCode::kMinIsrTooHigh,
              fmt::format("{} is {}{}: {} cannot write to its internal topics while a broker with one of their "
                          "replicas is down",
                          topics.key, topics.replicas,
                          is_single ? "" : fmt::format(" and min.insync.replicas is {}", min_isr), topics.application));
      problem.add_origin(topics.origin);
      problem.is_simulated = false;
      problem.is_certain = topics.uses_this_cluster;
    }
  }

  /// Internal topics come first, because all clients depend on them.
  void add_topics(ProblemCode code, std::vector<std::string> names, std::string_view finding,
                  Severity severity = Severity::kWarning) {
    if (names.empty()) return;
    std::ranges::stable_partition(names, is_internal_topic);
    const std::size_t count = names.size();
    std::erase(names, "");
    add(code,
        fmt::format("{} topic{}{} {} {}", count, count == 1 ? "" : "s",
                    names.empty() ? "" : " (" + abbreviated_list(names, kMostTopicNames) + ")",
                    count == 1 ? "has" : "have", finding),
        severity);
  }

  void check_existing_topics() {
    const std::int64_t of_brokers = setting(keys::kMinInsyncReplicas.name, 1).value_or(1);
    std::vector<std::string> unreplicated;
    std::vector<std::string> at_min_isr;
    std::vector<std::string> below_min_isr;
    std::vector<std::string> too_wide;
    for (const Deployment::Topic& topic : cluster_.topics) {
      const std::int64_t min_isr = topic.min_insync > 0 ? topic.min_insync : of_brokers;
      if (topic.replicas == 1 && !has_one_broker()) unreplicated.push_back(topic.name);
      if (topic.replicas > 1 && min_isr == topic.replicas) at_min_isr.push_back(topic.name);
      if (min_isr > topic.replicas) below_min_isr.push_back(topic.name);
      if (topic.placement.empty() && cluster_.brokers && std::cmp_greater(topic.replicas, *cluster_.brokers)) {
        too_wide.push_back(topic.name);
      }
    }
    add_topics(ProblemCode::kReplicationFactorOne, std::move(unreplicated),
               "replication factor 1: a partition is unavailable while its broker is down");
    add_topics(ProblemCode::kMinIsrTooHigh, std::move(at_min_isr),
               "a min.insync.replicas equal to the replication factor: acks=all writes fail when one broker stops");
    add_topics(ProblemCode::kMinIsrTooHigh, std::move(below_min_isr),
               fmt::format("a min.insync.replicas above the replication factor: {}", effect_of_high_min_isr()));
    add_topics(ProblemCode::kReplicationFactorExceedsBrokers, std::move(too_wide),
               "more replicas than the cluster has brokers, and cannot be created", Severity::kProblem);
  }

  void check_replica_racks() {
    std::set<std::string_view> racks;
    for (const auto& [id, rack] : cluster_.broker_racks) racks.insert(rack);
    if (racks.empty() || has_one_broker()) return;
    if (racks.size() == 1) {
      add(ProblemCode::kSingleRackMajority,
          fmt::format("all brokers are in rack {}: every partition is unavailable if that rack fails", *racks.begin()));
      return;
    }
    const auto rack_of = [&](std::int32_t broker) {
      const auto found = cluster_.broker_racks.find(broker);
      return found == cluster_.broker_racks.end() ? std::string_view() : std::string_view(found->second);
    };
    const auto is_in_one_rack = [&](const Deployment::Partition& partition) {
      return partition.replicas.size() > 1 && std::ranges::all_of(partition.replicas, [&](std::int32_t broker) {
               return !rack_of(broker).empty() && rack_of(broker) == rack_of(partition.replicas.front());
             });
    };
    std::vector<std::string> names;
    for (const Deployment::Topic& topic : cluster_.topics) {
      if (std::ranges::any_of(topic.placement, is_in_one_rack)) names.push_back(topic.name);
    }
    add_topics(ProblemCode::kSingleRackMajority, std::move(names),
               "partitions with all replicas in one rack, which are unavailable if that rack fails");
  }

  const ClusterOutline& cluster_;
  std::vector<Problem> problems_;
};

}  // namespace
}  // namespace fault_tolerance

bool is_internal_topic(std::string_view name) {
  using namespace fault_tolerance;
  return !name.empty() && std::ranges::count(kConfiguredTopics, name, &ConfiguredTopics::topic) > 0;
}

std::vector<Problem> find_single_points_of_failure(const ClusterOutline& cluster) {
  return fault_tolerance::Checks(cluster).run();
}

}  // namespace kraftsim::tools
