// Looks a batch or snapshot up among those already converted, and converts it only if it is new.
#include "sim/model/kafka_engine/record_codec.hpp"

#include <algorithm>
#include <string>

#include "core/metadata/supported_levels.hpp"
#include "core/node/recovery.hpp"
#include "core/protocol/record.hpp"
#include "core/raft/durable.hpp"
#include "core/records/bytes.hpp"
#include "sim/model/kafka_engine/detail/addresses.hpp"

namespace kraftsim::external {
namespace record_conversion {

namespace records = kraft::records;

void add_endpoints(records::VotersRecord& record) {
  for (auto& voter : record.voters) voter.endpoints = {endpoint_of(voter.voter_id)};
}

/// Also sorts the voters, which Kafka writes in the order of a hash map.
void remove_endpoints(records::VotersRecord& record) {
  for (auto& voter : record.voters) voter.endpoints = {};
  std::sort(record.voters.begin(), record.voters.end(),
            [](const auto& a, const auto& b) { return a.voter_id < b.voter_id; });
}

void change_voters(records::Contents& contents, void (*change)(records::VotersRecord&)) {
  auto* control = get_if<records::ControlRecords>(&contents);
  if (control == nullptr) return;
  for (records::ControlRecord& record : *control) {
    if (auto* voters = get_if<records::VotersRecord>(&record)) change(*voters);
  }
}

records::SnapshotRef converted(const records::Snapshot& snapshot, kraft::Duration shift,
                               void (*change)(records::VotersRecord&)) {
  records::Snapshot::Header header = snapshot.header;
  header.last_contained_log_timestamp += shift;
  change(header.voters);
  return kraft::share<records::Snapshot>(std::move(header), snapshot.read_metadata);
}

void keep_levels(kraft::metadata::FeatureList& features) {
  namespace metadata = kraft::metadata;
  metadata::SupportedLevels levels;
  for (const auto& feature : features) {
    const metadata::LevelRange range{.min = feature.min_supported_version, .max = feature.max_supported_version};
    if (feature.name == metadata::kMetadataVersionFeature) levels.metadata_version = range;
    if (feature.name == metadata::kKRaftVersionFeature) levels.kraft_version = range;
  }
  features = metadata::feature_list(levels);
}

void keep_levels(records::MetadataRecords& all) {
  for (records::MetadataRecord& record : all) {
    if (auto* broker = get_if<records::RegisterBrokerRecord>(&record)) keep_levels(broker->features);
    if (auto* controller = get_if<records::RegisterControllerRecord>(&record)) keep_levels(controller->features);
  }
}

records::SnapshotRef with_levels(const records::SnapshotRef& snapshot) {
  const auto read = [snapshot](const auto& each) {
    snapshot->read_metadata([&](const records::MetadataRecords& batch) {
      records::MetadataRecords copy = batch;
      keep_levels(copy);
      each(copy);
    });
  };
  return kraft::share<records::Snapshot>(records::Snapshot::Header(snapshot->header), read);
}

/// Returns nullptr if no entry at that offset matches.
template <class Table, class Matches>
const auto* find_known(const Table& table, kraft::Offset offset, const Matches& matches) {
  const auto [first, last] = table.equal_range(offset);
  const auto found = std::find_if(first, last, [&](const auto& entry) { return matches(entry.second); });
  return found == last ? nullptr : &found->second;
}

}  // namespace record_conversion

void RecordCodec::convert_registrations(kraft::records::MetadataRecords& records) const {
  if (keeps_levels_) record_conversion::keep_levels(records);
}

std::vector<kraft::records::BatchRef> RecordCodec::decode_batches(ByteSpan bytes) {
  constexpr std::size_t kPrefix = sizeof(std::int64_t) + sizeof(std::int32_t);  // the base offset and the length
  std::vector<kraft::records::BatchRef> batches;
  while (bytes.size() >= kPrefix) {
    const std::size_t size =
        kPrefix + static_cast<std::uint32_t>(FieldReader(bytes.subspan(sizeof(std::int64_t))).i32());
    if (size > bytes.size()) break;  // a size limit can end a Fetch response within a batch
    batches.push_back(decode_batch(bytes.first(size)));
    bytes = bytes.subspan(size);
  }
  return batches;
}

kraft::records::BatchRef RecordCodec::decode_batch(ByteSpan bytes) {
  namespace convert = record_conversion;
  const kraft::Offset base(FieldReader(bytes).i64());
  const auto has_these_bytes = [&](const auto& known) { return std::ranges::equal(known.bytes, bytes); };
  if (const auto* known = convert::find_known(batches_, base, has_these_bytes)) return known->value;

  kraft::protocol::Reader in(bytes);
  const std::vector<kraft::records::BatchRef> read = kraft::records::read_batches(in);
  if (read.size() != 1) {
    protocol_error("the batch at offset " + line(base) + " cannot be read: " + (in.error() ? in.error()->what : ""));
  }
  kraft::records::Contents contents = read.front()->records;
  convert::change_voters(contents, convert::remove_endpoints);
  if (auto* records = get_if<kraft::records::MetadataRecords>(&contents)) convert_registrations(*records);
  auto batch = kraft::share<kraft::records::RecordBatch>(base, read.front()->epoch,
                                                         read.front()->append_time - kClockOffset, std::move(contents));
  batches_.insert({base, {.value = batch, .bytes = Bytes(bytes.begin(), bytes.end())}});
  return batch;
}

const Bytes& RecordCodec::encode(const kraft::records::BatchRef& batch) {
  namespace convert = record_conversion;
  const auto is_this_batch = [&](const auto& known) { return known.value == batch; };
  if (const auto* known = convert::find_known(batches_, batch->base_offset, is_this_batch)) return known->bytes;

  kraft::records::Contents contents = batch->records;
  convert::change_voters(contents, convert::add_endpoints);
  const kraft::records::RecordBatch shifted(batch->base_offset, batch->epoch, batch->append_time + kClockOffset,
                                            std::move(contents));
  return batches_.insert({batch->base_offset, {.value = batch, .bytes = to_bytes(shifted)}})->second.bytes;
}

kraft::records::SnapshotRef RecordCodec::decode_snapshot(const kraft::raft::OffsetAndEpoch& id, ByteSpan file) {
  namespace convert = record_conversion;
  const auto has_these_bytes = [&](const auto& known) {
    return kraft::raft::id_of(*known.value) == id && std::ranges::equal(known.bytes, file);
  };
  if (const auto* known = convert::find_known(snapshots_, id.offset, has_these_bytes)) return known->value;

  std::string why;
  const kraft::records::SnapshotRef read = kraft::node::recover_snapshot(file, id, why);
  if (read == nullptr) protocol_error("the snapshot " + line(id) + " cannot be read: " + why);
  auto snapshot = convert::converted(*read, -kClockOffset, convert::remove_endpoints);
  if (keeps_levels_) snapshot = convert::with_levels(snapshot);
  snapshots_.insert({id.offset, {.value = snapshot, .bytes = Bytes(file.begin(), file.end())}});
  return snapshot;
}

const Bytes& RecordCodec::encode(const kraft::records::SnapshotRef& snapshot) {
  namespace convert = record_conversion;
  const kraft::Offset end = snapshot->header.end_offset;
  const auto is_this_snapshot = [&](const auto& known) { return known.value == snapshot; };
  if (const auto* known = convert::find_known(snapshots_, end, is_this_snapshot)) return known->bytes;

  Bytes file = to_bytes(*convert::converted(*snapshot, kClockOffset, convert::add_endpoints));
  return snapshots_.insert({end, {.value = snapshot, .bytes = std::move(file)}})->second.bytes;
}

void write_records(FieldWriter& out, const kraft::records::MetadataRecords& records) {
  out.count(records.size());
  for (const kraft::records::MetadataRecord& record : records) {
    out.bytes(kraft::protocol::write_value(record, kraft::protocol::current_version(record)));
  }
}

}  // namespace kraftsim::external
