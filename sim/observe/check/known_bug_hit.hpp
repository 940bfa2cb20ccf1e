// What a run reports about a known Kafka bug that it triggered.
// known_bugs.hpp has the table of bugs and their signatures.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/time.hpp"

namespace kraftsim::check {

struct KnownBugHit {
  std::string name{};       // "stale_voter_set", or a ticket such as "KAFKA-19605"
  std::string summary{};    // one sentence about the bug
  std::string invariant{};  // the invariant that detected it
  std::string detail{};     // of the first occurrence
  kraft::Time first_at{};
  std::int64_t count = 0;
  bool affects_safety = false;  // such a bug is the run's violation; after any other the run continues
};

}  // namespace kraftsim::check
