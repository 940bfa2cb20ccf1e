// Clients: who asks a KRaft cluster for something: people who create and delete topics, an administrator who changes
// the quorum, and the maker of the initial topics, which make the cluster ready.
//
// They are all on one node. Their requests come out as plain data. They must not know what nodes do with what they are
// asked.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/periodic.hpp"
#include "core/node/message.hpp"
#include "sim/model/host/admin_client.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/kraft/host.hpp"
#include "sim/model/world/payload.hpp"

namespace kraftsim::kraft_host {

using cluster::initial_topic_name;

class Clients {
 public:
  struct Request {
    NodeId to;
    world::Channel channel = 0;
    world::PayloadRef payload;
  };
  struct Effects {
    boost::container::small_vector<Request, 2> requests;
    boost::container::small_vector<cluster::OperationDone, 1> done;
    std::vector<cluster::Reason> reasons;
  };

  Clients(const cluster::ClusterSpec& spec, std::uint64_t seed);

  /// `request` replaces the one that the operation describes.
  void submit(world::World& world, const cluster::Operation& operation, const std::vector<Host>& hosts,
              Effects& effects, std::optional<kraft::node::Body> request = {});
  void receive(world::World& world, const kraft::node::Message& answer, const std::vector<Host>& hosts,
               Effects& effects);
  void receive(world::World& world, NodeId from, const cluster::ClusterMetadata& metadata) {
    admin_.receive(world, from, metadata);
  }
  void connection_lost(world::World& world, const world::ConnectionLost& lost, const std::vector<Host>& hosts,
                       Effects& effects);
  void timer(world::World& world, const std::vector<Host>& hosts, Effects& effects);
  [[nodiscard]] Time wake_at() const { return admin_.wake_at(); }
  void reschedule(const kraft::NextRun& next_run) { admin_.reschedule(next_run); }

  /// Goes on with the initial topics, once every broker serves.
  void create_initial_topics(world::World& world, const std::vector<Host>& hosts, Effects& effects);
  /// The client no longer waits for an answer.
  void forget(std::uint64_t operation) {
    static_cast<void>(admin_.end(operation));
    open_.erase(operation);
  }
  [[nodiscard]] bool initial_topics_exist() const { return initial_done_ == initial_.size(); }
  /// Administrators no longer try to change who coordinates.
  void give_up_quorum_changes(Effects& effects);
  /// Ends the operation, if it is still open; `error` is empty for success.
  void finish(std::uint64_t id, const std::string& error, Effects& effects);
  void reseed(const engine::Reseed& reseed) { admin_.reseed(reseed); }

 private:
  void ask(Time now, std::uint64_t id, NodeId broker, const std::vector<Host>& hosts, Effects& effects);
  [[nodiscard]] kraft::node::Body request_for(const cluster::Operation& operation,
                                              const std::vector<Host>& hosts) const;
  [[nodiscard]] static kraft::raft::Body quorum_request(const cluster::QuorumChange& change,
                                                        const std::vector<Host>& hosts);

  struct Open {
    explicit Open(const cluster::Operation& submitted) : operation(submitted) {}
    cluster::Operation operation;
    int attempts = 0;
    std::optional<kraft::node::Body> request{};  // the same at every attempt
    [[nodiscard]] std::string_view api() const;
  };

  cluster::AdminClient admin_;
  std::map<std::uint64_t, Open> open_;  // by correlation id, which is the operation's id
  std::vector<kraft::node::CreateTopicsRequest> initial_;
  NodeId first_added_;  // the brokers from this id on do not run at the start
  std::size_t initial_sent_ = 0;
  std::size_t initial_done_ = 0;
};

}  // namespace kraftsim::kraft_host
