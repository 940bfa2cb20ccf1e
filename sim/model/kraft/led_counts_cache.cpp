// Brokers that lag have older images, so several states are kept.
// An entry that is equal without sharing its maps takes those of the image.
#include "sim/model/kraft/led_counts_cache.hpp"

#include <algorithm>

#include "sim/model/kraft/detail/partition_status.hpp"

namespace kraftsim::kraft_host {

cluster::LedCounts LedCountsCache::of(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec,
                                      kraft::NodeId broker) {
  constexpr std::size_t kMostEntries = 4;
  const auto found = std::ranges::find_if(entries_, [&](const Entry& each) {
    return each.topics == image.topics && each.configs == image.settings.configs;
  });
  if (found != entries_.end()) {
    found->topics = image.topics;
    found->configs = image.settings.configs;
    return found->counts[broker];
  }
  if (entries_.size() == kMostEntries) entries_.pop_back();
  Entry& entry = entries_.emplace_front(image.topics, image.settings.configs);
  visit_partition_statuses(image, spec, [&](const auto& status, const auto&) {
    if (status.leader) entry.counts[*status.leader].add(status);
  });
  return entry.counts[broker];
}

}  // namespace kraftsim::kraft_host
