// Change: the unit in which `explain` varies a scenario.
// Reports print each one as an argument of `--set`.
#pragma once

#include <string>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// One value of a scenario, as `--set` changes it. Null removes the value.
struct Change {
  std::string pointer;
  Document value{};
  friend bool operator==(const Change&, const Change&) = default;
};

}  // namespace kraftsim::scenario
