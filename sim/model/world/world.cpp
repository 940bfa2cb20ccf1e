// The World's clock, event loop and processes: who is told what, and when its turn comes. Connections are in
// connections.cpp, text in describe.cpp.
#include "sim/model/world/world.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::world {

using kraft::kNever;

World::World(const WorldOptions& options)
    : seed_(options.seed), served_by_(options.served_by), network_(options.seed, options.link, options.connection) {
  names_.configure(options.connection.dns);
  if (options.shuffle_ties) queue_.shuffle_ties(kraft::Rng::stream(options.seed, -1, "engine.ties"));
  if (options.trace) trace_.enable();
}

// ---- building -------------------------------------------------------------------------------------------------------

void World::add_node(NodeId node, const DiskProfile& disk) {
  Process& process = processes_.add(Process(node, Disk(seed_, node.value(), disk)));
  process.limits = network_.profile().limits;
  process.machine = static_cast<std::uint32_t>(machines_.size());
  machines_.push_back({.cores = 0, .nodes = {node}});
}

void World::share_machine(NodeId node, NodeId other) {
  const std::uint32_t machine = at(other).machine;
  for (const NodeId each : at(node).together) {
    std::erase(machines_[at(each).machine].nodes, each);
    at(each).machine = machine;
    machines_[machine].nodes.push_back(each);
  }
  std::ranges::sort(machines_[machine].nodes);
}

void World::share_process(NodeId node, NodeId other) {
  ENSURE_EQ(at(node).together.size(), 1U);
  share_machine(node, other);
  at(node).clock = at(other).clock;
  at(node).monotonic_clock = at(other).monotonic_clock;
  at(node).own_drift_ppm = at(other).own_drift_ppm;
  std::vector<NodeId> all = at(other).together;
  all.push_back(node);
  std::ranges::sort(all);
  for (const NodeId each : all) at(each).together = all;
}

const std::vector<NodeId>& World::sharing(NodeId node, bool machine) const {
  return machine ? machines_[at(node).machine].nodes : at(node).together;
}

void World::set_cores(NodeId node, std::int32_t cores, std::int32_t percent) {
  ENSURE_GE(cores, 0);
  ENSURE_GE(percent, 1);
  machines_[at(node).machine].cores = cores;
  machines_[at(node).machine].percent = percent;
}

void World::set_link(NodeId from, NodeId to, const LinkProfile& link) { network_.set_link(from, to, link); }

// ---- time and the event loop ----------------------------------------------------------------------------------------

/// Values only, two words and the time: the kind with a node, and what else tells it from its like.
void World::add_to_digest(std::size_t kind, NodeId node, std::uint32_t high, std::uint32_t low) {
  digest_.add(static_cast<std::uint64_t>(kraft::nanos(now_)),
              (std::uint64_t{kind} << 32U) | static_cast<std::uint32_t>(node.value()),
              (std::uint64_t{high} << 32U) | low);
}

template <class T>
void World::add_to_digest(const T& event) {
  constexpr std::size_t kKind = Event::place_of<T>();
  if constexpr (requires { event.connection; }) {
    Direction direction = Direction::kToClient;  // an event without a direction happens at the client
    if constexpr (requires { event.direction; }) direction = event.direction;
    const Connection& connection = network_[event.connection.index];
    add_to_digest(kKind, connection.receiver(direction), event.connection.generation,
                  static_cast<std::uint32_t>(connection.sender(direction).value()));
    if constexpr (std::is_same_v<T, Deliver>) digest_.add(event.payload->fingerprint());
  } else if constexpr (requires { event.boot; }) {
    add_to_digest(kKind, event.node, event.thread, event.boot);
  } else if constexpr (requires { event.thread; }) {
    add_to_digest(kKind, event.node, event.thread, 0);
  } else if constexpr (requires { event.node; }) {
    add_to_digest(kKind, event.node, 0, 0);
  } else if constexpr (std::is_same_v<T, HostDue>) {
    add_to_digest(kKind, NodeId{-1}, 0, event.kind);
    digest_.add(event.value);
  } else {
    static_assert(std::is_same_v<T, Nothing>);
    add_to_digest(kKind, NodeId{-1}, 0, 0);
  }
}

