// Looks: how often one may look at results that still grow, and how sure each look may be.
//
// Whoever stops as soon as an interval looks good errs more often than it says. So the whole error is spent look by
// look (Lan and DeMets 1983), in proportion to the third power of what is known (Kim and DeMets 1987): next to nothing
// at first, and all of it once as much is known as was wanted. What is known is counted as information, the inverse of
// a variance (Mehta and Tsiatis 2001), since nobody knows beforehand how much designs will scatter.
#pragma once

#include <cstdint>
#include <span>

namespace kraftsim::measure {

struct Look {
  std::uint64_t seeds = 0;  // so far; more than at the look before
  double known = 0;         // the share of the wanted information, above 0; 1 at the last look; never falls
};

/// The error, both sides together, that the last of these looks may make by itself, so that all of them together make
/// at most `error`. 0 to 1; for a single look with all the information it is `error`.
[[nodiscard]] double error_of_last(std::span<const Look> looks, double error);

}  // namespace kraftsim::measure
