// Records the other clusters that the input may describe, as `deployment.alternatives`: an older release, and the
// defaults of another node. An assessment simulates each of them.
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/import/detail/importer.hpp"

namespace kraftsim::tools {

/// A topic gets the defaults of the broker that creates it automatically, or else of the active controller.
void Importer::check_creation_defaults() {
  const std::string key = keys::kDefaultReplicationFactor.name;
  const Properties usual = usual_broker_settings();
  const bool creates_automatically = config_boolean(usual.value("auto.create.topics.enable")).value_or(true);
  const std::int64_t simulated = config_integer(usual.value(key)).value_or(1);
  const std::int64_t min_isr = config_integer(usual.value(keys::kMinInsyncReplicas.name)).value_or(1);
  std::int64_t lowest = simulated;
  for (const QuorumNode& node : quorum_.nodes) {
    if (node.settings.empty()) continue;
    const bool is_set = node.settings.contains(key);
    const std::int64_t own = is_set ? config_integer(node.settings.value(key)).value_or(simulated) : 1;
    if (!is_broker(node)) {
      if (own >= simulated || own > min_isr) continue;
      deployment_.conditions.insert(fmt::format(
          "no client leaves a new topic's replication factor to the controllers, whose {} is {}", key, own));
    } else if (deployment_.topics.empty()) {
      if (own < 1 || own >= lowest) continue;
      lowest = own;
      alternatives_ = {{.doubt = fmt::format("the nodes differ in {}, and any of them may create a topic", key),
                        .assumed = fmt::format("the usual {}", simulated),
                        .other = fmt::format("the {} of node {}", own, node.id.value()),
                        .set = {fmt::format("/workload/0/create_topics/replication={}", own)}}};
    } else if (!is_set && creates_automatically) {
      deployment_.conditions.insert(
          fmt::format("no topic is created automatically, which would give it one replica ({})", key));
    }
  }
  // The usual values are checked as single points of failure.
  for (const char* factor_key : {keys::kDefaultReplicationFactor.name, keys::kOffsetsTopicReplicationFactor.name,
                                 "transaction.state.log.replication.factor"}) {
    if (factor_key == key && deployment_.topics.empty()) continue;
    for (const QuorumNode& node : quorum_.nodes) {
      const auto own = config_integer(node.settings.value(factor_key));
      if (!is_broker(node) || !own || *own > min_isr || own >= config_integer(usual.value(factor_key))) continue;
      report_.withhold_pass(
          fmt::format("{} leaves no replica to spare on some brokers, and any of them may create a topic", factor_key),
          "node " + line(node.id));
    }
  }
}

/// ZooKeeper mode is tried with the last release before KIP-537 changed the default timeouts. Kafka 3.3 fails almost
/// any KRaft cluster (KAFKA-14392), so an assessment makes that release a condition instead.
void Importer::add_release_alternative(const Document& scenario) {
  if (!release_.may_be_older) return;
  const bool is_dynamic = scenario.contains(Document::json_pointer("/cluster/controllers/kraft_version"));
  std::string older = is_dynamic ? "3.9" : "3.4";
  if (with_zookeeper_) older = "2.4";
  if (cluster::version_number(older) >= cluster::version_number(release_.simulated)) return;
  alternatives_.push_back({.doubt = "the Kafka release is unknown",
                           .assumed = "Kafka " + release_.simulated,
                           .other = "Kafka " + older,
                           .set = {fmt::format("/kafka=\"{}\"", older)}});
}

void Importer::write_alternatives(Document& scenario) {
  add_release_alternative(scenario);
  for (const scenario::Alternative& each : alternatives_) {
    scenario["deployment"]["alternatives"].push_back(
        {{"doubt", each.doubt}, {"assumed", each.assumed}, {"other", each.other}, {"set", each.set}});
  }
}

}  // namespace kraftsim::tools
