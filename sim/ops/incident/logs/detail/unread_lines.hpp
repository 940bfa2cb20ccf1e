// Counts the lines of one file that were not fully understood.
// An all-clear must not rest on them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/ops/incident/logs/layout.hpp"

namespace kraftsim::incident {

/// Each line is a record, a recognizable continuation of one, or unparsed. Only a record can have an assumed level.
class UnreadLines {
 public:
  void add(const LogLine& line);
  /// Why the file cannot support an all-clear. None if it can, or if it has no record.
  [[nodiscard]] std::optional<std::string> problem() const;

 private:
  std::uint64_t records_ = 0;
  std::uint64_t assumed_levels_ = 0;
  std::uint64_t unparsed_ = 0;
  std::uint32_t first_unparsed_ = 0;
};

}  // namespace kraftsim::incident
