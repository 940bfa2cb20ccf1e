// Operations are numbered in the order in which they are asked for; the topics of a load are named after theirs.
#include "sim/run/client_load.hpp"

#include <algorithm>

#include "sim/run/due.hpp"

namespace kraftsim::scenario {

using cluster::Operation;

ClientLoad::ClientLoad(const cluster::ClusterSpec& spec, std::uint64_t seed)
    : spec_(&spec),
      rng_(kraft::Rng::stream(seed, 0, "workload")),
      topics_(spec.workload.create_topics.size()),
      asked_(spec.workload.create_topics.size()) {}

void ClientLoad::begin(world::World& world, Time start) {
  start_ = start;
  const cluster::Workload& workload = spec_->workload;
  for (std::size_t i = 0; i < workload.create_topics.size(); ++i) {
    schedule(world, start + workload.create_topics[i].every, Due::kCreateTopic, i);
  }
  for (std::size_t i = 0; i < workload.quorum_changes.size(); ++i) {
    schedule(world, start + workload.quorum_changes[i].at, Due::kQuorumChange, i);
  }
  for (std::size_t i = 0; i < workload.administration.size(); ++i) {
    schedule(world, start + workload.administration[i].every, Due::kAdminister, i);
  }
}

std::vector<Operation> ClientLoad::create_topic(std::size_t load, cluster::ControlPlane& plane) {
  world::World& world = plane.world();
  const cluster::CreateTopicsLoad& what = spec_->workload.create_topics[load];
  if (what.until && world.now() - start_ > *what.until) return {};
  schedule(world, world.now() + what.every, Due::kCreateTopic, load);
  if (what.clients > 0) {
    const auto busy = std::ranges::count(open_, load, [](const auto& open) { return open.second; });
    if (busy >= what.clients) return {};
  }
  // Who has asked a broker before goes on with it as long as its process lives.
  std::vector<cluster::NodeId>& asked = asked_[load];
  const auto is_down = [&](cluster::NodeId node) { return world.process(node) == world::ProcessState::kDown; };
  if (what.clients == 0 || std::ranges::any_of(asked, is_down)) asked.clear();
  while (asked.size() <= static_cast<std::size_t>(what.rivals)) {
    const auto brokers = plane.resolve({cluster::Target::Kind::kAnyBroker, 0}, rng_);
    if (brokers.empty()) return {};  // nobody to ask
    asked.push_back(brokers.front());
  }
  std::vector<Operation> operations;
  const auto send = [&](Operation::Kind kind, const std::string& topic) {
    for (const cluster::NodeId via : asked) {
      operations.push_back({.id = ++operations_,
                            .kind = kind,
                            .topic = topic,
                            .partitions = what.partitions,
                            .replication = what.replication,
                            .via = via});
    }
  };
  std::deque<std::string>& topics = topics_[load];
  const bool enough = topics.size() >= static_cast<std::size_t>(what.keep);
  // Of clients that wait for their answers, one call is one client's turn.
  if (what.clients == 0 || !enough) {
    topics.push_back("w" + std::to_string(load) + "-" + std::to_string(operations_ + 1));
    send(Operation::Kind::kCreateTopic, topics.back());
  }
  if (enough) {
    send(Operation::Kind::kDeleteTopic, topics.front());
    topics.pop_front();
  }
  if (what.clients > 0 && !operations.empty()) open_[operations.front().id] = load;
  return operations;
}

Operation ClientLoad::change_quorum(std::size_t change) {
  return change_quorum(spec_->workload.quorum_changes[change]);
}

Operation ClientLoad::change_quorum(const cluster::QuorumChange& change) {
  return {.id = ++operations_, .kind = Operation::Kind::kChangeQuorum, .topic = {}, .change = change};
}

std::optional<Operation> ClientLoad::administer(std::size_t load, cluster::ControlPlane& plane) {
  world::World& world = plane.world();
  const cluster::AdministrationLoad& what = spec_->workload.administration[load];
  schedule(world, world.now() + what.every, Due::kAdminister, load);
  const auto brokers = plane.resolve({cluster::Target::Kind::kAnyBroker, 0}, rng_);
  if (brokers.empty()) return std::nullopt;
  return Operation{.id = ++operations_,
                   .kind = Operation::Kind::kAdminister,
                   .topic = {},
                   .via = brokers.front(),
                   .draw = rng_.next(),
                   .throttle_bytes = what.throttle_bytes};
}

}  // namespace kraftsim::scenario
