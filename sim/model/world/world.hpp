// World: machines, their processes and disks, and the network between them, under one simulated clock. A value.
//
// How a host drives it:
//
//   while (const Happening* h = world.advance(until)) {
//     // let the node deal with it: step the protocol object, then tell the world what that took and what it wants
//     world.occupy(node, service_time);        // CPU; everything below starts when it is spent
//     world.request(node, peer, payload);      // or respond(...)
//     world.write(node, bytes, sync);          // the thread blocks until WriteDone
//     world.set_timer(node, at);
//   }
//
// A process has a few threads. Each is one queue: it deals with one happening at a time; what comes meanwhile waits, in
// order. Which thread a message is for, its channel says. A paused process (GC) deals with nothing, while its kernel
// still accepts connections and data. A crashed one loses its queues, its connections are reset, and what it had not
// yet sent is never sent. Machines may be shared, and then their cores are, too.
//
// One entry of the event queue per message, timer, disk completion, connection attempt, fault: an idle thread deals
// with a message in the very event of its arrival. It must not know Raft, Kafka or ZooKeeper.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/model/world/queue.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/world/trace.hpp"
#include "sim/model/world/event.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/impairments.hpp"
#include "sim/model/world/inspection.hpp"
#include "sim/model/world/network.hpp"
#include "sim/model/world/obstruction.hpp"
#include "sim/model/world/payload.hpp"
#include "sim/model/world/process.hpp"
#include "sim/model/world/process_table.hpp"
#include "sim/model/world/profile.hpp"
#include "sim/model/world/timer_causes.hpp"

namespace kraftsim::world {

struct WorldOptions {
  std::uint64_t seed = 0;
  bool shuffle_ties = false;
  bool trace = false;
  LinkProfile link{};            // between any two nodes, unless set_link says otherwise
  ConnectionProfile connection{};
  std::array<ThreadNumber, kChannels> served_by{};  // the thread that reads and writes each channel, at both ends
};

/// What a client knows of its connection to one peer.
struct ConnectionStatus {
  bool is_ready = false;
  bool is_connecting = false;
  bool is_negotiating = false;  // it is connecting, and the server's kernel has accepted the connection
  bool is_stalled = false;  // it is established, and data wait for a retransmission
  Time retry_at{};  // the end of the reconnect backoff after the latest failure
};

class World {
 public:
  explicit World(const WorldOptions& options);

  // ---- building ----
  /// Node ids are small non-negative integers. A node starts down; `start` it.
  void add_node(NodeId node, const DiskProfile& disk);
  /// The node's process moves to the machine of `other`; each has one of its own at first.
  void share_machine(NodeId node, NodeId other);
  /// The node moves into the process of `other`: they start, pause and crash together, on one machine and by one clock.
  void share_process(NodeId node, NodeId other);
  /// Who lives in the node's process, or with `machine` on its machine; the node is among them. In ascending order.
  [[nodiscard]] const std::vector<NodeId>& sharing(NodeId node, bool machine = false) const;
  /// Of the node's machine. While more threads compute there than it has cores, each takes as much longer. 0, as it is
  /// at first: there are always enough. `percent`: how long work takes there; 200 is twice its own time, because other
  /// programs use the cores, too.
  void set_cores(NodeId node, std::int32_t cores, std::int32_t percent = 100);
  /// One direction.
  void set_link(NodeId from, NodeId to, const LinkProfile& link);

  // ---- time ----
  /// Processes events until one concerns a host, and returns it; nullptr once the next event is later than `until` (the
  /// clock then reads `until`) or there is none. The result is valid until the next call.
  const Happening* advance(Time until);
  [[nodiscard]] Time now() const { return now_; }
  /// What the node's own clock reads.
  [[nodiscard]] Time local_now(ThreadOf who) const { return local_now(at(who.node), at(who.node).threads[who.thread]); }
  /// Tells `Due{kind, value}` at `at`, among events of that time at `place` if one is given; the returned handle
  /// cancels it.
  engine::Handle schedule(Time at, std::uint32_t kind, std::uint64_t value,
                          std::optional<engine::Place> place = std::nullopt);
  /// The event that was scheduled last.
  [[nodiscard]] EventId last_scheduled() const { return queue_.last_id(); }
  bool cancel(engine::Handle& handle);

