// Frames and keys around records; what is in them, the tables know.
#include "core/protocol/record.hpp"

#include "core/protocol/json.hpp"

namespace kraft::protocol {
namespace {

constexpr std::uint64_t kFrameVersion = 1;  // AbstractApiMessageSerde
constexpr Version kControlKeyVersion = 0;   // ControlRecordType

/// TopicRecord -> TOPIC_RECORD.
std::string constant_name(std::string_view name) {
  std::string constant;
  for (const char c : name) {
    const bool upper = c >= 'A' && c <= 'Z';
    if (upper && !constant.empty()) constant += '_';
    constant += upper ? c : static_cast<char>(c - 'a' + 'A');
  }
  return constant;
}

void put_value(Writer& out, const MetadataRecord& record, Version version) {
  const AnyMessage held = any(record);
  out.unsigned_varint(kFrameVersion);
  out.unsigned_varint(static_cast<std::uint64_t>(held.message->id));
  out.unsigned_varint(static_cast<std::uint64_t>(version));
  write(out, *held.type, held.value, version);
}

void put_value(Writer& out, const ControlRecord& record, Version version) {
  const AnyMessage held = any(record);
  write(out, *held.type, held.value, version);
}

template <class Message>
Version version_written(const Message& /*record*/) {
  return kMessage<Message>.sent;
}

/// Of this one alone Kafka writes the lowest version that has every field which is set.
Version version_written(const BrokerRegistrationChangeRecord& change) {
  return !change.log_dirs.empty() ? 2 : change.in_controlled_shutdown != 0 ? 1 : 0;
}

std::size_t value_size(const ControlRecord& record) {
  return visit([&](const auto& message) { return size_of(message, current_version(record)); }, record);
}

template <class AnyRecord>
Bytes value_of(const AnyRecord& record, Version version) {
  Writer out;
  put_value(out, record, version);
  return out.take();
}

}  // namespace

Bytes write_value(const MetadataRecord& record, Version version) { return value_of(record, version); }
Bytes write_value(const ControlRecord& record, Version version) { return value_of(record, version); }

Bytes write_key(const ControlRecord& record) {
  Writer out;
  out.number(kControlKeyVersion);
  out.number(any(record).message->id);
  return out.take();
}

Version current_version(const MetadataRecord& record) {
  return visit([](const auto& message) { return version_written(message); }, record);
}

Version current_version(const ControlRecord&) { return 0; }  // ControlRecordUtils

DefaultRecord in_batch(const MetadataRecord& record, std::int32_t offset_delta) {
  return {.offset_delta = offset_delta, .value = write_value(record, current_version(record))};
}

DefaultRecord in_batch(const ControlRecord& record, std::int32_t offset_delta) {
  return {.offset_delta = offset_delta,
          .key = write_key(record),
          .value = write_value(record, current_version(record))};
}

std::size_t value_size(const MetadataRecord& record) {
  return visit([]<class Message>(const Message& message) {
    const Version version = version_written(message);
    return unsigned_varint_size(kFrameVersion) + unsigned_varint_size(kMessage<Message>.id) +
           unsigned_varint_size(static_cast<std::uint64_t>(version)) + size_of(message, version);
  }, record);
}

std::size_t size_in_batch(const MetadataRecord& record, std::int32_t offset_delta) {
  return record_size(offset_delta, 0, value_size(record));
}

std::size_t size_in_batch(const ControlRecord& record, std::int32_t offset_delta) {
  return record_size(offset_delta, 2 * sizeof(std::int16_t), value_size(record));
}

Versioned<MetadataRecord> read_metadata_record(Reader& in) {
  Versioned<MetadataRecord> record;
  if (const std::uint64_t frame = in.unsigned_varint(); frame != kFrameVersion && !in.error()) {
    in.fail("the frame's version is " + std::to_string(frame) + "; 1 is known");
  }
  const auto id = static_cast<std::int64_t>(in.unsigned_varint());
  record.version = static_cast<Version>(in.unsigned_varint());
  if (!in.error()) read_message(in, make(record.record, id), id, record.version);
  return record;
}

Versioned<ControlRecord> read_control_record(Reader& key, Reader& value) {
  Versioned<ControlRecord> record;
  key.number<Version>();
  const auto type = key.number<std::int16_t>();
  record.version = Reader(value).number<Version>();
  read_message(value, make(record.record, type), type, record.version);
  return record;
}

std::string json(const Versioned<MetadataRecord>& record) {
  return "{\"type\":\"" + constant_name(any(record.record).message->name) + "\",\"version\":" +
         std::to_string(record.version) + ",\"data\":" + json(record.record, record.version) + "}";
}

std::string json(const Versioned<ControlRecord>& record) { return json(record.record, record.version); }

}  // namespace kraft::protocol
