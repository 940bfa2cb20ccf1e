// Jobs that change leaders and in-sync replicas: ReplicaStateMachine, PartitionStateMachine and what calls them.
//
// A change reads the states, writes those that differ, then spends the CPU time of building the requests, then tells.
#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/zookeeper/controller.hpp"
#include "sim/model/zookeeper/detail/topic_config.hpp"

namespace kraftsim::zookeeper {

namespace {

constexpr Duration kFirstImbalanceCheck = std::chrono::seconds(5);  // KafkaController.onControllerFailover

bool contains(const Replicas& replicas, NodeId broker) {
  return std::ranges::find(replicas, broker) != replicas.end();
}

}  // namespace

// ---- reading and writing states ----

std::vector<Request> Controller::state_reads(const Partitions& partitions) {
  std::vector<Request> reads;
  reads.reserve(partitions.size());
  for (const PartitionKey& key : partitions) reads.push_back(get(state_path(key)));
  return reads;
}

void Controller::absorb_states(const Partitions& partitions, const std::vector<Result>& results) {
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    if (results[i].error != Error::kNone) continue;  // not created yet
    Partition& partition = at(partitions[i]);
    partition.state = as<PartitionState>(results[i].data);
    partition.version = results[i].version;
  }
}

Controller::Wait Controller::ask_writes(Step& step) {
  std::vector<Request> writes;
  writes.reserve(wanted_.size());
  for (auto& [key, state] : wanted_) {
    state.controller_epoch = epoch_;
    writes.push_back(checked(SetData{state_path(key), kraft::share<Data>(state), at(key).version}));
  }
  return ask(step, std::move(writes));
}

Controller::Partitions Controller::absorb_writes(const std::vector<Result>& results) {
  Partitions failed;
  std::size_t i = 0;
  for (auto& [key, state] : wanted_) {
    if (results[i++].error != Error::kNone) {
      failed.push_back(key);
      continue;
    }
    Partition& partition = at(key);
    partition.state = std::move(state);
    partition.version += 1;
  }
  wanted_.clear();
  return failed;
}

// ---- failover ----

Controller::Wait Controller::work(TellAll& job, Step& step) {
  const Partitions all = partitions_where([](const Partition&) { return true; });
  if (job.stage == Stage::kBegin) {
    job.stage = Stage::kComputed;
    reached(cluster::Phase::kStateLoaded, step.out);
    for (const NodeId broker : live_brokers()) send(broker, UpdateMetadata{});
    return compute(step, all);
  }
  tell(all, live_brokers(), {.deleted = marked_topics()}, {.scope = LeaderAndIsr::Scope::kAll, .epochs = false});
  std::set<NodeId> dead;
  for (const PartitionKey& key : all) {
    for (const NodeId replica : at(key).replicas) {
      if (!is_live(replica)) dead.insert(replica);
    }
  }
  // ReplicaStateMachine.startup comes before PartitionStateMachine.startup: what the dead led is leaderless in between.
  for (const NodeId broker : dead) plan_.push_back(TakeOffline{.broker = broker});
  for (Job& next : online_jobs()) plan_.push_back(std::move(next));
  plan_.push_back(FinishFailover{});
  plan_.push_back(ScheduleImbalanceCheck{kFirstImbalanceCheck});
  return Wait::kNothing;
}

std::vector<Controller::Job> Controller::online_jobs() const {
  std::vector<Job> jobs;
  for (const auto& [topic, partitions] : topics_) {
    const bool is_new = std::ranges::any_of(partitions, [](const Partition& p) { return p.version < 0; });
    if (is_new && !to_delete_.contains(topic)) jobs.push_back(CreatePartitions{.topic = topic});
  }
  jobs.push_back(ElectLeaders{});
  return jobs;
}

// ---- brokers that go ----

/// KafkaController.onBrokerFailure: first new leaders, then out of the ISRs, for each broker in turn.
Controller::Wait Controller::work(FailBrokers& job, Step& step) {
  std::vector<Job> jobs = online_jobs();
  for (const NodeId broker : job.brokers) {
    live_.erase(broker);
    shutting_down_.erase(broker);
    check_told(broker, step.out);
    jobs.push_back(TakeOffline{.broker = broker});
  }
  know_live_.clear();
  for (const NodeId broker : live_brokers()) send(broker, UpdateMetadata{});
  plan_next(std::move(jobs));
  return Wait::kNothing;
}

