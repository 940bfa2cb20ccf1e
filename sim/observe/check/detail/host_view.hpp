// Reads the NodeView of a host, either from scratch or by updating the previous one.
// Both compare the node's actual state. Neither relies on the code under test to report a change.
#pragma once

#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

[[nodiscard]] NodeView view_of(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host);

/// Makes `view` equal to `view_of(cluster, host)`, and returns the `differences` from its previous value.
[[nodiscard]] Facets update_view(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host, NodeView& view);

}  // namespace kraftsim::check
