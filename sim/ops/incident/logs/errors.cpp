// Errors are grouped and classified by their full text, which must not be printed until hide_secrets has reduced it.
#include "sim/ops/incident/logs/errors.hpp"

#include <algorithm>
#include <array>

#include "sim/ops/config/secrets.hpp"
#include "sim/ops/incident/logs/detail/error_table.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using namespace tools::lines;

constexpr std::size_t kLongestKept = 600;
constexpr std::size_t kLongestShown = 240;
constexpr std::size_t kTemplateLength = 160;
constexpr std::size_t kMostTemplates = 5000;
constexpr std::string_view kUncaught = "Exception in thread \"";

bool is_name_character(char c) { return is_letter(c) || is_digit(c) || c == '.' || c == '_' || c == '-' || c == '$'; }

std::string_view leading_name(std::string_view text) {
  return text.substr(0, static_cast<std::size_t>(std::ranges::find_if_not(text, is_name_character) - text.begin()));
}

std::string shown(std::string_view text, const KnownNames& names) {
  std::string harmless = with_harmless_values(trim(tools::without_control_characters(text)), names);
  if (harmless.size() <= kLongestShown) return harmless;
  return harmless.substr(0, std::min(kLongestShown, harmless.rfind(' ', kLongestShown))) + "...";
}

/// Whether an INFO message has a word for a failure before its details.
bool reports_failure(std::string_view text) {
  constexpr std::size_t kSearched = 200;
  // A request to create a topic automatically is repeated for as long as the creation fails.
  constexpr std::array<std::string_view, 15> kWords{
      "failed",  "failure",  "fails",     "unable",        "error",        "cannot",   "could not",    "denied",
      "refused", "rejected", "timed out", "disconnecting", "disconnected", "retrying", "auto-creation"};
  constexpr auto kIsInitial = [&] {
    std::array<bool, 256> is_initial{};
    for (const std::string_view word : kWords) is_initial.at(static_cast<unsigned char>(word.front())) = true;
    return is_initial;
  }();
  text = text.substr(0, kSearched);
  for (std::size_t at = text.find(' '); at != kNowhere && at + 1 < text.size(); at = text.find(' ', at + 1)) {
    const auto initial = static_cast<char>(text[at + 1] | ' ');  // in lower case
    if (initial == '(') return false;
    if (!kIsInitial.at(static_cast<unsigned char>(initial))) continue;
    const std::string_view rest = text.substr(at + 2);
    for (const std::string_view word : kWords) {
      if (word.front() != initial || !rest.starts_with(word.substr(1))) continue;
      if (leading_name(rest.substr(word.size() - 1)).size() <= 1) return true;  // as a word, or with a full stop
    }
  }
  return false;
}

std::string_view without_package(std::string_view exception) {
  const std::string_view name = leading_name(exception);
  return exception.substr(name.find_last_of(".$") + 1);
}

/// Whether the word that follows `before` is a value, such as a client id or the name of a topic.
bool precedes_value(std::string_view before) {
  constexpr std::array<std::string_view, 10> kEndings{"=",      "User:", "topic ",  "Topic ",  "group ",
                                                      "Group ", "user ", "client ", "member ", "path "};
  return std::ranges::any_of(kEndings, [&](std::string_view ending) { return before.ends_with(ending); });
}

/// The length of the quoted value at the start of `text`, or 0.
std::size_t quoted_length(std::string_view text) {
  const bool is_quote = text.starts_with('\'') || text.starts_with('"');
  const std::size_t end = is_quote ? text.find(text.front(), 1) : kNowhere;
  return end == kNowhere ? 0 : end + 1;
}

void append_template(std::string_view text, std::string& key) {
  const std::size_t end = key.size() + kTemplateLength;
  while (!text.empty() && key.size() < end) {
    const std::size_t quoted = key.empty() || is_letter(key.back()) ? 0 : quoted_length(text);
    const std::size_t name = leading_name(text).size();
    const std::string_view word = text.substr(0, std::max({std::size_t{1}, quoted, name}));
    text.remove_prefix(word.size());
    const bool is_error_code = word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_'\"") == kNowhere;
    const bool is_name = !is_error_code && (quoted > 0 || (name > 0 && precedes_value(key)));
    const bool is_value = is_name || std::ranges::any_of(word, is_digit);
    key += is_value ? "#" : word;
  }
  key += '\n';
}

}  // namespace

