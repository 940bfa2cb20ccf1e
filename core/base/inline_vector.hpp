// InlineVector<T, N>: a vector of trivially copyable values that holds up to N of them without an allocation.
//
// A cluster has two such lists for each of up to millions of partitions, in several images. Four broker IDs take 24
// bytes here and 40 in Boost's small_vector, and a copy is one fixed-size move.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"

namespace kraft {

/// The values are in `storage_.values` if `capacity_` is N, and otherwise in the array that `storage_.heap` owns.
template <class T, std::uint32_t N> class InlineVector {
  static_assert(std::is_trivially_copyable_v<T> && N > 0);

 public:
  using value_type = T;
  using size_type = std::size_t;
  using difference_type = std::ptrdiff_t;
  using reference = T&;
  using const_reference = const T&;
  using iterator = T*;
  using const_iterator = const T*;

  InlineVector() = default;
  InlineVector(std::initializer_list<T> values) : InlineVector(values.begin(), values.end()) {}
  template <class Iterator> InlineVector(Iterator first, Iterator last) : InlineVector() {
    for (; first != last; ++first) push_back(*first);
  }
  InlineVector(const InlineVector& other) : storage_(other.storage_), size_(other.size_) {
    if (other.is_inline()) return;
    storage_.heap = other.copy_with_room_for(other.capacity_);
    capacity_ = other.capacity_;
  }
  InlineVector(InlineVector&& other) noexcept { swap(other); }
  InlineVector& operator=(InlineVector other) noexcept {
    swap(other);
    return *this;
  }
  ~InlineVector() {
    if (!is_inline()) delete[] storage_.heap;
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }
  [[nodiscard]] T* data() { return is_inline() ? storage_.values.data() : storage_.heap; }
  [[nodiscard]] const T* data() const { return is_inline() ? storage_.values.data() : storage_.heap; }
  [[nodiscard]] T* begin() { return data(); }
  [[nodiscard]] const T* begin() const { return data(); }
  [[nodiscard]] T* end() { return data() + size_; }
  [[nodiscard]] const T* end() const { return data() + size_; }
  [[nodiscard]] T& operator[](std::size_t index) { return data()[index]; }
  [[nodiscard]] const T& operator[](std::size_t index) const { return data()[index]; }
  [[nodiscard]] T& front() { return *data(); }
  [[nodiscard]] const T& front() const { return *data(); }
  [[nodiscard]] T& back() { return end()[-1]; }
  [[nodiscard]] const T& back() const { return end()[-1]; }

  void push_back(T value) {
    if (size_ == capacity_) grow();
    data()[size_++] = value;
  }
  template <class... Arguments> void emplace_back(Arguments&&... arguments) {
    push_back(T(std::forward<Arguments>(arguments)...));
  }
  void pop_back() { erase(end() - 1); }
  void clear() { size_ = 0; }
  template <class Iterator> void assign(Iterator first, Iterator last) { *this = InlineVector(first, last); }

  /// The range must not be part of this vector.
  template <class Iterator> T* insert(const T* position, Iterator first, Iterator last) {
    const std::ptrdiff_t index = position - begin();
    const std::uint32_t former_size = size_;
    for (; first != last; ++first) push_back(*first);
    std::rotate(begin() + index, begin() + former_size, end());
    return begin() + index;
  }
  T* insert(const T* position, T value) { return insert(position, &value, &value + 1); }
  T* erase(const T* first, const T* last) {
    ENSURE(begin() <= first && first <= last && last <= end());
    T* const gap = begin() + (first - begin());
    size_ = static_cast<std::uint32_t>(std::copy(gap + (last - first), end(), gap) - begin());
    return gap;
  }
  T* erase(const T* position) { return erase(position, position + 1); }

  friend bool operator==(const InlineVector& a, const InlineVector& b) {
    return a.size_ == b.size_ && std::equal(a.begin(), a.end(), b.begin());
  }
  friend bool operator<(const InlineVector& a, const InlineVector& b) {
    return std::lexicographical_compare(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  union Storage {
    std::array<T, N> values;
    T* heap;
    Storage() : values{} {}
  };

  [[nodiscard]] bool is_inline() const { return capacity_ == N; }
  [[nodiscard, gnu::noinline]] T* copy_with_room_for(std::uint32_t capacity) const {
    T* const values = new T[capacity];
    std::copy(begin(), end(), values);
    return values;
  }
  [[gnu::noinline]] void grow() {
    T* const values = copy_with_room_for(2 * capacity_);
    if (!is_inline()) delete[] storage_.heap;
    storage_.heap = values;
    capacity_ *= 2;
  }
  void swap(InlineVector& other) noexcept {
    std::swap(storage_, other.storage_);
    std::swap(size_, other.size_);
    std::swap(capacity_, other.capacity_);
  }

  Storage storage_;
  std::uint32_t size_ = 0;
  std::uint32_t capacity_ = N;
};

}  // namespace kraft
