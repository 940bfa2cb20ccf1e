// What our metadata shell prints of real clusters, beside what Kafka's printed.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "sim/ops/storage/metadata_shell.hpp"

namespace fs = std::filesystem;
using namespace kraftsim::tools;

namespace {

struct Session {
  std::string snapshot;
  std::string command;
  std::string printed;
};

/// Of a transcript: "$ MetadataShell --snapshot FILE COMMAND...", what it printed, "[exit 0]".
std::vector<Session> sessions(const fs::path& transcript) {
  std::vector<Session> found;
  std::ifstream file(transcript);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("$ MetadataShell --snapshot ")) {
      std::istringstream words(line);
      std::string skipped;
      Session& session = found.emplace_back();
      words >> skipped >> skipped >> skipped >> session.snapshot >> std::ws;
      std::getline(words, session.command);
    } else if (!line.empty() && !line.starts_with("[exit ")) {
      found.back().printed += line + "\n";
    }
  }
  return found;
}

std::string ask(MetadataShell& shell, const std::string& command) {
  std::istringstream in(command);
  std::ostringstream out;
  std::ostringstream errors;
  shell.run({std::istream_iterator<std::string>(in), {}}, out, errors);
  return out.str() + errors.str();
}

/// Without the two things in which ours differs on purpose: quotas of everybody, which have no names in Kafka; and the
/// provenance, where Kafka counts the records of the file, while here it is where the log stood.
std::string comparable(const std::string& tree) {
  std::istringstream in(tree);
  std::string rest;
  bool quotas = false;
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with(' ')) quotas = line == "clientQuotas:";
    if (!quotas && !line.starts_with("  offset ")) rest += line + "\n";
  }
  return rest;
}

MetadataShell shell_of(const fs::path& path, bool json = false) {
  return MetadataShell(metadata_tree(std::make_shared<const ClusterState>(read_cluster_state(path))), json);
}

}  // namespace

TEST_CASE("the whole tree of a real cluster is what Kafka's shell printed") {
  const fs::path folder = fs::path(KRAFTSIM_REAL_FILES) / "controller-2";
  const Session tree = sessions(folder / "shell.txt").front();
  REQUIRE(tree.command == "tree /image");
  MetadataShell shell = shell_of(folder / tree.snapshot);
  CHECK(tree.printed.size() > 100'000);
  CHECK(comparable(ask(shell, tree.command)) == comparable(tree.printed));
}

TEST_CASE("ls, find and tree print what Kafka's shell printed") {
  const fs::path folder = fs::path(KRAFTSIM_REAL_FILES) / "controller-1";
  std::size_t compared = 0;
  for (const Session& session : sessions(folder / "shell.txt")) {
    // Of some folders the transcript keeps the names alone; quotas of everybody have no names in Kafka.
    const bool whole = session.command.starts_with("ls /image") || session.command == "find /image/topics" ||
                       session.command == "tree /image/configs" || session.command == "tree /image/features" ||
                       session.command == "tree /image/delegationToken" || session.command == "tree /image/producerIds";
    if (!whole) continue;
    MetadataShell shell = shell_of(folder / session.snapshot);
    CHECK_MESSAGE(ask(shell, session.command) == session.printed, session.command);
    ++compared;
  }
  CHECK(compared == 8);
}

TEST_CASE("a shell keeps its place, takes patterns, and says what it cannot find") {
  MetadataShell shell = shell_of(fs::path(KRAFTSIM_REAL_FILES) / "controller-1");
  CHECK(ask(shell, "cd /image/topics") == "");
  CHECK(ask(shell, "pwd") == "/image/topics\n");
  CHECK(ask(shell, "ls") == "byId\nbyName\n");
  CHECK(ask(shell, "ls byName/elr-?") == "elr-a:\n0\n1\n2\n3\nid\nname\n\nelr-b:\n0\n1\nid\nname\n");
  CHECK(ask(shell, "cat byName/{orders,late-1}/name") == "late-1\norders\n");
  CHECK(ask(shell, "ls byName/{late-1,orders*}}") == "ls: byName/{late-1,orders*}}: no such file or directory\n");
  for (const char* brace : {"byName/*}", "byName/{*", "byName/{a{b}*"}) {
    CHECK_MESSAGE(ask(shell, std::string("ls ") + brace).ends_with("no such file or directory\n"), brace);
  }
  CHECK(ask(shell, "cat ../features") == "cat: /image/features: is a directory\n");
  CHECK(ask(shell, "ls byName/nobody") == "ls: byName/nobody: no such file or directory\n");
  CHECK(ask(shell, "tree") == "tree: expected a path, for example: tree /image/features\n");
  CHECK(ask(shell, "dir").starts_with("unknown command 'dir'"));
  CHECK(ask(shell, "cat /image/clientQuotas/clientId(<default>)_user(bob)/controller_mutation_rate") == "0.25\n");
}

TEST_CASE("answers as JSON: one path, one value; several, each under its path") {
  MetadataShell shell = shell_of(fs::path(KRAFTSIM_REAL_FILES) / "controller-1", /*json=*/true);
  CHECK(ask(shell, "cat /nobody") == "cat: /nobody: no such file or directory\n");
  CHECK(ask(shell, "ls /image/cluster") == "[\n  \"brokers\",\n  \"controllers\"\n]\n");
  CHECK(ask(shell, "tree /image/producerIds") == "{\n  \"nextProducerId\": \"4000\"\n}\n");
  CHECK(ask(shell, "cat /image/topics/byName/elr-*/name") ==
        "{\n  \"/image/topics/byName/elr-a/name\": \"elr-a\",\n  \"/image/topics/byName/elr-b/name\": \"elr-b\"\n}\n");
}
