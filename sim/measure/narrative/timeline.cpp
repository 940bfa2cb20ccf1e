// Builds the event narrative: adds the entries of each subject, causes before effects, and sorts them by time.
// Also holds the entries about faults and the searches for reasons that several subjects share.
#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "sim/cluster/keys/keys.hpp"
#include "sim/measure/fault_seen.hpp"
#include "sim/measure/narrative/entries.hpp"
#include "sim/measure/narrative/narrative_builder.hpp"
#include "sim/measure/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

constexpr std::size_t kManyFaults = 20;  // of that many, hiccups are not told one by one

/// The fault is a pause whose processes all exited before it was over, so that none of them resumes.
bool is_ended_by_exit(const Episodes& episodes, const FaultSeen& fault) {
  if (!fault.ended || !fault.action || !holds_alternative<cluster::PauseFault>(*fault.action)) return false;
  return std::ranges::none_of(fault.nodes, [&](NodeId node) {
    return episodes.between(Kind::kProcessDown, {node}, fault.at, *fault.ended - Duration(1)).empty();
  });
}

}  // namespace

std::vector<Entry> NarrativeBuilder::story() {
  add_conditions(*this);
  add_roll_progress(*this);
  tell_faults();
  tell_acts();
  tell_healing();
  add_storage_entries(*this);
  add_name_failures(*this);
  add_incompatible_nodes(*this);
  tell_ended_processes();
  const std::vector<CrashLoop> loops = crash_loops(*this);
  add_supervision_entries(*this, loops);
  add_metadata_losses(*this);
  tell_sessions();
  tell_ensemble();
  tell_outages();
  tell_controllers();
  tell_brokers();
  add_failed_registrations(*this);
  add_isr_changes(*this);
  add_recovery_entries(*this);
  add_leader_elections(*this);
  add_partition_outages(*this);
  add_client_outages(*this);
  tell_lost_records();
  tell_standstills();
  add_deletion_waits(*this);
  tell_voters();
  tell_drivers();
  tell_early_end();
  tell_never_begun();
  tell_waits();
  tell_operators_wait();
  tell_blocked_registration();
  tell_vanished_topics();
  tell_never_struck();
  add_roll_outcomes(*this);
  return fold_crash_loops(in_order(), loops);
}

void NarrativeBuilder::tell_faults() {
  for (std::size_t i = 0; i < seen_.faults.size(); ++i) {
    const FaultSeen& fault = seen_.faults[i];
    const Causes itself{causes().of_fault(i)};
    std::optional<Duration> lasted;
    if (fault.ended) lasted = *fault.ended - fault.at;
    if (seen_.faults.size() > kManyFaults && lasted && *lasted < kNoticed && !fault.is_of_roll()) continue;
    const std::string prefix = fault.nodes.empty() ? "" : "fault: ";
    add({.at = fault.at,
         .kind = Kind::kFault,
         .nodes = fault.nodes,
         .text = prefix + words(fault, seen_.naming(), seen_.is_supervised),
         .duration = lasted},
        itself);
    if (fault.is_of_roll()) {
      const auto& roll = get<cluster::RollingRestartFault>(*fault.action);
      entries_.back().count = roll.step;
      entries_.back().total = roll.steps;
    }
    if (!fault.ended || *lasted < std::chrono::seconds(1) || is_ended_by_exit(episodes(), fault)) continue;
    if (std::string text = words_of_end(fault, seen_.naming()); !text.empty()) {
      if (!fault.started.empty()) text += start_delay_text(seen_);
      add({.at = *fault.ended, .kind = Kind::kFaultOver, .nodes = fault.nodes, .text = std::move(text)}, itself);
    }
  }
}

void NarrativeBuilder::tell_healing() {
  if (!seen_.healed) return;
  const auto& [at, nodes] = *seen_.healed;
  add({.at = at,
       .kind = Kind::kFaultOver,
       .nodes = nodes,
       .text = fmt::format("fault injection ends: {} {} healed; any other failed or isolated node stays so",
                           cluster::names(nodes, seen_.naming()), nodes.size() == 1 ? "is" : "are")});
}

void NarrativeBuilder::tell_never_struck() {
  for (const FaultWaiting& fault : seen_.waiting) {
    if (!fault.is_pending(facts_.end)) continue;
    add({.at = facts_.end,
         .kind = Kind::kNeverStruck,
         .text = fmt::format(
             "'{}' is never injected: {}", fault.fault,
             fault.since ? "the run ends before it is due" : "the migration does not reach " + fault.state)});
  }
}

/// The timeouts that voters or ZooKeeper servers waited out, and the expiry of a controlling broker's session.
std::vector<Reason> NarrativeBuilder::quorum_timeouts(Time from, Time to,
                                                      const std::optional<NodeId>& controller) const {
  return facts_.reasons.behind(from, to, [&](NodeId node, const Reason& reason) {
    if (reason.kind != Reason::Kind::kTimeout || reason.key == keys::kQuorumRequestTimeout.name) return false;
    return cluster::is_coordinator(node) || (node == controller && is_session_expiry(reason));
  });
}

/// What administrative clients, and the brokers that forward their requests, waited for.
std::vector<Reason> NarrativeBuilder::request_reasons(Time from, Time to) const {
  return facts_.reasons.behind(from, to, [](NodeId node, const Reason& reason) {
    if (node == cluster::kClientNode) return !reason.client && reason.key != "default.api.timeout.ms";
    return reason.key == keys::kControllerSocketTimeout.name && reason.request != "AlterPartition";
  });
}

void tell(const RunInputs& inputs, const Facts& facts, Time began, Measures& measures) {
  NarrativeBuilder builder(inputs, facts, began, measures);
  measures.story = builder.story();
  measures.summary = summary_sentence(builder, builder.headline());
}

}  // namespace kraftsim::measure
