// Progressive filling: the resource with the smallest equal share fixes the rates of its remaining transfers.
#include "sim/model/data/detail/fair_share.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kraftsim::data {

std::vector<Share> fair_shares(std::vector<std::int64_t> capacities,
                               const std::vector<std::vector<std::size_t>>& transfers) {
  std::vector<std::vector<std::size_t>> users(capacities.size());
  std::vector<std::int64_t> growing(capacities.size());
  for (std::size_t transfer = 0; transfer < transfers.size(); ++transfer) {
    for (const std::size_t resource : transfers[transfer]) {
      users[resource].push_back(transfer);
      ++growing[resource];
    }
  }
  const auto entry = [&](std::size_t resource) {
    return std::pair(std::max<std::int64_t>(0, capacities[resource]) / growing[resource], resource);
  };
  std::set<std::pair<std::int64_t, std::size_t>> by_share;
  for (std::size_t resource = 0; resource < capacities.size(); ++resource) {
    if (growing[resource] > 0) by_share.insert(entry(resource));
  }
  std::vector<Share> shares(transfers.size());
  std::vector<bool> is_fixed(transfers.size());
  while (!by_share.empty()) {
    const auto [rate, bottleneck] = *by_share.begin();
    for (const std::size_t transfer : users[bottleneck]) {
      if (is_fixed[transfer]) continue;
      is_fixed[transfer] = true;
      shares[transfer] = {.rate = rate, .bottleneck = bottleneck};
      for (const std::size_t resource : transfers[transfer]) {
        by_share.erase(entry(resource));
        capacities[resource] -= rate;
        if (--growing[resource] > 0) by_share.insert(entry(resource));
      }
    }
  }
  return shares;
}

}  // namespace kraftsim::data
