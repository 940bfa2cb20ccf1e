// The ids and the quorum membership of the Kafka nodes that containers start.
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/detail/containers/cluster.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

bool has_controller_role(const StartedNode& started) {
  return started.node.settings.has("process.roles", "controller");
}

/// node.id and broker.id are synonyms (AbstractKafkaConfig.populateSynonyms), and a negative broker.id is generated.
void normalise_id(Properties& settings) {
  const bool is_kraft = settings.contains("process.roles");
  const std::string key = is_kraft ? "node.id" : "broker.id";
  const std::string synonym = is_kraft ? "broker.id" : "node.id";
  if (settings.value("broker.id") == "-1") settings.erase("broker.id");
  if (!settings.contains(key) && settings.contains(synonym))
    settings.set(key, settings.value(synonym), settings.origin(synonym));
  if (is_kraft && is_unknown(settings.value(synonym))) settings.erase(synonym);
}

/// The id of the voter that has one of the node's host names.
std::string voter_id_of(const Deployment::Node& node) {
  std::set<std::string> hosts;
  for (const std::string& host : node.hosts) hosts.insert(support::lower(host));
  Words ids;
  for (const std::string& voter : node.settings.list("controller.quorum.voters")) {
    const std::size_t at = voter.find('@');
    if (at != std::string::npos && hosts.contains(address_host(voter.substr(at + 1))))
      ids.push_back(voter.substr(0, at));
  }
  return ids.size() == 1 ? ids.front() : "";
}

void assume_unknown_ids(std::vector<StartedNode>& nodes, Deployment& deployment) {
  const Origin reason = Origin::assumed("each node computes a distinct id at run time");
  std::set<std::string> taken;
  std::vector<StartedNode*> without_id;
  Words names;
  for (StartedNode& started : nodes) {
    Properties& settings = started.node.settings;
    const bool is_kraft = settings.contains("process.roles");
    if (is_unknown(settings.value(is_kraft ? "node.id" : "broker.id"))) {
      names.push_back(started.node.from);
      settings.erase("broker.id");
      settings.erase("node.id");
      const std::string id = has_controller_role(started) ? voter_id_of(started.node) : "";
      if (!id.empty()) settings.set("node.id", id, reason);
      if (id.empty() && is_kraft) without_id.push_back(&started);
    }
    taken.insert(settings.value(is_kraft ? "node.id" : "broker.id"));
  }
  std::ranges::stable_partition(without_id, [](const StartedNode* each) { return has_controller_role(*each); });
  int next = 0;
  for (StartedNode* started : without_id) {
    std::string id;
    for (const std::string& voter : started->node.settings.list("controller.quorum.voters")) {
      const std::string voter_id = voter.substr(0, voter.find('@'));
      if ((id.empty() || !has_controller_role(*started)) && taken.insert(voter_id).second &&
          has_controller_role(*started))
        id = voter_id;
    }
    while (id.empty()) {
      if (taken.insert(std::to_string(++next)).second) id = std::to_string(next);
    }
    started->node.settings.set("node.id", id, reason);
  }
  note_names(deployment, {Note::Kind::kAssumed, "nodes whose id is computed at run time have distinct ids"}, names);
}

/// Formatting determines only the first voters of a dynamic quorum; the others are added by an operator.
void check_initial_voters(const std::vector<StartedNode>& nodes, Deployment& deployment) {
  const StartedNode* standalone = nullptr;
  std::set<std::string> initial;
  for (const StartedNode& started : nodes) {
    for (const std::string& voter : started.initial_controllers) {
      if (!voter.starts_with("${")) initial.insert(voter.substr(0, voter.find('@')));
    }
    if (!started.is_standalone || !has_controller_role(started)) continue;
    if (standalone != nullptr) {
      throw FileError(
          fmt::format("{}: expected one cluster, found that {} and {} are both formatted with --standalone, so each "
                      "forms its own quorum; supply one of them",
                      started.node.origin.text(), standalone->node.from, started.node.from));
    }
    standalone = &started;
    initial.insert(started.node.settings.value("node.id"));
  }
  Words later;
  for (const StartedNode& started : nodes) {
    const Properties& settings = started.node.settings;
    if (has_controller_role(started) && !initial.empty() && !initial.contains(settings.value("node.id")) &&
        settings.value("controller.quorum.voters").empty()) {
      later.push_back(started.node.from);
    }
  }
  note_names(
      deployment,
      {Note::Kind::kAssumed, "controllers that are not formatted as initial voters have been added to the quorum"},
      later);
}

}  // namespace

void add_kafka_nodes(std::vector<StartedNode> nodes, Deployment& deployment) {
  for (StartedNode& started : nodes) normalise_id(started.node.settings);
  assume_unknown_ids(nodes, deployment);
  check_initial_voters(nodes, deployment);
  for (StartedNode& started : nodes) {
    Properties& settings = started.node.settings;
    std::erase_if(settings.origins, [&](const auto& each) { return !settings.contains(each.first); });
    deployment.nodes.push_back(std::move(started.node));
  }
}

}  // namespace kraftsim::tools::containers
