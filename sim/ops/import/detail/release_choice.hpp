// Chooses the Kafka release that an imported scenario simulates.
// Any difference from the release that the input shows is reported as an assumption.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/ops/config/release.hpp"
#include "sim/ops/import/detail/import_report.hpp"
#include "sim/ops/quorum/problem.hpp"

namespace kraftsim::tools {

struct ReleaseEvidence {
  std::vector<Release> named{};               // by images and operators
  std::optional<Release> metadata_version{};  // a lower bound, from the running cluster
  std::optional<Release> protocol_version{};  // a lower bound, from inter.broker.protocol.version
  bool has_newer_metadata = false;            // metadata.version is newer than this kraftsim
};

struct ReleaseChoice {
  std::string stated{};     // the scenario's "kafka"; empty if the release is unknown
  std::string simulated{};  // `stated`, or the newest release of the metadata mode
  std::string guess{};      // why `stated` is assumed; empty if the input states it
  bool may_be_older = false;
};

/// Adds the release, and each assumption about it, to `report`.
[[nodiscard]] ReleaseChoice choose_release(const ReleaseEvidence& evidence, cluster::Coordination mode,
                                           ImportReport& report, std::vector<Problem>& problems);

}  // namespace kraftsim::tools
