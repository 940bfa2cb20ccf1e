// The part of ZookeeperCluster that passes the states of partitions to the data plane, and its ISR changes back.
#include <algorithm>
#include <utility>

#include "sim/model/zookeeper/cluster.hpp"
#include "sim/model/zookeeper/detail/topic_config.hpp"

namespace kraftsim::zookeeper {

data::MinInsync ZookeeperCluster::min_insync() const {
  return [this](std::int32_t topic) { return own_min_insync(truth_.tree(), key_of({.topic = topic}).topic); };
}

/// Brokers reject what a controller sends after its successor. Epochs begin again if ZooKeeper has lost its data.
void ZookeeperCluster::pass_on_decision(NodeId controller, const Decided& decided) {
  const bool is_current = decided.controller_epoch >= deciding_epoch_ || truth_.controller() == controller;
  if (!owns_partitions_ || !is_current) return;
  deciding_epoch_ = decided.controller_epoch;
  data_->decided(*world_, controller, *decided.states, min_insync());
}

void ZookeeperCluster::learn_partitions(NodeId broker, const Learned& learned) {
  data::News news;
  const auto add = [&](data::PartitionIndex index, data::Place place, data::PartitionState state) {
    state.min_insync = own_min_insync(truth_.tree(), key_of(place).topic);
    state.reports_ineligible = !brokers_.at(broker).obeys_kraft();
    if (data_->is_news(broker, index, state)) news.emplace_back(index, std::move(state));
  };
  const bool has_clients = !data_->partitions().empty();
  for (const auto& [place, number] : learned.states->entries) {
    const data::ClassId id = data_->classes().represented_by(place);
    const auto used = has_clients ? data_->find(place) : std::nullopt;
    if (id == data::kNoClass && !used) continue;
    const data::PartitionState& state = learned.states->states()[number];
    const bool is_own = data::contains(state.replicas, broker);
    if (learned.only_own && !is_own) continue;
    if (used) add(*used, place, state);
    if (id != data::kNoClass && (is_own || data_->concerns(broker, id))) add(data_->index_of(id), place, state);
  }
  if (data_->has_begun()) data_->learn(*world_, broker, on(kHandlerThread), std::move(news));
}

void ZookeeperCluster::reject_expansions(NodeId leader, const std::vector<IsrChange>& rejected) {
  for (const IsrChange& change : rejected) {
    const auto index = data_->find(place_of(change.key));
    if (index)
      data_->expansion_rejected(*world_, leader, *index, kraft::LeaderEpoch(change.leader_epoch), change.replica);
  }
}

void ZookeeperCluster::settle_data() {
  while (!is_migrating() && data_->has_output()) {
    for (auto& [node, reason] : data_->take_reasons()) observe(node, std::move(reason));
    for (cluster::Fact& fact : data_->take_facts()) observe(cluster::kClientNode, std::move(fact));
    for (const auto& [leader, wanted] : data_->take_isrs()) want_isrs(leader, wanted);
  }
}

void ZookeeperCluster::want_isrs(NodeId leader, const std::vector<data::DataPlane::WantedIsr>& wanted) {
  if (world_->process(leader) == world::ProcessState::kDown) return;
  std::vector<IsrChange> changes;
  for (const data::DataPlane::WantedIsr& each : wanted) {
    const auto epoch = static_cast<std::int32_t>(each.leader_epoch.value());
    const auto add_missing = [&](const data::Brokers& from, const data::Brokers& other, bool joins) {
      for (const NodeId replica : from) {
        if (data::contains(other, replica)) continue;
        for (const data::Place place : each.partitions) changes.push_back({key_of(place), replica, epoch, joins});
      }
    };
    add_missing(each.isr, each.present, /*joins=*/true);
    add_missing(each.present, each.isr, /*joins=*/false);
  }
  Effects fx;
  brokers_.at(leader).want_members(world_->local_now(leader), changes, fx);
  carry_out(leader, fx);
}

}  // namespace kraftsim::zookeeper
