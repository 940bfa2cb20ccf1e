// Request: what a user has asked of a command, through the command line or Python.
// Every command that a result prints to repeat itself is made from one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace kraftsim::scenario {

/// It has all options that can change the result, and none that only select its presentation.
struct Request {
  std::string command;
  std::vector<std::string> operands{};
  /// By flag, without its dashes. A switch has no value, and the values of one flag keep their order.
  std::multimap<std::string, std::optional<std::string>> options{};

  /// The same with this value of the flag, or without the flag.
  [[nodiscard]] Request with(const std::string& flag, const std::string& value) const;
  [[nodiscard]] Request without(const std::string& flag) const;
  /// For a shell. The seeds come first, and the other options in alphabetical order.
  [[nodiscard]] std::string text() const;
};

}  // namespace kraftsim::scenario
