// Process: one node's process and the machine under it: whether it runs, and its threads; for each of these what waits
// for it, until when it computes, what it is writing, which timer it has set. Of several nodes that live in one process
// each has a Process; the World does to all of them what it does to one.
//
// A thread is one queue with one server. It takes the next thing when its process is up, its own last work is done and
// it is not blocked on a write; the completion of a write comes before anything in its queue. The World moves it; it
// knows no event queue.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/world/event_id.hpp"
#include "sim/model/world/clock.hpp"
#include "sim/model/world/disk.hpp"
#include "sim/model/world/event.hpp"
#include "sim/model/world/fifo.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/process_state.hpp"
#include "sim/model/world/profile.hpp"

namespace kraftsim::world {

/// Something that waits for its turn.
struct Waiting {
  EventId event = 0;           // that brought it
  What what;
  ConnectionRef connection{};  // of the client: void once it has closed that one; generation 0: nobody's
  std::uint32_t timer = 0;     // for TimerFired: void once the timer was set anew
};

struct Thread {
  enum class Write : std::uint8_t { kNone, kInFlight, kDone };

  Time busy_until{};
  Fifo<Waiting> inbox;
  ThreadNumber number = 0;
  bool cpu_free_armed = false;
  bool is_monotonic = false;  // see World::use_monotonic_clock
  Write write = Write::kNone;
  bool write_synced = false;
  EventId write_event = 0;
  EventId last_event = 0;    // in which it did something
  std::uint32_t coming = 0;  // things that other threads will have for it
  Time last_promised{};      // when the last of them comes: what is promised later does not come before

  // The timer keeps one entry in the event queue. Setting it later leaves the entry, which is moved when it surfaces:
  // a timer that is pushed back with every message costs no queue operation.
  Time timer_at = kraft::kNever;        // by the thread's own clock
  Time timer_entry_at = kraft::kNever;
  Time suspended_at = kraft::kNever;  // see World::suspend
  Duration skipped{};                 // by the suspensions that have ended
  engine::Handle timer_entry;
  std::uint32_t timer = 0;  // counts settings
  std::uint8_t timer_first_percent = 0;  // see World::check_timer_first; 0: in the order of arrival
  Time slowed_until{};       // see World::note_slowed
  Duration slowed_by{};

  /// Something could be dealt with, were the processor free.
  [[nodiscard]] bool has_work() const {
    return write == Write::kDone || (write == Write::kNone && !inbox.empty());
  }
  void end() {
    busy_until = Time{};
    inbox.clear();
    cpu_free_armed = false;
    write = Write::kNone;
    coming = 0;
    last_promised = Time{};
    timer_at = kraft::kNever;
    ++timer;
    timer_first_percent = 0;
  }
  /// Moves the expired timers to the front of the inbox, or else to its back.
  void move_timers(bool to_front) {
    Fifo<Waiting> first;
    Fifo<Waiting> last;
    while (!inbox.empty()) {
      Waiting item = inbox.pop();
      (holds_alternative<TimerFired>(item.what) == to_front ? first : last).push(std::move(item));
    }
    while (!first.empty()) inbox.push(first.pop());
    while (!last.empty()) inbox.push(last.pop());
  }
};

struct Process {
  // The members that every event reads come first, to share cache lines.
  NodeId node;
  std::uint32_t machine = 0;       // its index in the world
  std::int32_t cpu_percent = 100;  // of the time that work takes by itself
  ProcessState state = ProcessState::kDown;
  bool machine_up = true;
  Time paused_until{};
  Time resumed{};  // after the last pause: what came before, the process has seen only then
  /// When each boot ended: nothing that was to depart later was ever sent. The last one is the present boot.
  std::vector<Time> ends{kraft::kNever};
  Clock clock;
  Clock monotonic_clock;  // it drifts with `clock`, but is never set
  std::array<Thread, kThreads> threads;

  std::vector<NodeId> together;  // all nodes that live in this process, this one included, in ascending order
  Disk disk;
  std::int32_t own_drift_ppm = 0;  // of the clock when no fault disturbs it
  bool listening = true;           // see World::set_listening
  Address address = 0;
  Time kernel_lost{Duration(-1)};  // when its sockets last vanished, with the machine or with the pod
  bool start_wanted = false;
  std::optional<std::uint32_t> stopping_boot{};  // that was last asked to stop
  bool supervised = false;
  bool held = true;                 // see World::hold
  bool restarted_in_place = false;  // the latest start was World::restart
  std::optional<Time> planned_start{};  // see World::plan_start
  Time power_returns{};                 // while the machine has no power; kNever: by no fault's end
  Time starts_at{};                 // with start_wanted: when the start-up delay ends
  Time start_paused_until{};
  bool lacks_disk = false;  // down because its disk refused it
  bool crash_untold = false;  // a start waits until the host has been told
  ConnectionLimits limits{};
  std::optional<ThreadNumber> blocked_thread{};  // see World::block_appends

  Process(NodeId id, const Disk& its_disk) : node(id), together{id}, disk(its_disk) {
    for (ThreadNumber number = 0; number < kThreads; ++number) threads[number].number = number;
  }

  [[nodiscard]] std::uint32_t boot() const { return static_cast<std::uint32_t>(ends.size() - 1); }
  [[nodiscard]] bool departed(std::uint32_t of_boot, Time departs) const { return departs <= ends[of_boot]; }
  /// When what the thread wants next can begin.
  [[nodiscard]] Time ready_at(const Thread& thread, Time now) const {
    return std::max(now, std::max(thread.busy_until, paused_until));
  }
  /// When all that its threads have begun is done.
  [[nodiscard]] Time all_ready_at(Time now) const {
    Time ready = std::max(now, paused_until);
    for (const Thread& thread : threads) ready = std::max(ready, thread.busy_until);
    return ready;
  }
  [[nodiscard]] bool can_act(const Thread& thread, Time now) const {
    return state == ProcessState::kUp && thread.busy_until <= now;
  }
  /// Nothing is in the way of dealing with something new at once.
  [[nodiscard]] const Clock& clock_of(const Thread& thread) const {
    return thread.is_monotonic ? monotonic_clock : clock;
  }
  [[nodiscard]] bool is_idle(const Thread& thread, Time now) const {
    return can_act(thread, now) && thread.write == Thread::Write::kNone && thread.inbox.empty();
  }

  /// The process is gone, and what it knew. `sent_until`: what departs later is never sent.
  void end(Time sent_until) {
    ends.back() = sent_until;
    ends.push_back(kraft::kNever);
    state = ProcessState::kDown;
    start_wanted = false;
    listening = true;
    paused_until = Time{};
    for (Thread& thread : threads) thread.end();
    if (blocked_thread) threads[*blocked_thread].write = Thread::Write::kInFlight;
  }

  /// What its threads had still to do, they do after the pause. What they were to send meanwhile leaves on time
  /// nevertheless: at most one happening's worth of messages, in flight as it were.
  void pause_until(Time now, Time until) {
    const Time from = state == ProcessState::kPaused ? paused_until : now;
    for (Thread& thread : threads) {
      if (thread.busy_until > now && until > from) thread.busy_until += until - from;
    }
    paused_until = std::max(paused_until, until);
    state = ProcessState::kPaused;
  }
  /// The pause is over sooner than it was to be; so is the work that it had put off.
  void resume(Time now) {
    for (Thread& thread : threads) {
      if (thread.busy_until > paused_until) thread.busy_until = now + (thread.busy_until - paused_until);
    }
    paused_until = now;
  }
};

}  // namespace kraftsim::world
