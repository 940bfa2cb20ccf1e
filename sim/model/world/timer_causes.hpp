// TimerCauses: for a trace, the event that set each deadline, and the faults that were in effect until it expired.
// A thread sets its one timer again after every event, to its earliest deadline, so the last setting is not the cause.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/world/event_id.hpp"
#include "sim/model/world/happening.hpp"

namespace kraftsim::world {

/// A deadline is identified by its thread and its time on that thread's clock. Only a traced world records any.
class TimerCauses {
 public:
  /// The event after which a deadline first appeared.
  struct Origin {
    EventId event = 0;
    Time at{};
    std::optional<NodeId> sender{};  // if the event was a message
  };
  struct Fault {
    EventId event = 0;
    Time until{};
    std::vector<NodeId> nodes{};
    std::string text{};
  };

  /// The thread's next timer is for the earliest of these, even if the host rounds it.
  void declare(ThreadOf who, std::span<const Time> deadlines, const Origin& origin);
  void set(ThreadOf who, Time time, Time local_now, const Origin& origin);
  /// Forgets the deadline. None if the timer was set while there was no trace.
  [[nodiscard]] std::optional<Origin> expire(ThreadOf who, Time time);

  void add(Fault fault) { faults_.push_back(std::move(fault)); }
  /// If a message set the deadline: the faults since then on either of its ends, which can have prevented the next one.
  [[nodiscard]] std::vector<Fault> faults_since(const Origin& origin, NodeId receiver) const;

 private:
  struct Deadlines {
    std::map<Time, Origin> origins;
    std::optional<Time> declared;  // the earliest, until the timer is set
    Time timer = kraft::kNever;
    Time earliest = kraft::kNever;  // the deadline for which `timer` was set
  };
  std::map<std::pair<NodeId, ThreadNumber>, Deadlines> threads_;
  std::vector<Fault> faults_;
};

}  // namespace kraftsim::world
