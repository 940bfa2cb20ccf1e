// The fault types of the swarm and the distributions of their parameters.
// The order of the random draws defines the scenario of each seed, so it must not change.
#include "sim/analysis/swarm/detail/fault_generator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace kraftsim::scenario {

using kraft::Duration;
using std::chrono::milliseconds;

bool FaultGenerator::choose_types() {
  std::vector<Type> types{{&FaultGenerator::crash, 4},     {&FaultGenerator::pause, 3}, {&FaultGenerator::stop, 2},
                          {&FaultGenerator::partition, 4}, {&FaultGenerator::cut, 2},   {&FaultGenerator::slow_disk, 2},
                          {&FaultGenerator::slow_cpu, 1},  {&FaultGenerator::flaky, 2}, {&FaultGenerator::bad_link, 2}};
  if (!scope_.zookeeper) {  // ZooKeeper's clocks are monotonic, and its disks have no modelled contents
    types.push_back({&FaultGenerator::clock, 2});
    types.push_back({&FaultGenerator::bad_disk, 2});
  }
  for (const Type& type : types) {
    if (!dice_.chance(1, 2)) continue;
    enabled_.push_back(type);
    total_weight_ += type.weight;
  }
  return !enabled_.empty();
}

Document FaultGenerator::next() {
  std::uint64_t left = dice_.rng().below(total_weight_);
  std::size_t index = 0;
  while (left >= enabled_[index].weight) left -= enabled_[index++].weight;
  return (this->*enabled_[index].generate)();
}

Document FaultGenerator::leader_failure() {
  const char* leader = "coordinator:leader";
  const std::string length = duration_value(dice_.in_ms(scope_.timeout, scope_.timeout * 4));
  switch (dice_.rng().below(5)) {
    case 0: return {{"crash", {{"node", leader}, {"restart_after", length}, {"machine", dice_.chance(1, 2)}}}};
    case 1: return {{"stop", {{"node", leader}, {"restart_after", length}}}};
    case 2: return {{"pause", {{"node", leader}, {"for", length}}}};
    default: return {{"partition", {{"isolate", leader}, {"for", length}}}};
  }
}

/// From a twentieth of the timeout to six times the timeout, with short and long durations about equally likely.
std::string FaultGenerator::duration() {
  const auto percent = dice_.weighted<std::int64_t>({{10, 2}, {40, 3}, {120, 4}, {250, 3}, {600, 2}});
  const Duration length = dice_.in_ms(scope_.timeout * percent / 200, scope_.timeout * percent / 100);
  return duration_value(std::max<Duration>(milliseconds(1), length));
}

std::string FaultGenerator::coordinator(std::int64_t number) const {
  return fmt::format("{}:{}", scope_.zookeeper ? "zookeeper" : "controller", number);
}

std::string FaultGenerator::any_coordinator() { return coordinator(dice_.one_to(scope_.coordinators)); }

std::string FaultGenerator::target() {
  switch (dice_.rng().below(scope_.brokers > 0 ? 10 : 8)) {
    case 0:
    case 1:
    case 2: return "coordinator:leader";
    case 3: return "active_controller";
    case 4: return "follower:any";
    case 8: return fmt::format("broker:{}", dice_.one_to(scope_.brokers));
    case 9: return "broker:any";
    default: return any_coordinator();
  }
}

Document FaultGenerator::crash() {
  Document fields{{"node", target()}, {"restart_after", duration()}};
  if (dice_.chance(1, 4)) fields["machine"] = true;
  if (!scope_.zookeeper && dice_.chance(1, 3)) {
    fields["unsynced"] = dice_.weighted<const char*>({{"kept", 1}, {"torn", 2}, {"random", 2}});
  } else if (!fields.contains("machine") && (!scope_.zookeeper || dice_.chance(2, 3))) {
    fields["unsynced"] = "lost";  // as with the power, but the peers notice at once
  }
  return {{"crash", fields}};
}

Document FaultGenerator::stop() { return {{"stop", {{"node", target()}, {"restart_after", duration()}}}}; }

Document FaultGenerator::pause() { return {{"pause", {{"node", target()}, {"for", duration()}}}}; }

