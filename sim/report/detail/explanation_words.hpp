// The sentences and table rows of an explanation, which its page and its JSON share.
// All of them are plain text.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/explain/explain.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report::explaining {

/// Faults, operations and stated settings, followed by the defaults.
[[nodiscard]] std::vector<const scenario::Tried*> candidates(const scenario::Explanation& explanation);
[[nodiscard]] std::vector<std::string> set_values(const std::vector<scenario::Change>& changes);
/// The values of `--set` that reproduce the candidate's reruns, such as "/duration=80s".
[[nodiscard]] std::vector<std::string> set_values(const scenario::Scenario& scenario, const scenario::Tried& tried);
/// "--set A --set B", quoted for a shell.
[[nodiscard]] std::string set_arguments(const std::vector<std::string>& values);
/// A setting whose change was confirmed to improve the effect with other seeds, without a lower bound in its reruns.
/// For a failed expectation, the change must also pass in every run.
[[nodiscard]] bool is_fix(const scenario::Tried& tried, const scenario::Effect& effect);

/// "2.896 s": the events of an election are milliseconds apart.
[[nodiscard]] std::string instant_text(kraft::Time at);
/// "7 % (4 % to 11 %)".
[[nodiscard]] std::string probability_text(const measure::Estimate& estimate);
/// What the reruns measure: "the longest event of this type from 20.0 s on".
[[nodiscard]] std::string quantity_text(const scenario::Effect& effect);

[[nodiscard]] std::string no_effect_text(const scenario::Explanation& explanation);
[[nodiscard]] std::string no_cause_text(const scenario::Explanation& explanation);
/// Requires a probability.
[[nodiscard]] std::string rarity_text(const scenario::Explanation& explanation, const scenario::Effect& effect);
[[nodiscard]] std::string method_text(const scenario::Explanation& explanation, const scenario::Effect& effect);
/// A change that is_fix confirms.
struct Fix {
  std::string arguments;  // "--set A"
  std::string result;
};
[[nodiscard]] std::vector<Fix> fixes(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                                     const scenario::Effect& effect);
/// For an effect that has no fix.
[[nodiscard]] std::string no_fix_text(const scenario::Explanation& explanation, const scenario::Effect& effect);
/// What the search found for the settings that are not a fix.
[[nodiscard]] std::vector<std::string> search_notes(const scenario::Scenario& scenario,
                                                    const scenario::Explanation& explanation,
                                                    const scenario::Effect& effect);
/// The unchanged scenario, and one row for each candidate.
[[nodiscard]] doc::Table rerun_table(const scenario::Explanation& explanation, const scenario::Effect& effect);
/// The faults and operations that the rows refer to by number, and the reasons for each "unknown".
[[nodiscard]] std::vector<std::string> rerun_notes(const scenario::Explanation& explanation);

}  // namespace kraftsim::report::explaining
