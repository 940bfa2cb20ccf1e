// A replica joins the first cohort with an equal state. Cohorts whose states converge later are not merged: their
// members move anyway when the ISR changes.
#include "sim/model/data/detail/backlogs.hpp"

#include <algorithm>

#include <boost/container/small_vector.hpp>

#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

void ReplicaState::add_lag(std::int64_t change) {
  const std::int64_t most = is_bounded ? cluster::scaled(size, kMillibytesPerByte) : cluster::kSaturated;
  lag = std::clamp<std::int64_t>(lag + change, 0, most);
}

ReplicaCohorts Backlogs::cohorts_of(std::int32_t partition) const {
  ReplicaCohorts cohorts;
  for (const Membership& replica : replicas_[static_cast<std::size_t>(partition)]) {
    cohorts.push_back(&flows_.at(replica.flow).cohorts.at(replica.cohort));
  }
  return cohorts;
}

void Backlogs::replace(std::int32_t partition, std::span<const ReplicaState> states) {
  std::vector<Membership>& present = replicas_[static_cast<std::size_t>(partition)];
  boost::container::small_vector<Membership, 4> next(states.size());
  for (const Membership& replica : present) {
    const auto same = std::ranges::find(states, flows_.at(replica.flow).cohorts.at(replica.cohort).state);
    if (same == states.end()) {
      erase(replica);
    } else {
      next[static_cast<std::size_t>(same - states.begin())] = replica;
    }
  }
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (next[i].cohort == 0) next[i] = insert(partition, states[i]);
  }
  present.assign(next.begin(), next.end());
}

Backlogs::Membership Backlogs::insert(std::int32_t partition, const ReplicaState& state) {
  const std::pair key(state.broker, state.leader);
  std::map<std::uint64_t, Cohort>& cohorts = flows_[key].cohorts;
  auto cohort = std::ranges::find_if(cohorts, [&](const auto& each) { return each.second.state == state; });
  if (cohort == cohorts.end()) cohort = cohorts.emplace(++last_cohort_, Cohort{.state = state}).first;
  cohort->second.partitions.push_back(partition);
  cohort->second.request_now();
  return {.flow = key, .cohort = cohort->first, .position = cohort->second.partitions.size() - 1};
}

void Backlogs::erase(const Membership& membership) {
  std::map<std::uint64_t, Cohort>& cohorts = flows_.at(membership.flow).cohorts;
  std::vector<std::int32_t>& partitions = cohorts.at(membership.cohort).partitions;
  const std::int32_t moved = partitions.back();
  partitions[membership.position] = moved;
  partitions.pop_back();
  for (Membership& replica : replicas_[static_cast<std::size_t>(moved)]) {
    if (replica.cohort == membership.cohort) replica.position = membership.position;
  }
  if (partitions.empty()) cohorts.erase(membership.cohort);
}

}  // namespace kraftsim::data
