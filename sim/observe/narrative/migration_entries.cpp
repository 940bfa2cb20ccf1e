// Events about a migration from ZooKeeper to KRaft: operator actions, driver states and stalls. Also writes the part of
// the summary sentence that reports the migration.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/model/host/channels.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/observe/narrative/detail/entries.hpp"
#include "sim/observe/narrative/detail/migration_stalls.hpp"

namespace kraftsim::measure {
namespace {

/// "a change of 42 partitions", or several, of which this is the largest.
std::string left_out_text(std::int64_t partitions) {
  return partitions > 1 ? "an update of " + grouped(partitions) + " partitions" : "an update";
}

std::string ended_early(const Narrative& narrative, const Episode& ended) {
  const std::string text = fmt::format("{} becomes active without {} and finalises the migration",
                                       narrative.name(ended.node), keys::kMigrationEnable.name);
  if (ended.to) return text + ", while " + narrative.names(ended.as<EarlyEnd>().left) + " still needed ZooKeeper";
  const bool one = ended.as<EarlyEnd>().waiting.size() == 1;
  return text + fmt::format("; {} still {} ZooKeeper; {}", narrative.names(ended.as<EarlyEnd>().waiting),
                            one ? "needs" : "need", line(cluster::Advice(cluster::KafkaDocs::kMigration)));
}

/// "the migration is complete", or why it was not; empty for a run without a migration.
std::string progress_text(const Narrative& narrative) {
  const Episodes& episodes = narrative.episodes();
  const EpisodeList acts = episodes.of(Kind::kMove);
  if (acts.empty()) return {};
  const std::string& last = acts.back().get().as<cluster::OperatorActed>().what;
  if (is_plan_completed(episodes)) return last.substr(0, last.find(':'));
  if (const EpisodeList early = episodes.of(Kind::kMoveEnded); !early.empty()) {
    return ended_early(narrative, early.back());
  }
  const std::string text = "the migration was incomplete when the run ended: ";
  const std::string last_act = fmt::format("the last step was \"{}\"", last);
  const std::vector<MigrationStall> stalls = migration_stalls(narrative);
  const auto open = std::find_if(stalls.rbegin(), stalls.rend(), [](const MigrationStall& stall) { return !stall.to; });
  if (open != stalls.rend()) return text + open->why + "; " + last_act;
  const EpisodeList waits = episodes.of(Kind::kMoveStood);
  const auto wait = std::ranges::find_if(waits, &Episode::is_open);
  if (wait != waits.end()) return text + last_act + ", and " + driver_wait_text(narrative, *wait);
  const std::vector<Moving>& drivers = narrative.measures().migration;
  return text + last_act + (drivers.empty() ? "" : ", and the migration driver reached " + drivers.back().state);
}

}  // namespace

std::string migration_headline(const Narrative& narrative) {
  std::string text;
  const auto add = [&](const std::string& part) {
    if (!part.empty()) text += (text.empty() ? "" : "; ") + part;
  };
  add(progress_text(narrative));
  add(upgrade_headline(narrative));
  for (const Episode& stuck : narrative.episodes().of(Kind::kMoveStuck)) {
    const auto& what = stuck.as<cluster::MigrationStuck>();
    const Duration length = stuck.length(narrative.facts().end);
    if (length < kNoticed) continue;
    const std::string how_long = narrative.lasting(stuck);
    if (const auto& partitions = what.left_out) {
      add(fmt::format("{} dropped {}, which ZooKeeper and the ZooKeeper-mode brokers lacked {}",
                      narrative.name(stuck.node), left_out_text(*partitions), how_long));
    } else {
      add(fmt::format("{} could not write to ZooKeeper {}{}", narrative.name(stuck.node), how_long,
                      stuck.to ? "" : ", so a rollback would lose later changes"));
    }
  }
  for (const FaultWaiting& fault : narrative.seen().waiting) {
    if (fault.is_pending(narrative.facts().end)) add("'" + fault.fault + "' was never injected");
  }
  return text;
}

void add_migration_steps(Narrative& narrative) {
  const EpisodeList acts = narrative.episodes().of(Kind::kMove);
  std::size_t step = 0;
  for (const Episode& act : acts) {
    const auto& acted = act.as<cluster::OperatorActed>();
    Entry& entry = narrative.show(act, acted.what);
    entry.nodes = ascending(acted.nodes);
    entry.open = &act == &acts.back().get() && !acted.done;  // further steps were still to come
    if (!acted.is_repeated) entry.planned = step++;
  }
}

void add_driver_states(Narrative& narrative) {
  for (const Moving& moving : narrative.measures().migration) {
    std::string text = narrative.name(moving.controller) + " is in migration state " + moving.state;
    if (moving.to && *moving.to > moving.from) text += " for " + about(*moving.to - moving.from);
    if (moving.records > 0) text += " and writes " + plural(moving.records, "record", "records");
    if (moving.znodes > 0) {
      text += (moving.records > 0 ? " and " : " and writes ") + plural(moving.znodes, "znode", "znodes");
    }
    narrative.add({.at = narrative.on_clock(moving.from),
                   .kind = Kind::kMoveState,
                   .nodes = {moving.controller},
                   .text = std::move(text),
                   .duration = moving.to ? std::optional(*moving.to - moving.from) : std::nullopt});
  }
  for (const Episode& stuck : narrative.episodes().of(Kind::kMoveStuck)) {
    const auto& what = stuck.as<cluster::MigrationStuck>();
    const Duration length = stuck.length(narrative.facts().end);
    if (length < kNoticed) continue;
    const std::string how_long = narrative.lasting(stuck);
    std::string text;
    if (const auto& partitions = what.left_out) {
      text =
          fmt::format("{} drops {}: {}; ZooKeeper-mode brokers do not receive the update, or the new leaders in it, {}",
                      narrative.name(stuck.node), left_out_text(*partitions), what.why, how_long);
    } else {
      text = fmt::format("{} cannot write to ZooKeeper {}: {}", narrative.name(stuck.node), how_long, what.why);
    }
    const std::vector<std::string>& topics = what.topics;
    if (!stuck.to && what.needs_rollback) {
      text += "; every controller stays INACTIVE, so the migration must be rolled back; " +
              line(cluster::Advice(cluster::KafkaDocs::kMigration));
    } else if (!stuck.to && topics.empty()) {
      text += "; " + line(cluster::Advice(cluster::Remedy::kRestartActiveController));
    } else if (!stuck.to) {
      const cluster::Advice rewrite(cluster::Remedy::kRewriteIncompleteTopic, {"zookeeper-shell.sh SERVER", "TOPIC"});
      text += fmt::format("; incomplete in ZooKeeper: {}; {}", fmt::join(topics, ", "), line(rewrite));
    }
    Time entered = narrative.began();  // the state in which it failed
    for (const Moving& state : narrative.measures().migration) {
      const Time from = narrative.on_clock(state.from);
      if (state.controller == stuck.node && from < stuck.at) entered = from;
    }
    const auto is_write_to_zookeeper = [&](const Track& track) {
      return track.touches(stuck.node) && track.channel == cluster::channel::kSession;
    };
    narrative.add({.at = stuck.at,
                   .kind = Kind::kMoveStuck,
                   .nodes = {stuck.node},
                   .text = std::move(text),
                   .duration = length,
                   .open = !stuck.to},
                  narrative.causes().obstructions().behind(entered, stuck.at, is_write_to_zookeeper));
  }
}

void add_early_finalisations(Narrative& narrative) {
  for (const Episode& ended : narrative.episodes().of(Kind::kMoveEnded)) {
    std::vector<NodeId> nodes = ended.as<EarlyEnd>().left;
    nodes.push_back(ended.node);
    narrative.add({.at = ended.at,
                   .kind = Kind::kMoveEnded,
                   .nodes = std::move(nodes),
                   .text = ended_early(narrative, ended),
                   .duration = ended.to.value_or(narrative.facts().end) - ended.at,
                   .open = !ended.to},
                  without_flag(narrative, ended.node, ended.at));
  }
}

void add_migration_stalls(Narrative& narrative) {
  for (MigrationStall& stall : migration_stalls(narrative)) {
    const Duration length = stall.to.value_or(narrative.facts().end) - stall.from;
    narrative.add({.at = stall.from,
                   .kind = Kind::kMoveStood,
                   .nodes = std::move(stall.nodes),
                   .text = fmt::format("migration stalls {}: {}{}", narrative.lasting(length, !stall.to), stall.why,
                                       stall.to ? "" : stall.advice),
                   .cause = stall.cause,
                   .duration = length,
                   .reasons = std::move(stall.reasons),
                   .open = !stall.to},
                  std::move(stall.causes));
  }
}

void add_vanished_topics(Narrative& narrative) {
  const EpisodeList deletions = narrative.episodes().of(Kind::kTopicsDeleted);
  for (const EpisodeGroup& gone : group_episodes(deletions, &EpisodeGroup::is_continued_on_its_nodes)) {
    const std::int64_t topics = std::ssize(gone.members);
    narrative
        .show(gone,
              fmt::format("{} deletes {} from ZooKeeper without a request, because its own metadata lack {}",
                          narrative.names(gone.nodes), topics_text(topics, gone.count), topics == 1 ? "it" : "them"))
        .duration = gone.last - gone.first().at;
  }
}

}  // namespace kraftsim::measure
