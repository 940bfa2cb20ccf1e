// The data directory of a real ZooKeeper server that Kafka 3.9.1 used (README.md): what is in it, and what is said when
// it is damaged.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/import/import.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/migration/migration_plan.hpp"
#include "sim/ops/storage/zookeeper_cluster.hpp"
#include "sim/ops/storage/zookeeper_data.hpp"
#include "sim/scenario/reader.hpp"

namespace fs = std::filesystem;
using namespace kraftsim;
using namespace kraftsim::tools;

namespace {

const fs::path kData = fs::path(KRAFTSIM_REAL_FILES) / "zookeeper-1";

/// A copy that goes with the test.
class Copy {
 public:
  Copy() { fs::copy(kData, path_, fs::copy_options::recursive | fs::copy_options::overwrite_existing); }
  ~Copy() { fs::remove_all(path_); }
  Copy(const Copy&) = delete;
  Copy& operator=(const Copy&) = delete;
  [[nodiscard]] const fs::path& path() const { return path_; }
  /// The last one that begins so.
  [[nodiscard]] fs::path file(std::string_view beginning) const {
    fs::path found;
    for (const auto& entry : fs::directory_iterator(path_ / "version-2")) {
      if (entry.path().filename().string().starts_with(beginning)) found = std::max(found, entry.path());
    }
    return found;
  }

 private:
  fs::path path_ = fs::temp_directory_path() / "kraftsim_zookeeper_data_test";
};

void change(const fs::path& file, std::streamoff at, char by) {
  std::fstream bytes(file, std::ios::in | std::ios::out | std::ios::binary);
  bytes.seekg(at);
  const auto old = static_cast<char>(bytes.get());
  bytes.seekp(at);
  bytes.put(static_cast<char>(old ^ by));
}

/// As a snapshot has it: Adler-32 in eight bytes.
std::string checksum(std::string_view bytes) {
  constexpr std::uint32_t kModulus = 65521;
  std::uint32_t low = 1;
  std::uint32_t high = 0;
  for (const char byte : bytes) {
    low = (low + static_cast<unsigned char>(byte)) % kModulus;
    high = (high + low) % kModulus;
  }
  std::string text(4, '\0');
  for (const std::uint32_t half : {high, low}) {
    text += static_cast<char>(half >> 8U);
    text += static_cast<char>(half & 0xffU);
  }
  return text;
}

/// A znode gets another name in a snapshot, as long as its own; the checksums at the end follow.
void rename_in(const fs::path& snapshot, std::string_view from, std::string_view to) {
  constexpr std::size_t kEnd = 100;
  std::ifstream in(snapshot, std::ios::binary);
  std::string bytes{std::istreambuf_iterator<char>(in), {}};
  std::vector<std::size_t> checksums;
  for (std::size_t i = bytes.size() - kEnd; i < bytes.size(); ++i) {
    if (bytes.compare(i, 8, checksum(std::string_view(bytes).substr(0, i))) == 0) checksums.push_back(i);
  }
  bytes.replace(bytes.find(from), from.size(), to);
  for (const std::size_t i : checksums) bytes.replace(i, 8, checksum(std::string_view(bytes).substr(0, i)));
  std::ofstream(snapshot, std::ios::binary) << bytes;
}

std::string said_of(const fs::path& path) {
  try {
    static_cast<void>(read_zookeeper_cluster({path}));
  } catch (const FileError& error) {
    return error.what();
  }
  return {};
}

}  // namespace

