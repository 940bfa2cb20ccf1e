// Converts batches and snapshots between an engine's bytes and the simulator's values.
//
// The values differ from the bytes in two ways: their timestamps lack kClockOffset, and their voters lack endpoints,
// because a node ID is an address in the simulator. The codec remembers the bytes of everything that it has converted,
// so an engine reads back exactly what it wrote, and all nodes share one value for each batch.
#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "core/raft/types.hpp"
#include "core/records/record.hpp"
#include "core/records/snapshot.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::external {

class RecordCodec {
 public:
  /// With `keeps_levels`, a registration's value lists only metadata.version and kraft.version, which is the form in
  /// which an image keeps a node's supported levels.
  explicit RecordCodec(bool keeps_levels = false) : keeps_levels_(keeps_levels) {}

  /// Applies `keeps_levels` to records that were read elsewhere.
  void convert_registrations(kraft::records::MetadataRecords& records) const;

  /// Decodes the complete batches. Throws EngineError if one cannot be read.
  [[nodiscard]] std::vector<kraft::records::BatchRef> decode_batches(ByteSpan bytes);
  [[nodiscard]] const Bytes& encode(const kraft::records::BatchRef& batch);

  [[nodiscard]] kraft::records::SnapshotRef decode_snapshot(const kraft::raft::OffsetAndEpoch& id, ByteSpan file);
  [[nodiscard]] const Bytes& encode(const kraft::records::SnapshotRef& snapshot);

 private:
  template <class Value> struct Known {
    kraft::Ref<Value> value;
    Bytes bytes;
  };

  [[nodiscard]] kraft::records::BatchRef decode_batch(ByteSpan bytes);

  bool keeps_levels_;
  std::multimap<kraft::Offset, Known<kraft::records::RecordBatch>> batches_;  // by base offset
  std::multimap<kraft::Offset, Known<kraft::records::Snapshot>> snapshots_;   // by end offset
};

/// The record values of the Append and CreateSnapshot operations.
void write_records(FieldWriter& out, const kraft::records::MetadataRecords& records);

}  // namespace kraftsim::external
