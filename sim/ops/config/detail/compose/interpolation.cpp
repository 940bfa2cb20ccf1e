// Compose's variable interpolation. Source: compose-spec/compose-go, template/template.go.
#include "sim/ops/config/detail/compose/interpolation.hpp"

namespace kraftsim::tools::compose {
namespace {

/// Removes and returns the variable name at the start of `text`, which is empty if there is none.
std::string_view take_variable_name(std::string_view& text) {
  constexpr std::string_view kCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789";
  if (text.empty() || (text[0] >= '0' && text[0] <= '9')) return {};
  const std::string_view name = text.substr(0, text.find_first_not_of(kCharacters));
  text.remove_prefix(name.size());
  return name;
}

/// The position of the brace that closes the one before `text`. Compose falls back to the last brace of the line.
std::size_t closing_brace(std::string_view text) {
  std::size_t last = std::string_view::npos;
  int open = 1;
  for (std::size_t i = 0; i < text.size() && text[i] != '\n' && open > 0; ++i) {
    if (text[i] == '{') ++open;
    if (text[i] == '}') {
      --open;
      last = i;
    }
  }
  return last;
}

class Interpolator {
 public:
  Interpolator(const Origin& origin, const Lookup& lookup, ExpansionBudget& budget)
      : result_{.origin = origin}, lookup_(lookup), budget_(budget) {}

  Text run(std::string_view text) {
    append(text, 0);
    return std::move(result_);
  }

 private:
  void append(std::string_view text, int depth) {
    if (depth > kMaxNesting) fail(fmt::format("variables are nested more than {} levels deep", kMaxNesting));
    budget_.charge(text.size(), result_.origin);
    while (!text.empty()) {
      const std::size_t dollar = text.find('$');
      result_.value += text.substr(0, dollar);
      if (dollar == std::string_view::npos) return;
      text.remove_prefix(dollar + 1);
      if (text.starts_with('{')) {
        text.remove_prefix(1);
        const std::size_t end = closing_brace(text);
        if (end == std::string_view::npos) fail(R"(expected "}" after "${"; write "$$" for a literal "$")");
        append_braced(text.substr(0, end), depth);
        text.remove_prefix(end + 1);
      } else if (const std::string_view name = take_variable_name(text); !name.empty()) {
        append_variable(name, lookup_(name));
      } else {
        result_.value += '$';
        if (text.starts_with('$')) text.remove_prefix(1);
      }
    }
  }

  void append_braced(std::string_view text, int depth) {
    const std::string_view name = take_variable_name(text);
    if (name.empty()) fail(R"(expected a variable name after "${"; write "$$" for a literal "$")");
    const Text* variable = lookup_(name);
    if (text.empty()) {
      append_variable(name, variable);
      return;
    }
    const bool empty_is_unset = text.starts_with(':');
    if (empty_is_unset) text.remove_prefix(1);
    if (variable != nullptr && empty_is_unset && variable->value.empty()) variable = nullptr;
    if (text.starts_with('+')) {
      if (variable != nullptr) append(text.substr(1), depth + 1);
    } else if (text.starts_with('-') && variable == nullptr) {
      append(text.substr(1), depth + 1);
    } else if (text.starts_with('-') || text.starts_with('?')) {
      append_variable(name, variable);
    } else {
      fail(R"(expected "}" or one of :- - :+ + :? ? after a variable name; write "$$" for a literal "$")");
    }
  }

  void append_variable(std::string_view name, const Text* variable) {
    if (variable == nullptr) {
      budget_.charge(name.size(), result_.origin);
      result_.value += placeholder(name);
      result_.unset.emplace(name);
      return;
    }
    budget_.charge(variable->value.size(), result_.origin);
    result_.value += variable->value;
    result_.unset.insert(variable->unset.begin(), variable->unset.end());
  }

  [[noreturn]] void fail(const std::string& message) const { throw FileError(result_.origin.text() + ": " + message); }

  Text result_;
  const Lookup& lookup_;
  ExpansionBudget& budget_;
};

}  // namespace

const Text* find_variable(const Variables& variables, std::string_view name) {
  const auto found = variables.find(name);
  return found == variables.end() ? nullptr : &found->second;
}

std::string placeholder(std::string_view name) { return fmt::format("${{{}}}", name); }

Text interpolate(std::string_view text, const Origin& origin, const Lookup& lookup, ExpansionBudget& budget) {
  return Interpolator(origin, lookup, budget).run(text);
}

}  // namespace kraftsim::tools::compose
