// Files and requests of real Kafka clusters (README.md): each is read, gives the same bytes again, and prints as with
// Kafka's own tools.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <sstream>

#include <nlohmann/json.hpp>

#include "core/node/raft_wire.hpp"
#include "core/protocol/json.hpp"
#include "core/protocol/record.hpp"
#include "core/protocol/record_batch.hpp"
#include "core/protocol/rpc.hpp"
#include "sim/ops/import/import.hpp"
#include "sim/ops/storage/cluster_state.hpp"
#include "sim/ops/storage/dump_log.hpp"
#include "sim/scenario/reader.hpp"

namespace fs = std::filesystem;
using namespace kraft::protocol;

namespace {

constexpr std::size_t kLength = 4;  // frames a message on a connection, and was not captured

Bytes from_hex(const std::string& hex) {
  Bytes bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    bytes.push_back(static_cast<std::byte>(std::stoi(hex.substr(i, 2), nullptr, 16)));
  }
  return bytes;
}

std::string text_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  REQUIRE_MESSAGE(file, path.string());
  return {std::istreambuf_iterator<char>(file), {}};
}

Bytes bytes_of(const std::string& text) {
  const ByteSpan bytes = std::as_bytes(std::span(text));
  return {bytes.begin(), bytes.end()};
}

/// With this ending, below the folder of real files, in order.
std::vector<fs::path> files(std::string_view ending) {
  std::vector<fs::path> found;
  for (const auto& entry : fs::recursive_directory_iterator(KRAFTSIM_REAL_FILES)) {
    if (entry.path().filename().string().ends_with(ending)) found.push_back(entry.path());
  }
  std::ranges::sort(found);
  return found;
}

/// What is written again of a record, from what was read of it.
DefaultRecord rewritten(const DefaultRecordBatch& batch, DefaultRecord record) {
  if (batch.is_control()) {
    Reader key(*record.key);
    Reader value(*record.value);
    const auto said = read_control_record(key, value);
    REQUIRE_FALSE(value.error());
    record.key = write_key(said.record);
    record.value = write_value(said.record, said.version);
  } else {
    Reader value(*record.value);
    const auto said = read_metadata_record(value);
    REQUIRE_FALSE(value.error());
    record.value = write_value(said.record, said.version);
  }
  return record;
}

}  // namespace

TEST_CASE("logs and snapshots are read, and written again to the byte") {
  std::vector<fs::path> all = files(".log");
  std::ranges::copy(files(".checkpoint"), std::back_inserter(all));
  CHECK(all.size() == 48);
  std::size_t records = 0;
  for (const fs::path& path : all) {
    const Bytes file = bytes_of(text_of(path));
    Reader in(file);
    Bytes again;
    while (auto read = read_batch(in)) {
      CHECK(read->checksum_is_right);
      for (DefaultRecord& record : read->batch.records) record = rewritten(read->batch, std::move(record));
      records += read->batch.records.size();
      std::ranges::copy(write_batch(read->batch), std::back_inserter(again));
    }
    CHECK_FALSE(in.error());
    CHECK_MESSAGE(again == file, path.string());
  }
  CHECK(records > 20'000);
}

TEST_CASE("log dump prints what Kafka's own tool printed, but for the path") {
  constexpr std::string_view kEnding = ".dump.txt";
  const auto without_paths = [](std::string text) {  // the first line, and that of an empty index
    std::istringstream lines(text);
    std::string kept;
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("Dumping ")) continue;
      if (line.ends_with(" is empty.")) line = "It is empty.";
      kept += line + "\n";
    }
    return kept;
  };
  const std::vector<fs::path> dumps = files(kEnding);
  CHECK(dumps.size() == 93);
  for (const fs::path& dump : dumps) {
    const std::string path = dump.string().substr(0, dump.string().size() - kEnding.size());
    std::ostringstream out;
    std::ostringstream errors;
    CHECK(kraftsim::tools::dump_log(path, out, errors));
    CHECK(errors.str().empty());
    CHECK_MESSAGE(without_paths(out.str()) == without_paths(text_of(dump)), path);
  }
}