TEST_CASE("everything that Kafka keeps in ZooKeeper is found: in the snapshot, and in the log after it") {
  const ZookeeperCluster cluster = read_zookeeper_cluster({kData});
  CHECK(cluster.cluster_id.size() == 22);
  CHECK(cluster.servers == 3);
  CHECK(!cluster.knows_migration);
  CHECK(!cluster.kraft_controls);
  REQUIRE(cluster.state.brokers.size() == 3);
  CHECK(cluster.state.brokers.begin()->first == kraft::NodeId(101));

  std::map<std::string, std::size_t> partitions;
  for (const auto& [id, topic] : cluster.state.topics) {
    partitions[topic.name] = topic.partitions.size();
    for (const auto& [number, partition] : topic.partitions) {
      CHECK(partition.topic_id == id);
      CHECK(partition.replicas.size() == 3);
      CHECK(partition.isr.size() == 3);
      CHECK(partition.leader.value() > 0);
    }
  }
  CHECK(partitions == std::map<std::string, std::size_t>{
                          {"later", 2}, {"probe", 1}, {"topic-0", 4}, {"topic-1", 4}, {"topic-2", 4}});

  const kraft::metadata::Settings& settings = cluster.state.settings;
  using enum kraft::metadata::ResourceType;
  REQUIRE(settings.config({kTopic, "topic-0"}, "retention.ms") != nullptr);
  CHECK(*settings.config({kTopic, "topic-0"}, "retention.ms") == "86400000");
  REQUIRE(settings.config({kBroker, ""}, "log.cleaner.threads") != nullptr);
  CHECK(settings.quotas.size() == 1);
  CHECK(settings.credentials.size() == 1);
  REQUIRE(settings.acls.size() == 2);
  std::vector<std::string> rules;
  for (const auto& [id, rule] : settings.acls) {
    rules.push_back(rule.principal + " " + std::to_string(rule.pattern_type) + " " + std::to_string(rule.operation) +
                    " " + std::to_string(rule.permission_type) + " " + rule.resource_name);
  }
  std::ranges::sort(rules);
  CHECK(rules == std::vector<std::string>{"User:alice 3 3 3 topic-0", "User:bob 4 2 2 team-"});
}

TEST_CASE("import makes a scenario of it, and a plan knows what it can know") {
  const Imported imported = import_cluster({kData});
  const scenario::Scenario made = scenario::read_text(imported.scenario, "imported.json");
  REQUIRE(made.coordination == std::vector{cluster::Coordination::kZookeeper});
  CHECK(made.clusters[0].coordinators.size() == 3);
  CHECK(made.clusters[0].brokers.size() == 3);
  CHECK(made.clusters[0].topics.size() == 3);  // shapes

  ClusterToMigrate cluster = read_cluster_to_migrate({kData});
  cluster.spec = made.clusters[0];
  const PlannedMigration plan = plan_migration(cluster, {});
  CHECK(plan.topics == 5);
  CHECK(plan.partitions == 15);
  const auto problem = [](const PlanCheck& check) { return check.state == PlanCheck::State::kProblem; };
  CHECK(std::ranges::none_of(plan.checks, problem));
}

TEST_CASE("whether a null /migration blocks the migration depends on the patch release") {
  const Copy copy;
  rename_in(copy.file("snapshot."), "/consumers", "/migration");  // Kafka creates it without a value
  const ClusterToMigrate cluster = read_cluster_to_migrate({copy.path()});
  REQUIRE(cluster.zookeeper.has_value());
  CHECK(cluster.zookeeper->knows_migration);
  const PlannedMigration plan = plan_migration(cluster, {});
  CHECK(std::ranges::any_of(plan.checks, [](const PlanCheck& check) {
    return check.state == PlanCheck::State::kUnknown && check.how.starts_with("/migration exists and is null");
  }));
}

TEST_CASE("damage is named with its file and byte; what was being written at the end is no damage") {
  const Copy copy;
  const fs::path log = copy.file("log.");
  const fs::path snapshot = copy.file("snapshot.");
  constexpr std::streamoff kInTheFirst = 60;
  change(log, kInTheFirst, 1);
  CHECK(said_of(copy.path()).find(log.string() + ": byte ") == 0);
  CHECK(said_of(copy.path()).find("checksum") != std::string::npos);
  change(log, kInTheFirst, 1);
  CHECK(said_of(copy.path()).empty());

  change(snapshot, static_cast<std::streamoff>(fs::file_size(snapshot) / 2), 1);
  CHECK(said_of(copy.path()).find(snapshot.string() + ": byte ") == 0);
  change(snapshot, static_cast<std::streamoff>(fs::file_size(snapshot) / 2), 1);

  // The log goes on with zeros, which ZooKeeper lays out in advance. Cut off anywhere, it ends there.
  const std::int64_t all = read_zookeeper_data({copy.path()}).last_zxid;
  fs::resize_file(log, kInTheFirst);
  CHECK(read_zookeeper_data({copy.path()}).last_zxid < all);

  std::ofstream(log, std::ios::binary) << "no log at all, but long enough for one";
  CHECK(said_of(copy.path()).find("expected the magic number \"ZKLG\"") != std::string::npos);
}

TEST_CASE("a folder that holds something else") {
  const Copy copy;
  fs::remove_all(copy.path() / "version-2");
  CHECK(!is_zookeeper_data(copy.path()));
  fs::create_directories(copy.path() / "version-2");
  CHECK(said_of(copy.path()).find("no complete snapshot.*") != std::string::npos);
}
