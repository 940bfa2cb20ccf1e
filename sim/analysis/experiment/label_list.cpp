// The labels of grid points contain commas, so semicolons separate those.
#include "sim/analysis/experiment/label_list.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace kraftsim::report {

std::string label_list(const std::vector<std::string>& labels, std::size_t configurations) {
  if (configurations > 2 && labels.size() == configurations)
    return fmt::format("all {} configurations", configurations);
  const bool has_commas = std::ranges::any_of(labels, [](const std::string& label) { return label.contains(','); });
  std::string text;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    if (i > 0) text += has_commas ? "; " : i + 1 == labels.size() ? " and " : ", ";
    text += labels[i];
  }
  return text;
}

}  // namespace kraftsim::report
