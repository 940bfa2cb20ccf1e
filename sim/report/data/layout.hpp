// Layout: the keys of one kind of result, from which its schema and its tables follow.
// sim/cli/results lists the layouts of all commands.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/analysis/experiment/frame.hpp"
#include "sim/report/data/fields.hpp"

namespace kraftsim::report {

struct Layout {
  std::string name;  // of the command
  std::string description;
  Fields fields;           // those after the common header (result.hpp)
  std::string main_table;  // which --format csv prints
};

/// The JSON Schema (draft 2020-12) of an object with the common header and one of the layouts.
[[nodiscard]] scenario::Document schema_of(std::span<const Layout> layouts);

/// Every list of records in a result of this layout, at any depth. A nested table begins with the keys of its parents.
/// A record has a column for each member, a list of texts is joined with semicolons, and any other value is JSON.
[[nodiscard]] std::vector<Frame> tables_of(const Layout& layout, const scenario::Document& result);

}  // namespace kraftsim::report
