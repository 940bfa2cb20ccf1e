// Parses the POSIX shell language and the common extensions of Bash.
#include "sim/ops/config/detail/containers/script.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/ops/limits.hpp"

namespace kraftsim::tools::containers {
namespace {

void check_script_nesting(int depth) {
  if (depth > kMaxNesting)
    throw StartupError(fmt::format("its script is nested more than {} levels deep", kMaxNesting));
}

/// The position after the `close` that ends the construct whose content begins at `at`.
std::size_t end_of_enclosure(std::string_view text, std::size_t at, char close, int depth) {
  check_script_nesting(depth);
  while (at < text.size() && text[at] != close) {
    const char c = text[at];
    if (close == '\'' || (c == '\'' && close == '"') || (close == '`' && c != '\\')) {
      ++at;
    } else {
      at =
          c == '(' && close == ')' ? end_of_enclosure(text, at + 1, ')', depth + 1) : end_of_word_part(text, at, depth);
    }
  }
  if (at >= text.size()) throw StartupError(fmt::format("expected a closing {} in its script, found the end", close));
  return at + 1;
}

class ScriptParser {
 public:
  ScriptParser(std::string_view text, WorkLimit& work) : text_(text), work_(work) {}

  Command script() {
    Command all = sequence();
    if (at_ < text_.size()) fail("a command");
    return all;
  }

 private:
  using Kind = Command::Kind;
  struct PendingDocument {
    std::shared_ptr<std::string> body;  // initially the delimiter
    bool strips_tabs = false;
  };

  // The script itself is not quoted, because it can contain credentials.
  [[noreturn]] void fail(std::string_view expected) const {
    throw StartupError(fmt::format("expected {} in line {} of its script, found {}", expected,
                                   std::ranges::count(text_.substr(0, at_), '\n') + 1,
                                   at_ < text_.size() ? "unsupported or invalid syntax" : "the end"));
  }

  bool sees(std::string_view token) {
    for (;;) {
      const std::string_view rest = text_.substr(at_);
      if (rest.starts_with(' ') || rest.starts_with('\t')) {
        ++at_;
      } else if (rest.starts_with("\\\n")) {
        at_ += 2;
      } else if (rest.starts_with('#')) {
        at_ += std::min(rest.find('\n'), rest.size());
      } else {
        return rest.starts_with(token);
      }
    }
  }
  bool take(std::string_view token) {
    if (!sees(token)) return false;
    at_ += token.size();
    return true;
  }
  [[nodiscard]] bool ends_word(std::size_t at) const {
    return at >= text_.size() || contains(" \t\n;&|()<>", text_.substr(at, 1));
  }
  bool sees_keyword(std::string_view keyword) { return sees(keyword) && ends_word(at_ + keyword.size()); }
  bool take_keyword(std::string_view keyword) { return sees_keyword(keyword) && take(keyword); }
  void expect(std::string_view keyword) {
    if (!(keyword == ")" ? take(keyword) : take_keyword(keyword))) fail(fmt::format("'{}'", keyword));
  }

  void skip_newlines() {
    while (take("\n")) {
      for (const PendingDocument& document : std::exchange(documents_, {})) read_document(document);
    }
  }
  void read_document(const PendingDocument& document) {
    const std::string delimiter = std::exchange(*document.body, {});
    while (at_ < text_.size()) {
      std::string_view line = text_.substr(at_, text_.find('\n', at_) - at_);
      at_ = std::min(at_ + line.size() + 1, text_.size());
      while (document.strips_tabs && line.starts_with('\t')) line.remove_prefix(1);
      if (line == delimiter) return;
      document.body->append(line).append("\n");
    }
  }

  /// Empty if an operator follows.
  std::string word() {
    const bool is_process = sees("<(") || sees(">(");
    const std::size_t start = at_;
    if (is_process) at_ = end_of_enclosure(text_, at_ + 2, ')', 0);
    while (!ends_word(at_)) at_ = end_of_word_part(text_, at_);
    const bool is_array = at_ > start && text_.substr(at_ - 1).starts_with("=(");
    if (is_array) at_ = end_of_enclosure(text_, at_ + 1, ')', 0);
    work_.spend(sizeof(std::string));
    return std::string(text_.substr(start, at_ - start));
  }
  std::string required_word() {
    std::string result = word();
    if (result.empty()) fail("a word");
    return result;
  }

