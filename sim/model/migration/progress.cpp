// Read-only queries about a migrating cluster: the conditions that the operator waits for, and the state of each
// node for reports.
#include "sim/model/migration/cluster.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/migration/detail/process_layout.hpp"

namespace kraftsim::migration {

namespace metadata = kraft::metadata;
namespace node = kraft::node;

namespace {

bool is_current(const zookeeper::PartitionState& state, const metadata::Partition& partition) {
  return state.leader_epoch == partition.leader_epoch.value() && std::ranges::is_permutation(state.isr, partition.isr);
}

}  // namespace

bool MigrationCluster::serves(NodeId broker) const {
  if (world_->process(broker) != world::ProcessState::kUp) return false;
  const bool registered = zookeeper_.broker(broker).is_registered();
  if (modes_.at(broker) == Mode::kZookeeper) return registered;
  const auto host = std::ranges::find(kraft_.hosts(), broker, &kraft_host::Host::id);
  const bool runs = host->broker() != nullptr && host->broker()->state() == node::BrokerState::kRunning;
  return runs && (modes_.at(broker) == Mode::kKraft || registered);
}

bool MigrationCluster::all_in_sync() const {
  if (kraft_commands_) {
    const kraft::Ref<metadata::Image> image = latest_image();
    return image != nullptr && std::ranges::all_of(image->topics, [](const auto& topic) {
             return std::ranges::all_of(topic.value.partitions, [](const auto& partition) {
               return partition.value.isr.size() == partition.value.replicas.size();
             });
           });
  }
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  for (const std::int32_t number : tree.children(zookeeper::path(zookeeper::Path::Kind::kTopics))) {
    const zookeeper::TopicNumber topic(number);
    const auto& assignment = zookeeper::as<zookeeper::AssignmentData>(tree.find(zookeeper::topic_path(topic))->data);
    for (std::size_t i = 0; i < assignment.partitions.size(); ++i) {
      const auto* state = tree.find(zookeeper::state_path({topic, static_cast<std::int32_t>(i)}));
      if (state == nullptr || zookeeper::as<zookeeper::PartitionState>(state->data).isr.size() !=
                                  assignment.partitions[i].size()) {
        return false;
      }
    }
  }
  return true;
}

bool MigrationCluster::writes_to_both() const {
  if (!active_ || !kraft_commands_ || !is_controller(*active_)) return false;
  const node::MigrationDriver* const driver = drivers_.at(*active_).driver();
  return driver != nullptr && driver->state() == node::MigrationState::kDualWrite && latest_image() != nullptr;
}

cluster::MetadataLost MigrationCluster::only_in_kraft() const {
  if (last_image_ == nullptr) return {};
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  cluster::MetadataLost lost{.records = behind_};
  for (const auto& [id, topic] : last_image_->topics) {
    const auto number = names_.find_topic(topic.name);
    const zookeeper::Znode* const znode = number ? tree.find(zookeeper::topic_path(*number)) : nullptr;
    if (znode == nullptr) ++lost.topics;
    const std::int64_t kept =
        znode == nullptr ? 0 : std::ssize(zookeeper::as<zookeeper::AssignmentData>(znode->data).partitions);
    lost.partitions += std::max<std::int64_t>(0, std::ssize(topic.partitions) - kept);
    for (const auto& [index, partition] : topic.partitions) {
      if (index.value() >= kept) continue;
      const zookeeper::Znode* const state = tree.find(zookeeper::state_path({*number, index.value()}));
      if (state == nullptr || !is_current(zookeeper::as<zookeeper::PartitionState>(state->data), partition)) {
        ++lost.partition_states;
      }
    }
  }
  return lost;
}

cluster::ControlPlane::Progress MigrationCluster::progress() const {
  return kraft_commands_ ? kraft_.progress() : zookeeper_.progress();
}

cluster::ControlPlane::MoveCounts MigrationCluster::move_counts(NodeId controller) const {
  const metadata::Image& image = *std::ranges::find(kraft_.hosts(), controller, &kraft_host::Host::id)->image();
  MoveCounts counts{.state = static_cast<std::int64_t>(image.migration)};
  counts.brokers = std::ranges::count_if(image.brokers, [](const auto& each) { return each.value.is_migrating; });
  const node::MigrationDriver* const driver = drivers_.at(controller).driver();
  const bool reports = kraft_.active_controller() == controller && driver != nullptr && driver->reported();
  if (reports) counts.write_lag = image.last_offset() - *driver->reported();
  return counts;
}

std::vector<cluster::ControlPlane::NodeState> MigrationCluster::node_states(Counts detail) const {
  std::vector<NodeState> states;
  for (NodeState& state : kraft_.node_states(detail)) {
    const bool here = !cluster::is_broker(state.node) || modes_.at(state.node) == Mode::kKraft;
    if (here) states.push_back(std::move(state));
  }
  for (NodeState& state : zookeeper_.node_states(detail)) {
    const bool here = !cluster::is_broker(state.node) || modes_.at(state.node) != Mode::kKraft;
    if (here) states.push_back(std::move(state));
  }
  for (NodeState& state : states) {
    state.is_active_controller = state.node == active_;
    if (state.counts && is_controller(state.node)) state.move = move_counts(state.node);
  }
  std::ranges::sort(states, {}, &NodeState::node);
  return states;
}

std::vector<std::string> MigrationCluster::describe() const {
  std::vector<std::string> lines = kraft_.describe();
  for (std::string& line : zookeeper_.describe()) lines.push_back(std::move(line));
  return lines;
}

}  // namespace kraftsim::migration
