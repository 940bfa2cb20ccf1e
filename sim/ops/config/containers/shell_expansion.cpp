// Word expansion: quotes, parameters, command and arithmetic substitution, and field splitting.
#include <utility>

#include "sim/ops/config/detail/containers/pattern.hpp"
#include "sim/ops/config/detail/containers/shell.hpp"
#include "sim/ops/config/node_settings.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {

namespace {

/// The word with a placeholder from its first `{a,b}` or `{1..3}` on, which only some shells expand.
std::string without_brace_expansions(std::string word) {
  std::size_t open = std::string::npos;
  bool is_list = false;
  for (std::size_t at = word.contains('{') ? 0 : word.size(); at < word.size(); at = end_of_word_part(word, at)) {
    if (word[at] == '{' && !is_list) open = at;
    if (open == std::string::npos) continue;
    is_list = is_list || word[at] == ',' || word.compare(at, 2, "..") == 0;
    if (word[at] != '}') continue;
    if (is_list) return word.erase(open) + "'" + placeholder("BRACE_EXPANSION") + "'";
    open = std::string::npos;
  }
  return word;
}

}  // namespace

class Shell::Expansion {
 public:
  enum class Context : std::uint8_t { kUnquoted, kDoubleQuotes, kDocument };

  Expansion(Shell& shell, std::string_view word, Context context = Context::kUnquoted) : shell_(shell) {
    add(word, context);
  }

  [[nodiscard]] std::string text(bool is_pattern = false) const {
    std::string result;
    for (const Piece& piece : pieces_) {
      result += is_pattern && piece.kind == Piece::Kind::kQuoted ? quote_pattern(piece.text) : piece.text;
    }
    return result;
  }

  void append_fields(Words& fields) const {
    const std::string separators = shell_.use("IFS") != nullptr ? shell_.value("IFS") : std::string(kBlanks);
    bool is_open = false;
    const auto append = [&](std::string_view part) {
      shell_.work_.spend(is_open ? 0 : sizeof(std::string));
      if (!std::exchange(is_open, true)) fields.emplace_back();
      fields.back() += part;
    };
    for (const Piece& piece : pieces_) {
      if (piece.kind == Piece::Kind::kBreak) {
        is_open = false;
      } else if (piece.kind != Piece::Kind::kSplittable) {
        append(piece.text);
      } else {
        shell_.work_.spend(piece.text.size() * (separators.size() / kBlanks.size()));
        for (const char& c : piece.text) {
          if (!separators.contains(c)) {
            append({&c, 1});
          } else {
            is_open = false;
          }
        }
      }
    }
  }

 private:
  struct Piece {
    enum class Kind : std::uint8_t { kPlain, kQuoted, kSplittable, kBreak };
    Kind kind = Kind::kPlain;
    std::string text{};
  };

  void push(Piece::Kind kind, std::string_view part) {
    shell_.work_.spend(part.size() + 1);
    if (pieces_.empty() || pieces_.back().kind != kind) pieces_.push_back({kind});
    pieces_.back().text += part;
  }
  void push_result(std::string_view result, Context context) {
    push(context == Context::kUnquoted ? Piece::Kind::kSplittable : Piece::Kind::kQuoted, result);
  }

  void add(std::string_view word, Context context) {
    const Nesting nesting(shell_);
    const bool is_unquoted = context == Context::kUnquoted;
    if (is_unquoted && (word.starts_with("<(") || word.starts_with(">("))) {
      const std::string path = "/dev/fd/63";
      shell_.write_file(path, shell_.capture(word.substr(2, word.size() - 3)) + "\n");
      return push(Piece::Kind::kQuoted, path);
    }
    while (!word.empty()) {
      const char c = word.front();
      const bool is_ansi = is_unquoted && word.starts_with("$'");
      if (is_ansi) word.remove_prefix(1);
      const std::size_t length = !is_unquoted && (c == '\'' || c == '"') ? 1 : end_of_word_part(word, 0);
      const std::string_view part = word.substr(0, length);
      const std::string_view inner = length > 1 ? part.substr(1, length - 2) : "";
      shell_.work_.spend(length);
      word.remove_prefix(length);
      if (is_ansi) {
        push(Piece::Kind::kQuoted, unescape(inner));
      } else if (c == '$') {
        word.remove_prefix(add_dollar(part, word, context));
      } else if (length == 1) {
        push(is_unquoted ? Piece::Kind::kPlain : Piece::Kind::kQuoted, part);
      } else if (c == '\\') {
        const bool escapes =
            is_unquoted || contains("$`\\", part.substr(1)) || (part[1] == '"' && context != Context::kDocument);
        if (part[1] != '\n') push(Piece::Kind::kQuoted, part.substr(escapes ? 1 : 0));
      } else if (c == '`') {
        push_result(shell_.capture(replace_all(replace_all(inner, "\\$", "$"), "\\\\", "\\")), context);
      } else if (c == '\'' || inner.empty()) {
        push(Piece::Kind::kQuoted, inner);
      } else {
        add(inner, Context::kDoubleQuotes);
      }
    }
  }

