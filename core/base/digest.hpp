// Digest: a running 64-bit fingerprint of a sequence of integers, the same on every compiler.
//
// It is fed values, never the bytes of a struct (padding would leak in). The hash is XXH3-64 over a small buffer, whose
// output format is frozen since 0.8.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace kraft {

class Digest {
 public:
  void add(std::uint64_t value) {
    buffer_[used_++] = value;
    if (used_ == buffer_.size()) flush();
  }
  void add(std::int64_t value) { add(static_cast<std::uint64_t>(value)); }
  /// The same as adding them one by one.
  void add(std::uint64_t first, std::uint64_t second, std::uint64_t third) {
    if (used_ + 3 >= buffer_.size()) return add_across_flush(first, second, third);
    std::uint64_t* words = &buffer_[used_];
    words[0] = first;
    words[1] = second;
    words[2] = third;
    used_ += 3;
  }
  void add(std::string_view text);

  /// The fingerprint of everything added so far; adding may go on afterwards.
  [[nodiscard]] std::uint64_t value() const;

  friend bool operator==(const Digest& a, const Digest& b) { return a.value() == b.value(); }

 private:
  void flush();
  [[gnu::noinline]] void add_across_flush(std::uint64_t first, std::uint64_t second, std::uint64_t third) {
    add(first);
    add(second);
    add(third);
  }

  std::array<std::uint64_t, 32> buffer_{};
  std::uint32_t used_ = 0;  // of another type than the words, so that storing a word does not force a reload
  std::uint64_t state_ = 0;
};

/// 16 lower-case hex digits, as results and golden files have it.
[[nodiscard]] std::string hex(std::uint64_t value);

}  // namespace kraft
