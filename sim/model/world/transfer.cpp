// Comments name the corresponding functions in Linux's net/ipv4. The window shrinks as CUBIC's does and grows as
// Reno's does, which is also how CUBIC grows while losses are frequent.
#include "sim/model/world/transfer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::world {
namespace {

constexpr std::int64_t kInitialWindow = 10;    // RFC 6928
constexpr std::int64_t kLargestWindow = 2048;  // about half of the default maximum of net.ipv4.tcp_rmem
constexpr Duration kTimerTick = std::chrono::milliseconds(4);
constexpr Duration kLeastProbeDelay = std::chrono::milliseconds(2);

std::int64_t size_of(const Deliver& message) {
  return message.payload ? std::max<std::int64_t>(1, message.payload->size_bytes()) : 1;
}

bool only_observes(const Deliver& message) { return message.payload && message.payload->only_observes(); }

}  // namespace

Transfer::Transfer(std::uint32_t id, const Flow& flow, const ConnectionProfile& profile, Duration round_trip)
    : id_(id),
      flow_(flow),
      adopts_until_(flow.last_arrival),
      congestion_window_(kInitialWindow),
      slow_start_threshold_(kLargestWindow),
      receive_window_(kLargestWindow),
      least_timeout_(profile.retransmission_timeout),
      most_timeout_(profile.retransmission_timeout_max),
      round_trip_(round_trip + flow.acknowledgement_wait),
      margin_(least_timeout_) {}

// ---- sending ----

void Transfer::limit_window(std::int64_t bytes) { receive_window_ = std::max<std::int64_t>(2, bytes / kSegmentBytes); }

void Transfer::begin_message(Deliver&& message) {
  ENSURE_EQ(uncut_bytes_, 0);
  uncut_bytes_ = size_of(message);
  uncut_extra_ = message.payload ? message.payload->stream().extra_segments : 0;
  const auto segments = static_cast<std::uint32_t>(segments_for(uncut_bytes_));
  add_message(std::move(message), end() + segments);
}

void Transfer::add_message(Deliver&& message, std::uint32_t end) {
  if (!only_observes(message)) traffic_until_ = end;
  messages_.push_back({.content = std::move(message), .end = end});
}

/// Appends the next segment of the message that was begun last, and returns its size.
std::int64_t Transfer::cut_segment() {
  const std::int64_t bytes = std::min(uncut_bytes_, kSegmentBytes);
  const std::int64_t extra = uncut_extra_ / segments_for(uncut_bytes_);
  uncut_bytes_ -= bytes;
  uncut_extra_ -= extra;
  segments_.push_back({.bytes = bytes, .packets = 1 + extra});
  ++queued_;
  return bytes;
}

Transfer::Flight Transfer::adopt(Deliver&& message) {
  const Time departed = message.departs;
  const std::size_t index = segments_.size();
  begin_message(std::move(message));
  while (uncut_bytes_ > 0) {
    cut_segment();
    segments_.back().is_adopted = true;
  }
  const Flight flight = transmit(index, segments_.size() - index);
  sent(flight, departed);
  return flight;
}

/// A message that only observes waits until the others are acknowledged. It would otherwise reveal their loss before
/// the retransmission timeout, and so shorten the stall that it measures.
Time Transfer::next_write_at() const {
  if (uncut_bytes_ > 0) return Time{};
  if (unsent_.empty() || (only_observes(unsent_.front()) && first_ < traffic_until_)) return kraft::kNever;
  return std::max(unsent_.front().departs, adopts_until_ + Duration(1));
}

/// Small messages that have waited for the window share a segment.
bool Transfer::add_segment(Time now) {
  if (next_write_at() > now) return false;
  if (uncut_bytes_ == 0) {
    begin_message(std::move(unsent_.front()));
    unsent_.pop_front();
  }
  std::int64_t bytes = cut_segment();
  while (uncut_bytes_ == 0 && next_write_at() <= now && bytes + size_of(unsent_.front()) <= kSegmentBytes) {
    bytes += size_of(unsent_.front());
    add_message(std::move(unsent_.front()), end());
    unsent_.pop_front();
  }
  segments_.back().bytes = bytes;
  return true;
}

void Transfer::move(Segment& segment, Segment::State to) {
  const auto count = [&](std::int64_t change) {
    if (segment.state == Segment::State::kInFlight) in_flight_ += change;
    if (segment.state == Segment::State::kQueued) queued_ += change;
  };
  count(-1);
  segment.state = to;
  count(1);
}

Transfer::Flight Transfer::transmit(std::size_t index, std::size_t count) {
  const Flight flight{.first = first_ + static_cast<std::uint32_t>(index),
                      .count = static_cast<std::uint32_t>(count),
                      .transmission = transmissions_ + 1};
  for (std::size_t i = index; i < index + count; ++i) {
    Segment& segment = segments_[i];
    segment.transmission = ++transmissions_;
    move(segment, Segment::State::kInFlight);
  }
  return flight;
}

