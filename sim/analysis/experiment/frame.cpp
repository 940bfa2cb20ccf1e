// What only the run itself knows (its verdict, its digest) stands here; everything else is read off the cards.
#include "sim/analysis/experiment/frame.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/digest.hpp"
#include "core/base/overloaded.hpp"

namespace kraftsim::report {
namespace {

using kraft::overloaded;
using measure::ColumnCard;
using measure::Unit;
using scenario::RunResult;
using Runs = std::span<const RunResult* const>;

template <class Values, class Of>
Column column(std::string_view name, Unit unit, std::string_view what, Runs runs, Of of) {
  Column column{.name = std::string(name), .unit = line(unit), .what = std::string(what), .values = Values{}};
  for (const RunResult* run : runs) get<Values>(column.values).push_back(of(*run));
  return column;
}

/// How each run ended.
std::vector<Column> endings(Runs runs) {
  using Run = const RunResult&;
  using Texts = Column::Texts;
  using Numbers = Column::Numbers;
  return {
      column<Texts>("verdict", Unit::kNone, "passed, failed or inconclusive", runs,
                    [](Run run) { return line(run.verdict); }),
      column<Texts>("invariant", Unit::kNone, "the violated invariant, if any", runs,
                    [](Run run) { return run.invariant.value_or(""); }),
      column<Texts>("detail", Unit::kNone, "the violation message, or the reason why the run is inconclusive", runs,
                    [](Run run) { return run.detail; }),
      column<Texts>("digest", Unit::kNone, "hash of all events; identical runs have identical digests", runs,
                    [](Run run) { return kraft::hex(run.digest); }),
      column<Numbers>("events", Unit::kCount, "events simulated", runs,
                      [](Run run) { return static_cast<std::int64_t>(run.events); }),
      column<Numbers>("simulated_ns", Unit::kNanoseconds, "simulated time, from the start of the cluster", runs,
                      [](Run run) { return run.simulated.count(); }),
      column<Numbers>("wall_ns", Unit::kNanoseconds, "wall-clock time of the run", runs,
                      [](Run run) { return run.wall.count(); }),
      column<Texts>("engine_release", Unit::kNone, "the release of Kafka that ran; empty for the native engine", runs,
                    [](Run run) { return run.engine_release; }),
      column<Texts>("known_bugs", Unit::kNone, "the known Kafka bugs of the run, separated by spaces", runs,
                    [](Run run) {
                      std::string names;
                      for (const auto& bug : run.known_bugs) names += (names.empty() ? "" : " ") + bug.name;
                      return names;
                    }),
  };
}

Column filled(const ColumnCard& card, const measure::TableCard& table, Runs runs) {
  Column column{.name = std::string(card.name), .unit = line(card.unit), .what = std::string(card.what), .values = {}};
  visit(overloaded{
                 [&](measure::NumberOf value) {
                   Column::Numbers numbers;
                   for (const RunResult* run : runs) {
                     const std::size_t rows = table.rows(run->measures);
                     const bool recorded = std::ranges::none_of(run->measures.not_recorded, [&](const auto& name) {
                       return name == card.name || name == qualified_name(table, card);
                     });
                     for (std::size_t row = 0; row < rows; ++row) {
                       const auto number = recorded ? value(run->measures, row) : std::nullopt;
                       numbers.push_back(number.value_or(0));
                       column.valid.push_back(number ? 1 : 0);
                     }
                   }
                   if (std::ranges::count(column.valid, 0) == 0) column.valid.clear();
                   column.values = std::move(numbers);
                 },
                 [&](measure::TextOf value) {
                   Column::Texts texts;
                   for (const RunResult* run : runs) {
                     const std::size_t rows = table.rows(run->measures);
                     for (std::size_t row = 0; row < rows; ++row) texts.push_back(value(run->measures, row));
                   }
                   column.values = std::move(texts);
                 },
             },
             card.value);
  return column;
}

Column lower_bounds(const measure::Metric& metric, const measure::TableCard& table, Runs runs) {
  Column::Numbers numbers;
  std::vector<std::uint8_t> valid;
  for (const RunResult* run : runs) {
    const std::size_t rows = table.rows(run->measures);
    for (std::size_t row = 0; row < rows; ++row) {
      const auto sample = metric.sample(run->measures, row);
      const bool open = sample && sample->open;
      numbers.push_back(open ? sample->value : 0);
      valid.push_back(open ? 1 : 0);
    }
  }
  if (std::ranges::count(valid, 0) == 0) valid.clear();
  return {.name = at_least_name(metric.name),
          .unit = line(metric.unit),
          .what = fmt::format("lower bound of {}, if it was still open at the end of the run", metric.name),
          .values = std::move(numbers),
          .valid = std::move(valid)};
}

/// Whose each row is.
std::vector<Column> owners(const measure::TableCard& table, Runs runs) {
  Column::Texts coordinations;
  Column::Seeds seeds;
  for (const RunResult* run : runs) {
    const std::size_t rows = table.rows(run->measures);
    for (std::size_t row = 0; row < rows; ++row) coordinations.push_back(line(run->coordination));
    seeds.insert(seeds.end(), rows, run->seed);
  }
  return {{.name = "coordination", .unit = "", .what = "kraft or zookeeper", .values = std::move(coordinations)},
          {.name = "seed", .unit = "", .what = "the seed of the run", .values = std::move(seeds)}};
}

Frame frame(const measure::TableCard& table, Runs runs, std::vector<Column> first) {
  Frame frame{.name = std::string(table.name), .what = std::string(table.what), .columns = std::move(first)};
  if (table.per == "run") std::ranges::move(endings(runs), std::back_inserter(frame.columns));
  for (const ColumnCard& card : columns_of(table)) frame.columns.push_back(filled(card, table, runs));
  if (table.per == "failover") {
    const ColumnCard compared{"compared", Unit::kNone,
                              "1 if comparisons include the failover: a fault caused it, or the run has no faults",
                              +[](const measure::Measures& m, std::size_t i) -> std::optional<std::int64_t> {
                                return is_compared(m, m.failovers[i]) ? 1 : 0;
                              }};
    frame.columns.push_back(filled(compared, table, runs));
  }
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.per == table.per && metric.so_far != nullptr) frame.columns.push_back(lower_bounds(metric, table, runs));
  }
  return frame;
}

}  // namespace

