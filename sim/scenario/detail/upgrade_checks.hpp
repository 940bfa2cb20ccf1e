// The rules for a node's own release, a new voter list, metadata.version and unregistration: in which modes and with
// which releases a scenario can use them. The reader refuses every combination that would not be simulated.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/problems.hpp"

namespace kraftsim::scenario {

using Clusters = std::span<const cluster::ClusterSpec>;

/// The releases and levels that a scenario can name as a metadata.version.
[[nodiscard]] const std::vector<std::string_view>& metadata_versions();

/// Why the release cannot run in that mode. Requires that it cannot.
[[nodiscard]] std::string release_conflict(std::string_view release, cluster::Coordination mode);

// Each returns what is wrong, or nothing.
[[nodiscard]] std::string mistake_in_release(std::string_view release, Clusters clusters);
/// Of any change of the feature levels or the registrations.
[[nodiscard]] std::string mistake_in_admin_change(Clusters clusters);
/// Of a change of a node's quorum files.
[[nodiscard]] std::string mistake_in_quorum_files(Clusters clusters);
[[nodiscard]] std::string mistake_in_voters(std::string_view voters,
                                            const std::function<std::string(const cluster::Target&)>& mistake_in);

/// Checks a request that a broker forwards to the controller. `view` is its object, and `clusters` is not empty.
void check_admin_request(const ObjectView& view, const cluster::QuorumChange& change, Clusters clusters,
                         Problems& problems);
/// Checks the keys of `cluster`.
void check_upgrades(const ObjectView& root, Clusters clusters, Problems& problems);

}  // namespace kraftsim::scenario
