// Readers call these functions after decoding has failed, so readable files are decoded only once.
#include "sim/scenario/newer_format.hpp"

#include <fmt/format.h>

#include "core/metadata/feature_control.hpp"
#include "core/protocol/record.hpp"

namespace kraftsim::scenario {
namespace {

template <class AnyRecord> std::string newer_message(std::string_view kind, std::int64_t type, std::int64_t version) {
  AnyRecord record;
  const auto known = kraft::protocol::make(record, type);
  if (known.value == nullptr) return newer_than_kraftsim(fmt::format("{} record type {}", kind, type));
  return newer_than_kraftsim(fmt::format("{}{} version {}",
                                         version > known.message->versions.last ? "" : "this encoding of ",
                                         known.message->name, version));
}

/// For a batch whose header or framing cannot be decoded.
std::string newer_framing(kraft::protocol::Reader in) {
  constexpr std::int8_t kKnownMagic = 2;
  constexpr std::int16_t kCompressionBits = 0x07;
  in.number<std::int64_t>();  // base offset
  const auto length = in.number<std::uint32_t>();
  kraft::protocol::Reader batch(in.take(length));
  batch.number<std::int32_t>();  // leader epoch
  const auto magic = batch.number<std::int8_t>();
  batch.number<std::uint32_t>();  // checksum
  const auto attributes = batch.number<std::int16_t>();
  if (batch.error() || magic < kKnownMagic) return {};
  if (magic > kKnownMagic) {
    return newer_than_kraftsim(fmt::format("batch format (magic) {}", int{magic})) +
           ", unless that byte, which no checksum covers, has changed";
  }
  if ((attributes & kCompressionBits) == 0) return {};
  return newer_than_kraftsim("a compressed batch") + ", unless its header has changed or this is not a metadata log";
}

}  // namespace

std::string newer_than_kraftsim(std::string_view subject) {
  return fmt::format("{} is newer than this kraftsim", subject);
}

std::string newer_record(const kraft::protocol::DefaultRecord& record, bool is_control) {
  namespace wire = kraft::protocol;
  if (!record.value) return {};
  wire::Reader value(*record.value);
  if (is_control) {
    wire::Reader key(record.key ? wire::ByteSpan(*record.key) : wire::ByteSpan());
    wire::Reader type = key;
    const wire::Version version = wire::read_control_record(key, value).version;
    if (!value.error()) return {};
    type.number<wire::Version>();  // of the key
    return newer_message<wire::ControlRecord>("control", type.number<std::int16_t>(), version);
  }
  wire::Reader header = value;
  const wire::Version version = wire::read_metadata_record(value).version;
  if (!value.error()) return {};
  if (const std::uint64_t frame = header.unsigned_varint(); frame != 1) {
    return newer_than_kraftsim(fmt::format("record frame version {}", frame)) + ", or this is not a metadata log";
  }
  return newer_message<wire::MetadataRecord>("metadata", static_cast<std::int64_t>(header.unsigned_varint()), version);
}

std::string newer_batches(kraft::protocol::ByteSpan bytes) {
  for (kraft::protocol::Reader in(bytes);;) {
    const kraft::protocol::Reader start = in;
    const auto next = kraft::protocol::read_batch(in);
    if (in.error()) return newer_framing(start);
    if (!next || !next->checksum_is_right) return {};
    for (const kraft::protocol::DefaultRecord& record : next->batch.records) {
      if (std::string newer = newer_record(record, next->batch.is_control()); !newer.empty()) return newer;
    }
  }
}

std::string newer_feature(std::string_view name, std::int16_t level) {
  bool newer = name == "metadata.version" && level > 0 && kraft::metadata::metadata_version_name(level).empty();
  for (const kraft::metadata::Feature& feature : kraft::metadata::features()) {
    newer = newer || (feature.name == name && level > feature.highest());
  }
  return newer ? newer_than_kraftsim(fmt::format("{} {}", name, level)) : std::string();
}

}  // namespace kraftsim::scenario
