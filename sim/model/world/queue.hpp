// EventQueue<Body>: what will happen, ordered by (time, sequence), with cancellation.
//
// Bodies are tagged data (a variant of aggregates), never closures, so the whole queue is a value: copying it forks the
// future. Only 24-byte keys are ordered; the bodies lie still in a slab. Cancelling marks a slot; the key is dropped
// when it surfaces. Every event knows its cause: the event during which it was scheduled.
//
// The earliest keys are in a sorted array, which holds all events of a small cluster. Taking one from it is free, and
// most new events (messages, CPU turns, writes) belong near its end. A 4-ary heap holds the keys that do not fit.
//
// Equal times keep the order of scheduling. `shuffle_ties(rng)` permutes them instead, which shows code that leans on
// that order. It must not know what a body means.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "sim/model/world/event_id.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::engine {

using kraft::Time;

template <class Body>
class EventQueue {
 public:
  struct Event {
    Time at{};
    EventId id = 0;
    EventId cause = 0;
    Body body{};
  };

  /// From now on, events of equal time come in an order drawn from `rng`.
  void shuffle_ties(kraft::Rng rng) { ties_ = rng; }

  /// `body` is anything that can be assigned to a Body.
  template <class T>
  Handle schedule(Time at, EventId cause, T&& body, std::optional<Place> place = std::nullopt) {
    const Place there = place.value_or(Place{last_id_ + 1, 0});
    const std::uint32_t slot = add_slot(at, cause, there);
    slots_[slot].body = std::forward<T>(body);
    return Handle{slot, last_id_};
  }

  /// True if the event was still to come.
  bool cancel(Handle& handle) {
    if (!handle || handle.slot >= slots_.size() || slots_[handle.slot].id != handle.id) return false;
    slots_[handle.slot].id = 0;
    slots_[handle.slot].body = Body{};
    --pending_;
    handle = Handle{};
    if (!first_is_pending()) find_first();
    return true;
  }

  /// Time of the next event, none if there is none.
  [[nodiscard]] std::optional<Time> next_time() const {
    if (soon_count_ == 0) return std::nullopt;
    return first().at;
  }
  [[nodiscard]] bool has_event_by(Time until) const { return soon_count_ > 0 && first().at <= until; }

  /// Takes the next event. The queue must not be empty.
  Event pop() {
    ENSURE(soon_count_ > 0);
    const Key& key = first();
    Slot& slot = slots_[key.slot];
    Event event{key.at, slot.id, slot.cause, std::move(slot.body)};
    --pending_;
    drop_first();
    if (!first_is_pending()) find_first();
    return event;
  }

  /// Calls `visit(id, time, body)` for each pending event, in no particular order.
  template <class Visit> void for_each_pending(Visit visit) const {
    const auto visit_key = [&](const Key& key) {
      if (const Slot& slot = slots_[key.slot]; slot.id != 0) visit(slot.id, key.at, slot.body);
    };
    for (std::uint32_t i = 0; i < soon_count_; ++i) visit_key(soon_[i]);
    for (const Key& key : heap_) visit_key(key);
  }

  /// Events still to come, cancelled ones not counted.
  [[nodiscard]] std::size_t pending() const { return pending_; }
  [[nodiscard]] EventId last_id() const { return last_id_; }
  void reseed(const Reseed& reseed) {
    if (ties_) reseed.apply(*ties_);
  }

 private:
  struct Key {
    Time at;
    std::uint64_t order;
    std::uint32_t rank;
    std::uint32_t slot;
    [[nodiscard]] bool before(const Key& other) const {
      if (at != other.at) return at < other.at;
      if (order != other.order) return order < other.order;
      return rank != other.rank ? rank < other.rank : slot < other.slot;
    }
  };
  struct Slot {
    EventId id = 0;  // 0: cancelled or free
    EventId cause = 0;
    Body body{};
    std::uint32_t next_free = kNoSlot;
  };
  static constexpr std::uint32_t kNoSlot = UINT32_MAX;
  static constexpr std::uint32_t kMostSoon = 256;
  static constexpr std::uint32_t kMostSteps = 8;  // of a linear search; beyond that, a binary search is cheaper

