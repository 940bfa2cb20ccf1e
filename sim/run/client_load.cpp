// Operations are numbered in the order in which they are asked for; the topics of a load are named after theirs.
#include "sim/run/client_load.hpp"

#include "sim/run/due.hpp"

namespace kraftsim::scenario {

using cluster::Operation;

ClientLoad::ClientLoad(const cluster::ClusterSpec& spec, std::uint64_t seed)
    : spec_(&spec),
      rng_(kraft::Rng::stream(seed, 0, "workload")),
      topics_(spec.workload.create_topics.size()) {
  for (const cluster::CreateTopicsLoad& load : spec.workload.create_topics) callers_.emplace_back(load.clients);
  callers_.insert(callers_.end(), spec.workload.administration.size(), cluster::AdminCallers(0));
}

std::size_t count_quorum_changes(const cluster::Workload& workload) {
  ENSURE(std::ranges::is_partitioned(workload.requests, &cluster::OperatorRequest::changes_quorum));
  return static_cast<std::size_t>(std::ranges::count_if(workload.requests, &cluster::OperatorRequest::changes_quorum));
}

void ClientLoad::begin(world::World& world, Time start, const cluster::TimerPhases& phases) {
  start_ = start;
  const auto first = [&](std::string_view task, std::size_t load, kraft::Duration every) {
    return start + phases.tasks(cluster::kClientNode, load)(task, every, every).value_or(every);
  };
  const cluster::Workload& workload = spec_->workload;
  for (std::size_t i = 0; i < workload.create_topics.size(); ++i) {
    schedule(world, first("create topic", i, workload.create_topics[i].every), Due::kCreateTopic, i);
  }
  const std::size_t quorum_changes = count_quorum_changes(workload);
  for (std::size_t i = 0; i < workload.requests.size(); ++i) {
    const bool is_action = i >= quorum_changes;
    schedule(world, start + workload.requests[i].at, is_action ? Due::kOperatorAction : Due::kQuorumChange,
             is_action ? i - quorum_changes : i);
  }
  for (std::size_t i = 0; i < workload.administration.size(); ++i) {
    schedule(world, first("administer", i, workload.administration[i].every), Due::kAdminister, i);
  }
}

std::vector<Operation> ClientLoad::create_topic(std::size_t load, cluster::ControlPlane& plane) {
  world::World& world = plane.world();
  const cluster::CreateTopicsLoad& what = spec_->workload.create_topics[load];
  const auto is_over = [&](Time at) { return what.until && at - start_ > *what.until; };
  if (is_over(world.now())) return {};
  schedule(world, world.now() + what.every, Due::kCreateTopic, load);
  if (callers_[load].is_full() || spec_->brokers.empty()) return {};
  std::deque<std::string>& topics = topics_[load];
  const bool enough = topics.size() >= static_cast<std::size_t>(what.keep);
  // Of clients that wait for their answers, one call is one client's turn.
  if (enough && what.clients > 0) return delete_topic(load, world.now());
  // A deletion at the same instant would queue behind the creation in some runs, and double its latency there.
  const Time deletion = world.now() + what.every / 2;
  if (enough && !is_over(deletion)) schedule(world, deletion, Due::kDeleteTopic, load);
  topics.push_back("w" + std::to_string(load) + "-" + std::to_string(operations_ + 1));
  return calls(load, Operation::Kind::kCreateTopic, topics.back(), world.now());
}

std::vector<Operation> ClientLoad::delete_topic(std::size_t load, Time now) {
  const std::string oldest = std::move(topics_[load].front());
  topics_[load].pop_front();
  return calls(load, Operation::Kind::kDeleteTopic, oldest, now);
}

/// Different entries have different clients.
std::uint32_t ClientLoad::next_client(std::size_t entry, Time now) {
  return static_cast<std::uint32_t>(entry) + callers_[entry].begin(operations_ + 1, now);
}

void ClientLoad::answered(std::uint64_t operation, Time now) {
  for (cluster::AdminCallers& callers : callers_) callers.end(operation, now);
  std::erase(quorum_changes_, operation);
}

std::vector<Operation> ClientLoad::calls(std::size_t load, Operation::Kind kind, const std::string& topic, Time now) {
  const cluster::CreateTopicsLoad& what = spec_->workload.create_topics[load];
  std::vector<Operation> operations;
  std::uint32_t client = next_client(load, now);
  for (std::int32_t rival = 0; rival <= what.rivals; ++rival) {
    operations.push_back({.id = ++operations_,
                          .kind = kind,
                          .topic = topic,
                          .partitions = what.partitions,
                          .replication = what.replication,
                          .client = client++});
  }
  return operations;
}

Operation ClientLoad::change_quorum(const cluster::QuorumChange& change) {
  quorum_changes_.push_back(++operations_);
  return {.id = operations_, .kind = Operation::Kind::kChangeQuorum, .topic = {}, .change = change};
}

std::optional<Operation> ClientLoad::administer(std::size_t load, cluster::ControlPlane& plane) {
  world::World& world = plane.world();
  const cluster::AdministrationLoad& what = spec_->workload.administration[load];
  schedule(world, world.now() + what.every, Due::kAdminister, load);
  if (spec_->brokers.empty()) return std::nullopt;
  const std::uint32_t client = next_client(topics_.size() + load, world.now());
  return Operation{.id = ++operations_,
                   .kind = Operation::Kind::kAdminister,
                   .topic = {},
                   .draw = rng_.next(),
                   .load = what,
                   .client = client};
}

}  // namespace kraftsim::scenario
