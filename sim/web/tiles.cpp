// The outages are those of Measures::missed, from which the timeline draws its lanes.
// The verdict of a run that is over has the words and the tone of its report.
#include "sim/web/tiles.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/report/run/page.hpp"
#include "sim/run/expect.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::web {
namespace status_tiles {
namespace {

using measure::Measures;
using report::doc::Tone;
using What = measure::Missed::What;

/// "for 3.2 s", if such an outage is open.
std::optional<std::string> open_for(const Measures& measures, What what) {
  const auto is_open = [&](const measure::Missed& outage) { return outage.what == what && !outage.to; };
  const auto first = std::ranges::find_if(measures.missed, is_open);
  if (first == measures.missed.end()) return std::nullopt;
  return "for " + support::about(std::chrono::floor<std::chrono::milliseconds>(measures.end - first->from));
}

/// Of what is degraded, the first outage or else the first item. Empty if the cluster is healthy.
std::string worst_item(const Measures& measures) {
  if (!measures.final_state || measures.final_state->degraded.empty()) return {};
  const std::vector<measure::Pending>& items = measures.final_state->degraded;
  const auto outage = std::ranges::find_if(items, &measure::Pending::is_outage);
  return outage == items.end() ? items.front().text : outage->text;
}

Tile final_verdict(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  report::doc::Page page{.verdict = run.verdict};
  Tile tile{"verdict", "Verdict", report::doc::verdict_word(run.verdict), report::failure_phrase(run), page.tone()};
  if (run.verdict != scenario::Verdict::kHeld) return tile;
  report::qualify_pass(page, report::harm_of(run.measures), !run.expect.empty());
  if (!page.finding.empty()) tile.text = page.finding;
  tile.tone = page.tone();
  tile.hint = run.expect.empty() ? "invariants held" : "expectations met";
  if (run.measures.ends_degraded()) tile.hint = worst_item(run.measures);
  const std::int64_t open = std::ssize(sweep_expectations(scenario, run.coordination));
  if (open > 0 && report::harm_of(run.measures) <= report::Harm::kOutage) {
    return {"verdict", "Verdict", "Needs a sweep",
            support::plural(open, "expectation is", "expectations are") + " over all seeds", Tone::kWarning};
  }
  return tile;
}

Tile verdict_so_far(const Measures& measures) {
  const auto tile = [](std::string text, std::string hint, Tone tone) {
    return Tile{"verdict", "Status", std::move(text), std::move(hint), tone};
  };
  const report::Harm harm = report::harm_of(measures);
  const std::string degraded = worst_item(measures);
  if (harm == report::Harm::kLoss) return tile("Data loss", "no invariant is violated", Tone::kBad);
  if (std::ranges::any_of(measures.missed, [](const measure::Missed& outage) { return !outage.to; })) {
    return tile("Outage", degraded, Tone::kBad);
  }
  if (harm == report::Harm::kPossibleLoss) return tile("Possible loss", "no invariant is violated", Tone::kWarning);
  if (harm == report::Harm::kDegraded) return tile("Degraded", degraded, Tone::kWarning);
  return tile("Healthy", "no violation so far", Tone::kGood);
}

Tile controller(const Measures& measures, std::span<const NodeView> nodes) {
  const auto active = std::ranges::find_if(nodes, &NodeView::is_active_controller);
  const auto outage = open_for(measures, What::kController);
  Tile tile{"controller", "Active controller", "None", outage.value_or(""), Tone::kBad};
  if (active == nodes.end()) return tile;
  tile.text = active->name;
  tile.hint = outage ? "unavailable " + *outage : active->epoch ? fmt::format("epoch {}", *active->epoch) : "";
  if (!outage) tile.tone = Tone::kGood;
  return tile;
}

Tile metadata_writes(const Measures& measures) {
  Tile tile{"metadata_writes", "Metadata writes", "–", "none requested"};
  if (const auto outage = open_for(measures, What::kChanges))
    return {tile.key, tile.title, "Stalled", *outage, Tone::kBad};
  const measure::Operations& operations = measures.operations;
  if (operations.asked.empty()) return tile;
  // A stall is recorded only once it has lasted for a while.
  if (measures.is_open(What::kController)) return {tile.key, tile.title, "Waiting", "for a controller", Tone::kWarning};
  return {tile.key, tile.title, "Succeeding", support::grouped(operations.ok) + " so far", Tone::kGood};
}

Tile nodes_up(const Tile& tile, std::span<const NodeView> nodes, bool brokers) {
  std::int64_t all = 0;
  std::map<std::string, std::int64_t> impaired;
  for (const NodeView& node : nodes) {
    if (cluster::is_broker(node.id) != brokers || node.is_absent) continue;
    ++all;
    if (node.look <= NodeLook::kFenced) ++impaired[node.label];
  }
  if (all == 0) return {tile.key, tile.title, "–", "none in this scenario"};
  std::int64_t up = all;
  std::vector<std::string> parts;
  for (const auto& [label, count] : impaired) {
    up -= count;
    parts.push_back(fmt::format("{} {}", count, label));
  }
  return {tile.key, tile.title, fmt::format("{} / {}", up, all),
          up == all ? "all up" : fmt::format("{}", fmt::join(parts, ", ")),
          up == all      ? Tone::kGood
          : 2 * up > all ? Tone::kWarning
                         : Tone::kBad};
}

Tile offline(const Measures& measures) {
  Tile tile{"offline", "Offline partitions", "–", "no partitions"};
  if (!measures.availability || measures.availability->partitions == 0) return tile;
  const auto counts = measures.availability->at(measures.end).partitions;
  const auto count = [&](measure::PartitionCondition condition) {
    return counts.at(static_cast<std::size_t>(condition));
  };
  const std::int64_t sum =
      count(measure::PartitionCondition::kNoLeader) + count(measure::PartitionCondition::kLeaderUnavailable);
  const auto outage = open_for(measures, What::kPartitions);
  return {tile.key, tile.title, support::grouped(sum),
          outage    ? "outage " + *outage
          : sum > 0 ? ""
                    : "no outage",
          outage || sum > 0 ? Tone::kBad : Tone::kGood};
}

Tile under_replicated(const cluster::ControlPlane& plane) {
  std::optional<std::int64_t> sum;
  for (const cluster::NodeState& node : plane.states()) {
    if (node.led && node.process == world::ProcessState::kUp) sum = sum.value_or(0) + node.led->under_replicated;
  }
  Tile tile{"under_replicated", "Under-replicated", "–", "no broker reports"};
  if (!sum) return tile;
  return {tile.key, tile.title, support::grouped(*sum), "as brokers report", *sum > 0 ? Tone::kWarning : Tone::kGood};
}

Tile clients(const Measures& measures) {
  Tile tile{"clients", "Clients", "–", "no partitions"};
  const auto writing = open_for(measures, What::kWriting);
  const auto reading = open_for(measures, What::kReading);
  if (writing || reading) {
    const std::string who = !reading ? "producers " : !writing ? "consumers " : "";
    return {tile.key, tile.title, "Stalled", who + writing.value_or(reading.value_or("")), Tone::kBad};
  }
  if (const auto outage = open_for(measures, What::kAcksAll)) {
    return {tile.key, tile.title, "No acks=all", "on some partitions, " + *outage, Tone::kBad};
  }
  if (!measures.availability || measures.availability->partitions == 0) return tile;
  return {tile.key, tile.title, "Available", "no outage", Tone::kGood};
}

}  // namespace
}  // namespace status_tiles

std::vector<Tile> tiles_of(const scenario::Scenario& scenario, const Moment& moment, std::span<const NodeView> nodes) {
  using namespace status_tiles;
  using enum scenario::Coordination;
  const Measures& measures = moment.result.measures;
  const char* const quorum = measures.coordination == kKraft       ? "Controllers up"
                             : measures.coordination == kZookeeper ? "Ensemble up"
                                                                   : "Quorum nodes up";
  return {moment.run.is_over() ? final_verdict(scenario, moment.result) : verdict_so_far(measures),
          controller(measures, nodes),
          metadata_writes(measures),
          nodes_up({"quorum", quorum}, nodes, /*brokers=*/false),
          nodes_up({"brokers", "Brokers up"}, nodes, /*brokers=*/true),
          offline(measures),
          under_replicated(moment.run.plane()),
          clients(measures)};
}

std::vector<std::string> sweep_expectations(const scenario::Scenario& scenario, scenario::Coordination mode) {
  std::vector<std::string> texts;
  for (const scenario::Expectation& expected : scenario.expect) {
    if (expected.over_sweep && expected.coordination.value_or(mode) == mode)
      texts.push_back(expectation_text(expected));
  }
  return texts;
}

}  // namespace kraftsim::web
