// The only file that knows the commit: it is compiled by itself, so that a new commit compiles nothing else again.
#include "sim/support/build.hpp"

#include "kraftsim_version.hpp"

namespace kraftsim::report {

Build this_build() { return {KRAFTSIM_VERSION, KRAFTSIM_COMMIT, KRAFTSIM_COMPILER}; }

std::string pinned_source() { return KRAFTSIM_SOURCE; }

}  // namespace kraftsim::report