/// Most events deliver a message, so that case is compiled into the loop.
[[gnu::flatten]] const Happening* World::advance(Time until) {
  if (told_) {
    // Only now is it known how long the thread is busy with what it was told.
    Process& process = at(told_->node);
    if (Thread& thread = process.threads[told_->thread]; thread.has_work()) arm_cpu(process, thread);
    told_.reset();
  }
  while (queue_.has_event_by(until)) {
    auto event = queue_.pop();
    now_ = event.at;
    current_ = event.id;
    cause_ = event.cause;
    ++events_;
    if (trace_.enabled()) {
      if (dispatch_traced(event.body)) return &happening_;
    } else if (auto* message = get_if<Deliver>(&event.body)) {
      if (digest_and_handle(*message)) return &happening_;
    } else if (dispatch(event.body)) {
      return &happening_;
    }
  }
  current_ = 0;
  if (until != kNever) now_ = std::max(now_, until);
  return nullptr;
}

bool World::dispatch(Event& event) {
  return visit([this](auto& body) { return digest_and_handle(body); }, event);
}

bool World::dispatch_traced(Event& event) {
  engine::TraceEntry entry = describe(event);
  const std::optional<TimerCauses::Origin> timer = take_timer_origin(event);
  const NodeId node = entry.node;
  remark_ = nullptr;
  const bool told = dispatch(event);
  entry.at = now_;
  entry.event = current_;
  entry.cause = timer ? timer->event : cause_;
  if (remark_ != nullptr) entry.text += std::string(" [") + remark_ + "]";
  trace_.add(std::move(entry));
  if (!timer) return told;
  for (const TimerCauses::Fault& fault : timer_causes_.faults_since(*timer, node)) {
    const std::string text = "fault while the timer ran: " + fault.text;
    trace_.add({now_, current_, fault.event, node, engine::TraceEntry::Kind::kNote, text});
  }
  return told;
}

engine::Handle World::schedule(Time time, std::uint32_t kind, std::uint64_t value, std::optional<engine::Place> place) {
  ENSURE_GE(time, now_);
  return queue_.schedule(time, current_, HostDue{kind, value}, place);
}

bool World::cancel(engine::Handle& handle) { return queue_.cancel(handle); }

bool World::handle(Nothing&) { return false; }

bool World::handle(HostDue& due) {
  happening_.at = now_;
  happening_.event = current_;
  happening_.what = Due{due.kind, due.value};
  return true;
}

// ---- a thread's turns -----------------------------------------------------------------------------------------------

bool World::offer(Process& process, Thread& thread, Waiting&& item) {
  if (process.state == ProcessState::kDown) return false;
  if (process.is_idle(thread, now_)) return tell(process, thread, std::move(item));
  remark("waits");
  thread.inbox.push(std::move(item));
  arm_cpu(process, thread);
  return false;
}

bool World::tell(Process& process, Thread& thread, Waiting&& item) {
  if (item.connection.generation != 0 && holds_alternative<ConnectionLost>(item.what)) {
    network_[item.connection.index].state = Connection::Client::kClosed;
  }
  cause_ = item.event == current_ ? cause_ : item.event;
  if (auto* arrived = get_if<Arrived>(&item.what)) arrived->came = std::max(arrived->came, process.resumed);
  return begin_turn(process, thread, std::move(item.what));
}

bool World::take_turn(Process& process, Thread& thread) {
  if (thread.write == Thread::Write::kDone) {
    thread.write = Thread::Write::kNone;
    return tell(process, thread, {.event = thread.write_event, .what = WriteDone{process.node, thread.number}});
  }
  while (!thread.inbox.empty()) {
    Waiting item = thread.inbox.pop();
    const bool old_timer = holds_alternative<TimerFired>(item.what) && item.timer != thread.timer;
    const bool abandoned =
        item.connection.generation != 0 && item.connection.generation <= network_[item.connection.index].abandoned;
    if (!old_timer && !abandoned) return tell(process, thread, std::move(item));
  }
  return false;
}

void World::arm_cpu(Process& process, Thread& thread) {
  if (process.state != ProcessState::kUp || thread.cpu_free_armed || !thread.has_work()) return;
  thread.cpu_free_armed = true;
  push(std::max(now_, thread.busy_until), CpuFree{process.node, process.boot(), thread.number});
}

void World::arm_cpus(Process& process) {
  for (Thread& thread : process.threads) arm_cpu(process, thread);
}

bool World::handle(CpuFree& due) {
  Process& process = at(due.node);
  if (process.boot() != due.boot) return false;
  Thread& thread = process.threads[due.thread];
  thread.cpu_free_armed = false;
  if (process.can_act(thread, now_) && thread.has_work()) return take_turn(process, thread);
  arm_cpu(process, thread);
  return false;
}

