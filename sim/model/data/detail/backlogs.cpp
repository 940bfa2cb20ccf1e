// A replica joins the first cohort with an equal state. Cohorts whose states converge later are not merged: their
// members move anyway when the ISR changes.
#include "sim/model/data/detail/backlogs.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

void ReplicaState::add_lag(std::int64_t change) {
  const std::int64_t most = is_bounded ? cluster::scaled(size, kMillibytesPerByte) : cluster::kSaturated;
  lag = std::clamp<std::int64_t>(lag + change, 0, most);
}

ReplicaCohorts Backlogs::cohorts_of(std::int32_t id) const {
  ReplicaCohorts cohorts;
  if (id < 0 || id >= std::ssize(classes_)) return cohorts;
  for (const Membership& replica : classes_[static_cast<std::size_t>(id)].replicas) {
    cohorts.push_back(&flows_.at({replica.follower, replica.leader}).cohorts.at(replica.cohort));
  }
  return cohorts;
}

void Backlogs::replace(std::int32_t id, std::int64_t partitions, std::span<const ReplicaState> states) {
  if (id >= std::ssize(classes_)) classes_.resize(static_cast<std::size_t>(id) + 1);
  Class& its = classes_[static_cast<std::size_t>(id)];
  const Class before = std::exchange(its, {.partitions = partitions});
  for (const Membership& replica : before.replicas) erase(replica, before.partitions);
  if (partitions == 0) return;
  for (const ReplicaState& state : states) its.replicas.push_back(insert(id, partitions, state));
}

Backlogs::Membership Backlogs::insert(std::int32_t id, std::int64_t partitions, const ReplicaState& state) {
  auto& cohorts = flows_[{state.broker, state.leader}].cohorts;
  auto cohort = std::ranges::find_if(cohorts, [&](const auto& each) { return each.second.state == state; });
  if (cohort == cohorts.end()) {
    cohort = cohorts.emplace(++last_cohort_, Cohort{.state = state, .was_behind = state.must_catch_up()}).first;
  }
  cohort->second.classes.push_back(id);
  cohort->second.partitions += partitions;
  return {state.broker, state.leader, cohort->first, cohort->second.classes.size() - 1};
}

void Backlogs::erase(const Membership& membership, std::int64_t partitions) {
  auto& cohorts = flows_.at({membership.follower, membership.leader}).cohorts;
  Cohort& cohort = cohorts.at(membership.cohort);
  const std::int32_t moved = cohort.classes.back();
  cohort.classes[membership.position] = moved;
  cohort.classes.pop_back();
  cohort.partitions -= partitions;
  for (Membership& replica : classes_[static_cast<std::size_t>(moved)].replicas) {
    if (replica.cohort == membership.cohort) replica.position = membership.position;
  }
  if (cohort.classes.empty()) cohorts.erase(membership.cohort);
}

}  // namespace kraftsim::data
