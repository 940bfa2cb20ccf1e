// A value that begins with a dash is joined to its flag, so that it is not read as another option.
#include "sim/support/request.hpp"

#include "sim/support/shell_word.hpp"

namespace kraftsim::scenario {

Request Request::with(const std::string& flag, const std::string& value) const {
  Request changed = without(flag);
  changed.options.emplace(flag, value);
  return changed;
}

Request Request::without(const std::string& flag) const {
  Request changed = *this;
  changed.options.erase(flag);
  return changed;
}

std::string Request::text() const {
  std::string start = "kraftsim " + command;
  for (const std::string& operand : operands) start += " " + shell_word(operand);
  std::string others;
  for (const auto& [flag, value] : options) {
    std::string& part = flag == "seed" || flag == "seeds" ? start : others;
    part += " --" + flag;
    if (value) part += (value->starts_with('-') ? "=" : " ") + shell_word(*value);
  }
  return start + others;
}

}  // namespace kraftsim::scenario
