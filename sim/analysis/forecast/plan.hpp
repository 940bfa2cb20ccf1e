// The plan of a forecast: the weighted episodes that stand for a year, and all that its report needs beside their
// outcomes. An episode is a chain of failures, each of which begins before the cluster has recovered from the others.
#pragma once

#include <algorithm>
#include <map>

#include "sim/analysis/forecast/settings.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::forecast {

using scenario::Document;

/// One occurrence. A configuration that has no such unit ignores it.
struct Failure {
  std::size_t source = 0;
  std::size_t unit = 0;  // if it is the only failure, counted from the unit that has the leader
  Duration at{};
  Duration length{};
};

/// Its failures are in order of time, from 0. One without failures samples the background.
struct Episode {
  std::vector<Failure> failures{};
  double window = 0;  // in seconds: it stands for a time of this length without further failures
  std::size_t stratum = 0;
  double weight = 1;                  // within the stratum, where the mean is 1
  std::vector<std::string> causes{};  // by configuration
};

/// How near failures come to a loss, going by the nodes that they affect. The values are ordered.
enum class Hazard : std::uint8_t { kNone, kOutage, kAllReplicas, kLoss };

/// The episodes that a report shows on a row of their own.
enum class Part : std::uint8_t { kOtherFailures, kSiteFailures, kBackground };

/// That a plan has of each stratum. A forecast that stops early can simulate fewer.
inline constexpr std::size_t kFewestEpisodes = 4;

/// Similar episodes, of which at least two are simulated.
struct Stratum {
  double per_year = 0;
  double size_variance = 0;       // relative, of that estimate
  std::vector<Hazard> hazards{};  // by configuration
  Part part = Part::kOtherFailures;
};

/// The failures of one rate on the units of one role.
struct SourceSummary {
  std::string name{};
  double per_year = 0;     // on all units of the largest configuration
  double mean_window = 0;  // in seconds
};

/// The scenario or a variant of it, in one metadata mode. Its alternatives follow it in a list.
struct ConfigurationSummary {
  std::string coordination{};
  std::string variant{};               // empty for the scenario itself
  std::string scenario{};              // its text, without faults and pauses
  std::string pauses{};                // the value of "pauses" in the episodes without a failure; may be empty
  double late_share = 0;               // of the writes without any failure, in a saved plan that has no such episodes
  std::vector<std::string> doubts{};   // that no run shows, and that prevent a pass
  std::string alternative{};           // what the input leaves open, if this is another cluster that it may describe
  std::vector<std::string> clients{};  // the entries that are evaluated separately; empty with only one
  Values unseen_background{};          // the most that one event which its episodes have missed adds to a year
  std::string weakness{};              // what `assess` would name first; empty if it finds none

  [[nodiscard]] std::string label() const { return variant.empty() ? coordination : coordination + ", " + variant; }
};

/// The first two episodes of every stratum come first, so that a partial forecast has estimates early.
/// It has no strata and no episodes if it was stopped during its pilot runs.
struct Plan {
  std::string subject{};
  Settings settings{};  // without variants and limits
  std::vector<ConfigurationSummary> configurations{};
  Document rates = Document::array();  // as the report has them
  std::vector<std::string> assumptions{};
  std::vector<SourceSummary> sources{};
  std::vector<Stratum> strata{};
  std::vector<Episode> episodes{};

  /// What a configuration is compared with: for a variant the scenario in the same mode, and otherwise the first.
  [[nodiscard]] std::size_t baseline_of(std::size_t configuration) const {
    const auto first = std::ranges::find(configurations, configurations[configuration].coordination,
                                         &ConfigurationSummary::coordination);
    const auto position = static_cast<std::size_t>(first - configurations.begin());
    return position == configuration ? 0 : position;
  }
  [[nodiscard]] std::uint64_t seed_of(std::uint64_t episode) const {
    return static_cast<std::uint64_t>(settings.seed) * 1'000'000 + episode;
  }
};

/// Of a configuration, or of one of its clients entries.
struct Harm {
  Values values{};
  Values growth{};  // per second, until the cluster is repaired
};

/// What one episode did to one configuration.
struct Outcome : Harm {
  std::vector<Harm> clients{};                // as ConfigurationSummary::clients; only of kClientQuantities
  Duration slowest_write{};                   // it is not saved
  std::string unrecovered{};                  // what was still degraded at the end; empty if it settled
  std::map<std::string, std::string> gaps{};  // by the name of a quantity: what the model lacks, which may add to it
  double settled_after = 0;                   // in seconds from the first failure, as are the next two
  double simulated = 0;
  double skipped = 0;
  std::vector<std::string> faults{};  // as a scenario has them
};

/// By episode, and then by configuration.
using Outcomes = std::map<std::uint64_t, std::vector<Outcome>>;

// The form in a results file. Parsing throws std::exception.
[[nodiscard]] Document saved_plan(const Plan& plan);
[[nodiscard]] Plan parse_plan(const Document& json);
[[nodiscard]] Document saved_outcomes(const std::vector<Outcome>& outcomes);
[[nodiscard]] std::vector<Outcome> parse_outcomes(const Document& json);

}  // namespace kraftsim::forecast
