// `list`: everything that can be named, each from the table that defines it, so that no list can be out of date. A
// listing is columns and rows of text; how it is printed is the same for all.
#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/check/marker.hpp"
#include "sim/cli/common.hpp"
#include "sim/cli/diagnostics.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/planted_bugs.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/observe/measure/jmx.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/profiles.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
namespace fs = std::filesystem;

struct Listing {
  std::vector<std::string> columns;
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> aligned{};  // the short columns, which form the table in text output; empty: all
  std::string description{};           // the column that is wrapped
  bool stacked = false;                // the description and all remaining columns go below each row
  bool complete = true;  // false: something that belongs in it could not be read, and the person has been told
  bool by_area = false;  // the text groups the rows, which are scenarios
};

struct Area {
  std::string_view title;
  std::string_view prefixes;  // first words of scenario names, each between spaces
};
constexpr std::string_view kKafkaBugArea = "Known Kafka bugs (run with --engine kafka)";
constexpr Area kAreas[] = {{"Demos", " demo "},
                           {"Operations to explore", " operation "},
                           {"Controller failover", " controller crash election "},
                           {"Processes, pauses and clocks", " clock controllers gc process rack "},
                           {"Brokers and clients", " broker clients "},
                           {"Network faults", " link partition "},
                           {"Disks and snapshots", " disk snapshot "},
                           {"Load and monitoring", " alerts quiet write "},
                           {"Quorum changes", " quorum "},
                           {"Misconfigurations", " mistake "},
                           {"ZooKeeper", " zookeeper "},
                           {"ZooKeeper to KRaft migration", " migration "},
                           {"Kafka upgrades", " upgrade "},
                           {"Incident case studies", " incident "},
                           {kKafkaBugArea, ""},
                           {"Other", ""},
                           {"Validation inputs", " kafka outcome raft thesis "}};

std::string_view scenario_area(const std::string& name) {
  if (name == "zookeeper_loopback") return "Validation inputs";
  if (name.starts_with("kafka_bug_")) return kKafkaBugArea;
  const std::string prefix = " " + name.substr(0, name.find('_')) + " ";
  for (const Area& area : kAreas) {
    if (area.prefixes.find(prefix) != std::string_view::npos) return area.title;
  }
  return "Other";
}

Listing scenarios(const std::optional<std::string>& folder) {
  std::vector<std::string> paths;
  if (folder) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(*folder, error)) {
      if (entry.path().extension() == ".json") paths.push_back(entry.path().string());
    }
    if (error) {
      throw UsageError(fmt::format("cannot read directory '{}': {}", *folder, error.message()));
    }
  } else {
    for (const scenario::BuiltIn& scenario : scenario::built_in_scenarios()) paths.emplace_back(scenario.name);
  }
  Listing listing{{"name", "coordination", "description"}, {}, {"name", "coordination"}, "description", true};
  listing.by_area = true;
  for (const std::string& path : paths) {
    try {
      const scenario::Scenario scenario = scenario::read_file(path);
      std::string coordination;
      for (const auto each : scenario.coordination) coordination += (coordination.empty() ? "" : " ") + line(each);
      listing.rows.push_back({scenario.name, coordination, scenario.description});
    } catch (const scenario::ScenarioError& bad) {
      print_diagnostic("{}\n", bad.what());
      listing.complete = false;
    }
  }
  std::sort(listing.rows.begin(), listing.rows.end());
  return listing;
}