Document FaultGenerator::partition() {
  if (scope_.coordinators >= 4 && dice_.chance(1, 6)) {
    const char* shape = dice_.weighted<const char*>({{"majorities_ring", 1}, {"random", 1}});
    return {{"partition", {{shape, "coordinators"}, {"for", duration()}}}};
  }
  Document group = Document::array();
  if (dice_.chance(2, 5)) {
    group.push_back(target());
  } else {
    std::vector<std::int64_t> numbers;
    for (std::int64_t number = 1; number <= scope_.coordinators; ++number) numbers.push_back(number);
    dice_.rng().shuffle(numbers);
    numbers.resize(static_cast<std::size_t>(dice_.one_to(std::max<std::int64_t>(1, scope_.coordinators / 2))));
    for (const std::int64_t number : numbers) group.push_back(coordinator(number));
    for (std::int64_t number = 1; number <= scope_.brokers; ++number) {
      if (dice_.chance(1, 3)) group.push_back(fmt::format("broker:{}", number));
    }
  }
  return {{"partition", {{"groups", {group, {"*"}}}, {"for", duration()}}}};
}

Document FaultGenerator::cut() {
  const std::string one = target();
  std::string other = dice_.chance(1, 3) ? any_coordinator() : "*";
  if (other == one) other = "*";
  Document fields{{"from", {one}}, {"to", {other}}, {"for", duration()}};
  if (dice_.chance(1, 2)) std::swap(fields["from"], fields["to"]);
  if (other != "*" && dice_.chance(1, 2)) fields["both"] = true;
  return {{"cut", fields}};
}

Document FaultGenerator::flaky() {
  const std::string up = duration();
  return {{"flaky",
           {{"from", {target()}},
            {"to", {"*"}},
            {"both", dice_.chance(1, 2)},
            {"down", duration()},
            {"up", up},
            {"for", duration_value(scope_.timeout * 4)}}}};
}

Document FaultGenerator::bad_link() {
  Document fields{{"from", {target()}}, {"to", {"*"}}, {"both", dice_.chance(1, 2)}};
  switch (dice_.rng().below(4)) {
    case 0: fields["loss"] = dice_.weighted<bool>({{true, 1}, {false, 1}}) ? 0.5 : 0.125; break;
    case 1: fields["latency"] = duration_value(dice_.in_ms(milliseconds(1), scope_.timeout)); break;
    case 2: fields["connect"] = duration_value(dice_.in_ms(milliseconds(1), scope_.timeout)); break;
    default: fields["unreachable"] = true; break;
  }
  fields["for"] = duration();
  return {{"bad_link", fields}};
}

Document FaultGenerator::clock() {
  Document fields{{"node", target()}};
  switch (dice_.rng().below(3)) {
    case 0: fields["forward"] = duration(); break;
    case 1: fields["back"] = duration(); break;
    default: fields["drift_ppm"] = dice_.weighted<std::int64_t>({{200'000, 1}, {-200'000, 1}, {1'000, 1}}); break;
  }
  fields["for"] = duration();
  return {{"clock", fields}};
}

Document FaultGenerator::bad_disk() {
  const std::string node = target();
  if (dice_.chance(1, 2)) return {{"stall_disk", {{"node", node}, {"for", duration()}}}};
  const char* error = dice_.weighted<const char*>({{"full", 1}, {"eio_write", 1}, {"eio_fsync", 1}, {"eio_read", 1}});
  return {{"fail_disk", {{"node", node}, {"error", error}, {"for", duration()}}}};
}

Document FaultGenerator::slow_disk() {
  const auto divisor = dice_.weighted<std::int64_t>({{1, 1}, {4, 2}});
  const Duration fsync =
      std::max<Duration>(dice_.in_ms(scope_.timeout / 50, scope_.timeout / divisor), milliseconds(1));
  return {{"slow_disk", {{"node", target()}, {"fsync", duration_value(fsync)}, {"for", duration()}}}};
}

Document FaultGenerator::slow_cpu() {
  auto percent = dice_.weighted<std::int64_t>({{300, 1}, {2'000, 2}, {20'000, 1}});
  // Work that begins on a slow CPU stays slow until it ends, and a ZooKeeper server takes half a second to start.
  if (scope_.zookeeper) percent = std::min<std::int64_t>(percent, 1'000);
  return {{"slow_cpu", {{"node", target()}, {"percent", percent}, {"for", duration()}}}};
}

}  // namespace kraftsim::scenario
