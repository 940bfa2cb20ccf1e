// Forecasts whether a metadata disk fills after the end of a run, by continuing its files with a steady growth of the
// log and snapshots of a constant size.
#pragma once

#include "sim/model/host/disk_usage.hpp"
#include "sim/model/kraft/metadata_files.hpp"

namespace kraftsim::kraft_host {

/// Reads `capacity`, `log_bytes_per_hour` (positive) and `snapshot_bytes` from `usage`, and sets the rest of its
/// forecast.
void forecast_usage(MetadataFiles files, kraft::Time now, cluster::DiskUsage& usage);

}  // namespace kraftsim::kraft_host
