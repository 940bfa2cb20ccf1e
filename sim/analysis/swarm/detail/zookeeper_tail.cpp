// The end of the faults is computed from the document. A rolling restart or a conditional fault has no known end, so
// the extension of the run is taken as its duration, and such a run is not shortened.
#include "sim/analysis/swarm/detail/zookeeper_tail.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace {

using kraft::Duration;

/// Zero if the object lacks the key.
Duration stated_duration(const Document& object, const char* key) {
  return parse_duration(object.value(key, "0s")).value.value_or(Duration(0));
}

Duration expected_length(const Document& fault, Duration extension) {
  if (fault.contains("when") || fault.contains("rolling_restart")) return extension;
  const Document& fields = fault.back();
  return stated_duration(fields, "for") + stated_duration(fields, "restart_after");
}

/// Only long runs at the highest rates reach the limit. They overload the controller, and most of their requests fail.
void limit_topic_load(Document& load, Duration until) {
  constexpr std::int64_t kMostCreations = 800;
  const Duration shortest = std::chrono::floor<std::chrono::milliseconds>(until / kMostCreations);
  load["every"] = duration_value(std::max(stated_duration(load, "every"), shortest));
  load["until"] = duration_value(until);
}

}  // namespace

void trim_tail(Document& document, const TailTimes& times) {
  constexpr Duration kFailover =
      std::chrono::seconds(2);  // from the expiry of the last session to a working controller
  const Duration extension = stated_duration(document, "duration") - times.planned_duration;
  Duration faults_end{};
  for (const Document& fault : document["faults"]) {
    faults_end = std::max(faults_end, time_of(fault) + expected_length(fault, extension));
  }
  const Duration sessions_expired = faults_end + times.timeout;
  for (Document& load : document["workload"]) {
    if (load.contains("create_topics")) limit_topic_load(load["create_topics"], sessions_expired + kFailover);
  }
  if (extension == Duration{}) document["duration"] = duration_value(sessions_expired + times.to_recover);
}

}  // namespace kraftsim::scenario
