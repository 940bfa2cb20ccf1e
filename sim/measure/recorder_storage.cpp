// The members of Recorder that note overloaded and full disks in the chronicle.
#include <algorithm>

#include "sim/measure/recorder.hpp"

namespace kraftsim::measure {

void Recorder::on(const cluster::Observation& observation, const cluster::DiskOverloaded& disk) {
  if (disk.overloaded) {
    chronicle_.overloads.push_back({.broker = observation.node, .from = observation.at, .what = disk});
    return;
  }
  for (DiskOverload& overload : chronicle_.overloads) {
    if (overload.broker == observation.node && !overload.to) overload.to = observation.at;
  }
}

void Recorder::on(const cluster::Observation& observation, const cluster::AppendsBlocked& appends) {
  if (appends.blocked) {
    const auto& overloads = chronicle_.overloads;
    const auto latest =
        std::ranges::find(overloads.rbegin(), overloads.rend(), observation.node, &DiskOverload::broker);
    chronicle_.blocked_appends.push_back({.overload = static_cast<std::size_t>(overloads.rend() - latest - 1),
                                          .from = observation.at,
                                          .led = appends.led});
  } else {
    for (BlockedAppends& blocked : chronicle_.blocked_appends) {
      if (chronicle_.overloads[blocked.overload].broker == observation.node && !blocked.to) blocked.to = observation.at;
    }
  }
  look_at_broker(observation.node, observation.at);
}

void Recorder::on(const cluster::Observation& observation, const cluster::DiskFilled& filled) {
  chronicle_.full_disks.push_back({.node = observation.node, .at = observation.at, .what = filled});
}

bool Recorder::has_blocked_appends(NodeId broker) const {
  return std::ranges::any_of(chronicle_.blocked_appends, [&](const BlockedAppends& blocked) {
    return !blocked.to && chronicle_.overloads[blocked.overload].broker == broker;
  });
}

bool Recorder::is_page_cache_filling() const {
  return std::ranges::any_of(chronicle_.overloads, [&](const DiskOverload& overload) {
    return !overload.to && !has_blocked_appends(overload.broker);
  });
}

}  // namespace kraftsim::measure
