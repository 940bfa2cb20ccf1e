// Entries of the event narrative about brokers and their clients: fencing, lost records and metadata changes that
// stall.
#include "sim/measure/narrative/narrative_builder.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "sim/measure/narrative/reason_text.hpp"

namespace kraftsim::measure {

using cluster::Coordination;

/// Under ZooKeeper a broker leads again only when there is a controller that tells it to.
std::string_view NarrativeBuilder::again(bool one) const {
  if (seen_.coordination == Coordination::kKraft) return one ? "is unfenced" : "are unfenced";
  return one ? "re-registers" : "re-register";
}

/// `lost`: they run, and have yet to find the new controller.
void NarrativeBuilder::tell_thrown_out(const std::vector<NodeId>& brokers, Time at, bool lost) {
  const bool one = brokers.size() == 1;
  const std::vector<Reason> reasons = expired_sessions(brokers, at);
  const Causes fencings = episodes().between(Kind::kBrokersFenced, brokers, at, at + kTogether);
  const Episode* const initiator = episodes().initiator(fencings);
  std::string text = names(brokers) + (one ? " is " : " are ") + std::string(out());
  if (lost) {
    text += one ? " although it is running: it has not yet discovered the new controller"
                : " although they are running: they have not yet discovered the new controller";
  } else if (initiator != nullptr && initiator->kind == Kind::kFault && initiator->at <= at) {
    text += fmt::format(", {} after the fault", about(at - initiator->at));
  }
  add({.at = at,
       .kind = Kind::kBrokersFenced,
       .nodes = brokers,
       .text = text + setting_of(reasons),
       .reasons = reasons},
      fencings);
}

void NarrativeBuilder::tell_brokers() {
  std::vector<Fencing> fencings = seen_.fencings;
  std::erase_if(fencings, [](const Fencing& fencing) { return fencing.asked; });
  const auto is_lost = [&](const Fencing& fencing) {
    const auto is_new = [&](const Term& term) { return term.from > began_ && term.from <= fencing.at; };
    return seen_.coordination == Coordination::kKraft && fencing.could && !fencing.found &&
           std::ranges::any_of(measures_.terms, is_new);
  };
  for (const bool lost : {false, true}) {
    std::vector<Fencing> alike;
    std::ranges::copy_if(fencings, std::back_inserter(alike), [&](const Fencing& f) { return is_lost(f) == lost; });
    for (std::size_t i = 0; i < alike.size();) {
      const Time at = alike[i].at;
      std::vector<NodeId> brokers;
      for (; i < alike.size() && alike[i].at - at < kTogether; ++i) brokers.push_back(alike[i].broker);
      tell_thrown_out(brokers, at, lost);
    }
  }

  std::erase_if(fencings, [](const Fencing& fencing) { return !fencing.back; });
  std::ranges::stable_sort(fencings, {}, &Fencing::back);
  for (std::size_t i = 0; i < fencings.size();) {
    const Time first = *fencings[i].back;
    std::vector<NodeId> brokers;
    Duration longest{};
    Time last = first;
    for (; i < fencings.size() && *fencings[i].back - first < kTogether; ++i) {
      brokers.push_back(fencings[i].broker);
      last = *fencings[i].back;
      longest = std::max(longest, last - fencings[i].at);
    }
    add({.at = last,
         .kind = Kind::kBrokersBack,
         .nodes = brokers,
         .text = fmt::format("{} {}, {}{} after {} {}", names(brokers), again(brokers.size() == 1),
                             brokers.size() == 1 ? "" : "up to ", about(longest),
                             brokers.size() == 1 ? "it was" : "they were", out()),
         .duration = longest},
        episodes().between(Kind::kBrokersBack, brokers, first, last));
  }
}

void NarrativeBuilder::tell_lost_records() {
  for (const RecordsGone& gone : seen_.gone) {
    const std::string why = gone.returned_leader
                                ? fmt::format(": {} restarted without them before a controller had replaced it as "
                                              "leader, so the followers truncate their logs",
                                              name(*gone.returned_leader))
                                : "";
    add({.at = gone.at,
         .kind = Kind::kRecordsLost,
         .text = fmt::format("{} {} lost (acks={}){}",
                             plural(gone.records, "acknowledged record", "acknowledged records"),
                             gone.records == 1 ? "is" : "are", line(gone.acks), why),
         .count = gone.records},
        gone.last);
  }
}

void NarrativeBuilder::tell_standstills() {
  for (const Standstill& standstill : facts_.standstills) {
    const Causes behind = causes().behind_metadata_operations(standstill.from, standstill.to);
    const Time at = not_before(behind, standstill.from);
    std::string text = standstill.over
                           ? "no metadata operation succeeds for " + about(standstill.length())
                           : "no metadata operation succeeds " + until_the_end(seen_, standstill.length());
    if (standstill.failed > 0) {
      text += fmt::format("; {} {}", grouped(standstill.failed), standstill.failed == 1 ? "fails" : "fail");
    }
    const std::vector<Reason> reasons = request_reasons(standstill.from, standstill.to);
    add({.at = at,
         .kind = Kind::kChangesStood,
         .text = text + because(reasons, seen_.coordination),
         .duration = standstill.length(),
         .reasons = reasons,
         .open = !standstill.over || standstill.provisional},
        behind);
  }
  for (const Hang& hang : facts_.hangs) {
    const std::vector<Reason> reasons = request_reasons(hang.from, hang.to);
    add({.at = hang.from,
         .kind = Kind::kChangesHung,
         .text = fmt::format("{} {} for {}{} while others succeed{}",
                             plural(hang.changes, "metadata operation", "metadata operations"),
                             hang.changes == 1 ? "stalls" : "stall", hang.changes == 1 ? "" : "up to ",
                             about(hang.longest), because(reasons, seen_.coordination)),
         .duration = hang.longest,
         .reasons = reasons,
         .count = hang.changes},
        causes().behind_metadata_operations(hang.from, hang.to));
  }
}

}  // namespace kraftsim::measure
