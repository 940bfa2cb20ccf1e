// The conditions of `test`, [ ] and [[ ]].
#include "sim/ops/config/detail/containers/pattern.hpp"
#include "sim/ops/config/detail/containers/shell.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {

class Shell::Condition {
 public:
  Condition(Shell& shell, const Words& words, bool is_extended)
      : shell_(shell), words_(words), is_extended_(is_extended) {}

  Status result() {
    const Status status = any();
    return at_ == words_.size() ? status : Status::kUnknown;
  }

 private:
  bool take(std::string_view token) {
    const bool is_next = at_ < words_.size() && words_[at_] == token;
    if (is_next) ++at_;
    return is_next;
  }
  std::string operand() {
    const std::string& word = words_[at_++];
    return is_extended_ ? shell_.expand_text(word) : word;
  }
  static Status both(Status a, Status b) {
    return a == Status::kFailure || b == Status::kFailure ? Status::kFailure : a == b ? a : Status::kUnknown;
  }
  static Status has_text(const std::string& text) {
    return is_unknown(text) && first_placeholder(text) == text ? Status::kUnknown : status_of(!text.empty());
  }

  Status any() {
    Status status = all();
    while (take(is_extended_ ? "||" : "-o")) status = negated(both(negated(status), negated(all())));
    return status;
  }
  Status all() {
    Status status = primary();
    while (take(is_extended_ ? "&&" : "-a")) status = both(status, primary());
    return status;
  }

  Status primary() {
    const Nesting nesting(shell_);
    const std::size_t left = words_.size() - at_;
    if (left == 0) return Status::kFailure;
    if (left >= 3 && is_one_of(words_[at_ + 1], {"=", "==", "!=", "=~", "-eq", "-ne", "-lt", "-le", "-gt", "-ge"})) {
      return comparison();
    }
    if (take("!")) return negated(primary());
    if (take("(")) {
      const Status status = any();
      return take(")") ? status : Status::kUnknown;
    }
    const std::string& op = words_[at_];
    if (left == 1 || op.size() != 2 || op[0] != '-') return has_text(operand());
    ++at_;
    const std::string text = operand();
    if (op == "-n") return has_text(text);
    if (op == "-z") return negated(has_text(text));
    if (op == "-v") return status_of(shell_.use(text) != nullptr);
    if (!is_one_of(op, {"-e", "-f", "-r", "-s", "-x"})) return Status::kUnknown;
    return shell_.read_file(text) ? Status::kSuccess : shell_.exists_unread(shell_.absolute(text));
  }

  Status comparison() {
    const std::string left = operand();
    const std::string& op = words_[at_++];
    const bool is_numeric = op.starts_with('-');
    const std::string right = is_extended_ && !is_numeric ? shell_.expand_pattern(words_[at_++]) : operand();
    if (op == "=~") return match(left, right);
    // Scripts compare the output of kubectl with the text that it prints for a missing label.
    const bool tests_missing_label = contains(right, "<no value>");
    if ((is_unknown(left) || is_unknown(right) || contains(right, "$\\{")) && !tests_missing_label)
      return Status::kUnknown;
    if (!is_numeric)
      return status_of((is_extended_ ? matches_glob(left, right, shell_.work_) : left == right) != (op == "!="));
    const auto a = is_extended_ ? shell_.calculate(left) : to_number<std::int64_t>(strip(left));
    const auto b = is_extended_ ? shell_.calculate(right) : to_number<std::int64_t>(strip(right));
    if (!a || !b) return Status::kUnknown;
    return status_of(*a < *b   ? is_one_of(op, {"-lt", "-le", "-ne"})
                     : *a > *b ? is_one_of(op, {"-gt", "-ge", "-ne"})
                               : is_one_of(op, {"-eq", "-le", "-ge"}));
  }

  Status match(const std::string& text, const std::string& expression) {
    const auto pattern = Pattern::compile(expression, Pattern::Syntax::kExtended, shell_.work_);
    if (!pattern || is_unknown(text)) {
      shell_.assign("BASH_REMATCH", {placeholder("BASH_REMATCH")});
      return Status::kUnknown;
    }
    const Pattern::Groups groups = pattern->search(text, shell_.work_).value_or(Pattern::Groups());
    for (const std::string_view group : groups) shell_.work_.spend(group.size());
    shell_.assign("BASH_REMATCH", Words(groups.begin(), groups.end()));
    return status_of(!groups.empty());
  }

  Shell& shell_;
  const Words& words_;
  bool is_extended_;
  std::size_t at_ = 0;
};

Status Shell::test(const Words& words, bool is_extended) { return Condition(*this, words, is_extended).result(); }

}  // namespace kraftsim::tools::containers