  static std::string_view parameter_name(std::string_view text) {
    return !text.empty() && contains("@*#?$!", text.substr(0, 1)) ? text.substr(0, 1) : leading_name(text);
  }

  /// Returns the number of characters of `following` that belong to the substitution.
  std::size_t add_dollar(std::string_view part, std::string_view following, Context context) {
    if (part.starts_with("$((") && part.ends_with("))")) {
      const auto number = shell_.calculate(shell_.expand_document(part.substr(3, part.size() - 5)));
      push_result(number ? std::to_string(*number) : placeholder("ARITHMETIC"), context);
    } else if (part.starts_with("$(")) {
      push_result(shell_.capture(part.substr(2, part.size() - 3)), context);
    } else if (part.starts_with("${")) {
      add_parameter(part.substr(2, part.size() - 3), context);
    } else if (std::string_view name = parameter_name(following); !name.empty()) {
      if (is_digit(name.front())) name = name.substr(0, 1);
      add_parameter(name, context);
      return name.size();
    } else {
      push(Piece::Kind::kPlain, "$");
    }
    return 0;
  }

  /// Empty if the parameter is not set.
  Words lookup(std::string_view name, std::string_view index) {
    const Words& arguments = shell_.state_.arguments;
    const Words* values = &arguments;
    std::optional<std::int64_t> position = to_number<std::int64_t>(name);
    if (name == "#") return {std::to_string(arguments.size() - 1)};
    if (name == "?" && shell_.status_ != Status::kUnknown) return {shell_.status_ == Status::kFailure ? "1" : "0"};
    if (is_one_of(name, {"?", "$", "!", "RANDOM"})) return {placeholder("RUNTIME_VALUE")};
    if (name != "@" && name != "*" && !position) {
      if (index != "@" && index != "*") {
        position = index.empty() ? 0 : shell_.calculate(shell_.expand_document(index));
        if (!position) return {placeholder(name)};
      }
      const Variable* variable = shell_.use(name);
      if (variable == nullptr) return {};
      values = &variable->values;
      if (values->size() == 1 && values->front().starts_with("${")) position = 0;
    }
    if (!position) {
      for (const std::string& each : *values) shell_.work_.spend(each.size() + sizeof(std::string));
      return words_from(*values, values == &arguments ? 1 : 0);
    }
    if (*position < 0) *position += std::ssize(*values);
    if (*position < 0 || *position >= std::ssize(*values)) return {};
    shell_.work_.spend((*values)[static_cast<std::size_t>(*position)].size());
    return {(*values)[static_cast<std::size_t>(*position)]};
  }

  void add_parameter(std::string_view body, Context context) {
    const char prefix = body.size() > 1 && (body[0] == '#' || body[0] == '!') ? body[0] : '\0';
    if (prefix != '\0') body.remove_prefix(1);
    std::string name(parameter_name(body));
    body.remove_prefix(name.size());
    std::string_view index;
    if (const std::size_t end = body.find(']'); body.starts_with('[') && end != std::string_view::npos) {
      index = body.substr(1, end - 1);
      body.remove_prefix(end + 1);
    }
    if (prefix == '!' && (body == "@" || body == "*")) {
      for (const auto& [key, variable] : shell_.state_.variables) {
        shell_.work_.spend(key.size());
        if (!key.starts_with(name)) continue;
        push_result(key, context);
        push(Piece::Kind::kBreak, " ");
      }
      return;
    }
    if (prefix == '!') {
      const std::string target = shell_.value(name);
      if (!index.empty() || target.empty() || leading_name(target) != target)
        return push_result(placeholder(name), context);
      name = target;
    }
    Words values = lookup(name, index);
    if (prefix == '#') {
      const bool is_count = index == "@" || index == "*";
      const std::string all = join_words(values);
      const bool is_known = is_count ? values.size() != 1 || !all.starts_with("${") : !is_unknown(all);
      return push_result(is_known ? std::to_string(is_count ? values.size() : all.size()) : placeholder(name), context);
    }
    const std::size_t colon = body.starts_with(':') ? 1 : 0;
    if (body.size() > colon && contains("-=+?", body.substr(colon, 1))) {
      const bool is_set = colon == 1 ? !join_words(values).empty() : !values.empty();
      const std::string_view word = body.substr(colon + 1);
      if (body[colon] == '=' && !is_set) {
        values = {shell_.expand_text(word)};
        shell_.assign(name, values);
      } else if (body[colon] == (is_set ? '+' : '-')) {
        return push_result(shell_.expand_text(word), context);
      } else if (body[colon] == '+') {
        values.clear();
      }
    } else if (!body.empty()) {
      for (std::string& each : values)
        each = is_unknown(each) ? placeholder(name) : transform(each, body).value_or(placeholder(name));
    }
    if (name != "@" && index != "@") {
      const std::string separator =
          values.size() > 1 && shell_.use("IFS") != nullptr ? shell_.value("IFS").substr(0, 1) : " ";
      return push_result(join_words(values, separator), context);
    }
    for (const std::string& each : values) {
      if (&each != values.data()) push(Piece::Kind::kBreak, " ");
      push_result(each, context);
    }
  }

