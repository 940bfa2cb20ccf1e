// Matches the words of an exec probe against pgrep, nc and the ZooKeeper health checks of common charts and images.
#include "sim/ops/config/detail/kubernetes/probe_commands.hpp"

#include <algorithm>
#include <initializer_list>
#include <span>
#include <string_view>

#include "sim/ops/config/detail/containers/text.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::operators {
namespace probe_commands {
namespace {

using containers::base_name;
using containers::is_one_of;
using Check = DeclaredProbe::Check;
using Words = std::span<const std::string>;

/// The words of the script of `sh -c SCRIPT`, without quotes and with "|" as a word. Other commands are unchanged.
std::vector<std::string> without_shell(const std::vector<std::string>& command) {
  if (command.size() != 3 || !is_one_of(base_name(command[0]), {"sh", "bash"}) ||
      !is_one_of(command[1], {"-c", "-ec"})) {
    return command;
  }
  std::vector<std::string> words(1);
  for (const char c : command[2]) {
    if (c == '|') words.emplace_back("|");
    if (c == '|' || c == ' ' || c == '\n' || c == '\t') {
      words.emplace_back();
    } else if (c != '"' && c != '\'') {
      words.back() += c;
    }
  }
  std::erase(words, "");
  return words;
}

/// `pgrep -f kafka` or `pgrep java`.
bool is_process_check(Words words) {
  if (words.empty() || !is_one_of(base_name(words.front()), {"pgrep", "pidof"})) return false;
  if (words.size() == 2) return words[1] == "java";
  return words.size() == 3 && words[1] == "-f" && is_one_of(words[2], {"java", "kafka", "kafka.Kafka"});
}

/// The port of `[timeout N] nc [OPTION...] localhost PORT`.
std::optional<std::int32_t> netcat_port(Words words) {
  if (words.size() > 2 && words[0] == "timeout") words = words.subspan(2);
  if (words.size() < 3 || base_name(words[0]) != "nc" ||
      !is_one_of(words[words.size() - 2], {"localhost", "127.0.0.1"})) {
    return std::nullopt;
  }
  const auto is_option = [](const std::string& word) {
    return word.find_first_not_of("-zvwq0123456789") == std::string::npos;
  };
  if (!std::ranges::all_of(words.subspan(1, words.size() - 3), is_option)) return std::nullopt;
  return to_number<std::int32_t>(words.back());
}

/// `echo ruok | nc localhost PORT | grep imok`, or a script of Bitnami or Strimzi that does the same.
bool is_ruok_check(Words words) {
  if (words.size() == 2 && words[0].starts_with("ZOO_HC_TIMEOUT=")) words = words.subspan(1);
  if (words.size() == 1) {
    return is_one_of(words[0],
                     {"/opt/bitnami/scripts/zookeeper/healthcheck.sh", "/opt/kafka/zookeeper_healthcheck.sh"});
  }
  const auto has = [&](std::size_t at, std::initializer_list<std::string_view> expected) {
    return std::ranges::equal(words.subspan(at, expected.size()), expected);
  };
  constexpr std::size_t kEnd = 3;  // words on each side of nc
  return words.size() > 2 * kEnd && has(0, {"echo", "ruok", "|"}) && has(words.size() - kEnd, {"|", "grep", "imok"}) &&
         netcat_port(words.subspan(kEnd, words.size() - 2 * kEnd));
}

}  // namespace
}  // namespace probe_commands

DeclaredProbe probe_of_command(const std::vector<std::string>& command) {
  using probe_commands::Check;
  const std::vector<std::string> words = probe_commands::without_shell(command);
  if (probe_commands::is_process_check(words)) return {.check = Check::kProcess};
  if (probe_commands::is_ruok_check(words)) return {.check = Check::kZookeeperRequest};
  const auto only_connects = [](const std::string& word) {
    return word.starts_with('-') && word.find('z') < word.size();
  };
  if (const auto port = probe_commands::netcat_port(words); port && std::ranges::any_of(words, only_connects)) {
    return {.check = Check::kPort, .port = *port};
  }
  return {.problem = "the meaning of its command is unknown"};
}

}  // namespace kraftsim::tools::operators
