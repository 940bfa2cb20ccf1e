// The shell's builtin commands, and the programs that only start another command.
#include <utility>

#include "sim/ops/config/detail/containers/shell.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {
namespace {

std::string echo_output(const Words& arguments) {
  std::string flags;
  std::size_t first = 0;
  for (; first < arguments.size() && is_one_of(arguments[first], {"-n", "-e", "-ne", "-en"}); ++first)
    flags += arguments[first];
  const std::string text = join_words(words_from(arguments, first));
  return (contains(flags, "e") ? unescape(text) : text) + (contains(flags, "n") ? "" : "\n");
}

std::string printf_output(const Words& arguments, WorkLimit& work) {
  if (arguments.empty()) return {};
  const std::string format = unescape(arguments.front());
  std::string text;
  std::size_t next = 1;
  do {
    work.spend(format.size() + 1);
    for (std::size_t i = 0; i < format.size(); ++i) {
      const bool is_directive = format[i] == '%';
      if (is_directive) ++i;
      if (!is_directive || format[i] == '%') {
        text += format[i];
      } else if (format[i] != 's' && format[i] != 'd') {
        return placeholder("printf");
      } else if (next < arguments.size()) {
        text += arguments[next++];
      }
    }
  } while (next > 1 && next < arguments.size());
  return text;
}

}  // namespace

std::optional<Status> Shell::run_builtin(std::string_view name, const Words& arguments) {
  const std::string first = arguments.empty() ? "" : arguments.front();
  if (is_one_of(name, {"sh", "bash", "ash", "dash"})) return run_shell(arguments);
  if (is_one_of(name, {"hash", "which", "type"}) || (name == "command" && first == "-v")) {
    if (name != "hash" && !arguments.empty()) print(arguments.back() + "\n");
    return Status::kPresumedSuccess;
  }
  if (is_one_of(name, {"env", "command", "nohup", "time", "tini", "dumb-init", "sudo"}) && !arguments.empty()) {
    return run_wrapped(arguments);
  }
  if (is_one_of(name, {"gosu", "su-exec", "timeout"})) return run_wrapped(words_from(arguments, 1));
  if (name == "eval") return evaluate(join_words(arguments));
  if (name == "read") return read_line(arguments);
  if (name == "test") return test(arguments, false);
  if (name == "[") return arguments.empty() ? Status::kFailure : test({arguments.begin(), arguments.end() - 1}, false);
  if (name == "false") return Status::kFailure;
  if (name == "." || name == "source") {
    const Status status = arguments.empty() ? Status::kFailure : source_file(arguments);
    if (flow_ == Flow::kReturn) flow_ = Flow::kNext;
    return status;
  }
  if (name == "exec") {
    const Status status = invoke(arguments);
    if (!arguments.empty()) flow_ = Flow::kExit;
    return status;
  }
  if (name == "exit" || name == "return") {
    flow_ = name == "exit" ? Flow::kExit : Flow::kReturn;
    return first.empty() ? status_ : is_unknown(first) ? Status::kUnknown : status_of(first == "0");
  }
  if (name == "break" || name == "continue") {
    flow_ = name == "break" ? Flow::kBreak : Flow::kContinue;
  } else if (name == "echo") {
    print(echo_output(arguments));
  } else if (name == "printf" && first == "-v" && arguments.size() > 1) {
    assign(arguments[1], {printf_output(words_from(arguments, 2), work_)});
  } else if (name == "printf") {
    print(printf_output(words_from(arguments, first == "--" ? 1 : 0), work_));
  } else if (name == "unset") {
    for (const std::string& each : arguments) {
      use(each);
      state_.variables.erase(each);
    }
  } else if (name == "cd") {
    change_directory(first);
  } else if (name == "let") {
    for (const std::string& each : arguments) calculate(each);
  } else if (name == "shift") {
    Words rest = words_from(state_.arguments, 1 + std::size_t{to_number<std::uint16_t>(first).value_or(1)});
    for (const std::string& each : rest) work_.spend(each.size() + sizeof(std::string));
    rest.insert(rest.begin(), state_.arguments.front());
    state_.arguments = std::move(rest);
  } else if (name == "set") {
    if (first == "--") state_.arguments = arguments;
    if (first != "--" && (contains(first, "a") || contains(join_words(arguments), "allexport")))
      state_.exports_all = first.starts_with('-');
  } else if (!is_one_of(name, {":", "true", "trap", "wait", "ulimit", "umask", "shopt"})) {
    return std::nullopt;
  }
  return Status::kSuccess;
}