/// The planted bugs that it was the first to name when they were last hunted.
std::string caught_by(std::string_view invariant) {
  std::vector<std::string_view> names;
  for (const PlantedBug& bug : planted_bugs()) {
    if (bug.caught_by == invariant) names.emplace_back(bug.name);
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

std::string word(check::InvariantKind kind) {
  switch (kind) {
    case check::InvariantKind::kBasic: return "basic";
    case check::InvariantKind::kDelta: return "delta";
    case check::InvariantKind::kHistory: return "history";
    case check::InvariantKind::kLiveness: return "liveness";
  }
  return {};
}

Listing invariants(const std::optional<std::string>&) {
  Listing listing{{"name", "kind", "promise", "source", "caught", "assumes"}, {}, {"name", "kind"}, "promise", true};
  for (const check::InvariantInfo& card : check::all_invariants()) {
    listing.rows.push_back({card.name, word(card.kind), card.statement, card.source, caught_by(card.name),
                            assumption_names(card.assumptions)});
  }
  return listing;
}

Listing mutants(const std::optional<std::string>&) {
  Listing listing{{"name", "detected_by"}, {}};
  for (const PlantedBug& bug : planted_bugs()) {
    listing.rows.push_back({std::string(bug.name), std::string(bug.caught_by)});
  }
  return listing;
}

Listing markers(const std::optional<std::string>&) {
  Listing listing{{"name", "what"}, {}, {"name"}, "what"};
  for (const check::MarkerName& marker : check::marker_names()) {
    listing.rows.push_back({std::string(marker.name), std::string(marker.what)});
  }
  return listing;
}

/// The example is one item of a scenario's "faults".
Listing faults(const std::optional<std::string>&) {
  Listing listing{{"name", "example", "keys", "what"}, {}, {"name"}, "what", true};
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    const cluster::FaultInfo& card = cluster::info_of(kind);
    std::vector<std::string_view> keys;
    for (const scenario::Field& field : scenario::object_type(card.name).fields) keys.push_back(field.name);
    std::string example = fmt::format(R"({{"at": "10s", "{}": {}}})", card.name, card.example);
    listing.rows.push_back({std::string(card.name), std::move(example), fmt::format("{}", fmt::join(keys, ", ")),
                            std::string(card.what)});
  }
  return listing;
}

Listing targets(const std::optional<std::string>&) {
  Listing listing{{"target"}, {}};
  for (std::string& name : cluster::target_names()) listing.rows.push_back({std::move(name)});
  return listing;
}

Listing config(const std::optional<std::string>&) {
  Listing listing{{"key", "coordination", "of", "type", "default", "least", "most", "what"},
                  {}, {"key", "coordination", "of", "default"}, "what", true};
  for (const scenario::KnownKey& known : scenario::known_keys()) {
    const cluster::ConfigKey& key = known.key;
    listing.rows.push_back({std::string(key.name), line(known.coordination), std::string(scenario::plural(key.role)),
                            key.is_boolean() ? "boolean" : key.choices.empty() && !key.is_text() ? "integer" : "string",
                            key.text(key.default_value), fmt::to_string(key.min), fmt::to_string(key.max),
                            std::string(key.what)});
  }
  return listing;
}

Listing services(const std::optional<std::string>&) {
  Listing listing{{"name", "coordination", "what"}, {}, {"name", "coordination"}, "what"};
  for (const scenario::KnownService& known : scenario::known_services()) {
    const cluster::ServiceName& service = known.service;
    listing.rows.push_back({std::string(service.name), line(known.coordination), std::string(service.what)});
  }
  return listing;
}

Listing metrics(const std::optional<std::string>&) {
  Listing listing{
      {"name", "unit", "per", "what", "kafka", "role", "subject", "title", "event"}, {},
      {"name", "unit", "per", "role"},
      "what", true};
  for (const measure::Metric& metric : measure::metrics()) {
    listing.rows.push_back({std::string(metric.name), line(metric.unit), std::string(metric.per),
                            std::string(metric.what), std::string(metric.kafka), line(metric.role),
                            line(metric.subject), std::string(metric.title), metric.event ? line(*metric.event) : ""});
  }
  return listing;
}

Listing gaps(const std::optional<std::string>&) {
  Listing listing{{"name", "when", "hides"}, {}, {"name"}, "when", true};
  for (const measure::Gap& gap : measure::gaps()) {
    std::string hidden;
    for (std::size_t i = 0; i < measure::kSubjectNames.size(); ++i) {
      const auto subject = static_cast<measure::Subject>(i);
      if (gap.hides.contains(subject)) hidden += (hidden.empty() ? "" : ", ") + line(subject);
    }
    listing.rows.push_back({std::string(gap.name), std::string(gap.when), hidden});
  }
  return listing;
}

Listing jmx(const std::optional<std::string>&) {
  Listing listing{{"name", "prometheus", "what"}, {}, {"name"}, "what", true};
  for (const measure::JmxMetric& metric : measure::jmx_metrics()) {
    listing.rows.push_back(
        {std::string(metric.name), measure::prometheus_name(metric), std::string(metric.what)});
  }
  return listing;
}

Listing tables(const std::optional<std::string>&) {
  Listing listing{{"table", "column", "unit", "what"}, {}, {"table", "column", "unit"}, "what"};
  for (const measure::TableCard& table : measure::tables()) {
    listing.rows.push_back({std::string(table.name), "", "", std::string(table.what)});
    for (const measure::ColumnCard& column : columns_of(table)) {
      listing.rows.push_back(
          {std::string(table.name), std::string(column.name), line(column.unit), std::string(column.what)});
    }
  }
  return listing;
}

Listing profiles(const std::optional<std::string>& folder) {
  Listing listing{{"name", "description", "source"}, {}, {"name"}, "description"};
  for (const std::string& name : scenario::profile_names(folder)) {
    const auto source = scenario::find_profile(name, folder);
    const auto tree = source ? scenario::parse_json(source->text, 0).root : std::nullopt;
    const scenario::Value* description = tree ? tree->find("description") : nullptr;
    std::string sources;
    for (const char* const part : {"network", "disk", "service"}) {
      const scenario::Value* const object = tree ? tree->find(part) : nullptr;
      const scenario::Value* const said = object == nullptr ? nullptr : object->find("source");
      if (said != nullptr) sources += fmt::format("{}{}: {}", sources.empty() ? "" : " ", part, said->text);
    }
    listing.rows.push_back({name, description == nullptr ? "" : description->text, std::move(sources)});
  }
  return listing;
}

Listing versions(const std::optional<std::string>&) {
  Listing listing{{"ticket", "since", "coordination", "of", "key", "before", "what"},
                  {}, {"ticket", "since", "coordination", "of"}, "what", true};
  for (const cluster::VersionChange& change : cluster::version_changes()) {
    const auto known = std::ranges::find(scenario::known_keys(), change.key, [](const auto& k) { return k.key.name; });
    std::string what(change.what);
    if (!change.backports.empty()) what += fmt::format(" Also in {}.", fmt::join(change.backports, " and "));
    listing.rows.push_back({std::string(change.ticket), std::string(change.since), line(change.coordination),
                            std::string(scenario::plural(change.role)), std::string(change.key),
                            known->key.text(change.before), what});
  }
  return listing;
}

Listing kafka_bugs(const std::optional<std::string>&) {
  Listing listing{{"name", "releases", "affects_safety", "summary", "invariant", "evidence", "scenario"},
                  {}, {"name", "releases", "affects_safety"}, "summary", true};
  for (const check::KnownBug& bug : check::known_bugs()) {
    listing.rows.push_back({std::string(bug.name), affected_releases(bug), bug.affects_safety ? "yes" : "no",
                            std::string(bug.summary), std::string(bug.invariant), line(bug.evidence),
                            std::string(bug.scenario)});
  }
  return listing;
}

struct Kind {
  std::string_view name;
  Listing (*list)(const std::optional<std::string>& folder);  // none: what is built in
};
constexpr Kind kKinds[] = {{"scenarios", scenarios}, {"faults", faults},   {"targets", targets},
                           {"config", config},       {"metrics", metrics}, {"tables", tables},
                           {"profiles", profiles},   {"services", services}, {"markers", markers},
                           {"invariants", invariants}, {"versions", versions}, {"jmx", jmx},
                           {"mutants", mutants},     {"kafka-bugs", kafka_bugs}, {"gaps", gaps}};

/// The heading of a column in text output. JSON output uses the column's name.
std::string column_label(const std::string& column) {
  constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
      {"what", "description"}, {"of", "applies to"},           {"least", "min"},
      {"most", "max"},         {"caught", "mutants detected"}, {"detected_by", "detected by"},
      {"before", "previous value"}, {"affects_safety", "affects safety"}};
  for (const auto& [name, label] : kLabels) {
    if (name == column) return std::string(label);
  }
  return column;
}

