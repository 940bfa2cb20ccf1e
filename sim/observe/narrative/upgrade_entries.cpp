// A node that fails in the same way at every start gets one entry.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/model/host/upgrade_event.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::measure {
namespace upgrade_words {
namespace {

using cluster::Advice;
using cluster::FinalizationRefused;
using cluster::Remedy;

std::string ids(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : ", ") + line(node);
  return "[" + text + "]";
}

/// What the entry says after the node's name, and the same in a few words.
struct Finding {
  std::string text{};
  std::string summary{};
  std::string key = "controller.quorum.voters";
};

Finding finding(const cluster::LevelUnsupported& level) {
  const std::string cause =
      fmt::format("Kafka {} supports {} {} {}, but {} is finalized", level.release, level.feature,
                  level.is_too_old ? "only from" : "only up to", level.supported, level.finalized);
  const Advice advice(level.is_too_old ? Remedy::kFinalizeBeforeUpgrade : Remedy::kRestoreRelease, {level.supported});
  return {.text = fmt::format("{}: {} ({})", level.halts ? "halts" : "cannot register (UNSUPPORTED_VERSION)", cause,
                              line(advice)),
          .summary = fmt::format("could not run Kafka {} with {} {}", level.release, level.feature, level.finalized),
          .key = level.feature};
}

Finding finding(const cluster::QuorumStateMismatch& mismatch) {
  Finding found{.text = "refuses to start: controller.quorum.voters lists " + ids(mismatch.configured) + ", but ",
                .summary = "refused to start with a changed controller.quorum.voters"};
  if (mismatch.omits_self) {
    found.text += "a controller's list must include its own node.id";
    return found;
  }
  found.text +=
      mismatch.leader
          ? fmt::format("its quorum-state file names the leader {}, which Kafka {} requires to be in the list",
                        line(*mismatch.leader), mismatch.release)
          : fmt::format("its quorum-state file lists {}, and Kafka up to {} requires the two to be equal",
                        ids(mismatch.recorded), cluster::kLastReleaseToCheckVoters);
  if (!mismatch.is_original) {
    found.text += ". Without the file it starts, but it forgets its vote, and different lists can elect two leaders";
  }
  found.text += " (" + line(Advice(mismatch.is_original ? Remedy::kDeleteQuorumState : Remedy::kRestoreVoters)) + ")";
  return found;
}

Finding finding(const cluster::NotCountedAsVoter& uncounted) {
  return {.text = fmt::format("only observes: it lists itself as a voter, but controller.quorum.voters of the leader "
                              "is {}, so it does not count towards a majority",
                              ids(uncounted.voters)),
          .summary = "only observed, because the leader's controller.quorum.voters did not list it"};
}

Finding finding(const cluster::UnlistedLeader& unlisted) {
  return {.text = fmt::format("{}: the leader {} is not in its controller.quorum.voters {}, which Kafka {} requires",
                              unlisted.halts ? "halts" : "cannot fetch metadata", line(unlisted.leader),
                              ids(unlisted.configured), unlisted.release),
          .summary = "could not follow a leader outside controller.quorum.voters"};
}

std::optional<Finding> finding_in(const Episode& seen) {
  return visit(
      [](const auto& what) -> std::optional<Finding> {
        if constexpr (requires { finding(what); }) return finding(what);
        return std::nullopt;
      },
      seen.as<cluster::UpgradeObserved>().event->what);
}

const FinalizationRefused* refusal_of(const Narrative& narrative, const Episode& request) {
  const auto& change = request.as<AdminRequest>();
  const FinalizationRefused* last = nullptr;
  if (change.error.empty()) return last;
  for (const Episode& each : narrative.episodes().all({Kind::kIncompatibleNode})) {
    const auto* const refused = get_if<FinalizationRefused>(&each.as<cluster::UpgradeObserved>().event->what);
    if (refused != nullptr && refused->change == change.change.kind && request.at <= each.at && each.at <= request.to) {
      last = refused;
    }
  }
  return last;
}

/// One clause for the nodes that block a level in the same way.
std::vector<std::string> clauses(const FinalizationRefused& refused, cluster::Naming naming, bool with_advice) {
  struct Way {
    bool is_down = false;
    bool is_broker = false;
    std::string supported{};
    auto operator<=>(const Way&) const = default;
  };
  std::map<Way, std::vector<NodeId>> groups;
  for (const FinalizationRefused::Blocker& each : refused.blockers) {
    groups[{each.is_down, each.is_down && cluster::is_broker(each.node), each.supported}].push_back(each.node);
  }
  std::vector<std::string> result;
  for (const auto& [way, nodes] : groups) {
    const bool one = nodes.size() == 1;
    std::string text = cluster::names(nodes, naming);
    if (way.supported.empty()) {
      result.push_back(text + (one ? " is a voter that has not registered" : " are voters that have not registered"));
      continue;
    }
    text += fmt::format(" {} {}registered with support only up to {}", one ? "is" : "are",
                        way.is_down ? "down but still " : "", way.supported);
    if (with_advice && way.is_broker) text += " (" + line(Advice(Remedy::kUnregisterBroker)) + ")";
    if (with_advice && way.is_down && !way.is_broker) {
      text += " (Kafka up to 4.3 cannot unregister a controller, even one that is no longer a voter: KAFKA-20395; " +
              line(Advice(Remedy::kReregisterController)) + ")";
    }
    result.push_back(std::move(text));
  }
  if (!refused.finalized.empty()) {
    result.push_back("an upgrade cannot lower the finalized level, which is " + refused.finalized);
  }
  if (!refused.controller_release.empty()) {
    result.push_back(fmt::format("the active controller runs Kafka {}, and the change requires {}",
                                 refused.controller_release, cluster::kFirstReleaseToUpgradeQuorum));
  }
  return result;
}

}  // namespace
}  // namespace upgrade_words

