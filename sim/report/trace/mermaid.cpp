// Messages are the trace's; what happens to nodes is told by the tables of the run, which know the faults' words.
#include "sim/report/trace/mermaid.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "sim/report/html/events.hpp"

namespace kraftsim::report {
namespace {

using kraft::NodeId;
using kraft::Time;

/// Something that is not a message, and begins a new part of the diagram.
struct Turn {
  Time at;
  std::vector<NodeId> nodes;  // none: all of them
  std::string text;
};

std::vector<Turn> turns_of(const scenario::RunResult& run) {
  std::vector<Turn> turns;
  const measure::Measures& m = run.measures;
  for (const measure::Struck& fault : m.faults) turns.push_back({fault.at, fault.nodes, "fault: " + fault.fault});
  for (const measure::Stretch& role : m.roles) {
    turns.push_back({role.from, {role.node}, role.what + (role.epoch ? fmt::format(", epoch {}", *role.epoch) : "")});
  }
  for (const measure::Stretch& off : m.processes) {
    turns.push_back({off.from, {off.node}, off.what});
    if (off.to) turns.push_back({*off.to, {off.node}, "running again"});
  }
  std::erase_if(turns, [](const Turn& turn) { return turn.at < Time{}; });
  std::ranges::stable_sort(turns, {}, &Turn::at);
  return turns;
}

/// A message that a node receives at the instant of its own change is the cause of that change.
bool precedes(const Turn& turn, Time at, NodeId receiver) {
  return turn.at < at || (turn.at == at && turn.nodes != std::vector{receiver});
}

std::string participant(NodeId node) { return fmt::format("n{}", node.value()); }

/// "#" and ";" mean something to Mermaid.
std::string plain(std::string text) {
  std::ranges::replace(text, ';', ',');
  std::erase(text, '#');
  return text;
}

/// Without the numbers that differ in every message: "Fetch e1 at=26@1 hw=26 #275" is like any Fetch of epoch 1, and
/// "BrokerHeartbeat(brokerId=103 brokerEpoch=8 ...) #2" like any BrokerHeartbeat.
std::string alike(std::string_view text) {
  if (const std::size_t fields = text.find_first_of("( "); fields < text.size() && text[fields] == '(') {
    return std::string(text.substr(0, fields));
  }
  constexpr std::string_view kDigits = "0123456789";
  std::string kind;
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t end = std::min(text.find(' ', i), text.size());
    const std::string_view word = text.substr(i, end - i);
    const std::size_t first = word.find_first_of(kDigits);
    const bool is_epoch = first == 1 && word[0] == 'e' && word.find_first_not_of(kDigits, 1) == std::string_view::npos;
    if (first == std::string_view::npos || is_epoch || word.starts_with("leader=")) {
      kind += (kind.empty() ? "" : " ") + std::string(word);
    }
    i = end + 1;
  }
  return kind;
}

struct Arrow {
  NodeId from;
  NodeId to;
  std::string text;
  bool is_lost = false;
  std::size_t times = 1;
};

}  // namespace

Diagram mermaid(const scenario::RunResult& run) {
  const Time zero = run.began.value_or(Time{});
  const std::vector<Turn> turns = turns_of(run);
  std::vector<std::vector<Arrow>> parts(turns.size() + 1);  // the first is before any turn
  std::map<std::tuple<NodeId, NodeId, std::string, bool>, std::size_t> met;  // places in the part
  Diagram diagram;
  std::size_t part = 0;
  for (const engine::TraceEntry& entry : run.trace.entries()) {
    const Time at{entry.at - zero};
    const auto message = entry.kind == engine::TraceEntry::Kind::kMessage ? sent(entry.text) : std::nullopt;
    if (at < Time{} || !message) continue;
    for (; part < turns.size() && precedes(turns[part], at, message->to); ++part) met.clear();
    std::string kind = alike(message->text);
    const bool is_lost = message->remark == "lost" || message->remark == "no answer";
    const auto [known, is_new] = met.try_emplace({message->from, message->to, kind, is_lost}, parts[part].size());
    if (!is_new) {
      ++parts[part][known->second].times;
      continue;
    }
    ++diagram.arrows;
    parts[part].push_back({message->from, message->to, std::move(kind), is_lost});
  }
  if (diagram.arrows > kMostArrows) return diagram;

  std::set<NodeId> nodes;
  for (const auto& arrows : parts) {
    for (const Arrow& arrow : arrows) nodes.insert({arrow.from, arrow.to});
  }
  for (const Turn& turn : turns) nodes.insert(turn.nodes.begin(), turn.nodes.end());
  std::string& text = diagram.text = "sequenceDiagram\n";
  for (const NodeId node : nodes) {
    text += fmt::format("  participant {} as {}\n", participant(node), cluster::name(node, run.measures.naming()));
  }
  if (nodes.empty()) return diagram;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) {
      const Turn& turn = turns[i - 1];
      const auto [first, last] = turn.nodes.empty() ? std::pair(*nodes.begin(), *nodes.rbegin())
                                                    : std::pair(turn.nodes.front(), turn.nodes.back());
      text += fmt::format("  Note over {}{}: {}.{:03} s: {}\n", participant(first),
                          first == last ? "" : "," + participant(last), kraft::nanos(turn.at) / 1'000'000'000,
                          kraft::nanos(turn.at) / 1'000'000 % 1000, plain(turn.text));
    }
    for (const Arrow& arrow : parts[i]) {
      text += fmt::format("  {}{}{}: {}{}{}\n", participant(arrow.from), arrow.is_lost ? "-x" : "->>",
                          participant(arrow.to), plain(arrow.text), arrow.is_lost ? " (lost)" : "",
                          arrow.times > 1 ? fmt::format(" ({} times)", arrow.times) : "");
    }
  }
  return diagram;
}

}  // namespace kraftsim::report