void World::occupy(ThreadOf who, Duration cpu) {
  ENSURE_GE(cpu, Duration::zero());
  Process& process = running(who.node);
  Thread& thread = process.threads[who.thread];
  const Time begins = process.ready_at(thread, now_);
  const Machine& machine = machines_[process.machine];
  const bool full_speed = machine.cores == 0 && process.cpu_percent == 100 && machine.percent == 100;
  if (!full_speed) return occupy_slowed(process, thread, begins, cpu);
  thread.busy_until = begins + cpu;
}

/// A machine shares its cores evenly among all threads that compute there. How many these are is taken for the whole
/// piece of work as it was at its beginning.
void World::occupy_slowed(const Process& process, Thread& thread, Time begins, Duration cpu) {
  const Machine& machine = machines_[process.machine];
  Duration length = at_its_pace(process, cpu);
  if (machine.cores != 0 && length != Duration::zero()) {
    std::int32_t computing = 1;  // this thread, whose earlier work has ended by `begins`
    for (const NodeId node : machine.nodes) {
      for (const Thread& other : at(node).threads) computing += other.busy_until > begins ? 1 : 0;
    }
    if (computing > machine.cores) length = length * computing / machine.cores;
  }
  thread.busy_until = begins + length;
  note_slowed(process, thread, begins);
}

/// What is ready soon is taken over at once, in the same event, and the thread counts as busy until it can begin: most
/// of what threads hand to each other is done in microseconds.
bool World::take_over(ThreadOf who, ThreadNumber from) {
  constexpr Duration kSoon = std::chrono::milliseconds(5);
  Process& process = running(who.node);
  Thread& thread = process.threads[who.thread];
  const Time ready = std::max(now_, process.threads[from].busy_until);
  const bool at_work = thread.busy_until <= now_ || thread.last_event == current_;
  if (process.state == ProcessState::kUp && at_work && thread.write == Thread::Write::kNone && thread.inbox.empty() &&
      thread.coming == 0 && ready <= now_ + kSoon) {
    thread.busy_until = std::max(thread.busy_until, ready);
    thread.last_event = current_;
    return true;
  }
  ++thread.coming;
  thread.last_promised = std::max(thread.last_promised, ready);
  push(thread.last_promised, HandOverDue{who.node, process.boot(), who.thread});
  return false;
}

void World::wait_for(ThreadOf who, ThreadNumber other) {
  Process& process = running(who.node);
  Thread& thread = process.threads[who.thread];
  thread.busy_until = std::max(thread.busy_until, process.threads[other].busy_until);
}

bool World::handle(HandOverDue& due) {
  Process& process = at(due.node);
  if (process.boot() != due.boot) return false;
  Thread& thread = process.threads[due.thread];
  --thread.coming;
  return offer(process, thread, {.event = current_, .what = HandedOver{due.node, due.thread}});
}

// ---- timers ---------------------------------------------------------------------------------------------------------

void World::set_timer(ThreadOf who, Time time) {
  if (trace_.enabled()) [[unlikely]]
    trace_timer(who, time);
  Process& process = running(who.node);
  Thread& thread = process.threads[who.thread];
  ++thread.timer;
  thread.timer_at = time;
  if (time == kNever || thread.timer_entry_at <= process.clock_of(thread).reads_at(time + thread.skipped, now_)) return;
  queue_.cancel(thread.timer_entry);
  arm_timer(process, thread);
}

void World::arm_timer(Process& process, Thread& thread) {
  if (thread.suspended_at != kNever && thread.timer_at > local_now(process, thread)) {
    thread.timer_entry_at = kNever;
    return;
  }
  thread.timer_entry_at = std::max(process.clock_of(thread).reads_at(thread.timer_at + thread.skipped, now_), now_);
  thread.timer_entry = push(thread.timer_entry_at, TimerDue{process.node, thread.number});
}

/// The clock reads something else now.
void World::rearm_timers(Process& process) {
  for (Thread& thread : process.threads) {
    if (thread.timer_at == kNever) continue;
    queue_.cancel(thread.timer_entry);
    arm_timer(process, thread);
  }
}