void Column::Texts::push_back(std::string_view text) {
  bytes += text;
  offsets.push_back(static_cast<std::int64_t>(bytes.size()));
}

std::string_view Column::Texts::at(std::size_t row) const {
  const auto from = static_cast<std::size_t>(offsets[row]);
  return std::string_view(bytes).substr(from, static_cast<std::size_t>(offsets[row + 1]) - from);
}

std::size_t Column::size() const {
  return visit([](const auto& some) { return some.size(); }, values);
}

std::string at_least_name(std::string_view metric) { return fmt::format("{}_at_least", metric); }

std::string qualified_name(const measure::TableCard& table, const ColumnCard& column) {
  return fmt::format("{}.{}", table.name, column.name);
}

Frame frame(const measure::TableCard& table, const RunResult& run) {
  const RunResult* const one[] = {&run};
  return frame(table, one, {});
}

Frame frame(const measure::TableCard& table, Runs runs) { return frame(table, runs, owners(table, runs)); }

std::string parameter_column(std::string_view name) { return fmt::format("param_{}", name); }

std::vector<std::string> names_of(const std::vector<std::string>& pointers) {
  std::multiset<std::string> taken{"coordination"};
  std::vector<std::string> names;
  for (const std::string& pointer : pointers) {
    std::string name = pointer.substr(pointer.rfind('/') + 1);
    for (const auto& [escape, character] : {std::pair("~1", "/"), std::pair("~0", "~")}) {
      for (std::size_t at = 0; (at = name.find(escape, at)) != std::string::npos; ++at) name.replace(at, 2, character);
    }
    taken.insert(name);
    names.push_back(std::move(name));
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (taken.count(names[i]) > 1) names[i] = pointers[i];
  }
  return names;
}

void sample_jmx(scenario::Scenario& scenario) {
  if (scenario.jmx == kraft::Duration::zero()) scenario.jmx = std::chrono::seconds(1);
}

Frame trace_frame(const RunResult& run) {
  Column::Numbers at, events, causes;
  Column::Texts nodes, kinds, texts;
  const kraft::Duration zero = run.began.value_or(kraft::Time{}).time_since_epoch();
  for (const engine::TraceEntry& entry : run.trace.entries()) {
    at.push_back(kraft::nanos(entry.at - zero));
    events.push_back(static_cast<std::int64_t>(entry.event));
    causes.push_back(static_cast<std::int64_t>(entry.cause));
    nodes.push_back(entry.node.value() < 0 ? "" : cluster::name(entry.node, run.measures.naming()));
    kinds.push_back(line(entry.kind));
    texts.push_back(entry.text);
  }
  const auto column = [](std::string name, Unit unit, std::string what, auto values) {
    return Column{.name = std::move(name), .unit = line(unit), .what = std::move(what), .values = std::move(values)};
  };
  return {.name = "trace",
          .what = "every simulated event and its cause; recorded only if tracing is enabled",
          .columns = {column("at_ns", Unit::kNanoseconds, "time of the event", std::move(at)),
                      column("event", Unit::kNone, "event number", std::move(events)),
                      column("cause", Unit::kNone, "number of the event that caused it", std::move(causes)),
                      column("node", Unit::kNone, "node on which it occurred; empty if not specific to a node",
                             std::move(nodes)),
                      column("kind", Unit::kNone, "message, timer, disk, process, connection, fault, workload or note",
                             std::move(kinds)),
                      column("text", Unit::kNone, "description of the event", std::move(texts))}};
}

}  // namespace kraftsim::report
