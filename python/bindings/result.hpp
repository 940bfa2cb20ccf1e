// Requests and results as they pass between Python and the compiled module.
#pragma once

#include <pybind11/pybind11.h>

#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "sim/report/data/result.hpp"
#include "sim/support/request.hpp"

namespace kraftsim::python {

/// The command, its operands, and each flag with its value. A switch has none.
using GivenRequest =
    std::tuple<std::string, std::vector<std::string>, std::vector<std::pair<std::string, std::optional<std::string>>>>;
[[nodiscard]] scenario::Request request_of(const GivenRequest& given);

/// Measures the wall-clock time since its construction.
class Stopwatch {
 public:
  [[nodiscard]] std::int64_t ns() const { return std::chrono::nanoseconds(Clock::now() - began_).count(); }

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point began_ = Clock::now();
};

/// The name of the layout, the JSON and the Pages. Charts that repeat runs are made only on request.
[[nodiscard]] pybind11::tuple rendered(report::Result result, std::int64_t wall_ns, bool with_charts = true);

void bind_result(pybind11::module_& module);

}  // namespace kraftsim::python