/// The lines below a row of a stacked listing: the description, then the remaining columns as "label: value".
std::string stacked_text(const Listing& listing, const std::vector<std::string>& row) {
  constexpr std::size_t kIndent = 4;
  std::string description;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string& column = listing.columns[i];
    if (row[i].empty() || std::ranges::count(listing.aligned, column) > 0) continue;
    if (column == listing.description) {
      description = row[i];
      continue;
    }
    const std::string field = fmt::format("{}: {}", column_label(column), row[i]);
    if (!lines.empty() && kIndent + lines.back().size() + 2 + field.size() <= report::kPageWidth) {
      lines.back() += "; " + field;
    } else {
      lines.push_back(field);
    }
  }
  std::string text = report::paragraph(description, kIndent);
  for (const std::string& fields : lines) text += report::paragraph(fields, kIndent);
  return text;
}

std::string as_text(const Listing& listing) {
  const auto index_of = [&](const std::string& column) {
    return static_cast<std::size_t>(std::ranges::find(listing.columns, column) - listing.columns.begin());
  };
  std::vector<std::string> header;
  for (const std::string& column : listing.columns) header.push_back(column_label(column));
  std::vector<std::pair<std::size_t, std::size_t>> widths;  // index and width of each aligned column
  for (const std::string& column : listing.aligned.empty() ? listing.columns : listing.aligned) {
    const std::size_t index = index_of(column);
    std::size_t width = header[index].size();
    for (const auto& row : listing.rows) width = std::max(width, row[index].size());
    widths.emplace_back(index, width);
  }
  const auto row_text = [&](const std::vector<std::string>& row) {
    std::string cells;
    for (const auto& [index, width] : widths) cells += fmt::format("{:<{}}  ", row[index], width);
    if (!listing.stacked && !listing.description.empty()) {
      std::string wrapped = report::paragraph(row[index_of(listing.description)], cells.size());
      if (!wrapped.empty()) return wrapped.replace(0, cells.size(), cells);
    }
    cells.erase(cells.find_last_not_of(' ') + 1);
    return cells + "\n" + (listing.stacked && &row != &header ? stacked_text(listing, row) : "");
  };
  std::string text = row_text(header);
  const auto is_other = [](const auto& row) { return scenario_area(row.front()) == "Other"; };
  if (!listing.by_area || std::ranges::all_of(listing.rows, is_other)) {
    for (const auto& row : listing.rows) text += row_text(row);
    return text;
  }
  for (const Area& area : kAreas) {
    bool first = true;
    for (const auto& row : listing.rows) {
      if (scenario_area(row.front()) != area.title) continue;
      if (std::exchange(first, false)) text += fmt::format("\n{}:\n", area.title);
      text += row_text(row);
    }
  }
  return text;
}

