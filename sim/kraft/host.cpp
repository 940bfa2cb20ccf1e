// What can be asked of a node's place without knowing the rest of the cluster.
#include "sim/kraft/host.hpp"

#include <algorithm>

namespace kraftsim::kraft_host {

const kraft::metadata::Image* Host::image() const {
  if (const auto* c = controller()) return c->committed_image().get();
  if (const auto* threads = get_if<BrokerThreads>(&process.above)) return threads->loader.image().get();
  return nullptr;
}

Time Host::wake_at() const {
  if (const auto* c = controller()) return std::min(replica()->wake_at(), c->wake_at());
  return std::min(replica()->wake_at(), broker()->wake_at());
}

kraft::raft::ReplicaKey Host::key() const { return key_of(id, disk.generation()); }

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

kraft::raft::ReplicaKey key_of(NodeId id, std::uint64_t disk) {
  return {id, kraft::DirectoryId{0x6b72616674736964U, (disk << 32U) | static_cast<std::uint64_t>(id.value())}};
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
