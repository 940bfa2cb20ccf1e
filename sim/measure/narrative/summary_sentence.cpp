// The sentence claims that clients were unaffected only if the whole run was observed and the model covers it.
#include "sim/measure/narrative/summary_sentence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <vector>

#include "sim/measure/metrics.hpp"
#include "sim/measure/model_gaps.hpp"
#include "sim/measure/narrative/narrative.hpp"
#include "sim/measure/narrative/outage_entries.hpp"
#include "sim/measure/narrative/replica_entries.hpp"

namespace kraftsim::measure {
namespace {

using cluster::Coordination;

constexpr Duration kSlower = std::chrono::milliseconds(5);  // than before, for a commit to be worth a word

/// "2 metadata changes were refused (POLICY_VIOLATION)"; those that waited in vain are told apart.
std::vector<std::string> failed_changes(const Operations& operations) {
  std::int64_t refused = 0;
  std::string errors;
  std::int64_t given_up = 0;
  for (const auto& [error, count] : operations.errors) {
    if (outcome(error) != Outcome::kFailed) continue;
    if (error == "REQUEST_TIMED_OUT") {
      given_up = count;
      continue;
    }
    refused += count;
    errors += (errors.empty() ? "" : ", ") + error;
  }
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, const std::string& what) {
    if (count == 0) return;
    parts.push_back(fmt::format("{} {} {}", plural(count, "metadata change", "metadata changes"),
                                count == 1 ? "was" : "were", what));
  };
  add(refused, "refused (" + errors + ")");
  add(given_up, "given up for want of an answer");
  return parts;
}

/// "producers and consumers", or those of them that there are.
std::string kinds_of(const std::vector<cluster::DataClients>& clients) {
  const auto reads = std::ranges::count(clients, true, &cluster::DataClients::reads);
  return reads == 0 ? "producers" : reads == std::ssize(clients) ? "consumers" : "producers and consumers";
}

/// What became of producers and consumers: of each set of clients its worst stretch.
std::vector<std::string> data_troubles(const Chronicle& seen, const Facts& facts, const Measures& measures) {
  std::vector<std::string> parts;
  const auto add_worst = [&](std::int32_t client, bool over) {
    std::int64_t most = 0;  // perhaps at another time than the longest
    Duration longest{};
    int times = 0;
    std::int64_t open = 0;
    for (const Entry& entry : measures.story) {
      if (entry.client != client || entry.open == over) continue;
      most = std::max(most, entry.count.value_or(0));
      longest = std::max(longest, entry.duration.value_or(Duration{}));
      ++times;
    }
    if (times == 0) return;
    if (!over) {  // these all wait at the end
      for (const Entry& entry : measures.story) open += entry.client == client && entry.open ? *entry.count : 0;
      most = open;
      times = 1;
    } else {  // the narrative has an entry for each wave of an outage
      const auto is_theirs = [&](const DataStandstill& outage) {
        return outage.client == client && outage.longest >= kNoticed;
      };
      times = std::min(times, static_cast<int>(std::ranges::count_if(facts.data, is_theirs)));
    }
    const cluster::DataClients& clients = seen.clients[static_cast<std::size_t>(client)];
    const std::string how_long = over ? fmt::format("for {}{}", most == 1 && times == 1 ? "" : "up to ", about(longest))
                                      : until_the_end(seen, longest);
    parts.push_back(fmt::format("{} could not {} {}{} of {} {}{}", who(seen.clients, client),
                                clients.reads ? "read" : "write to", times > 1 && most > 1 ? "up to " : "",
                                grouped(most), plural(clients.partitions, "partition", "partitions"), how_long,
                                times > 1 ? fmt::format(", {} times", times) : ""));
  };
  for (std::int32_t client = 0; client < std::ssize(seen.clients); ++client) {
    add_worst(client, false);
    add_worst(client, true);
  }
  if (const std::int64_t failed = measures.data.failed; failed > 0) {
    parts.push_back(plural(failed, "record was", "records were") + " given up by producers (delivery.timeout.ms)");
  }
  return parts;
}

std::vector<std::string> losses(const Chronicle& seen, const Measures& measures) {
  std::vector<std::string> parts;
  const auto records = [](const MetadataLoss& loss) { return std::pair(loss.what.topics, loss.what.records); };
  if (!seen.metadata_losses.empty()) {
    parts.push_back("the cluster lost " + lost_metadata_text(std::ranges::max(seen.metadata_losses, {}, records)));
  }
  for (const TopicsGone& gone : seen.vanished) {
    parts.push_back(topics_text(gone.topics, gone.partitions) + " vanished from ZooKeeper");
  }
  if (measures.topics_lost > 0) {
    parts.push_back(fmt::format("{} that clients had created {} lost in the rollback",
                                plural(measures.topics_lost, "topic", "topics"),
                                measures.topics_lost == 1 ? "was" : "were"));
  }
  if (measures.data.lost > 0) {
    parts.push_back(plural(measures.data.lost, "record was", "records were") + " lost although acknowledged");
  } else if (!measures.data.has(/*readers=*/false) &&
             std::ranges::count(measures.story, Kind::kUncleanElection, &Entry::kind) > 0) {
    parts.emplace_back("an unclean leader election can lose acknowledged records");
  }
  std::int64_t destroyed = 0;
  for (const IsrChange& change : last_copies_destroyed(seen))
    destroyed = std::min(destroyed + change.what.last_in_sync, change.total);
  if (destroyed > 0) {
    parts.push_back(plural(destroyed, "partition", "partitions") +
                    " lost the disk of the last in-sync replica, so acknowledged records may be gone");
  }
  return parts;
}

/// What to say if producers and consumers had no outage. `quiet`: there was no other impact either.
std::string absence_of_impact(const Chronicle& seen, const Measures& measures, bool quiet) {
  const std::vector<NotModelled>& gaps = measures.not_modelled;
  if (std::ranges::any_of(gaps, &NotModelled::hides_client_outages)) {
    return "the effect on producers and consumers is not modelled";
  }
  if (measures.unfinished.recent_fault) return "the run ended before the last fault could affect clients";
  const bool asked = measures.operations.ok + measures.operations.failed > 0;
  if (seen.clients.empty() && (!quiet || !asked)) return quiet ? "no client asked for anything" : "";
  if (measures.unfinished.records_at_risk) return "acknowledged records may still be lost after the end of the run";
  if (!seen.clients.empty() && measures.unavailable.partitions_longest >= kNoticed) {
    return kinds_of(seen.clients) + " had no outage: they use other partitions, or reached the previous leaders";
  }
  if (!gaps.empty()) {
    return fmt::format("{} had no outage in the simulation, but part of the scenario is not modelled",
                       quiet ? "clients" : kinds_of(seen.clients));
  }
  return quiet ? "clients noticed nothing" : kinds_of(seen.clients) + " went on as usual";
}

std::string leaderless_partitions_text(const Chronicle& seen, const Facts& facts) {
  // Most were without one at one time, and one of them for longest perhaps at another.
  Wave all;
  Wave::Peak most;
  std::int64_t total = 0;
  for (const UnservedStretch& stretch : facts.unserved) {
    Wave noticed;
    std::ranges::copy_if(stretch.waits, std::back_inserter(noticed.waits),
                         [](const PartitionWait& wait) { return wait.length() >= kNoticed; });
    if (const Wave::Peak peak = noticed.peak(); peak.partitions > most.partitions) {
      most = peak;
      total = stretch.total_at(peak.at);
    }
    std::ranges::copy(noticed.waits, std::back_inserter(all.waits));
  }
  const bool one = most.partitions == 1;
  return fmt::format("{}{} of {}{} had no working leader, {}", one ? "" : "up to ", grouped(most.partitions),
                     plural(total, "partition", "partitions"), one ? "" : " at a time", durations_text(seen, all));
}

/// The duration of the outages of one kind, given the longest and their sum.
std::string outage_duration_text(const Chronicle& seen, const Measures& measures, Missed::What what, Duration longest,
                                 Duration sum) {
  const bool in_all = sum > longest + longest / 10;
  const std::string ended = "for " + about(longest) + (in_all ? " at a time, " + about(sum) + " in all" : "");
  const auto open =
      std::ranges::find_if(measures.missed, [&](const Missed& outage) { return outage.what == what && !outage.to; });
  if (open == measures.missed.end()) return ended;
  const std::string until = until_the_end(seen, open->longest);
  return sum > open->longest + open->longest / 10 ? until + ", " + about(sum) + " in all" : until;
}

/// What was unavailable or slow; empty if nothing was.
std::string summary(const Chronicle& seen, const Facts& facts, const Measures& measures) {
  const Unavailable& unavailable = measures.unavailable;
  std::string text;
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };

