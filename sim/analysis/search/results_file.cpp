// A damaged line costs only its own results. One that is intact, but not a result of the search, is an error.
#include "sim/analysis/search/results_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "sim/analysis/search/detail/upgrade.hpp"
#include "sim/analysis/search/packing.hpp"
#include "sim/support/build.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::search {
namespace {

using scenario::OutputError;

constexpr std::array<std::string_view, 5> kKindNames{"sweep", "swarm", "exploration", "forecast", "comparison"};

std::string with_article(Kind kind) { return (kind == Kind::kExploration ? "an " : "a ") + line(kind); }

Header header_of(const std::string& source, Document json) {
  const int format = upgrade_header(json);
  const std::string kind = json.at("kind");
  const auto known = std::ranges::find(kKindNames, kind) - kKindNames.begin();
  if (known == std::ssize(kKindNames))
    throw std::runtime_error(fmt::format("found results of the unknown kind '{}'", kind));
  return {.source = source,
          .json = json,
          .kind = static_cast<Kind>(known),
          .format = format,
          .build = json.at("kraftsim"),
          .simulator = json.at("simulator"),
          .command = json.at("command")};
}

/// Calls `parse` and turns what it throws into an error with file and line.
void at_line(const std::string& path, std::size_t number, const std::function<void()>& parse) {
  const auto error = [&](std::string_view reason) {
    return ResultsError(fmt::format("{}:{}: expected {} written by kraftsim's --save: {}", path, number,
                                    number == 1 ? "a header" : "a run", reason));
  };
  try {
    parse();
  } catch (const Document::out_of_range& missing) {
    const std::string_view text = missing.what();  // "[json.exception.out_of_range.403] key 'seed' not found"
    throw error(text.substr(text.find("] ") + 2));
  } catch (const Document::exception&) {
    throw error("found other content");
  } catch (const std::exception& failure) {
    throw error(failure.what());
  }
}

void expect_read(const std::string& path, const std::string& error) {
  if (!error.empty()) throw OutputError(fmt::format("'{}' cannot be read: {}", path, error));
}

/// How the user described a sweep.
std::string sweep_description(const Document& json) {
  std::string text;
  for (const char* key : {"text", "set", "grid", "coordination", "shuffle_ties", "seeds", "points"}) {
    text += one_line(json.value(key, Document()));
  }
  return text;
}

}  // namespace

std::string line(Kind kind) { return std::string(kKindNames.at(static_cast<std::size_t>(kind))); }

Header Header::of_this_build(Kind kind, const std::string& command, const Document& keys) {
  const report::Build build = report::this_build();
  Document json{{"format", kFormat},
                {"kraftsim", fmt::format("{} {}", build.version, build.commit)},
                {"simulator", report::simulator_id()},
                {"kind", line(kind)},
                {"command", command}};
  json.update(keys);
  return header_of("this " + line(kind), json);
}

Header Header::parse(const std::string& source, std::string_view text) {
  Header header;
  at_line(source, 1, [&] { header = header_of(source, scenario::parse_document(text)); });
  return header;
}

Header Header::read(const std::string& path) {
  std::optional<Header> header;
  expect_read(path, scenario::read_lines(path, [&](std::string_view text, bool) {
                header = parse(path, text);
                return false;
              }));
  if (!header) expect_read(path, "it is empty");
  return header.value();
}

void Header::with_json(const std::function<void(const Document&)>& use) const {
  at_line(source, 1, [&] { use(json); });
}

std::optional<std::string> Header::scenario_path() const {
  const auto path = json.find("path");
  return path != json.end() && path->is_string() ? std::optional(path->get<std::string>()) : std::nullopt;
}

std::string Header::other_build() const { return simulator == report::simulator_id() ? "" : build; }

void Header::expect_same_search(const Header& other) const {
  if (other.kind != kind) {
    throw ResultsError(fmt::format("'{}' holds results of {}, but those of {} were expected", other.source,
                                   with_article(other.kind), with_article(kind)));
  }
  if (other.simulator != simulator) {
    throw ResultsError(fmt::format(
        "'{}' (kraftsim {}) and '{}' (kraftsim {}) hold results of different simulators, which cannot be mixed", source,
        build, other.source, other.build));
  }
  if (other.json.value("plan", Document()) == json.value("plan", Document())) return;
  const bool only_side_files_differ =
      kind == Kind::kSweep && sweep_description(other.json) == sweep_description(json) &&
      other.json.value("scenario_hashes", Document()) != json.value("scenario_hashes", Document());
  throw ResultsError(fmt::format(
      "'{}' holds results of another {}: {} differs", other.source, line(kind),
      only_side_files_differ ? "the scenario's profile or checkpoint" : "the scenario, --seeds or another option"));
}

Header merged_header(const std::vector<Header>& parts) {
  ENSURE(!parts.empty());
  const auto limits_of = [](const Header& header) {
    std::set<std::string> limits;
    header.with_json([&](const Document& json) { limits = json.value("limits", limits); });
    return limits;
  };
  const Header& first = parts.front();
  for (const Header& other : parts) {
    if (other.kind == first.kind && limits_of(other) != limits_of(first)) {
      throw ResultsError(
          fmt::format("'{}' and '{}' were saved with different limits; give every shard the same --limit", first.source,
                      other.source));
    }
  }
  return first;
}

Damage read_results(const Header& header, const ResultReader& add) {
  Damage damage;
  std::size_t number = 0;
  expect_read(header.source, scenario::read_lines(header.source, [&](std::string_view text, bool complete) {
                if (!complete) damage.last = LastLine::kLacksLineBreak;
                text = text.substr(0, text.find_last_not_of(" \t\r") + 1);
                if (++number == 1 || text.empty()) return true;
                at_line(header.source, number, [&] {
                  auto result =
                      header.format == kFormat ? unpacked(text) : upgraded_result(text, header.format, header.json);
                  if (result) return add(*std::move(result));
                  if (complete) return damage.lines.push_back(number);
                  damage.last = LastLine::kTruncated;
                });
                return true;
              }));
  return damage;
}

std::string one_line(const Document& json) { return json.dump(-1, ' ', false, Document::error_handler_t::replace); }

Document saved_seeds(const scenario::SeedList& seeds) {
  Document json = Document::array();
  for (const scenario::SeedRange& range : seeds.ranges()) json.insert(json.end(), {range.first, range.last});
  return json;
}

scenario::SeedList parse_saved_seeds(const Document& json) {
  std::vector<scenario::SeedRange> ranges;
  for (std::size_t i = 0; i == 0 || i < json.size(); i += 2) {
    ranges.push_back({json.at(i), json.at(i + 1)});
    if (ranges.back().first > ranges.back().last) throw std::runtime_error("the first seed is larger than the last");
  }
  return scenario::SeedList::of(std::move(ranges));
}

}  // namespace kraftsim::search
