// The effect of `dns_failure` on the simulated world.
#include "sim/model/faults/fault_dns.hpp"

#include "sim/model/faults/detail/fault_context.hpp"

namespace kraftsim::cluster {

void DnsFailureFault::set(ControlPlane& plane, NodeId node, const DnsFailureFault* to) {
  plane.world().fail_name(node, to != nullptr);
}

}  // namespace kraftsim::cluster
