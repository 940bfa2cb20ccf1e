// Outages and losses share the keys that describe their group of partitions.
#include "sim/report/data/availability_json.hpp"

#include "sim/narrative/availability_effects.hpp"

namespace kraftsim::report {
namespace {

scenario::Document with_partition_group(scenario::Document json, const measure::PartitionGroup& group) {
  json["partitions"] = group.partitions;
  json["replicas"] = group.replicas;
  json["min_isr"] = group.min_isr;
  json["topics"] = group.topics;
  json["has_more_topics"] = group.has_more_topics;
  return json;
}

}  // namespace

void add_availability_key(const measure::Measures& measures, scenario::Document& json) {
  if (!measures.availability) return;
  scenario::Document outages = scenario::Document::array();
  for (const measure::PartitionOutage& outage : measures.availability->outages) {
    outages.push_back(with_partition_group({{"from_ns", kraft::nanos(outage.from)},
                                            {"to_ns", kraft::nanos(outage.to)},
                                            {"open", outage.open},
                                            {"longest_ns", outage.longest.count()},
                                            {"condition", line(outage.condition)}},
                                           outage.group));
  }
  scenario::Document losses = scenario::Document::array();
  for (const measure::PartitionLoss& loss : measures.availability->losses) {
    losses.push_back(with_partition_group({{"at_ns", kraft::nanos(loss.at)}, {"cause", line(loss.cause)}}, loss.group));
  }
  json["availability"] = {{"partitions", measures.availability->partitions}, {"outages", outages}, {"losses", losses}};
  const measure::Availability& measured = *measures.availability;
  scenario::Document& added = json["availability"];
  added["producer_partitions"] = measure::covered_partitions(measures, /*readers=*/false);
  added["consumer_partitions"] = measure::covered_partitions(measures, /*readers=*/true);
  added["longest_at_least_ns"] =
      measured.longest_at_least ? scenario::Document(measured.longest_at_least->count()) : scenario::Document();
  added["controller_view"] = nullptr;
  if (!measured.controller_offline) return;
  added["controller_view"] = {{"offline", *measured.controller_offline},
                              {"still_served", measured.served_while_offline}};
}

}  // namespace kraftsim::report
