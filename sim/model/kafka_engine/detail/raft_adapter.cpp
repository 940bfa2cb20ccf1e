// One handler for each input, and one for each effect of the engine.
#include "sim/model/kafka_engine/detail/raft_adapter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/model/kafka_engine/detail/start_request.hpp"
#include "sim/model/kafka_engine/session.hpp"

namespace kraftsim::external {

RaftAdapter::RaftAdapter(std::shared_ptr<Session> session, ReplicaState& state, const NodeStart& start,
                         const kraft::raft::Durable& disk, kraft::Time now)
    : session_(std::move(session)),
      state_(&state),
      mirror_(state, start, disk),
      codec_(*session_, start.cluster_id),
      network_(start.config.raft.request_timeout),
      runs_controller_(start.runs_controller) {
  session_->assign(start.self.id, start.release);
  FieldWriter request = start_request(start, disk, session_->records());
  call({now, start_effects_.emplace()}, Operation::kStart, request);
}

void RaftAdapter::step(kraft::Time now, const kraft::raft::Input& input, kraft::raft::Effects& effects) {
  if (start_effects_) effects = *std::exchange(start_effects_, std::nullopt);
  const Turn turn{now, effects};
  reasons_.note(input);
  visit([&](const auto& held) { handle(turn, held); }, input);
  syncing_ = syncing_ || turn.syncs();
  const kraft::Time wake_at = stopped_ ? kraft::kNever : std::max(now, std::min(engine_wake_at_, network_.deadline()));
  effects.wake_at = syncing_ ? kraft::kNever : wake_at;
  // Kafka's timers count milliseconds, so one can be due up to a millisecond before the client wakes up for it.
  state_->wake_at = wake_at == kraft::kNever ? wake_at : std::chrono::floor<std::chrono::milliseconds>(wake_at);
}

void RaftAdapter::reseed(kraft::Time now, std::uint64_t seed) {
  FieldWriter body;
  session_->call(Operation::kReseed, state_->self.id, now, body.i64(static_cast<std::int64_t>(seed)));
}

bool RaftAdapter::is_written(const kraft::raft::Append& append) const {
  return runs_controller_ && !append.records.empty() && mirror_.lingering() + std::ssize(append.records) <= 0;
}

// ---- inputs ----

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Receive& input) {
  FieldWriter body;
  std::vector<kraft::raft::Message> released;
  if (is_request(input.message)) {
    WireRequest& request = unanswered_[++last_token_];
    request.message = input.message;
    call(turn, Operation::kRequest, body.i64(last_token_).bytes(codec_.encode_request(request)));
  } else if (const auto request = network_.complete(turn.now, input.message, released)) {
    for (kraft::raft::Message& next : released) {
      session_->dispatches()[next.correlation_id] = Dispatch::kReleased;
      turn.effects.sends.push_back(std::move(next));
    }
    deliver_response(turn, *request, input.message);
  } else {
    session_->originals().take(input.message);
  }
}

void RaftAdapter::deliver_response(const Turn& turn, const WireRequest& request, const kraft::raft::Message& response) {
  FieldWriter body;
  body.i32(request.header.correlation_id);
  const auto original = session_->originals().take(response);
  const bool has_other_version = original && original->version != request.header.api_version;
  if (has_other_version && session_->link_of(state_->self.id).negotiates()) {
    return call(turn, Operation::kVersionedResponse, body.i16(original->version).bytes(original->bytes));
  }
  const bool has_bytes = original && !has_other_version;
  call(turn, Operation::kResponse, body.bytes(has_bytes ? original->bytes : codec_.encode_response(request, response)));
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Tick& /*input*/) {
  network_.expire(turn.now, session_->incidents().timed_out);
  poll(turn);
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Persisted& input) {
  if (!std::exchange(syncing_, false)) return;
  network_.synced(turn.now);
  // KafkaRaftClient.poll takes a message after each write, so a leader that keeps writing still answers requests.
  if (input.others_wait && state_->role == kraft::raft::Role::kLeader) {
    engine_wake_at_ = turn.now;
  } else {
    poll(turn);
  }
}

