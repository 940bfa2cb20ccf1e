// The keys of the objects that become a ClusterSpec, and the types that hold their values where a spec has no member.
#pragma once

#include "sim/cluster/spec.hpp"
#include "sim/scenario/keys.hpp"

namespace kraftsim::scenario {

void migration_keys(Keys& keys, cluster::MigrationPlan& plan);
void raft_paper_keys(Keys& keys, cluster::RaftPaperPolicy& policy);

}  // namespace kraftsim::scenario
