// Events, the plan, elections, and what brokers are told. A job that waits is the first of the plan; everything that
// happens meanwhile queues as an event.
#include "sim/model/zookeeper/controller.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using kraft::overloaded;

// ---- what happens ----

void Controller::elect(Time now, SessionId session, Output& out) {
  session_ = session;
  post(now, Elect{}, out);
}

void Controller::session_expired() {
  resign();
  plan_.clear();
  events_.clear();
  computing_ = false;
  decoding_.clear();
}

void Controller::watch_fired(Time now, const Watch& watch, Output& out) {
  using Kind = Path::Kind;
  if (watch.path.kind == Kind::kController) post(now, Elect{}, out);
  if (!active_ || watch.kind != WatchKind::kChildren) return;
  if (watch.path.kind == Kind::kBrokerIds) post(now, BrokersChanged{}, out);
  if (watch.path.kind == Kind::kTopics) post(now, TopicsChanged{}, out);
  if (watch.path.kind == Kind::kDeleteTopics) post(now, DeletionsChanged{}, out);
}

void Controller::shutdown_requested(Time now, NodeId broker, Zxid broker_epoch, Output& out) {
  if (active_) {
    post(now, ShutdownRequested{broker, broker_epoch}, out);
  } else {
    out.reply(broker, ControlledShutdownReply{.error = kraft::Error::kNotController});
  }
}

void Controller::alter_partition(Time now, NodeId leader, const AlterPartition& request, Output& out) {
  if (active_) {
    post(now, IsrsChange{leader, request}, out);
  } else {
    out.reply(leader, AlterPartitionReply{.number = request.number, .accepted = false});
  }
}

void Controller::change_partitions(Time now, NodeId client, const AdminRequest& request, Output& out) {
  if (active_) {
    post(now, PartitionsRequested{client, request}, out);
  } else {
    out.reply(client, AdminReply{request.operation, kraft::Error::kNotController});
  }
}

/// The controller looks at its offline partitions again: from Kafka 2.0 if unclean elections become the cluster's
/// default (DynamicLogConfig), and from 2.1 also for a topic's setting (TopicConfigHandler).
void Controller::reconfigured(Time now, std::optional<bool> unclean, std::string_view release, Output& out) {
  const bool was_default = std::exchange(dynamic_unclean_election_, unclean).value_or(config_.unclean_election);
  const bool becomes_default = !was_default && unclean.value_or(config_.unclean_election);
  if (active_ && !cluster::is_before(release, becomes_default ? "2.0" : "2.1")) post(now, Reconfigured{}, out);
}

void Controller::results(Time now, std::vector<Result> results, Output& out) {
  ENSURE(!plan_.empty(), "nothing was asked");
  for (const Result& result : results) last_write_ = std::max(last_write_, result.created);
  const auto to_decode = std::ranges::count_if(results, [](const Result& r) { return r.data != nullptr; });
  if (to_decode == 0) return run(now, &results, out);
  decoding_ = std::move(results);
  computing_ = true;
  out.compute = costs_.take(Service::kControllerAnswer, to_decode);
}

std::int64_t Controller::outdated_partitions(const ZnodeTree& tree) const {
  if (!ready_ || !plan_.empty()) return 0;
  std::int64_t outdated = 0;
  for (const auto& [topic, partitions] : topics_) {
    for (std::int32_t index = 0; const Partition& partition : partitions) {
      const Znode* const stored = tree.find(state_path({topic, index++}));
      if (stored == nullptr || partition.version < 0 || stored->version <= partition.version) continue;
      if (!to_delete_.contains(topic) && as<PartitionState>(stored->data).isr != partition.state.isr) ++outdated;
    }
  }
  return outdated;
}

void Controller::timer(Time now, Output& out) {
  if (imbalance_check_at_ > now) return;
  imbalance_check_at_ = kraft::kNever;
  post(now, ImbalanceCheckDue{}, out);
}

