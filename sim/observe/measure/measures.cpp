// What follows from the rows of the measures, and names.
#include "sim/observe/measure/measures.hpp"

#include <algorithm>

namespace kraftsim::measure {

std::int64_t Measures::brokers_fenced() const {
  return std::ranges::count(fencings, false, &Fenced::asked);
}

bool Measures::is_open(Missed::What what) const {
  return std::ranges::any_of(missed, [what](const Missed& outage) { return outage.what == what && !outage.to; });
}

bool Measures::has_gap(GapId gap) const { return std::ranges::count(not_modelled, gap, &NotModelled::mechanism) > 0; }

std::string line(When when) {
  switch (when) {
    case When::kBefore: return "before";
    case When::kDuring: return "during";
    case When::kAfter: return "after";
  }
  return {};
}

bool Data::has(bool readers) const {
  return std::ranges::any_of(clients, [&](const cluster::DataClients& these) { return these.reads == readers; });
}

std::string line(Missed::What what) {
  switch (what) {
    case Missed::What::kController: return "controller";
    case Missed::What::kChanges: return "metadata_writes";
    case Missed::What::kPartitions: return "partitions";
    case Missed::What::kWriting: return "produce";
    case Missed::What::kReading: return "consume";
    case Missed::What::kAcksAll: return "acks_all";
  }
  return {};
}

std::string line(Missed::Why why) {
  switch (why) {
    case Missed::Why::kNone: return "";
    case Missed::Why::kInterrupted: return "interrupted";
    case Missed::Why::kElection: return "election";
    case Missed::Why::kSplitVote: return "split vote";
    case Missed::Why::kNoMajority: return "no majority";
    case Missed::Why::kAlone: return "only controller";
  }
  return {};
}

}  // namespace kraftsim::measure
