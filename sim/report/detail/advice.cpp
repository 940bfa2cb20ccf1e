// The switch has no default, so a new reason does not compile without its advice.
// Options are named as on the command line; Python's arguments have the same names.
#include "sim/report/detail/advice.hpp"

#include "sim/run/verdict.hpp"

namespace kraftsim::report {
namespace {

std::string advice_for_missing_runs(std::optional<scenario::Ending> search_ending) {
  if (!search_ending) return "Repeat the command, and give it more time.";
  if (search_ending == scenario::Ending::kPartsMissing) return "Complete every shard, and merge all their files.";
  return "Give the command more time. With --save, the same command resumes where it stopped.";
}

}  // namespace

std::string advice_for(const VerdictReason& reason) {
  using enum scenario::ReasonCode;
  switch (scenario::reason_code_named(reason.code)) {
    case kUnrecorded: break;
    case kNotReady: return "Correct the configuration that keeps the cluster from starting; the timeline shows it.";
    case kInterrupted: return "Repeat the run without interrupting it.";
    case kExemption: return "Remove the fault that breaks the assumption, or let it hit fewer voters.";
    case kUnrecoverable: return "Let a majority of the voters keep their disks and return.";
    case kEpochLockout: return "Restart the ZooKeeper leader after the faults, or try other seeds.";
    case kNotSettled: return "Give the cluster more time to recover with --settle, or correct what it waits for.";
    case kNoSample:
    case kNeverMeasured: return "Add a fault or a workload that produces this metric, or remove the expectation.";
    case kMissingInput: return "Add the clients, topics or workload that the metric measures.";
    case kLowerBound:
    case kPropertyOnLowerBound:
      return "Raise /duration, so that the outage can end within the run. If it never ends, give the fault an end, or "
             "restart the node with \"restart_after\" or /cluster/supervision.";
    case kNotModelled:
      return "Remove the fault or setting that the caveat names, or limit a metric that it does not affect.";
    case kIncompleteRun: return "Raise /duration, or relax the condition of the fault that was never injected.";
    case kUntilFailureEnds:
      return "Correct the cause of the outage, or leave the fault types that cause it out of the search.";
    case kFaultInEffect: return "Give the fault an end with \"for\" or \"restart_after\", or raise /duration.";
    case kActionNotDone: return "Correct the action or its time; the timeline has its error.";
    case kRunsMissing: return advice_for_missing_runs(reason.search_ending);
    case kNoRunPassed: return "Correct what makes the runs inconclusive; 'kraftsim run' shows it for one seed.";
    case kMarkerNotHit: return "Run more seeds, or add faults that reach this situation.";
    case kTooFewSeeds: return "Run more seeds with --seeds.";
    case kWindowNotCovered: return "End the window earlier with --to, or raise /duration.";
    case kFaultNotPlaced: return "Select other fault types with --faults, or remove the limit.";
    case kNeedsSweep: return "Check this limit with 'kraftsim sweep', or add a limit that applies to each run.";
    case kRejectedSetting: return "Correct the setting; 'kraftsim check' names it.";
    case kLimitWithinInterval: return "Run more episodes with --episodes, which narrows the interval.";
  }
  return {};
}

}  // namespace kraftsim::report
