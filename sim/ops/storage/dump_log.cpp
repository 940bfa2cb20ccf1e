// The form of each line is DumpLogSegments'. What is wrong is said in our own words, and aside.
#include "sim/ops/storage/dump_log.hpp"

#include <filesystem>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/overloaded.hpp"
#include "core/protocol/record.hpp"
#include "core/protocol/record_batch.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/scenario/newer_format.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;
using namespace kraft::protocol;

constexpr std::int16_t kLogAppendTime = 0x08;     // of a batch's attributes
constexpr std::int16_t kHasDeleteHorizon = 0x40;

class Dump {
 public:
  Dump(fs::path path, std::ostream& out, std::ostream& errors)
      : path_(std::move(path)), out_(out), errors_(errors) {}

  bool run() {
    const std::string text = read_log_file(path_);
    const ByteSpan file = std::as_bytes(std::span(text));
    out_ << fmt::format("Dumping {}\n", path_.string());
    const std::string kind = path_.extension().string();
    if (kind == ".log" || kind == ".checkpoint") {
      dump_batches(file);
    } else if (kind == ".index") {
      dump_offset_index(file);
    } else if (kind == ".timeindex") {
      dump_time_index(file);
    } else if (kind == ".snapshot") {
      dump_producers(file);
    } else {
      complain_of_name();
    }
    return good_;
  }

 private:
  /// Beside the log lie files that are text.
  void complain_of_name() {
    constexpr std::pair<std::string_view, std::string_view> kTexts[] = {
        {"quorum-state", "the last known leader and this node's vote; see: kraftsim quorum describe LOG_DIRECTORY"},
        {"leader-epoch-checkpoint", "the start offset of each leader epoch"},
        {"partition.metadata", "the topic id"},
        {"meta.properties", "the cluster, node and directory ids; see: kraftsim quorum describe LOG_DIRECTORY"},
    };
    good_ = false;
    for (const auto& [name, says] : kTexts) {
      if (path_.filename() != name) continue;
      errors_ << fmt::format("{}: expected a file of records, got a text file that stores {}\n", path_.string(), says);
      return;
    }
    errors_ << fmt::format("{}: expected a metadata log file (.log, .checkpoint, .index, .timeindex or .snapshot)\n",
                           path_.string());
  }

  void complain(std::size_t at, std::string_view what) {
    errors_ << fmt::format("{}: byte {}: {}\n", path_.string(), at, what);
    good_ = false;
  }

  void dump_batches(ByteSpan file) {
    if (path_.extension() == ".log") {
      out_ << fmt::format("Log starting offset: {}\n", name_.offset);
    } else if (path_.filename() == "bootstrap.checkpoint") {
      out_ << fmt::format("KRaft bootstrap snapshot\n");
    } else {
      out_ << fmt::format("Snapshot end offset: {}, epoch: {}\n", name_.offset, name_.epoch);
    }
    Reader in(file);
    std::size_t position = 0;
    while (const auto read = read_batch(in)) {
      dump_batch(*read, position);
      position += read->size;
    }
    if (in.error()) {
      const std::string newer = scenario::newer_batches(file.subspan(position));
      complain(in.error()->offset, newer.empty() ? in.error()->what : newer);
    } else if (position < file.size()) {
      out_ << fmt::format("Found {} invalid bytes at the end of {}\n", file.size() - position,
                          path_.filename().string());
      complain(position, "the last batch is truncated");
    }
  }

