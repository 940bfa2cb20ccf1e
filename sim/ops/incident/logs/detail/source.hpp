// The lines of one pod, container or host in one file, divided among the processes that wrote them.
// A tool or a second server can write to the same file as a node.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/ops/incident/logs/detail/client_sessions.hpp"
#include "sim/ops/incident/logs/detail/earlier_settings.hpp"
#include "sim/ops/incident/logs/errors.hpp"
#include "sim/ops/incident/logs/stream.hpp"

namespace kraftsim::incident {

/// Each line goes to one of its two streams, or is counted as that of another process. Errors of all three are kept.
class Source {
 public:
  Source(Logs& logs, ErrorCatalog& catalog, const TimeZone& zone, Period period)
      : kafka(logs), zookeeper(logs), logs_(&logs), catalog_(&catalog), zone_(&zone), period_(period) {}

  /// Whether the line belongs to a record of the period. It must be given every line, before `add` is.
  [[nodiscard]] bool selects(const LogLine& line);
  /// Returns the number of events, errors and periods of activity that it added.
  std::size_t add(const LogLine& line, Citation source);
  /// Whether the line is earlier than threads can explain, as where another file was appended.
  [[nodiscard]] bool precedes_last(const LogLine& line) const;
  /// `is_of_server`: the name of the file shows that a server writes it.
  void finish(bool is_of_server);

  Stream kafka;
  Stream zookeeper;
  ErrorRuns other_errors;
  EarlierSettings earlier;
  std::uint64_t records = 0;
  std::uint64_t undated_records = 0;              // lines with a level, but no date that can be read
  std::optional<std::pair<Millis, Millis>> span;  // of all records, also outside the period

 private:
  /// The process of the current record.
  enum class Process : std::uint8_t { kKafka, kZookeeper, kOther };

  void add_record(const LogLine& line, Citation source);
  void add_continuation(const LogLine& line, Citation source);
  void end_error();
  [[nodiscard]] Stream* stream_of(Process process);
  [[nodiscard]] std::size_t size() const { return kafka.size() + zookeeper.size() + other_errors.runs.size(); }

  Logs* logs_;
  ErrorCatalog* catalog_;
  const TimeZone* zone_;
  Period period_;
  Millis now_ = 0;
  bool is_selected_ = true;  // the current record
  bool has_other_process_ = false;
  bool has_library_info_ = false;
  bool has_server_line_ = false;  // other than about a start or a signal, which clients log too
  Process current_ = Process::kKafka;
  Process last_server_ = Process::kKafka;
  std::vector<Match> matches_;
  ClientSessions sessions_;
  ErrorReader error_;
  ErrorRun error_place_;  // of the record that error_ holds
};

}  // namespace kraftsim::incident