std::string as_json(const Listing& listing) {
  nlohmann::ordered_json result = nlohmann::ordered_json::array();
  for (const auto& row : listing.rows) {
    nlohmann::ordered_json object;
    for (std::size_t i = 0; i < row.size(); ++i) object[listing.columns[i]] = row[i];
    result.push_back(std::move(object));
  }
  return result.dump(2) + "\n";
}

/// One line per scenario: its name, and as much of its description as fits.
void abridge(Listing& listing) {
  constexpr std::size_t kWidth = 120;
  std::size_t names = 0;
  for (const auto& row : listing.rows) names = std::max(names, row.front().size());
  const std::size_t room = std::max(kWidth, names + kWidth / 2) - names - 2;
  listing.columns = {"name", "description"};
  listing.aligned.clear();
  listing.description.clear();
  listing.stacked = false;
  for (auto& row : listing.rows) {
    std::string text = row.back().substr(0, std::min(row.back().find(". "), row.back().find('\n')));
    if (text.size() > room) text = text.substr(0, text.rfind(' ', room - 4)) + " ...";
    row = {row.front(), text};
  }
}

int list_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  std::optional<std::string> folder;
  if (given.size() > 1) {
    folder = given[1];
  } else if (fs::is_directory("scenarios")) {
    folder = "scenarios";
  }
  for (const Kind& kind : kKinds) {
    if (kind.name != given[0]) continue;
    Listing listing = kind.list(folder);
    if (listing.by_area && format(arguments) == Format::kText && !flag(arguments, "verbose")) abridge(listing);
    print(format(arguments) == Format::kJson ? as_json(listing) : as_text(listing));
    return listing.complete ? kHeld : kBadScenario;
  }
  std::vector<std::string> names;
  for (const Kind& kind : kKinds) names.emplace_back(kind.name);
  const std::string meant = scenario::nearest(given[0], names);
  throw UsageError(fmt::format("unknown topic '{}'{}\navailable topics: {}", given[0], did_you_mean(meant),
                               fmt::join(names, ", ")));
}

}  // namespace

