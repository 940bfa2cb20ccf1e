// AdminClient: Kafka's administration client, as far as it decides whom to ask when (KafkaAdminClient).
//
// A call goes to one broker. Without an answer in time, or with one that says to try again, it goes to another after a
// pause that doubles; after default.api.timeout.ms it has failed. It must not know what a call says or how it travels.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/cluster/reason.hpp"

namespace kraftsim::cluster {

class AdminClient {
 public:
  static constexpr kraft::Duration kRequestTimeout = std::chrono::seconds(30);  // request.timeout.ms
  using Call = std::uint64_t;
  struct Due {
    std::vector<std::pair<Call, kraft::NodeId>> ask;  // this broker, now
    std::vector<Call> failed;                         // too late for these; `end` them
    std::vector<kraft::NodeId> silent;                // the connections there are to be closed
    std::vector<std::pair<Call, Reason>> timeouts;    // behind `failed` and `silent`; the caller adds the API
  };

  explicit AdminClient(std::vector<kraft::NodeId> brokers) : brokers_(std::move(brokers)) {}

  /// Due at once.
  void submit(kraft::Time now, Call call, kraft::NodeId broker);
  /// Its answer says to try again: at `broker`, or at the next one if none is named.
  void retry(kraft::Time now, Call call, std::optional<kraft::NodeId> broker);
  /// It has been asked of this node and no other.
  void asked(Call call, kraft::NodeId node) { calls_.at(call).broker = node; }
  /// What was asked there is asked again elsewhere. Returns those calls.
  std::vector<Call> connection_lost(kraft::Time now, kraft::NodeId broker);
  [[nodiscard]] Due due(kraft::Time now);
  /// When it was submitted; none if it has ended already.
  std::optional<kraft::Time> end(Call call);

  [[nodiscard]] kraft::Time wake_at() const { return deadlines_.empty() ? kraft::kNever : deadlines_.top().first; }

 private:
  struct State {
    kraft::Time submitted{};
    kraft::NodeId broker{};
    bool asked = false;    // and not answered yet
    kraft::Time deadline{};  // when it is asked or asked again, or the end of the call if that comes first
    int retries = 0;
  };
  static constexpr kraft::Duration kApiTimeout = std::chrono::seconds(60);            // default.api.timeout.ms
  static constexpr kraft::Duration kRetryBackoff = std::chrono::milliseconds(100);    // retry.backoff.ms
  static constexpr kraft::Duration kRetryBackoffMax = std::chrono::milliseconds(1000);  // retry.backoff.max.ms

  void schedule(Call call, State& state, kraft::Time next);
  void retry(kraft::Time now, Call call, State& state, kraft::NodeId broker);
  void drop_stale_deadlines();
  [[nodiscard]] kraft::NodeId after(kraft::NodeId broker) const;

  std::vector<kraft::NodeId> brokers_;
  std::map<Call, State> calls_;
  /// Holds the deadline of every call, and stale entries. Between calls of public functions the top one is not stale.
  using Deadline = std::pair<kraft::Time, Call>;
  std::priority_queue<Deadline, std::vector<Deadline>, std::greater<>> deadlines_;
};

}  // namespace kraftsim::cluster