Status Shell::declare(const Words& words) {
  bool exports = words.front() == "export";
  for (const std::string& word : words_from(words, 1)) {
    const bool is_literal = !assigned_name(word).empty();
    for (const std::string& each : is_literal ? Words{word} : expand_fields({word})) {
      if (each.starts_with('-')) {
        exports = exports || contains(each, "x");
        continue;
      }
      if (each.starts_with("${")) throw StartupError("its script exports variables whose names cannot be determined");
      const std::string name(leading_name(each));
      if (words.front() == "local") shadow(name, locals_);
      if (is_literal) {
        assign_word(each);
      } else if (!assigned_name(each).empty()) {
        assign(name, {each.substr(each.find('=') + 1)});
      } else if (words.front() == "local") {
        assign(name, {});
      }
      if (exports) state_.variables[name].is_exported = true;
    }
  }
  return Status::kSuccess;
}

Status Shell::read_line(const Words& arguments) {
  if (input_.empty()) return Status::kFailure;
  work_.spend(input_.size());
  const std::string line = input_.substr(0, input_.find('\n'));
  input_.erase(0, line.size() + 1);
  const std::string separators = use("IFS") != nullptr ? value("IFS") : std::string(kBlanks);
  work_.spend(line.size() * separators.size());
  Words names;
  bool is_array = false;
  for (const std::string& each : arguments) {
    is_array = is_array || (each.starts_with('-') && contains(each, "a"));
    if (!each.starts_with('-')) names.push_back(each);
  }
  std::string_view rest = line;
  for (const std::string& name : names) {
    rest.remove_prefix(std::min(rest.find_first_not_of(separators), rest.size()));
    const std::string_view field = &name == &names.back() ? rest : rest.substr(0, rest.find_first_of(separators));
    rest.remove_prefix(field.size());
    assign(name, line.starts_with("${") ? Words{placeholder(name)}
                 : is_array             ? split_words(field, separators)
                                        : Words{std::string(field)});
  }
  return line.starts_with("${") ? Status::kPresumedSuccess : Status::kSuccess;
}

Status Shell::run_shell(const Words& arguments) {
  bool has_script = false;
  std::size_t first = 0;
  for (; first < arguments.size() && arguments[first].starts_with('-'); ++first) {
    const std::string& flags = arguments[first];
    if (flags.starts_with("--")) continue;
    has_script = has_script || contains(flags, "c");
    if (flags.ends_with('o')) ++first;
  }
  const Words operands = words_from(arguments, first);
  if (operands.empty()) return run_child(std::exchange(input_, {}), {"sh"});
  if (!has_script) return run_program(operands);
  return run_child(operands.front(), operands.size() > 1 ? words_from(operands, 1) : Words{"sh"});
}

Status Shell::run_wrapped(const Words& arguments) {
  return in_subshell([&] {
    std::size_t first = 0;
    for (; first < arguments.size(); ++first) {
      const std::string& word = arguments[first];
      if (const std::string name = assigned_name(word); !name.empty()) {
        set_environment(name, word.substr(word.find('=') + 1), origin_);
      } else if (word == "-u" && first + 1 < arguments.size()) {
        state_.variables.erase(arguments[++first]);
      } else if (!word.starts_with('-')) {
        break;
      }
    }
    return invoke(words_from(arguments, first));
  });
}

}  // namespace kraftsim::tools::containers
