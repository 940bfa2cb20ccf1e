// Carries effects between a node's Raft client, its controller and its disk until nothing is left to do.
#include "tests/differential/single_voter.hpp"

#include <algorithm>
#include <utility>

namespace kraft::differential {

namespace external = kraftsim::external;

SingleVoter::SingleVoter(const node::ControllerConfig& config, std::uint64_t seed,
                         std::shared_ptr<external::Session> session)
    : session_(std::move(session)) {
  if (session_) external::set_log_level(*session_, external::LogLevel::kError);
  start_ = {.config = config,
            .self = {.id = kControllerId, .directory_id = {1, 1}},
            .configured_voters = raft::VoterSet(std::vector<raft::ReplicaKey>{{.id = kControllerId}}),
            .cluster_id = line(Uuid{1, 2}),
            .seed = seed,
            .runs_controller = true};
}

Outcome SingleVoter::take(const Step& step) {
  switch (step.kind) {
    case Step::Kind::kRestart:
      start();
      run_for(kStartup);
      break;
    case Step::Kind::kWait: run_for(kWaitDuration); break;
    case Step::Kind::kRequest: {
      const node::Rpc rpc{.from = NodeId(1),
                          .to = kControllerId,
                          .correlation_id = CorrelationId(++requests_),
                          .body = step.request,
                          .controller_id = std::nullopt};
      for_controller_.emplace_back(node::Receive{.rpc = rpc, .came = now_});
      run_for(Duration::zero());
      if (!outcome_.response) throw NodeFailure("the controller did not respond");
    }
  }
  return std::exchange(outcome_, {});
}

Ref<Image> SingleVoter::image() const {
  return session_ ? kafka_controller_->state().committed_image : native_controller_->committed_image();
}

void SingleVoter::start() {
  ++start_.seed;  // a restarted controller must not generate the same IDs again
  if (session_) {
    kafka_controller_.reset();
    kafka_raft_ = external::start_raft_client(session_, start_, disk_, now_);
    kafka_controller_ = external::attach_controller(session_, start_, *kafka_raft_, now_);
  } else {
    native_raft_.emplace(start_.config.raft, start_.self, start_.configured_voters, disk_, Rng(start_.seed), now_);
    native_controller_.emplace(start_.config, kControllerId, Rng::stream(start_.seed, 0, "placement"), now_);
  }
  raft_wakes_at_ = controller_wakes_at_ = now_;
}

void SingleVoter::run_for(Duration duration) {
  const Time end = now_ + duration;
  settle();
  while (std::min(raft_wakes_at_, controller_wakes_at_) <= end) {
    now_ = std::max(now_, std::min(raft_wakes_at_, controller_wakes_at_));
    if (raft_wakes_at_ <= now_) {
      step_raft(raft::Tick{});
    } else {
      step_controller(node::Tick{});
    }
    settle();
  }
  now_ = end;
}

void SingleVoter::settle() {
  const auto pop = [](auto& queue) {
    auto input = std::move(queue.front());
    queue.pop_front();
    return input;
  };
  while (!for_raft_.empty() || !for_controller_.empty()) {
    if (for_raft_.empty()) {
      step_controller(pop(for_controller_));
    } else {
      step_raft(pop(for_raft_));
    }
  }
}

void SingleVoter::step_raft(raft::Input&& input) {
  node::RaftEffects effects;
  if (session_) {
    kafka_raft_->step(now_, std::move(input), effects);
    collect_incidents();
  } else {
    native_raft_->step(now_, std::move(input), effects);
  }
  raft_wakes_at_ = effects.raft.wake_at;
  if (effects.news) for_controller_.emplace_back(std::move(*effects.news));
  if (!effects.raft.persist) return;
  for (const raft::Write& write : effects.raft.persist->writes) {
    raft::perform(disk_, write);
    const auto* appended = get_if<raft::AppendBatches>(&write);
    if (appended == nullptr) continue;
    for (const BatchRef& batch : appended->batches) {
      const auto* written = get_if<MetadataRecords>(&batch->records);
      if (written != nullptr) outcome_.records.insert(outcome_.records.end(), written->begin(), written->end());
    }
  }
  if (effects.raft.persist->sync) for_raft_.emplace_front(raft::Persisted{});
}

void SingleVoter::step_controller(node::Input&& input) {
  node::Effects effects;
  if (session_) {
    kafka_controller_->step(now_, std::move(input), cache_, effects);
    collect_incidents();
  } else {
    native_controller_->step(now_, std::move(input), cache_, effects);
  }
  controller_wakes_at_ = effects.wake_at;
  for (raft::Input& each : effects.to_raft) for_raft_.push_back(std::move(each));
  for (node::Rpc& response : effects.answers) outcome_.response = std::move(response.body);
}

void SingleVoter::collect_incidents() {
  const external::Incidents incidents = std::exchange(external::incidents_of(*session_), {});
  for (const external::LogLine& logged : incidents.log) outcome_.log += logged.text + "\n";
  if (incidents.fatal_fault) throw NodeFailure("Kafka's controller halted: " + *incidents.fatal_fault);
}

}  // namespace kraft::differential
