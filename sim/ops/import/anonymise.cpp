// Names are numbered as they come. What is not known to be harmless is taken out, so that a new setting is no new leak.
#include "sim/ops/import/anonymise.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/role_settings.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/newer_format.hpp"

namespace kraftsim::tools {
namespace {

class Replacements {
 public:
  /// "rack-1"; of nothing, nothing.
  std::string of(const char* kind, const std::string& name) {
    if (name.empty()) return {};
    auto& known = replacements_[kind];
    return known.try_emplace(name, fmt::format("{}-{}", kind, known.size() + 1)).first->second;
  }

  /// "1@kafka-1:9093", "CONTROLLER://kafka-1:9093", "kafka-1:9093" or "CONTROLLER".
  std::string address(const std::string& text) {
    constexpr std::string_view kSlashes = "://";
    const std::size_t slashes = text.find(kSlashes);
    const std::size_t colon = text.rfind(':');
    if (colon == std::string::npos) return of("listener", text);
    std::size_t host = 0;
    std::string before;
    if (slashes != std::string::npos) {
      host = slashes + kSlashes.size();
      before = of("listener", text.substr(0, slashes)) + std::string(kSlashes);
    } else if (const std::size_t at = text.find('@'); at != std::string::npos) {
      host = at + 1;
      before = text.substr(0, host);
    }
    const cluster::VoterAddress place{.address = text.substr(host)};
    if (place.is_local()) return before + place.address;  // tells of nobody
    const std::size_t port = std::max(colon, host);
    return before + of("host", text.substr(host, port - host)) + text.substr(port);
  }

 private:
  std::map<std::string, std::map<std::string, std::string>> replacements_;
};

bool is_number_here(std::string_view key) {
  return std::ranges::any_of(scenario::known_keys(), [&](const auto& known) { return known.key.name == key; });
}

void anonymise(Properties& settings, Replacements& names) {
  constexpr std::string_view kAddresses[] = {"controller.quorum.voters", "controller.quorum.bootstrap.servers",
                                             "listeners", "controller.listener.names"};
  constexpr std::string_view kHarmless[] = {"process.roles", "node.id", "num.partitions", "default.replication.factor"};
  if (!settings.hidden_key.empty()) settings.hidden_key = "that key";
  for (auto& [key, value] : settings) {
    if (std::ranges::find(kAddresses, key) != std::end(kAddresses)) {
      std::vector<std::string> addresses = settings.list(key);
      for (std::string& each : addresses) each = names.address(each);
      value = fmt::format("{}", fmt::join(addresses, ","));
    } else if (key == "broker.rack") {
      value = names.of("rack", value);
    } else if (key == "cluster.id") {
      value = names.of("cluster", value);
    } else if (key == "log.dirs") {
      std::vector<std::string> folders = settings.list(key);
      for (std::string& each : folders) each = names.of("folder", each);
      value = fmt::format("{}", fmt::join(folders, ","));
    } else if (is_typed_key(key)) {
      if (!number_in(value)) value = has_placeholder(value) ? "${hidden}" : "(hidden)";
    } else if (std::ranges::find(kHarmless, key) == std::end(kHarmless) && !is_number_here(key)) {
      value.clear();
    }
  }
}

}  // namespace

void anonymise(Quorum& quorum) {
  Replacements names;
  for (QuorumNode& node : quorum.nodes) {
    node.path = names.of("files", node.path);
    node.settings_from = names.of("files", node.settings_from);
    node.settings_are_whole = false;
    if (!node.unreadable.empty()) {
      node.unreadable = node.unreadable_cause == FileError::Cause::kNewer ? scenario::newer_than_kraftsim("its format")
                                                                          : "the details are hidden";
    }
    for (auto& [key, value] : node.meta) {
      if (key == "cluster.id") value = names.of("cluster", value);
      if (key == "directory.id") value = names.of("disk", value);
    }
    anonymise(node.settings, names);
    if (!node.metadata) continue;
    for (auto& [id, broker] : node.metadata->brokers) {
      if (broker.rack) broker.rack = names.of("rack", *broker.rack);
    }
  }
  for (QuorumVoter& voter : quorum.voters) {
    voter.directory_id = names.of("disk", voter.directory_id);
    for (std::string& endpoint : voter.endpoints) endpoint = names.address(endpoint);
  }
}

}  // namespace kraftsim::tools
