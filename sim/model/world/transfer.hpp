// Transfer: TCP's loss recovery for one direction of a connection, as Linux does it: the retransmission timeout
// (RFC 6298), the tail loss probe and RACK (RFC 8985), and a congestion window.
//
// A connection has one only while packets can be lost on it, or while a large message occupies it for long. Otherwise
// a message is a single event. A Transfer draws nothing and schedules nothing; the World moves it (transfers.cpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "sim/model/world/event.hpp"
#include "sim/model/world/flow.hpp"
#include "sim/model/world/profile.hpp"

namespace kraftsim::world {

/// Holds both the sender's and the receiver's view. Messages are received whole, once and in order. A message without
/// a payload is the FIN. The sender acts only on acknowledgements and on its timer, never on what the receiver has.
class Transfer {
 public:
  /// Consecutive segments that are sent together.
  struct Flight {
    std::uint32_t first = 0;
    std::uint32_t count = 0;
    std::uint32_t transmission = 0;  // of the first; transmissions are numbered in the order of sending
  };

  /// Messages that `flow` already has on their way are adopted as they arrive, and new ones wait for them.
  Transfer(std::uint32_t id, const Flow& flow, const ConnectionProfile& profile, Duration round_trip);

  [[nodiscard]] std::uint32_t id() const { return id_; }
  [[nodiscard]] Flow& flow() { return flow_; }

  // ---- the sender ----
  void write(Deliver&& message) { unsent_.push_back(std::move(message)); }
  /// The message was sent before this transfer began, and is now due at the receiver.
  [[nodiscard]] Flight adopt(Deliver&& message);
  /// Limits the unacknowledged bytes, as the socket buffers do.
  void limit_window(std::int64_t bytes);
  /// At most `most` segments that may be sent now. The caller must then call `sent`.
  [[nodiscard]] std::optional<Flight> next_flight(Time now, std::int64_t most);
  [[nodiscard]] Stream content_of(const Flight& flight) const;
  /// `at`: when its last byte is on the wire.
  void sent(const Flight& flight, Time at);
  /// The sender learns what the receiver had at `as_of`.
  void acknowledge(Time now, Time as_of);
  /// To be called once `timer` is due.
  void expire();
  /// The process died before it wrote the messages that were to depart after `time`.
  void discard_after(Time time);
  /// The sender's socket is gone. What is on its way can still be received, but not beyond a gap.
  void abandon();

  [[nodiscard]] Time timer() const { return timer_; }
  /// When `expire` or `next_flight` has something to do.
  [[nodiscard]] Time wake_at() const;
  /// Retransmission timeouts since an acknowledgement last advanced.
  [[nodiscard]] std::int32_t timeouts() const { return timeouts_; }
  [[nodiscard]] bool is_abandoned() const { return is_abandoned_; }
  [[nodiscard]] bool has_unsent() const { return !unsent_.empty() || uncut_bytes_ > 0; }
  /// Everything has been sent and acknowledged.
  [[nodiscard]] bool is_idle(Time now) const { return segments_.empty() && !has_unsent() && now > adopts_until_; }

  // ---- the receiver ----
  /// Returns whether its acknowledgement may be delayed.
  bool arrive(std::uint32_t segment, std::uint32_t transmission, Time now);
  /// The receiver sends data of its own, which carry an acknowledgement.
  void note_reply(Time now);
  /// The delay of the acknowledgement of what arrived at `since` has passed. False if a reply has made it unnecessary.
  [[nodiscard]] bool end_acknowledgement_delay(Time since);
  void note_drop() { has_gap_ = !messages_.empty(); }
  /// A segment was dropped, and not all messages have been received since.
  [[nodiscard]] bool has_gap() const { return has_gap_; }
  /// The next message that is complete. Its `departs` is unchanged.
  [[nodiscard]] std::optional<Deliver> receive();
  /// The time at which that message is handed to the process: now, but after the previous one.
  [[nodiscard]] Time next_delivery(Time now);
  [[nodiscard]] Time last_delivery() const { return last_delivery_; }
  [[nodiscard]] std::size_t undelivered() const { return messages_.size() + unsent_.size(); }
  /// The message that this segment belongs to, unless it has been received.
  [[nodiscard]] const Deliver* message_of(std::uint32_t segment) const;

