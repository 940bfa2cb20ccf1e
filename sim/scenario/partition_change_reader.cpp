// A change names brokers and a topic. The partitions that it concerns are found when it is requested.
#include "sim/scenario/partition_change_reader.hpp"

#include <fmt/format.h>

#include <string>

namespace kraftsim::scenario {
namespace {

using cluster::PartitionChange;

bool has_topic(const cluster::ClusterSpec& spec, const std::string& name) {
  for (std::size_t group = 0; group < spec.topics.size(); ++group) {
    for (std::int32_t number = 0; number < spec.topics[group].count; ++number) {
      if (cluster::initial_topic_name(spec, group, number) == name) return true;
    }
  }
  return false;
}

void check_brokers(const ObjectView& view, const cluster::ClusterSpec& spec, Problems& problems) {
  for (const char* const end : {"from", "to"}) {
    if (view.count(end) <= std::ssize(spec.brokers)) continue;
    view.wrong(
        problems, end,
        fmt::format("expected the number of a broker, from 1 to {}, got {}", spec.brokers.size(), view.count(end)));
  }
  if (view.has("to") && view.count("from") == view.count("to")) {
    view.wrong(problems, "to",
               fmt::format(R"(expected another broker than "from", got {} for both)", view.count("to")));
  }
}

void check_topic(const ObjectView& view, const cluster::ClusterSpec& spec, Problems& problems) {
  if (spec.topics.empty()) {
    view.wrong(problems, "", "expected a topic in cluster.topics, found none");
  } else if (view.has("topic") && !has_topic(spec, view.text("topic"))) {
    view.wrong(problems, "topic",
               fmt::format("expected one of the initial topics, such as '{}', got '{}'",
                           cluster::initial_topic_name(spec, 0, 0), view.text("topic")));
  }
}

}  // namespace

std::vector<ObjectType> partition_change_objects() {
  const Field at{.name = "at", .kind = Kind::kDuration, .required = true, .what = "Time of the request."};
  const Field topic{.name = "topic", .what = "One of the initial topics. Defaults to all of them."};
  const auto broker = [](std::string_view name, std::string_view what) {
    return Field{
        .name = name, .kind = Kind::kInteger, .required = true, .min = 1, .max = cluster::kMostBrokers, .what = what};
  };
  return {{.name = "reassign",
           .what = "Moves replicas from one broker to another, as kafka-reassign-partitions.sh does. Partitions that "
                   "already have a replica on the destination stay as they are. Copying takes time only with the "
                   "recovery model.",
           .fields = {at,
                      topic,
                      broker("from", "The number of the broker that gives up its replicas."),
                      broker("to", "The number of the broker that receives them."),
                      {.name = "throttle",
                       .kind = Kind::kRate,
                       .what = "The highest rate at which the destination copies them (--throttle). Unlimited by "
                               "default."}}},
          {.name = "preferred_election",
           .what = "Makes the first replica of each partition its leader, as kafka-leader-election.sh --election-type "
                   "PREFERRED does.",
           .fields = {at, topic}}};
}

void read_partition_changes(const ObjectView& root, bool knows_topics, Scenario& scenario, Problems& problems) {
  if (scenario.clusters.empty()) return;
  for (const ObjectView& load : root.objects("workload")) {
    const bool reassigns = load.has("reassign");
    if (!reassigns && !load.has("preferred_election")) continue;
    const ObjectView view = load.object(reassigns ? "reassign" : "preferred_election");
    PartitionChange change{
        .kind = reassigns ? PartitionChange::Kind::kReassign : PartitionChange::Kind::kPreferredElection,
        .at = view.duration("at"),
        .topic = view.text("topic")};
    if (knows_topics) check_topic(view, scenario.clusters.front(), problems);
    if (change.at >= scenario.duration) {
      view.wrong(problems, "at",
                 fmt::format("expected a time before the end of the run ({}), got {}", kraft::line(scenario.duration),
                             kraft::line(change.at)));
    }
    if (reassigns) {
      check_brokers(view, scenario.clusters.front(), problems);
      change.from = cluster::broker_id(view.count("from"));
      change.to = cluster::broker_id(view.count("to"));
      change.throttle = view.rate("throttle").value_or(0);
    }
    for (cluster::ClusterSpec& spec : scenario.clusters) {
      if (spec.coordination == cluster::Coordination::kMigration) {
        view.wrong(problems, "", R"(expected coordination "kraft" or "zookeeper" for this workload, got "migration")");
      }
      spec.workload.partition_changes.push_back(change);
    }
  }
}

}  // namespace kraftsim::scenario
