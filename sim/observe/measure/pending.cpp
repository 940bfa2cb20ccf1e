// One row for each kind, in the order of the enumerators.
// The names appear in JSON and in saved results, and must not change.
#include "sim/observe/measure/pending.hpp"

#include <algorithm>
#include <array>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::measure {
namespace {

struct PendingRow {
  const char* name;
  const char* description;
  bool is_outage = false;
};

constexpr auto kPendingRows = std::to_array<PendingRow>({
    {"fault", "a fault was still in effect or due"},
    {"empty_ensemble", "ZooKeeper had none of the cluster's data", true},
    {"no_controller", "no controller was active", true},
    {"quorum_recovery", "the quorum had not recovered"},
    {"quorum_change", "a change of the quorum had not completed"},
    {"node_down", "a node was down"},
    {"lost_voter", "a voter had become an observer"},
    {"node_not_serving", "a node was not serving"},
    {"failover", "a failover had not completed"},
    {"broker_session", "a broker was fenced or about to be"},
    {"outdated_isr", "the controller had an outdated ISR"},
    {"offline_partitions", "an outage of partitions had not ended", true},
    {"under_min_isr", "an ISR was below its minimum", true},
    {"acks_all", "an outage of acks=all writes had not ended", true},
    {"replicas_out_of_sync", "replicas were out of sync"},
    {"producers", "an outage of producers had not ended", true},
    {"consumers", "an outage of consumers had not ended", true},
    {"offset_commits", "an outage of offset commits had not ended", true},
    {"metadata_writes", "an outage of metadata operations had not ended", true},
    {"recent_fault", "a fault had only just begun"},
    {"failing_request", "a request kept failing"},
    {"operation", "a metadata operation had not completed"},
    {"migration", "the migration had not completed"},
});
static_assert(kPendingRows.size() == static_cast<std::size_t>(Pending::Kind::kMigration) + 1);

}  // namespace

bool Pending::is_outage() const { return kPendingRows.at(static_cast<std::size_t>(kind)).is_outage; }

bool Pending::has_stranded_clients() const {
  return kind >= Kind::kProducers && kind <= Kind::kMetadataWrites &&
         std::ranges::count(reasons, keys::kMetadataRecoveryStrategy.name, &cluster::Reason::key) > 0;
}

std::string line(Pending::Kind kind) {
  const auto index = static_cast<std::size_t>(kind);
  return index < kPendingRows.size() ? kPendingRows.at(index).name : "";
}

std::string describe(Pending::Kind kind) { return kPendingRows.at(static_cast<std::size_t>(kind)).description; }

}  // namespace kraftsim::measure