  /// The time of the one Retransmit event that counts.
  Time armed_at = kraft::kNever;

 private:
  enum class Phase : std::uint8_t { kOpen, kFastRecovery, kAfterTimeout };
  struct Segment {
    enum class State : std::uint8_t { kQueued, kInFlight, kAcknowledged } state = State::kQueued;
    bool is_adopted = false;  // `sent` then precedes its wait for the link
    std::int64_t bytes = 0;
    std::int64_t packets = 1;        // with its share of Stream::extra_segments, which are never lost on their own
    std::uint32_t transmission = 0;  // the latest
    Time sent{};
    std::uint32_t arrived_as = 0;  // the transmission that arrived first
    Time arrived = kraft::kNever;
    Time echoed = kraft::kNever;  // the timestamp that its acknowledgement returns, if that is known
  };
  struct Message {
    Deliver content;
    std::uint32_t end = 0;  // the segment after its last
  };

  [[nodiscard]] std::uint32_t end() const { return first_ + static_cast<std::uint32_t>(segments_.size()); }
  [[nodiscard]] Time next_write_at() const;
  [[nodiscard]] bool has_room() const;
  void begin_message(Deliver&& message);
  void add_message(Deliver&& message, std::uint32_t end);
  std::int64_t cut_segment();
  bool add_segment(Time now);
  Flight transmit(std::size_t index, std::size_t count);
  void move(Segment& segment, Segment::State to);
  void measure(Duration round_trip);
  void grow_window(std::int64_t acknowledged, std::int64_t was_in_flight);
  void begin_recovery(Phase phase);
  [[nodiscard]] bool may_probe() const { return phase_ == Phase::kOpen && !probed_until_; }
  [[nodiscard]] Duration timeout() const;
  [[nodiscard]] Duration probe_timeout() const;

  std::uint32_t id_;
  Flow flow_;
  Time adopts_until_;
  bool is_abandoned_ = false;

  // ---- data ----
  std::deque<Deliver> unsent_;
  std::deque<Message> messages_;  // that have been begun, and not received
  std::int64_t uncut_bytes_ = 0;  // of the last of them, for which there is no segment yet
  std::int64_t uncut_extra_ = 0;  // likewise, of its Stream::extra_segments
  std::deque<Segment> segments_;  // from the oldest that is not acknowledged
  std::uint32_t first_ = 0;       // its number
  std::uint32_t received_ = 0;    // all segments before this one have arrived
  std::uint32_t transmissions_ = 0;
  std::uint32_t traffic_until_ = 0;  // the segment after the last of a message that does not only observe
  bool has_gap_ = false;
  Time last_delivery_{};

  // ---- the receiver's acknowledgements ----
  std::uint32_t arrived_until_ = 0;  // the segment after the highest that has arrived
  Time last_arrived_{};
  Time last_replied_{};
  bool is_interactive_ = false;  // it has replied quickly, so it delays them

  // ---- congestion control, in segments ----
  Phase phase_ = Phase::kOpen;
  std::uint32_t recovers_at_ = 0;
  std::int64_t in_flight_ = 0;
  std::int64_t queued_ = 0;  // for retransmission
  std::int64_t congestion_window_;
  std::int64_t slow_start_threshold_;
  std::int64_t receive_window_;
  std::int64_t growth_ = 0;       // acknowledged since the window last grew
  bool must_retransmit_ = false;  // the first retransmission of a recovery ignores the window
  Time wire_free_at_{};

  // ---- the timer ----
  Duration least_timeout_;
  Duration most_timeout_;
  Duration round_trip_;
  Duration deviation_{};
  Duration margin_;  // of the timeout over the round trip
  Time timer_ = kraft::kNever;
  std::int32_t timeouts_ = 0;
  std::optional<std::uint32_t> probed_until_;  // no further probe until this segment is the oldest
  bool must_probe_ = false;
};

}  // namespace kraftsim::world
