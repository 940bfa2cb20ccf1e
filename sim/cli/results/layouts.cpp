// In the order of the reference.
#include "sim/cli/results/layouts.hpp"

#include "sim/ops/incident/output/render.hpp"
#include "sim/ops/migration/render.hpp"
#include "sim/ops/quorum/quorum_report.hpp"
#include "sim/report/assessment/render.hpp"
#include "sim/report/data/file_results.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/explanation.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/report/forecast/report.hpp"
#include "sim/report/swarm.hpp"
#include "sim/report/tuning.hpp"

namespace kraftsim::results {

std::vector<report::Layout> layouts() {
  using namespace report;
  return {run_layout(),          sweep_layout(),       comparison_layout(),
          assessment_layout(),   year::layout(),       swarm_layout(),
          exploration::layout(), explanation_layout(), in_common_layout(),
          tuning_layout(),       replay_layout(),      diff_layout(),
          check_layout(),        migration_layout(),   incident::incident_layout(),
          tools::quorum_layout()};
}

std::string schema_text() { return scenario::text_of(report::schema_of(layouts())); }

}  // namespace kraftsim::results
