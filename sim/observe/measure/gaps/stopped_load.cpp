// Compares the time of the last metadata request with those of the faults and the controller outages.
#include "sim/observe/measure/gaps/stopped_load.hpp"

#include <algorithm>

namespace kraftsim::measure {

void note_stopped_load(const cluster::Workload& workload, Measures& measures) {
  const auto& loads = workload.create_topics;
  const auto& requests = measures.operations.asked;
  const auto ends = [](const cluster::CreateTopicsLoad& load) { return load.until.has_value(); };
  if (loads.empty() || requests.empty() || !std::ranges::all_of(loads, ends)) return;
  const Time last_request = std::ranges::max_element(requests, {}, &Asked::at)->at;
  const auto is_later_fault = [&](const Struck& fault) { return fault.at > last_request; };
  const auto is_later_failover = [&](const Missed& outage) {
    return outage.what == Missed::What::kController && outage.from > last_request;
  };
  if (std::ranges::none_of(measures.faults, is_later_fault) &&
      std::ranges::none_of(measures.missed, is_later_failover)) {
    return;
  }
  measures.not_modelled.push_back({.mechanism = GapId::kStoppedLoad,
                                   .text = "the effect of a fault or failover on metadata operations. It began after "
                                           "the last request (create_topics.until)."});
}

}  // namespace kraftsim::measure
