// LedCountsCache: the counts of the partitions that each broker leads, for the last few states of the topics.
// Most metadata batches change no topic, and images then share their maps, so comparing them takes constant time.
#pragma once

#include <deque>
#include <map>

#include "core/metadata/image.hpp"
#include "sim/model/host/node_state.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::kraft_host {

/// All calls must pass the same spec.
class LedCountsCache {
 public:
  [[nodiscard]] cluster::LedCounts of(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec,
                                      kraft::NodeId broker);

 private:
  struct Entry {
    decltype(kraft::metadata::Image::topics) topics;
    decltype(kraft::metadata::Settings::configs) configs;
    std::map<kraft::NodeId, cluster::LedCounts> counts{};
  };
  std::deque<Entry> entries_;  // the newest first
};

}  // namespace kraftsim::kraft_host
