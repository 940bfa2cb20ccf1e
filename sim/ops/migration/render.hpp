// A plan for a migration (sim/ops/migration/migration_plan.hpp) as text, Markdown and JSON. It must not know what a
// step means: all words are the plan's.
#pragma once

#include <string>

#include "sim/ops/migration/migration_plan.hpp"
#include "sim/support/build.hpp"
#include "sim/report/data/result.hpp"
#include "sim/support/request.hpp"

namespace kraftsim::report {

/// For a terminal.
[[nodiscard]] std::string migration_text(const tools::PlannedMigration& plan);
/// For a wiki or a ticket: steps are headings, settings and commands can be copied.
[[nodiscard]] std::string migration_markdown(const tools::PlannedMigration& plan);
[[nodiscard]] Layout migration_layout();
/// `request` has the seeds.
[[nodiscard]] Result migration_result(const tools::PlannedMigration& plan, const scenario::Request& request);

}  // namespace kraftsim::report
