// Requests: Kafka's ZooKeeperClient above one session: groups of requests in a pipeline.
//
// At most zookeeper.max.in.flight.requests are outstanding; a group is done when all of it is answered; what a lost
// connection left unanswered is sent again once there is one (KafkaZkClient.retryRequestsUntilConnected).
//
// A controller of 2,000,000 partitions reads as many znodes, one after the other. Once it is known how long that takes,
// a hundred of them travel as one, which is a third of the work of simulating it. As long as the server is what they
// wait for, that takes the same time; where it is the network, they go on one by one.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/model/zookeeper/client.hpp"

namespace kraftsim::zookeeper {

class Requests {
 public:
  struct Done {
    std::int64_t group = 0;
    std::vector<Result> results;  // in the order of the requests
  };

  explicit Requests(std::int32_t max_in_flight) : max_in_flight_(max_in_flight) {}

  /// Not empty. Returns the group's number.
  std::int64_t add(std::vector<Request> requests);
  /// Sends what the window allows.
  void pump(Time now, Client& client, ClientEffects& fx);
  /// The group, if this was its last answer.
  std::optional<Done> replied(Time now, std::int64_t xid, const Result& result);
  void lost(std::int64_t xid);
  /// With the session, everything is given up.
  void clear();
  [[nodiscard]] std::size_t in_flight() const { return in_flight_.size(); }

 private:
  struct Group {
    std::vector<Request> requests;
    std::vector<Result> results;
    std::vector<std::size_t> again;  // lost, to be sent first
    std::size_t next = 0;
    std::size_t answered = 0;
    Time begun{};
    Duration each{};               // that a request takes, one by one; zero: not known yet
    bool waits_for_server = true;  // rather than for the network, as far as is known
  };
  struct Sent {
    std::int64_t xid = 0;
    std::int64_t group = 0;
    std::size_t index = 0;
    std::size_t count = 1;  // more: they travel as one
    Time at{};
  };

  [[nodiscard]] static std::size_t travel_together(const Group& group);
  [[nodiscard]] static Request request(const Group& group, const Sent& sent);
  /// Removes the request from those in flight.
  [[nodiscard]] std::optional<Sent> take(std::int64_t xid);

  std::int32_t max_in_flight_;
  std::int64_t last_group_ = 0;
  std::map<std::int64_t, Group> groups_;
  std::deque<Sent> in_flight_;  // in the order of sending, which is the order of the responses
};

}  // namespace kraftsim::zookeeper
