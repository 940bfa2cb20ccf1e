// What a log's record says: a metadata record or a control record, taken from its bytes and put into them.
//
// A metadata record's value is a frame (version 1), its type, its version, and the message. A control record has its
// type in the key; its value begins with the message's version.
#pragma once

#include <string>

#include "core/protocol/codec.hpp"
#include "core/protocol/control_records.hpp"
#include "core/protocol/metadata_records.hpp"
#include "core/protocol/record_batch.hpp"

namespace kraft::protocol {

template <class Record>
struct Versioned {
  Record record;
  Version version = 0;
  friend bool operator==(const Versioned&, const Versioned&) = default;
};

[[nodiscard]] Bytes write_value(const MetadataRecord& record, Version version);
[[nodiscard]] Bytes write_key(const ControlRecord& record);
[[nodiscard]] Bytes write_value(const ControlRecord& record, Version version);

/// In which Kafka 4.1 writes it, at its latest metadata.version.
[[nodiscard]] Version current_version(const MetadataRecord& record);
[[nodiscard]] Version current_version(const ControlRecord& record);

/// With its current version, so many records after the first of its batch.
[[nodiscard]] DefaultRecord in_batch(const MetadataRecord& record, std::int32_t offset_delta);
[[nodiscard]] DefaultRecord in_batch(const ControlRecord& record, std::int32_t offset_delta);
/// The bytes that it takes there, without making them.
[[nodiscard]] std::size_t size_in_batch(const MetadataRecord& record, std::int32_t offset_delta);
[[nodiscard]] std::size_t size_in_batch(const ControlRecord& record, std::int32_t offset_delta);
/// The size of its value alone, in its current version.
[[nodiscard]] std::size_t value_size(const MetadataRecord& record);

/// What `in` holds from here to its end; look at `in.error()` afterwards.
[[nodiscard]] Versioned<MetadataRecord> read_metadata_record(Reader& in);
/// `key` and `value`: the record's.
[[nodiscard]] Versioned<ControlRecord> read_control_record(Reader& key, Reader& value);

/// {"type":"TOPIC_RECORD","version":0,"data":{…}}, as kafka-dump-log prints it.
[[nodiscard]] std::string json(const Versioned<MetadataRecord>& record);
/// {"version":0,…}.
[[nodiscard]] std::string json(const Versioned<ControlRecord>& record);

}  // namespace kraft::protocol
