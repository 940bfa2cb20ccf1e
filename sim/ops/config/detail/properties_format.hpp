// Tells a Kafka server's properties file from those of ZooKeeper, clients and other services, by its keys.
// A client's file must never count as a broker.
#pragma once

#include "sim/ops/config/input_format.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {

[[nodiscard]] InputFormat properties_format(const Properties& settings);

}  // namespace kraftsim::tools
