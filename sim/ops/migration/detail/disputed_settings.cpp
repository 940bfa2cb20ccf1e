// A disputed line is not commented out: Kafka would then start with the default, for example without an authorizer.
#include "sim/ops/migration/detail/disputed_settings.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {
namespace {

/// The same for "b,a/kafka" and "a,b/kafka", and for "User:b;User:a" and "User:a;User:b".
std::string comparable_value(std::string_view key, std::string value) {
  constexpr std::pair<std::string_view, std::string_view> kDefaults[] = {
      {keys::kAutoLeaderRebalanceEnable.name, "true"},
      {keys::kDefaultReplicationFactor.name, "1"},
      {"delete.topic.enable", "true"},
      {keys::kMinInsyncReplicas.name, "1"},
      {"num.partitions", "1"},
      {"remote.log.storage.system.enable", "false"},
      {keys::kUncleanLeaderElectionEnable.name, "false"}};
  for (const auto& [name, fallback] : kDefaults) {
    if (value.empty() && name == key) value = fallback;
  }
  if (const auto flag = config_boolean(value)) return fmt::format("{}", *flag);
  std::ranges::replace(value, ';', ',');
  const std::size_t end = std::min(value.find('/'), value.size());
  std::vector<std::string> parts = split_list(value.substr(0, end));
  std::ranges::sort(parts);
  return fmt::format("{}{}", fmt::join(parts, ","), value.substr(end));
}

/// The value as it is written, with its escapes; empty if the key is not there.
std::string generated_value(const std::string& text, const std::string& key) {
  const std::size_t at = ("\n" + text).find("\n" + key + "=");
  if (at == std::string::npos) return {};
  const std::size_t begin = at + key.size() + 1;
  return text.substr(begin, text.find('\n', begin) - begin);
}

}  // namespace

bool is_own_certificate(std::string_view key) { return key.contains("ssl.key"); }

bool is_same_value(std::string_view key, const std::string& one, const std::string& other) {
  return comparable_value(key, one) == comparable_value(key, other);
}

std::string mark_disputed(const std::string& text, const std::vector<std::string>& variants) {
  std::string marked;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line); marked += line + "\n") {
    if (line.starts_with('#')) continue;
    const std::string key = line.substr(0, line.find('='));
    std::map<std::string, std::size_t> brokers;  // by value
    bool is_disputed = false;
    for (const std::string& variant : variants) {
      const std::string value = generated_value(variant, key);
      is_disputed = is_disputed || !is_same_value(key, value, generated_value(line, key));
      ++brokers[value.empty() ? "not set" : value];
    }
    if (!is_disputed) continue;
    if (is_own_certificate(key)) {
      line.insert(0, "# differs between the brokers; use this node's own:\n");
      continue;
    }
    marked += "# the brokers disagree; choose the value:\n";
    for (const auto& [value, count] : brokers)
      marked += fmt::format("#   {} of {}: {}\n", count, variants.size(), value);
    line = key + "=...";
  }
  return marked;
}

}  // namespace kraftsim::tools
