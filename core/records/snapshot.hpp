// Snapshot: the metadata log up to an offset, said in the fewest records (KIP-630; Kafka's
// <offset>-<epoch>.checkpoint).
//
// Its id is the offset after the last record it stands for, and that record's epoch. It holds a batch of control
// records (header, kraft.version and voters as of its end), the metadata records that make the image, and a footer.
// Immutable once made and shared by whoever holds it: disks, replicas, chunks under way. It must not know who makes it
// or why.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/shared.hpp"
#include "core/base/time.hpp"
#include "core/records/record.hpp"

namespace kraft::records {

using RecordSink = std::function<void(const MetadataRecords&)>;
/// Passes the metadata records of a snapshot to a sink, one batch at a time, and the same records on every call.
/// Successive snapshots of a large cluster can thus share their images instead of each holding millions of records.
using RecordSource = std::function<void(const RecordSink&)>;

struct Snapshot : Shared<Snapshot> {
  /// What is said of a snapshot besides its metadata records.
  struct Header {
    Offset end_offset;  // exclusive
    Epoch epoch;        // of the last record before it
    Time last_contained_log_timestamp{};
    std::int16_t kraft_version = 0;
    VotersRecord voters{};  // empty under kraft.version 0, where the voters are configured
    friend bool operator==(const Header&, const Header&) = default;
  };
  /// The totals of the batches of metadata records.
  struct Extent {
    std::size_t batches = 0;
    std::int64_t records = 0;
    std::int64_t bytes = 0;
  };
  /// Reads the source once for its extent.
  Snapshot(Header what, RecordSource source);
  Snapshot(Header what, const Extent& metadata, RecordSource&& source);

  Header header;
  BatchRef opening;  // the control records before the metadata
  RecordSource read_metadata;
  // Of the whole file, with the control batches:
  std::size_t batch_count = 0;
  std::int64_t record_count = 0;
  std::int64_t size_bytes = 0;

  /// Builds the batches of the file. Their offsets start at 0, and their epoch is the snapshot's.
  [[nodiscard]] std::vector<BatchRef> batches() const;
  /// 0-0: written when a node is formatted, for the voters in it (KIP-853). Leaders never send it.
  [[nodiscard]] bool is_bootstrap() const { return header.end_offset == Offset(0); }
};
using SnapshotRef = Ref<Snapshot>;

[[nodiscard]] SnapshotRef make_snapshot(Snapshot::Header header, std::vector<MetadataRecords> contents);

/// "120-3 (5 batches, 1234 bytes)".
[[nodiscard]] std::string line(const Snapshot& snapshot);

}  // namespace kraft::records
