// One entry per table, in the order in which they are listed. A column is a function from a row to its value.
#include "sim/measure/tables.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/measure/jmx.hpp"

namespace kraftsim::measure {
namespace {

using Number = std::optional<std::int64_t>;

Number time(Time at) { return kraft::nanos(at); }
Number time(const std::optional<Time>& at) { return at ? time(*at) : Number(); }

std::string who(const Measures& measures, NodeId node) { return cluster::name(node, measures.coordination); }

/// "controller 1, controller 3".
std::string who(const Measures& measures, const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : ", ") + who(measures, node);
  return text;
}

cluster::Reason main_reason(const Entry& entry) { return entry.reasons.empty() ? cluster::Reason{} : entry.reasons[0]; }

template <class Row, std::vector<Row> Measures::*kRows>
std::size_t rows(const Measures& measures) {
  return (measures.*kRows).size();
}

// ---- columns that several tables have ----

constexpr std::string_view kFrom = "when it began";
constexpr std::string_view kTo = "when it ended; missing: it lasted until the end of the run";

template <std::vector<Stretch> Measures::*kRows>
std::vector<ColumnCard> lanes(std::string_view node, std::string_view name, std::string_view what) {
  return {{"node", Unit::kNone, node,
           +[](const Measures& m, std::size_t i) { return who(m, (m.*kRows)[i].node); }},
          {"from_ns", Unit::kNanoseconds, kFrom,
           +[](const Measures& m, std::size_t i) { return time((m.*kRows)[i].from); }},
          {"to_ns", Unit::kNanoseconds, kTo,
           +[](const Measures& m, std::size_t i) { return time((m.*kRows)[i].to); }},
          {name, Unit::kNone, what, +[](const Measures& m, std::size_t i) { return (m.*kRows)[i].what; }}};
}

std::vector<TableCard> make_tables() {
  std::vector<ColumnCard> roles = lanes<&Measures::roles>("the controller; of ZooKeeper: the server", "role",
                                                          "in the protocol's words: leader, candidate, looking ...");
  roles.push_back({"epoch", Unit::kNone, "the epoch in which it had the role",
                   +[](const Measures& m, std::size_t i) { return m.roles[i].epoch; }});
  return {
      {.name = "runs",
       .per = "run",
       .what = "how each run ended, and every metric that has one value per run",
       .rows = +[](const Measures&) { return std::size_t{1}; },
       .columns = {}},
      {.name = "story",
       .per = "entry",
       .what = "what happened, in the words of the run's report",
       .rows = rows<Entry, &Measures::story>,
       .columns = {{"at_ns", Unit::kNanoseconds, "when it happened",
                    +[](const Measures& m, std::size_t i) { return time(m.story[i].at); }},
                   {"kind", Unit::kNone, "fault, controller_lost, brokers_fenced ...",
                    +[](const Measures& m, std::size_t i) { return line(m.story[i].kind); }},
                   {"nodes", Unit::kNone, "the nodes concerned",
                    +[](const Measures& m, std::size_t i) { return who(m, m.story[i].nodes); }},
                   {"text", Unit::kNone, "what happened, in a sentence",
                    +[](const Measures& m, std::size_t i) { return m.story[i].text; }},
                   {"cause", Unit::kNone, "the row of its cause, counted from 0 within the run; missing: unknown",
                    +[](const Measures& m, std::size_t i) {
                      const auto& cause = m.story[i].cause;
                      return cause ? Number(static_cast<std::int64_t>(*cause)) : Number();
                    }},
                   {"duration_ns", Unit::kNanoseconds, "how long it lasted, if it did",
                    +[](const Measures& m, std::size_t i) {
                      const auto& duration = m.story[i].duration;
                      return duration ? Number(duration->count()) : Number();
                    }},
                   {"open", Unit::kNone, "1 if it had not ended when the run did: duration_ns is a lower bound",
                    +[](const Measures& m, std::size_t i) { return Number(m.story[i].open ? 1 : 0); }},
                   {"key", Unit::kNone, "the configuration key of its main reason",
                    +[](const Measures& m, std::size_t i) { return main_reason(m.story[i]).key; }},
                   {"error", Unit::kNone, "the Kafka error code of its main reason",
                    +[](const Measures& m, std::size_t i) { return main_reason(m.story[i]).error; }}}},
      {.name = "faults",
       .per = "fault",
       .what = "the faults, as they were carried out",
       .rows = rows<Struck, &Measures::faults>,
       .columns = {{"at_ns", Unit::kNanoseconds, "when the fault began",
                    +[](const Measures& m, std::size_t i) { return time(m.faults[i].at); }},
                   {"to_ns", Unit::kNanoseconds, "when it ended; missing: not within the run",
                    +[](const Measures& m, std::size_t i) { return time(m.faults[i].to); }},
                   {"fault", Unit::kNone, "in the scenario's words",
                    +[](const Measures& m, std::size_t i) { return m.faults[i].fault; }},
                   {"nodes", Unit::kNone, "the nodes that it hit",
                    +[](const Measures& m, std::size_t i) { return who(m, m.faults[i].nodes); }}},
       .timeline = true},
      {.name = "processes",
       .per = "interruption",
       .what = "when each process was down or paused",
       .rows = rows<Stretch, &Measures::processes>,
       .columns = lanes<&Measures::processes>("the node of the process", "state", "down or paused"),
       .timeline = true},
      {.name = "roles",
       .per = "role",
       .what = "which role each controller had in its quorum, and each ZooKeeper server in its ensemble",
       .rows = rows<Stretch, &Measures::roles>,
       .columns = std::move(roles),
       .timeline = true},
      {.name = "controllers",
       .per = "term",
       .what = "which node was the active controller",
       .rows = rows<Term, &Measures::terms>,
       .columns = {{"controller", Unit::kNone, "the active controller",
                    +[](const Measures& m, std::size_t i) { return who(m, m.terms[i].controller); }},
                   {"from_ns", Unit::kNanoseconds, kFrom,
                    +[](const Measures& m, std::size_t i) { return time(m.terms[i].from); }},
                   {"to_ns", Unit::kNanoseconds, kTo,
                    +[](const Measures& m, std::size_t i) { return time(m.terms[i].to); }}},
       .timeline = true},
      {.name = "failovers",
       .per = "failover",
       .what = "each change of the active controller; its phases count from the fault",
       .rows = rows<Failover, &Measures::failovers>,
       .columns = {{"fault", Unit::kNone, "the fault that caused it; empty: none",
                    +[](const Measures& m, std::size_t i) { return m.failovers[i].fault; }},
                   {"fault_at_ns", Unit::kNanoseconds, "when that fault began",
                    +[](const Measures& m, std::size_t i) { return time(m.failovers[i].fault_at); }},
                   {"cause", Unit::kNone, "why the first voter gave up on the old leader",
                    +[](const Measures& m, std::size_t i) { return m.failovers[i].cause; }},
                   {"leader", Unit::kNone, "the new controller",
                    +[](const Measures& m, std::size_t i) {
                      const auto& leader = m.failovers[i].leader;
                      return leader ? who(m, *leader) : std::string();
                    }}}},
      {.name = "brokers",
       .per = "broker",
       .what = "how long after the fault each broker turned to the new controller, for each failover (KRaft)",
       .rows = +[](const Measures& m) {
         std::size_t count = 0;
         for (const Failover& failover : m.failovers) count += failover.brokers.size();
         return count;
       },
       .columns = {{"broker", Unit::kNone, "the broker",
                    +[](const Measures& m, std::size_t i) { return who(m, turned_at(m, i).second->broker); }},
                   {"failover", Unit::kNone, "the row of its failover, counted from 0 within the run",
                    +[](const Measures& m, std::size_t i) {
                      return Number(static_cast<std::int64_t>(turned_at(m, i).first));
                    }}}},
      {.name = "fencings",
       .per = "fencing",
       .what = "brokers that could lead no partition, because the controller had fenced them or they had stopped",
       .rows = rows<Fenced, &Measures::fencings>,
       .columns = {{"broker", Unit::kNone, "the broker",
                    +[](const Measures& m, std::size_t i) { return who(m, m.fencings[i].broker); }},
                   {"from_ns", Unit::kNanoseconds, "when it was fenced",
                    +[](const Measures& m, std::size_t i) { return time(m.fencings[i].from); }},
                   {"to_ns", Unit::kNanoseconds, "when it could lead again; missing: not within the run",
                    +[](const Measures& m, std::size_t i) { return time(m.fencings[i].to); }},
                   {"why", Unit::kNone, "silence (the controller no longer heard from it) or clean stop",
                    +[](const Measures& m, std::size_t i) {
                      return std::string(m.fencings[i].asked ? "clean stop" : "silence");
                    }}},
       .timeline = true},
      {.name = "unavailable",
       .per = "stretch",
       .what = "outages: no controller that could commit, no metadata change that succeeded, partitions without a "
               "leader, or that producers could not write to or consumers not read",
       .rows = rows<Missed, &Measures::missed>,
       .columns = {{"what", Unit::kNone, "controller, changes, partitions, writing or reading",
                    +[](const Measures& m, std::size_t i) { return line(m.missed[i].what); }},
                   {"from_ns", Unit::kNanoseconds, kFrom,
                    +[](const Measures& m, std::size_t i) { return time(m.missed[i].from); }},
                   {"to_ns", Unit::kNanoseconds, kTo,
                    +[](const Measures& m, std::size_t i) { return time(m.missed[i].to); }},
                   {"partitions", Unit::kCount,
                    "the most partitions at any moment; of writing and reading, all that were concerned",
                    +[](const Measures& m, std::size_t i) { return m.missed[i].partitions; }},
                   {"why", Unit::kNone,
                    "of a controller: interrupted (it went on by itself), election, split vote, no majority, or only "
                    "controller (the only one there is was away)",
                    +[](const Measures& m, std::size_t i) { return line(m.missed[i].why); }},
                   {"longest_ns", Unit::kNanoseconds,
                    "the longest outage of one partition, or else the duration; a lower bound if to_ns is missing",
                    +[](const Measures& m, std::size_t i) { return Number(m.missed[i].longest.count()); }}},
       .timeline = true},
      {.name = "commits",
       .per = "batch",
       .what = "each committed batch of records, and how long each stage took",
       .rows = +[](const Measures& m) { return m.commit.total_ns.size(); },
       .columns = {{"at_ns", Unit::kNanoseconds, "when the leader knew that it was committed",
                    +[](const Measures& m, std::size_t i) { return time(m.commit.at[i]); }}}},
      {.name = "migration",
       .per = "state",
       .what = "states of controllers' migration drivers, while a cluster moves from ZooKeeper to KRaft",
       .rows = rows<Moving, &Measures::migration>,
       .columns = {{"state", Unit::kNone, "Kafka's name of it: ZK_MIGRATION, DUAL_WRITE ...",
                    +[](const Measures& m, std::size_t i) { return m.migration[i].state; }},
                   {"from_ns", Unit::kNanoseconds, kFrom,
                    +[](const Measures& m, std::size_t i) { return time(m.migration[i].from); }},
                   {"to_ns", Unit::kNanoseconds, kTo,
                    +[](const Measures& m, std::size_t i) { return time(m.migration[i].to); }},
                   {"controller", Unit::kNone, "whose driver",
                    +[](const Measures& m, std::size_t i) { return who(m, m.migration[i].controller); }},
                   {"records", Unit::kCount, "moved into the metadata log",
                    +[](const Measures& m, std::size_t i) { return Number(m.migration[i].records); }},
                   {"znodes", Unit::kCount, "written back to ZooKeeper",
                    +[](const Measures& m, std::size_t i) { return Number(m.migration[i].znodes); }}},
       .timeline = true},
      {.name = "jmx",
       .per = "sample",
       .what = "Kafka's own metrics of each node, as often as the scenario's `jmx` says; --table jmx: every second",
       .rows = rows<JmxSample, &Measures::jmx>,
       .columns = {{"at_ns", Unit::kNanoseconds, "when",
                    +[](const Measures& m, std::size_t i) { return time(m.jmx[i].at); }},
                   {"node", Unit::kNone, "whose",
                    +[](const Measures& m, std::size_t i) { return who(m, m.jmx[i].node); }},
                   {"metric", Unit::kNone, "Kafka's name",
                    +[](const Measures& m, std::size_t i) { return std::string(jmx_metrics()[m.jmx[i].metric].name); }},
                   {"value", Unit::kCount, "its value",
                    +[](const Measures& m, std::size_t i) { return Number(m.jmx[i].value); }}}},
      {.name = "operations",
       .per = "operation",
       .what = "each metadata change that a client asked for",
       .rows = +[](const Measures& m) { return m.operations.asked.size(); },
       .columns = {{"asked_at_ns", Unit::kNanoseconds, "when the client asked",
                    +[](const Measures& m, std::size_t i) { return time(m.operations.asked[i].at); }},
                   {"took_ns", Unit::kNanoseconds, "until the client had its answer or gave up, or the run ended",
                    +[](const Measures& m, std::size_t i) { return Number(m.operations.asked[i].took.count()); }},
                   {"error", Unit::kNone, "Kafka's name of the error; empty: it succeeded",
                    +[](const Measures& m, std::size_t i) { return m.operations.asked[i].error; }}}},
  };
}

}  // namespace

const std::vector<TableCard>& tables() {
  // tidy: allow(static) because it is constant and of a type that cannot be constexpr
  static const std::vector<TableCard> all = make_tables();
  return all;
}

const TableCard& table_per(std::string_view per) {
  const auto found = std::ranges::find(tables(), per, &TableCard::per);
  ENSURE(found != tables().end(), "every metric belongs to a table");
  return *found;
}

std::vector<ColumnCard> columns_of(const TableCard& table) {
  std::vector<ColumnCard> columns = table.columns;
  for (const Metric& metric : metrics()) {
    if (metric.per == table.per) columns.push_back({metric.name, metric.unit, metric.what, metric.value});
  }
  return columns;
}

std::pair<std::size_t, const Turned*> turned_at(const Measures& measures, std::size_t row) {
  std::size_t failover = 0;
  while (row >= measures.failovers.at(failover).brokers.size()) row -= measures.failovers[failover++].brokers.size();
  return {failover, &measures.failovers[failover].brokers[row]};
}

}  // namespace kraftsim::measure
