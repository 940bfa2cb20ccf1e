// Describes how two metadata images differ, in terms of the records of their snapshots.
// The text is part of a violation, so it names one record and counts the others.
#pragma once

#include <string>

#include "core/metadata/image.hpp"

namespace kraftsim::check {

/// "it has RECORD, and it lacks RECORD", with the first record of each kind.
[[nodiscard]] std::string image_difference(const kraft::metadata::Image& found, const kraft::metadata::Image& expected);

}  // namespace kraftsim::check
