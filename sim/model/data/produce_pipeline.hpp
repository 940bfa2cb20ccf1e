// ProducePipeline: the Produce requests that a producer has in flight on one connection, and how it may form the next.
//
// While a broker responds quickly, one simulated request stands for several real ones, which would not have waited
// noticeably for each other. Otherwise each real request is simulated, because the broker serves them one at a time.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "core/base/check.hpp"
#include "core/base/time.hpp"

namespace kraftsim::data {

/// The counts are never negative.
class ProducePipeline {
 public:
  [[nodiscard]] std::int64_t requests() const { return requests_; }
  [[nodiscard]] std::int64_t bytes() const { return bytes_; }
  /// The recent time per request, without the wait behind earlier ones.
  [[nodiscard]] kraft::Duration service_time() const { return service_time_; }
  /// Whether batches are so quick that their size is assumed not to limit the rate.
  [[nodiscard]] bool is_fast() const { return service_time_ < std::chrono::milliseconds(10); }
  /// Whether so many requests may be simulated as one.
  [[nodiscard]] bool can_merge(std::int64_t requests) const {
    return requests_ == 0 && service_time_ * requests < std::chrono::milliseconds(20);
  }

  void sent(kraft::Time now, std::int64_t bytes) {
    if (requests_++ == 0) serving_since_ = now;
    bytes_ += bytes;
  }
  void answered(kraft::Time now, std::int64_t bytes) {
    ENSURE_GT(requests_, 0);
    measure(now);
    --requests_;
    bytes_ -= bytes;
  }
  void disconnected(kraft::Time now) {
    if (requests_ > 0) measure(now);
    requests_ = 0;
    bytes_ = 0;
  }

 private:
  void measure(kraft::Time now) {
    service_time_ += (now - serving_since_ - service_time_) / 8;
    serving_since_ = now;
  }

  std::int64_t requests_ = 0;
  std::int64_t bytes_ = 0;
  kraft::Time serving_since_{};  // the oldest request
  kraft::Duration service_time_{};
};

}  // namespace kraftsim::data
