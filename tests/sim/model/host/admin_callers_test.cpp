// The number of admin clients of a workload entry follows its completed calls, and never a stalled one.
#include "sim/model/host/admin_callers.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <set>

namespace kraftsim::cluster::admin_callers_test {

using namespace std::chrono_literals;
using kraft::Time;

TEST_CASE("a load has as many clients as its calls take intervals, and keeps them when the calls stall") {
  for (std::uint64_t intervals = 0; intervals < 6; ++intervals) {
    AdminCallers callers(0);
    std::set<std::uint32_t> before;
    std::set<std::uint32_t> stalled;
    for (std::uint64_t call = 0; call < 100; ++call) {
      const Time now(100ms * static_cast<std::int64_t>(call + 1));
      const std::uint32_t client = callers.begin(call, now);
      (call < 50 ? before : stalled).insert(client);
      if (call >= intervals && call < 50) callers.end(call - intervals, now + 50ms);
    }
    CHECK(before.size() == intervals + 1);
    CHECK(stalled == before);
  }
}

TEST_CASE("each of a fixed number of clients has one call in flight") {
  AdminCallers callers(2);
  CHECK(callers.begin(1, Time(1s)) == 0);
  CHECK(callers.begin(2, Time(2s)) == 1);
  CHECK(callers.is_full());
  callers.end(2, Time(3s));
  CHECK(callers.begin(3, Time(4s)) == 1);
  callers.end(1, Time(5s));
  CHECK(callers.begin(4, Time(6s)) == 0);
}

}  // namespace kraftsim::cluster::admin_callers_test
