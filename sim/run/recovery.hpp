// Recovery: when a cluster lives again after the last fault. It does once something is committed and every voter that
// could (it runs, and the leader and it reach each other) has what was committed then. ZooKeeper commits nothing
// while it is idle, so there it is enough that a change could be committed.
#pragma once

#include <optional>
#include <vector>

#include "sim/model/host/control_plane.hpp"

namespace kraftsim::scenario {

class Recovery {
 public:
  /// A fault has struck or ended: whatever was seen before says nothing any more.
  void begin_again() {
    first_.reset();
    live_at_.reset();
  }
  /// Something was committed. `quiet`: no fault lasts or will strike.
  void committed(const cluster::ControlPlane& plane, bool quiet);
  /// After any event in ZooKeeper mode, while no fault lasts or will strike.
  void look_without_commit(const cluster::ControlPlane& plane);

  /// When it lived again; none: not yet.
  [[nodiscard]] std::optional<kraft::Time> live_at(const cluster::ControlPlane& plane) const;
  /// Something was committed after the last fault, whoever has caught up with it.
  [[nodiscard]] bool commits() const { return first_.has_value(); }
  /// The voters that could have caught up with what was committed some ten seconds ago, and have not.
  [[nodiscard]] std::vector<cluster::NodeId> behind(const cluster::ControlPlane& plane) const;

 private:
  struct Mark {
    kraft::Time at{};
    std::int64_t committed = 0;
    bool of_ensemble = false;  // in a migration: a zxid, which cannot be compared with an offset
  };
  [[nodiscard]] static Mark mark(const cluster::ControlPlane& plane);

  std::optional<Mark> first_;  // commit after the last fault
  std::optional<kraft::Time> live_at_;
  Mark newer_;
  Mark older_;
};

}  // namespace kraftsim::scenario
