// Compose's variable interpolation: $NAME, ${NAME}, the operators - :- + :+ ? :? and the escape $$.
// The process environment is never read, so a result depends only on the files.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/ops/config/detail/compose/expansion_budget.hpp"
#include "sim/ops/config/origin.hpp"

namespace kraftsim::tools::compose {

/// A value after interpolation.
struct Text {
  std::string value{};
  Origin origin{};
  /// Variables that no file defines. The user's shell may supply them, so `value` has "${NAME}" in their place.
  std::set<std::string> unset{};
};

using Variables = std::map<std::string, Text, std::less<>>;
/// Returns nullptr for a variable that is not defined.
using Lookup = std::function<const Text*(std::string_view name)>;

[[nodiscard]] const Text* find_variable(const Variables& variables, std::string_view name);
[[nodiscard]] std::string placeholder(std::string_view name);

/// Throws FileError for invalid syntax.
[[nodiscard]] Text interpolate(std::string_view text, const Origin& origin, const Lookup& lookup,
                               ExpansionBudget& budget);

}  // namespace kraftsim::tools::compose
