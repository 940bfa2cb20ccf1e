// The acks=all outages follow from the availability alone, so the saved results of earlier releases have them too.
#include "sim/observe/measure/outages.hpp"

#include <algorithm>
#include <vector>

#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

void add_outage(Measures& measures, const Missed& outage) {
  Unavailable& totals = measures.unavailable;
  const auto raise = [&](Duration& longest) { longest = std::max(longest, outage.longest); };
  switch (outage.what) {
    case Missed::What::kController:
      totals.controller += outage.longest;
      raise(totals.controller_longest);
      break;
    case Missed::What::kChanges:
      totals.changes += outage.longest;
      raise(totals.changes_longest);
      break;
    case Missed::What::kPartitions:
      totals.partitions_most = std::max(totals.partitions_most, outage.partitions.value_or(0));
      raise(totals.partitions_longest);
      break;
    case Missed::What::kWriting: raise(measures.data.writing_longest); break;
    case Missed::What::kReading: raise(measures.data.reading_longest); break;
    case Missed::What::kAcksAll: break;
  }
  measures.missed.push_back(outage);
}

void add_acks_all_outages(Measures& measures) {
  if (!measures.availability) return;
  const std::vector<PartitionOutage>& outages = measures.availability->outages;
  for (auto next = outages.begin(); next != outages.end();) {
    Wave overlapping;
    Time end = next->to;
    for (; next != outages.end() && (overlapping.waits.empty() || next->from <= end); ++next) {
      overlapping.waits.push_back(wait_of(*next));
      end = std::max(end, next->to);
    }
    add_outage(measures, {.what = Missed::What::kAcksAll,
                          .from = overlapping.from(),
                          .to = overlapping.is_over() ? std::optional(end) : std::nullopt,
                          .partitions = std::min(overlapping.peak().partitions, measures.availability->partitions),
                          .longest = overlapping.longest().length()});
  }
  std::ranges::stable_sort(measures.missed, {}, &Missed::from);
}

}  // namespace kraftsim::measure
