// The brief form prefers the affected areas and the first entries of the timeline.
// With several metadata modes, each section is repeated, and its title names the mode.
#include "sim/report/run/page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/digest.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/report/detail/html/series.hpp"
#include "sim/report/detail/run/clients_text.hpp"
#include "sim/report/detail/run/final_state_section.hpp"
#include "sim/report/detail/run/timeline_ranks.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/run/elections.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/values.hpp"
#include "sim/run/skip_rules.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report {
namespace run_page {
namespace {

using doc::Tone;
using scenario::RunResult;
using scenario::Verdict;

doc::Table latency_table(const measure::Measures& measures) {
  doc::Table table{"lrrrrr", {"latency", "count", "p50", "p90", "p99", "max"}};
  const auto row = [&](std::string_view name, const measure::Censored& samples) {
    if (samples.count() == 0) return;
    const auto cell = [&](std::uint32_t millionths) {
      return sample_text(samples.quantile(millionths), measure::Unit::kNanoseconds);
    };
    table.add(
        {std::string(name), count_text(samples.count()), cell(500'000), cell(900'000), cell(990'000), cell(1'000'000)});
  };
  for (const measure::Metric* latency : measure::latency_metrics()) {
    if (latency->clients != measure::ClientRole::kNone) continue;  // see client_latency_items
    for (const measure::Metric* stage : stages_of(*latency)) {
      row(stage->title, measure::Censored(stage->observed(measures)));
    }
    row(latency->title, measure::Censored(latency->observed(measures)));
    if (latency->per != "batch") continue;
    const auto at = [&](measure::When when) { return measure::Censored(measure::commit_latency(measures, when)); };
    if (at(measure::When::kDuring).count() + at(measure::When::kAfter).count() == 0) continue;
    row("commit latency before faults", at(measure::When::kBefore));
    row("commit latency during faults", at(measure::When::kDuring));
    row("commit latency after faults", at(measure::When::kAfter));
  }
  return table;
}

/// "258 succeeded, 4 failed (REQUEST_TIMED_OUT 3, NOT_CONTROLLER 1)".
std::string operations_text(const measure::Operations& operations) {
  if (operations.ok + operations.failed + operations.unanswered == 0) return {};
  std::string errors;
  for (const auto& [error, count] : operations.errors) {
    errors += (errors.empty() ? " (" : ", ") + error + " " + count_text(static_cast<std::uint64_t>(count));
  }
  const auto waiting = static_cast<std::uint64_t>(operations.unanswered);
  const std::string unanswered =
      waiting == 0 ? "" : fmt::format(", {} without a response by the end", count_text(waiting));
  return fmt::format("{} succeeded, {} failed{}{}{}", count_text(static_cast<std::uint64_t>(operations.ok)),
                     count_text(static_cast<std::uint64_t>(operations.failed)), errors, errors.empty() ? "" : ")",
                     unanswered);
}

/// "NETWORK_EXCEPTION 33, NOT_LEADER_OR_FOLLOWER 12".
std::string data_errors_text(const measure::Data& data) {
  std::string errors;
  for (const auto& [error, count] : data.errors) {
    errors += fmt::format("{}{} {}", errors.empty() ? "" : ", ", error, count_text(static_cast<std::uint64_t>(count)));
  }
  return errors;
}

doc::Table harm_table(const measure::Measures& measures) {
  doc::Table table{"lrrl", {"loss, outage or recovery", "value", "total", "metric"}};
  const auto cell = [&](const measure::Metric* metric) {
    const auto sample = metric != nullptr ? metric->sample(measures, 0) : std::nullopt;
    return sample ? sample_text(sample, metric->unit) : std::string();
  };
  for (const measure::Metric* harm : measure::harm_metrics()) {
    if (harm->value(measures, 0).value_or(0) == 0) continue;
    table.add({std::string(harm->title), cell(harm), cell(total_of(*harm)), std::string(harm->name)});
  }
  return table;
}

/// The groups of partitions that waited longest.
doc::Items longest_outages(const measure::Measures& measures) {
  constexpr std::size_t kMost = 10;
  if (!measures.availability) return {};
  std::vector<const measure::PartitionOutage*> outages;
  for (const measure::PartitionOutage& outage : measures.availability->outages) outages.push_back(&outage);
  std::ranges::stable_sort(outages, std::greater(), &measure::PartitionOutage::longest);
  doc::Items items;
  for (const measure::PartitionOutage* outage : std::span(outages).first(std::min(kMost, outages.size()))) {
    const measure::PartitionGroup& group = outage->group;
    items.push_back(
        {.label = measure::moment(outage->from),
         .text = fmt::format("{}{} waited {} {}: {}", support::plural(group.partitions, "partition", "partitions"),
                             group.topics.empty() ? ""
                                                  : fmt::format(" of {}{}", fmt::join(group.topics, ", "),
                                                                group.has_more_topics ? " and other topics" : ""),
                             outage->open ? "at least" : "up to", measure::about(outage->longest),
                             title(outage->condition)),
         .rank = items.empty() ? 0 : doc::kVerbose,
         .span = doc::Span{kraft::nanos(outage->from), kraft::nanos(outage->from + outage->longest)}});
  }
  return items;
}

/// "controller 2 for 11 s, controller 1 for 49 s".
std::string terms_text(const RunResult& run) {
  std::vector<std::pair<cluster::NodeId, kraft::Duration>> led;
  const kraft::Time end(run.simulated - run.began.value_or(kraft::Time{}).time_since_epoch());
  for (const measure::Term& term : run.measures.terms) {
    auto found = std::ranges::find(led, term.controller, &std::pair<cluster::NodeId, kraft::Duration>::first);
    if (found == led.end()) found = led.insert(found, {term.controller, {}});
    found->second += term.to.value_or(end) - term.from;
  }
  std::string text;
  for (const auto& [node, length] : led) {
    text += fmt::format("{}{} for {}", text.empty() ? "" : ", ", cluster::name(node, run.measures.naming()),
                        duration_text(length.count()));
  }
  return text;
}

std::string liveness_text(const scenario::LivenessResult& liveness, cluster::Naming naming) {
  if (liveness.core.empty()) return {};
  const std::string how =
      liveness.took ? "recovered after " + duration_text(liveness.took->count()) : "did not recover";
  return fmt::format("{} healed at {}; {} (bound {})", cluster::names(liveness.core, naming),
                     measure::moment(liveness.began), how, duration_text(liveness.bound.count()));
}

/// The time that was skipped, or that could have been.
std::string skipped_text(const scenario::Scenario& scenario, const RunResult& run) {
  const measure::Measures& measures = run.measures;
  const auto obstacle = obstacle_to_skipping(scenario, scenario.spec(run.coordination));
  if (!scenario.skip_settled) {
    const kraft::Duration length = measures.end.time_since_epoch();
    const bool gains =
        length >= std::chrono::hours(1) && length > std::chrono::minutes(5) * std::ssize(measures.faults);
    return gains && !obstacle ? "none; --set /skip_settled=true skips the settled time of such a long run" : "";
  }
  if (obstacle) return "none, because of " + *obstacle;
  return fmt::format("{} of the whole cluster, {} of clients and replication{}",
                     duration_text(measures.skipped.count()), duration_text(measures.skipped_data.count()),
                     measures.skipped_data > kraft::Duration{} ? "; the highest latencies are lower bounds" : "");
}

doc::Items expectation_items(const RunResult& run) {
  doc::Items items;
  for (const scenario::ExpectationResult& each : run.expect) {
    const Verdict verdict = !each.held ? Verdict::kInconclusive : *each.held ? Verdict::kHeld : Verdict::kViolated;
    const std::string observed = !each.observed.empty() ? each.observed
                                 : each.observed_ns     ? duration_text(each.observed_ns)
                                                        : "no sample";
    items.push_back({.label = doc::verdict_word(verdict),
                     .text = each.text + "; observed: " + observed,
                     .tone = doc::tone_of(verdict),
                     .rank = std::ssize(items) / 2 + (verdict == Verdict::kHeld ? 6 : 0)});
  }
  return items;
}

doc::Items detail_items(const scenario::Scenario& scenario, const RunResult& run) {
  const measure::Measures& measures = run.measures;
  const auto behind = static_cast<std::uint64_t>(measures.zookeeper_behind);
  doc::Items items{{"controller role", terms_text(run)},
                   {"metadata operations", operations_text(measures.operations)},
                   {"dual-write mode",
                    behind == 0 ? "" : "ZooKeeper lagged KRaft by up to " + count_text(behind, "record", "records")},
                   {"clients", clients_text(measures.data.clients)}};
  std::ranges::move(client_latency_items(measures), std::back_inserter(items));
  items.insert(items.end(), {{"errors retried", data_errors_text(measures.data)},
                             {"liveness", run.liveness ? liveness_text(*run.liveness, measures.naming()) : ""},
                             {"coverage markers", markers_text(run.markers)},
                             {"skipped as settled", skipped_text(scenario, run)},
                             {"simulated", fmt::format("{} with the warm-up, {}", duration_text(run.simulated.count()),
                                                       count_text(run.events, "event", "events"))}});
  std::erase_if(items, [](const doc::Item& item) { return item.text.empty(); });
  return items;
}

/// "KRaft: " if there are several runs.
std::string mode_prefix(const std::vector<RunResult>& runs, const RunResult& run) {
  return runs.size() > 1 ? title(run.coordination) + ": " : "";
}

void add_sections(const scenario::Scenario& scenario, const std::vector<RunResult>& runs, std::size_t index,
                  doc::Page& page) {
  const RunResult& run = runs[index];
  const measure::Measures& measures = run.measures;
  const auto section = [&](const char* name, doc::Rank rank) -> doc::Section& {
    return page.section(mode_prefix(runs, run) + name, rank);
  };
  section("Expectations", 2).add(expectation_items(run));
  section("Impact", 3).add(impact_items(scenario, run));
  section("Timeline", 6).add(timeline_viewer(measures, index));
  section("Longest acks=all outages", 20).add(longest_outages(measures));
  section("Elections", 22).add(election_items(measures));
  add_final_state(measures, section("Final state", measures.ends_degraded() ? 7 : 12));
  page.sections.back().is_collapsed = !measures.ends_degraded();
  section("Details", doc::kVerbose)
      .add(harm_table(measures))
      .add(latency_table(measures))
      .add(detail_items(scenario, run));
  page.sections.back().is_collapsed = true;
}

/// "pause, seed 1; KRaft digest 0123456789abcdef".
std::string scope_text(const scenario::Scenario& scenario, const std::vector<RunResult>& runs) {
  std::vector<std::string> digests;
  digests.reserve(runs.size());
  for (const RunResult& run : runs)
    digests.push_back(fmt::format("{} digest {}", title(run.coordination), kraft::hex(run.digest)));
  return fmt::format("{}, seed {}; {}", scenario.name, runs.front().seed, fmt::join(digests, ", "));
}

}  // namespace
}  // namespace run_page

void qualify_pass(doc::Page& page, Harm harm, bool has_limits) {
  if (has_limits && harm <= Harm::kOutage) return;
  page.checked = has_limits ? "limits" : "invariants only";
  page.finding = finding_of(harm);
}

doc::Items impact_items(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  using enum measure::ImpactStatus;
  doc::Items items;
  for (const measure::ImpactRow& row : measure::impact_table(run.measures, scenario.spec(run.coordination))) {
    const bool is_loss = row.area == measure::ImpactArea::kDataLoss;
    const doc::Rank of_affected = is_loss ? 0 : 1 + std::ssize(items);
    items.push_back({.label = title(row.area),
                     .text = row.text,
                     .tone = row.status != kAffected ? doc::Tone::kPlain
                             : is_loss               ? doc::Tone::kBad
                                                     : doc::Tone::kWarning,
                     .rank = row.status == kAffected ? of_affected
                             : row.status == kOk     ? (is_loss ? 4 : 9)
                                                     : 14});
  }
  return items;
}

doc::Viewer timeline_viewer(const measure::Measures& measures, std::size_t chart) {
  doc::Viewer viewer{.kind = doc::Viewer::Kind::kTimeline, .index = chart};
  const std::vector<doc::Rank> ranks = timeline_ranks(measures.story);
  for (const measure::Entry& entry : measures.story) {
    const std::int64_t from = kraft::nanos(start_of(entry));
    viewer.events.push_back(
        {.label = measure::moment(entry.at),
         .text = entry.text,
         .tone = entry.kind == measure::Kind::kFault ? doc::Tone::kBad : doc::Tone::kPlain,
         .rank = ranks[viewer.events.size()],
         .span = doc::Span{from, from + entry.duration.value_or(kraft::Duration{}).count(), entry.cause}});
  }
  return viewer;
}

doc::Viewer live_viewer(const measure::Measures& measures) {
  doc::Viewer viewer = timeline_viewer(measures, 0);
  for (std::size_t i = viewer.events.size(); i-- > 0;) {
    std::string& text = viewer.events[i].text;
    for (const std::string_view end : {"until the end of the run", "until the end", "by the end of the run"}) {
      for (std::size_t at = text.find(end); at != std::string::npos; at = text.find(end))
        text.replace(at, end.size(), "so far");
    }
    // These are the last, so no cause changes its position.
    const bool is_last = i + 1 == viewer.events.size();
    if (is_last && measures.story[i].kind == measure::Kind::kNeverStruck) viewer.events.pop_back();
  }
  return viewer;
}

std::string explain_command(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  std::string command = reproduce_line(scenario, run);
  constexpr std::string_view kRun = "kraftsim run";
  return command.replace(command.find(kRun), kRun.size(), "kraftsim explain");
}

std::string run_summary(const std::vector<scenario::RunResult>& runs) {
  std::vector<const scenario::RunResult*> worst_first;
  worst_first.reserve(runs.size());
  for (const scenario::RunResult& run : runs) worst_first.push_back(&run);
  std::ranges::stable_sort(worst_first, [](const auto* a, const auto* b) {
    return a->verdict != b->verdict && worse_of(a->verdict, b->verdict) == a->verdict;
  });
  std::vector<std::string> sentences;
  for (const scenario::RunResult* run : worst_first) {
    const std::string prefix = run_page::mode_prefix(runs, *run);
    const bool has_passed = run->verdict == scenario::Verdict::kHeld;
    sentences.push_back(doc::sentence(prefix + (has_passed ? impact_phrase(run->measures) : failure_phrase(*run))));
    if (!has_passed && runs.size() == 1 && harm_of(run->measures) != Harm::kNone)
      sentences.push_back(doc::sentence(impact_phrase(run->measures)));
  }
  return fmt::format("{}", fmt::join(sentences, " "));
}

void add_runs(const scenario::Scenario& scenario, const std::vector<scenario::RunResult>& runs, doc::Page& page) {
  const auto severity = [](const scenario::RunResult& run) {
    return std::tuple(run.verdict == scenario::Verdict::kViolated, run.verdict != scenario::Verdict::kHeld,
                      harm_of(run.measures));
  };
  const scenario::RunResult& worst = *std::ranges::max_element(runs, {}, severity);
  qualify_pass(page, harm_of(worst.measures),
               std::ranges::any_of(runs, [](const scenario::RunResult& run) { return !run.expect.empty(); }));
  doc::Items changes;
  for (const scenario::RunResult& run : runs) {
    const measure::Entry* const event = leading_event(scenario, run);
    if (event == nullptr) continue;
    const std::string prefix = run_page::mode_prefix(runs, run);
    page.lead.push_back(
        {.label = "Cause", .text = prefix + cause_of(run.measures, *event), .rank = &run == &worst ? 0 : 1});
    if (const std::string timeouts = timeouts_of(*event); !timeouts.empty())
      changes.push_back({.label = "Change", .text = prefix + timeouts, .rank = runs.size() == 1 ? 2 : 12});
  }
  std::ranges::move(changes, std::back_inserter(page.lead));
  for (const scenario::RunResult& run : runs)
    std::ranges::move(engine_items(scenario, run), std::back_inserter(page.lead));
  page.lead.push_back({.label = "Run", .text = run_page::scope_text(scenario, runs), .rank = doc::kEssential});
  page.lead.push_back({.label = "Scenario", .text = scenario.description, .rank = doc::kVerbose});
  for (std::size_t i = 0; i < runs.size(); ++i) run_page::add_sections(scenario, runs, i, page);

  page.tail.clear();  // the caveats of the heading count runs, and its losses are in the answer
  for (const SidesDiffer& roles : different_roles(scenario, runs))
    page.tail.push_back({.label = "Caveat", .text = roles.text, .rank = 1});
  for (const scenario::RunResult& run : runs) {
    for (const measure::NotModelled& gap : run.measures.not_modelled) {
      if (std::ranges::count(page.tail, gap.text, &doc::Item::text) == 0)
        page.tail.push_back({.label = "Not modelled",
                             .text = gap.text,
                             .tone = doc::Tone::kWarning,
                             .rank = 1 + std::ssize(page.tail)});
    }
  }
  if (std::string assumed = assumptions_of(scenario).text; !assumed.empty())
    page.tail.push_back({.label = "Assumed", .text = doc::sentence(std::move(assumed)), .rank = 5});
  if (worst.verdict != scenario::Verdict::kHeld)
    page.tail.push_back(doc::command("Repeat", reproduce_line(scenario, worst), 0));
  const bool has_symptom = worst.verdict == scenario::Verdict::kViolated || harm_of(worst.measures) != Harm::kNone;
  page.tail.push_back(doc::command("Next",
                                   has_symptom
                                       ? explain_command(scenario, worst)
                                       : "kraftsim sweep " + scenario::shell_word(scenario.path) + scenario.arguments,
                                   0));
}

scenario::Document timeline_data(const scenario::Scenario& scenario, std::uint64_t seed, const scenario::Document& run,
                                 bool with_series, const std::string& events) {
  scenario::Document data{{"coordination", run.at("coordination")},
                          {"ended_ns", run.at("ended_ns")},
                          {"series", with_series ? time_series(scenario, seed, run) : scenario::Document()},
                          {"events", events.empty() ? scenario::Document() : scenario::parse_document(events)}};
  for (const char* const table : {"faults", "roles", "controllers", "fencings", "processes", "unavailable"})
    data["tables"][table] = run.at("tables").at(table);
  return data;
}

}  // namespace kraftsim::report
