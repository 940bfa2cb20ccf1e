// Partitions with the same replication settings and the same clients form a stratum. The sample of a stratum has every
// leader with each of its followers, because one partition that waits holds back all Produce requests to its leader.
// It depends on the placement alone, and so not on the order of the topics.
#include "sim/model/data/client_sample.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/rng.hpp"
#include "sim/model/spec/client_topics.hpp"
#include "sim/model/spec/write_size.hpp"

namespace kraftsim::data {
namespace sampling {
namespace {

/// With more leaders, their pairs would take minutes to simulate. Each broker is then a follower at least once.
constexpr std::size_t kMostLeadersForPairs = 128;

/// The partitions of a stratum that have the same list of replicas.
struct Placement {
  std::vector<Place> first{};  // at most kSmallestSample of them
  std::int64_t partitions = 0;
  std::int64_t taken = 0;   // into the sample
  std::int64_t weight = 0;  // of these together
};

/// Chooses among the placements of one stratum, leader by leader, so that all brokers are used about equally often.
class Stratum {
 public:
  void add(const Brokers& replicas, Place place) {
    Placement& placement = by_leader_[replicas.front()][replicas];
    if (placement.partitions++ < cluster::kSmallestSample) placement.first.push_back(place);
    ++partitions_;
    roles_.resize(std::max(roles_.size(), position(std::ranges::max(replicas)) + 1));
  }
  [[nodiscard]] std::int64_t partitions() const { return partitions_; }

  /// Takes at least so many partitions, and returns them with their weights.
  [[nodiscard]] std::map<Place, std::int64_t> sample(std::int64_t least) {
    for (bool more = true; more;) {
      more = false;
      for (auto& [leader, placements] : by_leader_) more = take_best(placements, taken_ < least) || more;
    }
    std::map<Place, std::int64_t> weights;
    for (auto& [leader, placements] : by_leader_) {
      spread_the_rest(placements);
      for (const auto& [replicas, placement] : placements) {
        for (std::int64_t i = 0; i < placement.taken; ++i) {
          weights[placement.first[static_cast<std::size_t>(i)]] = (placement.weight + i) / placement.taken;
        }
      }
    }
    return weights;
  }

 private:
  using Placements = std::map<Brokers, Placement>;
  /// What a broker does in the sample.
  struct Roles {
    std::int64_t follows = 0;       // so many partitions
    std::vector<bool> followers{};  // of those that it leads, by position; empty if it leads none
  };

  static std::size_t position(NodeId broker) {
    return static_cast<std::size_t>(broker.value() - cluster::kFirstBroker);
  }
  [[nodiscard]] const Roles& roles_of(NodeId broker) const { return roles_[position(broker)]; }

  /// The number of roles and pairs that the sample lacks and that these replicas have.
  [[nodiscard]] int gain(const Brokers& replicas) const {
    const std::vector<bool>& paired = roles_of(replicas.front()).followers;
    int gain = paired.empty() ? 1 : 0;
    for (const NodeId follower : std::span(replicas).subspan(1)) {
      if (roles_of(follower).follows == 0) ++gain;
      if (by_leader_.size() <= kMostLeadersForPairs && (paired.empty() || !paired[position(follower)])) ++gain;
    }
    return gain;
  }

  /// False if none adds anything, unless `needs_more`.
  bool take_best(Placements& placements, bool needs_more) {
    const auto merit = [&](const Placements::value_type& each) {
      const auto& [replicas, placement] = each;
      std::int64_t uses = 0;
      for (const NodeId follower : std::span(replicas).subspan(1)) uses += roles_of(follower).follows;
      const bool remains = placement.taken < std::ssize(placement.first);
      return std::tuple(remains, gain(replicas), -placement.taken, -uses, placement.partitions);
    };
    auto best = placements.begin();
    auto most = merit(*best);
    for (auto each = std::next(best); each != placements.end(); ++each) {
      if (const auto its = merit(*each); its > most) std::tie(best, most) = std::pair(each, its);
    }
    if (!std::get<0>(most) || (std::get<1>(most) == 0 && !needs_more)) return false;
    const Brokers& replicas = best->first;
    ++best->second.taken;
    ++taken_;
    std::vector<bool>& paired = roles_[position(replicas.front())].followers;
    paired.resize(roles_.size());
    for (const NodeId follower : std::span(replicas).subspan(1)) {
      ++roles_[position(follower)].follows;
      paired[position(follower)] = true;
    }
    return true;
  }

  /// A placement that is not in the sample adds its weight to the one of its leader that has most of its followers.
  static void spread_the_rest(Placements& placements) {
    std::vector<Placements::value_type*> sampled;
    for (auto& each : placements) {
      if (each.second.taken == 0) continue;
      each.second.weight = each.second.partitions;
      sampled.push_back(&each);
    }
    for (const auto& other : placements) {
      if (other.second.taken > 0) continue;
      const auto likeness = [&](const Placements::value_type* each) {
        const auto shared = std::ranges::count_if(other.first, [&](NodeId b) { return contains(each->first, b); });
        return std::pair(shared, -each->second.weight);
      };
      std::ranges::max(sampled, {}, likeness)->second.weight += other.second.partitions;
    }
  }