bool ErrorReader::begins_error(std::string_view text) {
  constexpr std::array<std::string_view, 6> kStarts{kUncaught,
                                                    "Error: ",
                                                    "Error occurred during initialization of VM",
                                                    "Terminating due to java.lang.OutOfMemoryError",
                                                    "# There is insufficient memory",
                                                    "# A fatal error has been detected"};
  constexpr std::size_t kLatestLevel = 48;
  if (text.starts_with('\t') || text.starts_with(' ')) return false;
  if (std::ranges::any_of(kStarts, [&](std::string_view start) { return text.starts_with(start); })) return true;
  return find_level(text.substr(0, kLatestLevel)).first >= Level::kError && exception_in(text).empty();
}

std::string_view ErrorReader::exception_in(std::string_view text) {
  if (text.starts_with(kUncaught)) text = after(text, "\" ");
  consume(text, "Caused by: ");
  const std::string_view name = leading_name(text);
  const bool is_exception = name.ends_with("Exception") || (contains(name, ".") && name.ends_with("Error"));
  return is_exception && (name.size() == text.size() || text[name.size()] == ':') ? text : std::string_view();
}

void ErrorReader::begin(const LogLine& line) {
  record_.level = line.level;
  record_.message = line.text.substr(0, kLongestKept);
  record_.exception.clear();
  is_open_ = line.level != Level::kDebug;
  if (!line.stamp) add_continuation(line.text);
}

void ErrorReader::add_continuation(std::string_view text) {
  const std::string_view exception = is_open_ ? exception_in(text).substr(0, kLongestKept) : std::string_view();
  if (exception.empty()) return;
  if (record_.exception.empty()) {
    record_.root_cause = record_.exception = exception;
  } else if (text.starts_with("Caused by: ") || contains(exception, "OutOfMemoryError")) {
    record_.root_cause = exception;
  }
}

std::optional<LoggedError> ErrorReader::take() {
  if (!std::exchange(is_open_, false)) return std::nullopt;
  const bool is_error = record_.level >= Level::kWarn || !record_.exception.empty();
  if (!is_error && (record_.level != Level::kInfo || !reports_failure(record_.message))) return std::nullopt;
  LoggedError error = record_;
  if (error.exception.empty()) error.root_cause.clear();
  error.message = message_of({.text = record_.message, .level = record_.level});
  // The JVM prints this error without a log line of its own.
  if (error.level < Level::kWarn && contains(error.exception, "OutOfMemoryError")) error.message = error.exception;
  return error;
}

void ErrorRuns::add(const ErrorRun& error) {
  constexpr Millis kLongestGap = 5 * kSecond;
  const auto [known, is_new] = latest.try_emplace({error.template_index, error.node}, runs.size());
  if (!is_new) {
    ErrorRun& run = runs[known->second];
    if (error.from <= std::min(run.to + kLongestGap, run.from + kLongestErrorRun)) {
      run.to = std::max(run.to, error.to);
      ++run.count;
      return;
    }
    known->second = runs.size();
  }
  runs.push_back(error);
}

std::uint32_t ErrorCatalog::index_of(const LoggedError& error) {
  std::string key(level_name(error.level));
  append_template(error.message, key);
  append_template(error.root_cause, key);
  const bool is_warning = error.is_warning();
  const Level level_if_full = is_warning ? Level::kWarn : Level::kError;
  const bool is_full = (is_warning ? warnings_ : templates_->size() - warnings_) >= kMostTemplates;
  if (is_full && !indexes_.contains(key)) key = level_name(level_if_full);
  const auto [known, is_new] = indexes_.try_emplace(std::move(key), static_cast<std::uint32_t>(templates_->size()));
  if (!is_new) return known->second;
  warnings_ += is_warning ? 1 : 0;
  ErrorTemplate& added = templates_->emplace_back(ErrorTemplate{.level = is_full ? level_if_full : error.level});
  if (is_full) {
    added.message = "(too many different messages; select a smaller period)";
    return known->second;
  }
  added.message = error.message;
  added.root_cause = without_package(error.root_cause);
  for (const error_table::KnownError& each : error_table::kErrors) {
    if (!contains(error.message, each.text) && !contains(error.exception, each.text) &&
        !contains(error.root_cause, each.text))
      continue;
    added.kind = each.kind;
    added.meaning = each.meaning;
    break;
  }
  return known->second;
}

void ErrorCatalog::hide_secrets(const KnownNames& names) {
  for (ErrorTemplate& each : *templates_) {
    each.message = shown(each.message, names);
    each.root_cause = shown(each.root_cause, names);
  }
}

}  // namespace kraftsim::incident