  // ---- what a process does (about the node whose happening was told last, or any that is up) ----
  /// Dealing with the present happening takes `cpu`. Adds up when called more than once.
  void occupy(ThreadOf thread, Duration cpu);
  /// Thread `from` of the same process has something for this one. True: it goes on with that at once, and begins when
  /// `from` has done what it is at. False: it will be told `HandedOver` when its turn comes.
  [[nodiscard]] bool take_over(ThreadOf thread, ThreadNumber from);
  /// What the thread does next begins when `other` of the same process has done what it is at.
  void wait_for(ThreadOf thread, ThreadNumber other);
  /// When the thread is done with the work that it has been given.
  [[nodiscard]] Time done_at(ThreadOf thread) const {
    return at(thread.node).ready_at(at(thread.node).threads[thread.thread], now_);
  }
  /// Something waits for the thread to be done with what it is at.
  [[nodiscard]] bool is_waited_for(ThreadOf thread) const {
    return !at(thread.node).threads[thread.thread].inbox.empty();
  }
  /// On the node's own connection to `to`, which is made first if there is none. Lost if the connection breaks.
  void request(NodeId from, NodeId to, PayloadRef payload, Channel channel = 0);
  /// On the connection that `to` made to the node: the one of that generation (`Arrived` tells it), or, if 0, the one
  /// that stands. Dropped if that is gone.
  void respond(NodeId from, NodeId to, PayloadRef payload, Channel channel = 0, std::uint32_t generation = 0);
  /// Establishes the connection at once, as if it had been in use all along, unless it is open or being opened.
  void assume_connected(NodeId client, NodeId server, Channel channel);
  /// Whether `respond` would send on the connection of that generation.
  [[nodiscard]] bool is_served(NodeId server, NodeId client, Channel channel, std::uint32_t generation) const;
  /// Closes the connections of the channels that this thread serves, in both roles. The process goes on.
  void stop_serving(ThreadOf thread);
  /// Closes the node's own connection to `peer` on that channel; nothing more comes out of it.
  void disconnect(NodeId node, NodeId peer, Channel channel = 0);
  /// Disconnects, and returns true, if that connection was established to an earlier process of the peer.
  bool disconnect_if_stale(NodeId node, NodeId peer, Channel channel);
  [[nodiscard]] ConnectionStatus connection_status(NodeId node, NodeId peer, Channel channel) const;
  /// Drops the requests that wait for that connection to be established. The attempt continues.
  void withdraw_unsent(NodeId node, NodeId peer, Channel channel);
  /// Nothing was answered there for `waited`. Closes the connection if it has stood for that long. A younger one stays,
  /// and one that is being made is finished, but requests that wait for it are dropped. Kafka's NetworkClient does the
  /// same.
  void give_up(NodeId node, NodeId peer, Channel channel, Duration waited);
  /// Starts when the CPU is done; the thread deals with nothing else until `WriteDone`.
  void write(ThreadOf thread, std::int64_t bytes, bool sync);
  /// `TimerFired` as soon as the node's clock reads `at`; replaces the one before; kNever: none.
  void set_timer(ThreadOf thread, Time at);
  /// Until the process ends, this thread handles a timer that expired during a pause before the queued messages with
  /// this probability, and otherwise after them.
  void check_timer_first(ThreadOf thread, std::uint8_t percent = 100) {
    running(thread.node).threads[thread.thread].timer_first_percent = percent;
  }
  /// The thread reads System.nanoTime(), which `jump_clock` does not affect. Call it before the thread sets a timer.
  void use_monotonic_clock(ThreadOf thread, bool uses) {
    running(thread.node).threads[thread.thread].is_monotonic = uses;
  }
  /// When the node's last pause ended, or 0.
  [[nodiscard]] Time resumed_at(NodeId node) const { return at(node).resumed; }
  /// While a node does not listen, connections to it are refused. Every process listens at first.
  void set_listening(NodeId node, bool listening) { at(node).listening = listening; }
  /// Replaces `ConnectionProfile::limits` for the connections that this node opens or accepts from now on.
  void set_limits(NodeId node, const ConnectionLimits& limits) { at(node).limits = limits; }
  /// Treats the world as if `age` had passed at `at`, without events: the connections that were last used before then
  /// have been idle for that much longer.
  void age_connections(Time at, Duration age) {
    aged_at_ = at;
    age_ = age;
  }

