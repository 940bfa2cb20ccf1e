// Exemptions: a broken assumption exempts the invariants that declare it,
// and no others.
#include "sim/observe/check/assumption.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {
namespace {

std::optional<Exemption::Effect> effect_on(std::string_view invariant, const std::vector<BrokenAssumption>& broken) {
  const std::vector<InvariantInfo> infos = all_invariants();
  const auto info = std::ranges::find_if(infos, [&](const InvariantInfo& each) { return each.name == invariant; });
  REQUIRE(info != infos.end());
  const auto found = exemption(violation_of(*info, "").assumptions, broken);
  return found ? std::optional(found->effect) : std::nullopt;
}

}  // namespace

TEST_CASE("a broken assumption exempts only the invariants that need it") {
  const auto exempts = [](Assumption assumption, std::string_view dependent, std::string_view independent) {
    return effect_on(dependent, {{.assumption = assumption}}) && !effect_on(independent, {{.assumption = assumption}});
  };
  CHECK(exempts(Assumption::kFreshMigrationZnode, "MigrationKeepsTopics", "ElectionSafety"));
  CHECK(exempts(Assumption::kSameVoters, "ElectionSafety", "OneEnsembleLeader"));
  CHECK(exempts(Assumption::kCorruptionDetected, "LogMatching", "CheckQuorum"));
  CHECK(exempts(Assumption::kDurableQuorum, "LeaderCompleteness", "HighWatermarkNeedsOwnEpoch"));
  CHECK(exempts(Assumption::kQuorumStateKept, "VoteOnce", "VotersMatchLog"));
  CHECK(exempts(Assumption::kDurableControllers, "Assertion", "LeaderCompleteness"));
  CHECK(exempts(Assumption::kCurrentLeaderEpochs, "Assertion", "NoFatalFault"));
  CHECK(exempts(Assumption::kElectableCore, "LeaderElected", "AcknowledgedIsCommitted"));
  CHECK(exempts(Assumption::kCleanElections, "ConsumedRecordsDurable", "OneLeaderPerEpoch"));
}

TEST_CASE("an allowed loss is data loss even if another assumption is broken") {
  std::vector<BrokenAssumption> broken{{.assumption = Assumption::kDurableQuorum}};
  CHECK((effect_on("AcknowledgedRecordsDurable", broken) == Exemption::Effect::kInconclusive));
  broken.push_back({.assumption = Assumption::kCleanElections});
  CHECK((effect_on("AcknowledgedRecordsDurable", broken) == Exemption::Effect::kDataLoss));
}

}  // namespace kraftsim::check
