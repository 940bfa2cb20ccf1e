// The options of `kraftsim forecast` and `kraftsim.forecast`.
// All but the limits and the precision determine the episodes or their results.
#pragma once

#include <chrono>
#include <stdexcept>

#include "sim/analysis/forecast/quantities.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::forecast {

using kraft::Duration;

[[nodiscard]] inline double in_seconds(Duration length) { return std::chrono::duration<double>(length).count(); }
/// Rounded to milliseconds, so that the last bit of a logarithm does not change a run.
[[nodiscard]] inline Duration from_seconds(double length) {
  return std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(length));
}

/// The cluster or its rates allow no forecast.
class NoForecast : public std::invalid_argument {
 public:
  using std::invalid_argument::invalid_argument;
};

inline constexpr std::int64_t kDefaultEpisodes = 400;
inline constexpr double kDefaultPrecision = 0.15;

/// What the user chooses.
struct Settings {
  std::int64_t seed = 1;
  std::int64_t episodes = 0;            // 0: the default; in a Model, about the most that run
  double precision = -1;                // of the downtimes, at which it stops; 0: never; negative: the default
  std::optional<Duration> objective{};  // in a Model, none only if the clients entries have different ones
  Duration long_outage = std::chrono::seconds(30);
  std::optional<Duration> repair_time{};
  std::vector<std::string> variants{};
  std::vector<std::string> limits{};
};
[[nodiscard]] scenario::OptionTable options_of(Settings& settings);
/// Throws OptionError.
void validate(const Settings& settings);

/// The most of a quantity that a year may have, in the unit of its estimate.
struct Limit {
  Quantity quantity{};
  double most = 0;
};
/// "unavailable_acks_all=1h". Throws OptionError.
[[nodiscard]] Limit parse_limit(const std::string& text);

}  // namespace kraftsim::forecast