  // ---- faults: of a process, whichever of its nodes is named; of disks and links, of that node alone ----
  /// Starts a process that is down: `Started` is told now or as soon as it can be, for each of its nodes. For none of
  /// them if one cannot read its disk, or is still there.
  void start(NodeId node);
  /// As `start`, but by the supervisor, which keeps the pod or host.
  void restart(NodeId node);
  /// From now on a process stays kDown for this long after `start`, scaled by the speed of its CPU.
  void set_start_delay(Duration delay) { start_delay_ = delay; }
  [[nodiscard]] Duration start_delay() const { return start_delay_; }
  /// The process is launched and does not run yet. `crash` ends it as it ends one that runs, and `pause` delays it.
  [[nodiscard]] bool is_starting(NodeId node) const;
  /// The process runs, is paused or is starting.
  [[nodiscard]] bool exists(NodeId node) const;
  /// Ends a process that is starting, without `Crashed`.
  void abort_start(NodeId node);
  void set_supervised(NodeId node, bool supervised) { at(node).supervised = supervised; }
  [[nodiscard]] bool is_supervised(NodeId node) const { return at(node).supervised; }
  /// The supervisor leaves the process alone until its next start. So it does before the first.
  void hold(NodeId node);
  [[nodiscard]] bool is_held(NodeId node) const { return at(node).held; }
  /// The node is down and its supervisor will restart it.
  [[nodiscard]] bool awaits_restart(NodeId node) const;
  /// A fault or an operator will start the process at `time`, and no other may do so earlier. kNever: it was stopped
  /// for good. Any start forgets the plan.
  void plan_start(NodeId node, std::optional<Time> time);
  [[nodiscard]] std::optional<Time> planned_start(NodeId node) const { return at(node).planned_start; }
  /// The machine has power, and no later start is planned.
  [[nodiscard]] bool may_start(NodeId node) const;
  /// Kills the process: its kernel resets its connections. With `machine`, the whole machine is gone and resets
  /// nothing; `Crashed` is then also told of a process that had ended before, whose page cache is lost now.
  void crash(NodeId node, bool machine = false);
  /// When `restore_power` has an effect on the node's machine.
  [[nodiscard]] Time power_returns(NodeId node) const { return has_power(node) ? Time{} : at(node).power_returns; }
  void set_power_return(NodeId node, Time time);
  void restore_power(NodeId node);
  /// The node has ended of its own will (after a clean shutdown): as a crash, but nothing is lost. No `Crashed`. Others
  /// in its process go on.
  void stop(NodeId node);
  /// The node's present process has been asked to stop.
  void announce_stop(NodeId node) { at(node).stopping_boot = at(node).boot(); }
  [[nodiscard]] bool is_stopping(NodeId node) const {
    return exists(node) && at(node).stopping_boot == at(node).boot();
  }
  /// Freezes the process for `length`; overlapping pauses end with the last.
  void pause(NodeId node, Duration length);
  /// Cuts one direction of a link; cuts count, so that each needs a heal of its own.
  void cut(NodeId from, NodeId to);
  void heal(NodeId from, NodeId to);
  [[nodiscard]] bool is_cut(NodeId from, NodeId to) const;
  /// Drops the client's packets on its connections to the server. Blocks count, as cuts do.
  void block(NodeId client, NodeId server);
  void unblock(NodeId client, NodeId server);
  [[nodiscard]] bool is_blocked(NodeId client, NodeId server) const { return network_.is_blocked(client, server); }
  /// Neither a cut nor a blocked port stops the client's requests to the server, or their responses.
  [[nodiscard]] bool reaches(NodeId client, NodeId server) const {
    return !is_cut(client, server) && !is_cut(server, client) && !is_blocked(client, server);
  }
  [[nodiscard]] LinkCondition link_condition(NodeId from, NodeId to) const { return network_.condition(from, to); }
  /// The latency of one message on the link without its damages.
  [[nodiscard]] Duration draw_latency(NodeId from, NodeId to, kraft::Rng& rng) const {
    return network_.link_profile(from, to).latency.sample(rng);
  }
  [[nodiscard]] std::vector<Duration> link_busy_times() const { return network_.busy_times(); }
  /// Neither DNS nor a damage of the link keeps `client` from opening a connection. Cuts are not considered.
  [[nodiscard]] bool can_connect(NodeId client, NodeId server) const;
  /// Neither cut nor damaged, and `from` resolves the present address of `to`.
  [[nodiscard]] bool is_whole(NodeId from, NodeId to) const;
  /// Every later write, fsync of the node takes this much longer than it does by itself. An all-zero profile ends that.
  void slow_disk(NodeId node, const DiskProfile& extra);
  /// No write of the node is completed in the next `length`, one in flight included.
  void stall_disk(NodeId node, Duration length);
  [[nodiscard]] bool has_power(NodeId node) const { return at(node).machine_up; }
  [[nodiscard]] const Disk& disk(NodeId node) const { return at(node).disk; }
  /// The node's page cache is full: this thread, which must have no write of its own, handles nothing until
  /// `resume_appends`. That includes later processes on the node.
  void block_appends(ThreadOf thread);
  void resume_appends(NodeId node);
  [[nodiscard]] bool appends_blocked(NodeId node) const { return at(node).blocked_thread.has_value(); }
  /// From now on the disk refuses that; kNone ends it. Whoever is refused a write dies of it once the disk has
  /// answered; whoever is refused to read its disk does not start.
  void fail_disk(NodeId node, DiskError error);
  /// Whether a write that is not waited for is refused; one that is (`write`) is dealt with here.
  [[nodiscard]] bool refuses_write(NodeId node) const;
  /// Kills the process whose disk has refused it.
  void die_of_disk(NodeId node);
  /// Whether the node is down because its disk refused it, and waits for it to be put right.
  [[nodiscard]] bool lacks_disk(NodeId node) const;
  /// The node's clock is set forward, or back if `by` is negative.
  void jump_clock(NodeId node, Duration by);
  /// From now on the node's clock, by itself, gains so much; a negative number loses.
  void drift_clock(NodeId node, std::int32_t ppm);
  /// For the time being it gains so much instead; none: as by itself again.
  void disturb_clock(NodeId node, std::optional<std::int32_t> ppm);
  /// Damages one direction of a link until it is mended.
  [[nodiscard]] DamageId damage_link(NodeId from, NodeId to, const LinkDamage& damage);
  void mend_link(NodeId from, NodeId to, DamageId damage);
  /// Every start of the node gives it a new address, except the first and those by `restart`.
  void use_new_addresses(NodeId node) { names_.use_new_addresses(node); }
  /// See NameService::age_lookups.
  void age_lookups(Time at, Duration age) { names_.age_lookups(at, age); }
  [[nodiscard]] Address address(NodeId node) const { return at(node).address; }
  /// Whether the node's process can resolve its own name now.
  [[nodiscard]] bool resolves_own_name(NodeId node) {
    return names_.look_up(resolver(node), node, now_).address.has_value();
  }
  /// Whether DNS lookups of the node's name fail.
  void fail_name(NodeId node, bool failing) { names_.set_failing(node, failing); }
  /// The connection attempts that DNS has made fail since the last call.
  [[nodiscard]] std::vector<NameFailure> take_name_failures() { return std::exchange(name_failures_, {}); }
  [[nodiscard]] bool has_name_failures() const { return !name_failures_.empty(); }
  /// From now on, whatever the node's processes do takes `percent` of its own time: 200 is half as fast, 100 as before.
  void slow_cpu(NodeId node, std::int32_t percent);
  [[nodiscard]] ProcessState process(NodeId node) const { return at(node).state; }
  /// What has become of processes since the last call, in order.
  [[nodiscard]] std::vector<ProcessChange> take_process_changes() { return std::exchange(changes_, {}); }
  [[nodiscard]] bool has_process_changes() const { return !changes_.empty(); }
  /// The links and disks that have changed since the last call. A stall ends without an event, so call it then too.
  [[nodiscard]] Impairments take_impairments();
  /// Which of the node's processes it is that runs, or will run next, by number.
  [[nodiscard]] std::size_t boot(NodeId node) const { return at(node).ends.size(); }
  /// Something makes the node slower than it is by itself.
  [[nodiscard]] bool is_slowed(NodeId node) const;
  /// How long work that takes `cpu` by itself takes the process now, on a core that nobody else uses.
  [[nodiscard]] Duration at_its_pace(NodeId node, Duration cpu) const { return at_its_pace(at(node), cpu); }

