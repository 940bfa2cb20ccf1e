// The one-line forms of the recovery model's observations, for traces.
#include "sim/model/spec/recovery_facts.hpp"

#include <fmt/format.h>

namespace kraftsim::cluster {
namespace {

const char* stage_name(RecoveryStage stage) {
  switch (stage) {
    case RecoveryStage::kUnderWay: return "under way";
    case RecoveryStage::kDone: return "done";
    case RecoveryStage::kAborted: break;
  }
  return "aborted";
}

}  // namespace

std::string line(const LogLoading& fact) {
  return fmt::format("log {} {} logs={} bytes={} expected={}", fact.unclean ? "recovery" : "loading",
                     stage_name(fact.stage), fact.logs, fact.bytes, kraft::line(fact.expected));
}

std::string line(const CatchUp& fact) {
  return fmt::format("catch-up {} partitions={} backlog={} copied={}", stage_name(fact.stage), fact.partitions,
                     fact.backlog, fact.copied);
}

std::string line(const LeftDuringRecovery& fact) {
  return fmt::format("left ISRs during another broker's recovery offline={} under_min_isr={}", fact.offline,
                     fact.under_min_isr);
}

std::string line(const ReplicationOverloaded& fact) {
  return fmt::format("replication overloaded needed={} bandwidth={}", fact.needed, fact.bottleneck.bandwidth);
}

}  // namespace kraftsim::cluster
