// A line that a killed writer left incomplete is ignored; any other line that cannot be read is an error.
#include "sim/cli/results_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>
#include <vector>

#include "sim/experiment/kept_runs.hpp"
#include "sim/report/build.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::cli {
namespace {

using scenario::Document;

constexpr std::array<std::string_view, 3> kKindNames{"sweep", "swarm", "exploration"};  // by ResultsKind

std::string_view kind_name(ResultsKind kind) { return kKindNames.at(static_cast<std::size_t>(kind)); }

std::string with_article(ResultsKind kind) {
  return fmt::format("{} {}", kind == ResultsKind::kExploration ? "an" : "a", kind_name(kind));
}

ResultsOrigin parse_origin(const Document& json) {
  const std::string kind = json.value("kind", "sweep");
  const auto known = std::ranges::find(kKindNames, kind);
  if (known == kKindNames.end()) throw std::runtime_error(fmt::format("found results of the unknown kind '{}'", kind));
  ResultsOrigin origin{.kind = static_cast<ResultsKind>(known - kKindNames.begin()),
                       .format = json.value("format", 1),
                       .build = json.at("kraftsim"),
                       .simulator = {}};
  if (origin.format < 1 || origin.format > report::kKeptFormat) {
    throw std::runtime_error(fmt::format("kraftsim {} wrote format {}, and this kraftsim reads formats 1 to {}",
                                         origin.build, origin.format, report::kKeptFormat));
  }
  origin.simulator = origin.format == 1 ? origin.build : json.at("simulator").get<std::string>();
  return origin;
}

/// Calls `parse` and turns what it throws into an error with file and line.
void at_line(const std::string& path, std::size_t number, const std::function<void()>& parse) {
  const auto error = [&](std::string_view reason) {
    return OutputError(
        fmt::format("{}:{}: expected {} written by 'kraftsim sweep --save', 'swarm --save' or 'explore --save': {}",
                    path, number, number == 1 ? "a header" : "a run", reason));
  };
  try {
    parse();
  } catch (const Document::exception&) {
    throw error("found other content");
  } catch (const std::exception& failure) {
    throw error(failure.what());
  }
}

void expect_read(const std::string& path, const std::string& error) {
  if (!error.empty()) throw OutputError(fmt::format("'{}' cannot be read: {}", path, error));
}

void expect_kind(const std::string& path, ResultsKind found, ResultsKind expected) {
  if (found == expected) return;
  throw OutputError(fmt::format("'{}' holds results of {}, but those of {} were expected", path, with_article(found),
                                with_article(expected)));
}

enum class LastLine : std::uint8_t { kComplete, kLacksLineBreak, kTruncated };

LastLine read_result_lines(const std::string& path, const ResultReader& add) {
  LastLine last = LastLine::kComplete;
  std::size_t number = 0;
  expect_read(path, scenario::read_lines(path, [&](std::string_view text, bool complete) {
                if (!complete) last = LastLine::kLacksLineBreak;
                text = text.substr(0, text.find_last_not_of(" \t\r") + 1);
                if (++number == 1 || text.empty()) return true;
                try {
                  at_line(path, number, [&] { add(text); });
                } catch (const OutputError&) {
                  if (complete) throw;
                  last = LastLine::kTruncated;
                }
                return true;
              }));
  return last;
}

}  // namespace

ResultsOrigin ResultsOrigin::of_this_build(ResultsKind kind) {
  const report::Build build = report::this_build();
  return {kind, report::kKeptFormat, fmt::format("{} {}", build.version, build.commit), report::simulator_id()};
}

Document ResultsOrigin::header() const {
  return {{"format", format}, {"kraftsim", build}, {"simulator", simulator}, {"kind", kind_name(kind)}};
}

ResultsOrigin read_origin(const std::string& path) {
  ResultsOrigin origin;
  read_header(path, [&](const Document& json) { origin = parse_origin(json); });
  return origin;
}

void read_header(const std::string& path, const std::function<void(const Document&)>& parse) {
  bool is_empty = true;
  expect_read(path, scenario::read_lines(path, [&](std::string_view text, bool) {
                at_line(path, 1, [&] { parse(scenario::parse_document(text)); });
                is_empty = false;
                return false;
              }));
  if (is_empty) expect_read(path, "it is empty");
}

void read_results(const std::string& path, const ResultReader& add) { read_result_lines(path, add); }

void expect_same_origin(const std::string& first_path, const std::string& path) {
  const ResultsOrigin first = read_origin(first_path);
  const ResultsOrigin other = read_origin(path);
  expect_kind(path, other.kind, first.kind);
  if (other.simulator == first.simulator) return;
  throw OutputError(fmt::format(
      "'{}' (kraftsim {}) and '{}' (kraftsim {}) hold results of different simulators, which cannot be mixed",
      first_path, first.build, path, other.build));
}

ResultsFile::ResultsFile(const OutputFile& file, const Document& header,
                         const std::function<void(const std::string&)>& expect_same_plan, const ResultReader& add)
    : file_(file) {
  if (!file.has_content()) {
    file.write(one_line(header) + '\n');
    return;
  }
  const std::string path = file.path().string();
  const ResultsOrigin ours = parse_origin(header);
  const ResultsOrigin theirs = read_origin(path);
  expect_kind(path, theirs.kind, ours.kind);
  if (theirs.simulator != ours.simulator || theirs.format != ours.format) {
    throw OutputError(fmt::format(
        "'{}' holds results of a different simulator (kraftsim {}; this is {}), which cannot be mixed with new ones. "
        "The file is unchanged.\nto report on it: kraftsim merge {}\nto run the {} again: name a new file with --save",
        path, theirs.build, ours.build, scenario::shell_word(path), kind_name(ours.kind)));
  }
  expect_same_plan(path);
  switch (read_result_lines(path, add)) {
    case LastLine::kComplete: break;
    case LastLine::kLacksLineBreak: file.write("\n"); break;
    case LastLine::kTruncated: file.drop_incomplete_line(); break;
  }
}

void ResultsFile::append(const std::string& line) {
  try {
    if (error_.empty()) file_.write(line + '\n');
  } catch (const OutputError& error) {
    error_ = error.what();
  }
}

void ResultsFile::close() const {
  if (!error_.empty()) throw OutputError(error_);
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

}  // namespace kraftsim::cli
