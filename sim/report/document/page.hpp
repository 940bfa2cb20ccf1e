// Page: the one document of a result. It decides all content; render.hpp only gives it a format.
//
// Every page has one frame: the verdict with the answer, the lead (the cause and what to change), the sections, and the
// tail (the assumptions and the next command). All strings are plain text, and may come from the user.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sim/run/verdict.hpp"

namespace kraftsim::report::doc {

enum class Tone : std::uint8_t { kPlain, kGood, kWarning, kBad };

/// The brief form of a page keeps the items and rows with the lowest ranks that fit. The rank of one is that of its
/// section plus its own, which by default is its position.
using Rank = std::int64_t;
inline constexpr Rank kEssential = 0;        // always kept
inline constexpr Rank kVerbose = 1'000'000;  // never kept

/// A period that the timeline of the same run can zoom to.
struct Span {
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  std::optional<std::size_t> cause{};  // the position of another item of the list
};

/// An entry of a list. Without a label, it has a bullet.
struct Item {
  enum class Style : std::uint8_t {
    kProse,
    kCommand,       // never wrapped or shortened
    kKafkaCommand,  // likewise, and not counted towards the length of the brief form
  };
  std::string label{};
  std::string text{};
  Tone tone = Tone::kPlain;
  Style style = Style::kProse;
  std::optional<Rank> rank{};
  std::optional<Span> span{};
  std::vector<Item> details{};  // kept or omitted with it, unless they are kVerbose
};
using Items = std::vector<Item>;

[[nodiscard]] inline Item command(std::string label, std::string text, std::optional<Rank> rank = std::nullopt) {
  return {.label = std::move(label), .text = std::move(text), .style = Item::Style::kCommand, .rank = rank};
}
/// One item for each text, all with this label.
[[nodiscard]] Items items_of(const std::vector<std::string>& texts, const std::string& label = {},
                             std::optional<Rank> rank = std::nullopt);

struct Cell {
  std::string text;
  Tone tone = Tone::kPlain;
  std::optional<double> heat{};  // from 0 to 1: the shade of a cell of a heat map

  // NOLINTBEGIN(google-explicit-constructor): rows are written as lists of texts
  Cell(std::string its_text = {}, Tone its_tone = Tone::kPlain) : text(std::move(its_text)), tone(its_tone) {}
  Cell(const char* its_text) : text(its_text) {}
  // NOLINTEND(google-explicit-constructor)
};
struct Row {
  std::vector<Cell> cells;
  std::optional<Rank> rank{};
};

/// `align` has an 'l' or an 'r' for each column, and no row has more cells than that.
struct Table {
  std::string align;
  std::vector<std::string> header;
  std::vector<Row> rows{};

  void add(std::vector<Cell> cells, std::optional<Rank> rank = std::nullopt);
};

struct Paragraph {
  std::string text;
  Rank rank = 0;
};

/// The content of a file, or preformatted text.
struct Code {
  std::string title{};
  std::string text;
  std::string language{};
};

// ---- charts, which the brief form omits ----

/// Values that are not negative, on one scale.
struct Bars {
  struct Bar {
    std::string label;
    double value = 0;
    std::string text;
    std::optional<std::pair<double, double>> interval{};
  };
  std::string title;
  std::vector<Bar> bars{};
};

/// Points in the unit square, whose origin is at the bottom left.
struct Plot {
  struct Tick {
    double at = 0;
    std::string label;
  };
  struct Point {
    double x = 0;
    double y = 0;
    std::string text;  // both coordinates in words
    bool is_hollow = false;
    std::optional<std::pair<double, double>> interval{};  // of y
  };
  struct Series {
    std::string label{};
    bool is_line = false;
    std::vector<Point> points{};
  };
  std::string title;
  std::string x_title;
  std::vector<Tick> x_ticks{};
  std::vector<Tick> y_ticks{};
  std::vector<Series> series{};
};

/// An interactive chart. Its data are Result::chart_data[index], which can be expensive and which only HTML needs.
struct Viewer {
  enum class Kind : std::uint8_t { kTimeline, kDistribution };
  Kind kind{};
  std::size_t index = 0;
  Items events{};  // the same in words
};

using Block = std::variant<Paragraph, Items, Table, Code, Bars, Plot, Viewer>;

struct Section {
  std::string title{};
  Rank rank = kVerbose;
  std::vector<Block> blocks{};
  bool is_collapsed = false;  // where the format allows it
  std::string anchor{};       // by which a chart refers to it

  /// Ignores a block that has no content.
  Section& add(Block block);
};

/// An input that a recipient of the page needs in order to repeat the result.
struct File {
  std::string name;
  std::string content;
};

struct Page {
  std::string kind{};     // the command: "run"
  std::string subject{};  // the scenario or the input
  scenario::Verdict verdict{};
  /// What was found although the verdict is a pass, such as "OUTAGE". It then comes before the verdict.
  std::string finding{};
  Tone finding_tone = Tone::kWarning;
  std::string checked{};  // the extent of a pass, such as "invariants only"
  std::string answer{};
  Items lead{};
  std::vector<Section> sections{};
  Items tail{};
  std::vector<File> files{};
  /// Words of its commands that name the sender's files, each with the words that name the embedded ones.
  std::vector<std::pair<std::string, std::string>> renames{};

  /// The reference is valid until the next section is added.
  Section& section(std::string title, Rank rank = kVerbose);
  /// "FAIL", or "OUTAGE (invariants only: PASS)".
  [[nodiscard]] std::string label() const;
  [[nodiscard]] Tone tone() const;
};

/// "PASS", "FAIL" or "INCONCLUSIVE".
[[nodiscard]] std::string verdict_word(scenario::Verdict verdict);
[[nodiscard]] Tone tone_of(scenario::Verdict verdict);
/// The text with a capital letter and a full stop.
[[nodiscard]] std::string sentence(std::string text);

inline constexpr std::size_t kBriefLines = 30;
/// The default form of a page, whose text has at most kBriefLines lines. A reader is told if anything is omitted.
[[nodiscard]] Page brief(const Page& page, std::size_t most_lines = kBriefLines);
/// The same page, with commands that name its embedded files instead of the sender's.
[[nodiscard]] Page for_recipient(Page page);

}  // namespace kraftsim::report::doc
