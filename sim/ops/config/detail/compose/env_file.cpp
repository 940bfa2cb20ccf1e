// Parses Compose's variable files. Sources: compose-spec/compose-go, dotenv/parser.go; for the raw format, the
// specification of `env_file`.
#include "sim/ops/config/detail/compose/env_file.hpp"

#include <algorithm>
#include <cctype>

namespace kraftsim::tools::compose {
namespace {

constexpr std::string_view kEnvBlanks = " \t\v\f\r";

std::string_view without_trailing_blanks(std::string_view text) {
  return text.substr(0, text.find_last_not_of(kEnvBlanks) + 1);
}

/// Resolves the escapes of a double-quoted value. "\$" becomes "$$", which interpolation then reduces.
std::string unescape_double_quoted(std::string_view text) {
  constexpr std::string_view kEscapes = "abfnrtv\\$";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\$";
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t escape =
        text[i] == '\\' && i + 1 < text.size() ? kEscapes.find(text[i + 1]) : std::string_view::npos;
    if (escape == std::string_view::npos) {
      result += text[i];
    } else {
      result.append(text[++i] == '$' ? 2 : 1, kMeanings[escape]);
    }
  }
  return result;
}

class EnvFileParser {
 public:
  EnvFileParser(const InputText& file, const Lookup& outer, Variables& variables, ExpansionBudget& budget)
      : rest_(file.text),
        position_(Origin::file(file.name, file.first_line)),
        outer_(outer),
        variables_(variables),
        budget_(budget) {}

  void run(EnvFormat format) {
    while (skip_to_statement()) {
      budget_.charge(0, position_);
      if (format == EnvFormat::kRaw) {
        raw_statement();
      } else {
        statement();
      }
    }
  }

 private:
  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    position_.line += static_cast<int>(std::ranges::count(taken, '\n'));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  bool skip_to_statement() {
    for (;;) {
      take(rest_.find_first_not_of(" \t\v\f\r\n"));
      if (!rest_.starts_with('#')) return !rest_.empty();
      take(rest_.find('\n'));
    }
  }

  /// A name without a value takes the value of the outer scope, if there is one.
  void inherit(std::string_view name) {
    if (const Text* value = outer_(name)) {
      budget_.charge(value->value.size(), position_);
      variables_[std::string(name)] = *value;
    }
  }

  void raw_statement() {
    const std::string_view line = take(rest_.find('\n'));
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) {
      inherit(line);
    } else {
      variables_[std::string(line.substr(0, equals))] = {std::string(line.substr(equals + 1)), position_};
    }
  }

  void statement() {
    constexpr std::string_view kExport = "export";
    if (rest_.starts_with("export ") || rest_.starts_with("export\t")) {
      take(rest_.find_first_not_of(kEnvBlanks, kExport.size()));
    }
    const std::string name(without_trailing_blanks(take(rest_.find_first_of("=:\n"))));
    const bool is_name = std::ranges::all_of(name, [](unsigned char c) {
      return std::isalnum(c) != 0 || c >= 0x80 || std::string_view("_.-[]\t").contains(static_cast<char>(c));
    });
    // The line is not quoted: it may be the continuation of a secret.
    if (!is_name) throw FileError(position_.text() + ": expected NAME=value, found a space or symbol in the name");
    if (rest_.empty() || rest_.starts_with('\n')) {
      inherit(name);
      return;
    }
    take(rest_.find_first_not_of(kEnvBlanks, 1));
    Text text = value();
    variables_[name] = std::move(text);
  }

  Text value() {
    const Origin origin = position_;
    const Lookup lookup = [this](std::string_view name) {
      const Text* found = outer_(name);
      return found != nullptr ? found : find_variable(variables_, name);
    };
    if (rest_.starts_with('\'')) return {quoted_value(), origin};
    if (rest_.starts_with('"')) return interpolate(unescape_double_quoted(quoted_value()), origin, lookup, budget_);
    const std::string_view line = take(rest_.find('\n'));
    return interpolate(without_trailing_blanks(line.substr(0, line.find(" #"))), origin, lookup, budget_);
  }

  /// Resolves only the escape of the enclosing quote.
  std::string quoted_value() {
    const char quote = rest_[0];
    std::string text;
    for (std::size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == quote) {
        take(i + 1);
        return text;
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size()) {
        if (rest_[++i] != quote) text += '\\';
      }
      text += rest_[i];
    }
    throw FileError(fmt::format("{}: expected a closing {}, found the end of the file", position_.text(), quote));
  }

  std::string_view rest_;
  Origin position_;
  const Lookup& outer_;
  Variables& variables_;
  ExpansionBudget& budget_;
};

}  // namespace

void read_env_file(const InputText& file, EnvFormat format, const Lookup& outer, Variables& variables,
                   ExpansionBudget& budget) {
  budget.charge(file.text.size(), Origin::file(file.name));
  EnvFileParser(file, outer, variables, budget).run(format);
}

}  // namespace kraftsim::tools::compose
