// The sed commands s, d, p, a, i and c, with at most one address each.
#include <utility>

#include "sim/ops/config/detail/containers/filters.hpp"
#include "sim/ops/config/detail/containers/pattern.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {
namespace {

struct SedCommand {
  std::optional<Pattern> address{};
  std::optional<std::size_t> line{};  // 0: the last line
  bool is_negated = false;
  char action = 's';
  std::optional<Pattern> pattern{};
  std::string text{};
  std::string flags{};
};

/// Removes the text up to the next unescaped `delimiter` from `script`. As in GNU sed, `\n`, `\r` and `\t` become their
/// characters. None for the escapes that change the case, or that give a character by its number.
std::optional<std::string> take_delimited(std::string_view& script, char delimiter) {
  std::string text;
  for (std::size_t i = 0; i < script.size(); ++i) {
    if (script[i] == delimiter) {
      script.remove_prefix(i + 1);
      return text;
    }
    if (script[i] == '\\' && i + 1 < script.size()) {
      const std::string_view escaped = script.substr(++i, 1);
      if (script[i] != delimiter && contains("ELUacdfloux", escaped)) return std::nullopt;
      if (script[i] != delimiter && contains("nrt", escaped)) {
        text += unescape(script.substr(i - 1, 2));
        continue;
      }
      if (script[i] != delimiter) text += '\\';
    }
    text += script[i];
  }
  return std::nullopt;
}

std::optional<SedCommand> take_sed_command(std::string_view& script, Pattern::Syntax syntax, WorkLimit& work) {
  const auto take = [&](std::size_t count) {
    const std::string_view taken = script.substr(0, count);
    script.remove_prefix(taken.size());
    return taken;
  };
  const auto take_pattern = [&](char delimiter) {
    const std::optional<std::string> source = take_delimited(script, delimiter);
    return source && !source->empty() ? Pattern::compile(*source, syntax, work) : std::nullopt;
  };
  SedCommand command;
  if (script.starts_with('/')) {
    command.address = take_pattern(take(1).front());
    if (!command.address) return std::nullopt;
  } else if (script.starts_with('$')) {
    take(1);
    command.line = 0;
  } else {
    command.line = to_number<std::size_t>(take(script.find_first_not_of("0123456789")));
  }
  command.is_negated = contains(take(script.find_first_not_of(" !")), "!");
  if (script.empty()) return std::nullopt;
  command.action = take(1).front();
  if (command.action == 'd' || command.action == 'p') return command;
  if (command.action == 'a' || command.action == 'i' || command.action == 'c') {
    take(script.find_first_not_of(" \\\n"));
    command.text = unescape(take(script.find('\n'))) + "\n";
    return command;
  }
  if (command.action != 's' || script.empty()) return std::nullopt;
  const char delimiter = take(1).front();
  command.pattern = take_pattern(delimiter);
  const std::optional<std::string> replacement = take_delimited(script, delimiter);
  command.flags = strip(take(script.find_first_of(";\n")));
  if (!command.pattern || !replacement || command.flags.find_first_not_of("gp") != std::string::npos)
    return std::nullopt;
  command.text = *replacement;
  return command;
}

void append_replacement(std::string& result, std::string_view text, const Pattern::Groups& groups, WorkLimit& work) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string_view part = text[i] == '&' ? groups.front() : text.substr(i, 1);
    if (text[i] == '\\' && i + 1 < text.size()) {
      const char c = text[++i];
      const auto group = static_cast<std::size_t>(c - '0');
      part = is_digit(c) && group < groups.size() ? groups[group] : text.substr(i, 1);
    }
    work.spend(part.size() + 1);
    result += part;
  }
}

bool substitute_in_line(std::string& line, const Pattern& pattern, const SedCommand& command, WorkLimit& work) {
  std::string result;
  std::size_t copied = 0;
  bool has_matched = false;
  for (std::size_t from = 0; const auto groups = pattern.search(line, work, from);) {
    const auto start = static_cast<std::size_t>(groups->front().data() - line.data());
    const std::size_t end = start + groups->front().size();
    if (start < end || !has_matched || start > copied) {
      result.append(line, copied, start - copied);
      append_replacement(result, command.text, *groups, work);
      copied = end;
    }
    has_matched = true;
    from = std::max(end, start + 1);
    if (!contains(command.flags, "g")) break;
  }
  work.spend(line.size());
  if (has_matched) line = result + line.substr(copied);
  return has_matched;
}

}  // namespace

std::optional<std::string> run_sed(std::string_view script, const Options& options, std::string_view input,
                                   WorkLimit& work) {
  if (!options.has_only("efinrE")) return std::nullopt;
  const auto syntax = options.has('r') || options.has('E') ? Pattern::Syntax::kExtended : Pattern::Syntax::kBasic;
  std::vector<SedCommand> commands;
  for (;;) {
    script.remove_prefix(std::min(script.find_first_not_of(" ;\n"), script.size()));
    if (script.empty()) break;
    work.spend(sizeof(SedCommand));
    std::optional<SedCommand> command = take_sed_command(script, syntax, work);
    if (!command) return std::nullopt;
    commands.push_back(std::move(*command));
  }
  Words lines = split_lines(input);
  std::string output;
  for (std::size_t number = 1; number <= lines.size(); ++number) {
    std::string& line = lines[number - 1];
    // A line of unknown content stays unknown, unless it is a template's variable that the script replaces.
    if (line.starts_with("${") && (line != first_placeholder(line) || lines.size() == 1)) {
      output += first_placeholder(line) + "\n";
      continue;
    }
    std::string appended;
    bool is_deleted = false;
    for (const SedCommand& command : commands) {
      work.spend(1 + (command.action == 's' ? 0 : line.size() + command.text.size()));
      const bool is_selected = command.address
                                   ? command.address->search(line, work).has_value()
                                   : !command.line || number == (*command.line == 0 ? lines.size() : *command.line);
      if (is_selected == command.is_negated) continue;
      if (command.pattern && substitute_in_line(line, *command.pattern, command, work) && contains(command.flags, "p"))
        output += line + "\n";
      if (command.action == 'p') output += line + "\n";
      if (command.action == 'a') appended += command.text;
      if (command.action == 'i' || command.action == 'c') output += command.text;
      is_deleted = command.action == 'd' || command.action == 'c';
      if (is_deleted) break;
    }
    if (!is_deleted && !options.has('n')) output += line + "\n";
    output += appended;
  }
  return output;
}

}  // namespace kraftsim::tools::containers