  /// From now on the world notes what it drops or delays. The caller empties the list.
  void note_obstructions() { notes_obstructions_ = true; }
  [[nodiscard]] std::vector<Obstruction>& obstructions() { return obstructions_; }

  // ---- the end of faults, however many there were ----
  /// The node is as good as new: its pause ends, its disk and CPU are as fast as ever, its clock runs at the right
  /// pace. So are the disks of others in its process, without which it could not start. What is down stays down.
  void mend(NodeId node);
  /// One direction of a link, without its cuts and damages.
  void mend(NodeId from, NodeId to);

  // ---- skipping time (suspension.cpp) ----
  /// Stops the clocks of these threads, also in later processes, so that their timers no longer expire. They still
  /// handle what reaches them.
  void suspend(std::span<const ThreadOf> threads);
  /// Their clocks continue where they stopped. The connections that they have used since `used_since` count as having
  /// been used all along; the others have aged.
  void resume(std::span<const ThreadOf> threads, Time used_since);
  /// How far suspensions have put the thread's clock behind.
  [[nodiscard]] Duration skipped(ThreadOf who) const {
    const Thread& thread = at(who.node).threads[who.thread];
    return thread.skipped + (now_ - std::min(now_, thread.suspended_at));
  }
  /// What the event queue holds, apart from timers and attempts to connect.
  struct Outlook {
    bool is_busy = false;       // a message, a write or other work is in progress
    bool retransmits = false;   // over a link that would deliver the data
    Time next_change = kraft::kNever;  // a process starts or resumes, or one of the selected Dues expires
  };
  [[nodiscard]] Outlook outlook(bool (*selects)(std::uint32_t kind)) const;

