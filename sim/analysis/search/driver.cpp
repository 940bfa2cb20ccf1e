// The results file is written by the threads that make the runs, so a write error is kept until the result is reported.
// Steps are joined for up to two seconds, which keeps the file of a swarm with millions of runs small.
#include "sim/analysis/search/driver.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>

#include "core/base/check.hpp"
#include "sim/analysis/search/packing.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::search {
namespace {

using scenario::Ending;
using scenario::OutputError;

constexpr std::chrono::seconds kSavePeriod(2);
constexpr const char* kMaxInconclusiveKey = "max_inconclusive";

/// New runs are never mixed with those of another simulator, whose file remains of use.
void expect_resumable(const Header& ours, const Header& saved) {
  if (saved.kind == ours.kind && saved.simulator != ours.simulator) {
    throw ResultsError(fmt::format(
        "'{}' holds results of a different simulator (kraftsim {}; this is {}), which cannot be mixed with new ones. "
        "The file is unchanged.\nto report on it: kraftsim merge {}\nto run the {} again: name a new file with --save",
        saved.source, saved.build, ours.build, scenario::shell_word(saved.source), line(ours.kind)));
  }
  ours.expect_same_search(saved);
}

}  // namespace

Driver::Driver(Search& search, const DriverSettings& settings)
    : search_(&search), settings_(settings), deadline_(settings.budget ? settings.budget : search.default_budget()) {
  ENSURE(settings.shard.number >= 1 && settings.shard.number <= settings.shard.of);
  static_cast<void>(planned());  // a search can refuse to be divided
}

Header Driver::header() const {
  Header header = search_->header();
  header.json[kMaxInconclusiveKey] = settings_.max_inconclusive;
  return header;
}

void Driver::save_to(const scenario::OutputFile& file) {
  ENSURE(file_ == nullptr);
  if (!search_->is_planned()) return;
  if (file.has_content()) {
    const Header saved = Header::read(file.path().string());
    expect_resumable(header(), saved);
    const LastLine last = restore(saved);
    if (last == LastLine::kLacksLineBreak) file.write("\n");
    if (last == LastLine::kTruncated) file.drop_incomplete_line();
  } else {
    file.write(one_line(header().json) + '\n');
  }
  file_ = &file;
}

LastLine Driver::restore(const Header& saved) {
  Damage damage;
  search_->restore([&](const ResultReader& add) { damage = read_results(saved, add); });
  if (!damage.lines.empty()) {
    constexpr std::size_t kMostNamed = 5;
    const auto named = std::span(damage.lines).first(std::min(damage.lines.size(), kMostNamed));
    warnings_.push_back(fmt::format("{}: damaged, so its runs are missing: line {}{}", saved.source,
                                    fmt::join(named, ", "), named.size() < damage.lines.size() ? " and others" : ""));
  }
  return damage.last;
}

bool Driver::gains_from(const std::function<void()>& restore_results) const {
  const auto count_missing = [&] {
    return file_ == nullptr ? 0 : search_->count(search_->missing(search_->planned()));
  };
  const std::uint64_t before = count_missing();
  restore_results();
  return count_missing() < before;
}

void Driver::add_files(const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    const Header saved = Header::read(path);
    search_->header().expect_same_search(saved);
    if (!gains_from([&] { restore(saved); })) continue;
    read_results(saved, [&](Document result) { append(packed(std::move(result))); });
  }
  while (extend()) {  // repeats the interim analyses that the results suffice for
  }
}

void Driver::add_lines(const std::vector<std::string>& lines) {
  const auto read = [&](const ResultReader& add) {
    for (const std::string& text : lines) add(unpacked(text).value());
  };
  if (!gains_from([&] { search_->restore(read); })) return;
  for (const std::string& text : lines) append(text);
}

void Driver::append(const std::string& line) {
  if (file_ == nullptr || !write_error_.empty()) return;
  try {
    file_->write(line + '\n');
  } catch (const OutputError& error) {
    write_error_ = error.what();
  }
}

void Driver::append_unsaved() {
  for (Document& result : search_->take_unsaved()) append(packed(std::move(result)));
}

void Driver::run(const Pieces& pieces, const Execution& execution) {
  std::atomic<bool> is_interrupted = false;
  Clock::time_point saved_at = Clock::now();
  Execution own = execution;
  own.keeps_unsaved = file_ != nullptr;
  own.keep_going = [&] {
    if (!execution.keep_going()) is_interrupted = true;
    return !is_interrupted && !deadline_.has_passed();
  };
  own.on_step = [&](const Step& step) {
    execution.on_step(step);
    if (file_ == nullptr || (!step.is_saved_at_once && Clock::now() < saved_at + kSavePeriod)) return;
    append_unsaved();
    saved_at = Clock::now();
  };
  engine_error_ = search_->run(pieces, own);
  if (file_ != nullptr) append_unsaved();
  // A signal that is sent to all processes of a job also ends the engine.
  if (is_interrupted || !execution.keep_going()) engine_error_.reset();
  if (engine_error_ && engine_error_->kind() == external::EngineError::Kind::kInterrupted) engine_error_.reset();
  cause_ = engine_error_ ? Ending::kEngineError : deadline_.has_passed() ? Ending::kBudget : Ending::kInterrupted;
}

void Driver::close() {
  file_ = nullptr;
  if (!write_error_.empty()) throw OutputError(write_error_);
}

scenario::PassRule Driver::rule() const {
  const bool is_complete = missing().empty() || (search_->is_open_ended() && cause_ == Ending::kBudget);
  const bool is_whole = search_->count(planned()) == search_->count(search_->planned());
  Ending ending = cause_;
  if (!search_->is_planned()) return {.ending = deadline_.has_passed() ? Ending::kBudget : Ending::kInterrupted};
  if (is_complete) ending = is_whole ? Ending::kComplete : Ending::kShardComplete;
  if (is_complete && search_->has_stopped_at_failure()) ending = Ending::kFirstFailure;
  return {.max_inconclusive = settings_.max_inconclusive, .ending = ending};
}

DriverSettings saved_settings(const Header& header) {
  DriverSettings settings;
  header.with_json([&](const Document& json) {
    settings.max_inconclusive = json.value(kMaxInconclusiveKey, 0.0);
    if (settings.max_inconclusive < 0 || settings.max_inconclusive > 1) {
      throw std::runtime_error(fmt::format("{} is not a fraction", kMaxInconclusiveKey));
    }
  });
  return settings;
}

}  // namespace kraftsim::search
