// Values are compared as they were written: "2s" and "2000ms" are told as different, and do no harm.
#include "sim/experiment/contrast.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/kraft/config_keys.hpp"
#include "sim/zookeeper/config.hpp"

namespace kraftsim::scenario {
namespace {

/// What changes no run.
constexpr std::array<std::string_view, 8> kOnlySaid{"/$schema", "/name",      "/description", "/coordination",
                                                    "/expect",  "/sometimes", "/replay",      "/version"};

bool is_below(std::string_view pointer, std::string_view top) {
  return pointer.starts_with(top) && (pointer.size() == top.size() || pointer[top.size()] == '/');
}

/// How long a node may be silent before others take its place.
struct Patience {
  Duration controller{};
  Duration broker{};
};

Patience patience(const cluster::ClusterSpec& spec) {
  Patience found;
  if (spec.coordination == Coordination::kKraft) {
    const auto config = kraft_host::controller_config(spec, spec.coordinators.front());
    return {config.raft.fetch_timeout, config.broker_session_timeout};
  }
  if (spec.brokers.empty()) return found;
  const auto server = zookeeper::server_config(spec.coordinators.front().config);
  const Duration asked = zookeeper::broker_config(spec.brokers.front().config).session_timeout;
  const Duration granted = std::clamp(asked, server.min_session, std::max(server.min_session, server.max_session));
  return {granted, granted};
}

}  // namespace

std::vector<Contrast> contrast(const Design& a, const Design& b, const std::vector<std::string>& named) {
  const auto is_named = [&](std::string_view pointer) {
    const auto names = [&](std::string_view top) { return is_below(pointer, top); };
    return std::ranges::any_of(kOnlySaid, names) || std::ranges::any_of(named, names);
  };
  constexpr std::string_view kNothing = "nothing";
  std::vector<Contrast> found;
  const auto& of_a = a.scenario->stated;
  const auto& of_b = b.scenario->stated;
  for (const auto& [pointer, value] : of_a) {
    const auto other = of_b.find(pointer);
    if (is_named(pointer) || (other != of_b.end() && other->second == value)) continue;
    found.push_back({pointer, value, other == of_b.end() ? std::string(kNothing) : other->second});
  }
  for (const auto& [pointer, value] : of_b) {
    if (!is_named(pointer) && !of_a.contains(pointer)) found.push_back({pointer, std::string(kNothing), value});
  }
  std::ranges::stable_sort(found, {}, &Contrast::what);
  if (a.coordination == b.coordination) return found;

  const cluster::ClusterSpec& spec_a = a.scenario->spec(a.coordination);
  const cluster::ClusterSpec& spec_b = b.scenario->spec(b.coordination);
  const auto add = [&](std::string what, std::string in_a, std::string in_b) {
    if (in_a != in_b) found.push_back({std::move(what), std::move(in_a), std::move(in_b)});
  };
  const Patience of_spec_a = patience(spec_a);
  const Patience of_spec_b = patience(spec_b);
  add("controllers, or ZooKeeper servers", fmt::format("{}", spec_a.coordinators.size()),
      fmt::format("{}", spec_b.coordinators.size()));
  add("a silent controller is given up after", kraft::line(of_spec_a.controller), kraft::line(of_spec_b.controller));
  add("a silent broker is given up after", kraft::line(of_spec_a.broker), kraft::line(of_spec_b.broker));
  return found;
}

}  // namespace kraftsim::scenario
