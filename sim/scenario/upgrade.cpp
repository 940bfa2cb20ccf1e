// The tables are frozen: a row may be added, but never changed or removed.
#include "sim/scenario/upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace kraftsim::scenario {
namespace {

/// Stored names of invariants and metrics, and today's.
constexpr auto kRenamed = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"AccessRulesDiffer", "NoDuplicateAcls"},
    {"AcknowledgedIsKept", "AcknowledgedRecordsDurable"},
    {"BrokersHearOfTheirReplicas", "BrokersNotifiedOfReplicas"},
    {"ClientsNeverGoBack", "MonotonicReads"},
    {"DamageIsNoticed", "CorruptionDetected"},
    {"EachReplicaHasAPlace", "EachReplicaHasLogDirectory"},
    {"EphemeralsLiveAsSessions", "EphemeralsMatchSessions"},
    {"EverythingArrives", "MigrationCopiesAllMetadata"},
    {"HigherEpochHeeded", "HigherEpochAdopted"},
    {"LeaderHasEverything", "LeaderFromIsrOrElr"},
    {"LeaderHasItsLog", "LeaderLogDirectoryOnline"},
    {"LeaderTellsVoters", "BeginQuorumEpochResent"},
    {"NobodyFencedJoins", "FencedBrokerJoinsNoIsr"},
    {"NobodyWaitsInVain", "LeaderlessPartitionElects"},
    {"OneControllerAnEpoch", "OneControllerPerEpoch"},
    {"OneLeaderInAnEpoch", "OneLeaderPerEpoch"},
    {"ReadIsKept", "ConsumedRecordsDurable"},
    {"ReplicasGoLast", "ReplicasRemovedAfterSync"},
    {"SessionsExpireOfSilence", "NoEarlySessionExpiry"},
    {"SnapshotTellsVoters", "SnapshotHasVoterSet"},
    {"TokensEndInTime", "TokenLifetimeBounded"},
    {"TopicNamesApart", "TopicNamesDoNotCollide"},
    {"TopicsOutliveTheMove", "MigrationKeepsTopics"},
    {"WaitsAreDrawn", "ElectionTimeoutsRandomised"},
    {"unavailable_commits", "unavailable_controller"},
});

/// Service times that have no effect.
constexpr std::array<std::string_view, 2> kRetiredServices{"client.response", "controller.partition"};

void drop_retired_services(Value& object, const std::string& pointer, std::vector<JsonProblem>& warnings) {
  std::erase_if(object.members, [&](const Member& member) {
    if (!pointer.ends_with("/service") || std::ranges::count(kRetiredServices, member.name) == 0) return false;
    warnings.push_back({member.name_place, pointer_to(pointer, member.name),
                        fmt::format("the service time '{}' is retired and ignored; `kraftsim list services` shows the "
                                    "current ones",
                                    member.name)});
    return true;
  });
  for (Member& member : object.members) {
    if (!member.value.members.empty()) drop_retired_services(member.value, pointer_to(pointer, member.name), warnings);
  }
}

void rename_value(Value* object, std::string_view key) {
  Value* const value = object != nullptr ? object->find(key) : nullptr;
  if (value != nullptr && value->kind == Value::Kind::kString) value->text = current_name(value->text);
}

}  // namespace

void upgrade(Value& document, std::vector<JsonProblem>& warnings) {
  drop_retired_services(document, {}, warnings);
  rename_value(document.find("replay"), "invariant");
  if (Value* const expectations = document.find("expect")) {
    for (Value& expectation : expectations->items) rename_value(&expectation, "metric");
  }
}

std::string current_name(std::string_view stored) {
  for (const auto& [former, current] : kRenamed) {
    if (former == stored) return std::string(current);
  }
  return std::string(stored);
}

}  // namespace kraftsim::scenario
