// The cause that is named is that of the longest outage.
#include "sim/measure/availability_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/measure/narrative/story.hpp"
#include "sim/measure/narrative/waves.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::measure {

std::vector<std::string> acks_all_effects(const Measures& measures) {
  if (!measures.availability || measures.availability->longest() < kNoticed) return {};
  const Availability& availability = *measures.availability;
  const PartitionOutage& longest = *std::ranges::max_element(availability.outages, {}, &PartitionOutage::longest);
  std::string cause = title(longest.condition);
  if (longest.condition == PartitionCondition::kUnderMinIsr) {
    cause += fmt::format(" of {}, with replication factor {}", longest.group.min_isr, longest.group.replicas);
  }
  const std::int64_t open = availability.at(measures.end).total();
  return {fmt::format("up to {} of {} could not acknowledge acks=all writes (longest outage {}{}: {}{})",
                      grouped(availability.peak()), support::plural(availability.partitions, "partition", "partitions"),
                      longest.open ? "at least " : "", about(longest.longest), cause,
                      open > 0 ? "; " + grouped(open) + " not recovered by the end of the run" : "")};
}

std::vector<std::string> partition_loss_effects(const Measures& measures) {
  if (!measures.availability) return {};
  std::map<LossCause, std::int64_t> partitions;
  for (const PartitionLoss& loss : measures.availability->losses) partitions[loss.cause] += loss.group.partitions;
  std::vector<std::string> clauses;
  clauses.reserve(partitions.size());
  for (const auto& [cause, count] : partitions) {
    clauses.push_back(fmt::format("{} acknowledged acks=all records if written to continuously ({})",
                                  support::plural(count, "partition loses", "partitions lose"), title(cause)));
  }
  return clauses;
}

}  // namespace kraftsim::measure
