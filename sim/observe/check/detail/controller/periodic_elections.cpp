// An election is overdue only if it has been possible in every step since the partition was chosen.
#include "sim/observe/check/detail/controller/periodic_elections.hpp"

#include <algorithm>

#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {

PeriodicElections::PeriodicElections(const kraft::node::ControllerConfig& config)
    : rules_(config.elections),
      tasks_{Task{.interval = config.leader_imbalance_check_interval},
             Task{.is_unclean = true,
                  .interval = rules_.heeds_unclean ? config.unclean_election_interval : kraft::Duration::zero()}} {}

std::optional<Finding> PeriodicElections::check(const kraft_host::ControllerStep& step) {
  for (Task& task : tasks_) {
    if (task.interval == kraft::Duration::zero() || !is_overdue(task, step)) continue;
    task.overdue.reset();
    return Finding{
        .info = &kInfo,
        .detail = *failure("n", step.node, " has not elected ", task.is_unclean ? "an unclean" : "the preferred",
                           " leader for ", *task.pending, ": ", *step.after->partition(*task.pending))};
  }
  return std::nullopt;
}

bool PeriodicElections::is_pending(const Task& task, const kraft::metadata::Image& image,
                                   const kraft::metadata::TopicPartition& id) const {
  const kraft::metadata::Partition* partition = image.partition(id);
  if (partition == nullptr) return false;
  const auto can_serve = [&](kraft::NodeId replica) { return image.can_serve(*partition, replica); };
  if (task.is_unclean) {
    return partition->leader == kraft::records::kNoLeader && std::ranges::any_of(partition->replicas, can_serve) &&
           kraft::metadata::rules_of(image, id.topic_id, rules_).unclean;
  }
  const kraft::NodeId preferred = partition->replicas.front();
  return partition->leader != preferred && kraft::metadata::contains(partition->isr, preferred) && can_serve(preferred);
}

bool PeriodicElections::is_overdue(Task& task, const kraft_host::ControllerStep& step) const {
  const auto candidates = [&](const kraft::metadata::Image& image) -> const auto& {
    return task.is_unclean ? image.leaderless : image.displaced;
  };
  // A task that elects only some of the partitions in each run is making progress.
  const bool has_elected = step.timer_was_due && candidates(*step.after).size() < candidates(*step.before).size();
  if (task.pending && (has_elected || !is_pending(task, *step.after, *task.pending))) task.pending.reset();
  if (!task.pending && step.now >= task.next_scan) {
    task.next_scan = step.now + task.interval;
    task.overdue.reset();
    for (const auto& [id, unit] : candidates(*step.after)) {
      if (!is_pending(task, *step.after, id)) continue;
      task.pending = id;
      break;
    }
  }
  return task.pending && step.wake_at > step.now && task.overdue.observe(step.now, task.interval, step.wake_at);
}

}  // namespace kraftsim::check
