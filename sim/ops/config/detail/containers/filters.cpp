// The common uses of awk, grep, cut, tr, rev, head and tail.
#include "sim/ops/config/detail/containers/filters.hpp"

#include "sim/ops/config/detail/containers/pattern.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {
namespace {

using Filtered = std::optional<std::string>;

Filtered cut_line(const std::string& line, const Options& options, WorkLimit& work) {
  const bool by_field = options.has('f');
  const std::string delimiter = !by_field ? "" : options.has('d') ? options.value('d') : "\t";
  if (!options.has_only("dfc")) return std::nullopt;
  if (by_field && !contains(line, delimiter)) return line;
  Words fields = by_field ? split_at(line, delimiter) : Words();
  for (std::size_t i = 0; !by_field && i < line.size(); ++i) fields.push_back(line.substr(i, 1));
  Words chosen;
  for (const std::string& range : split_at(options.value(by_field ? 'f' : 'c'), ",")) {
    work.spend(line.size() + fields.size() * sizeof(std::string));
    const Words bounds = split_at(range, "-");
    const auto first = bounds.front().empty() ? 1 : to_number<std::size_t>(bounds.front());
    const auto last = bounds.back().empty() ? fields.size() : to_number<std::size_t>(bounds.back());
    if (!first || !last || *first == 0) return std::nullopt;
    for (std::size_t i = *first; i <= std::min(*last, fields.size()); ++i) chosen.push_back(fields[i - 1]);
  }
  return join_words(chosen, delimiter);
}

/// Supports {print $N}, $NF and $(NF-N), optionally plus or minus a number, and {$1=$1}1, which joins the fields.
Filtered awk_line(const std::string& line, std::string program, const Options& options) {
  std::erase_if(program, [](char c) { return c == ' ' || c == ';' || c == '\n'; });
  const std::string separator = options.value('F');
  if (separator.size() > 1 && separator.find_first_of("[|\\*+") != std::string::npos) return std::nullopt;
  const Words fields = strip(separator).empty() ? split_words(line) : split_at(line, separator);
  if (program == "{$1=$1}1" && options.value('v').size() == 5 && options.value('v').starts_with("OFS=")) {
    return join_words(fields, options.value('v').substr(4));
  }
  constexpr std::string_view kPrint = "{print$";
  if (!program.starts_with(kPrint) || !program.ends_with('}')) return std::nullopt;
  std::string_view rest = std::string_view(program).substr(kPrint.size(), program.size() - kPrint.size() - 1);
  const std::string_view field = rest.starts_with('(') ? rest.substr(0, rest.find(')') + 1) : leading_name(rest);
  rest.remove_prefix(field.size());
  std::optional<std::size_t> index = field == "NF" || field == "(NF)" ? fields.size() : to_number<std::size_t>(field);
  if (field.starts_with("(NF-")) {
    const auto back = to_number<std::size_t>(field.substr(4, field.size() - 5));
    if (back && *back <= fields.size()) index = fields.size() - *back;
  }
  if (!index) return std::nullopt;
  std::string text = *index == 0 ? line : *index <= fields.size() ? fields[*index - 1] : "";
  if (rest.empty()) return text;
  const auto number = to_number<int>(text);
  const auto offset =
      rest[0] == '+' || rest[0] == '-' ? to_number<int>(rest.substr(rest[0] == '+' ? 1 : 0)) : std::nullopt;
  return number && offset ? Filtered(std::to_string(std::int64_t{*number} + *offset)) : std::nullopt;
}

std::string character_list(const std::string& set, WorkLimit& work) {
  const std::string text = unescape(replace_all(
      replace_all(replace_all(replace_all(set, "[:upper:]", "A-Z"), "[:lower:]", "a-z"), "[:digit:]", "0-9"),
      "[:space:]", " \t\n"));
  std::string list;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_range = i + 2 < text.size() && text[i + 1] == '-';
    const int last = static_cast<unsigned char>(text[is_range ? i + 2 : i]);
    for (int c = static_cast<unsigned char>(text[i]); c <= last; ++c) {
      work.spend(1);
      list += static_cast<char>(c);
    }
    if (is_range) i += 2;
  }
  return list;
}

