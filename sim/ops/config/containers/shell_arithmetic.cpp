// Shell arithmetic: $(( )), (( )), `let` and `expr`.
#include <utility>

#include "sim/ops/config/detail/containers/shell.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {

class Shell::Arithmetic {
 public:
  using Number = std::optional<std::int64_t>;

  Arithmetic(Shell& shell, std::string_view text) : shell_(shell), rest_(text) {}

  Number result() {
    if (strip(rest_).empty()) return 0;
    const Number number = assignment();
    return strip(rest_).empty() ? number : std::nullopt;
  }

 private:
  bool take(std::string_view token) {
    rest_ = strip(rest_);
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }
  std::string take_name() {
    rest_ = strip(rest_);
    std::string name(leading_name(rest_));
    rest_.remove_prefix(name.size());
    return name;
  }
  Number store(const std::string& name, Number number) {
    shell_.assign(name, {number ? std::to_string(*number) : placeholder(name)});
    return number;
  }
  Number load(const std::string& name) { return shell_.calculate(shell_.value(name)); }

  static Number apply(std::string_view op, Number left, Number right) {
    // Larger operands could overflow, and are not node ids or ports.
    constexpr std::int64_t kLargest = std::int64_t{1} << 31;
    if (!left || !right || std::max(*left, *right) > kLargest || std::min(*left, *right) < -kLargest)
      return std::nullopt;
    const std::int64_t a = *left;
    const std::int64_t b = *right;
    if (op == "+") return a + b;
    if (op == "-") return a - b;
    if (op == "*") return a * b;
    if (op == "/" || op == "%") return b == 0 ? Number() : op == "/" ? a / b : a % b;
    if (op == "&&") return a != 0 && b != 0;
    if (op == "||") return a != 0 || b != 0;
    if (op == "!=") return a != b;
    return (a < b && op.starts_with('<')) || (a > b && op.starts_with('>')) || (a == b && op.ends_with('='));
  }

  Number assignment() {
    const Nesting nesting(shell_);
    const std::string_view start = rest_;
    if (const std::string name = take_name(); !name.empty() && !take("==")) {
      if (take("=")) return store(name, assignment());
      for (const std::string_view op : {"+=", "-=", "*="}) {
        if (!take(op)) continue;
        const Number operand = assignment();
        return store(name, apply(op.substr(0, 1), load(name), operand));
      }
    }
    rest_ = start;
    const Number condition = binary(0);
    if (!take("?")) return condition;
    const Number first = assignment();
    const Number second = take(":") ? assignment() : Number();
    return !condition ? Number() : *condition != 0 ? first : second;
  }

  Number binary(int precedence) {
    constexpr std::pair<std::string_view, int> kOperators[] = {{"||", 0}, {"&&", 1}, {"==", 2}, {"!=", 2}, {"<=", 3},
                                                               {">=", 3}, {"<", 3},  {">", 3},  {"+", 4},  {"-", 4},
                                                               {"*", 5},  {"/", 5},  {"%", 5}};
    Number left = operand();
    for (;;) {
      const auto* found =
          std::ranges::find_if(kOperators, [&](const auto& op) { return op.second >= precedence && take(op.first); });
      if (found == std::end(kOperators)) return left;
      left = apply(found->first, left, binary(found->second + 1));
    }
  }

  Number operand() {
    const Nesting nesting(shell_);
    if (take("(")) {
      const Number inner = assignment();
      return take(")") ? inner : std::nullopt;
    }
    if (take("++")) {
      const std::string name = take_name();
      return store(name, apply("+", load(name), 1));
    }
    if (take("+")) return operand();
    if (take("-")) return apply("-", 0, operand());
    if (take("!")) return apply("==", 0, operand());
    const bool is_decimal = take("10#");
    const std::string name = take_name();
    if (name.empty()) return std::nullopt;
    if (is_digit(name.front())) {
      const bool is_octal = !is_decimal && name.front() == '0' && name.size() > 2;
      return is_octal ? std::nullopt : to_number<std::int64_t>(name);
    }
    const Number number = load(name);
    if (take("++")) store(name, apply("+", number, 1));
    if (take("--")) store(name, apply("-", number, 1));
    return number;
  }

  Shell& shell_;
  std::string_view rest_;
};

std::optional<std::int64_t> Shell::calculate(std::string_view expression) {
  if (is_unknown(expression)) {
    if (const std::string name(leading_name(strip(expression)));
        contains(expression, "=") && state_.variables.contains(name)) {
      assign(name, {placeholder(name)});
    }
    return std::nullopt;
  }
  // A name that expands to itself, such as a host name, would recurse without end.
  if (const std::string_view name = strip(expression); !name.empty() && value(name) == name) return std::nullopt;
  return Arithmetic(*this, replace_all(expression, "\"", "")).result();
}

}  // namespace kraftsim::tools::containers