void Controller::computed(Time now, Output& out) {
  if (!std::exchange(computing_, false)) return;  // it was for a session that is over
  const std::vector<Result> decoded = std::exchange(decoding_, {});
  run(now, decoded.empty() ? nullptr : &decoded, out);
}

void Controller::broker_replied(Time now, NodeId broker, const ControllerReply& reply, Output& out) {
  const ControllerRequest* const request = channels_.in_flight(broker);
  const bool succeeded = request != nullptr && request->number == reply.number && reply.accepted;
  const StopReplica* const stop = succeeded ? get_if<StopReplica>(&request->body) : nullptr;
  const TopicNumber deleted = stop == nullptr ? TopicNumber{} : stop->topic;
  channels_.answered(broker, reply.number);
  check_told(broker, out);
  if (deleted != TopicNumber{}) post(now, ReplicasDeleted{broker, deleted}, out);
}

// ---- events and plans ----

void Controller::post(Time now, Event event, Output& out) {
  events_.push_back(std::move(event));
  if (plan_.empty()) run(now, nullptr, out);
}

void Controller::run(Time now, const std::vector<Result>* results, Output& out) {
  for (;;) {
    if (plan_.empty()) {
      if (events_.empty()) return;
      const Event event = std::move(events_.front());
      events_.pop_front();
      plan_for(event, out);
      continue;
    }
    // Out of the plan while it works: it may put others in its place, or end the plan.
    Job job = std::move(plan_.front());
    plan_.pop_front();
    Step step{.now = now, .out = out, .results = results};
    const Wait wait = visit([&](auto& j) { return work(j, step); }, job);
    results = nullptr;
    if (wait == Wait::kNothing) continue;
    plan_.push_front(std::move(job));
    return;
  }
}

void Controller::plan_next(std::vector<Job> jobs) {
  plan_.insert(plan_.begin(), std::make_move_iterator(jobs.begin()), std::make_move_iterator(jobs.end()));
}

void Controller::plan_for(const Event& event, Output& out) {
  if (!active_ && !holds_alternative<Elect>(event)) return;
  visit(overloaded{
                 [&](const Elect&) { plan_.push_back(FindController{}); },
                 [&](const BrokersChanged&) { plan_.push_back(ReadBrokers{}); },
                 [&](const TopicsChanged&) { plan_.push_back(ReadTopics{}); },
                 [&](const DeletionsChanged&) { plan_.push_back(ReadDeletions{}); },
                 [&](const ImbalanceCheckDue&) { plan_.push_back(CheckImbalance{}); },
                 [&](const Reconfigured&) { plan_.push_back(ElectLeaders{}); },
                 [&](const ShutdownRequested& e) { plan_shutdown(e, out); },
                 [&](const IsrsChange& e) { plan_.push_back(ChangeIsrs{.leader = e.leader, .request = e.request}); },
                 [&](const ReplicasDeleted& e) { replicas_deleted(e, out); },
                 [&](const PartitionsRequested& e) {
                   if (e.request.kind == AdminRequest::Kind::kElectUncleanLeaders) return plan_unclean_election(e);
                   e.request.kind == AdminRequest::Kind::kReassign ? plan_reassignment(e) : plan_election(e);
                 },
             },
             event);
}

/// KafkaController.doControlledShutdown; up to 1.0 one partition after the other, brokers told of each.
void Controller::plan_shutdown(const ShutdownRequested& request, Output& out) {
  const NodeId broker = request.broker;
  if (!is_live(broker) || request.broker_epoch < live_.at(broker)) {
    const auto error = is_live(broker) ? kraft::Error::kStaleBrokerEpoch : kraft::Error::kBrokerNotAvailable;
    out.reply(broker, ControlledShutdownReply{.error = error});
    return;
  }
  shutting_down_.insert(broker);
  const Partitions led = unmarked_partitions_where([&](const Partition& p) { return p.state.leader == broker; });
  const Partitions followed = unmarked_partitions_where([&](const Partition& p) {
    return p.state.leader != broker && std::ranges::find(p.replicas, broker) != p.replicas.end();
  });
  if (config_.sequential) {
    for (const PartitionKey& key : led) plan_.push_back(ElectLeaders{.partitions = {key}});
    for (const PartitionKey& key : followed) plan_.push_back(TakeOffline{.broker = broker, .partitions = {key}});
  } else {
    if (!led.empty()) plan_.push_back(ElectLeaders{.partitions = led});
    plan_.push_back(StopFollowers{broker});
    if (!followed.empty()) plan_.push_back(TakeOffline{.broker = broker, .partitions = followed});
  }
  plan_.push_back(AnswerShutdown{broker});
}

