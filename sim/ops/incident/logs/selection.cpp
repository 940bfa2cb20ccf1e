// The newest id is the one that was stated last. Nodes are reformatted one after another, so each file and each
// directory has its own beginning: the start in which it first states that id after its last other one.
#include "sim/ops/incident/logs/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

namespace kraftsim::incident {
namespace {

using Statements = std::vector<const StatedClusterId*>;

/// The first line of the start in which the id is stated. The steps of a start are logged in ascending order.
Millis beginning_of_start(const Logs& logs, const StatedClusterId& stated, Millis after) {
  constexpr Millis kLongestStart = 10 * kMinute;
  std::map<Millis, std::set<int>> steps;
  const auto add_steps = [&](const auto& events) {
    for (auto event = std::ranges::upper_bound(events, std::max(after, stated.at - kLongestStart), {}, &Event::at);
         event != events.end() && event->at <= stated.at; ++event) {
      const bool is_own = event->node.is_known() && stated.node.is_known() ? event->node == stated.node
                                                                           : event->source.file == stated.source.file;
      if (is_own && !event->node.is_zookeeper && is(*event, EventType::kStarting))
        steps[event->at].insert(event->detail);
    }
  };
  add_steps(logs.events);
  add_steps(logs.skipped_lines);
  Millis beginning = stated.at;
  int next_step = std::numeric_limits<int>::max();
  for (auto each = steps.rbegin(); each != steps.rend() && *each->second.begin() < next_step; ++each)
    std::tie(beginning, next_step) = std::pair(each->first, *each->second.begin());
  return beginning;
}

/// 0 if all of them state the newest id.
Millis beginning_of(const Logs& logs, const Statements& own, const std::string& newest) {
  const auto other = std::find_if(own.rbegin(), own.rend(), [&](const auto* each) { return each->id != newest; });
  if (other == own.rend()) return 0;
  return other == own.rbegin() ? ClusterSelection::kExcluded : beginning_of_start(logs, **other.base(), (*other)->at);
}

/// Whether a node that never has the newest id runs when that is first stated, or later.
bool runs_with_other_id(const Logs& logs, const std::vector<StatedClusterId>& stated) {
  using enum EventType;
  constexpr std::uint8_t kLastStepBeforeId = 3;
  const StatedClusterId& first = *std::ranges::find(stated, stated.back().id, &StatedClusterId::id);
  std::map<Node, Millis> others;
  for (const StatedClusterId& each : stated) others[each.node] = each.at;
  for (const StatedClusterId& each : stated) {
    if (each.id == first.id) others.erase(each.node);
  }
  std::set<Node> active;
  for (const Event& event : logs.events) {
    // The line with the id of a later start may name no node.
    const bool ends = is(event, kSignalled, kShuttingDown, kShutDown, kFatalError) ||
                      (is(event, kStarting) && event.detail <= kLastStepBeforeId);
    const auto own = ends ? others.find(event.node) : others.end();
    if (own != others.end() && event.at > own->second) others.erase(own);
    if (event.at >= first.at) active.insert(event.node);
  }
  return std::ranges::any_of(std::views::keys(others), [&](Node node) {
    const auto log = logs.nodes.find(node);
    if (log == logs.nodes.end() || log->second.activity.empty()) return false;
    // In a shared file, a process that died without a line is credited with the lines of others.
    const Activity& last = log->second.activity.back();
    return last.last.file == first.source.file ? active.contains(node) : last.to >= first.at - kMinute;
  });
}

}  // namespace

Millis ClusterSelection::since_of(const Origin& file, const Origin& directory) const {
  const auto of_directory = since.find(directory);
  if (of_directory == since.end()) return others_since;
  const auto of_file = since.find(file);
  return of_file != since.end() && of_file->second == kExcluded ? kExcluded : of_directory->second;
}

bool is_rejected(const Logs& logs, const StatedClusterId& stated) {
  constexpr Millis kLongestCheck = 5 * kSecond;
  for (auto run = std::ranges::lower_bound(logs.errors, stated.at - kLongestErrorRun, {}, &ErrorRun::from);
       run != logs.errors.end() && run->from <= stated.at + kLongestCheck; ++run) {
    const bool is_its = run->node.is_known() && stated.node.is_known() ? run->node == stated.node
                                                                       : run->source.file == stated.source.file;
    if (is_its && run->to >= stated.at && logs.error_templates[run->template_index].kind == ErrorKind::kOtherCluster)
      return true;
  }
  return false;
}

std::optional<ClusterSelection> select_newest_cluster(const Logs& logs, const std::vector<StatedClusterId>& stated,
                                                      const TimeZone& zone) {
  std::set<std::string_view> ids;
  std::map<Origin, Statements> by_origin;
  Statements all;
  for (const StatedClusterId& each : stated) {
    ids.insert(each.id);
    by_origin[each.file].push_back(&each);
    by_origin[each.directory].push_back(&each);
    all.push_back(&each);
  }
  if (ids.size() < 2 || runs_with_other_id(logs, stated)) return std::nullopt;
  const std::string& newest = stated.back().id;
  ClusterSelection selection{.others_since = beginning_of(logs, all, newest)};
  for (const auto& [origin, own] : by_origin) selection.since[origin] = beginning_of(logs, own, newest);
  const auto other = std::find_if(stated.rbegin(), stated.rend(), [&](const auto& each) { return each.id != newest; });
  selection.note = fmt::format(
      "The lines of earlier cluster ids are ignored. The last of those ids is at {} ({}), and the newest at {} ({}). "
      "Select an earlier cluster with --until, or by its files.",
      logs.cite(other->source), zone.text(other->at), logs.cite(other.base()->source), zone.text(other.base()->at));
  return selection;
}

}  // namespace kraftsim::incident