  std::uint32_t add_slot(Time at, EventId cause, Place place) {
    if (first_free_ == kNoSlot) grow();
    const std::uint32_t index = first_free_;
    Slot& slot = slots_[index];
    first_free_ = slot.next_free;
    slot.id = ++last_id_;
    slot.cause = cause;
    ++pending_;
    const Key key{at, ties_ ? ties_->next() : place.after, place.rank, index};
    if (soon_count_ == kMostSoon) spill();
    if (!heap_.empty() && heap_.front().before(key)) {
      push_key(key);
    } else {
      insert_soon(key);
    }
    return index;
  }
  void insert_soon(const Key& key) {
    std::uint32_t hole = soon_count_++;
    if (hole >= kMostSteps && soon_[hole - kMostSteps].before(key)) return insert_far(key, hole);
    for (; hole > 0 && soon_[hole - 1].before(key); --hole) soon_[hole] = soon_[hole - 1];
    soon_[hole] = key;
  }
  /// Inserts the key among the first `count` keys of `soon_`.
  [[gnu::noinline]] void insert_far(Key key, std::uint32_t count) {
    Key* const end = soon_.data() + count;
    Key* const place = std::partition_point(soon_.data(), end, [&](const Key& other) { return key.before(other); });
    std::copy_backward(place, end, end + 1);
    *place = key;
  }
  [[gnu::noinline]] void grow() {
    first_free_ = static_cast<std::uint32_t>(slots_.size());
    slots_.emplace_back();
  }

  [[nodiscard]] const Key& first() const { return soon_[soon_count_ - 1]; }
  [[nodiscard]] bool first_is_pending() const { return soon_count_ > 0 && slots_[first().slot].id != 0; }
  /// Removes the first key and frees its slot.
  void drop_first() {
    const std::uint32_t slot = soon_[--soon_count_].slot;
    slots_[slot].id = 0;
    slots_[slot].next_free = std::exchange(first_free_, slot);
  }
  /// Restores the invariant that `soon_` ends with the key of the next pending event, or else the queue is empty.
  [[gnu::noinline]] void find_first() {
    while (!first_is_pending()) {
      if (soon_count_ > 0) {
        drop_first();
      } else if (heap_.empty()) {
        return;
      } else {
        refill();
      }
    }
  }

  /// Moves the later half of a full `soon_` to the heap.
  [[gnu::noinline]] void spill() {
    constexpr std::uint32_t kHalf = kMostSoon / 2;
    for (std::uint32_t i = 0; i < kHalf; ++i) push_key(soon_[i]);
    std::copy(soon_.begin() + kHalf, soon_.end(), soon_.begin());
    soon_count_ = kMostSoon - kHalf;
  }
  /// Moves the earliest keys of the heap to an empty `soon_`.
  [[gnu::noinline]] void refill() {
    soon_count_ = static_cast<std::uint32_t>(std::min<std::size_t>(heap_.size(), kMostSoon / 4));
    for (std::uint32_t i = soon_count_; i > 0; --i) {
      soon_[i - 1] = heap_.front();
      pop_key();
    }
  }
  [[gnu::noinline]] void push_key(Key key) {
    std::size_t hole = heap_.size();
    heap_.push_back(key);
    while (hole > 0) {
      const std::size_t parent = (hole - 1) / 4;
      if (!key.before(heap_[parent])) break;
      heap_[hole] = heap_[parent];
      hole = parent;
    }
    heap_[hole] = key;
  }
  void pop_key() {
    const Key last = heap_.back();
    heap_.pop_back();
    if (heap_.empty()) return;
    const std::size_t size = heap_.size();
    std::size_t hole = 0;
    for (;;) {
      const std::size_t first = hole * 4 + 1;
      if (first >= size) break;
      std::size_t least = first;
      const std::size_t end = first + 4 < size ? first + 4 : size;
      for (std::size_t child = first + 1; child < end; ++child) {
        least = heap_[child].before(heap_[least]) ? child : least;
      }
      if (!heap_[least].before(last)) break;
      heap_[hole] = heap_[least];
      hole = least;
    }
    heap_[hole] = last;
  }

  std::array<Key, kMostSoon> soon_{};  // the earliest is last; all precede every key in `heap_`
  std::uint32_t soon_count_ = 0;
  std::uint32_t first_free_ = kNoSlot;
  std::vector<Key> heap_;
  std::vector<Slot> slots_;
  std::size_t pending_ = 0;
  EventId last_id_ = 0;
  std::optional<kraft::Rng> ties_;
};

}  // namespace kraftsim::engine
