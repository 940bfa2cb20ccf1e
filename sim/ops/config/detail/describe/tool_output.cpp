// The parts that the outputs of kafka-topics and kafka-configs have in common.
#include "sim/ops/config/detail/describe/tool_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/limits.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::tools::describe {

std::size_t key_length(std::string_view text) {
  if (text.empty() || !lines::is_letter(text.front())) return 0;
  const auto end = std::ranges::find_if_not(
      text, [](char c) { return lines::is_letter(c) || lines::is_digit(c) || c == '.' || c == '-' || c == '_'; });
  return end != text.end() && *end == '=' ? static_cast<std::size_t>(end - text.begin()) : 0;
}

std::vector<std::pair<std::string_view, std::string_view>> split_configs(std::string_view text) {
  std::vector<std::pair<std::string_view, std::string_view>> configs;
  text = lines::trim(text);
  while (const std::size_t length = key_length(text)) {
    std::size_t end = length + 1;
    for (int depth = 0; end < text.size(); ++end) {
      if (text[end] == '{') ++depth;
      if (text[end] == '}' && depth > 0) --depth;
      if (text[end] == ',' && depth == 0 && key_length(lines::trim(text.substr(end + 1))) > 0) break;
    }
    configs.emplace_back(text.substr(0, length), lines::trim(text.substr(length + 1, end - length - 1)));
    text = lines::trim(text.substr(std::min(text.size(), end + 1)));
  }
  return configs;
}

void set_topic_config(Deployment::Topic& topic, std::string_view key, std::string_view value, const Origin& origin) {
  if (key != keys::kMinInsyncReplicas.name) {
    topic.configs.set(std::string(key), std::string(value), origin);
    return;
  }
  const auto number = to_number<std::int32_t>(value);
  if (!number || *number < 1) {
    throw FileError(fmt::format("{}: min.insync.replicas: expected a positive integer, got '{}'", origin.text(),
                                scenario::shown(value.substr(0, value.find_first_of(" ,=")))));
  }
  topic.min_insync = *number;
}

void add_known_broker(Deployment& deployment, std::int32_t id, const InputText& file, int line) {
  if (deployment.known_brokers.contains(id)) return;
  if (std::ssize(deployment.known_brokers) >= kMaxDeployedNodes) {
    throw lines::error(file, line, fmt::format("expected at most {} brokers, found more", kMaxDeployedNodes));
  }
  deployment.known_brokers.emplace(id, Origin::file(file.name, line));
}

void Occurrences::add(std::string_view name, int line) {
  constexpr std::size_t kMaxNames = 5;
  if (first_names_.empty()) first_line_ = line;
  if (std::ranges::find(first_names_, name) != first_names_.end()) return;
  if (first_names_.size() < kMaxNames) {
    first_names_.emplace_back(name);
  } else {
    has_more_ = true;
  }
}

void Occurrences::report(Note::Kind kind, std::string text, const InputText& file, Deployment& deployment,
                         bool withholds_pass) const {
  if (first_names_.empty()) return;
  deployment.add_note({kind, std::move(text),
                       fmt::format("{}{}", fmt::join(first_names_, ", "), has_more_ ? " and others" : ""),
                       Origin::file(file.name, first_line_), withholds_pass});
}

}  // namespace kraftsim::tools::describe
