// Keys in the order in which they are declared, and none that would state a default. Numbers are written digit by
// digit, since they are read so: no floats.
#include "sim/scenario/fault_text.hpp"

#include <vector>

#include <fmt/format.h>

namespace kraftsim::scenario {
namespace {

using cluster::Key;
using cluster::Target;
using engine::Quantiles;
using kraft::Duration;

std::string json_of(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + "\"";
}
std::string json_of(Duration duration) { return json_of(std::string_view(kraft::line(duration))); }
std::string json_of(const Target& target) { return json_of(std::string_view(line(target))); }

/// Millionths as a decimal with `whole` digits' worth before the point: 999000 is 0.999, or as a quantile 99.9.
std::string decimal(std::uint32_t millionths, std::uint32_t unit) {
  std::string text = std::to_string(millionths / unit);
  if (const std::uint32_t rest = millionths % unit; rest != 0) {
    std::string digits = std::to_string(rest + unit).substr(1);
    digits.erase(digits.find_last_not_of('0') + 1);
    text += "." + digits;
  }
  return text;
}

std::string json_of(const Quantiles& quantiles) {
  if (quantiles.is_constant()) return json_of(quantiles.quantile(0));
  std::string members;
  for (const Quantiles::Point& point : quantiles.points()) {
    members += fmt::format("{}\"p{}\": {}", members.empty() ? "" : ", ", decimal(point.millionths, 10'000),
                           json_of(point.value));
  }
  return "{" + members + "}";
}

template <class Item>
std::string list_of(const std::vector<Item>& items) {
  std::string text;
  for (const Item& item : items) {
    text += text.empty() ? "" : ", ";
    if constexpr (requires { json_of(item); }) {
      text += json_of(item);
    } else if constexpr (requires { item.size(); }) {
      text += list_of(item);
    } else {
      text += std::to_string(item);
    }
  }
  return "[" + text + "]";
}

class Writes final : public cluster::Keys {
 public:
  void add(std::string_view name, const std::string& value) {
    members_ += fmt::format("{}\"{}\": {}", members_.empty() ? "" : ", ", name, value);
  }
  [[nodiscard]] std::string text() const { return "{" + members_ + "}"; }

  void targets(const Key& key, std::vector<Target>& targets) override {
    if (!targets.empty()) add(key.name, targets.size() == 1 ? json_of(targets.front()) : list_of(targets));
  }
  void groups(const Key& key, std::vector<std::vector<Target>>& groups) override {
    if (!groups.empty()) add(key.name, list_of(groups));
  }
  void span(const Key& key, cluster::Span& span) override { latency(key, span.length); }
  void duration(const Key& key, Duration& duration) override {
    if (duration != Duration::zero()) add(key.name, json_of(duration));
  }
  void latency(const Key& key, Quantiles& latency) override {
    if (latency != Quantiles()) add(key.name, json_of(latency));
  }
  void rate(const Key& key, std::int64_t& bytes_per_s) override {
    if (bytes_per_s != 0) add(key.name, fmt::format("\"{}B/s\"", bytes_per_s));
  }
  void share(const Key& key, std::uint32_t& millionths) override {
    if (millionths != 0) add(key.name, fraction_json(millionths));
  }
  void flag(const Key& key, bool& flag) override {
    if (flag) add(key.name, "true");
  }
  void number(const Key& key, std::optional<std::int64_t>& number) override {
    if (number) add(key.name, std::to_string(*number));
  }
  void offsets(const Key& key, std::vector<std::int64_t>& offsets) override {
    if (!offsets.empty()) add(key.name, list_of(offsets));
  }
  void settings(const Key& key, cluster::ConfigValues& settings) override {
    Writes object;
    for (const auto& [name, value] : settings) object.add(name, std::to_string(value));
    if (!settings.empty()) add(key.name, object.text());
  }
  void release(const Key& key, std::string& release) override {
    if (!release.empty()) add(key.name, json_of(std::string_view(release)));
  }
  void metadata_version(const Key& key, std::string& version) override { release(key, version); }
  void voters(const Key& key, std::optional<std::string>& voters) override {
    if (voters) add(key.name, json_of(std::string_view(*voters)));
  }
  void word(const Key& key, const std::vector<std::string_view>& words, std::optional<std::size_t>& which) override {
    if (which && (key.required || !key.defaults_to_first || *which != 0)) add(key.name, json_of(words[*which]));
  }

 private:
  std::string members_;
};

std::string condition_json(cluster::Condition condition) {
  Writes object;
  if (!condition.state) object.add("metric", json_of(std::string_view(condition.metric)));
  object.targets(cluster::kNode, condition.nodes);
  if (condition.state) {
    object.add("state", json_of(cluster::kNodeConditions.at(static_cast<std::size_t>(*condition.state))));
  }
  for (const auto& [name, limit] : {std::pair("below", condition.below), std::pair("above", condition.above),
                                    std::pair("equals", condition.equals)}) {
    if (limit) object.add(name, std::to_string(*limit));
  }
  for (const auto& [name, length] : {std::pair("for", condition.holds_for), std::pair("delay", condition.delay),
                                     std::pair("timeout", condition.timeout)}) {
    if (length != Duration::zero()) object.add(name, json_of(length));
  }
  if (condition.inject_on_timeout) object.add("on_timeout", "\"inject\"");
  return object.text();
}

}  // namespace

std::string to_json(const Quantiles& latency) { return json_of(latency); }

std::string fraction_json(std::uint32_t millionths) { return decimal(millionths, 1'000'000); }

std::string to_json(const cluster::Fault& fault) {
  Writes object;
  if (fault.latest > fault.at) {
    object.add("between", list_of(std::vector{fault.at.time_since_epoch(), fault.latest.time_since_epoch()}));
  } else {
    object.add("at", json_of(fault.at.time_since_epoch()));
  }
  if (!fault.when.empty()) object.add("when", "{\"migration\": \"" + fault.when + "\"}");
  if (fault.condition) object.add("when", condition_json(*fault.condition));
  if (fault.every != Quantiles()) object.add("every", json_of(fault.every));
  if (fault.times != 0) object.add("times", std::to_string(fault.times));
  if (fault.until != kraft::kNever) object.add("until", json_of(fault.until.time_since_epoch()));
  Writes act;
  cluster::FaultAction action = fault.action;
  cluster::go_over(action, act);
  object.add(cluster::info_of(action).name, act.text());
  return object.text();
}

}  // namespace kraftsim::scenario
