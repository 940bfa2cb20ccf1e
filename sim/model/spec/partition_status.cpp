// The gauges follow Partition.isUnderReplicated and Partition.isUnderMinIsr, which both metadata modes of Kafka run.
#include "sim/model/spec/partition_status.hpp"

namespace kraftsim::cluster {

void LedCounts::add(const PartitionStatus& status) {
  if (std::ssize(status.isr) + status.adding < std::ssize(status.replicas)) ++under_replicated;
  if (std::ssize(status.isr) < status.min_isr) ++under_min_isr;
}

}  // namespace kraftsim::cluster
