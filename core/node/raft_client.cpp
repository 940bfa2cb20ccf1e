// Instantiates the Raft client for the replica of core/raft.
#include "core/node/raft_client.hpp"

#include <fmt/format.h>

#include "core/node/raft_client_impl.hpp"

namespace kraft::node {

template class BasicRaftClient<raft::Replica>;

std::string line(const BatchCommitted& batch) {
  return fmt::format("batch [{}..{}) committed queued={} appended={} durable={}", batch.base_offset.value(),
                     batch.end_offset.value(), kraft::line(batch.queued), kraft::line(batch.appended),
                     kraft::line(batch.durable));
}

}  // namespace kraft::node