  void dump_batch(const ReadBatch& read, std::size_t position) {
    const DefaultRecordBatch& batch = read.batch;
    const bool append_time = (batch.attributes & kLogAppendTime) != 0;
    const std::string_view time = append_time ? "LogAppendTime" : "CreateTime";
    const auto sequence = [first = std::int64_t{batch.base_sequence}](std::int32_t delta) {
      return first < 0 ? -1 : (first + delta) & INT32_MAX;  // it starts again from 0
    };
    out_ << fmt::format("baseOffset: {} lastOffset: {} count: {} baseSequence: {} lastSequence: {} producerId: {} "
               "producerEpoch: {} partitionLeaderEpoch: {} isTransactional: {} isControl: {} deleteHorizonMs: {} "
               "position: {} {}: {} size: {} magic: {} compresscodec: none crc: {} isvalid: {}\n",
               batch.base_offset, wrapping_sum(batch.base_offset, batch.last_offset_delta), batch.records.size(),
               batch.base_sequence, sequence(batch.last_offset_delta), batch.producer_id, batch.producer_epoch,
               batch.partition_leader_epoch, (batch.attributes & DefaultRecordBatch::kTransactional) != 0,
               batch.is_control(),
               (batch.attributes & kHasDeleteHorizon) != 0 ? fmt::format("OptionalLong[{}]", batch.base_timestamp)
                                                           : "OptionalLong.empty",
               position, time, batch.max_timestamp, read.size, read.magic, read.checksum, read.checksum_is_right);
    if (!read.checksum_is_right) complain(position, "batch checksum mismatch");
    for (const DefaultRecord& record : batch.records) {
      std::vector<std::string> headers;
      for (const DefaultRecord::Header& header : record.headers) headers.push_back(header.key);
      const auto size = [](const auto& bytes) { return bytes ? static_cast<std::int64_t>(bytes->size()) : -1; };
      out_ << fmt::format(
          "| offset: {} {}: {} keySize: {} valueSize: {} sequence: {} headerKeys: [{}] {}\n",
          wrapping_sum(batch.base_offset, record.offset_delta), time,
          append_time ? batch.max_timestamp : wrapping_sum(batch.base_timestamp, record.timestamp_delta),
          size(record.key), size(record.value), sequence(record.offset_delta), fmt::join(headers, ","),
          batch.is_control() ? control_text(read, record, position) : metadata_text(read, record, position));
    }
  }

  /// Reports a record that cannot be decoded, and returns the reason.
  std::string undecodable(const ReadBatch& read, const DefaultRecord& record, std::size_t position,
                          const ReadError& error) {
    std::string why = read.checksum_is_right ? scenario::newer_record(record, read.batch.is_control()) : "";
    if (why.empty()) why = error.what;
    complain(position, fmt::format("offset {}, byte {} of the record: {}",
                                   wrapping_sum(read.batch.base_offset, record.offset_delta), error.offset, why));
    return why;
  }

  std::string metadata_text(const ReadBatch& read, const DefaultRecord& record, std::size_t position) {
    if (!record.value) return {};
    Reader in(*record.value);
    const auto said = read_metadata_record(in);
    if (in.error()) {
      return fmt::format("payload: Error at {}, skipping. {}",
                         wrapping_sum(read.batch.base_offset, record.offset_delta),
                         undecodable(read, record, position, *in.error()));
    }
    if (const auto* feature = get_if<FeatureLevelRecord>(&said.record); feature != nullptr && read.checksum_is_right) {
      const std::string newer = scenario::newer_feature(feature->name, feature->feature_level);
      if (!newer.empty()) errors_ << fmt::format("note: {}: {}\n", path_.string(), newer);
    }
    return "payload: " + json(said);
  }

  std::string control_text(const ReadBatch& read, const DefaultRecord& record, std::size_t position) {
    const Bytes none;
    Reader key(record.key ? *record.key : none);
    Reader value(record.value ? *record.value : none);
    const auto said = read_control_record(key, value);
    if (value.error())
      return fmt::format("controlType: UNKNOWN ({})", undecodable(read, record, position, *value.error()));
    const auto name = visit(kraft::overloaded{
                                     [](const LeaderChangeMessage&) { return "LeaderChange:"; },
                                     [](const SnapshotHeaderRecord&) { return "SnapshotHeader"; },
                                     [](const SnapshotFooterRecord&) { return "SnapshotFooter"; },
                                     [](const KRaftVersionRecord&) { return "KRaftVersion"; },
                                     [](const VotersRecord&) { return "KRaftVoters"; },
                                 },
                                 said.record);
    return fmt::format("{} {}", name, json(said));
  }

