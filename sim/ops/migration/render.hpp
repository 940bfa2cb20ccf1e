// A plan for a migration (sim/ops/migration/migration_plan.hpp) as text, Markdown and JSON. It must not know what a
// step means: all words are the plan's.
#pragma once

#include <string>

#include "sim/ops/migration/migration_plan.hpp"
#include "sim/report/build.hpp"

namespace kraftsim::report {

/// For a terminal.
[[nodiscard]] std::string migration_text(const tools::PlannedMigration& plan);
/// For a wiki or a ticket: steps are headings, settings and commands can be copied.
[[nodiscard]] std::string migration_markdown(const tools::PlannedMigration& plan);
/// One object; lengths are in nanoseconds, and null where nothing was simulated, as is a number that is not known.
[[nodiscard]] std::string migration_json(const Build& build, const tools::PlannedMigration& plan);

}  // namespace kraftsim::report
