// The statements that qualify the figures of a sweep or a comparison, for its text, JSON and HTML reports.
// They are computed from the summaries, so a merged sweep has the same ones.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"

namespace kraftsim::report {

inline constexpr std::string_view kLowerBoundNote =
    "\">=\" marks a lower bound: the outage outlasted its run, or the value depends on skipped time or on behaviour "
    "that is not modelled. More seeds will not resolve this; a longer duration may.";

/// The same with the values of the side's grid point.
[[nodiscard]] std::string shown_label(const Side& side);

/// The runs that passed but lost data: "3 with data loss, 1 with possible data loss". Empty if there are none.
[[nodiscard]] std::string passes_with_loss(std::span<const Summary> sides);
[[nodiscard]] std::string passes_with_loss(const std::map<measure::DataLoss, std::uint64_t>& runs);

/// The caveats of all sides: losses, behaviour that is not modelled, and `role_sentences`. Every rendering has them.
[[nodiscard]] std::vector<std::string> caveat_sentences(const std::vector<Summary>& sides);
/// The sizes and rates that the sides assume; empty without the recovery model.
[[nodiscard]] std::string assumptions_sentence(const std::vector<Summary>& sides);

/// Why sides have no values for these metrics.
[[nodiscard]] std::vector<std::string> missing_metric_sentences(const std::vector<Summary>& sides,
                                                                const std::vector<const measure::Metric*>& metrics);

struct SidesDiffer {
  std::size_t baseline = 0;  // indices of sides
  std::size_t variant = 0;
  RoleDifference roles;
  std::string fault;  // "crash active_controller"
  std::string text;
};
/// Each side against the first one of its grid point.
[[nodiscard]] std::vector<SidesDiffer> different_roles(const std::vector<Summary>& sides);
/// The same for the runs of one seed in several metadata modes, each against the first.
[[nodiscard]] std::vector<SidesDiffer> different_roles(const scenario::Scenario& scenario,
                                                       const std::vector<scenario::RunResult>& runs);
/// The texts of `different_roles`, without repetitions.
[[nodiscard]] std::vector<std::string> role_sentences(const std::vector<Summary>& sides);

/// "KRaft: controller_failover p99 below 4s over all seeds: passed (observed 3.1s)".
[[nodiscard]] std::string expectation_sentence(const Summary& side, const scenario::ExpectationResult& result);

}  // namespace kraftsim::report
