// Each search selects the nodes and settings that can prolong its kind of wait.
#include "sim/observe/narrative/detail/wait_reasons.hpp"

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {

std::vector<Reason> quorum_timeouts(const ReasonLog& log, Time from, Time to) {
  return log.behind(from, to, [](NodeId node, const Reason& reason) {
    return cluster::is_coordinator(node) && reason.kind == Reason::Kind::kTimeout &&
           reason.key != keys::kQuorumRequestTimeout.name;
  });
}

std::vector<Reason> request_reasons(const ReasonLog& log, Time from, Time to) {
  return log.behind(from, to, [](NodeId node, const Reason& reason) {
    if (node == cluster::kClientNode) return !reason.client && reason.key != keys::kDefaultApiTimeout.name;
    return reason.key == keys::kControllerSocketTimeout.name && reason.request != "AlterPartition";
  });
}

}  // namespace kraftsim::measure
