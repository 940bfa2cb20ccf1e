// Episodes of the same problem that overlap become one entry, so a cold start does not list every pair of nodes.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>

#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

bool is_old_address(const Episode& failure) {
  return failure.as<world::NameFailure>().problem == world::NameProblem::kOldAddress;
}

/// A failure can be known to last beyond the end of the run.
Duration observed_length(const Episode& failure, Time end) { return std::min(failure.length(end), end - failure.at); }

bool is_same_problem(const EpisodeGroup& group, const Episode& next) {
  const bool same_names = !is_old_address(next) || group.began_with(next) || group.has(next.node);
  return is_old_address(group.first()) == is_old_address(next) && next.at <= group.last && same_names;
}

}  // namespace

Reason name_failure_reason(const Narrative& narrative, const Episode& failure) {
  const world::DnsProfile& dns = narrative.seen().dns;
  if (is_old_address(failure)) return {.key = kDnsTtlKey, .timeout = dns.ttl};
  return {.key = kDnsNegativeTtlKey, .timeout = dns.negative_ttl};
}

void add_name_failures(Narrative& narrative) {
  const Time end = narrative.facts().end;
  const Duration propagation = narrative.seen().dns.propagation;
  EpisodeList failures = narrative.episodes().of(Kind::kNameFailure);
  std::erase_if(failures, [&](const Episode& failure) { return observed_length(failure, end) < kNoticed; });
  for (EpisodeGroup& group : group_episodes(failures, is_same_problem)) {
    std::vector<NodeId> clients;
    Duration longest{};
    for (const Episode& failure : group.members) {
      clients.push_back(failure.as<world::NameFailure>().client);
      longest = std::max(longest, observed_length(failure, end));
    }
    const bool open = group.last > end;
    const std::string servers =
        narrative.names(group.nodes) + " " + (open ? narrative.lasting(longest, open) : "for up to " + about(longest));
    std::string text = narrative.names(clients);
    if (is_old_address(group.first())) {
      text += " cannot connect to " + servers + ": the address changed with the restart, and the old one is cached";
      if (propagation > Duration{}) text += " after DNS returned it for " + about(propagation);
    } else {
      text += " cannot resolve " + servers + "; a failed lookup is cached";
    }
    group.reasons = {name_failure_reason(narrative, group.first())};
    Entry& entry = narrative.show(group, text + setting_of(group.reasons));
    entry.duration = std::min(group.last, end) - entry.at;
    entry.open = open;
  }
}

const Episode* name_failure_among(const Narrative& narrative, const Causes& causes, bool of_broker) {
  for (const EpisodeId id : causes) {
    const Episode& cause = narrative.episodes()[id];
    if (cause.kind == Kind::kNameFailure && cluster::is_broker(cause.node) == of_broker) return &cause;
  }
  return nullptr;
}

}  // namespace kraftsim::measure
