// The timelines and the result are parts of the document of `kraftsim run`.
// A tone has the name that page.css gives it.
#include "sim/web/view.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/run/page.hpp"
#include "sim/web/fault_list.hpp"
#include "sim/web/tiles.hpp"

namespace kraftsim::web {
namespace viewing {
namespace {

namespace doc = report::doc;

std::string name_of(doc::Tone tone) { return std::array{"", "ok", "warn", "bad"}.at(static_cast<std::size_t>(tone)); }

template <class Value> Document or_null(const std::optional<Value>& value) {
  return value ? Document(*value) : Document();
}

/// The last event or fault of any mode. Of several at one time, a fault counts as the last.
struct Latest {
  std::optional<kraft::Time> at{};
  std::string text{};
  doc::Tone tone = doc::Tone::kPlain;

  void offer(kraft::Time time, std::string its_text, doc::Tone its_tone) {
    if (time >= at) *this = {time, std::move(its_text), its_tone};
  }
};

Document timeline_of(const scenario::Scenario& scenario, const Moment& moment, doc::Viewer viewer,
                     kraft::Duration now) {
  const scenario::RunResult& run = moment.result;
  Document chart = report::timeline_data(scenario, run, /*with_series=*/false, run.trace.enabled());
  chart["duration_ns"] = std::max(scenario.duration, run.measures.end.time_since_epoch()).count();
  if (!moment.run.is_over()) chart["planned"] = planned_faults(scenario, kraft::Time(now));
  doc::Items gaps;
  for (const measure::NotModelled& gap : run.measures.not_modelled) {
    gaps.push_back({.label = "Not modelled", .text = gap.text, .tone = doc::Tone::kWarning});
  }
  doc::Page page;
  page.section(report::title(run.coordination)).add(std::move(viewer)).add(std::move(gaps));
  return {{"html", as_html(page.sections)}, {"charts", Document::array({std::move(chart)})}};
}

Document cluster_of(const Reading& reading, const Moment& moment) {
  const scenario::Coordination mode = moment.result.coordination;
  Document cluster{{"mode", line(mode)}, {"title", report::title(mode)}, {"nodes", Document::array()}};
  const std::vector<NodeView> nodes = node_views(reading, moment);
  for (const NodeView& node : nodes) {
    cluster["nodes"].push_back({{"name", node.name},
                                {"group", node.group},
                                {"target", node.target},
                                {"state", line(node.look)},
                                {"label", node.label},
                                {"notes", node.notes},
                                {"epoch", or_null(node.epoch)},
                                {"active", node.is_active_controller},
                                {"held_by", or_null(node.held_by)}});
  }
  for (const Tile& tile : tiles_of(*reading.scenario, moment, nodes)) {
    cluster["tiles"].push_back({{"key", tile.key},
                                {"title", tile.title},
                                {"text", tile.text},
                                {"hint", tile.hint},
                                {"tone", name_of(tile.tone)}});
  }
  return cluster;
}

doc::Page result_page(const scenario::Scenario& scenario, std::span<const Moment> moments) {
  std::vector<scenario::RunResult> runs;
  for (const Moment& moment : moments) runs.push_back(moment.result);
  doc::Page page = report::run_result(scenario, runs).page();
  std::erase_if(page.sections, [](const doc::Section& section) {
    return !section.blocks.empty() && std::holds_alternative<doc::Viewer>(section.blocks.front());
  });
  for (const scenario::RunResult& run : runs) {
    for (const std::string& text : sweep_expectations(scenario, run.coordination)) {
      const doc::Item item{.label = "Needs a sweep", .text = text, .tone = doc::Tone::kWarning};
      if (std::ranges::count(page.lead, text, &doc::Item::text) == 0) page.lead.insert(page.lead.begin(), item);
      if (page.checked.empty()) page.checked = "this seed only";
    }
  }
  page.files.clear();  // the download has the scenario
  return page;
}

Document modes_of(const scenario::Scenario& scenario) {
  Document modes;
  for (const scenario::Coordination mode : scenario.coordination)
    modes.push_back({{"name", line(mode)}, {"title", report::title(mode)}});
  if (modes.size() > 1) modes.push_back({{"name", "both"}, {"title", modes.size() == 2 ? "Both" : "All"}});
  return modes;
}

}  // namespace
}  // namespace viewing

Document problems_of(const std::vector<scenario::Diagnostic>& diagnostics) {
  Document list = Document::array();
  for (const scenario::Diagnostic& one : diagnostics) {
    list.push_back({{"line", one.line},
                    {"column", one.column},
                    {"pointer", one.pointer},
                    {"message", one.message},
                    {"suggestion", one.suggestion},
                    {"warning", one.is_warning}});
  }
  return list;
}

Document view_of(const Reading& reading, std::span<const Moment> moments, kraft::Duration now) {
  using namespace viewing;
  const scenario::Scenario& scenario = *reading.scenario;
  const bool is_over = std::ranges::all_of(moments, [](const Moment& moment) { return moment.run.is_over(); });
  kraft::Time end{};
  for (const Moment& moment : moments) end = std::max(end, moment.result.measures.end);
  now = std::min(is_over ? end.time_since_epoch() : now, scenario.duration);
  Document view{{"name", scenario.name},
                {"description", scenario.description},
                {"duration_ns", scenario.duration.count()},
                {"problems", problems_of(reading.warnings)},
                {"modes", modes_of(scenario)},
                {"mode", reading.modes.size() > 1 ? "both" : line(reading.modes.front())},
                {"now_ns", now.count()},
                {"over", is_over},
                {"faults", Document::array()},
                {"result", nullptr}};
  Latest latest;
  for (const Moment& moment : moments) {
    const measure::Measures& measures = moment.result.measures;
    doc::Viewer viewer = moment.run.is_over() ? report::timeline_viewer(measures, 0) : report::live_viewer(measures);
    if (!viewer.events.empty()) {
      const doc::Item& event = viewer.events.back();
      const std::string mode = moments.size() > 1 ? ", " + report::title(measures.coordination) : "";
      latest.offer(measures.story[viewer.events.size() - 1].at, event.label + mode + ": " + event.text,
                   doc::Tone::kPlain);
    }
    Document cluster = cluster_of(reading, moment);
    cluster["timeline"] = timeline_of(scenario, moment, std::move(viewer), now);
    view["clusters"].push_back(std::move(cluster));
  }
  for (const FaultRow& row : fault_rows(reading, moments)) {
    const doc::Tone tone = row.has_missed ? doc::Tone::kWarning : doc::Tone::kPlain;
    view["faults"].push_back({{"number", row.number},
                              {"text", row.text},
                              {"outcome", row.outcome},
                              {"tone", name_of(tone)},
                              {"can_end", row.can_end}});
    if (row.last) latest.offer(*row.last, row.text + ": " + row.outcome, tone);
  }
  if (is_over) {
    const doc::Page page = result_page(scenario, moments);
    view["result"] = as_html(page);
    latest = {.text = page.label() + ": " + page.answer, .tone = page.tone()};
  }
  view["latest"] = {{"text", latest.text}, {"tone", name_of(latest.tone)}};
  return view;
}

}  // namespace kraftsim::web