Controller::Wait Controller::work(TakeOffline& job, Step& step) {
  const NodeId broker = job.broker;
  switch (job.stage) {
    case Stage::kBegin:
      if (job.partitions.empty()) {
        job.partitions = unmarked_partitions_where([&](const Partition& p) {
          return contains(p.replicas, broker) && !(is_live(broker) && p.state.leader == broker);
        });
      }
      if (job.partitions.empty()) return Wait::kNothing;
      job.stage = Stage::kRead;
      return ask(step, state_reads(job.partitions));
    case Stage::kRead:
      absorb_states(job.partitions, *step.results);
      for (const PartitionKey& key : job.partitions) {
        const Partition& partition = at(key);
        if (!contains(partition.state.isr, broker) || is_of_later(partition)) continue;
        PartitionState& state = wanted_.insert_or_assign(wanted_.end(), key, partition.state)->second;
        if (state.leader == broker) state.leader = kNoLeader;
        if (state.isr.size() > 1) state.isr.erase(std::ranges::find(state.isr, broker));  // the last one stays
        state.leader_epoch += 1;
      }
      if (wanted_.empty()) return Wait::kNothing;
      job.stage = Stage::kWritten;
      return ask_writes(step);
    case Stage::kWritten: {
      if (resign_if_moved(step)) return Wait::kNothing;
      job.partitions.clear();
      for (const auto& [key, state] : wanted_) job.partitions.push_back(key);
      const Partitions failed = absorb_writes(*step.results);
      if (!failed.empty()) plan_.push_front(TakeOffline{.broker = broker, .partitions = failed});
      job.stage = Stage::kComputed;
      return compute(step, job.partitions);
    }
    case Stage::kComputed: tell(job.partitions, live_brokers(), {}); return Wait::kNothing;
    case Stage::kListed: ENSURE(false); break;
  }
  return Wait::kNothing;
}

/// Written by a controller of a higher epoch, which this one takes for its successor: it changes nothing there
/// (PartitionStateMachine.doElectLeaderForPartitions, ReplicaStateMachine.getTopicPartitionStatesFromZk).
bool Controller::is_of_later(const Partition& partition) const { return partition.state.controller_epoch > epoch_; }

/// OfflinePartitionLeaderElectionStrategy and, for those that shut down, the controlled one: the first replica that may
/// lead and is in the ISR. kNoLeader: there is no such replica, or the partition has a leader that may lead.
NodeId Controller::elected(const Partition& partition) const {
  if (may_lead(partition.state.leader)) return kNoLeader;
  const auto leader = std::ranges::find_if(partition.replicas, [&](NodeId replica) {
    return may_lead(replica) && contains(partition.state.isr, replica);
  });
  return leader == partition.replicas.end() ? kNoLeader : *leader;
}

/// The first live replica of an offline partition without a live in-sync replica; otherwise kNoLeader.
NodeId Controller::elected_uncleanly(const Partition& partition) const {
  if (is_live(partition.state.leader) || elected(partition) != kNoLeader) return kNoLeader;
  const auto leader = std::ranges::find_if(partition.replicas, [&](NodeId replica) { return may_lead(replica); });
  return leader == partition.replicas.end() ? kNoLeader : *leader;
}

Controller::Wait Controller::write_elected(ElectLeaders& job, Step& step) {
  for (const PartitionKey& key : job.partitions) {
    const Partition& partition = at(key);
    const NodeId clean = job.preferred ? preferred_leader(partition) : elected(partition);
    const auto unclean = job.unclean.find(key.topic);
    const bool is_unclean = clean == kNoLeader && unclean != job.unclean.end() && unclean->second;
    const NodeId leader = is_unclean ? elected_uncleanly(partition) : clean;
    if (leader == kNoLeader || is_of_later(partition)) continue;
    PartitionState& state = wanted_.insert_or_assign(wanted_.end(), key, partition.state)->second;
    state.leader = leader;
    state.leader_epoch += 1;
    if (is_unclean) state.isr = {leader};
    if (!job.preferred) std::erase_if(state.isr, [&](NodeId member) { return !may_lead(member); });
  }
  if (wanted_.empty()) return Wait::kNothing;
  job.stage = Stage::kWritten;
  return ask_writes(step);
}

Controller::Wait Controller::work(ElectLeaders& job, Step& step) {
  switch (job.stage) {
    case Stage::kBegin:
      if (job.partitions.empty()) {
        job.partitions = unmarked_partitions_where(
            [&](const Partition& p) { return p.version >= 0 && !may_lead(p.state.leader); });
      }
      if (job.partitions.empty()) return Wait::kNothing;
      job.stage = Stage::kRead;
      return ask(step, state_reads(job.partitions));
    case Stage::kRead: {
      absorb_states(job.partitions, *step.results);
      // PartitionStateMachine.collectUncleanLeaderElectionState
      for (const PartitionKey& key : job.partitions) {
        if (!job.preferred && elected_uncleanly(at(key)) != kNoLeader) job.unclean[key.topic] = job.forced;
      }
      if (job.unclean.empty() || job.forced) return write_elected(job, step);
      std::vector<Request> reads;
      for (const auto& [topic, allowed] : job.unclean)
        reads.push_back(get(topic_path(Path::Kind::kTopicConfig, topic)));
      job.stage = Stage::kListed;
      return ask(step, std::move(reads));
    }
    case Stage::kListed:
      for (std::size_t i = 0; auto& [topic, allowed] : job.unclean) {
        allowed = own_unclean_election((*step.results)[i++].data)
                      .value_or(dynamic_unclean_election_.value_or(config_.unclean_election));
      }
      return write_elected(job, step);
    case Stage::kWritten: {
      if (resign_if_moved(step)) return Wait::kNothing;
      job.partitions.clear();
      for (const auto& [key, state] : wanted_) job.partitions.push_back(key);
      const Partitions failed = absorb_writes(*step.results);
      if (!failed.empty()) {
        plan_.push_front(ElectLeaders{.partitions = failed, .preferred = job.preferred, .forced = job.forced});
      }
      job.stage = Stage::kComputed;
      return compute(step, job.partitions, /*elects=*/true);
    }
    case Stage::kComputed: tell(job.partitions, live_brokers(), {}); return Wait::kNothing;
  }
  return Wait::kNothing;
}