  bool redirection(Command& command) {
    using enum Redirection::Kind;
    if (sees("<(") || sees(">(")) return false;
    const std::string_view rest = text_.substr(at_);
    const bool has_descriptor =
        rest.size() > 1 && (is_digit(rest[0]) || rest[0] == '&') && (rest[1] == '>' || rest[1] == '<');
    const bool is_relevant = !has_descriptor || contains("01&", rest.substr(0, 1));
    if (has_descriptor) ++at_;
    constexpr std::pair<std::string_view, Redirection::Kind> kOperators[] = {
        {"<<<", kHereString}, {"<<-", kHereDocument}, {"<<", kHereDocument}, {"<&", kDiscard}, {"<>", kDiscard},
        {"<", kRead},         {">>", kAppend},        {">&", kDiscard},      {">|", kWrite},   {">", kWrite}};
    const auto* found = std::ranges::find_if(kOperators, [&](const auto& each) { return take(each.first); });
    if (found == std::end(kOperators)) return false;
    Redirection result{found->second, std::make_shared<std::string>(required_word())};
    if (result.kind == kHereDocument) {
      if (std::erase_if(*result.word, [](char c) { return c == '\'' || c == '"' || c == '\\'; }) > 0) {
        result.kind = kLiteralDocument;
      }
      documents_.push_back({result.word, found->first == "<<-"});
    }
    if (is_relevant) command.redirections.push_back(std::move(result));
    return true;
  }

  static Command wrapped(Kind kind, Command part) {
    Command command{kind};
    command.parts.push_back(std::move(part));
    return command;
  }

  Command sequence() {
    constexpr std::string_view kClosers[] = {"then", "elif", "else", "fi", "do", "done", "esac", "}"};
    Command list;
    for (;;) {
      skip_newlines();
      if (at_ == text_.size() || sees(")") || sees(";;") ||
          std::ranges::any_of(kClosers, [&](std::string_view closer) { return sees_keyword(closer); })) {
        return list;
      }
      Command command = and_or();
      if (take("&")) command = wrapped(Kind::kSubshell, std::move(command));
      if (!sees(";;")) take(";");
      list.parts.push_back(std::move(command));
    }
  }

  Command and_or() {
    Command chain = wrapped(Kind::kAndOr, pipeline());
    while (sees("&&") || sees("||")) {
      const bool is_or = sees("||");
      at_ += 2;
      skip_newlines();
      chain.parts.push_back(pipeline());
      chain.parts.back().follows_or = is_or;
    }
    return chain.parts.size() == 1 ? std::move(chain.parts.front()) : std::move(chain);
  }

  Command pipeline() {
    const bool is_negated = take_keyword("!");
    Command pipe = wrapped(Kind::kPipeline, redirected());
    while (!sees("||") && (take("|&") || take("|"))) {
      skip_newlines();
      pipe.parts.push_back(redirected());
    }
    Command command = pipe.parts.size() == 1 ? std::move(pipe.parts.front()) : std::move(pipe);
    return is_negated ? wrapped(Kind::kNot, std::move(command)) : std::move(command);
  }

  Command redirected() {
    check_script_nesting(++depth_);
    work_.spend(sizeof(Command));
    Command command = compound();
    while (redirection(command)) {
    }
    --depth_;
    return command;
  }

  Command compound() {
    if (sees("((")) return {Kind::kArithmetic, {arithmetic()}};
    if (take("(")) return wrapped(Kind::kSubshell, sequence_until(")"));
    if (take_keyword("{")) return sequence_until("}");
    if (take_keyword("if")) return conditional();
    if (take_keyword("for")) return for_loop();
    if (take_keyword("case")) return cases();
    if (take_keyword("[[")) return test();
    if (take_keyword("function")) return function(required_word());
    const bool is_until = take_keyword("until");
    if (!is_until && !take_keyword("while")) return simple();
    Command condition = sequence_until("do");
    Command loop = wrapped(Kind::kWhile, is_until ? wrapped(Kind::kNot, std::move(condition)) : std::move(condition));
    loop.parts.push_back(sequence_until("done"));
    return loop;
  }

  Command sequence_until(std::string_view closer) {
    Command list = sequence();
    expect(closer);
    return list;
  }

