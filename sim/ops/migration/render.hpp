// A plan for a migration (sim/ops/migration/migration_plan.hpp) as a page and as JSON. It must not know what a
// step means: all words are the plan's.
#pragma once

#include <string>

#include "sim/ops/migration/migration_plan.hpp"
#include "sim/report/data/result.hpp"
#include "sim/support/request.hpp"

namespace kraftsim::report {

[[nodiscard]] Layout migration_layout();
/// `request` has the seeds.
[[nodiscard]] Result migration_result(const tools::PlannedMigration& plan, const scenario::Request& request);

}  // namespace kraftsim::report