  // ---- inspection (inspection.cpp) ----
  [[nodiscard]] std::optional<Time> next_event_time() const { return queue_.next_time(); }
  /// In no particular order. Messages that wait for a connection or a retransmission are part of its version instead.
  [[nodiscard]] std::vector<MessageInFlight> messages_in_flight() const;
  [[nodiscard]] std::vector<ConnectionVersion> connection_versions() const;
  [[nodiscard]] std::uint64_t process_version(NodeId node) const;
  /// Of the writes for which a thread of the node waits.
  [[nodiscard]] std::uint64_t disk_version(NodeId node) const;

  // ---- what the run was ----
  /// Entries taken from the event queue so far.
  [[nodiscard]] std::uint64_t events() const { return events_; }
  /// Over every processed event and every stream's state.
  [[nodiscard]] std::uint64_t digest() const;
  /// Hosts add what they did to the digest (roles, epochs): a difference shows at the event where it arose.
  void note_digest(std::uint64_t value) { digest_.add(value); }
  [[nodiscard]] engine::Trace& trace() { return trace_; }
  [[nodiscard]] const engine::Trace& trace() const { return trace_; }
  /// Hangs a line under the present event, if tracing.
  void note(NodeId node, std::string text);
  /// Only while tracing. The thread has these deadlines, and is about to set its timer for the earliest.
  void note_deadlines(ThreadOf thread, std::span<const Time> deadlines);
  /// Only while tracing. As `note`, for a fault that is injected on these nodes and is in effect until that time.
  void note_fault(const std::vector<NodeId>& nodes, const std::string& text, Time until);
  /// The event being dealt with; 0 between two calls of `advance` the last of which returned nullptr.
  [[nodiscard]] EventId current_event() const { return current_; }
  void reseed(const engine::Reseed& reseed);

 private:
  // ---- the event loop: true if something was told ----
  template <class T>
  bool digest_and_handle(T& event) {
    add_to_digest(event);
    return handle(event);
  }
  [[gnu::noinline]] bool dispatch(Event& event);
  [[gnu::noinline]] bool dispatch_traced(Event& event);
  bool handle(Nothing&);
  bool handle(Deliver& message);
  bool handle(Handshake& attempt);
  bool handle(ConnectDone& done);
  bool handle(ConnectTimedOut& attempt);
  bool handle(BackoffEnd& end);
  bool handle(Reset& reset);
  bool handle(Retransmit& due);
  bool handle(Segments& segments);
  bool handle(Acknowledgement& acknowledgement);
  bool handle(CpuFree& due);
  bool handle(TimerDue& due);
  bool handle(WriteCompleted& completed);
  bool handle(HandOverDue& due);
  bool handle(PauseEnd& end);
  bool handle(CrashDue& due);
  bool handle(StartDue& due);
  bool handle(HostDue& due);
  /// `event` is one of the types of Event.
  template <class T>
  engine::Handle push(Time time, T event) {
    return queue_.schedule(time, current_, std::move(event));
  }
  template <class T>
  void add_to_digest(const T& event);
  void add_to_digest(std::size_t kind, NodeId node, std::uint32_t high, std::uint32_t low);

