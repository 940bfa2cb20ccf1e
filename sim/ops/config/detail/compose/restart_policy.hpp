// How Docker restarts and stops the containers of a Compose service.
// A value that cannot be read becomes a note, not an error, because the rest of the cluster can be imported without it.
#pragma once

#include "sim/ops/config/detail/compose/service.hpp"
#include "sim/ops/config/node_runtime.hpp"

namespace kraftsim::tools::compose {

[[nodiscard]] NodeRuntime service_runtime(const Service& service);

}  // namespace kraftsim::tools::compose
