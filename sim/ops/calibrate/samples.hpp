// Samples: times that people have measured, in the forms in which they have them. What becomes of them is calibrate's
// affair.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/engine/quantiles.hpp"

namespace kraftsim::tools {

struct Samples {
  std::vector<kraft::Duration> times;  // in the order in which they were taken; empty: only a summary is known
  std::vector<engine::Quantiles::Point> summary{};
  std::int64_t count = 0;
  std::uint32_t lost_millionths = 0;  // of pings, there or back
  std::string note{};                 // what was taken for what, as a sentence; empty: nothing to say
};

/// Round trips: what `ping` prints (Linux, macOS, BusyBox, Windows), or numbers. Throws FileError.
[[nodiscard]] Samples read_round_trips(const std::filesystem::path& path, const std::string& unit);
/// Times of fsync: what `fio --fdatasync=1 --output-format=json` prints, which has percentiles only, or numbers. Throws
/// FileError.
[[nodiscard]] Samples read_syncs(const std::filesystem::path& path, const std::string& unit);

/// A pause of a process, on the clock of its log.
struct LoggedPause {
  kraft::Duration begins{};
  kraft::Duration length{};
};
/// Pauses from the log of a JVM's garbage collector, in order: unified logging of Java 9 and later (-Xlog:gc*, and
/// safepoint if it is there) or the logs of Java 8 (-Xloggc). Where it tells of all stops of the application's threads,
/// these are taken, and not only those for garbage. Throws FileError.
[[nodiscard]] std::vector<LoggedPause> read_pauses(const std::filesystem::path& path);

}  // namespace kraftsim::tools
