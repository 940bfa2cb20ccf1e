// The names are filled into indented lines.
#include "sim/report/detail/schema_inputs.hpp"

#include <fmt/format.h>

namespace kraftsim::report {

std::string schema_inputs_text(const std::map<std::string, std::uint64_t>& runs) {
  constexpr std::size_t kWidth = 116;
  if (runs.empty()) return {};
  std::string names;
  std::size_t varied = runs.size();
  std::size_t column = kWidth;
  for (const auto& [name, count] : runs) {
    if (count > 0) continue;
    --varied;
    if (!names.empty()) names += ',';
    const bool breaks_line = column + name.size() > kWidth;
    names += (breaks_line ? "\n  " : " ") + name;
    column = (breaks_line ? 0 : column) + name.size() + 2;
  }
  return fmt::format("inputs from Kafka's schemas: {} of {} varied{}{}\n\n", varied, runs.size(),
                     names.empty() ? "" : "; not varied by any seed:", names);
}

}  // namespace kraftsim::report