bool World::handle(TimerDue& due) {
  Process& process = at(due.node);
  Thread& thread = process.threads[due.thread];
  thread.timer_entry = {};
  thread.timer_entry_at = kNever;
  if (thread.timer_at > local_now(process, thread)) {
    remark("not yet");
    if (thread.timer_at != kNever) arm_timer(process, thread);
    return false;
  }
  thread.timer_at = kNever;
  if (process.is_idle(thread, now_)) return begin_turn(process, thread, TimerFired{process.node, due.thread});
  return offer(process, thread,
               {.event = current_, .what = TimerFired{process.node, due.thread}, .timer = thread.timer});
}

// ---- the disk -------------------------------------------------------------------------------------------------------

void World::write(ThreadOf who, std::int64_t bytes, bool sync) {
  Process& process = running(who.node);
  Thread& thread = process.threads[who.thread];
  ENSURE(thread.write == Thread::Write::kNone, "a thread that is blocked on a write does nothing else");
  thread.write = Thread::Write::kInFlight;
  thread.write_synced = sync;
  const Time done = process.ready_at(thread, now_) + process.disk.write(bytes, sync);
  if (const Duration added = process.disk.last_added(); added > Duration{}) {
    note_obstruction(
        {.mechanism = Mechanism::kSlowDisk, .node = who.node, .from = done - added, .to = done, .is_delay = true});
  }
  push(done, WriteCompleted{who.node, process.boot(), who.thread});
}

bool World::handle(WriteCompleted& completed) {
  Process& process = at(completed.node);
  if (process.boot() != completed.boot) return false;
  Thread& thread = process.threads[completed.thread];
  if (process.disk.stalled_until() > now_) {
    remark("stalls");
    note_obstruction(
        {.mechanism = Mechanism::kDiskStall, .node = process.node, .from = now_, .to = process.disk.stalled_until()});
    push(process.disk.stalled_until(), completed);
    return false;
  }
  if (process.disk.fails_write(thread.write_synced)) {
    remark("the disk refuses");
    die_of_disk(completed.node);
    return false;
  }
  thread.write = Thread::Write::kDone;
  thread.write_event = current_;
  if (process.can_act(thread, now_)) return take_turn(process, thread);
  remark("waits");
  arm_cpu(process, thread);
  return false;
}

void World::slow_cpu(NodeId node, std::int32_t percent) {
  ENSURE_GE(percent, 1);
  for (const NodeId each : sharing(node)) {
    Process& process = at(each);
    const std::int32_t former = std::exchange(process.cpu_percent, percent);
    const Time from = std::max(now_, process.start_paused_until);
    if (!process.start_wanted || process.starts_at <= from || former == percent) continue;
    // The rest of a start runs at the new speed.
    process.starts_at = from + (process.starts_at - from) / former * percent;
    push(process.starts_at, StartDue{each});
  }
}

void World::slow_disk(NodeId node, const DiskProfile& extra) {
  at(node).disk.slow_by(extra);
  report_disk(node);
}

void World::stall_disk(NodeId node, Duration length) {
  at(node).disk.stall(now_, now_ + length);
  report_disk(node);
}

void World::block_appends(ThreadOf who) {
  Process& process = at(who.node);
  Thread& thread = process.threads[who.thread];
  ENSURE(!process.blocked_thread && thread.write == Thread::Write::kNone);
  process.blocked_thread = who.thread;
  thread.write = Thread::Write::kInFlight;
}

void World::resume_appends(NodeId node) {
  Process& process = at(node);
  ENSURE(process.blocked_thread.has_value());
  Thread& thread = process.threads[*std::exchange(process.blocked_thread, std::nullopt)];
  thread.write = Thread::Write::kNone;
  arm_cpu(process, thread);
}

void World::fail_disk(NodeId node, DiskError error) { at(node).disk.fail(error); }
bool World::refuses_write(NodeId node) const { return at(node).disk.fails_write(false); }
bool World::lacks_disk(NodeId node) const { return at(node).lacks_disk; }

// ---- start, crash, stop, pause --------------------------------------------------------------------------------------

void World::note_state(const Process& process) { changes_.push_back({now_, process.node, process.state}); }

void World::start(NodeId node) { launch(node, /*in_place=*/false); }

