// Every event of a traced run, small enough to stand in a page: about 12 bytes each. events.js reads it.
//
// Events are alike: who fetches from whom, with other numbers. So each kind of text is written once, and of an event
// only which one it is, and how its numbers differ from those of the last one like it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/run/run.hpp"

namespace kraftsim::report {

/// A message as a trace has it: "103->2 Fetch e5 at=895@2 #646 [lost]".
struct Sent {
  kraft::NodeId from;
  kraft::NodeId to;
  std::string_view text;    // "Fetch e5 at=895@2 #646"
  std::string_view remark;  // "lost"; empty: it arrived
};
/// `text` of a trace's message. None: it is something else.
[[nodiscard]] std::optional<Sent> sent(std::string_view text);

/// JSON: {"count", "nodes": [name], "texts": [[node, kind, sender, text]], "events": text}. Nodes are places in that
/// list, -1: none. In a text "\u0001" stands for a number. `events` has for each event, one after the other: the
/// nanoseconds since the last one, how many events before it its cause was (0: it has none), which text, and what to
/// add to each number of the last event with that text. Numbers are written as in source maps (base64 VLQ). What a node
/// did about an event follows its text in a line of its own; what it sent is left out, since that is an event itself.
[[nodiscard]] std::string packed_events(const scenario::RunResult& run);

}  // namespace kraftsim::report
