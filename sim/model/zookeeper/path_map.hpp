// Maps from znode paths, and from watches, to values. Topics, partitions and brokers are numbered consecutively, so a
// look-up indexes arrays with the numbers of the path instead of comparing or hashing paths. The maps are unordered.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/model/zookeeper/path.hpp"

namespace kraftsim::zookeeper {

/// Maps paths to positions in an array that the caller owns.
class PathIndex {
 public:
  using Slot = std::uint32_t;
  static constexpr Slot kAbsent = UINT32_MAX;

  [[nodiscard]] Slot find(const Path& path) const {
    const std::vector<Row>& rows = rows_[static_cast<std::size_t>(path.kind)];
    const auto first = static_cast<std::uint32_t>(path.first);
    const auto second = static_cast<std::uint32_t>(path.second);
    return first < rows.size() && second < rows[first].size ? slots_[rows[first].begin + second] : kAbsent;
  }
  /// The numbers of the path must not be negative. Assigning kAbsent removes the path.
  void assign(const Path& path, Slot slot);

 private:
  /// The range of `slots_` for the paths that differ only in Path::second.
  struct Row {
    std::uint32_t begin = 0;
    std::uint32_t size = 0;
  };
  void grow(Row& row, std::uint32_t size);

  std::array<std::vector<Row>, Path::kKinds> rows_;  // by Path::kind and Path::first
  std::vector<Slot> slots_;
};

/// Inserting invalidates references to the values.
template <class T> class PathMap {
 public:
  /// Returns nullptr if the path is absent.
  [[nodiscard]] const T* find(const Path& path) const {
    const PathIndex::Slot slot = index_.find(path);
    return slot == PathIndex::kAbsent ? nullptr : &values_[slot];
  }
  [[nodiscard]] T* find(const Path& path) { return const_cast<T*>(std::as_const(*this).find(path)); }

  T& operator[](const Path& path) {
    if (T* value = find(path)) return *value;
    if (free_.empty()) {
      index_.assign(path, static_cast<PathIndex::Slot>(values_.size()));
      return values_.emplace_back();
    }
    const PathIndex::Slot slot = free_.back();
    free_.pop_back();
    index_.assign(path, slot);
    return values_[slot];
  }

  void erase(const Path& path) {
    const PathIndex::Slot slot = index_.find(path);
    if (slot == PathIndex::kAbsent) return;
    index_.assign(path, PathIndex::kAbsent);
    values_[slot] = T{};
    free_.push_back(slot);
  }

  /// Visits all values, and possibly some `T{}` that belong to no path and must stay unchanged.
  template <class Visitor> void for_each_value(Visitor visit) {
    for (T& value : values_) visit(value);
  }

 private:
  PathIndex index_;
  std::vector<T> values_;
  std::vector<PathIndex::Slot> free_;  // the unused elements of `values_`, which equal T{}
};

/// A PathMap for each kind of watch.
template <class T> class WatchMap {
 public:
  [[nodiscard]] T* find(const Watch& watch) { return of_kind(watch).find(watch.path); }
  T& operator[](const Watch& watch) { return of_kind(watch)[watch.path]; }
  void erase(const Watch& watch) { of_kind(watch).erase(watch.path); }
  void clear() { *this = {}; }
  template <class Visitor> void for_each_value(Visitor visit) {
    nodes_.for_each_value(visit);
    children_.for_each_value(visit);
  }

 private:
  PathMap<T>& of_kind(const Watch& watch) { return watch.kind == WatchKind::kNode ? nodes_ : children_; }

  PathMap<T> nodes_;
  PathMap<T> children_;
};

}  // namespace kraftsim::zookeeper