/// What a plan was for is over: it ends here, and so does everything that only the active controller deals with.
void Controller::resign() {
  if (!active_) return;
  active_ = false;
  ready_ = false;
  plan_.clear();
  live_.clear();
  know_live_.clear();
  shutting_down_.clear();
  topics_.clear();
  to_delete_.clear();
  reassigning_.clear();
  wanted_.clear();
  untold_.clear();
  imbalance_check_at_ = kraft::kNever;
  channels_.clear();
}

bool Controller::resign_if_moved(Step& step) {
  // The first change of every write is the check of /controller_epoch.
  const auto is_fenced = [](const Result& result) { return result.error != Error::kNone && result.failed == 0; };
  if (step.results == nullptr) return false;
  const auto fenced = std::ranges::find_if(*step.results, is_fenced);
  if (fenced == step.results->end()) return false;
  step.out.facts.emplace_back(self_, reasons::rejected_by_server(fenced->error));
  resign();
  plan_.push_front(FindController{});
  return true;
}

Controller::Wait Controller::ask(Step& step, std::vector<Request> requests) {
  ENSURE(step.out.group.empty());
  step.out.group = std::move(requests);
  return Wait::kResults;
}

Controller::Wait Controller::compute(Step& step, const Partitions& partitions, bool elects) {
  computing_ = true;
  std::int64_t replicas = 0;
  for (const PartitionKey& key : partitions) replicas += std::ssize(at(key).replicas);
  Duration work = costs_.take(Service::kControllerReplica, replicas);
  const std::int64_t requests = std::exchange(requests_made_, 0);
  if (config_.sequential) work += costs_.take(Service::kControllerTell, requests);
  if (config_.sequential && elects) {
    std::int64_t all = 0;
    for (const auto& [topic, its_partitions] : topics_) all += std::ssize(its_partitions);
    work += costs_.take(Service::kControllerLog, all * std::ssize(partitions));
  }
  step.out.compute = work;
  return Wait::kComputing;
}

Request Controller::checked(Change change) const {
  return Write{{Check{path(Path::Kind::kControllerEpoch), epoch_version_}, std::move(change)}};
}

// ---- election ----

Controller::Wait Controller::work(FindController& job, Step& step) {
  const Path controller = path(Path::Kind::kController);
  switch (job.stage) {
    case Stage::kBegin:
      job.stage = Stage::kListed;
      return ask(step, {exists(controller, true)});
    case Stage::kListed:
      job.stage = Stage::kRead;
      return ask(step, {get(controller)});
    case Stage::kRead: break;
    case Stage::kWritten:
    case Stage::kComputed: ENSURE(false); break;
  }
  const Result& found = step.results->front();
  if (found.error == Error::kNoNode) {
    resign();
    plan_.push_front(Claim{});
  } else if (as<ControllerData>(found.data).broker != self_) {
    resign();
  } else if (!active_ && found.owner == session_) {
    plan_.push_front(Claim{.own = true});
  }
  return Wait::kNothing;
}