  // ---- processes (world.cpp) ----
  [[nodiscard]] const Process& at(NodeId node) const { return processes_.at(node); }
  [[nodiscard]] Process& at(NodeId node) { return processes_.at(node); }
  [[nodiscard]] Time local_now(const Process& process, const Thread& thread) const {
    return process.clock_of(thread).read(std::min(now_, thread.suspended_at)) - thread.skipped;
  }
  Process& running(NodeId node) {
    Process& process = at(node);
    ENSURE(process.state != ProcessState::kDown, "a process that is down does nothing");
    return process;
  }
  [[gnu::noinline, gnu::flatten]] void arm_timer(Process& process, Thread& thread);
  void rearm_timers(Process& process);
  /// kNever unless a thread at either end is suspended.
  [[nodiscard]] Time suspended_at(const Connection& connection) const;
  /// An attempt that would fail waits while either end is suspended, because the next one would follow at once.
  [[nodiscard]] bool park(const Handshake& attempt);
  /// Sees to it that the thread takes its next turn once it can.
  [[gnu::noinline]] void arm_cpu(Process& process, Thread& thread);
  void arm_cpus(Process& process);
  /// The thread deals with it now, or it waits in the inbox.
  [[gnu::noinline]] bool offer(Process& process, Thread& thread, Waiting&& item);
  [[gnu::flatten]] bool take_turn(Process& process, Thread& thread);
  bool tell(Process& process, Thread& thread, Waiting&& item);
  /// Makes `what` the present happening, of this thread.
  template <class T>
  bool begin_turn(const Process& process, Thread& thread, T what) {
    told_ = ThreadOf(process.node, thread.number);
    thread.last_event = current_;
    happening_.at = now_;
    happening_.event = current_;
    happening_.what = std::move(what);
    return true;
  }
  [[nodiscard]] Thread& serving(Process& process, Channel channel) { return process.threads[served_by_[channel]]; }
  [[nodiscard]] Duration at_its_pace(const Process& process, Duration cpu) const {
    return cpu * process.cpu_percent / 100 * machines_[process.machine].percent / 100;
  }
  /// As `occupy`, for a process that is slowed or shares its cores.
  [[gnu::noinline]] void occupy_slowed(const Process& process, Thread& thread, Time begins, Duration cpu);
  void crash_one(Process& process, bool machine);
  void pause_one(Process& process, Duration length);
  void launch(NodeId node, bool in_place);
  void begin_start(NodeId node);
  void note_launch(const Process& process, ProcessChange::Kind kind);
  void pause_start(Process& process, Duration length);
  /// Undoes what faults have added to the rest of the start-up delay.
  void mend_start(Process& process);
  void note_state(const Process& process);

  // ---- connections (connections.cpp) ----
  /// Begins a new generation of a closed connection, with `payload` as its first request.
  [[gnu::noinline]] void open(std::uint32_t index, PayloadRef&& payload);
  void open_at_once(ConnectionRef ref);
  [[gnu::flatten]] void send(Process& sender, ConnectionRef ref, Direction direction, PayloadRef&& payload);
  void accept(ConnectionRef ref);
  /// Notes the delay on a link that is damaged, and schedules the duplicate if the link has made one.
  [[gnu::noinline]] void apply_damage(const Connection& connection, const Deliver& message, Network::Arrival arrival);
  /// Whether the receiver's process gets the message. If not, the message has been dropped, adopted or refused.
  [[gnu::noinline]] bool gets_through(Deliver& message);
  void connect(ConnectionRef ref, Time departs);
  [[nodiscard]] NameService::Resolver resolver(NodeId node) const {
    const NodeId first = sharing(node).front();
    return {first, at(first).boot()};
  }
  void attempt_handshake(Handshake attempt);
  bool negotiate(ConnectionRef ref);
  /// Completes the negotiations that wait for this server, whose pause has ended early.
  void resume_negotiations(NodeId server);
  bool connected(ConnectionRef ref);
  bool lose_client(ConnectionRef ref, std::optional<Duration> timed_out = {});
  bool tell_lost(ConnectionRef ref, std::optional<Duration> timed_out = {});
  [[nodiscard]] bool is_idle(const Connection& connection) const;
  [[gnu::noinline]] static void close_idle(Connection& connection);
  void disconnect(std::uint32_t connection);
  void send_fin(ConnectionRef ref, Direction direction, Time departs);
  void send_reset(ConnectionRef ref, Direction direction, Time departs, Reset::Kind kind);
  /// The end that receives in this direction, which must be open, learns that the connection is gone.
  bool close_receiver(ConnectionRef ref, Direction direction);
  void close_connections(NodeId node, bool silently, Time departs, std::optional<ThreadNumber> only = {});
  [[nodiscard]] bool is_connecting(ConnectionRef ref) const;
  /// When the thread that speaks on the connection can say more.
  [[nodiscard]] Time can_say_at(const Connection& connection, Direction direction);

