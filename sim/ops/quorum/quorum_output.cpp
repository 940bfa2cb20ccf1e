// Both forms may stand in one file. How far a replica is behind was true for a moment, and is left out.
#include "sim/ops/quorum/quorum_output.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "sim/ops/log_file.hpp"
#include "sim/support/document.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

using kraft::NodeId;
using scenario::Document;

class OutputReader {
 public:
  void file(const std::filesystem::path& path) {
    const scenario::TextFile file = scenario::read_text_file(path);
    if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
    std::istringstream lines(file.text);
    std::string line;
    bool said_something = false;
    in_table_ = false;
    for (int number = 1; std::getline(lines, line); ++number) {
      place_ = fmt::format("{}:{}", path.string(), number);
      said_something = take(line) || said_something;
    }
    if (said_something) return;
    throw FileError(path.string() +
                    ": expected a metadata directory, a .checkpoint, .properties or .yaml file, or the output of "
                    "kafka-metadata-quorum describe");
  }

  DescribedQuorum quorum;

 private:
  /// Returns whether the line is about members.
  bool take(std::string_view line) {
    constexpr std::string_view kVoters = "CurrentVoters:";
    constexpr std::string_view kObservers = "CurrentObservers:";
    if (line.starts_with(kVoters)) return members(line.substr(kVoters.size()), quorum.voters);
    if (line.starts_with(kObservers)) return members(line.substr(kObservers.size()), quorum.observers);
    if (line.starts_with("NodeId")) {
      has_directories_ = line.find("DirectoryId") != std::string_view::npos;
      return in_table_ = true;
    }
    return in_table_ && row(line);
  }

  /// "[1,2]" or "[{"id": 1, "directoryId": "…", "endpoints": ["CONTROLLER://…"]}]": JSON, both.
  bool members(std::string_view text, std::vector<QuorumVoter>& members) {
    const Document list = Document::parse(text, nullptr, false);
    if (!list.is_array())
      throw FileError(place_ + ": expected a JSON array of members; the line is truncated or was edited");
    for (const Document& each : list) {
      const Document id = each.is_object() ? each.value("id", Document()) : each;
      if (!id.is_number_integer()) throw FileError(place_ + ": expected an integer id for each member");
      QuorumVoter member{NodeId(id.get<std::int32_t>())};
      if (each.is_object()) {
        if (const auto found = each.find("directoryId"); found != each.end() && found->is_string()) {
          member.directory_id = found->get<std::string>();
        }
        for (const Document& endpoint : each.value("endpoints", Document::array())) {
          if (endpoint.is_string()) member.endpoints.push_back(endpoint.get<std::string>());
        }
      }
      add(std::move(member), members);
    }
    return true;
  }

  /// "1  XITuaUenT7CIIhvqJayvyQ  5261  0  …  Follower".
  bool row(std::string_view line) {
    std::istringstream words{std::string(line)};
    std::vector<std::string> cells;
    for (std::string word; words >> word;) cells.push_back(word);
    if (cells.empty()) return in_table_ = false;
    std::int32_t id = 0;
    const std::string& first = cells.front();
    const auto [end, error] = std::from_chars(first.data(), first.data() + first.size(), id);
    const std::string& status = cells.back();
    const bool votes = status == "Leader" || status == "Follower";
    if (error != std::errc() || end != first.data() + first.size() || (!votes && status != "Observer")) {
      throw FileError(place_ +
                      ": expected a replica row that begins with a node id and ends with Leader, Follower or Observer");
    }
    add({NodeId(id), has_directories_ ? cells[1] : ""}, votes ? quorum.voters : quorum.observers);
    return true;
  }

  /// Once: --status and --replication name the same.
  static void add(QuorumVoter member, std::vector<QuorumVoter>& members) {
    const auto known = std::ranges::find(members, member.id, &QuorumVoter::id);
    if (known == members.end()) {
      members.push_back(std::move(member));
    } else if (known->endpoints.empty()) {
      *known = std::move(member);
    }
  }

  std::string place_;
  bool in_table_ = false;
  bool has_directories_ = false;
};

}  // namespace

DescribedQuorum read_quorum_output(const std::vector<std::filesystem::path>& paths) {
  OutputReader reader;
  for (const std::filesystem::path& path : paths) reader.file(path);
  return std::move(reader.quorum);
}

}  // namespace kraftsim::tools
