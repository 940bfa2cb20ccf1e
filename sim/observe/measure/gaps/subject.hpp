// Subjects: the parts of a cluster's behaviour that metrics measure and that gaps of the model hide.
// They are the only link between the two tables, so neither names a row of the other.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

namespace kraftsim::measure {

enum class Subject : std::uint8_t {
  kController,  // the time without a controller that can commit
  kFailovers,   // elections, and the quorum's recovery from them
  kOperations,  // the availability of metadata operations
  kLatencies,   // of the commits and operations that took place
  kChanges,     // of the voters, the features and the registrations
  kMetadata,    // the contents of the committed metadata
  kBrokers,     // their sessions, fencing and shutdown
  kPartitions,  // their leaders, and their ability to acknowledge acks=all writes
  kClients,     // the outages of producers and consumers
  kRecords,     // the loss of records
  kReplicas,    // log recovery and catch-up
  kReassignments,
  kRestarts,  // by a supervisor
  kRollingRestarts,
  kEnsemble,  // ZooKeeper's own failovers and clients
  kMetadataDisk,
};
/// In the order of the enumerators.
inline constexpr std::array<std::string_view, 16> kSubjectNames{
    "controller", "failovers",        "operations", "latencies",    "changes",  "metadata",
    "brokers",    "partitions",       "clients",    "records",      "replicas", "reassignments",
    "restarts",   "rolling_restarts", "ensemble",   "metadata_disk"};
static_assert(kSubjectNames.size() == static_cast<std::size_t>(Subject::kMetadataDisk) + 1);

[[nodiscard]] inline std::string line(Subject subject) {
  return std::string(kSubjectNames.at(static_cast<std::size_t>(subject)));
}

/// A set of subjects. It has no default, so a row of a table must state it.
class Subjects {
 public:
  constexpr Subjects(std::initializer_list<Subject> members) {
    for (const Subject member : members) bits_ |= bit(member);
  }
  [[nodiscard]] constexpr bool contains(Subject subject) const { return (bits_ & bit(subject)) != 0; }

 private:
  static constexpr std::uint32_t bit(Subject subject) { return 1U << static_cast<unsigned>(subject); }

  std::uint32_t bits_ = 0;
};

}  // namespace kraftsim::measure