bool Transfer::has_room() const { return in_flight_ < congestion_window_ || must_retransmit_; }

std::optional<Transfer::Flight> Transfer::next_flight(Time now, std::int64_t most) {
  if (is_abandoned_ || now < wire_free_at_) return std::nullopt;
  if (std::exchange(must_probe_, false) && !segments_.empty()) return transmit(segments_.size() - 1, 1);
  if (!has_room()) return std::nullopt;
  must_retransmit_ = false;
  const std::int64_t room = std::clamp<std::int64_t>(congestion_window_ - in_flight_, 1, most);
  if (queued_ > 0) {
    const auto is_queued = [](const Segment& segment) { return segment.state == Segment::State::kQueued; };
    const auto first = std::ranges::find_if(segments_, is_queued);
    const auto last = std::find_if_not(first, first + std::min(room, queued_), is_queued);
    return transmit(static_cast<std::size_t>(first - segments_.begin()), static_cast<std::size_t>(last - first));
  }
  const std::size_t index = segments_.size();
  const std::int64_t limit = std::min(std::ssize(segments_) + room, receive_window_);
  while (std::ssize(segments_) < limit && add_segment(now)) {
  }
  if (segments_.size() == index) return std::nullopt;
  return transmit(index, segments_.size() - index);
}

Stream Transfer::content_of(const Flight& flight) const {
  std::int64_t bytes = 0;
  std::int64_t packets = 0;
  for (std::uint32_t i = 0; i < flight.count; ++i) {
    const Segment& segment = segments_[flight.first - first_ + i];
    bytes += segment.bytes;
    packets += segment.packets;
  }
  return {.bytes = bytes, .extra_segments = packets - segments_for(bytes)};
}

void Transfer::sent(const Flight& flight, Time at) {
  for (std::uint32_t i = 0; i < flight.count; ++i) segments_[flight.first - first_ + i].sent = at;
  wire_free_at_ = std::max(wire_free_at_, at);
  if (is_abandoned_) return;
  if (may_probe()) {  // tcp_schedule_loss_probe
    timer_ = std::min(at + probe_timeout(), segments_.front().sent + timeout());
  } else if (timer_ == kraft::kNever || flight.first == first_) {
    timer_ = at + timeout();
  }
}

void Transfer::discard_after(Time time) {
  std::erase_if(unsent_, [&](const Deliver& message) { return message.departs > time; });
}

void Transfer::abandon() {
  is_abandoned_ = true;
  unsent_.clear();
  timer_ = kraft::kNever;
}

Time Transfer::wake_at() const {
  if (is_abandoned_) return kraft::kNever;
  Time sends = kraft::kNever;
  if (must_probe_ || (has_room() && queued_ > 0)) {
    sends = Time{};
  } else if (has_room() && std::ssize(segments_) < receive_window_) {
    sends = next_write_at();
  }
  return std::min(timer_, std::max(sends, wire_free_at_));
}

// ---- the timer ----

/// tcp_set_rto, doubled for each timeout. The minimum already includes the rounding of a short round trip.
Duration Transfer::timeout() const {
  Duration timeout = std::min(round_trip_ - round_trip_ % kTimerTick + margin_, most_timeout_);
  for (std::int32_t i = 0; i < timeouts_; ++i) timeout = std::min(2 * timeout, most_timeout_);
  return timeout;
}

/// The acknowledgement of a single segment may be delayed, so its probe comes only with the timeout.
Duration Transfer::probe_timeout() const {
  return std::min(timeout(), 2 * round_trip_ + (segments_.size() == 1 ? least_timeout_ : kLeastProbeDelay));
}

/// tcp_rtt_estimator: the margin follows a higher deviation at once, and a lower one slowly.
void Transfer::measure(Duration round_trip) {
  const Duration error = round_trip - round_trip_;
  const Duration change = std::chrono::abs(error) - deviation_;
  round_trip_ += error / 8;
  deviation_ += error < Duration{} && change > Duration{} ? change / 32 : change / 4;
  const Duration wanted = std::max(4 * deviation_, least_timeout_);
  margin_ = std::max(wanted, margin_ - (margin_ - wanted) / 4);
}

void Transfer::begin_recovery(Phase phase) {
  if (phase_ == Phase::kOpen) slow_start_threshold_ = std::max<std::int64_t>(2, congestion_window_ * 7 / 10);
  phase_ = phase;
  recovers_at_ = end();
  congestion_window_ = phase == Phase::kAfterTimeout ? 1 : slow_start_threshold_;
  growth_ = 0;
  must_retransmit_ = true;
  probed_until_.reset();
}

