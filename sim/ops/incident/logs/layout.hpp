// Splits a line into its source, its time, its level, its logger and its message, for the layouts of Log4j, Logback,
// JSON encoders and the tools that collect logs. It must not know what a message means.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/ops/incident/logs/row.hpp"

namespace kraftsim::incident {

enum class Level : std::uint8_t { kUnknown, kDebug, kInfo, kWarn, kError, kFatal };
/// "ERROR"; empty if it is unknown.
[[nodiscard]] std::string_view level_name(Level level);
/// The first level that is a word of `text`, and the position after it.
[[nodiscard]] std::pair<Level, std::size_t> find_level(std::string_view text);

/// The views are valid only during the call that receives the line.
struct LogLine {
  std::string_view source{};         // the pod, container or host in a file that has several; often empty
  std::optional<Timestamp> stamp{};  // none: the line continues a record, as a stack trace does
  std::string_view text{};           // after the time; can begin with the level, the thread and the logger
  std::string_view logger{};         // may be abbreviated, or empty
  std::uint32_t number = 0;          // in its file
  Level level{};
  bool is_level_assumed = false;  // an entry of an export that states none
};
using LineHandler = std::function<void(const LogLine&)>;

/// Whether a line without a time has the form of a stack trace or of another indented part of a record.
[[nodiscard]] bool continues_record(std::string_view text);
/// The text of a record without its level, thread and logger.
[[nodiscard]] std::string_view message_of(const LogLine& line);

/// A structured entry becomes several lines if it has line breaks or an exception.
class LayoutParser {
 public:
  explicit LayoutParser(LineHandler handler) : handler_(std::move(handler)) {}

  void add_line(std::string_view text, std::uint32_t number);
  void add_row(const Row& row, std::uint32_t number) { add_row(row, {.number = number}, 0); }

 private:
  /// `line` has what the collectors around the text have stated, which are `depth` many.
  void add_text(std::string_view text, LogLine line, std::size_t depth);
  void add_row(const Row& row, LogLine line, std::size_t depth);
  void add_continuations(std::string_view text, LogLine line);

  LineHandler handler_;
  std::string plain_;        // the line without terminal escapes and no-break spaces
  std::array<Row, 3> rows_;  // a collector's JSON can hold a container runtime's, and that the application's
  bool has_whole_lines_ = false;
};

}  // namespace kraftsim::incident