  // ---- loss recovery (transfers.cpp) ----
  /// Nothing sent in this direction reaches a kernel: there is a cut, or no machine at that address.
  [[nodiscard]] bool is_silent(ConnectionRef ref, Direction direction) const;
  /// Whether a message that was sent as a single event must be adopted when it arrives.
  [[nodiscard]] bool needs_transfer(ConnectionRef ref, Direction direction) const;
  [[gnu::noinline]] void write_to_transfer(Deliver&& message);
  void adopt(Deliver&& message);
  /// Sends what the transfer allows, and sets its timer.
  void send_segments(ConnectionRef ref, Direction direction, Transfer& transfer);
  /// After an acknowledgement. It may end the transfer.
  void continue_transfer(ConnectionRef ref, Direction direction, Transfer& transfer);
  void deliver_received(Transfer& transfer);
  /// Data have reached a kernel that has no open socket for them.
  void refuse(ConnectionRef ref, Direction direction);
  /// The sockets of the process vanish, including those that it has closed and that still retransmit.
  void lose_kernel(Process& process);

  // ---- obstructions (obstruction.cpp) ----
  /// Notes what a damage added to the latest transmission on this link.
  void note_delay(const Connection& connection, Direction direction, Time arrives);
  [[gnu::noinline]] void note_obstruction(const Obstruction& obstruction);
  [[gnu::noinline]] void note_dropped(const Connection& connection, Direction direction, Time from, Time to);
  [[gnu::noinline]] void note_damage(const Connection& connection, Time from, Time to, bool is_delay);
  [[gnu::noinline]] void note_paused(const Process& receiver, NodeId sender, Channel channel);
  [[gnu::noinline]] void note_slowed(const Process& process, Thread& thread, Time begins);

  // ---- impairments (link_condition.cpp) ----
  void report_reachability(NodeId from, NodeId to);
  void report_disk(NodeId node);

  // ---- what happened (describe.cpp) ----
  [[nodiscard]] engine::TraceEntry describe(const Event& event) const;
  [[nodiscard]] TimerCauses::Origin origin() const;
  [[gnu::noinline]] void trace_timer(ThreadOf who, Time time);
  /// Of the timer that this event makes expire, if it does.
  [[nodiscard]] std::optional<TimerCauses::Origin> take_timer_origin(const Event& event);
  /// What became of the present event, if not the usual.
  void remark(const char* text) { remark_ = text; }

  struct Machine {
    std::int32_t cores = 0;
    std::vector<NodeId> nodes{};
    std::int32_t percent = 100;
  };

  std::uint64_t seed_;
  std::array<ThreadNumber, kChannels> served_by_;
  engine::EventQueue<Event> queue_;
  ProcessTable processes_;
  std::vector<Machine> machines_;
  std::vector<ProcessChange> changes_;  // not taken yet
  Network network_;
  NameService names_;
  std::vector<NameFailure> name_failures_;  // not taken yet
  /// An attempt to connect that waits for the end of a suspension.
  struct Parked {
    Handshake attempt;
    Time since{};
    Duration after{};  // the start of the suspension
  };
  std::vector<Parked> parked_;
  std::vector<Obstruction> obstructions_;
  bool notes_obstructions_ = false;
  engine::Trace trace_;
  kraft::Digest digest_;

  Time now_{};
  Duration start_delay_{};
  Time aged_at_{};  // see age_connections
  Duration age_{};
  std::uint64_t events_ = 0;
  EventId current_ = 0;
  EventId cause_ = 0;  // of the present event, as the trace tells it
  const char* remark_ = nullptr;
  std::optional<ThreadOf> told_;  // who may have more waiting, once the host has dealt with the happening
  Happening happening_;
  Impairments impairments_;      // not taken yet
  std::vector<NodeId> stalled_;  // the disks whose latest report has a stall
  TimerCauses timer_causes_;
};

}  // namespace kraftsim::world
