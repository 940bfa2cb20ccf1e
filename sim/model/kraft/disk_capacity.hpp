// DiskCapacity: enforces `disk.size` on the metadata disks of a KRaft cluster, and reports their usage. A host has a
// MetadataDisk only if its disk has a size and its node has started.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/model/host/disk_usage.hpp"
#include "sim/model/kraft/nodes.hpp"

namespace kraftsim::kraft_host {

class DiskCapacity : public NodesPart {
 public:
  using NodesPart::NodesPart;

  /// At each start of a node whose disk has a size.
  void open(Host& host);
  void write(Host& host, const kraft::raft::Persist& persist);
  /// The growth that `usage` extrapolates is measured from now on.
  void measure_growth();

  /// The roles of a combined process share a disk.
  [[nodiscard]] bool is_full(const Host& host) const;
  [[nodiscard]] static std::int64_t used_bytes(const Host& host);
  [[nodiscard]] std::vector<cluster::DiskUsage> usage() const;

 private:
  std::optional<Time> growth_since_;
};

}  // namespace kraftsim::kraft_host
