// InvariantList: the one statement of which invariants a subject has, and of the order in which they are checked.
// A checker takes its state, its descriptors and its calls from such lists, without dynamic dispatch.
#pragma once

#include <vector>

#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {

/// Holds the state of each member, which is an invariant or another list. Of those that an event violates, the first
/// is reported.
///
/// The members are base classes. So a list converts to a reference to any invariant in it, however deeply nested, which
/// is how a `check` receives another invariant as an argument. The conversion does not compile for one listed twice.
template <class... Members> struct InvariantList : Members... {
  /// The descriptors of all invariants, in order.
  [[nodiscard]] static std::vector<InvariantInfo> descriptors() {
    std::vector<InvariantInfo> all;
    (append<Members>(all), ...);
    return all;
  }

 private:
  template <class Member> static void append(std::vector<InvariantInfo>& all) {
    if constexpr (requires { Member::descriptors(); }) {
      for (const InvariantInfo& info : Member::descriptors()) all.push_back(info);
    } else {
      all.push_back(Member::kInfo);
    }
  }
};

}  // namespace kraftsim::check
