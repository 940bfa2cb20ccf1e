// Entries for the rebalances of consumer groups, and for the periods in which they cannot commit offsets.
#include <fmt/format.h>

#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/keys/consumer_keys.hpp"
#include "sim/observe/narrative/detail/client_causes.hpp"
#include "sim/observe/narrative/detail/entries.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

/// The reasons that the member reported as it lost its partitions.
std::vector<Reason> reasons_for_loss(const Narrative& narrative, const GroupOutage& outage) {
  const auto is_of_group = [&](NodeId, const Reason& reason) {
    return reason.client == outage.client && !reason.partition && reason.request != "Metadata";
  };
  std::vector<Reason> reasons;
  for (const auto& each : narrative.facts().reasons.between(outage.from - Duration(1), outage.from, is_of_group)) {
    reasons.push_back(*each.reason);
  }
  return reasons;
}

std::string rebalance_text(const Narrative& narrative, const GroupOutage& outage, const std::vector<Reason>& reasons,
                           Duration length) {
  std::string text = fmt::format("{} lose their partitions{}; the group is rebalancing {}",
                                 who(narrative.seen().clients, outage.client),
                                 because(reasons, narrative.seen().naming()), narrative.lasting(length, !outage.to));
  if (outage.awaited_former >= kNoticed) {
    const cluster::DataClients& group = narrative.seen().clients.at(static_cast<std::size_t>(outage.client));
    const bool is_classic = keys::kGroupProtocol.number(group.config) == 0;
    text += fmt::format("; its coordinator, {}, waits {} for their former member ids ({})",
                        narrative.name(outage.coordinator), about(outage.awaited_former),
                        (is_classic ? keys::kGroupSessionTimeout : keys::kGroupConsumerSessionTimeout).name);
  }
  if (outage.reread > 0) text += "; " + plural(outage.reread, "record is", "records are") + " then read again";
  return text;
}

}  // namespace

void add_group_outages(Narrative& narrative) {
  for (const GroupOutage& outage : narrative.facts().groups) {
    const Duration length = outage.to.value_or(narrative.facts().end) - outage.from;
    const bool is_rebalance = outage.kind == GroupOutage::Kind::kRebalance;
    if (!is_rebalance && length < kNoticed && outage.to) continue;
    const Causes causes = causes_of(narrative, outage);
    Entry entry{.at = narrative.not_before(causes, outage.from),
                .kind = is_rebalance ? Kind::kGroupRebalance : Kind::kCommitsUnavailable,
                .duration = length,
                .open = !outage.to,
                .client = outage.client};
    if (is_rebalance) {
      entry.reasons = reasons_for_loss(narrative, outage);
      entry.text = rebalance_text(narrative, outage, entry.reasons, length);
      entry.count = outage.reread;
    } else {
      entry.text = fmt::format("{} cannot commit offsets {}", who(narrative.seen().clients, outage.client),
                               narrative.lasting(length, entry.open));
      const auto stops_commits = [&](NodeId, const Reason& reason) {
        return reason.client == outage.client && reason.request != "Metadata" && reason.request != "Fetch";
      };
      entry.reasons = narrative.facts().reasons.behind(outage.from, outage.from + length, stops_commits);
      entry.text += because(entry.reasons, narrative.seen().naming());
      const std::optional<NodeId> coordinator = cluster::is_broker(outage.coordinator)
                                                    ? outage.coordinator
                                                    : narrative.causes().leader_at(outage.partition, outage.from);
      if (coordinator) entry.text += "; their group coordinator was " + narrative.name(*coordinator);
    }
    narrative.add(std::move(entry), causes);
  }
}

}  // namespace kraftsim::measure