void World::launch(NodeId node, bool in_place) {
  const auto can_start = [this](NodeId each) {
    return at(each).state == ProcessState::kDown && !at(each).start_wanted;
  };
  if (!std::ranges::all_of(sharing(node), can_start)) return;
  for (const NodeId each : sharing(node, /*machine=*/true)) at(each).machine_up = true;
  for (const NodeId each : sharing(node)) {
    Process& process = at(each);
    process.start_wanted = true;
    process.held = false;
    process.planned_start.reset();
    process.restarted_in_place = in_place;
    if (!in_place && process.boot() > 0) {
      const Address previous = std::exchange(process.address, names_.replace(each, now_));
      if (process.address != previous) lose_kernel(process);
    }
    process.starts_at = now_ + at_its_pace(process, start_delay_);
    process.start_paused_until = Time{};
    note_launch(process, ProcessChange::Kind::kLaunched);
  }
  begin_start(node);
}

/// A process starts once the host has been told of the end of the one before, for each of its nodes.
void World::begin_start(NodeId node) {
  if (std::ranges::any_of(sharing(node), [this](NodeId each) { return at(each).crash_untold; })) return;
  for (const NodeId each : sharing(node)) push(std::max(now_, at(each).starts_at), StartDue{each});
}

bool World::handle(StartDue& due) {
  Process& process = at(due.node);
  if (!process.start_wanted) return false;
  if (process.starts_at > now_) {
    remark("not yet");
    return false;
  }
  // Whichever node comes first looks at the disks of all: they start together or not at all.
  const std::vector<NodeId>& all = sharing(due.node);
  if (std::ranges::all_of(all, [this](NodeId each) { return at(each).state == ProcessState::kDown; })) {
    for (const NodeId each : all) at(each).lacks_disk = at(each).disk.fails_read();
    if (std::ranges::any_of(all, [this](NodeId each) { return at(each).lacks_disk; })) {
      for (const NodeId each : all) {
        at(each).start_wanted = false;
        note_obstruction({.mechanism = Mechanism::kDiskError, .node = each, .from = now_, .to = now_});
        note_launch(at(each), ProcessChange::Kind::kStartFailed);
      }
      remark("cannot read its disk");
      // A supervisor must learn of the failure now, not with the next happening.
      return process.supervised &&
             tell(process, process.threads.front(), {.event = current_, .what = Crashed{due.node}});
    }
  }
  process.start_wanted = false;
  process.state = ProcessState::kUp;
  note_state(process);
  process.clock.forget_readings(now_);
  return tell(process, process.threads.front(), {.event = current_, .what = Started{due.node}});
}

void World::crash(NodeId node, bool machine) {
  for (const NodeId each : sharing(node, machine)) crash_one(at(each), machine);
}

void World::crash_one(Process& process, bool machine) {
  if (machine) {
    process.machine_up = false;
    lose_kernel(process);
  }
  const bool runs = process.state != ProcessState::kDown;
  const bool launched = process.start_wanted;
  // Between two incarnations the host still applies the crash to the disk.
  const bool ends_boot = runs || launched || awaits_restart(process.node);
  process.start_wanted = false;
  if (launched) note_launch(process, ProcessChange::Kind::kStartAborted);
  if (!ends_boot && !(machine && process.boot() > 0)) return;
  if (!std::exchange(process.crash_untold, true)) push(now_, CrashDue{process.node});
  if (ends_boot) process.end(now_);
  if (!runs) return;
  note_state(process);
  network_.clear_wires(process.node, now_);
  close_connections(process.node, machine, now_ + network_.profile().close_after_kill);
}

void World::die_of_disk(NodeId node) {
  note_obstruction({.mechanism = Mechanism::kDiskError, .node = node, .from = now_, .to = now_});
  crash(node);
  at(node).lacks_disk = true;
}

bool World::handle(CrashDue& due) {
  Process& process = at(due.node);
  process.crash_untold = false;
  if (process.start_wanted) begin_start(due.node);
  return tell(process, process.threads.front(), {.event = current_, .what = Crashed{due.node}});
}

void World::stop(NodeId node) {
  Process& process = at(node);
  process.start_wanted = false;
  if (process.state == ProcessState::kDown) return;
  const Time closed = process.all_ready_at(now_);
  process.end(kNever);
  note_state(process);
  close_connections(node, false, closed);
}

void World::pause(NodeId node, Duration length) {
  for (const NodeId each : sharing(node)) pause_one(at(each), length);
}

void World::pause_one(Process& process, Duration length) {
  if (is_starting(process.node)) pause_start(process, length);
  if (process.state == ProcessState::kDown) return;
  process.pause_until(now_, now_ + length);
  note_state(process);
  push(now_ + length, PauseEnd{process.node});
}

