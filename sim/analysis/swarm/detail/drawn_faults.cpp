// A document's faults are looked up anew each time: a member that is added to the document moves the others.
#include "sim/analysis/swarm/detail/drawn_faults.hpp"

#include <map>
#include <utility>

#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {

using kraft::Duration;

Duration time_of(const Document& fault) {
  return parse_duration(fault.value("at", "0s")).value.value_or(Duration(0));
}

void sort_faults(Document& document) {
  Document& faults = document["faults"];
  std::multimap<Duration, Document> by_time;  // equal times keep their order
  for (Document& fault : faults) {
    const Duration at = time_of(fault);
    by_time.emplace(at, std::move(fault));
  }
  faults.clear();
  for (auto& [at, fault] : by_time) faults.push_back(std::move(fault));
}

void DrawnFaults::add(Duration at, const char* act, Document what) {
  if (at < length_) (*document_)["faults"].push_back({{"at", duration_value(at)}, {act, std::move(what)}});
}

void DrawnFaults::break_disk(Dice& dice, const BrokenDisk& disk) {
  Document crash{{"node", disk.node}, {"restart_after", disk.restart_after}};
  switch (dice.rng().below(4)) {
    case 0:
      add(disk.at, "lying_fsync", {{"node", disk.node}, {"for", duration_value(disk.lies_for)}});
      crash["machine"] = true;
      break;
    case 1: {
      Document rot{{"node", disk.node}};
      Dice more = dice;  // a copy: what seeds draw after this stays as it was
      if (more.chance(1, 2)) {
        rot["file"] = more.weighted<const char*>({{"log", 1}, {"snapshot", 1}, {"quorum-state", 1}});
      }
      add(disk.at, "bit_rot", std::move(rot));
      break;
    }
    case 2: add(disk.at, dice.chance(1, 2) ? "lost_write" : "misdirected_write", {{"node", disk.node}}); break;
    default: crash["wipe"] = true; break;
  }
  add(disk.dies, "crash", std::move(crash));
}

}  // namespace kraftsim::scenario
