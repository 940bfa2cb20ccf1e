// Keeps the list of a script's commands. The evaluation follows only the first start of a container, so the commands
// that it does not reach are taken from the syntax tree.
#include <utility>

#include "sim/ops/config/detail/containers/shell.hpp"

namespace kraftsim::tools::containers {

namespace {

constexpr std::size_t kLongestValue = 4096;

}  // namespace

void Shell::record(Words command) {
  using enum ScriptCommand::Reach;
  const bool is_certain = guards_ == 0 && !may_have_left_;
  ScriptCommand entry{.words = command, .directory = state_.directory, .reach = is_certain ? kAlways : kConditionally};
  work_.spend(state_.directory.size());
  command.push_back(state_.directory);
  ScriptCommand& known = recorded_.try_emplace(std::move(command), std::move(entry)).first->second;
  if (is_certain) known.reach = kAlways;
}

void Shell::collect_commands(const Command& command) {
  const Nesting nesting(*this);
  if (command.kind == Command::Kind::kSimple) parsed_.push_back(command.words);
  for (const std::string& word : command.words) {
    work_.spend(word.size() + sizeof(std::string));
    collect_substitutions(word);
  }
  for (const Redirection& each : command.redirections) {
    if (each.kind == Redirection::Kind::kWrite || each.kind == Redirection::Kind::kAppend)
      parsed_.push_back({">", *each.word});
  }
  for (const Command& part : command.parts) collect_commands(part);
}

void Shell::collect_substitutions(const std::string& word) {
  bool is_quoted = false;
  for (std::size_t at = 0; at < word.size(); ++at) {
    const std::string_view rest = std::string_view(word).substr(at);
    const std::size_t opening = rest.starts_with('`') ? 1 : rest.starts_with("$(") && !rest.starts_with("$((") ? 2 : 0;
    if (rest.starts_with('"')) is_quoted = !is_quoted;
    if (rest.starts_with('\\')) ++at;
    if (rest.starts_with('\'') && !is_quoted) at = std::min(word.find('\'', at + 1), word.size());
    if (opening == 0) continue;
    try {
      const std::size_t end = end_of_word_part(word, at);
      collect_commands(parse_script(rest.substr(opening, end - at - opening - 1), work_));
      at = end - 1;
    } catch (const StartupError&) {
      work_.spend(rest.size());  // throws again if the error was the work limit
      parsed_.push_back({"eval", std::string(rest)});
      return;
    }
  }
}

std::string Shell::approximate(std::string_view word, const Values& values) {
  const Words parts = split_at(replace_all(replace_all(word, "\"", ""), "'", ""), "$");
  std::string text = parts.front();
  for (const std::string& part : words_from(parts, 1)) {
    const bool has_braces = part.starts_with('{');
    const std::string_view name = leading_name(std::string_view(part).substr(has_braces ? 1 : 0));
    const std::size_t end = has_braces ? std::min(part.find('}'), part.size() - 1) + 1 : name.size();
    const auto known = values.find(name);
    const bool is_known = known != values.end() && text.size() + known->second.size() <= kLongestValue;
    text += (is_known ? known->second : placeholder(name)) + part.substr(end);
  }
  return text;
}

std::vector<ScriptCommand> Shell::commands() const {
  std::vector<ScriptCommand> all;
  all.reserve(recorded_.size());
  for (const auto& [key, command] : recorded_) all.push_back(command);
  Values values = last_values_;
  std::string directory = state_.directory;
  for (const Words& words : parsed_) {
    if (reached_.contains(words)) {
      directory = state_.directory;
      continue;
    }
    Words command;
    for (const std::string& word : words) {
      const bool declares = !command.empty() && is_one_of(command.front(), {"export", "local", "declare", "readonly"});
      if (const std::string name = assigned_name(word); !name.empty() && (command.empty() || declares)) {
        values[name] = approximate(word.substr(word.find('=') + 1), values);
      } else {
        command.push_back(approximate(word, values));
      }
    }
    if (command.empty() || functions_.contains(command.front())) continue;
    if (command.front() == "cd") {
      if (command.back().starts_with('/')) directory.clear();
      directory.append("/").append(command.back());
    }
    if (directory.size() > kLongestValue) directory = placeholder("PWD");
    all.push_back({std::move(command), directory, ScriptCommand::Reach::kNotAtFirstStart});
  }
  return all;
}

}  // namespace kraftsim::tools::containers