/// Reports failed requests, each of which also polls, until the client has to wait for its disk.
void RaftAdapter::poll(const Turn& turn) {
  bool has_polled = false;
  while (!turn.syncs()) {
    FieldWriter body;
    const std::optional<WireRequest> failed = network_.take_failed();
    if (!failed) return has_polled ? void() : call(turn, Operation::kPoll, body);
    session_->originals().take(failed->message);
    call(turn, Operation::kRequestFailed, body.i32(failed->header.correlation_id));
    has_polled = true;
  }
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Append& input) {
  const bool needs_poll = !is_written(input);
  mirror_.accept(input);
  if (!needs_poll) return;
  FieldWriter body;
  body.i32(input.epoch.value()).boolean(!syncing_);
  if (runs_controller_) {
    body.count(0);  // the controller has appended them within the engine
  } else {
    write_records(body, input.records);
  }
  call(turn, Operation::kAppend, body);
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Disconnected& input) {
  for (const bool bootstrap : {false, true}) network_.lose({.peer = input.peer, .bootstrap = bootstrap});
  poll(turn);
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Shutdown& input) {
  FieldWriter body;
  const auto timeout = std::chrono::duration_cast<std::chrono::milliseconds>(input.timeout);
  call(turn, Operation::kShutdown, body.i32(static_cast<std::int32_t>(timeout.count())));
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::Resign& input) {
  FieldWriter body;
  call(turn, Operation::kResign, body.i32(input.epoch.value()));
}

void RaftAdapter::handle(const Turn& turn, const kraft::raft::CreateSnapshot& input) {
  const kraft::records::Snapshot& snapshot = *input.snapshot;
  const auto& kept = state_->storage.snapshots;
  if (!kept.empty() && snapshot.header.end_offset <= kept.back()->header.end_offset) return;  // one was fetched since
  FieldWriter body;
  body.position(kraft::raft::id_of(snapshot));
  body.i64(kraft::millis(snapshot.header.last_contained_log_timestamp + kClockOffset));
  body.count(snapshot.batch_count - 2);  // without the header and the footer
  snapshot.read_metadata([&](const kraft::records::MetadataRecords& records) { write_records(body, records); });
  call(turn, Operation::kCreateSnapshot, body);
}

// ---- effects ----

void RaftAdapter::call(const Turn& turn, Operation operation, FieldWriter& body) {
  if (stopped_) return;
  const std::vector<Effect>& effects = session_->call(operation, state_->self.id, turn.now, body);
  if (session_->incidents().fatal_fault) {
    stopped_ = true;
    return;
  }
  if (effects.empty() || effects.back().kind != EffectKind::kRaftState) protocol_error("a response lacks RaftState");
  for (const Effect& effect : effects) apply(turn, effect);
}

void RaftAdapter::apply(const Turn& turn, const Effect& effect) {
  namespace raft = kraft::raft;
  FieldReader in(effect.body);
  const auto write = [&](raft::Write&& what) { mirror_.write(std::move(what), turn.effects); };
  switch (effect.kind) {
    case EffectKind::kSendRequest: return send_request(turn, in);
    case EffectKind::kSendResponse: return send_response(turn, in);
    case EffectKind::kAppendBatch: return write(raft::AppendBatches{session_->records().decode_batches(in.bytes())});
    case EffectKind::kTruncateLog: return write(raft::TruncateLog{kraft::Offset(in.i64())});
    case EffectKind::kWriteSnapshot: {
      const raft::OffsetAndEpoch id = in.position();
      return write(raft::WriteSnapshot{session_->records().decode_snapshot(id, in.bytes())});
    }
    case EffectKind::kTrimLog: return write(raft::TrimLog{in.position()});
    case EffectKind::kResetLog: return write(raft::ResetLog{in.position()});
    case EffectKind::kWriteQuorumState: write(raft::WriteQuorumState{in.quorum_state()}); return sync(turn);
    case EffectKind::kSync: return sync(turn);
    case EffectKind::kRole: return read_role(turn, in);
    case EffectKind::kVoters: return read_voters(turn, in);
    case EffectKind::kRaftState: return read_state(turn, in);
    case EffectKind::kDeltaStart: state_->delta_starts.emplace_back(in.i64()); return;
    case EffectKind::kExpiredTimers: session_->incidents().busy_loop = in.string(); return;
    case EffectKind::kAppendRefused: turn.effects.notices.emplace_back(raft::AppendRefused{state_->epoch}); return;
    default: protocol_error(fmt::format("effect {} is not one of a Raft client", static_cast<int>(effect.kind)));
  }
}

