// Writes the engine and release that a scenario was read with into its JSON document, for commands that save a
// scenario: the saved file then reproduces the run without any option.
#pragma once

#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// `scenario` is `document` as read with overrides; the result describes its first metadata mode. A run on a Kafka
/// engine always gets its full release, so that the file does not follow the newest release of a later kraftsim.
void write_engine(const Scenario& scenario, Document& document);

}  // namespace kraftsim::scenario