bool World::handle(PauseEnd& end) {
  Process& process = at(end.node);
  if (process.state != ProcessState::kPaused || process.paused_until > now_) return false;
  process.state = ProcessState::kUp;
  note_state(process);
  process.resumed = now_;
  for (Thread& thread : process.threads) {
    if (thread.timer_first_percent == 0) continue;
    kraft::Rng race = kraft::Rng::stream(seed_, now_.time_since_epoch().count() + end.node.value(), "resume");
    thread.move_timers(/*to_front=*/race.chance(thread.timer_first_percent, 100));
  }
  arm_cpus(process);
  return false;
}

// ---- clocks ---------------------------------------------------------------------------------------------------------

void World::jump_clock(NodeId node, Duration by) {
  for (const NodeId each : sharing(node)) {
    at(each).clock.jump(now_, by);
    rearm_timers(at(each));
  }
}

void World::drift_clock(NodeId node, std::int32_t ppm) {
  for (const NodeId each : sharing(node)) at(each).own_drift_ppm = ppm;
  disturb_clock(node, std::nullopt);
}

void World::disturb_clock(NodeId node, std::optional<std::int32_t> ppm) {
  for (const NodeId each : sharing(node)) {
    at(each).clock.drift(now_, ppm.value_or(at(each).own_drift_ppm));
    at(each).monotonic_clock.drift(now_, at(each).clock.drift_ppm());
    rearm_timers(at(each));
  }
}

// ---- the network's faults -------------------------------------------------------------------------------------------

void World::cut(NodeId from, NodeId to) {
  network_.cut(from, to);
  report_reachability(from, to);
}
void World::heal(NodeId from, NodeId to) {
  network_.heal(from, to);
  report_reachability(from, to);
}
void World::block(NodeId client, NodeId server) {
  network_.block(client, server);
  report_reachability(client, server);
}
void World::unblock(NodeId client, NodeId server) {
  network_.unblock(client, server);
  report_reachability(client, server);
}
bool World::is_cut(NodeId from, NodeId to) const { return network_.is_cut(from, to); }
bool World::is_whole(NodeId from, NodeId to) const {
  return network_.is_whole(from, to) && names_.is_current(resolver(from), to, now_);
}
DamageId World::damage_link(NodeId from, NodeId to, const LinkDamage& damage) {
  const DamageId id = network_.damage(from, to, damage);
  impairments_.quality.push_back(network_.quality(from, to));
  return id;
}
void World::mend_link(NodeId from, NodeId to, DamageId damage) {
  network_.mend(from, to, damage);
  impairments_.quality.push_back(network_.quality(from, to));
}

// ---- the end of faults ----------------------------------------------------------------------------------------------

bool World::is_slowed(NodeId node) const {
  const Process& process = at(node);
  return process.cpu_percent != 100 || process.disk.is_slowed() || process.disk.stalled_until() > now_;
}

void World::mend(NodeId node) {
  slow_cpu(node, 100);
  if (at(node).clock.drift_ppm() != 0) drift_clock(node, 0);
  for (const NodeId each : sharing(node)) {
    Process& process = at(each);
    process.disk.mend();
    names_.repair(each);
    if (is_starting(each)) mend_start(process);
    if (process.state != ProcessState::kPaused || process.paused_until == now_) continue;
    process.resume(now_);
    push(now_, PauseEnd{each});
    resume_negotiations(each);
  }
  for (const NodeId each : sharing(node)) report_disk(each);
}

void World::mend(NodeId from, NodeId to) {
  network_.mend(from, to);
  report_reachability(from, to);
  impairments_.quality.push_back(network_.quality(from, to));
}

// ---- what the run was -----------------------------------------------------------------------------------------------

std::uint64_t World::digest() const {
  kraft::Digest whole = digest_;
  network_.add_streams_to(whole);
  processes_.for_each([&](const Process& process) { process.disk.add_streams_to(whole); });
  return whole.value();
}

void World::note(NodeId node, std::string text) {
  if (!trace_.enabled()) return;
  trace_.add({.at = now_,
              .event = current_,
              .cause = current_,
              .node = node,
              .kind = engine::TraceEntry::Kind::kNote,
              .text = std::move(text)});
}

void World::reseed(const engine::Reseed& reseed) {
  reseed.apply(seed_);
  queue_.reseed(reseed);
  network_.reseed(reseed);
  processes_.for_each([&](const Process& process) { processes_.at(process.node).disk.reseed(reseed); });
}

}  // namespace kraftsim::world
