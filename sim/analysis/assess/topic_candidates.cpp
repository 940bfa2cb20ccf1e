// Derives the replication factor and min.insync.replicas that each topic needs from the replicas that one failure
// takes.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "sim/analysis/assess/detail/candidates.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {
namespace {

constexpr std::int32_t kUsualReplication = 3;
constexpr std::int32_t kLargestReplication = 6;

/// The settings of a group in ClusterSpec::topics.
struct Shape {
  std::int32_t replication = 0;
  std::int32_t min_isr = 0;
  bool operator==(const Shape&) const = default;
};

class Topics {
 public:
  Topics(const Subject& subject, const Layout& layout)
      : subject_(subject),
        spec_(subject.spec()),
        layout_(layout),
        stated_(subject.stated().object("cluster").objects("topics")) {
    for (const Domain& rack : layout.racks) {
      const auto brokers = static_cast<std::int32_t>(std::ranges::count_if(rack.nodes, cluster::is_broker));
      if (brokers > 0) rack_sizes_.push_back(brokers);
    }
  }

  [[nodiscard]] Candidate raise_replication() const {
    Candidate candidate = reshape([&](Shape shape) {
      if (survives(shape)) return shape;
      for (Shape wider{std::max(shape.replication + 1, kUsualReplication), shape.min_isr};
           wider.replication <= kLargestReplication; ++wider.replication) {
        if (survives(wider)) return wider;
      }
      return shape;
    });
    if (candidate.changes.empty()) return {};
    candidate.title = "raise the replication factor to " + values_of(candidate);
    candidate.trade_off = "More replicas need more disk space and replication traffic.";
    candidate.cost = kCostOfReassignment;
    std::int32_t widest = 0;
    for (const Change& change : candidate.changes) widest = std::max(widest, std::stoi(change.value));
    candidate.add(add_brokers(subject_, widest));
    return candidate;
  }

  /// To no less than `least`.
  [[nodiscard]] Candidate lower_min_isr(std::int32_t least) const {
    Candidate candidate = reshape([&](Shape shape) {
      const std::int32_t left = shape.replication - lost(shape.replication);
      return survives(shape) || left < least ? shape : Shape{shape.replication, left};
    });
    candidate.title = "lower min.insync.replicas to " + values_of(candidate);
    candidate.trade_off =
        least == 1 ? "With min.insync.replicas 1, a write can be acknowledged by one replica and lost with it."
                   : "A write is acknowledged by fewer replicas.";
    candidate.lowers_durability = true;
    candidate.is_fallback = least == 1;
    return candidate;
  }

  [[nodiscard]] Candidate raise_min_isr() const {
    Candidate candidate = reshape([&](Shape shape) {
      return shape.min_isr == 1 && survives({shape.replication, 2}) ? Shape{shape.replication, 2} : shape;
    });
    candidate.title = "raise min.insync.replicas to 2";
    candidate.trade_off = "acks=all writes are rejected while only one replica is in sync.";
    return candidate;
  }

  [[nodiscard]] Candidate place_evenly() const {
    Candidate candidate{.title = "reassign partitions so that their replicas are in different racks",
                        .trade_off = "The reassignment copies the moved replicas.",
                        .cost = kCostOfReassignment};
    std::map<std::size_t, Shape> uneven;
    for (std::size_t group = stated_.size(); group < spec_.topics.size(); ++group) {
      if (!spec_.topics[group].is_implicit && is_uneven(group)) uneven[group] = shape_of(group);
    }
    restate(uneven, candidate);
    return candidate;
  }

 private:
  /// The replicas that the worst single failure takes, if they are placed evenly.
  [[nodiscard]] std::int32_t lost(std::int32_t replication) const {
    if (rack_sizes_.size() < 2) return 1;
    const bool adds_brokers = replication > std::ssize(spec_.brokers);
    for (std::int32_t most = 1; most < replication; ++most) {
      std::int32_t placed = 0;
      for (const std::int32_t size : rack_sizes_) placed += adds_brokers ? most : std::min(size, most);
      if (placed >= replication) return most;
    }
    return replication;
  }
  [[nodiscard]] bool survives(Shape shape) const {
    return shape.replication - lost(shape.replication) >= shape.min_isr;
  }

  [[nodiscard]] bool is_uneven(std::size_t group) const {
    const auto most = layout_.most_in_one_rack.find(group);
    return most != layout_.most_in_one_rack.end() && most->second > lost(spec_.topics[group].replication);
  }

  /// Kafka may cap min.insync.replicas at the replication factor, so the stated value counts too.
  [[nodiscard]] Shape shape_of(std::size_t group) const {
    const cluster::TopicSpec& topic = spec_.topics[group];
    const auto of_brokers =
        static_cast<std::int32_t>(largest_setting(spec_, cluster::KeyRole::kBroker, keys::kMinInsyncReplicas));
    return {topic.replication,
            std::max(topic.min_insync > 0 ? topic.min_insync : of_brokers, layout_.min_isr_of_topics.at(group))};
  }