  std::string arithmetic() {
    const std::size_t start = at_ + 2;
    at_ = end_of_enclosure(text_, at_ + 1, ')', 0);
    return std::string(text_.substr(start, at_ - start - 2));
  }

  Command simple() {
    Command command{Kind::kSimple};
    const std::size_t start = at_;
    for (;;) {
      if (redirection(command)) continue;
      std::string next = word();
      if (next.empty()) break;
      command.words.push_back(std::move(next));
    }
    if (at_ == start) fail("a command");
    return command.words.size() == 1 && sees("(") ? function(command.words.front()) : std::move(command);
  }

  Command function(const std::string& name) {
    if (take("(")) expect(")");
    skip_newlines();
    Command definition = wrapped(Kind::kFunction, redirected());
    definition.words = {name};
    return definition;
  }

  Command conditional() {
    Command command{Kind::kIf};
    do {
      command.parts.push_back(sequence_until("then"));
      command.parts.push_back(sequence());
    } while (take_keyword("elif"));
    if (take_keyword("else")) command.parts.push_back(sequence());
    expect("fi");
    return command;
  }

  Command loop_body() {
    take(";");
    skip_newlines();
    expect("do");
    return sequence_until("done");
  }

  Command for_loop() {
    if (sees("((")) {
      const Words clauses = split_at(arithmetic(), ";");
      if (clauses.size() != 3) fail("three expressions");
      // The step is the third part of a while loop, which also runs after `continue`.
      Command loop = wrapped(Kind::kWhile, {Kind::kArithmetic, {clauses[1]}});
      loop.parts.push_back(loop_body());
      loop.parts.push_back({Kind::kArithmetic, {clauses[2]}});
      Command all = wrapped(Kind::kSequence, {Kind::kArithmetic, {clauses[0]}});
      all.parts.push_back(std::move(loop));
      return all;
    }
    Command loop{Kind::kFor, {required_word()}};
    if (!take_keyword("in")) loop.words.emplace_back("\"$@\"");
    while (!sees_keyword("do") && !ends_word(at_)) loop.words.push_back(word());
    loop.parts.push_back(loop_body());
    return loop;
  }

  Command cases() {
    Command command{Kind::kCase, {required_word()}};
    skip_newlines();
    expect("in");
    for (skip_newlines(); !take_keyword("esac"); skip_newlines()) {
      take("(");
      Words patterns{required_word()};
      while (take("|")) patterns.push_back(required_word());
      expect(")");
      command.parts.push_back(sequence());
      command.parts.back().words = std::move(patterns);
      take(";;");
    }
    return command;
  }

  Command test() {
    Command command{Kind::kTest};
    for (skip_newlines(); !take_keyword("]]"); skip_newlines()) {
      const std::size_t start = at_;
      if (!command.words.empty() && command.words.back() == "=~") {
        while (at_ < text_.size() && !contains(kBlanks, text_.substr(at_, 1))) {
          at_ = text_[at_] == '(' ? end_of_enclosure(text_, at_ + 1, ')', 0) : end_of_word_part(text_, at_);
        }
      } else if (!(take("&&") || take("||") || take("(") || take(")") || take("<") || take(">"))) {
        word();
      }
      if (at_ == start) fail("']]'");
      command.words.emplace_back(text_.substr(start, at_ - start));
    }
    return command;
  }

  std::string_view text_;
  WorkLimit& work_;
  std::size_t at_ = 0;
  int depth_ = 0;
  std::vector<PendingDocument> documents_;
};

}  // namespace

std::size_t end_of_word_part(std::string_view text, std::size_t at, int depth) {
  const std::string_view rest = text.substr(at);
  if (rest.starts_with("$(")) return end_of_enclosure(text, at + 2, ')', depth + 1);
  if (rest.starts_with("${")) return end_of_enclosure(text, at + 2, '}', depth + 1);
  if (rest[0] == '\'' || rest[0] == '"' || rest[0] == '`') return end_of_enclosure(text, at + 1, rest[0], depth + 1);
  return std::min(at + (rest[0] == '\\' ? 2 : 1), text.size());
}

Command parse_script(std::string_view text, WorkLimit& work) {
  work.spend(2 * text.size());
  return ScriptParser(text, work).script();
}

}  // namespace kraftsim::tools::containers