Controller::Wait Controller::work(Claim& job, Step& step) {
  const Path epoch_path = path(Path::Kind::kControllerEpoch);
  if (job.stage == Stage::kBegin) {
    job.stage = Stage::kRead;
    return ask(step, {get(epoch_path)});
  }
  const Result& result = step.results->front();
  if (job.stage == Stage::kRead) {
    job.epoch = as<ControllerEpochData>(result.data).epoch;
    job.version = result.version;
    if (!job.own) {
      job.stage = Stage::kWritten;
      step.out.facts.emplace_back(
          self_, cluster::RoundStarted{cluster::RoundType::kZnode, job.epoch + 1, "/controller deleted"});
      const auto next = kraft::share<Data>(ControllerEpochData{job.epoch + 1});
      return ask(step, {Write{{Create{path(Path::Kind::kController), kraft::share<Data>(ControllerData{self_}), true},
                               SetData{epoch_path, next, job.version}}}});
    }
  } else if (result.error != Error::kNone) {
    const auto why =
        result.error == Error::kNodeExists ? cluster::VoteResult::kNodeExists : cluster::VoteResult::kError;
    step.out.facts.emplace_back(self_, cluster::VoteDecided{cluster::RoundType::kZnode, job.epoch + 1, self_, why});
    plan_.push_front(FindController{});  // somebody was faster
    return Wait::kNothing;
  } else {
    ++job.epoch;
    ++job.version;
  }
  active_ = true;
  epoch_ = job.epoch;
  epoch_version_ = job.version;
  plan_failover();
  return Wait::kNothing;
}

/// KafkaController.onControllerFailover.
void Controller::plan_failover() {
  plan_.push_back(ReadSmallThings{});
  plan_.push_back(ReadBrokers{.failover = true});
  plan_.push_back(ReadTopics{.failover = true});
  plan_.push_back(WatchBrokers{});
  plan_.push_back(ReadStates{});
  plan_.push_back(ReadDeletions{});
  plan_.push_back(TellAll{});
}

Controller::Wait Controller::work(FinishFailover&, Step& step) {
  ready_ = true;
  step.out.facts.emplace_back(self_, cluster::ActiveControllerChanged{self_});
  for (const NodeId broker : live_brokers()) untold_[broker] = channels_.last_number();
  for (const NodeId broker : live_brokers()) check_told(broker, step.out);
  for (const TopicNumber topic : marked_topics()) begin_deletion(topic, step.out);
  resume_reassignments();
  return Wait::kNothing;
}

// ---- telling brokers ----

std::vector<NodeId> Controller::live_brokers() const {
  std::vector<NodeId> brokers;
  brokers.reserve(live_.size());
  for (const auto& [broker, zxid] : live_) brokers.push_back(broker);
  return brokers;
}

void Controller::send(NodeId broker, Channels::Body&& body) {
  ++requests_made_;
  if (auto* update = get_if<UpdateMetadata>(&body)) {
    if (know_live_.insert(broker).second) update->live_brokers = live_brokers();
    if (update->partitions > 0) update->covers = last_write_;
  }
  channels_.send(broker, self_, epoch_, std::move(body));
}

void Controller::tell(const Partitions& partitions, const std::vector<NodeId>& brokers, UpdateMetadata extra,
                      const LeaderNews& news) {
  data::PartitionUpdates states = states_of(partitions);
  states.is_complete = news.scope == LeaderAndIsr::Scope::kAll;
  for (const TopicNumber topic : extra.deleted) states.deleted_topics.push_back(place_of({.topic = topic}).topic);
  extra.states = decide(std::move(states));
  tell_leaders(partitions, extra.states, brokers, news);
  extra.partitions = std::ssize(partitions);
  extra.created = led_topics(partitions);
  for (const NodeId broker : brokers) send(broker, extra);
}

data::PartitionUpdates Controller::states_of(const Partitions& partitions) const {
  data::PartitionUpdates states;
  states.entries.reserve(partitions.size());
  for (const PartitionKey& key : partitions) {
    const auto& [replicas, state, version] = at(key);
    if (version < 0 || to_delete_.contains(key.topic)) continue;
    data::PartitionState told{.replicas = {replicas.begin(), replicas.end()},
                              .isr = {state.isr.begin(), state.isr.end()},
                              .now = {state.leader, kraft::LeaderEpoch(state.leader_epoch)},
                              .version = version};
    std::ranges::copy_if(replicas, std::back_inserter(told.active), [&](NodeId replica) { return may_lead(replica); });
    states.add(place_of(key), told);
  }
  return states;
}

