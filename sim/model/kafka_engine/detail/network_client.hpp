// The requests of an external Raft client, handled as Kafka's InterBrokerSendThread and NetworkClient handle them.
//
// A connection carries one request at a time, and later ones wait behind it. A request that is not sent or answered
// within the request timeout fails. When a connection is lost or times out, all of its requests fail.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/kafka_engine/detail/message_codec.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {

class NetworkClient {
 public:
  explicit NetworkClient(kraft::Duration request_timeout) : request_timeout_(request_timeout) {}

  /// Returns true if the caller is to send the request now. `after_sync`: it leaves only when the disk is done.
  [[nodiscard]] bool submit(kraft::Time now, const WireRequest& request, bool after_sync);
  /// Restarts the timeouts of the requests that waited for the disk.
  void synced(kraft::Time now);

  /// Removes the request that this response answers, and adds the next one of its connection to `sends`. Returns none
  /// if the request has failed already.
  [[nodiscard]] std::optional<WireRequest> complete(kraft::Time now, const kraft::raft::Message& response,
                                                    std::vector<kraft::raft::Message>& sends);
  void lose(Connection connection);
  /// Fails the requests that have timed out, and adds the connections that must be closed to `timed_out`.
  void expire(kraft::Time now, std::vector<Connection>& timed_out);

  /// The next failed request that the Raft client has not been told of.
  [[nodiscard]] std::optional<WireRequest> take_failed();
  [[nodiscard]] kraft::Time deadline() const;

 private:
  struct Pending {
    WireRequest request{};
    kraft::Time deadline{};
    bool after_sync = false;
  };

  kraft::Duration request_timeout_;
  std::map<Connection, std::deque<Pending>> pending_;  // the first of each connection is in flight
  std::deque<WireRequest> failed_;
};

}  // namespace kraftsim::external