  static std::string values_of(const Candidate& candidate) {
    std::set<std::string> values;
    for (const Change& change : candidate.changes) {
      if (!change.value.empty()) values.insert(change.value);
    }
    return fmt::format("{}", fmt::join(values, " or "));
  }

  void note(ChangeKind kind, const std::string& value, std::size_t group, Candidate& candidate) const {
    auto change = std::ranges::find_if(candidate.changes,
                                       [&](const Change& each) { return each.kind == kind && each.value == value; });
    if (change == candidate.changes.end()) change = candidate.changes.insert(change, {kind, value});
    for (std::int32_t number = 0; number < spec_.topics[group].count; ++number) {
      change->topics.push_back(cluster::initial_topic_name(spec_, group, number));
    }
  }

  /// A topic of the checkpoint is changed by listing it in the scenario, which reassigns its replicas.
  void restate(const std::map<std::size_t, Shape>& shapes, Candidate& candidate) const {
    std::map<std::tuple<std::int32_t, std::int32_t, std::int32_t>, std::vector<std::string>> entries;
    for (const auto& [group, shape] : shapes) {
      const cluster::TopicSpec& topic = spec_.topics[group];
      entries[{topic.partitions, shape.replication, topic.min_insync > 0 ? shape.min_isr : 0}].push_back(topic.name);
      if (is_uneven(group) && shape.replication == topic.replication)
        note(ChangeKind::kPlacement, "", group, candidate);
    }
    std::size_t size = stated_.size();
    for (const auto& [shape, names] : entries) {
      const auto [partitions, replication, min_isr] = shape;
      scenario::Document entry{
          {"count", names.size()}, {"names", names}, {"partitions", partitions}, {"replication", replication}};
      if (min_isr > 0) entry["min_insync_replicas"] = min_isr;
      candidate.overrides.push_back(Subject::append("/cluster/topics", size++, entry.dump()));
    }
  }

  template <class Rule> [[nodiscard]] Candidate reshape(Rule rule) const {
    Candidate candidate;
    std::map<std::size_t, Shape> restated;
    std::set<std::int32_t> inherited;
    for (std::size_t group = 0; group < spec_.topics.size(); ++group) {
      const Shape before = shape_of(group);
      const Shape after = rule(before);
      if (after == before) continue;
      const bool is_wider = after.replication != before.replication;
      const std::string value = std::to_string(is_wider ? after.replication : after.min_isr);
      if (!is_wider && spec_.topics[group].min_insync == 0) {
        inherited.insert(after.min_isr);
      } else if (spec_.topics[group].is_implicit) {  // the key applies only when Kafka creates the topic
        note(ChangeKind::kReplication, value, group, candidate);
        candidate.add(set_key(subject_, keys::kOffsetsTopicReplicationFactor.name, value));
      } else if (subject_.assumes_topic()) {
        candidate.changes.push_back(subject_.is_imported()
                                        ? Change{ChangeKind::kSetting, value, keys::kDefaultReplicationFactor.name}
                                        : Change{ChangeKind::kReplication, value});
        candidate.overrides.push_back(subject_.assumed_replication(after.replication));
      } else {
        note(is_wider ? ChangeKind::kReplication : ChangeKind::kMinIsr, value, group, candidate);
        if (group >= stated_.size()) restated[group] = after;
        if (group < stated_.size())
          candidate.overrides.push_back(
              {stated_[group].pointer(is_wider ? "replication" : "min_insync_replicas"), value});
      }
    }
    restate(restated, candidate);
    if (!inherited.empty())
      candidate.add(set_key(subject_, keys::kMinInsyncReplicas.name, std::to_string(*inherited.begin())));
    return candidate;
  }

  const Subject& subject_;
  const cluster::ClusterSpec& spec_;
  const Layout& layout_;
  std::vector<scenario::ObjectView> stated_;  // the first groups; those of a checkpoint follow
  std::vector<std::int32_t> rack_sizes_;      // in brokers, without empty racks
};

}  // namespace

std::vector<Candidate> topic_candidates(CauseKind cause, const Subject& subject, const Survey& survey) {
  const Topics topics(subject, *survey.layout);
  switch (cause) {
    case CauseKind::kSingleReplica: return {topics.raise_replication()};
    case CauseKind::kMinIsr: return {topics.raise_replication(), topics.lower_min_isr(2), topics.lower_min_isr(1)};
    case CauseKind::kReplicasTogether:
      return {topics.place_evenly(), topics.raise_replication(), topics.lower_min_isr(2), topics.lower_min_isr(1)};
    case CauseKind::kUnflushedData: return {topics.raise_replication(), topics.raise_min_isr()};
    default: return {};
  }
}

}  // namespace kraftsim::assess
