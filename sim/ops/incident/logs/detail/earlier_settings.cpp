// Tools log a release too, so only the first one after a server's settings counts.
#include "sim/ops/incident/logs/detail/earlier_settings.hpp"

#include "sim/ops/config/properties.hpp"
#include "sim/ops/incident/logs/stream.hpp"
#include "sim/ops/limits.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {

void EarlierSettings::add(const LogLine& line, Millis at) {
  if (line.stamp) {
    add_record(line, at);
  } else if (is_in_settings_) {
    std::string_view text = line.text;
    const std::string_view key = tools::lines::trim(tools::lines::take_until(text, '='));
    text = tools::lines::trim(text);
    keep_setting(key, text, open_.values);
    const std::int32_t id = tools::to_number<std::int32_t>(text).value_or(kUnknownId);
    if (id >= 0 && (key == "node.id" || key == "broker.id")) open_.node.id = id;
  }
}

std::map<Node, StatedSettings> EarlierSettings::finish() && {
  end_settings();
  return std::move(by_node_);
}

void EarlierSettings::end_settings() {
  if (std::exchange(is_in_settings_, false) && open_.node.is_known() && std::ssize(by_node_) < tools::kMaxDeployedNodes)
    by_node_[open_.node] = open_;
}

void EarlierSettings::add_record(const LogLine& line, Millis at) {
  constexpr std::size_t kLongestRelease = 32;
  end_settings();
  match_patterns(line.text, matches_);
  for (const Match& match : matches_) {
    const Pattern& pattern = *match.pattern;
    if (pattern.type == EventType::kSettings) {
      open_ = {.at = at};
      is_in_settings_ = true;
    } else if (pattern.type == EventType::kRelease && open_.node.is_known()) {
      const auto own = by_node_.find(open_.node);
      if (own != by_node_.end() && !own->second.release) own->second.release = match.name.substr(0, kLongestRelease);
    } else if (pattern.type == EventType::kSetting && pattern.speaker == Speaker::kZookeeperServer) {
      StatedSettings& ensemble = by_node_[{}];
      ensemble.at = at;
      ensemble.values.erase(std::string(pattern.key->name));
      keep_setting(pattern.key->name, std::to_string(match.value), ensemble.values);
    }
  }
}

}  // namespace kraftsim::incident
