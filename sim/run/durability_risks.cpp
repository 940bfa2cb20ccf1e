// Each protection is a list of levels, one for each node, group of topics or entry of clients. Higher is safer.
// The effective values are compared, so it does not matter where a scenario states them.
#include "sim/run/durability_risks.hpp"

#include <map>

#include "sim/model/data/config.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace {

std::map<cluster::Risk, std::vector<std::int64_t>> protection_levels(const cluster::ClusterSpec& spec) {
  using enum cluster::Risk;
  std::map<cluster::Risk, std::vector<std::int64_t>> levels;
  if (spec.brokers.empty()) return levels;
  const cluster::NodeSpec& controller = spec.coordinators.front();
  const bool is_kraft = spec.coordination == cluster::Coordination::kKraft;
  const bool has_elr = is_kraft && kraft_host::starts_with_elr(spec, controller);
  const auto min_isr_of = [&](const cluster::NodeSpec& broker) {
    return has_elr ? kraft_host::controller_min_isr(spec, controller) : keys::kMinInsyncReplicas.number(broker.config);
  };
  const cluster::NodeSpec& weakest = *std::ranges::min_element(spec.brokers, {}, min_isr_of);
  const std::int64_t min_isr = min_isr_of(weakest);
  levels[kNoElr] = {has_elr ? 1 : 0};
  levels[kLowerMinIsr] = {min_isr};
  for (const cluster::NodeSpec& node : is_kraft ? spec.coordinators : spec.brokers) {
    levels[kUncleanEnabled].push_back(-keys::kUncleanLeaderElectionEnable.number(node.config));
  }
  for (const cluster::TopicSpec& topics : spec.topics) {
    const auto stated = static_cast<std::int32_t>(topics.min_insync > 0 ? topics.min_insync : min_isr);
    levels[kLowerMinIsr].push_back(
        data::replica_config(weakest.config).effective_min_isr(stated, static_cast<std::size_t>(topics.replication)));
    levels[kFewerReplicas].push_back(topics.replication);
  }
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    if (clients.reads) continue;
    levels[kWeakerAcks].push_back(static_cast<std::int64_t>(clients.acks));
    levels[kNoIdempotence].push_back(data::client_config(clients).batch.keeps_order ? 1 : 0);
  }
  return levels;
}

}  // namespace

std::vector<cluster::Risk> durability_risks(const cluster::ClusterSpec& before, const cluster::ClusterSpec& after) {
  auto changed = protection_levels(after);
  std::vector<cluster::Risk> risks;
  for (const auto& [risk, levels] : protection_levels(before)) {
    const auto [former, lowered] = std::ranges::mismatch(levels, changed[risk], std::less_equal());
    if (former != levels.end() && lowered != changed[risk].end()) risks.push_back(risk);
  }
  return risks;
}

}  // namespace kraftsim::scenario
