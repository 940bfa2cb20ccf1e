// A search that failed lists its reasons only in JSON, because its failures matter more.
// Reasons can quote a property's name, so control characters are replaced.
#include "sim/report/detail/conclusion.hpp"

#include <fmt/format.h>

#include "sim/report/markup.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {

std::string conclusion_text(const scenario::Conclusion& conclusion) {
  if (conclusion.verdict == scenario::Verdict::kViolated) return {};
  scenario::Conclusion of_search = conclusion;
  std::erase_if(of_search.reasons, [](const auto& each) { return each.second > 0; });
  std::string text;
  for (const std::string& sentence : of_search.sentences()) text += paragraph(printable_text(sentence));
  std::uint64_t undecided = 0;
  for (const auto& [reason, runs] : conclusion.reasons) undecided += runs;
  if (undecided > 0) {
    text += paragraph(fmt::format("Inconclusive: {} undecided. --max-inconclusive tolerates a fraction of such runs.",
                                  count_text(undecided, "run is", "runs are")));
  }
  return text;
}

}  // namespace kraftsim::report