TEST_CASE("every captured request and answer is read as Kafka read it, and written again to the byte") {
  std::size_t messages = 0;
  std::vector<fs::path> captures = files(".jsonl");
  captures.emplace_back("tests/interop/administration.jsonl");  // in versions that nobody speaks today, too
  for (const fs::path& capture : captures) {
    std::istringstream lines(text_of(capture));
    for (std::string line; std::getline(lines, line);) {
      const auto message = nlohmann::ordered_json::parse(line);
      if (!message.contains("api")) continue;  // the answer to a question from before the capture
      ++messages;
      const Bytes bytes = from_hex(message["hex"]);
      Reader in(bytes);
      const auto version = message["apiVersion"].get<Version>();
      std::string body = message["body"].dump();
      if (message["type"] == "request") {
        const auto [header, request] = read_request(in);
        REQUIRE_FALSE(in.error());
        CHECK(header.api_version == version);
        CHECK(json(request, version) == body);
        CHECK(write_request(header, request) == bytes);
        if (any(request).message->sent != version) continue;
        CHECK(framed_size(*header.client_id, any(request)) == kLength + bytes.size());
      } else {
        const auto [correlation_id, response] = read_response(in, message["apiKey"].get<std::int16_t>(), version);
        REQUIRE_FALSE(in.error());
        if (const auto* part = get_if<FetchSnapshotResponse>(&response)) {
          // Here Kafka's converter prints an empty field instead of the size.
          const std::size_t size = part->topics.at(0).partitions.at(0).unaligned_records.bytes.size();
          const std::string theirs = "\"unalignedRecords\":\"\"";
          REQUIRE(body.find(theirs) != std::string::npos);
          body.replace(body.find(theirs), theirs.size(), "\"unalignedRecordsSizeInBytes\":" + std::to_string(size));
        }
        CHECK(json(response, version) == body);
        CHECK(write_response(correlation_id, response, version) == bytes);
        if (any(response).message->sent != version) continue;
        CHECK(framed_size(any(response)) == kLength + bytes.size());
      }
    }
  }
  CHECK(messages == 4324);
}

TEST_CASE("what Kafka's replicas ask each other is understood, and would be asked by ours in the same words") {
  std::map<std::string, std::size_t> same;
  std::map<std::string, std::size_t> other;
  for (const fs::path& capture : files(".jsonl")) {
    std::istringstream lines(text_of(capture));
    for (std::string line; std::getline(lines, line);) {
      const auto message = nlohmann::ordered_json::parse(line);
      if (!message.contains("api") || message["type"] != "request") continue;
      const Bytes bytes = from_hex(message["hex"]);
      Reader in(bytes);
      const auto [header, request] = read_request(in);
      auto received = kraft::node::from_request(request);
      if (!received) continue;  // a client's, or a broker's
      const auto& body = message["body"];
      kraft::node::AddressBook book{.cluster_id = body.value("clusterId", "")};
      for (const auto& endpoint : body.value("leaderEndpoints", nlohmann::ordered_json::array())) {
        book.nodes[received->from] = {endpoint["host"], endpoint["port"]};
      }
      const kraft::raft::Message asked{.from = received->from, .body = std::move(received->body)};
      const bool is_same = json(kraft::node::to_request(asked, book), header.api_version) == body.dump();
      ++(is_same ? same : other)[message["api"]];
      if (is_same) CHECK(kraft::node::size_bytes(asked, book) == kLength + bytes.size());
    }
  }
  CHECK(same["Fetch"] == 1426);
  CHECK(same["BeginQuorumEpoch"] == 88);
  CHECK(same["Vote"] == 8);
  CHECK(same["FetchSnapshot"] == 1);
  // Ours name successors by their ids alone, Kafka's with their directories.
  CHECK(other == std::map<std::string, std::size_t>{{"EndQuorumEpoch", 1}});
}

