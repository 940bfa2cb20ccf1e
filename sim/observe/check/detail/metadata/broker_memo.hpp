// Remembers the brokers for which a test of one metadata image was true.
// A large batch names the same few brokers in every record, and each test is a lookup in the image.
#pragma once

#include <bitset>
#include <cstddef>

#include "core/base/ids.hpp"

namespace kraftsim::check {

class BrokerMemo {
 public:
  /// The result of `test()`, which must depend on the broker alone.
  template <class Test> [[nodiscard]] bool passes(kraft::NodeId broker, const Test& test) {
    const auto index = static_cast<std::size_t>(broker.value());
    if (index >= passed_.size()) return test();
    if (!passed_[index]) passed_[index] = test();
    return passed_[index];
  }

 private:
  std::bitset<1024> passed_;  // by node ID; other IDs are tested every time
};

}  // namespace kraftsim::check