  std::vector<NodeId> out;
  for (const Fencing& fencing : seen.fencings) {
    if (!fencing.asked) out.push_back(fencing.broker);
  }
  if (out = ascending(std::move(out)); !out.empty()) {
    add(fmt::format("{} of {} {} {}", out.size(), plural(std::ssize(seen.brokers), "broker", "brokers"),
                    out.size() == 1 ? "was" : "were", out_of_service(seen.coordination)));
  }
  if (unavailable.partitions_longest >= kNoticed) add(leaderless_partitions_text(seen, facts));
  for (const std::string& part : data_troubles(seen, facts, measures)) add(part);
  if (unavailable.controller_longest >= kNoticed) {
    add("no controller could act " +
        outage_duration_text(seen, measures, Missed::What::kController, unavailable.controller_longest,
                             unavailable.controller));
  }
  if (unavailable.changes_longest >= kNoticed) {
    add("no metadata change succeeded " +
        outage_duration_text(seen, measures, Missed::What::kChanges, unavailable.changes_longest, unavailable.changes));
  }
  if (!facts.hangs.empty()) {
    std::int64_t changes = 0;
    for (const Hang& hang : facts.hangs) changes += hang.changes;
    const auto worst = std::ranges::max_element(facts.hangs, {}, &Hang::longest);
    add(fmt::format("{} hung for {}{}, while others succeeded", plural(changes, "metadata change", "metadata changes"),
                    changes == 1 ? "" : "up to ", about(worst->longest)));
  }
  for (const std::string& part : failed_changes(measures.operations)) add(part);
  const auto before = commit_latency(measures, When::kBefore).quantile(500'000);
  const bool same_log = seen.coordination != Coordination::kMigration;  // in a move most of it is the copy
  for (const When when : {When::kDuring, When::kAfter}) {
    const auto then = commit_latency(measures, when).quantile(500'000);
    if (!same_log || !before || !then || *then < *before + *before / 2 || Duration(*then - *before) < kSlower) continue;
    add(fmt::format("{} faults a commit took {} instead of {}", line(when), about(Duration(*then)),
                    about(Duration(*before))));
  }
  if (text.empty()) {  // nothing stood still, but somebody may have waited all the same
    const Sorted took(measures.operations.latency_ns());
    const auto longest = took.max();
    const auto usual = took.quantile(500'000);
    if (longest && Duration(*longest) >= std::chrono::seconds(1) && *longest >= 10 * *usual) {
      add(fmt::format("a metadata change took up to {} instead of {}", about(Duration(*longest)),
                      about(Duration(*usual))));
    }
  }
  return text;
}

}  // namespace

std::string summary_sentence(const Chronicle& seen, const Facts& facts, const Measures& measures,
                             const std::string& migration) {
  std::vector<std::string> parts = losses(seen, measures);
  const bool lost = !parts.empty();
  if (!migration.empty()) parts.push_back(migration);
  const std::string outages = summary(seen, facts, measures);
  if (!outages.empty()) parts.push_back(outages);
  if (seen.cut_short) {
    parts.push_back(fmt::format("the run ended early, after {}, so later effects are unknown",
                                about(std::max(Duration{}, measures.end.time_since_epoch()))));
  } else if (!lost && data_troubles(seen, facts, measures).empty()) {
    if (std::string rest = absence_of_impact(seen, measures, outages.empty()); !rest.empty()) parts.push_back(rest);
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace kraftsim::measure
