// What can be asked of a node's place without knowing the rest of the cluster.
#include "sim/model/kraft/host.hpp"

#include <algorithm>

namespace kraftsim::kraft_host {

kraft::DirectoryId Host::log_dir(std::int32_t number) const {
  kraft::DirectoryId directory = key().directory_id;
  directory.high += static_cast<std::uint64_t>(number) - 1;
  return directory;
}

std::vector<kraft::DirectoryId> Host::log_dirs() const {
  std::vector<kraft::DirectoryId> working;
  const bool named = spec->log_dirs > 1 || names_log_dir;
  for (std::int32_t number = 1; named && number <= spec->log_dirs; ++number) {
    if (!failed_log_dirs.contains(number)) working.push_back(log_dir(number));
  }
  return working;
}

void Host::replace_disk() {
  disk.wipe();
  space_is_replaced = true;
  failed_log_dirs.clear();
  clean_shutdown.reset();
}

const HostedReplica* leader_of(const std::vector<Host>& hosts) {
  const HostedReplica* best = nullptr;
  for (const Host& host : hosts) {
    const HostedReplica* replica = host.replica();
    if (replica == nullptr || replica->role() != kraft::raft::Role::kLeader) continue;
    if (best == nullptr || replica->epoch() > best->epoch()) best = replica;
  }
  return best;
}

bool runs(const Host& host) {
  return host.broker() != nullptr && host.broker()->state() == kraft::node::BrokerState::kRunning;
}

}  // namespace kraftsim::kraft_host
