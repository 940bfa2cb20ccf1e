// Compiles and matches POSIX regular expressions and shell patterns.
#include "sim/ops/config/detail/containers/pattern.hpp"

#include <utility>

#include "sim/ops/config/properties.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::containers {

class Pattern::Compiler {
 public:
  Compiler(std::string_view source, Syntax syntax, WorkLimit& work) : rest_(source), syntax_(syntax), work_(work) {}

  std::optional<Pattern> compile() {
    Pattern pattern;
    pattern.program_ = syntax_ == Syntax::kGlob ? glob() : alternatives(0);
    pattern.groups_ = groups_;
    if (!is_valid_ || !rest_.empty()) return std::nullopt;
    return pattern;
  }

 private:
  using Kind = Instruction::Kind;
  using Set = std::bitset<256>;

  static int length(const Program& program) { return static_cast<int>(program.size()); }
  static Program any_of(const Set& set) { return {{Kind::kCharacter, 0, set}}; }
  static Set only(char c) { return Set().set(static_cast<unsigned char>(c)); }
  /// Of pairs of bounds, such as "azAZ".
  static Set ranges(std::string_view bounds) {
    Set set;
    for (std::size_t i = 0; i + 1 < bounds.size(); i += 2) {
      for (std::size_t c = static_cast<unsigned char>(bounds[i]); c <= static_cast<unsigned char>(bounds[i + 1]); ++c) {
        set.set(c);
      }
    }
    return set;
  }

  void append(Program& program, const Program& more) {
    work_.spend((more.size() + 1) * sizeof(Instruction));
    program.insert(program.end(), more.begin(), more.end());
  }
  bool take(std::string_view token) {
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }
  char take_character() {
    is_valid_ = is_valid_ && !rest_.empty();
    const char c = rest_.empty() ? '\0' : rest_.front();
    rest_.remove_prefix(rest_.empty() ? 0 : 1);
    return c;
  }
  /// Basic expressions write these operators with a backslash.
  [[nodiscard]] std::string spelled(char op) const {
    return (syntax_ == Syntax::kBasic ? "\\" : "") + std::string(1, op);
  }
  [[nodiscard]] bool at_branch_end() const {
    return rest_.empty() || rest_.starts_with(spelled('|')) || rest_.starts_with(spelled(')'));
  }

  Program repeated(const Program& item) {
    Program program{{Kind::kFork, length(item) + 2}};
    append(program, item);
    program.push_back({Kind::kJump, -length(program)});
    return program;
  }

  Program glob() {
    Program program{{Kind::kStart}};
    while (!rest_.empty()) {
      if (take("*")) {
        append(program, repeated(any_of(~Set())));
      } else if (take("?")) {
        append(program, any_of(~Set()));
      } else if (take("[")) {
        append(program, any_of(bracket()));
      } else {
        take("\\");
        append(program, any_of(only(take_character())));
      }
    }
    program.push_back({Kind::kEnd});
    return program;
  }

  Set bracket() {
    constexpr std::pair<std::string_view, std::string_view> kClasses[] = {
        {"[:digit:]", "09"},     {"[:alpha:]", "azAZ"}, {"[:alnum:]", "azAZ09"}, {"[:space:]", "\t\r  "},
        {"[:blank:]", "\t\t  "}, {"[:upper:]", "AZ"},   {"[:lower:]", "az"}};
    const bool is_negated = take("^") || (syntax_ == Syntax::kGlob && take("!"));
    Set set;
    do {
      if (rest_.starts_with("[:")) {
        const auto* found = std::ranges::find_if(kClasses, [&](const auto& each) { return take(each.first); });
        if (found == std::end(kClasses)) is_valid_ = false;
        if (is_valid_) set |= ranges(found->second);
      } else {
        const char low = take_character();
        const char high = !rest_.starts_with("-]") && take("-") ? take_character() : low;
        set |= ranges(std::string{low, high});
      }
    } while (is_valid_ && !take("]"));
    return is_negated ? ~set : set;
  }

  Set escaped() {
    const char c = take_character();
    switch (c) {
      case 's': return ranges("\t\r  ");
      case 'S': return ~ranges("\t\r  ");
      case 'w': return ranges("azAZ09__");
      case 'n': return only('\n');
      case 'r': return only('\r');
      case 't': return only('\t');
      default: is_valid_ = is_valid_ && !is_name_character(c) && c != '<' && c != '>'; return only(c);
    }
  }

  Program atom(int depth, bool is_first) {
    if (take(spelled('('))) {
      const int group = groups_++;
      Program program{{Kind::kSave, 2 * group}};
      append(program, alternatives(depth + 1));
      program.push_back({Kind::kSave, 2 * group + 1});
      is_valid_ = is_valid_ && take(spelled(')'));
      return program;
    }
    const char c = take_character();
    if (c == '^' && (is_first || syntax_ == Syntax::kExtended)) return {{Kind::kStart}};
    if (c == '$' && (at_branch_end() || syntax_ == Syntax::kExtended)) return {{Kind::kEnd}};
    return any_of(c == '.' ? ~Set() : c == '[' ? bracket() : c == '\\' ? escaped() : only(c));
  }

