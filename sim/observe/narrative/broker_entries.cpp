// Events about brokers and their clients: fencing, lost records and metadata changes that
// stall.
#include "sim/observe/narrative/detail/entries.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/narrative/detail/wait_reasons.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

/// Under ZooKeeper a broker leads again only when there is a controller that tells it to.
std::string_view back_in_service(cluster::Coordination coordination, bool one) {
  if (coordination == cluster::Coordination::kKraft) return one ? "is unfenced" : "are unfenced";
  return one ? "re-registers" : "re-register";
}

/// Empty unless brokers were fenced while they waited for the former controller.
std::string late_retry_text(const std::vector<Reason>& reasons) {
  const keys::Declaration& key = keys::kBrokerHeartbeatTimeout;
  const auto late = std::ranges::find(reasons, std::string_view(key.name), &Reason::key);
  if (late == reasons.end() || !late->timeout) return {};
  const keys::DefaultChange& fix = key.history.front();
  return fmt::format("; a heartbeat to the former controller is retried only after {} ({}, fixed in Kafka {})",
                     about(*late->timeout), fix.ticket, fix.backports.front());
}

}  // namespace

void add_fencings(Narrative& narrative) {
  const cluster::Coordination mode = narrative.seen().coordination;
  EpisodeList fencings = narrative.episodes().of(Kind::kBrokersFenced);
  std::erase_if(fencings, [](const Episode& each) { return each.as<FencingType>() == FencingType::kRequested; });
  const auto is_alike = [](const EpisodeGroup& group, const Episode& next) {
    return group.began_with(next) && group.first().as<FencingType>() == next.as<FencingType>();
  };
  for (const EpisodeGroup& group : group_episodes(fencings, is_alike)) {
    const bool one = group.nodes.size() == 1;
    const Episode* const initiator = narrative.episodes().initiator(group.first().causes);
    std::string text = narrative.names(group.nodes) + (one ? " is " : " are ") + std::string(out_of_service(mode));
    if (group.first().as<FencingType>() == FencingType::kUnaware) {
      text += one ? " although it is running: it has not yet discovered the new controller"
                  : " although they are running: they have not yet discovered the new controller";
    } else if (initiator != nullptr && initiator->kind == Kind::kFault && initiator->at <= group.first().at) {
      text += fmt::format(", {} after the fault", about(group.first().at - initiator->at));
    }
    narrative.show(group, text + setting_of(group.reasons) + late_retry_text(group.reasons));
  }

  EpisodeList returns = narrative.episodes().of(Kind::kBrokersBack);
  std::erase_if(returns, [&](const Episode& back) {
    return back.causes.empty() || !std::ranges::binary_search(fencings, back.causes.front(), {}, &Episode::id);
  });
  for (const EpisodeGroup& group : group_episodes(returns, &EpisodeGroup::began_with)) {
    const bool one = group.nodes.size() == 1;
    Duration longest{};
    for (const Episode& back : group.members)
      longest = std::max(longest, back.at - narrative.episodes()[back.causes[0]].at);
    Entry& entry = narrative.show(
        group, fmt::format("{} {}, {}{} after {} {}", narrative.names(group.nodes), back_in_service(mode, one),
                           one ? "" : "up to ", about(longest), one ? "it was" : "they were", out_of_service(mode)));
    entry.at = group.last;
    entry.duration = longest;
  }
}

void add_lost_records(Narrative& narrative) {
  const auto type_of = [](const Episode& loss) {
    return std::pair(*loss.as<cluster::RecordsLost>().acks, loss.as<cluster::RecordsLost>().returned_leader);
  };
  const auto is_alike = [&](const EpisodeGroup& group, const Episode& next) {
    return group.began_with(next) && type_of(group.first()) == type_of(next);
  };
  for (const EpisodeGroup& gone : group_episodes(narrative.episodes().of(Kind::kRecordsLost), is_alike)) {
    const auto [acks, returned_leader] = type_of(gone.first());
    std::string text =
        plural(gone.count, "acknowledged record is", "acknowledged records are") + " lost (acks=" + line(acks) + ")";
    if (returned_leader) {
      text += ": " + narrative.name(*returned_leader) +
              " restarted without them before a controller had replaced it as "
              "leader, so the followers truncate their logs";
    }
    narrative.show(gone, text).count = gone.count;
  }
}

void add_metadata_stalls(Narrative& narrative) {
  for (const Standstill& standstill : narrative.facts().standstills) {
    const Causes behind = narrative.causes().behind_metadata_operations(standstill.from, standstill.to);
    const Time at = narrative.not_before(behind, standstill.from);
    std::string text = "no metadata operation succeeds " + narrative.lasting(standstill.length(), !standstill.over);
    if (standstill.failed > 0) {
      text += fmt::format("; {} {}", grouped(standstill.failed), standstill.failed == 1 ? "fails" : "fail");
    }
    const std::vector<Reason> reasons = request_reasons(narrative.facts().reasons, standstill.from, standstill.to);
    narrative.add({.at = at,
                   .kind = Kind::kChangesStood,
                   .text = text + because(reasons, narrative.seen().naming()),
                   .duration = standstill.length(),
                   .reasons = reasons,
                   .open = !standstill.over || standstill.provisional},
                  behind);
  }
  for (const Hang& hang : narrative.facts().hangs) {
    const std::vector<Reason> reasons = request_reasons(narrative.facts().reasons, hang.from, hang.to);
    narrative.add({.at = hang.from,
                   .kind = Kind::kChangesHung,
                   .text = fmt::format("{} {} for {}{} while others succeed{}",
                                       plural(hang.changes, "metadata operation", "metadata operations"),
                                       hang.changes == 1 ? "stalls" : "stall", hang.changes == 1 ? "" : "up to ",
                                       about(hang.longest), because(reasons, narrative.seen().naming())),
                   .duration = hang.longest,
                   .reasons = reasons,
                   .count = hang.changes},
                  narrative.causes().behind_metadata_operations(hang.from, hang.to));
  }
}

}  // namespace kraftsim::measure
