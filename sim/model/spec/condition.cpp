// The description of a condition in reports.
#include "sim/model/spec/condition.hpp"

#include <fmt/format.h>

namespace kraftsim::cluster {

using kraft::Duration;

std::string line(const Condition& condition) {
  std::string text;
  if (condition.state) {
    text = fmt::format("{} {}", line(condition.nodes), kNodeConditions.at(static_cast<std::size_t>(*condition.state)));
  } else {
    text = condition.metric + (condition.nodes.empty() ? "" : " of " + line(condition.nodes));
    if (condition.equals) text += fmt::format(" equal to {}", *condition.equals);
    if (condition.above) text += fmt::format(" above {}", *condition.above);
    if (condition.below) text += fmt::format("{} below {}", condition.above ? " and" : "", *condition.below);
  }
  return condition.holds_for > Duration::zero() ? text + " for " + kraft::line(condition.holds_for) : text;
}

}  // namespace kraftsim::cluster