void add_incompatible_nodes(Narrative& narrative) {
  std::map<NodeId, std::string> last;
  for (const Episode& seen : narrative.episodes().all({Kind::kIncompatibleNode})) {
    if (holds_alternative<cluster::VotersRewritten>(seen.as<cluster::UpgradeObserved>().event->what))
      last.erase(seen.node);
    const auto found = upgrade_words::finding_in(seen);
    if (!found || std::exchange(last[seen.node], found->text) == found->text) continue;
    Entry& entry = narrative.show(seen, narrative.name(seen.node) + " " + found->text);
    entry.reasons = {{.kind = cluster::Reason::Kind::kRejection, .key = found->key}};
  }
}

std::string why_refused(const Narrative& narrative, const Episode& request) {
  const auto* const refused = upgrade_words::refusal_of(narrative, request);
  if (refused == nullptr) return {};
  return fmt::format(": {}", fmt::join(upgrade_words::clauses(*refused, narrative.seen().naming(), true), "; "));
}

std::string upgrade_headline(const Narrative& narrative) {
  std::vector<std::string> parts;
  const EpisodeList requests = narrative.episodes().all({Kind::kVotersChange, Kind::kAdminChange});
  for (const Episode& request : requests) {
    const auto& change = request.as<AdminRequest>();
    const auto succeeds_later = [&](const Episode& later) {
      const auto& other = later.as<AdminRequest>();
      return later.at > request.at && other.who == change.who && other.what == change.what && has_succeeded(later);
    };
    const auto* const refused = upgrade_words::refusal_of(narrative, request);
    if (refused == nullptr || std::ranges::any_of(requests, succeeds_later)) continue;
    std::string text =
        fmt::format("{} could not be {}, because {}", change.who, change.what,
                    fmt::join(upgrade_words::clauses(*refused, narrative.seen().naming(), false), " and "));
    if (std::ranges::count(parts, text) == 0) parts.push_back(std::move(text));
  }
  std::map<std::string, std::set<NodeId>> affected;
  for (const Episode& each : narrative.episodes().all({Kind::kIncompatibleNode})) {
    if (const auto found = upgrade_words::finding_in(each)) affected[found->summary].insert(each.node);
  }
  for (const auto& [summary, nodes] : affected) {
    parts.push_back(cluster::names({nodes.begin(), nodes.end()}, narrative.seen().naming()) + " " + summary);
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace kraftsim::measure
