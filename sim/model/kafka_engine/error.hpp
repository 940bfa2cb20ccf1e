// The error that ends a run because its external engine could not be used.
// It is never a verdict: it says nothing about the protocol under test.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace kraftsim::external {

class EngineError : public std::runtime_error {
 public:
  enum class Kind : std::uint8_t {
    kUnavailable,  // no JDK, or the release is not installed or cannot be built
    kUnsupported,  // the engine cannot do what was asked
    kFailed,       // the engine's process died, hung or broke the protocol
    kInterrupted,  // Ctrl-C arrived while waiting for the engine
  };

  EngineError(Kind kind, const std::string& message) : std::runtime_error(message), kind_(kind) {}

  [[nodiscard]] Kind kind() const { return kind_; }

 private:
  Kind kind_;
};

}  // namespace kraftsim::external