  std::optional<std::string> transform(const std::string& value, std::string_view operation) {
    if (operation == "^^") return in_capitals(value);
    if (operation == ",,") return support::lower(value);
    const char op = operation.front();
    if (op == ':') return substring(value, split_at(shell_.expand_document(operation.substr(1)), ":"));
    const bool is_doubled = operation.size() > 1 && operation[1] == op;
    operation.remove_prefix(is_doubled ? 2 : 1);
    if (op == '/') return replaced(value, operation, is_doubled);
    const std::string glob = shell_.expand_pattern(operation);
    if ((op != '#' && op != '%') || contains(glob, "$\\{") || is_unknown(glob)) return std::nullopt;
    for (std::size_t i = 0; i <= value.size(); ++i) {
      const std::size_t length = is_doubled ? value.size() - i : i;
      const std::size_t start = op == '#' ? 0 : value.size() - length;
      if (matches_glob(std::string_view(value).substr(start, length), glob, shell_.work_))
        return std::string(value).erase(start, length);
    }
    return value;
  }

  std::optional<std::string> substring(const std::string& value, const Words& bounds) {
    const std::int64_t size = std::ssize(value);
    const auto offset = shell_.calculate(bounds.front());
    const auto length = bounds.size() > 1 ? shell_.calculate(bounds[1]) : size;
    if (!offset || !length) return std::nullopt;
    const std::int64_t start = *offset < 0 ? size + *offset : *offset;
    if (start < 0 || start > size) return "";
    const std::int64_t count = *length < 0 ? std::max<std::int64_t>(size - start + *length, 0) : *length;
    return value.substr(static_cast<std::size_t>(start), static_cast<std::size_t>(count));
  }

  std::optional<std::string> replaced(std::string_view value, std::string_view operation, bool replaces_all) {
    std::size_t slash = 0;
    while (slash < operation.size() && operation[slash] != '/') slash = end_of_word_part(operation, slash);
    const std::string glob = shell_.expand_pattern(operation.substr(0, slash));
    if (operation.starts_with('#') || operation.starts_with('%')) return std::nullopt;
    const std::string replacement = shell_.expand_text(operation.substr(std::min(slash + 1, operation.size())));
    std::string result;
    while (!value.empty()) {
      std::size_t length = value.size();
      while (length > 0 && !matches_glob(value.substr(0, length), glob, shell_.work_)) --length;
      shell_.work_.spend(replacement.size());
      result += length > 0 ? std::string_view(replacement) : value.substr(0, 1);
      value.remove_prefix(std::max<std::size_t>(length, 1));
      if (length > 0 && !replaces_all) break;
    }
    return result.append(value);
  }

  Shell& shell_;
  std::vector<Piece> pieces_;
};

Words Shell::expand_fields(const Words& words) {
  Words fields;
  for (const std::string& word : words) Expansion(*this, without_brace_expansions(word)).append_fields(fields);
  return fields;
}

std::string Shell::expand_text(std::string_view word) { return Expansion(*this, word).text(); }

std::string Shell::expand_pattern(std::string_view word) { return Expansion(*this, word).text(true); }

std::string Shell::expand_document(std::string_view body) {
  return Expansion(*this, body, Expansion::Context::kDocument).text();
}

}  // namespace kraftsim::tools::containers