void RaftAdapter::sync(const Turn& turn) {
  if (!turn.effects.persist) turn.effects.persist.emplace();
  turn.effects.persist->sync = true;
}

void RaftAdapter::send(const Turn& turn, kraft::raft::Message&& message) {
  (turn.syncs() ? turn.effects.persist->then : turn.effects.sends).push_back(std::move(message));
}

void RaftAdapter::send_request(const Turn& turn, FieldReader& in) {
  const Connection connection{.peer = kraft::NodeId(in.i32()), .bootstrap = in.boolean()};
  const std::int32_t correlation_id = in.i32();
  WireRequest request = codec_.decode_request(state_->self.id, connection, in.bytes());
  if (request.header.correlation_id != correlation_id) protocol_error("a request has two correlation IDs");
  if (!network_.submit(turn.now, request, turn.syncs())) {
    session_->dispatches()[request.message.correlation_id] = Dispatch::kQueued;
  }
  send(turn, std::move(request.message));
}

void RaftAdapter::send_response(const Turn& turn, FieldReader& in) {
  const auto request = unanswered_.extract(in.i64());
  if (!request) protocol_error("a response answers no request");
  send(turn, codec_.decode_response(request.mapped(), *state_, in.bytes()));
}

void RaftAdapter::read_role(const Turn& turn, FieldReader& in) {
  const auto role = static_cast<kraft::raft::Role>(in.i8());
  if (role > kraft::raft::Role::kFollower) protocol_error(fmt::format("unknown role {}", static_cast<int>(role)));
  kraft::raft::LeaderAndEpoch leader{.epoch = kraft::Epoch(in.i32())};
  leader.leader_id = in.node();
  mirror_.set_role(role, leader, reasons_.of(*state_, role, leader), turn.effects);
}

void RaftAdapter::read_voters(const Turn& turn, FieldReader& in) {
  const kraft::raft::KRaftVersion version = in.i16();
  std::vector<kraft::raft::Voter> voters;
  for (std::int32_t left = in.i32(); left > 0; --left) {
    kraft::raft::Voter& voter = voters.emplace_back();
    voter.id = kraft::NodeId(in.i32());
    voter.directory_id = in.uuid();
    const kraft::raft::KRaftVersionRange supported{.min = in.i16(), .max = in.i16()};
    if (version > 0) voter.supported = supported;  // a static voter set does not say what its voters support
  }
  mirror_.set_voters(version, kraft::raft::VoterSet(std::move(voters)), turn.effects);
}

void RaftAdapter::read_state(const Turn& turn, FieldReader& in) {
  const kraft::Offset high_watermark(in.i64());
  mirror_.set_high_watermark(high_watermark < kraft::Offset(0) ? std::nullopt : std::optional(high_watermark),
                             turn.effects);
  engine_wake_at_ = in.time();
  if (in.boolean() && !session_->incidents().busy_loop) session_->incidents().busy_loop.emplace();
  stopped_ = in.boolean();
  if (stopped_) turn.effects.notices.emplace_back(kraft::raft::ShutdownComplete{});
}

}  // namespace kraftsim::external
