// What `storage` takes and refuses. That it writes what Kafka writes is shown beside Kafka (tests/interop/storage.py).
#include "sim/ops/storage/storage.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include <doctest/doctest.h>

#include "core/base/sha2.hpp"
#include "core/protocol/base64.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/storage/detail/scram.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;

constexpr const char* kController =
    "process.roles=controller\nnode.id=1\ncontroller.quorum.bootstrap.servers=a:9093\nlisteners=CONTROLLER://:9093\n"
    "controller.listener.names=CONTROLLER\nlog.dirs=/nowhere/a,/nowhere/b\n";

fs::path file_with(const std::string& text) {
  // Another user's file of the same name could not be overwritten.
  const fs::path path = fs::temp_directory_path() / ("kraftsim_storage_" + std::to_string(getuid()) + ".properties");
  std::ofstream(path) << text;
  return path;
}

std::string refusal_of(const std::string& settings) {
  try {
    static_cast<void>(read_node_settings(file_with(settings)));
  } catch (const FileError& error) {
    return error.what();
  }
  return "";
}

}  // namespace

TEST_CASE("settings are read as java.util.Properties reads them") {
  const Properties read =
      read_properties(file_with("# a=b \\\n  ! c=d\n log.dirs = /a,\\\r\n    /b\nplain\nspace value\ncolon: "
                                "C\\:\\\\logs\nmore=a=b:c\nend=slash\\\\\nlast=\\"));
  const std::map<std::string, std::string, std::less<>> expected{
      {"log.dirs", "/a,/b"}, {"plain", ""},      {"space", "value"}, {"colon", "C:\\logs"},
      {"more", "a=b:c"},     {"end", "slash\\"}, {"last", ""}};
  CHECK(static_cast<const std::map<std::string, std::string, std::less<>>&>(read) == expected);
}

TEST_CASE("what Kafka would not start with is refused, and the setting named") {
  CHECK(refusal_of(kController) == "");
  const struct {
    const char* added;  // the last of equal keys counts
    const char* said;
  } cases[] = {
      {"process.roles=", "process.roles is missing"},
      {"process.roles=zookeeper", "process.roles: expected broker or controller, got 'zookeeper'"},
      {"process.roles=broker,broker", "lists the role 'broker' twice"},
      {"node.id=one", "node.id: expected a non-negative integer, got 'one'"},
      {"broker.id=2", "remove broker.id"},
      {"controller.quorum.bootstrap.servers=", "no controller addresses"},
      {"controller.quorum.bootstrap.servers=a", "expected HOST:PORT, got 'a'"},
      {"controller.quorum.voters=a:9093", "expected ID@HOST:PORT, got 'a:9093'"},
      {"controller.quorum.voters=2@a:9093", "node.id, 1, is not in controller.quorum.voters"},
      {"controller.quorum.voters=1@a:9093\nprocess.roles=broker",
       "broker's node.id, 1, is in controller.quorum.voters"},
      {"log.dirs=", "log.dirs is empty"},
      {"controller.listener.names=", "controller.listener.names is missing"},
      {"controller.listener.names=controller", "names are upper case"},
      {"process.roles=broker", "listener CONTROLLER is a controller listener"},
      {"process.roles=broker\nlisteners=IN://:9092", "listener IN has no security protocol; add IN:PLAINTEXT"},
      {"process.roles=broker\nlisteners=IN://:9092\nlistener.security.protocol.map=IN:SSL,CONTROLLER:SSL",
       "advertises [IN]; set inter.broker.listener.name"},
      {"listeners=CONTROLLER://:9093,PLAINTEXT://:9092", "listener PLAINTEXT is a broker listener"},
      {"process.roles=broker\nlisteners=PLAINTEXT://0.0.0.0:9092", "set advertised.listeners=PLAINTEXT://HOST:9092"},
      {"process.roles=broker\nlisteners=PLAINTEXT://:9092\nadvertised.listeners=PLAINTEXT://a:9092,SSL://a:9093",
       "advertised.listeners contains SSL"},
      {"process.roles=broker,controller\nlisteners=PLAINTEXT://:9093,CONTROLLER://:9093",
       "listeners PLAINTEXT and CONTROLLER both have port 9093"},
      {"listeners=CONTROLLER", "expected NAME://HOST:PORT, got 'CONTROLLER'"},
      {"advertised.listeners=CONTROLLER://0.0.0.0:9093", "routable address for CONTROLLER, got 0.0.0.0"},
  };
  for (const auto& [added, said] : cases) {
    CAPTURE(added);
    CHECK(refusal_of(std::string(kController) + added).find(said) != std::string::npos);
  }
}

TEST_CASE("a controller alone is told how others reach it") {
  for (const auto& [added, host] : {std::pair("", "localhost"), std::pair("listeners=CONTROLLER://[::1]:9093", "::1"),
                                    std::pair("advertised.listeners=CONTROLLER://c1:9093", "c1")}) {
    CHECK(read_node_settings(file_with(std::string(kController) + added)).controller_listener.host == host);
  }
}

TEST_CASE("a directory's last file is the one that makes it formatted") {
  const NodeSettings node = read_node_settings(file_with(kController));
  FormatRequest request{.cluster_id = "c", .standalone = true, .new_id = [] { return kraft::Uuid{1, 2}; }};
  const FormatPlan planned = plan_format(node, request);
  REQUIRE(planned.directories.size() == 2);
  for (const FormatPlan::Directory& dir : planned.directories) CHECK(dir.files.back().path == "meta.properties");
  for (const char* const id : {"", "two words", "back\\slash"}) {
    request.cluster_id = id;
    CHECK_THROWS_AS(static_cast<void>(plan_format(node, request)), BadRequest);
  }
}

TEST_CASE("the server proves that it knows the password, as in RFC 7677") {
  const std::string both = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  const std::string said =
      "n=user,r=rOprNGfwEbeRWgbNEkqO,r=" + both + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=" + both;
  const auto user = read_credential("SCRAM-SHA-256=[name=user,password=pencil,salt=W22ZaJ0SNY7soEsUEjb6gQ==]", "");
  const auto message = std::as_bytes(std::span(said));
  CHECK(hmac(kraft::Sha2::k256, user.server_key, message) ==
        kraft::protocol::from_base64("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
}

}  // namespace kraftsim::tools
