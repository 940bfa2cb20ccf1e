// Each function names the bugs that it avoids. docs/kafka_bugs.md has their triggers.
#include "sim/analysis/swarm/detail/known_triggers.hpp"

#include <algorithm>
#include <set>

#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace known_triggers {
namespace {

/// stale_elr_index, stale_directory_index and the bugs of deleted topics need a deletion. Fuzzed requests always
/// include some, so those scenarios do without ELR and failed directories instead. The limits are known to halt Kafka.
void avoid_stale_indexes(Document& document) {
  for (Document& load : document["workload"]) {
    if (load.contains("create_topics")) load["create_topics"]["keep"] = 1'000;
    if (!load.contains("administration") || !load["administration"].contains("requests")) continue;
    load["administration"]["requests"] = "fuzz";
    document["cluster"]["controllers"]["config"][keys::kEligibleLeaderReplicasVersion.name] = 0;
    std::erase_if(document["faults"].get_ref<Document::array_t&>(),
                  [](const Document& fault) { return fault.contains("fail_log_dir"); });
  }
}

/// commit_before_fsync and two_voter_deadlock need a quorum that shrinks to one voter.
void keep_two_voters(const GeneratedScenario& scenario) {
  std::erase_if(scenario.document["workload"].get_ref<Document::array_t&>(), [](const Document& load) {
    return load.contains("remove_voter") && load["remove_voter"]["controller"] <= 2;
  });
}

/// The stale voter sets need a change of the voters after a truncation. The changes move to the first quarter of the
/// run and the faults begin with the last one, so that a fault can still interrupt a change.
void change_voters_before_faults(Document& document) {
  kraft::Duration last{};
  for (Document& load : document["workload"]) {
    if (!load.contains("add_voter") && !load.contains("remove_voter") && !load.contains("finalize")) continue;
    const kraft::Duration at = std::chrono::floor<std::chrono::milliseconds>(time_of(load.front()) / 4);
    load.front()["at"] = duration_value(at);
    last = std::max(last, at);
  }
  std::erase_if(document["faults"].get_ref<Document::array_t&>(),
                [&](const Document& fault) { return time_of(fault) < last; });
}

}  // namespace
}  // namespace known_triggers

bool avoids_known_triggers(std::uint64_t seed) { return seed % 3 != 0; }

/// deleted_topic_keeps_config needs a deleted topic, which the generated requests of these seeds omit. The default
/// requests replace credentials (lost_scram_credentials) and configure groups (unknown_type_in_snapshot).
void avoid_triggers_of_restarts(Document& document) {
  for (Document& load : document["workload"]) {
    if (!load.contains("administration")) continue;
    Document& administration = load["administration"];
    const bool is_fuzzed = administration.contains("requests");
    administration["requests"] = is_fuzzed ? "schema" : "configs";
  }
}

void avoid_known_triggers(const GeneratedScenario& scenario) {
  known_triggers::avoid_stale_indexes(scenario.document);
  known_triggers::keep_two_voters(scenario);
  known_triggers::change_voters_before_faults(scenario.document);
}

}  // namespace kraftsim::scenario
