// Propagation: how long committed metadata changes take to reach every live broker. A position is a log offset or a
// zxid; a broker that has applied a position has applied all earlier ones.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/host/observation.hpp"

namespace kraftsim::cluster {

class Propagation {
 public:
  /// A position that is not beyond the previous one is ignored.
  void committed(Time now, std::int64_t position);
  /// `done` is when the broker finishes that work, which may be later than now.
  void applied(NodeId broker, std::int64_t position, Time done);
  void set_running(NodeId broker, bool running, Time now);
  void set_fenced(NodeId broker, bool fenced, Time now);
  /// Positions start again, as in a new metadata log.
  void restart_positions();

  /// The oldest change that no live broker lacks any more.
  [[nodiscard]] std::optional<MetadataPropagated> take();
  /// The commit times of the changes that a live broker lacks, the oldest first.
  [[nodiscard]] std::vector<Time> pending() const;

 private:
  struct Broker {
    std::int64_t applied = -1;
    bool running = false;
    bool fenced = true;
    [[nodiscard]] bool is_live() const { return running && !fenced; }
  };
  struct Change {
    std::int64_t position = 0;
    Time committed{};
    Time done{};               // by the last broker so far
    std::int64_t lacking = 0;  // live brokers
  };

  void replace(Broker& broker, const Broker& next, Time at);

  std::map<NodeId, Broker> brokers_;
  std::deque<Change> changes_;  // by position
  std::int64_t live_ = 0;
  std::int64_t last_position_ = -1;
};

}  // namespace kraftsim::cluster
