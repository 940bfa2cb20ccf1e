// Any bytes are either an incident, whose reports can be rendered, or refused with FileError.
#include <cstdint>

#include "sim/ops/incident/logs/read_logs.hpp"
#include "sim/ops/incident/output/render.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/report/document/render.hpp"
#include "tests/fuzz/temporary_file.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's entry point
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace incident = kraftsim::incident;
  const kraftsim::fuzz::TemporaryFile file(data, size, ".log");
  try {
    const incident::Incident found(incident::read_logs({file.path()}, {}).value());
    const incident::IncidentReport report{found, {}, {{file.path()}}};
    const kraftsim::report::Result result = incident::incident_result(report, {});
    static_cast<void>(kraftsim::report::doc::as_text(result.page()));
    static_cast<void>(result.json_text());
    static_cast<void>(result.html());
    static_cast<void>(incident::scenario_of(found));
  } catch (const kraftsim::tools::FileError&) {  // NOLINT(bugprone-empty-catch): a refusal is a valid outcome
  }
  return 0;
}
