// The standard utilities that startup scripts use to compute values and to write files.
#include <utility>

#include "sim/ops/config/detail/containers/filters.hpp"
#include "sim/ops/config/detail/containers/shell.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {
namespace {

std::string seq_output(const Options& options, WorkLimit& work) {
  const Words& bounds = options.operands;
  const auto first = bounds.size() == 2 ? to_number<int>(bounds.front()) : 1;
  const auto last = bounds.empty() || bounds.size() > 2 ? std::nullopt : to_number<int>(bounds.back());
  if (!first || !last || !options.has_only("s")) return placeholder("seq") + "\n";
  const std::string separator = options.has('s') ? options.value('s') : "\n";
  std::string text;
  for (std::int64_t i = *first; i <= *last; ++i) {
    work.spend(sizeof(std::string) + separator.size());
    text += std::to_string(i) + (i < *last ? separator : "\n");
  }
  return text;
}

}  // namespace

std::optional<Status> Shell::run_utility(std::string_view name, const Words& arguments) {
  if (is_one_of(name, {"sed", "awk", "grep", "cut", "tr", "rev", "head", "tail"})) return run_filter(name, arguments);
  const Options options(arguments, name == "seq" ? "s" : "");
  const Words& operands = options.operands;
  if (name == "cat") {
    for (const std::string& path : operands.empty() ? Words{"-"} : operands)
      print(path == "-" ? std::exchange(input_, {}) : content_of(path));
  } else if (name == "tee") {
    for (const std::string& path : operands) write_file(path, (options.has('a') ? content_of(path) : "") + input_);
    print(std::exchange(input_, {}));
  } else if (is_one_of(name, {"cp", "mv", "ln"})) {
    copy_files(operands);
  } else if (name == "rm") {
    for (const std::string& path : operands) state_.files[absolute(path)].reset();
  } else if (name == "touch") {
    for (const std::string& path : operands) {
      if (!read_file(path) && exists_unread(absolute(path)) != Status::kSuccess) write_file(path, "");
    }
  } else if (name == "hostname") {
    const std::string host = content_of("/etc/hostname");
    const bool is_short = options.has_only("s") && !is_unknown(host);
    print(!options.has_only("s") ? placeholder(options.has('d')   ? "DOMAIN"
                                               : options.has('f') ? "FQDN"
                                                                  : "ADDRESS") +
                                       "\n"
          : is_short && options.has('s') ? host.substr(0, host.find_first_of(".\n")) + "\n"
                                         : host);
  } else if (name == "printenv" && operands.size() == 1) {
    print(value(operands.front()) + "\n");
  } else if ((arguments.empty() && (name == "env" || name == "printenv")) || (name == "compgen" && options.has('e'))) {
    for (const auto& [key, variable] : state_.variables) {
      if (variable.is_exported && !variable.values.empty())
        print(key + (name == "compgen" ? "" : "=" + variable.values.front()) + "\n");
    }
  } else if (name == "envsubst") {
    print(substitute_environment(operands));
  } else if (name == "seq") {
    print(seq_output(options, work_));
  } else if (name == "expr") {
    const std::optional<std::int64_t> number = calculate(join_words(arguments));
    print((number ? std::to_string(*number) : placeholder(name)) + "\n");
  } else if (name == "xargs" && arguments.empty()) {
    print(join_words(split_words(std::exchange(input_, {}))) + "\n");
  } else if ((name == "basename" || name == "dirname") && operands.size() == 1) {
    const std::string& path = operands.front();
    print((name == "basename"    ? std::string(base_name(path))
           : contains(path, "/") ? path.substr(0, path.rfind('/'))
                                 : ".") +
          "\n");
  } else {
    return std::nullopt;
  }
  return Status::kSuccess;
}

Status Shell::run_filter(std::string_view name, const Words& arguments) {
  const Options options(arguments, name == "sed"    ? "ef"
                                   : name == "awk"  ? "Fv"
                                   : name == "grep" ? "e"
                                   : name == "cut"  ? "dfc"
                                   : name == "tr"   ? ""
                                                    : "n");
  const bool takes_program = is_one_of(name, {"sed", "awk", "grep"}) && !options.has('e') && !options.has('f');
  const Words paths = words_from(options.operands, name == "tr" ? options.operands.size() : takes_program ? 1 : 0);
  Words program(options.operands.begin(), options.operands.end() - std::ssize(paths));
  if (name == "sed" && options.has('e')) program = options.values.at('e');
  if (name == "sed" && options.has('f'))
    program.push_back(options.value('f') == "-" ? std::exchange(input_, {}) : content_of(options.value('f')));
  const auto filter = [&](const std::string& input) {
    work_.spend(input.size() + sizeof(std::string) * static_cast<std::size_t>(std::ranges::count(input, '\n')));
    for (const std::string& each : arguments) work_.spend(each.size());
    const auto output = name == "sed" ? run_sed(join_words(program, "\n"), options, input, work_)
                                      : run_line_filter(name, program, options, input, work_);
    return output.value_or(placeholder(name) + "\n");
  };
  if (name == "sed" && (options.has('i') || options.value('-').starts_with("--in-place"))) {
    for (const std::string& path : paths) write_file(path, filter(content_of(path)));
    return Status::kSuccess;
  }
  std::string input = paths.empty() ? std::exchange(input_, {}) : "";
  for (const std::string& path : paths) input += content_of(path);
  const std::string output = filter(input);
  if (!options.has('q')) print(output);
  if (name != "grep") return Status::kSuccess;
  return output.starts_with("${") ? Status::kUnknown : status_of(!output.empty());
}

void Shell::copy_files(const Words& operands) {
  if (operands.size() < 2) return;
  const std::string& target = operands.back();
  for (const std::string& source : Words(operands.begin(), operands.end() - 1)) {
    const std::string name(base_name(source));
    const bool is_listing = contains(name, "*") || name == "." || name.empty();
    if (is_listing || (!contains(name, ".") && !read_file(source))) {
      // Directories cannot be listed, so only the usual configuration files are copied.
      const std::string directory = is_listing ? source.substr(0, source.size() - name.size()) : source + "/";
      for (const std::string file : {"server.properties", "kafka.properties", "broker.properties",
                                     "controller.properties", "zookeeper.properties", "zoo.cfg"}) {
        if (std::optional<std::string> content = read_file(directory + file))
          write_file(std::string(target).append("/").append(file), std::move(*content));
      }
    } else {
      const bool is_directory = target.ends_with('/') || target.ends_with('.') || operands.size() > 2 ||
                                (contains(name, ".") && !contains(base_name(target), "."));
      write_file(is_directory ? std::string(target).append("/").append(name) : target, content_of(source));
    }
  }
}

std::string Shell::substitute_environment(const Words& operands) {
  const Words listed = split_words(join_words(operands), " ,${}");
  const std::set<std::string, std::less<>> chosen(listed.begin(), listed.end());
  const Words parts = split_at(std::exchange(input_, {}), "$");
  std::string text = parts.front();
  for (const std::string& part : words_from(parts, 1)) {
    const std::size_t brace = part.starts_with('{') ? 1 : 0;
    const std::string_view name = leading_name(std::string_view(part).substr(brace));
    const bool is_closed = brace == 0 || part[name.size() + 1] == '}';
    if (name.empty() || !is_closed || (!chosen.empty() && !chosen.contains(name))) {
      text += "$" + part;
    } else {
      const Variable* variable = use(name);
      text += (variable != nullptr && variable->is_exported ? value(name) : "") + part.substr(name.size() + 2 * brace);
    }
  }
  return text;
}

}  // namespace kraftsim::tools::containers
