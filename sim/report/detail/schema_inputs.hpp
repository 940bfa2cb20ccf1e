// Reports which requests, fields and topic settings of Kafka's schemas a swarm has not varied.
// A name is "Api", "Api.field" or "setting KEY". The fields of an API that is never sent are not listed.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace kraftsim::report {

/// `runs` counts those that varied each input. The text is empty if there are no inputs.
[[nodiscard]] std::string schema_inputs_text(const std::map<std::string, std::uint64_t>& runs);

}  // namespace kraftsim::report
