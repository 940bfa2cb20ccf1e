// Counts what a run has exercised: request types, error codes, record types and known differences.
// The counts show whether the generator still reaches each case.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/model/kafka_engine/differential/step.hpp"

namespace kraft::differential {

class Coverage {
 public:
  void count(const Step& step, const Outcome& outcome);
  void count_difference(std::string_view name) { add("difference", name); }
  void count_sequence(bool diverged) { add("sequence", diverged ? "diverged" : "complete"); }

  [[nodiscard]] std::int64_t requests() const { return requests_; }
  /// One line for each count: its group, its name and its value.
  [[nodiscard]] std::string text() const;

 private:
  void add(std::string_view group, std::string_view name) { ++counts_[std::string(group)][std::string(name)]; }
  void count_errors(const std::string& api, const Type& type, const void* value);

  std::int64_t requests_ = 0;
  std::map<std::string, std::map<std::string, std::int64_t>> counts_;
};

}  // namespace kraft::differential
