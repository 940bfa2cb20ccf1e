// A line that any process could have written is attributed to the server that logged last, but is not a sign of life.
#include "sim/ops/incident/logs/detail/source.hpp"

#include <algorithm>

#include "sim/ops/incident/logs/writers.hpp"

namespace kraftsim::incident {

Stream* Source::stream_of(Process process) {
  return process == Process::kKafka ? &kafka : process == Process::kZookeeper ? &zookeeper : nullptr;
}

bool Source::selects(const LogLine& line) {
  if (line.stamp) {
    const Millis at = zone_->to_utc(*line.stamp, now_);
    const bool is_inside = at >= period_.since && at <= period_.until;
    // What precedes the first record belongs to it.
    if (!is_inside && !span) *this = Source(*logs_, *catalog_, *zone_, period_);
    span = span ? std::pair(std::min(span->first, at), std::max(span->second, at)) : std::pair(at, at);
    is_selected_ = is_inside;
    if (!is_selected_) now_ = at;
  }
  if (!is_selected_ && now_ < period_.since && period_.since != ClusterSelection::kExcluded) earlier.add(line, now_);
  return is_selected_;
}

std::size_t Source::add(const LogLine& line, Citation source) {
  const std::size_t before = size();
  line.stamp ? add_record(line, source) : add_continuation(line, source);
  return std::max(size(), before) - before;
}

bool Source::precedes_last(const LogLine& line) const {
  return line.stamp && zone_->to_utc(*line.stamp, now_) < now_ - 3 * kSecond;
}

void Source::finish(bool is_of_server) {
  end_error();
  kafka.finish();
  zookeeper.finish();
  // A server's log has lines of the server. In that of a client, the lines about signals and of libraries are its own.
  const auto is_of_signal = [](const Event& event) { return is(event, EventType::kSignalled, EventType::kStarting); };
  const bool has_server =
      has_server_line_ || !kafka.writers.empty() || !std::ranges::all_of(kafka.events, is_of_signal);
  const bool has_program = has_other_process_ || (has_library_info_ && kafka.log.activity.empty());
  if (is_of_server || has_server || !has_program) return;
  for (ErrorRun run : kafka.errors.runs) {
    run.is_of_other_process = true;
    if (!logs_->error_templates[run.template_index].is_warning()) other_errors.runs.push_back(run);
  }
  kafka = Stream(*logs_);
}

void Source::add_record(const LogLine& line, Citation source) {
  const Millis at = zone_->to_utc(*line.stamp, now_);
  if (records++ == 0) error_place_.from = error_place_.to = at;
  end_error();
  now_ = at;
  match_patterns(line.text, matches_);
  Writer writer = writer_of(line, matches_);
  if (writer == Writer::kKafka) sessions_.add_broker_line(matches_);
  if (writer == Writer::kZookeeperClient && !sessions_.add_client_line(line.text, matches_)) writer = Writer::kOther;
  has_library_info_ |= writer == Writer::kLibrary && line.level == Level::kInfo;
  const bool is_of_signal = !matches_.empty() && is(Event{.type = matches_.front().pattern->type},
                                                    EventType::kSignalled, EventType::kStarting);
  has_server_line_ |=
      !is_of_signal && (writer == Writer::kKafka || writer == Writer::kKafkaAuxiliary || writer == Writer::kZookeeper);
  if (writer == Writer::kZookeeper) {
    current_ = last_server_ = Process::kZookeeper;
  } else if (writer == Writer::kKafka || writer == Writer::kKafkaAuxiliary) {
    current_ = last_server_ = Process::kKafka;
  } else if (writer == Writer::kOther) {
    current_ = Process::kOther;
  } else {
    const bool is_of_kafka = !matches_.empty() && matches_.front().pattern->speaker != Speaker::kAnyServer;
    current_ = is_of_kafka || writer == Writer::kZookeeperClient ? Process::kKafka : last_server_;
  }
  if (Stream* const stream = stream_of(current_)) {
    if (!line.stamp->has_fraction && writer != Writer::kLibrary) logs_->resolution = kSecond;
    stream->add_record({.line = line, .at = at, .source = source, .writer = writer, .matches = matches_});
  } else {
    ++logs_->lines_of_other_processes;
    has_other_process_ = true;
  }
  error_.begin(line);
  error_place_ = {.from = at, .to = at, .source = source, .is_of_other_process = current_ == Process::kOther};
}

void Source::add_continuation(const LogLine& line, Citation source) {
  constexpr std::size_t kLatestLevel = 64;
  if (records == 0 && find_level(line.text.substr(0, kLatestLevel)).first != Level::kUnknown) ++undated_records;
  const bool is_bare_exception = records == 0 && !error_.is_open() && !ErrorReader::exception_in(line.text).empty();
  if (ErrorReader::begins_error(line.text) || is_bare_exception) {
    end_error();
    current_ = last_server_;
    error_.begin({.text = line.text, .level = Level::kError});
    error_place_ = {.from = now_, .to = now_, .source = source};
    return;
  }
  error_.add_continuation(line.text);
  if (Stream* const stream = stream_of(current_); stream != nullptr && records > 0)
    stream->add_continuation(line.text, source);
}

void Source::end_error() {
  const std::optional<LoggedError> error = error_.take();
  if (!error) return;
  // A client can run within the broker, as that of a metrics reporter does, and then shares its memory.
  if (current_ == Process::kOther && has_server_line_ && error->root_cause.contains("OutOfMemoryError"))
    std::tie(current_, error_place_.is_of_other_process) = std::pair(last_server_, false);
  Stream* const stream = stream_of(current_);
  if (stream == nullptr && error->is_warning()) return;
  if (stream != nullptr) error_place_.node = stream->node_of(error_.first_line());
  error_place_.template_index = catalog_->index_of(*error);
  (stream != nullptr ? stream->errors : other_errors).add(error_place_);
}

}  // namespace kraftsim::incident
