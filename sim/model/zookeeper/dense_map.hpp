// DenseMap: an ordered map with constant-time look-up, for keys that are small consecutive numbers, such as node ids
// and topic numbers. It has the interface of std::map, but inserting and erasing take linear time, except at the end,
// and invalidate iterators and references.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/check.hpp"

namespace kraftsim::zookeeper {

/// `Key` is a kraft::Strong.
template <class Key, class T> class DenseMap {
 public:
  using Entries = std::vector<std::pair<Key, T>>;
  using iterator = typename Entries::iterator;
  using const_iterator = typename Entries::const_iterator;

  [[nodiscard]] iterator begin() { return entries_.begin(); }
  [[nodiscard]] iterator end() { return entries_.end(); }
  [[nodiscard]] const_iterator begin() const { return entries_.begin(); }
  [[nodiscard]] const_iterator end() const { return entries_.end(); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] bool empty() const { return entries_.empty(); }

  [[nodiscard]] bool contains(Key key) const { return position(key) != kAbsent; }
  [[nodiscard]] iterator find(Key key) { return contains(key) ? begin() + position(key) : end(); }
  [[nodiscard]] const_iterator find(Key key) const { return contains(key) ? begin() + position(key) : end(); }
  [[nodiscard]] const T& at(Key key) const {
    ENSURE(contains(key));
    return begin()[position(key)].second;
  }
  [[nodiscard]] T& at(Key key) { return const_cast<T&>(std::as_const(*this).at(key)); }
  T& operator[](Key key) { return try_emplace(key).first->second; }

  template <class... Args> std::pair<iterator, bool> try_emplace(Key key, Args&&... args) {
    if (contains(key)) return {begin() + position(key), false};
    return {insert(key, T(std::forward<Args>(args)...)), true};
  }
  iterator erase(iterator entry) {
    positions_[offset(entry->first)] = kAbsent;
    return reindex_from(entries_.erase(entry));
  }
  void erase(Key key) {
    if (contains(key)) erase(find(key));
  }
  void clear() {
    entries_.clear();
    positions_.clear();
  }
  void reserve(std::size_t entries) {
    entries_.reserve(entries);
    positions_.reserve(entries);
  }

 private:
  static constexpr std::int32_t kAbsent = -1;

  /// Wraps around for a key below `lowest_`.
  [[nodiscard]] std::size_t offset(Key key) const {
    return static_cast<std::size_t>(std::int64_t{key.value()} - lowest_.value());
  }
  [[nodiscard]] std::int32_t position(Key key) const {
    return offset(key) < positions_.size() ? positions_[offset(key)] : kAbsent;
  }

  iterator insert(Key key, T&& value) {
    if (positions_.empty()) lowest_ = key;
    if (key < lowest_) {
      const Key previous = std::exchange(lowest_, key);
      positions_.insert(positions_.begin(), offset(previous), kAbsent);
    }
    if (offset(key) >= positions_.size()) positions_.resize(offset(key) + 1, kAbsent);
    const auto next = std::partition_point(begin(), end(), [&](const auto& entry) { return entry.first < key; });
    return reindex_from(entries_.emplace(next, key, std::move(value)));
  }

  iterator reindex_from(iterator first) {
    for (auto entry = first; entry != end(); ++entry) {
      positions_[offset(entry->first)] = static_cast<std::int32_t>(entry - begin());
    }
    return first;
  }

  Entries entries_;                      // in ascending order of keys
  std::vector<std::int32_t> positions_;  // in `entries_`, of the keys from `lowest_` on
  Key lowest_{};
};

}  // namespace kraftsim::zookeeper
