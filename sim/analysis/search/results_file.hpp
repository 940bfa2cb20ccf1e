// The file of --save, for any search: a header line of JSON, then appended lines of results (packing.hpp).
// Results of different simulators are never mixed, but any later build can report on a file. A file that cannot be
// read at all is an OutputError.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/run/seed_list.hpp"
#include "sim/support/document.hpp"
#include "sim/support/output_file.hpp"

namespace kraftsim::search {

using scenario::Document;

/// Saved results are corrupt, or belong to another search.
class ResultsError : public scenario::OutputError {
 public:
  using OutputError::OutputError;
};

enum class Kind : std::uint8_t { kSweep, kSwarm, kExploration, kForecast, kComparison };
/// "sweep".
[[nodiscard]] std::string line(Kind kind);

/// The first line of a results file. Under the key "plan", it has what determines the runs, and no paths.
struct Header {
  std::string source;  // the file, or how errors refer to results that are in none
  Document json;       // in today's format
  Kind kind = Kind::kSweep;
  int format = 0;           // of the file
  std::string build;        // "0.1.0 b66ebc8e770b"
  std::string simulator;    // report::simulator_id()
  std::string command;      // that repeats the search
  scenario::Files files{};  // of the given scenario; they are not saved

  /// With the keys that every header has, followed by `keys`.
  [[nodiscard]] static Header of_this_build(Kind kind, const std::string& command, const Document& keys);
  /// These throw ResultsError with the source and the line, also for what `use` throws.
  [[nodiscard]] static Header parse(const std::string& source, std::string_view text);
  [[nodiscard]] static Header read(const std::string& path);
  void with_json(const std::function<void(const Document&)>& use) const;

  /// The path of the given scenario, to which its profile and checkpoint are relative, if the header has it.
  [[nodiscard]] std::optional<std::string> scenario_path() const;
  /// The build that wrote it, if its simulator is not this one; otherwise empty.
  [[nodiscard]] std::string other_build() const;
  /// Throws ResultsError unless the results under the other header are of the same search and simulator.
  void expect_same_search(const Header& other) const;
};

/// The header under which parts are merged, which is the first one. Throws ResultsError if they state different limits,
/// because the verdict would then depend on their order.
[[nodiscard]] Header merged_header(const std::vector<Header>& parts);

using ResultReader = std::function<void(Document result)>;
enum class LastLine : std::uint8_t { kComplete, kLacksLineBreak, kTruncated };
/// What a file has lost.
struct Damage {
  std::vector<std::size_t> lines;  // their numbers, without that of a truncated last line
  LastLine last = LastLine::kComplete;
};

/// Passes each intact result in the header's file to `add`. Throws ResultsError with the file and the line, also for
/// what `add` throws.
Damage read_results(const Header& header, const ResultReader& add);

/// JSON on one line, without a line break.
[[nodiscard]] std::string one_line(const Document& json);
/// The first and the last seed of each range.
[[nodiscard]] Document saved_seeds(const scenario::SeedList& seeds);
[[nodiscard]] scenario::SeedList parse_saved_seeds(const Document& json);

}  // namespace kraftsim::search
