// DriverHost: the migration driver of one KRaft controller (core/node), with its session with ZooKeeper and its
// channels to the brokers that still run with ZooKeeper (Kafka's MigrationPropagator).
//
// A value without a pointer to the world: it puts what it wants into an Output.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/node/migration_driver.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/migration/names.hpp"
#include "sim/model/migration/session.hpp"
#include "sim/model/zookeeper/channels.hpp"
#include "sim/model/zookeeper/service_costs.hpp"

namespace kraftsim::migration {

class DriverHost {
 public:
  struct Output {
    zookeeper::Effects fx;                     // to servers and brokers
    std::vector<kraft::node::Migrate> writes;  // for the controller of the same process
    std::vector<kraft::node::MigrationNotice> notices;
    std::string fault;                         // not empty: the process ends
    Duration compute{};                        // on its thread
  };

  DriverHost(NodeId self, std::vector<NodeId> servers, Duration session_timeout, std::int32_t max_in_flight,
             const cluster::ServiceTimes& times, std::uint64_t seed)
      : self_(self),
        seed_(seed),
        costs_(times, kraft::Rng::stream(seed, self.value(), "migration.service")),
        session_(self, std::move(servers), session_timeout, max_in_flight, seed) {}

  /// The process ends if it has not reached ZooKeeper after `patience` (zookeeper.connection.timeout.ms).
  void start(Time now, const kraft::node::MigrationConfig& config, Duration patience, Output& out, Names& names);
  void end();
  void hear(Time now, kraft::node::MigrationInput&& input, Output& out, Names& names);
  void receive(Time now, NodeId from, const zookeeper::Packet& packet, Output& out, Names& names);
  void connection_lost(Time now, const world::ConnectionLost& lost, Output& out, Names& names);
  void timer(Time now, Output& out, Names& names);
  [[nodiscard]] Time wake_at() const;

  /// The broker runs with ZooKeeper, and has answered all that it was told.
  [[nodiscard]] bool has_told(NodeId broker) const {
    return open_.contains(broker) && channels_.has_answered(broker, channels_.last_number());
  }
  /// The broker had no replica at its last full update. Kafka then sends it no LeaderAndIsr request, so it keeps the
  /// replicas whose StopReplica request was lost (MigrationPropagator.sendRPCsToBrokersFromMetadataImage).
  [[nodiscard]] bool may_keep_stray_replicas(NodeId broker) const { return without_full_update_.contains(broker); }
  /// It has since it started.
  [[nodiscard]] bool has_reached_zookeeper() const { return driver_ && connect_by_ == kraft::kNever; }
  /// Its driver may not know what it has written since ZooKeeper last had all metadata.
  [[nodiscard]] bool has_lost_answers() const { return session_.has_lost_answers(); }
  /// nullptr: it takes no part, or is down.
  [[nodiscard]] const kraft::node::MigrationDriver* driver() const { return driver_ ? &*driver_ : nullptr; }
  void reseed(const engine::Reseed& reseed) {
    reseed.apply(seed_);
    costs_.reseed(reseed);
    session_.reseed(reseed);
    if (driver_) driver_->set_rng(kraft::Rng::stream(seed_, self_.value(), "migration.later ids"));
  }

 private:
  struct RequestBatch;

  void step(Time now, kraft::node::MigrationInput&& input, Output& out, Names& names);
  void settle(Time now, Output& out, Names& names);
  void tell(const kraft::node::TellBrokers& what, Output& out, Names& names);
  void add_partition(const kraft::node::TellBrokers& what, const kraft::metadata::TopicPartition& id,
                     zookeeper::TopicNumber topic, const kraft::metadata::Partition& partition, bool changed,
                     RequestBatch& batch);
  static void add_liveness_changes(const kraft::node::TellBrokers& what, Names& names, RequestBatch& batch);
  static void add_removed_replicas(const kraft::node::TellBrokers& what, RequestBatch& batch);
  void send_batch(const kraft::node::TellBrokers& what, RequestBatch&& batch, Output& out);
  /// Those that are told, as the image has them: they run with ZooKeeper and live.
  [[nodiscard]] static std::set<NodeId> listeners(const kraft::metadata::Image& image);

  NodeId self_;
  std::uint64_t seed_;
  zookeeper::ServiceCosts costs_;  // as ZooKeeper's controller has them
  std::int64_t starts_ = 0;
  std::set<kraft::node::MigrationState> worked_in_;  // by this process
  Session session_;
  std::optional<kraft::node::MigrationDriver> driver_;
  Time poll_at_ = kraft::kNever;
  Duration connection_timeout_{};
  Time connect_by_ = kraft::kNever;
  std::vector<kraft::metadata::ZnodeRequest> asked_;
  std::optional<kraft::node::ZnodesAnswered> decoding_;  // for the driver, once its thread has computed so long
  Time decoding_since_{};
  zookeeper::Channels channels_;
  std::set<NodeId> open_;
  std::set<NodeId> without_full_update_;
};

}  // namespace kraftsim::migration