/// tcp_send_loss_probe and tcp_retransmit_timer.
void Transfer::expire() {
  ENSURE(!segments_.empty(), "the timer runs only while a segment is not acknowledged");
  timer_ = kraft::kNever;
  if (may_probe()) {
    probed_until_ = end();
    must_probe_ = true;
    return;
  }
  ++timeouts_;
  begin_recovery(Phase::kAfterTimeout);
  for (Segment& segment : segments_) {
    if (segment.state == Segment::State::kInFlight) move(segment, Segment::State::kQueued);
  }
}

// ---- acknowledgements ----

/// The window grows only if the sender has used it (tcp_is_cwnd_limited).
void Transfer::grow_window(std::int64_t acknowledged, std::int64_t was_in_flight) {
  if (congestion_window_ < slow_start_threshold_) {
    if (congestion_window_ >= 2 * was_in_flight) return;
    congestion_window_ = std::min(congestion_window_ + acknowledged, slow_start_threshold_);
  } else if (was_in_flight >= congestion_window_) {
    growth_ += acknowledged;
    if (growth_ < congestion_window_) return;
    growth_ = 0;
    ++congestion_window_;
  }
}

void Transfer::acknowledge(Time now, Time as_of) {
  const std::int64_t was_in_flight = in_flight_;
  std::int64_t acknowledged = 0;
  std::uint32_t newest = 0;  // transmission
  Time echoed = kraft::kNever;
  for (Segment& segment : segments_) {
    if (segment.state == Segment::State::kAcknowledged || segment.arrived > as_of) continue;
    move(segment, Segment::State::kAcknowledged);
    ++acknowledged;
    newest = std::max(newest, segment.arrived_as);
    if (acknowledged == 1) echoed = segment.echoed;
  }
  if (acknowledged == 0) return;
  if (echoed <= as_of) measure(now - echoed);

  // tcp_rack_detect_loss: a segment is lost if one that was sent after it has arrived.
  bool found_loss = false;
  for (Segment& segment : segments_) {
    if (segment.state != Segment::State::kInFlight || segment.transmission > newest) continue;
    move(segment, Segment::State::kQueued);
    found_loss = true;
  }
  const std::uint32_t oldest = first_;
  for (; !segments_.empty() && segments_.front().state == Segment::State::kAcknowledged; ++first_) {
    segments_.pop_front();
  }
  if (first_ >= recovers_at_) phase_ = Phase::kOpen;
  if (probed_until_ && first_ >= *probed_until_) probed_until_.reset();
  if (found_loss && phase_ == Phase::kOpen) {
    begin_recovery(Phase::kFastRecovery);
  } else if (phase_ != Phase::kFastRecovery) {
    grow_window(acknowledged, was_in_flight);
  }
  if (first_ == oldest || is_abandoned_) return;
  timeouts_ = 0;
  const Duration wait = may_probe() ? probe_timeout() : timeout();
  timer_ = segments_.empty() ? kraft::kNever : std::max(now, wire_free_at_) + wait;
}

// ---- receiving ----

bool Transfer::arrive(std::uint32_t segment, std::uint32_t transmission, Time now) {
  const bool is_in_order = segment == received_ && segment == arrived_until_;
  is_interactive_ = is_interactive_ && is_in_order;  // tcp_enter_quickack_mode
  arrived_until_ = std::max(arrived_until_, segment + 1);
  last_arrived_ = now;
  if (segment < first_) return false;
  Segment& arrived = segments_.at(segment - first_);
  if (transmission == arrived.transmission && !arrived.is_adopted) arrived.echoed = arrived.sent;
  if (arrived.arrived == kraft::kNever) {
    arrived.arrived = now;
    arrived.arrived_as = transmission;
  }
  while (received_ < end() && segments_[received_ - first_].arrived != kraft::kNever) ++received_;
  return is_interactive_ && arrived.bytes < kSegmentBytes;
}

/// tcp_event_data_sent.
void Transfer::note_reply(Time now) {
  last_replied_ = now;
  is_interactive_ = is_interactive_ || now - last_arrived_ < kAcknowledgementDelay;
}

bool Transfer::end_acknowledgement_delay(Time since) {
  if (last_replied_ >= since) return false;
  is_interactive_ = false;
  return true;
}

std::optional<Deliver> Transfer::receive() {
  if (messages_.empty() || messages_.front().end > received_) return std::nullopt;
  Deliver message = std::move(messages_.front().content);
  messages_.pop_front();
  has_gap_ = has_gap_ && !messages_.empty();
  return message;
}

Time Transfer::next_delivery(Time now) {
  last_delivery_ = std::max(now, last_delivery_ + Duration(1));
  return last_delivery_;
}

const Deliver* Transfer::message_of(std::uint32_t segment) const {
  const auto found = std::ranges::upper_bound(messages_, segment, {}, &Message::end);
  return segment < received_ || found == messages_.end() ? nullptr : &found->content;
}

}  // namespace kraftsim::world
