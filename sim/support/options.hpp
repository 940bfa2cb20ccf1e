// Options that the command and Python share. One row declares the flag, the keyword, the help and the member that holds
// the value. The default is that of the member, and a printed command repeats the values that differ from it.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/base/variant.hpp"

namespace kraftsim::scenario {

/// It refers to a member of a settings object, which must outlive it.
struct Option {
  /// A double is a fraction, which is written as a percentage. A list is separated by commas.
  using Target = kraft::Variant<bool*, std::int64_t*, double*, kraft::Duration*, std::optional<kraft::Duration>*,
                                std::vector<std::string>*>;

  std::string_view flag;  // without dashes in front
  Target target;
  std::string_view value_name;  // in the help; empty for a switch
  std::string help;
  std::string_view keyword{};  // Python's, if it is not the flag with underscores
  bool is_repeated = false;    // the command takes it once for each element of its list
  bool splits = true;          // a value at its commas
  bool shows_default = true;   // false if its initial value only means that it was not given

  [[nodiscard]] std::string python_keyword() const;
  /// The present value as `set` takes it; empty for a switch that is off, an empty list or no duration.
  [[nodiscard]] std::string text() const;
  /// A switch takes "true", and a list is appended to. Throws OptionError.
  void set(std::string_view value) const;
};
using OptionTable = std::vector<Option>;

/// An invalid value. Each front end names the option in its own way.
class OptionError : public std::invalid_argument {
 public:
  OptionError(std::string_view flag, const std::string& problem)
      : std::invalid_argument(std::string(flag) + ": " + problem), flag_size_(flag.size()) {}
  [[nodiscard]] std::string_view flag() const { return std::string_view(what()).substr(0, flag_size_); }
  /// It begins with a colon.
  [[nodiscard]] std::string_view problem() const { return std::string_view(what()).substr(flag_size_); }

 private:
  std::size_t flag_size_;
};

/// The flags and values of the options of `given` that differ from the same rows of `defaults`. A switch has no value.
[[nodiscard]] std::vector<std::pair<std::string, std::optional<std::string>>> changed_options(
    const OptionTable& given, const OptionTable& defaults);
/// The same for a shell: " --depth 2 --fail-fast".
[[nodiscard]] std::string options_text(const OptionTable& given, const OptionTable& defaults);

/// The same for settings whose table is `options_of(settings)`.
template <class Settings> [[nodiscard]] std::string options_text(Settings settings) {
  Settings defaults;
  return options_text(options_of(settings), options_of(defaults));
}

// ---- rows that several searches have ----

[[nodiscard]] Option stop_at_first_option(bool& value);
[[nodiscard]] Option allow_known_bugs_option(bool& value);
[[nodiscard]] Option max_inconclusive_option(double& value);

}  // namespace kraftsim::scenario
