// The cause that is named is that of the longest outage.
#include "sim/observe/narrative/availability_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/observe/measure/entry.hpp"
#include "sim/observe/measure/waves.hpp"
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
  if (open > 0) {
    cause += "; " + grouped(open) + " not recovered by the end of the run";
  }
  return {fmt::format("up to {} of {} could not acknowledge acks=all writes (longest outage {}{}: {})",
                      grouped(availability.peak()), support::plural(availability.partitions, "partition", "partitions"),
                      longest.open || availability.longest_at_least ? "at least " : "",
                      about(availability.longest_at_least.value_or(longest.longest)), cause)};
}

std::vector<std::string> controller_view_effects(const Measures& measures) {
  if (!measures.availability || measures.availability->served_while_offline == 0) return {};
  return {fmt::format(
      "the controller listed {} as offline that brokers with outdated metadata kept serving to existing clients",
      support::plural(measures.availability->served_while_offline, "partition", "partitions"))};
}

std::int64_t covered_partitions(const Measures& measures, bool readers) {
  std::int64_t covered = 0;
  for (const cluster::DataClients& clients : measures.data.clients) {
    if (clients.reads == readers) covered = std::max<std::int64_t>(covered, clients.partitions);
  }
  return covered;
}

std::string partial_coverage(const Measures& measures, bool readers) {
  const std::int64_t covered = covered_partitions(measures, readers);
  if (!measures.availability || covered == 0 || covered >= measures.availability->partitions) return {};
  return fmt::format("{} of {} partitions", grouped(covered), grouped(measures.availability->partitions));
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
