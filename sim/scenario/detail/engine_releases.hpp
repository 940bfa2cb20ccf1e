// Completes a cluster on the Kafka engine with the releases that its nodes run, once its faults are known.
// engine_checks.hpp then validates each of them.
#pragma once

#include <span>

#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

/// Sets `engine_releases`. If nodes differ in their release or change it, or if metadata.version is finalized, it also
/// sets `metadata_version`, so that the feature levels follow the releases. A native cluster is left alone.
void complete_engine_releases(cluster::ClusterSpec& spec, std::span<const cluster::Fault> faults);

}  // namespace kraftsim::scenario
