// The usage of metadata disks in the JSON of a run.
// The key exists only if a disk has a `disk.size`.
#pragma once

#include <nlohmann/json.hpp>

#include "sim/measure/measures.hpp"

namespace kraftsim::report {

void add_metadata_disks_key(const measure::Measures& measures, nlohmann::ordered_json& run);

}  // namespace kraftsim::report
