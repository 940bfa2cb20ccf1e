// Ref<T>: shared ownership of something that never changes again (record batches, metadata images, message bodies).
//
// Copying a replica or a whole simulation copies these references and not what they refer to. One pointer wide, one
// allocation; the counter is atomic so that a copied world may run on another thread. Only `const T` is ever reachable.
#pragma once

#include <atomic>
#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <cstdint>
#include <utility>

#if defined(__GLIBC__) && __GLIBC_MINOR__ >= 32
#include <sys/single_threaded.h>
#elif defined(__GLIBC__)
extern "C" [[gnu::weak]] char __libc_single_threaded;  // the program may run on a newer glibc than it was built for
#endif

namespace kraft {

/// True only if the C library knows that the process has one thread. libstdc++'s shared_ptr makes the same test.
[[nodiscard]] inline bool is_single_threaded() {
#if defined(__GLIBC__) && __GLIBC_MINOR__ >= 32
  return __libc_single_threaded != 0;
#elif defined(__GLIBC__)
  return &__libc_single_threaded != nullptr && __libc_single_threaded != 0;
#else
  return false;
#endif
}

/// Base of whatever is held by Ref. A locked instruction costs about 20 cycles, so the count uses none when no other
/// thread can reach it: for the last reference, and in a process with one thread.
template <class T>
class Shared {
 public:
  Shared() noexcept = default;
  /// The count belongs to the object and is not part of its value.
  Shared(const Shared& /*other*/) noexcept {}
  Shared& operator=(const Shared& /*other*/) noexcept { return *this; }

  [[nodiscard]] std::uint32_t use_count() const noexcept { return references_.load(std::memory_order_acquire); }

 protected:
  ~Shared() = default;

 private:
  template <class U, class... Args>
  friend boost::intrusive_ptr<const U> share(Args&&... args);

  friend void intrusive_ptr_add_ref(const Shared* object) noexcept {
    if (is_single_threaded()) {
      object->references_.store(object->use_count() + 1, std::memory_order_relaxed);
    } else {
      object->references_.fetch_add(1, std::memory_order_relaxed);
    }
  }
  // Neither function is inlined, because references are dropped in thousands of places.
  [[gnu::noinline]] friend void intrusive_ptr_release(const Shared* object) noexcept {
    const std::uint32_t count = object->use_count();
    if (count != 1 && is_single_threaded()) {
      object->references_.store(count - 1, std::memory_order_relaxed);
    } else if (count == 1 || object->references_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
      object->delete_object();
    }
  }
  [[gnu::noinline]] void delete_object() const noexcept { delete static_cast<const T*>(this); }

  mutable std::atomic<std::uint32_t> references_{0};
};

template <class T>
using Ref = boost::intrusive_ptr<const T>;

template <class T, class... Args>
[[nodiscard]] Ref<T> share(Args&&... args) {
  const T* object = new T(std::forward<Args>(args)...);
  object->references_.store(1, std::memory_order_relaxed);
  return Ref<T>(object, /*add_ref=*/false);
}

}  // namespace kraft