TEST_CASE("the state at the log's end is that of Kafka's own image, on each controller") {
  for (const int controller : {1, 2, 3}) {
    const fs::path folder = fs::path(KRAFTSIM_REAL_FILES) / ("controller-" + std::to_string(controller));
    const kraftsim::tools::ClusterState state = kraftsim::tools::read_cluster_state(folder);
    std::istringstream image(text_of(folder / "final-image.jsonl"));
    std::string line;
    std::getline(image, line);
    CHECK(nlohmann::json::parse(line)["lastOffset"] == state.end_offset - 1);
    std::map<std::string, std::size_t> counts;
    while (std::getline(image, line)) {
      const auto record = nlohmann::json::parse(line);
      const auto& data = record["data"];
      ++counts[record["type"]];
      if (record["type"] == "PARTITION_RECORD") {
        const auto topic = std::ranges::find(
            state.topics, data["topicId"].get<std::string>(), [](const auto& one) { return kraft::line(one.first); });
        REQUIRE(topic != state.topics.end());
        const auto& ours = topic->second.partitions.at(kraft::PartitionId(data["partitionId"].get<int>()));
        std::vector<std::int32_t> replicas;
        for (const kraft::NodeId id : ours.replicas) replicas.push_back(id.value());
        CHECK(data["replicas"] == replicas);
      }
    }
    // Controller 2's snapshot holds a topic of a transaction that was aborted: Kafka's own fault, in 4.1.1 and 4.2.0.
    const std::size_t never_created = controller == 2 ? 1 : 0;
    CHECK(counts["TOPIC_RECORD"] + never_created == state.topics.size());
    CHECK(counts["REGISTER_BROKER_RECORD"] == state.brokers.size());
    CHECK(counts["REGISTER_CONTROLLER_RECORD"] == state.controllers.size());
    CHECK(counts["FEATURE_LEVEL_RECORD"] == state.features.size());
  }
}

TEST_CASE("a real cluster becomes a scenario of the same shape, whichever node's files are read") {
  const fs::path files(KRAFTSIM_REAL_FILES);
  const fs::path settings = files / "controller-1/server.properties";
  const auto imported = kraftsim::tools::import_cluster({files / "controller-1", settings});
  const auto scenario = kraftsim::scenario::read_text(imported.scenario, "imported.json");
  const auto& cluster = scenario.clusters.front();
  CHECK(cluster.coordinators.size() == 3);
  CHECK(cluster.brokers.size() == 3);
  CHECK(cluster.topics.size() == 13);
  CHECK(imported.scenario.find("\"racks\": [\"rack-a\", \"rack-b\"]") != std::string::npos);
  CHECK(imported.scenario.find("\"broker.session.timeout.ms\": 3000") != std::string::npos);
  // Each directory also holds its node's server.properties, which differ in one value. No broker's file is given, so
  // brokers take the last controller's value.
  for (const auto& [node, value] : {std::pair("2", 40000), std::pair("3", 80000)}) {
    const std::string key = "metadata.log.max.record.bytes.between.snapshots";
    auto expected = nlohmann::json::parse(imported.scenario);
    expected["cluster"]["nodes"][std::string("controller:") + node]["config"][key] = value;
    expected["cluster"]["brokers"]["config"][key] = value;
    const auto other = kraftsim::tools::import_cluster({files / (std::string("controller-") + node), settings});
    CHECK(nlohmann::json::parse(other.scenario) == expected);
  }
  // Secrets and names of topics stay out of both.
  std::string all = imported.scenario;
  for (const std::string& note : imported.notes) all += note;
  CHECK(all.find("kfix-set1-secret") == std::string::npos);
  CHECK(all.find("never-committed") == std::string::npos);
}

