// What a swarm, an exploration or a forecast has found so far, in the form that its renderers take.
// These functions throw ResultsError if a saved header lacks a part of the report.
#pragma once

#include "sim/analysis/search/exploration_search.hpp"
#include "sim/analysis/search/forecast_search.hpp"
#include "sim/analysis/search/swarm_search.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/report/forecast/report.hpp"
#include "sim/report/swarm.hpp"

namespace kraftsim::search {

/// What a report states beside the sum of the parts.
[[nodiscard]] report::SwarmFacts facts_of(const SwarmSearch& swarm, const scenario::PassRule& rule);
[[nodiscard]] report::exploration::Report report_of(const ExplorationSearch& search, const scenario::PassRule& rule);
/// It refers to the search.
[[nodiscard]] report::year::Report report_of(const ForecastSearch& search, const scenario::PassRule& rule);

/// The answer of the runs so far, in a sentence.
[[nodiscard]] std::string provisional_text(const ExplorationSearch& search);
[[nodiscard]] std::string provisional_text(const ForecastSearch& search);

}  // namespace kraftsim::search