  std::map<NodeId, Placements> by_leader_;
  std::int64_t partitions_ = 0;
  std::int64_t taken_ = 0;
  std::vector<Roles> roles_;  // by the position of the broker
};

struct StratumKey {
  std::vector<bool> clients{};  // that use it
  std::int32_t replication = 0;
  std::int32_t min_insync = 0;
  bool has_alternatives = false;  // its topics have several partitions
  std::optional<Place> only{};    // a partition that an entry has asked for stands for itself
  friend auto operator<=>(const StratumKey&, const StratumKey&) = default;
};

std::map<StratumKey, Stratum> strata_of(const cluster::ClusterSpec& spec, const PartitionClasses& classes) {
  const std::vector<cluster::DataClients>& all = spec.workload.data_clients;
  std::vector<std::int64_t> counted(all.size());
  std::map<StratumKey, Stratum> strata;
  for (const cluster::InitialTopic& topic : cluster::lasting_topics(spec)) {
    StratumKey key{.clients = std::vector<bool>(all.size()),
                   .replication = topic.group->replication,
                   .min_insync = topic.group->min_insync,
                   .has_alternatives = topic.group->partitions > 1};
    std::vector<bool> uses_topic;
    uses_topic.reserve(all.size());
    for (const cluster::DataClients& clients : all) uses_topic.push_back(cluster::uses(clients, topic));
    auto stratum = strata.end();
    for (Place place{topic.number, 0}; place.partition < topic.group->partitions; ++place.partition) {
      key.only.reset();
      for (std::size_t client = 0; client < all.size(); ++client) {
        key.clients[client] = uses_topic[client] && counted[client]++ < all[client].partitions;
        if (key.clients[client] && !all[client].is_sampled) key.only = place;
      }
      if (std::ranges::count(key.clients, true) == 0) break;
      if (stratum == strata.end() || stratum->first != key) stratum = strata.try_emplace(key).first;
      stratum->second.add(classes.key(classes.class_of(place)).replicas, place);
    }
  }
  return strata;
}

}  // namespace
}  // namespace sampling

Place offsets_place(const cluster::ClusterSpec& spec, std::int32_t client, std::uint64_t seed) {
  const std::vector<cluster::InitialTopic> topics = cluster::lasting_topics(spec);
  const auto offsets = std::ranges::find(topics, cluster::kOffsetsTopic, &cluster::InitialTopic::name);
  ENSURE(offsets != topics.end(), "a consumer group needs the offsets topic");
  kraft::Rng rng = kraft::Rng::stream(seed, client, "group.partition");
  const std::uint64_t partition = rng.below(static_cast<std::uint64_t>(offsets->group->partitions));
  return {.topic = offsets->number, .partition = static_cast<std::int32_t>(partition)};
}

std::vector<Place> lasting_places(const cluster::ClusterSpec& spec) {
  std::vector<Place> places;
  for (const cluster::InitialTopic& topic : cluster::lasting_topics(spec)) {
    for (std::int32_t partition = 0; partition < topic.group->partitions; ++partition) {
      places.push_back({topic.number, partition});
    }
  }
  return places;
}

ClientSample draw_sample(const cluster::ClusterSpec& spec, const PartitionClasses& classes,
                         const std::vector<Place>& others) {
  struct Sampled {
    const sampling::StratumKey* stratum = nullptr;
    std::int64_t weight = 0;
    std::int32_t pool = 0;
  };
  const std::vector<cluster::DataClients>& all = spec.workload.data_clients;
  std::map<Place, Sampled> sampled;
  for (const Place place : others) sampled[place] = {};
  auto strata = sampling::strata_of(spec, classes);
  std::int32_t pool = 0;  // of strata, below those of the topics
  for (auto& [key, stratum] : strata) {
    std::int64_t least = 0;  // its part of the smallest sample of any of its clients
    for (std::size_t client = 0; client < all.size(); ++client) {
      const std::int64_t total = all[client].partitions;
      if (key.clients[client])
        least = std::max(least, (cluster::kSmallestSample * stratum.partitions() - 1) / total + 1);
    }
    const std::map<Place, std::int64_t> weights = stratum.sample(least);
    const bool mixes_topics = key.has_alternatives && std::ssize(weights) < stratum.partitions();
    --pool;
    for (const auto& [place, weight] : weights) sampled[place] = {&key, weight, mixes_topics ? pool : place.topic};
  }

  ClientSample sample{.clients = std::vector<ClientPartitions>(all.size())};
  for (const auto& [place, each] : sampled) {
    for (std::size_t client = 0; client < all.size(); ++client) {
      ClientPartitions& partitions = sample.clients[client];
      const bool is_used = each.stratum != nullptr && each.stratum->clients[client];
      if (is_used) partitions.used.emplace_back(static_cast<std::int32_t>(sample.places.size()));
      partitions.weights.push_back(is_used ? each.weight : 0);
      partitions.pools.push_back(each.pool);
    }
    sample.places.push_back(place);
  }
  return sample;
}

}  // namespace kraftsim::data
