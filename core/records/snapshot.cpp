// How a snapshot's file is laid out. It must not know what its metadata records mean.
#include "core/records/snapshot.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/protocol/record_batch.hpp"

namespace kraft::records {
namespace {

BatchRef footer_batch(const Snapshot::Header& header, Offset base) {
  return make_batch(base, header.epoch, header.last_contained_log_timestamp, ControlRecords{SnapshotFooterRecord{}});
}

Snapshot::Extent extent_of(const RecordSource& source) {
  Snapshot::Extent extent;
  source([&](const MetadataRecords& records) {
    ++extent.batches;
    extent.records += std::ssize(records);
    extent.bytes += protocol::kBatchHeaderSize + total_size(records);
  });
  return extent;
}

}  // namespace

Snapshot::Snapshot(Header what, RecordSource source)
    : Snapshot(std::move(what), extent_of(source), std::move(source)) {}

Snapshot::Snapshot(Header what, const Extent& metadata, RecordSource&& source)
    : header(std::move(what)),
      read_metadata(std::move(source)),
      batch_count(metadata.batches),
      record_count(metadata.records),
      size_bytes(metadata.bytes) {
  const std::int64_t last_append_ms = millis(header.last_contained_log_timestamp);
  ControlRecords first;
  first.reserve(3);
  first.emplace_back(SnapshotHeaderRecord{.last_contained_log_timestamp = last_append_ms});
  if (header.kraft_version > 0) {
    first.emplace_back(KRaftVersionRecord{.kraft_version = header.kraft_version});
    // Kafka 4.4 formats a controller that joins an existing quorum with a kraft.version and no voters.
    if (!header.voters.voters.empty()) first.emplace_back(header.voters);
  }
  opening = make_batch(Offset(0), header.epoch, header.last_contained_log_timestamp, std::move(first));
  const auto count = [&](std::int64_t records, std::int64_t bytes) {
    ++batch_count;
    record_count += records;
    size_bytes += bytes;
  };
  count(opening->count, opening->size_bytes);
  const BatchRef footer = footer_batch(header, Offset(record_count));
  count(footer->count, footer->size_bytes);
}

std::vector<BatchRef> Snapshot::batches() const {
  std::vector<BatchRef> all{opening};
  read_metadata([&](const MetadataRecords& records) {
    all.push_back(make_batch(all.back()->end_offset(), header.epoch, header.last_contained_log_timestamp, records));
  });
  all.push_back(footer_batch(header, all.back()->end_offset()));
  return all;
}

SnapshotRef make_snapshot(Snapshot::Header header, std::vector<MetadataRecords> contents) {
  return share<Snapshot>(std::move(header), [stored = std::move(contents)](const RecordSink& sink) {
    for (const MetadataRecords& records : stored) sink(records);
  });
}

std::string line(const Snapshot& snapshot) {
  return fmt::format("{}-{} ({} batches, {} bytes)", line(snapshot.header.end_offset), line(snapshot.header.epoch),
                     snapshot.batch_count, snapshot.size_bytes);
}

}  // namespace kraft::records
