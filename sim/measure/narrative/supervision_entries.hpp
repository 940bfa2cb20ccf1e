// Entries of the event narrative about supervision: crash loops, probe failures, restarts and the start limit.
// A crash loop is one entry, which replaces the entries of its repeated exits and restarts.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/narrative/crash_loops.hpp"
#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

void add_supervision_entries(Narrative& narrative, const std::vector<CrashLoop>& loops);

/// Removes the entries that only repeat a crash loop's failures. Their effects get the loop as their cause.
[[nodiscard]] std::vector<Entry> fold_crash_loops(std::vector<Entry> story, const std::vector<CrashLoop>& loops);

/// The fault is a pause whose processes were all replaced before it was over, so that none of them resumes.
[[nodiscard]] bool is_ended_by_supervisor(const Chronicle& seen, const FaultSeen& fault);

/// "; JVM start-up takes 5 s (recovery.process_start)"; empty if starts are instant.
[[nodiscard]] std::string start_delay_text(const Chronicle& seen);

}  // namespace kraftsim::measure
