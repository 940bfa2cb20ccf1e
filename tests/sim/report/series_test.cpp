// Counts over time for the charts of the HTML report.
#include "sim/report/detail/html/series.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace {

using kraft::Duration;
using kraft::Time;
using kraftsim::report::Step;

TEST_CASE("overlapping waits add up, and a wait that had not ended does not step down") {
  const std::vector<kraftsim::measure::PartitionWait> waits{
      {.from = Time(Duration(110)), .to = Time(Duration(130)), .partitions = 20},
      {.from = Time(Duration(120)), .to = Time(Duration(160)), .partitions = 40, .over = false}};
  CHECK(kraftsim::report::waiting_partitions(waits, Time(Duration(100))) ==
        std::vector<Step>{{0, 0}, {10, 20}, {20, 60}, {30, 40}});
  CHECK(kraftsim::report::waiting_partitions({}, Time{}) == std::vector<Step>{{0, 0}});
}

TEST_CASE("downsampling bounds the number of steps and keeps the first value, the peak and the last value") {
  std::vector<Step> steps;
  steps.reserve(10'000);
  for (std::int64_t at = 0; at < 10'000; ++at) steps.push_back({at, at == 4321 ? 99 : at % 7});
  const std::vector<Step> kept = kraftsim::report::downsample(steps, 50);
  CHECK(kept.size() <= 101);
  CHECK(std::ranges::is_sorted(kept, {}, &Step::at_ns));
  CHECK(kept.front() == steps.front());
  CHECK(kept.back() == steps.back());
  CHECK(std::ranges::count(kept, Step{4321, 99}) == 1);
}

}  // namespace
