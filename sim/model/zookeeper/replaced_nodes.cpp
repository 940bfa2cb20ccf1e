// Nodes that restart with empty disks. An empty server copies the data from its leader, but a majority of empty servers
// can elect one of themselves. Such an ensemble refuses the running brokers, which have seen a later zxid.
#include <algorithm>

#include "sim/model/zookeeper/cluster.hpp"

namespace kraftsim::zookeeper {

void ZookeeperCluster::before_crash(NodeId node, const cluster::CrashFault& how) {
  if (how.wipe) to_wipe_.insert(node);
  if (servers_.contains(node) && how.unsynced_writes() == cluster::Unsynced::kLost) servers_.at(node).abort_write();
  cluster::CrashFault next = how;
  next.wipe = to_wipe_.contains(node);
  data_->before_crash(node, next);
}

void ZookeeperCluster::wipe(NodeId node) {
  wiped_.insert(node);
  if (cluster::is_broker(node)) return brokers_.at(node).wipe();
  servers_.at(node).wipe();
  note_lost_metadata(node);
}

/// Metadata is lost if no disk has it, or if a leader with an incomplete history serves clients.
void ZookeeperCluster::note_lost_metadata(NodeId server) {
  if (has_lost_metadata_) return;
  const Server& stepped = servers_.at(server);
  if (std::ranges::all_of(servers_, [](const auto& each) { return each.second.is_empty(); })) {
    has_lost_metadata_ = true;
    observe(server, cluster::MetadataLost{.records = truth_.commits_after(Zxid{}),
                                          .topics = truth_.counts().topics,
                                          .partitions = truth_.counts().partitions});
  } else if (!stepped.is_empty() && stepped.is_leader() && stepped.last_logged() < truth_.tree().last_zxid() &&
             first_zxid(stepped.epoch()) > truth_.tree().last_zxid()) {
    has_lost_metadata_ = true;
    observe(server, cluster::MetadataLost{.records = truth_.commits_after(stepped.last_logged())});
  }
}

/// A broker that starts creates a new /cluster/id there, which its meta.properties contradicts (KafkaServer.startup).
bool ZookeeperCluster::finds_other_cluster(NodeId broker, NodeId server) const {
  return servers_.at(server).is_serving() && servers_.at(server).is_empty() && !brokers_.at(broker).has_started();
}

}  // namespace kraftsim::zookeeper
