// The forms of the default prompts of bash, zsh, BusyBox, PowerShell and cmd.exe.
#include "sim/ops/detail/shell_prompt.hpp"

#include <algorithm>

namespace kraftsim::tools {
namespace shell_prompts {
namespace {

constexpr std::size_t kNone = std::string_view::npos;
constexpr std::size_t kMaxPromptLength = 200;

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
  });
}

/// The first word, without its directory.
std::string_view program_of(std::string_view command) {
  command.remove_prefix(std::min(command.find_first_not_of(' '), command.size()));
  command = command.substr(0, command.find(' '));
  return command.substr(command.find_last_of("/\\") + 1);
}

bool is_usual_command(std::string_view command) {
  constexpr std::string_view kPrograms[] = {"cat",    "type",   "more",           "grep", "sudo", "ssh", "kubectl",
                                            "docker", "podman", "docker-compose", "helm", "oc",   "k",   "Get-Content"};
  const std::string_view program = program_of(command);
  return std::ranges::count(kPrograms, program) > 0 || (program.starts_with("kafka-") && command.find(" --") != kNone);
}

bool is_directory_name(std::string_view text) { return text.starts_with('~') || text.starts_with('/'); }

/// "user@host", "user@host:~/dir" or "user@host dir". A YAML key is followed by ": ", and a property's by "=".
bool is_user_at_host(std::string_view text) {
  const std::size_t at = text.find('@');
  if (at == kNone || text.find('=') != kNone || text.find(": ") != kNone) return false;
  const std::string_view user = text.substr(0, at);
  const std::string_view rest = text.substr(at + 1);
  return (is_name(user) || user == "I have no name!") && is_name(rest.substr(0, rest.find_first_of(": ")));
}

bool is_windows_path(std::string_view text) {
  return text.size() >= 3 && is_letter(text[0]) && text.substr(1, 2) == ":\\";
}

/// `before` is the text up to `sign`, and `command` the text after it.
bool is_prompt(std::string_view before, char sign, std::string_view command) {
  if (sign == '>' && is_windows_path(before)) return true;
  const bool is_bracketed = before.starts_with('[') && before.ends_with(']');
  if (is_bracketed) return is_user_at_host(before.substr(1, before.size() - 2));
  if (!command.empty() && command.front() != ' ') return false;
  if (before.empty()) return sign == '$' || (sign != '#' && is_usual_command(command));
  if (sign == '>' && before.starts_with("PS ")) return is_windows_path(before.substr(3)) || before.substr(3, 1) == "/";
  if (is_user_at_host(before)) return true;
  if (sign != '$' && sign != '#') return false;
  for (const std::string_view shell : {"sh-", "bash-"}) {
    if (before.starts_with(shell) && before.find_first_not_of("0123456789.", shell.size()) == kNone) return true;
  }
  // BusyBox prints "/opt/kafka $" or "host:/opt/kafka$", and macOS "host:dir user$".
  const std::size_t colon = before.find(':');
  const bool has_host = colon != kNone && is_name(before.substr(0, colon)) && before.find(": ") == kNone;
  if (before.find('=') != kNone || !(has_host || is_directory_name(before))) return false;
  const bool is_empty = command.find_first_not_of(' ') == kNone;
  if (is_empty)
    return sign == '$' ? is_directory_name(before.substr(has_host ? colon + 1 : 0)) : before.starts_with('/');
  return is_usual_command(command) && (sign == '$' || before.find(' ') >= before.size() - 1);
}

}  // namespace
}  // namespace shell_prompts

std::size_t shell_prompt_length(std::string_view line) {
  using shell_prompts::kNone;
  if (line.empty() || line.front() == ' ' || line.front() == '\t') return 0;
  for (const std::string_view arrow : {"\u279C ", "\u276F "}) {  // the themes of zsh
    if (line.starts_with(arrow)) return arrow.size() - 1;
  }
  const std::string_view start = line.substr(0, shell_prompts::kMaxPromptLength);
  const std::size_t sign = start.find_first_of("$#%>");
  if (sign == kNone) return 0;
  std::string_view before = line.substr(0, sign);
  if (const std::size_t end = before.find(") "); before.starts_with('(') && end != kNone) {
    before.remove_prefix(end + 2);  // "(venv) "
  }
  return shell_prompts::is_prompt(before, line[sign], line.substr(sign + 1)) ? sign + 1 : 0;
}

bool is_commented_kafka_command(std::string_view line) {
  return line.starts_with("# ") && line.find("kafka-") != shell_prompts::kNone &&
         shell_prompts::is_usual_command(line.substr(1)) && !line.ends_with('\\');
}

}  // namespace kraftsim::tools