// ---- brokers that come ----

/// KafkaController.onBrokerStartup.
Controller::Wait Controller::work(StartBrokers& job, Step& step) {
  const auto held = [&](const Partition& p) {
    return std::ranges::any_of(p.replicas, [&](NodeId replica) { return job.brokers.contains(replica); });
  };
  if (job.stage == Stage::kBegin) {
    job.stage = Stage::kRead;
    const std::vector<NodeId> before = live_brokers();
    std::vector<Request> watches;
    for (const auto& [broker, zxid] : job.brokers) live_[broker] = zxid;
    know_live_.clear();
    // Those that live already hear who is new.
    const States states = decide(states_of(partitions_where(held)));
    for (const NodeId broker : before) send(broker, UpdateMetadata{.states = states});
    for (const auto& [broker, zxid] : job.brokers) {
      channels_.open(broker, zxid);
      watches.push_back(exists(broker_path(broker), true));
    }
    return ask(step, std::move(watches));
  }
  if (job.stage == Stage::kRead) {
    job.stage = Stage::kComputed;
    return compute(step, partitions_where(held));
  }
  std::vector<NodeId> brokers;
  for (const auto& [broker, zxid] : job.brokers) brokers.push_back(broker);
  const Partitions all = partitions_where([](const Partition&) { return true; });
  const States states = decide(states_of(all));
  tell_leaders(partitions_where(held), states, brokers, {.scope = LeaderAndIsr::Scope::kAll});
  const UpdateMetadata update{
      .partitions = std::ssize(all), .created = led_topics(all), .deleted = marked_topics(), .states = states};
  for (const NodeId broker : brokers) {
    send(broker, update);
    for (const auto& [topic, awaited] : to_delete_) {
      if (awaited.contains(broker)) delete_replicas(topic, broker);
    }
  }
  plan_next(online_jobs());
  resume_reassignments();
  return Wait::kNothing;
}

Controller::Wait Controller::work(ChangeIsrs& job, Step& step) {
  if (job.stage == Stage::kBegin) {
    for (const IsrChange& change : job.request.changes) {
      const auto& [key, member, leader_epoch, joins] = change;
      if (!topics_.contains(key.topic) || key.partition >= std::ssize(topics_.at(key.topic))) continue;
      const auto& [replicas, state, version] = at(key);
      // FENCED_LEADER_EPOCH: in its new epoch the leader no longer waits for a replica that it wanted to add.
      if (state.leader != job.leader || state.leader_epoch != leader_epoch) continue;
      if (contains(state.isr, member) == joins || member == job.leader) continue;
      if (joins && !may_lead(member)) job.ineligible.push_back(change);
      if (joins && (!may_lead(member) || !contains(replicas, member))) continue;  // a reassignment may have removed it
      const auto [wanted, is_first_change] = wanted_.try_emplace(key, state);
      if (is_first_change) job.partitions.push_back(key);
      if (joins) {
        wanted->second.isr.push_back(member);
      } else {
        std::erase(wanted->second.isr, member);
      }
    }
    if (!wanted_.empty()) {
      job.stage = Stage::kWritten;
      return ask_writes(step);
    }
  } else {
    if (resign_if_moved(step)) return Wait::kNothing;
    const Partitions failed = absorb_writes(*step.results);
    const UpdateMetadata update{.partitions = std::ssize(job.partitions) - std::ssize(failed),
                                .states = decide(states_of(job.partitions))};
    for (const NodeId broker : live_brokers()) send(broker, update);
    resume_reassignments();
  }
  step.out.reply(job.leader,
                 AlterPartitionReply{.number = job.request.number, .accepted = true, .ineligible = job.ineligible});
  return Wait::kNothing;
}

// ---- controlled shutdown ----

Controller::Wait Controller::work(StopFollowers& job, Step&) {
  const Partitions followed = unmarked_partitions_where(
      [&](const Partition& p) { return contains(p.replicas, job.broker) && p.state.leader != job.broker; });
  send(job.broker, StopReplica{.partitions = std::ssize(followed)});
  return Wait::kNothing;
}

Controller::Wait Controller::work(AnswerShutdown& job, Step& step) {
  const Partitions led = unmarked_partitions_where(
      [&](const Partition& p) { return p.state.leader == job.broker && p.replicas.size() > 1; });
  step.out.reply(job.broker, ControlledShutdownReply{.done = led.empty()});
  return Wait::kNothing;
}

}  // namespace kraftsim::zookeeper