  /// Calls `f` with each entry until one repeats the base offset: the rest of the file was never used.
  template <class Read, class F>
  void for_each_entry(ByteSpan file, std::size_t size, const Read& read, const F& f) {
    Reader in(file);
    for (bool first = true; in.left() >= size; first = false) {
      const std::size_t at = in.offset();
      const auto entry = read(in);
      if (!first && entry.relative_offset == 0) return;
      f(entry, at);
    }
    if (in.left() > 0) complain(in.offset(), fmt::format("{} trailing bytes", in.left()));
  }

  struct OffsetEntry {
    std::int32_t relative_offset;
    std::int32_t position;
  };
  static OffsetEntry read_offset_entry(Reader& in) {
    return OffsetEntry{.relative_offset = in.number<std::int32_t>(), .position = in.number<std::int32_t>()};
  }
  struct TimeEntry {
    std::int64_t timestamp;
    std::int32_t relative_offset;
  };
  static TimeEntry read_time_entry(Reader& in) {
    return TimeEntry{.timestamp = in.number<std::int64_t>(), .relative_offset = in.number<std::int32_t>()};
  }

  void dump_offset_index(ByteSpan file) {
    if (file.empty()) {
      out_ << path_.string() << " is empty.\n";
      return;
    }
    const fs::path segment = fs::path(path_).replace_extension(".log");
    const std::string log = fs::exists(segment) ? read_log_file(segment) : std::string();
    for_each_entry(file, 8, read_offset_entry, [&](const OffsetEntry& entry, std::size_t at) {
      const std::int64_t offset = wrapping_sum(name_.offset, entry.relative_offset);
      out_ << fmt::format("offset: {} position: {}\n", offset, entry.position);
      if (!log.empty()) check_entry(std::as_bytes(std::span(log)), entry.position, offset, at);
    });
  }

  void dump_time_index(ByteSpan file) {
    for_each_entry(file, 12, read_time_entry, [&](const TimeEntry& entry, std::size_t) {
      out_ << fmt::format("timestamp: {} offset: {}\n", entry.timestamp,
                          wrapping_sum(name_.offset, entry.relative_offset));
    });
  }

  /// An entry names the last offset of the batch at its position.
  void check_entry(ByteSpan log, std::int32_t position, std::int64_t offset, std::size_t at) {
    if (position < 0 || static_cast<std::size_t>(position) >= log.size()) {
      return complain(at, fmt::format("position {} is beyond the end of the log", position));
    }
    Reader in(log.subspan(static_cast<std::size_t>(position)));
    const auto read = read_batch(in);
    const std::int64_t last = read ? wrapping_sum(read->batch.base_offset, read->batch.last_offset_delta) : -1;
    if (last != offset) {
      complain(at, fmt::format("offset {} is not the last offset of the batch at position {}: {}", offset, position,
                               read ? fmt::format("expected {}", last) : "no batch starts there"));
    }
  }

  /// Producers' states. Nobody produces to the metadata log, so there are none.
  void dump_producers(ByteSpan file) {
    Reader in(file);
    in.take(2 + 4);  // version, checksum
    if (const auto producers = in.number<std::int32_t>(); producers != 0 && !in.error()) {
      complain(6, fmt::format("expected no producer state in a metadata log, got {} producers", producers));
    }
    if (in.error()) complain(in.error()->offset, in.error()->what);
  }

  fs::path path_;
  LogFileName name_ = name_of(path_);
  std::ostream& out_;
  std::ostream& errors_;
  bool good_ = true;
};

}  // namespace

bool dump_log(const std::string& path, std::ostream& out, std::ostream& errors) {
  try {
    return Dump(path, out, errors).run();
  } catch (const FileError& error) {
    errors << fmt::format("{}\n", error.what());
    return false;
  }
}

}  // namespace kraftsim::tools