Filtered translate(std::string_view input, const Words& sets, const Options& options, WorkLimit& work) {
  if (sets.empty() || !options.has_only("dc") || is_unknown(input)) return std::nullopt;
  const std::string from = character_list(sets.front(), work);
  const std::string to = character_list(sets.back(), work);
  if (to.empty() || contains(from, "[:") || (options.has('c') && !options.has('d'))) return std::nullopt;
  work.spend(input.size() * from.size());
  std::string text;
  for (const char c : input) {
    const std::size_t at = from.find(c);
    if (!options.has('d')) text += at == std::string::npos ? c : to[std::min(at, to.size() - 1)];
    if (options.has('d') && (at == std::string::npos) != options.has('c')) text += c;
  }
  return text;
}

Filtered grep_lines(const Words& lines, const std::string& expression, const Options& options, WorkLimit& work) {
  const bool is_basic = !options.has('E') && !options.has('P') && !options.has('F');
  const std::string source = options.has('F')   ? quote_pattern(expression)
                             : options.has('P') ? replace_all(expression, "\\d", "[0-9]")
                                                : expression;
  const auto pattern = Pattern::compile(source, is_basic ? Pattern::Syntax::kBasic : Pattern::Syntax::kExtended, work);
  // Perl takes the first alternative where POSIX takes the longest, and has lazy and possessive quantifiers.
  const bool needs_perl = options.has('P') && (contains_any(source, {"(?", "*?", "+?", "??", "}?", "*+", "++"}) ||
                                               (options.has('o') && contains(source, "|")));
  if (!pattern || !options.has_only("EPFeoqsv") || is_unknown(expression) || needs_perl) return std::nullopt;
  std::string text;
  for (const std::string& line : lines) {
    auto match = pattern->search(line, work);
    if (line.starts_with("${") || (options.has('o') && is_unknown(line))) {
      text += first_placeholder(line) + "\n";
    } else if (!options.has('o')) {
      if (match.has_value() != options.has('v')) text += line + "\n";
    } else {
      while (match) {
        const std::string_view found = match->front();
        if (!found.empty()) text.append(found).append("\n");
        match = pattern->search(
            line, work, static_cast<std::size_t>(found.data() - line.data()) + std::max<std::size_t>(found.size(), 1));
      }
    }
  }
  return text;
}

Filtered first_or_last_lines(const Words& lines, bool from_end, const Options& options) {
  const auto count = options.has('1') ? 1 : to_number<std::size_t>(options.value('n'));
  if (!count || !options.has_only("n1")) return std::nullopt;
  const std::size_t kept = std::min(*count, lines.size());
  std::string text;
  for (std::size_t i = 0; i < kept; ++i) text += lines[from_end ? lines.size() - kept + i : i] + "\n";
  return text;
}

}  // namespace

Options::Options(const Words& arguments, std::string_view with_value) {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word.size() < 2 || word[0] != '-') {
      operands.push_back(word);
    } else if (word[1] == '-') {
      values['-'].push_back(word);
    } else {
      for (std::size_t at = 1; at < word.size(); ++at) {
        Words& list = values[word[at]];
        list.emplace_back();
        if (word[at] == 'i' && word.substr(at + 1).starts_with('.')) break;  // the backup suffix of sed -i
        if (!with_value.contains(word[at])) continue;
        list.back() = at + 1 == word.size() && i + 1 < arguments.size() ? arguments[++i] : word.substr(at + 1);
        break;
      }
    }
  }
}

std::optional<std::string> run_line_filter(std::string_view name, const Words& program, const Options& options,
                                           std::string_view input, WorkLimit& work) {
  if (name == "tr") return translate(input, program, options, work);
  const Words lines = split_lines(input);
  const std::string expression = program.empty() ? options.value('e') : program.front();
  if (name == "grep") return grep_lines(lines, expression, options, work);
  if (name == "head" || name == "tail") return first_or_last_lines(lines, name == "tail", options);
  const bool joins_fields = name == "awk" && contains(expression, "$1=$1");
  std::string text;
  for (const std::string& line : lines) {
    work.spend((line.size() + 1) * sizeof(std::string) + expression.size());
    const Filtered result = (joins_fields ? line.starts_with("${") : is_unknown(line)) ? first_placeholder(line)
                            : name == "cut"                                            ? cut_line(line, options, work)
                            : name == "awk" ? awk_line(line, expression, options)
                                            : std::string(line.rbegin(), line.rend());
    if (!result) return std::nullopt;
    text += *result + "\n";
  }
  return text;
}

}  // namespace kraftsim::tools::containers