Command list_command() {
  return {
      .name = "list",
      .summary = "list scenarios, fault types, metrics, configuration keys and more",
      .operands = "TOPIC [DIR]",
      .least = 1,
      .most = 2,
      .help =
          "TOPIC is one of:\n\n"
          "  scenarios    scenarios, which can be run by name: kraftsim run demo_like_for_like\n"
          "  profiles     latency profiles for network, disk and CPU\n"
          "  faults       fault types, each with an example\n"
          "  targets      node selectors for faults\n"
          "  config       Kafka and ZooKeeper configuration keys\n"
          "  versions     changes between Kafka releases, as settings that a scenario's \"kafka\" field selects\n"
          "  services     operations that consume simulated CPU time\n"
          "  metrics      metrics of a run, with the role and the subject of each\n"
          "  gaps         behaviour that is not modelled, and the subjects that it hides\n"
          "  jmx          simulated JMX metrics and their Prometheus names\n"
          "  tables       result tables and their columns\n"
          "  invariants   invariants, their assumptions and the mutants that each one detected\n"
          "  mutants      bugs injected by mutation testing\n"
          "  markers      coverage markers\n"
          "  kafka-bugs   known bugs in Apache Kafka that runs on a Kafka engine report by name\n\n"
          "Scenarios and profiles are read from DIR, which defaults to the \"scenarios\" directory. If there is\n"
          "no such default directory, the built-in ones are listed.\n\n"
          "An invariant's kind specifies what it checks: a state (basic), a state transition (delta), all\n"
          "responses that clients received (history), or progress within a time limit (liveness).\n\n"
          "  kraftsim list scenarios\n"
          "  kraftsim list faults\n"
          "  kraftsim list config --format json",
      .options =
          [](Options& options) {
            add_format_option(options);
            options.add_options()("verbose,v", boost::program_options::bool_switch(),
                                  "list scenarios with their metadata modes and whole descriptions");
          },
      .run = list_main,
      .first_operands =
          [] {
            std::vector<std::string> names;
            for (const Kind& kind : kKinds) names.emplace_back(kind.name);
            return names;
          },
  };
}

}  // namespace kraftsim::cli
