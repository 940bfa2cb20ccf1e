// Any bytes are either read as a server log, or refused with FileError. incident_fuzz also covers the analysis, but
// its simulations limit it to a few inputs per second.
#include <cstdint>

#include "sim/ops/incident/logs/read_logs.hpp"
#include "sim/ops/log_file.hpp"
#include "tests/fuzz/temporary_file.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's entry point
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const kraftsim::fuzz::TemporaryFile file(data, size, ".log");
  try {
    static_cast<void>(kraftsim::incident::read_logs({file.path()}, {}).value());
  } catch (const kraftsim::tools::FileError&) {  // NOLINT(bugprone-empty-catch): a refusal is a valid outcome
  }
  return 0;
}
