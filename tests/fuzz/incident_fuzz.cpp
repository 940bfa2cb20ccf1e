// Any bytes are either an incident, whose reports can be rendered, or refused with FileError.
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>

#include "sim/incident/logs/read_logs.hpp"
#include "sim/incident/output/render.hpp"
#include "sim/ops/log_file.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's entry point
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace incident = kraftsim::incident;
  const auto path = std::filesystem::temp_directory_path() / ("kraftsim-fuzz-" + std::to_string(getpid()) + ".log");
  std::ofstream(path, std::ios::binary) << std::string(data, data + size);
  try {
    const incident::Incident found(incident::read_logs({path.string()}, {}).value());
    const incident::IncidentReport report{found, {}, {{path.string()}}};
    static_cast<void>(incident::incident_text(report, /*complete=*/true, /*colour=*/false));
    static_cast<void>(incident::incident_json(report));
    static_cast<void>(incident::incident_page(report));
    static_cast<void>(incident::scenario_of(found));
  } catch (const kraftsim::tools::FileError&) {  // NOLINT(bugprone-empty-catch): a refusal is a valid outcome
  }
  std::filesystem::remove(path);
  return 0;
}
