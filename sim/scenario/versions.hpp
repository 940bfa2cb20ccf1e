// The table of Kafka's releases, under the names of this module. It is defined in sim/cluster, because a node can
// change its release during a run.
#pragma once

#include "sim/cluster/versions.hpp"

namespace kraftsim::scenario {

using cluster::first_release_of_key;
using cluster::has;
using cluster::includes;
using cluster::is_release;
using cluster::kafka_versions;
using cluster::kFirstReleaseToUpgradeQuorum;
using cluster::settings_of;
using cluster::version_changes;
using cluster::version_number;
using cluster::VersionChange;

}  // namespace kraftsim::scenario
