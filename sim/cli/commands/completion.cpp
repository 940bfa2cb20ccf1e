// `completion`: shell completion. The scripts only ask the program for candidates, so they never go out of date.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/help.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::cli {
namespace completion {
namespace {

namespace po = boost::program_options;
using Words = std::vector<std::string>;

constexpr std::string_view kBash = R"sh(_kraftsim() {
  local line words=()
  COMPREPLY=()
  # Bash splits words at "=" and ":", so a value that contains one is left to its default completion.
  [[ ${COMP_WORDS[COMP_CWORD - 1]} == [=:] || ${COMP_WORDS[COMP_CWORD]} == [=:] ]] && { compopt -o default; return; }
  words=("${COMP_WORDS[@]:1:COMP_CWORD}")
  while IFS= read -r line; do
    if [[ $line == :files ]]; then
      compopt -o filenames
      mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -f -- "$2")
    else
      [[ $line == *= ]] && compopt -o nospace
      COMPREPLY+=("$line")
    fi
  done < <("${1/#\~/$HOME}" completion --candidates -- "${words[@]}" 2>/dev/null)
}
complete -F _kraftsim kraftsim
)sh";

constexpr std::string_view kZsh = R"sh(#compdef kraftsim
_kraftsim() {
  local -a found
  found=(${(f)"$(${~words[1]} completion --candidates -- "${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( ${found[(I):files]} )) && _files
  found=(${found:#:files})
  compadd -Q -S '' -- ${(M)found:#*=}
  compadd -- ${found:#*=}
}
if [[ $funcstack[1] == _kraftsim ]]; then _kraftsim; else compdef _kraftsim kraftsim; fi
)sh";

constexpr std::string_view kFish = R"sh(function __kraftsim_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    for line in (command $words[1] completion --candidates -- $words[2..] "$current" 2>/dev/null)
        if test "$line" = :files
            __fish_complete_path "$current"
        else
            echo $line
        end
    end
end
complete -c kraftsim -f -a '(__kraftsim_complete)'
)sh";

using Script = std::pair<std::string_view, std::string_view>;
constexpr std::array kScripts{Script{"bash", kBash}, Script{"zsh", kZsh}, Script{"fish", kFish}};

struct Candidates {
  Words words{};
  bool files = false;
};

/// The option that this word names, if it takes a value.
const po::option_description* option_with_value(const Options& options, const std::string& word) {
  if (!word.starts_with('-') || word.size() < 2) return nullptr;
  const auto* option = options.find_nothrow(word.starts_with("--") ? word.substr(2) : word, /*approx=*/false);
  return option != nullptr && option->semantic()->max_tokens() > 0 ? option : nullptr;
}

Candidates values_of(const po::option_description& option) {
  Candidates found;
  const std::string& name = option.long_name();
  const std::string parameter = option.format_parameter();  // "text|json (=text)"
  const std::string value_name = parameter.substr(0, parameter.find(' '));
  if (name == "metric") {
    for (const measure::Metric& metric : measure::metrics()) found.words.emplace_back(metric.name);
  } else if (name == "table") {
    for (const measure::TableCard& table : measure::tables()) found.words.emplace_back(table.name);
  } else if (name == "set" || name == "grid" || name == "variant") {
    for (const scenario::KnownKey& known : scenario::known_keys()) {
      found.words.push_back(fmt::format("{}=", known.key.name));
    }
  } else if (value_name.contains('|')) {
    for (std::size_t begin = 0; begin < value_name.size(); begin += found.words.back().size() + 1) {
      found.words.push_back(value_name.substr(begin, value_name.find('|', begin) - begin));
    }
  } else {
    found.files = true;
  }
  return found;
}

/// `before`: the words between the command's name and the one being completed.
Candidates candidates_within(const Command& command, std::span<const std::string> before, const std::string& current) {
  const Options options = options_of(command);
  int given = 0;
  for (std::size_t i = 0; i < before.size(); ++i) {
    const po::option_description* option = option_with_value(options, before[i]);
    if (option != nullptr && ++i == before.size()) return values_of(*option);
    if (option == nullptr && !before[i].starts_with('-')) ++given;
  }
  Candidates found;
  if (current.starts_with('-') || given >= command.most) {
    for (const auto& option : options.options()) found.words.push_back("--" + option->long_name());
    return found;
  }
  if (given == 0 && command.first_operands != nullptr) {
    found.words = command.first_operands();
    if (!command.takes_scenarios) return found;
  }
  if (command.takes_scenarios) {
    for (const scenario::BuiltIn& each : scenario::built_in_scenarios()) found.words.emplace_back(each.name);
  }
  found.files = true;
  return found;
}

/// One candidate per line for the last of the words. The line ":files" adds the names of files.
std::string candidates_text(const Words& typed) {
  const std::string current = typed.empty() ? "" : typed.back();
  Candidates found;
  if (typed.size() < 2) {
    found.words = command_names();
  } else if (const Command* command = command_named(typed.front())) {
    found = candidates_within(*command, std::span(typed).subspan(1, typed.size() - 2), current);
  }
  std::ranges::sort(found.words);
  found.words.erase(std::ranges::unique(found.words).begin(), found.words.end());
  std::string text;
  for (const std::string& word : found.words) {
    if (word.starts_with(current)) text += word + "\n";
  }
  return found.files ? text + ":files\n" : text;
}

int completion_main(const Arguments& arguments) {
  const Words given = operands(arguments);
  if (flag(arguments, "candidates")) {
    print(candidates_text(given));
    return kHeld;
  }
  const std::string shell = given.empty() ? "" : given.back();
  const auto* script = std::ranges::find(kScripts, shell, &Script::first);
  if (given.size() != 1 || script == kScripts.end()) {
    throw UsageError(fmt::format("expected one of bash, zsh and fish, got '{}'", shell));
  }
  print(std::string(script->second));
  return kHeld;
}

}  // namespace
}  // namespace completion

Command completion_command() {
  return {
      .name = "completion",
      .summary = "print a shell completion script",
      .operands = "bash|zsh|fish",
      .least = 0,
      .most = kManyFiles,
      .help =
          "Prints a script that completes commands, options, built-in scenarios, metrics and configuration keys.\n"
          "Load it in the shell's start-up file.\n\n"
          "  source <(kraftsim completion bash)   # ~/.bashrc\n"
          "  source <(kraftsim completion zsh)    # ~/.zshrc, after compinit\n"
          "  kraftsim completion fish | source    # ~/.config/fish/config.fish",
      .options =
          [](Options& options) {
            options.add_options()("candidates", boost::program_options::bool_switch(),
                                  "print the completions of the last operand; the scripts use this");
          },
      .run = completion::completion_main,
      .first_operands =
          [] {
            std::vector<std::string> shells;
            shells.reserve(completion::kScripts.size());
            for (const auto& [shell, script] : completion::kScripts) shells.emplace_back(shell);
            return shells;
          },
  };
}

}  // namespace kraftsim::cli
