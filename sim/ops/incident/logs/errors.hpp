// Finds the warnings, errors and exceptions among the lines of one source, and groups them by template.
// It must not know which node wrote them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

/// An error as it was logged. Its texts are cut, and may hold secrets.
struct LoggedError {
  Level level{};
  std::string message{};
  std::string exception{};
  std::string root_cause{};  // the innermost exception

  [[nodiscard]] bool is_warning() const { return level <= Level::kWarn && root_cause.empty(); }
};

/// Joins a record with the lines that continue it.
class ErrorReader {
 public:
  /// Whether a line without a time is an error of its own, such as the output of the JVM or of a start script.
  [[nodiscard]] static bool begins_error(std::string_view text);
  /// The exception that a line of a stack trace names, with its message; empty if it names none.
  [[nodiscard]] static std::string_view exception_in(std::string_view text);

  void begin(const LogLine& line);
  void add_continuation(std::string_view text);
  [[nodiscard]] std::string_view first_line() const { return record_.message; }
  [[nodiscard]] bool is_open() const { return is_open_; }
  /// None if the record has been taken, or is below WARN and reports neither an exception nor a failure.
  [[nodiscard]] std::optional<LoggedError> take();

 private:
  LoggedError record_;  // its message still has the level and the logger
  bool is_open_ = false;
};

/// The errors of one process, with repetitions counted.
struct ErrorRuns {
  void add(const ErrorRun& error);

  std::vector<ErrorRun> runs{};
  std::map<std::pair<std::uint32_t, Node>, std::size_t> latest{};  // by template and node
};

/// Gives equal indexes to errors that differ only in numbers, names and quoted values.
class ErrorCatalog {
 public:
  explicit ErrorCatalog(std::vector<ErrorTemplate>& templates) : templates_(&templates) {}
  [[nodiscard]] std::uint32_t index_of(const LoggedError& error);
  /// Must follow the last `index_of`. Until then, the templates have their logged texts.
  void hide_secrets(const KnownNames& names);

 private:
  std::vector<ErrorTemplate>* templates_;
  std::map<std::string, std::uint32_t> indexes_;
  std::size_t warnings_ = 0;  // they have their own limit, so that they cannot displace errors
};

}  // namespace kraftsim::incident