  /// The least and greatest count of a quantifier; -1 is unbounded.
  std::pair<int, int> quantifier() {
    if (take("*")) return {0, -1};
    if (take(spelled('+'))) return {1, -1};
    if (take(spelled('?'))) return {0, 1};
    if (!take(spelled('{'))) return {1, 1};
    const Words bounds = split_at(rest_.substr(0, rest_.find(spelled('}'))), ",");
    rest_.remove_prefix(join_words(bounds).size());
    const auto least = to_number<std::uint8_t>(bounds.front());
    const auto most = to_number<std::uint8_t>(bounds.back());
    is_valid_ = is_valid_ && least && take(spelled('}'));
    return {least.value_or(0), most ? *most : -1};
  }

  Program sequence(int depth) {
    Program program;
    while (is_valid_ && !at_branch_end()) {
      const Program item = atom(depth, program.empty());
      const auto [least, most] = quantifier();
      for (int i = 0; i < std::max(least, most); ++i) {
        if (i >= least) program.push_back({Kind::kFork, length(item) + 1});
        append(program, item);
      }
      if (most < 0) append(program, repeated(item));
    }
    return program;
  }

  Program alternatives(int depth) {
    is_valid_ = is_valid_ && depth < kMaxNesting;
    Program program = sequence(depth);
    while (is_valid_ && take(spelled('|'))) {
      const Program second = sequence(depth);
      Program both{{Kind::kFork, length(program) + 2}};
      append(both, program);
      both.push_back({Kind::kJump, length(second) + 1});
      append(both, second);
      program = std::move(both);
    }
    return program;
  }

  std::string_view rest_;
  Syntax syntax_;
  WorkLimit& work_;
  int groups_ = 1;
  bool is_valid_ = true;
};

std::optional<Pattern> Pattern::compile(std::string_view source, Syntax syntax, WorkLimit& work) {
  work.spend(source.size());
  return Compiler(source, syntax, work).compile();
}

std::optional<Pattern::Groups> Pattern::search(std::string_view text, WorkLimit& work, std::size_t from) const {
  using Kind = Instruction::Kind;
  constexpr std::size_t kUnset = std::string_view::npos;
  constexpr std::size_t kStepCost = 4;
  struct Choice {
    int target = 0;  // an instruction to resume at or, if negative, the complement of a slot to restore
    std::size_t position = 0;
  };
  work.spend(static_cast<std::size_t>(groups_) * sizeof(std::string_view));
  std::vector<std::size_t> slots(2 * static_cast<std::size_t>(groups_), kUnset);
  std::vector<Choice> choices;
  for (std::size_t start = from; start <= text.size(); ++start) {
    choices.push_back({0, start});
    while (!choices.empty()) {
      auto [next, at] = choices.back();
      choices.pop_back();
      if (next < 0) {
        const int slot = ~next;
        slots[static_cast<std::size_t>(slot)] = at;
        continue;
      }
      bool is_alive = true;
      while (is_alive && static_cast<std::size_t>(next) < program_.size()) {
        work.spend(kStepCost);
        const Instruction& step = program_[static_cast<std::size_t>(next)];
        switch (step.kind) {
          case Kind::kCharacter:
            is_alive = at < text.size() && step.accepted[static_cast<unsigned char>(text[at])];
            ++at;
            break;
          case Kind::kFork: choices.push_back({next + step.argument, at}); break;
          case Kind::kJump: next += step.argument - 1; break;
          case Kind::kSave:
            choices.push_back({~step.argument, std::exchange(slots[static_cast<std::size_t>(step.argument)], at)});
            break;
          case Kind::kStart: is_alive = at == 0; break;
          case Kind::kEnd: is_alive = at == text.size(); break;
        }
        ++next;
      }
      if (!is_alive) continue;
      Groups groups{text.substr(start, at - start)};
      for (std::size_t i = 2; i < slots.size(); i += 2) {
        groups.push_back(slots[i + 1] == kUnset ? std::string_view() : text.substr(slots[i], slots[i + 1] - slots[i]));
      }
      return groups;
    }
    if (!program_.empty() && program_.front().kind == Kind::kStart) break;
  }
  return std::nullopt;
}

bool matches_glob(std::string_view text, std::string_view glob, WorkLimit& work) {
  const std::optional<Pattern> pattern = Pattern::compile(glob, Pattern::Syntax::kGlob, work);
  return pattern ? pattern->search(text, work).has_value() : text == glob;
}

std::string quote_pattern(std::string_view text) {
  std::string quoted;
  for (const char c : text) {
    if (contains("\\*?[.^$+(){|", {&c, 1})) quoted += '\\';
    quoted += c;
  }
  return quoted;
}

}  // namespace kraftsim::tools::containers
