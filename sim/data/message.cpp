// Texts and sizes. A size is what such a message takes in Kafka, roughly: a header, some bytes for each partition.
#include "sim/data/message.hpp"

#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "sim/cluster/write_size.hpp"

namespace kraftsim::data {
namespace {

constexpr std::int64_t kHeaderBytes = 50;
constexpr std::int64_t kPartitionBytes = 60;

std::int64_t records_in(const FetchResponse& response) {
  std::int64_t records = 0;
  for (const Fetched& partition : response.partitions) {
    for (const Run& run : partition.records) records += run.records;
  }
  return records;
}

}  // namespace

std::string line(GroupRequest::Api api) {
  switch (api) {
    case GroupRequest::Api::kFindCoordinator: return "FindCoordinator";
    case GroupRequest::Api::kJoinGroup: return "JoinGroup";
    case GroupRequest::Api::kHeartbeat: return "Heartbeat";
    case GroupRequest::Api::kOffsetCommit: return "OffsetCommit";
  }
  return {};
}

std::string line(const Message& message) {
  const std::string what = visit(
      kraft::overloaded{
          [](const ApiVersionsRequest&) { return std::string("ApiVersions"); },
          [](const ApiVersionsResponse&) { return std::string("ApiVersions ok"); },
          [](const GroupRequest& m) {
            return fmt::format("{} member={} generation={}", line(m.api), m.member, m.generation);
          },
          [](const GroupResponse& m) { return line(m.api) + " " + (m.error == Error::kNone ? "ok" : line(m.error)); },
          [](const KafkaMessage& m) {
            return fmt::format("Kafka fetcher {} bytes={}", m.is_response ? "response" : "request", m.bytes.size());
          },
          [](const MetadataRequest&) { return std::string("Metadata"); },
          [](const MetadataResponse& m) { return fmt::format("Metadata ok partitions={}", m.partitions.size()); },
          [](const ProduceRequest& m) {
            std::int64_t records = 0;
            for (const auto& [partition, count] : m.records) records += count;
            return fmt::format("Produce acks={} partitions={} records={}", line(m.acks), m.records.size(), records);
          },
          [](const ProduceResponse& m) {
            std::string text = "Produce ok partitions=" + std::to_string(m.partitions.size());
            for (const Produced& p : m.partitions) {
              if (p.error != Error::kNone) text += fmt::format(" {}:{}", line(p.partition), line(p.error));
            }
            return text;
          },
          [](const FetchRequest& m) {
            return fmt::format("{} partitions={}", m.follower == kNobody ? "Consume" : "Replicate",
                               m.partitions.size());
          },
          [](const FetchResponse& m) {
            if (m.interim) return std::string("Fetch still waiting");
            std::string text = fmt::format("Fetch ok partitions={} records={}", m.partitions.size(), records_in(m));
            for (const Fetched& p : m.partitions) {
              if (p.error != Error::kNone) text += fmt::format(" {}:{}", line(p.partition), line(p.error));
            }
            return text;
          },
      },
      message.body);
  return fmt::format("{} #{}", what, message.id);
}

std::int64_t header_bytes(const Message& message) {
  const auto listed = [](const auto& m) -> std::size_t {
    if constexpr (requires { m.partitions; }) return m.partitions.size();
    if constexpr (requires { m.records; }) return m.records.size();
    return 0;
  };
  return kHeaderBytes + static_cast<std::int64_t>(visit(listed, message.body)) * kPartitionBytes;
}

std::int64_t size_bytes(const Message& message) {
  std::int64_t records = 0;
  if (const auto* produce = get_if<ProduceRequest>(&message.body)) {
    for (const auto& [partition, count] : produce->records) records += count;
  } else if (const auto* fetched = get_if<FetchResponse>(&message.body)) {
    records = records_in(*fetched);
  } else if (const auto* kafka = get_if<KafkaMessage>(&message.body)) {
    return std::ssize(kafka->bytes);
  }
  return header_bytes(message) + records * cluster::kSmallRecordBytes;
}

}  // namespace kraftsim::data
