// What a batch says of all its records; each by itself is core/protocol's.
#include "core/records/bytes.hpp"

#include <algorithm>
#include <utility>

#include "core/protocol/record.hpp"

namespace kraft::records {

protocol::Bytes to_bytes(const RecordBatch& batch) {
  protocol::DefaultRecordBatch out{
      .base_offset = batch.base_offset.value(),
      .partition_leader_epoch = batch.epoch.value(),
      .attributes = batch.is_control() ? protocol::DefaultRecordBatch::kControl : std::int16_t{0},
      .last_offset_delta = static_cast<std::int32_t>(batch.count - 1),
      .base_timestamp = millis(batch.append_time),
      .max_timestamp = millis(batch.append_time)};
  visit(
      [&](const auto& records) {
        for (const auto& record : records) {
          out.records.push_back(protocol::in_batch(record, static_cast<std::int32_t>(out.records.size())));
        }
      },
      batch.records);
  return protocol::write_batch(out);
}

namespace {

/// With an error in `in` if one of them cannot be read.
Contents contents_of(const protocol::DefaultRecordBatch& batch, protocol::Reader& in) {
  MetadataRecords metadata;
  ControlRecords control;
  if (!batch.is_control()) metadata.reserve(batch.records.size());
  for (const protocol::DefaultRecord& record : batch.records) {
    protocol::Reader value(record.value ? protocol::ByteSpan(*record.value) : protocol::ByteSpan());
    if (batch.is_control()) {
      protocol::Reader key(record.key ? protocol::ByteSpan(*record.key) : protocol::ByteSpan());
      control.push_back(protocol::read_control_record(key, value).record);
    } else {
      metadata.push_back(protocol::read_metadata_record(value).record);
    }
    if (value.error()) in.fail(value.error()->what);
  }
  if (batch.records.empty()) in.fail("a batch has no records");
  if (batch.is_control()) return Contents(std::move(control));
  return Contents(std::move(metadata));
}

/// Calls `take` with each batch that is whole and its records, up to the first that cannot be read.
template <class Take>
void read_each(protocol::Reader& in, const Take& take) {
  while (const auto read = protocol::read_batch(in)) {
    if (!read->checksum_is_right) in.fail("the checksum of a batch is wrong");
    Contents contents = contents_of(read->batch, in);
    if (in.error()) break;
    take(read->batch, std::move(contents));
  }
}

}  // namespace

Time time_of(std::int64_t ms) {
  constexpr std::int64_t kNanos = 1'000'000;
  constexpr std::int64_t kFarthest = nanos(Time::max()) / 2 / kNanos;  // any two can be subtracted
  return at_nanos(std::clamp(ms, -kFarthest, kFarthest) * kNanos);
}

std::vector<BatchRef> read_batches(protocol::Reader& in) {
  std::vector<BatchRef> batches;
  read_each(in, [&](const protocol::DefaultRecordBatch& batch, Contents&& contents) {
    batches.push_back(share<RecordBatch>(Offset(batch.base_offset), Epoch(batch.partition_leader_epoch),
                                         time_of(batch.max_timestamp), std::move(contents)));
  });
  return batches;
}

std::vector<Contents> read_contents(protocol::Reader& in) {
  std::vector<Contents> all;
  read_each(in, [&](const protocol::DefaultRecordBatch&, Contents&& contents) { all.push_back(std::move(contents)); });
  return all;
}

protocol::Bytes to_bytes(const Snapshot& snapshot) {
  protocol::Bytes file;
  for (const BatchRef& batch : snapshot.batches()) {
    const protocol::Bytes bytes = to_bytes(*batch);
    file.insert(file.end(), bytes.begin(), bytes.end());
  }
  return file;
}

}  // namespace kraft::records
