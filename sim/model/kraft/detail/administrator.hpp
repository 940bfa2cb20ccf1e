// draw_call: what an administrator asks for next, drawn from all that a controller decides on.
//
// Mostly calls that make sense, for whoever draws them has looked at the metadata; they may have changed since. Topics
// that a scenario starts with are left alone: producers may write to them, and count on their settings.
#pragma once

#include "core/base/rng.hpp"
#include "core/metadata/image.hpp"
#include "core/node/message.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::kraft_host {

/// With `throttle_bytes`, the call throttles a reassignment of all topics (kafka-reassign-partitions --throttle): one
/// request sets each topic's list of throttled replicas, which has about so many bytes.
[[nodiscard]] kraft::node::Body draw_call(const kraft::metadata::Image& image, const cluster::AdministrationLoad& load,
                                          kraft::Rng& rng);

}  // namespace kraftsim::kraft_host