TEST_CASE("beside the scenario, a real cluster's topics keep their names and places; nothing else is there") {
  const fs::path folder = fs::temp_directory_path() / "kraftsim_interop_checkpoint";
  fs::create_directories(folder);
  for (const bool anonymous : {false, true}) {
    const auto imported = kraftsim::tools::import_cluster({fs::path(KRAFTSIM_REAL_FILES) / "controller-1"},
                                                          {.anonymous = anonymous, .checkpoint = "c.checkpoint"});
    std::ofstream(folder / "c.checkpoint", std::ios::binary) << imported.checkpoint;
    const auto has = [&](const char* text) { return imported.checkpoint.find(text) != std::string::npos; };
    CHECK(!has("alice"));  // a user, with rules, quotas and credentials
    CHECK(has("rack-a") == !anonymous);
    CHECK(has("payments-eu") == !anonymous);
    const auto topics =
        kraftsim::scenario::read_text(imported.scenario, (folder / "c.json").string()).clusters[0].topics;
    // One of the 16 topics has partitions with two replica counts, and is simulated as two topics.
    CHECK(topics.size() == 17);
    CHECK(std::ranges::count_if(topics, [](const auto& topic) { return topic.name.ends_with("-rf1"); }) == 1);
    const std::vector<std::vector<kraft::NodeId>> payments{{kraft::NodeId(101), kraft::NodeId(102)},
                                                           {kraft::NodeId(102), kraft::NodeId(103)},
                                                           {kraft::NodeId(101), kraft::NodeId(102)}};
    CHECK(std::ranges::count(topics, payments, &kraftsim::cluster::TopicSpec::replicas) == 1);
    fs::resize_file(folder / "c.checkpoint", 5000);
    CHECK_THROWS_AS(static_cast<void>(kraftsim::scenario::read_text(imported.scenario, (folder / "c.json").string())),
                    kraftsim::scenario::ScenarioError);
  }
  fs::remove_all(folder);
}

TEST_CASE("what little there is becomes a scenario, too") {
  const fs::path files(KRAFTSIM_REAL_FILES);
  const auto read = [](const std::vector<fs::path>& paths) {
    return kraftsim::scenario::read_text(kraftsim::tools::import_cluster(paths).scenario, "imported.json").clusters[0];
  };
  CHECK(read({files / "controller-1-as-formatted"}).brokers.empty());

  const fs::path settings = fs::temp_directory_path() / "kraftsim_interop.properties";
  std::ofstream(settings) << "process.roles=broker,controller\nnode.id=1\nreplica.lag.time.max.ms=4000\n"
                             "controller.quorum.voters=1@a:1,2@b:1,3@c:1,4@d:1,5@e:1\n";
  const auto cluster = read({settings});
  CHECK(cluster.combined);
  CHECK(cluster.coordinators.size() == 5);
  CHECK(cluster.brokers.front().config.at("replica.lag.time.max.ms") == 4000);
  fs::remove(settings);
}

TEST_CASE("a broken file is read as far as it goes, and what is wrong is said") {
  const fs::path log = fs::path(KRAFTSIM_REAL_FILES) / "controller-1/__cluster_metadata-0/00000000000000000000.log";
  const std::string whole = text_of(log);
  const fs::path broken = fs::temp_directory_path() / "kraftsim_interop" / log.filename();
  fs::create_directories(broken.parent_path());
  const auto dump = [&](const std::string& contents) {
    std::ofstream(broken, std::ios::binary) << contents;
    std::ostringstream out;
    std::ostringstream errors;
    const bool good = kraftsim::tools::dump_log(broken.string(), out, errors);
    CHECK(good == errors.str().empty());
    return out.str() + errors.str();
  };
  // The second batch begins at byte 174 and ends before 605.
  const std::string cut = dump(whole.substr(0, 300));
  CHECK(cut.find("Found 126 invalid bytes at the end of 00000000000000000000.log\n") != std::string::npos);
  CHECK(cut.ends_with(": byte 174: the last batch is truncated\n"));
  std::string flipped = whole;
  flipped[400] ^= 1;
  CHECK(dump(flipped).find(": byte 174: batch checksum mismatch") != std::string::npos);
  // Whatever byte is wrong, of the first batches: something is said, or printed differently.
  for (std::size_t byte = 0; byte < 900; ++byte) {
    std::string text = whole.substr(0, 2000);
    text[byte] ^= static_cast<char>(1U << (byte % 8));
    CHECK(dump(text) != dump(whole.substr(0, 2000)));
  }
  fs::remove_all(broken.parent_path());
}