States Controller::decide(data::PartitionUpdates states) {
  decided_.push_back({epoch_, std::make_shared<const data::PartitionUpdates>(std::move(states))});
  return decided_.back().states;
}

void Controller::flush(Time now, Effects& fx) {
  std::ranges::move(decided_, std::back_inserter(fx.decided));
  decided_.clear();
  channels_.flush(now, self_, fx);
}

void Controller::tell_leaders(const Partitions& partitions, const States& states, const std::vector<NodeId>& brokers,
                              const LeaderNews& news) {
  DenseMap<NodeId, LeaderAndIsr> requests;
  requests.reserve(racks_.size());
  for (const PartitionKey& key : partitions) {
    const Partition& partition = at(key);
    if (partition.version < 0) continue;
    for (const NodeId replica : partition.replicas) {
      LeaderAndIsr& request = requests[replica];
      ++request.partitions;
      const NodeId leader = partition.state.leader;
      if (news.epochs && leader != kNoLeader) ++(leader == replica ? request.led : request.followed);
    }
  }
  for (const NodeId broker : brokers) {
    if (const auto request = requests.find(broker); request != requests.end()) {
      request->second.scope = news.scope;
      request->second.states = states;
      send(broker, std::move(request->second));
    }
  }
}

void Controller::reached(cluster::Phase phase, Output& out) const {
  out.facts.emplace_back(self_, cluster::PhaseReached{.phase = phase, .epoch = epoch_, .cause = {}});
}

void Controller::check_told(NodeId broker, Output& out) {
  const auto untold = untold_.find(broker);
  if (untold == untold_.end() || !channels_.has_answered(broker, untold->second)) return;
  untold_.erase(untold);
  if (is_live(broker)) out.facts.emplace_back(broker, cluster::BrokerServed{self_});
  if (untold_.empty()) reached(cluster::Phase::kLastBrokerTold, out);
}

std::vector<Replicas> Controller::assign(TopicNumber topic, std::int32_t partitions, std::int32_t replication) const {
  Racks usable;
  for (const auto& [broker, zxid] : live_) {
    if (may_lead(broker)) usable[broker] = racks_.at(broker);
  }
  return place(usable, partitions, replication, topic.value());
}

cluster::ControlPlane::MetadataCounts Controller::counts() const {
  cluster::ControlPlane::MetadataCounts counts{.topics = std::ssize(topics_), .active_brokers = std::ssize(live_)};
  for (const auto& [topic, partitions] : topics_) {
    counts.partitions += std::ssize(partitions);
    if (to_delete_.contains(topic)) continue;
    counts.offline_partitions += std::ranges::count_if(
        partitions, [&](const Partition& p) { return p.version >= 0 && !is_live(p.state.leader); });
    for (std::int32_t number = 0; const Partition& partition : partitions) {
      // ControllerContext.hasPreferredLeader: a replica that a reassignment adds counts once it is in the ISR.
      const NodeId preferred = partition.replicas.front();
      const auto moving = reassigning_.find({topic, number++});
      const bool is_added = moving != reassigning_.end() && std::ranges::contains(moving->second.adding, preferred);
      const bool is_imbalanced =
          is_added ? std::ranges::contains(partition.state.isr, preferred) : partition.state.leader != preferred;
      if (partition.version >= 0 && is_imbalanced) ++counts.imbalanced_partitions;
    }
  }
  return counts;
}

std::string Controller::describe() const {
  if (!active_) return "standby";
  return fmt::format("controller e{}{} brokers={} topics={} events={} jobs={}", epoch_, ready_ ? "" : " loading",
                     live_.size(), topics_.size(), events_.size(), plan_.size());
}

}  // namespace kraftsim::zookeeper
