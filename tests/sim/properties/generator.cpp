// One random draw per expression, so that a seed gives the same scenario with every compiler.
#include "tests/sim/properties/generator.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cstdlib>
#include <nlohmann/json.hpp>

namespace kraftsim::properties {
namespace {

std::int64_t from_to(kraft::Rng& rng, std::int64_t low, std::int64_t high) {
  return low + static_cast<std::int64_t>(rng.below(static_cast<std::uint64_t>(high - low + 1)));
}

std::string millis(std::int64_t count) { return std::to_string(count) + "ms"; }

std::string target(kraft::Rng& rng, std::int64_t brokers) {
  constexpr std::array kRoles{"active_controller", "coordinator:leader", "follower:any"};
  if (rng.chance(1, 2)) return "broker:" + std::to_string(from_to(rng, 1, brokers));
  return kRoles.at(rng.below(kRoles.size()));
}

Document fault(kraft::Rng& rng, std::int64_t brokers) {
  Document fault{{"at", millis(from_to(rng, 1'000, 45'000))}};
  const std::string node = target(rng, brokers);
  const std::string length = millis(from_to(rng, 100, 30'000));
  switch (rng.below(7)) {
    case 0: fault["crash"] = {{"node", node}}; break;
    case 1: fault["crash"] = {{"node", node}, {"restart_after", length}}; break;
    case 2: fault["crash"] = {{"node", node}, {"restart_after", length}, {"machine", true}}; break;
    case 3: fault["stop"] = {{"node", node}, {"restart_after", length}}; break;
    case 4: fault["pause"] = {{"node", node}, {"for", length}}; break;
    case 5: fault["stall_disk"] = {{"node", node}, {"for", length}}; break;
    default: fault["cut"] = {{"from", node}, {"to", "*"}, {"both", true}, {"for", length}}; break;
  }
  return fault;
}

}  // namespace

std::uint64_t seeds(std::uint64_t by_default) {
  const char* const stated = std::getenv("KRAFTSIM_PROPERTY_SEEDS");
  return stated == nullptr ? by_default : std::stoull(stated);
}

std::uint64_t first_seed() {
  const char* const stated = std::getenv("KRAFTSIM_PROPERTY_FIRST_SEED");
  return stated == nullptr ? 1 : std::stoull(stated);
}

Document healthy_scenario(std::uint64_t seed, Coordination mode) {
  kraft::Rng rng = kraft::Rng::stream(seed, 0, "cluster");
  const std::int64_t brokers = from_to(rng, 3, 5);
  Document topics = Document::array();
  for (std::int64_t left = from_to(rng, 1, 2); left > 0; --left) {
    Document& topic = topics.emplace_back(Document::object());
    topic["count"] = from_to(rng, 1, 4);
    topic["partitions"] = from_to(rng, 4, 6);
    topic["replication"] = from_to(rng, 1, 3);
    if (topic["replication"] == 3 && rng.chance(1, 2)) topic["min_insync_replicas"] = 2;
  }
  Document clients{{"producers", 1}, {"consumers", 1}, {"partitions", 4}};
  clients["acks"] = rng.chance(1, 4) ? "1" : "all";
  Document workload = Document::array({{{"clients", clients}}});
  if (rng.chance(2, 3)) {
    Document create{{"every", "500ms"}, {"keep", 20}};
    create["replication"] = from_to(rng, 1, 3);
    workload.push_back({{"create_topics", create}});
  }
  return {{"version", 1},
          {"description", "generated"},
          {"duration", "50s"},
          {"coordination", line(mode)},
          {"cluster", {{"brokers", {{"count", brokers}}}, {"topics", topics}}},
          {"workload", workload}};
}

Document faulty_scenario(std::uint64_t seed, Coordination mode) {
  Document scenario = healthy_scenario(seed, mode);
  const auto brokers = scenario["cluster"]["brokers"]["count"].get<std::int64_t>();
  kraft::Rng rng = kraft::Rng::stream(seed, 0, "faults");
  for (std::int64_t left = from_to(rng, 1, 4); left > 0; --left) scenario["faults"].push_back(fault(rng, brokers));
  return scenario;
}

Document supervised_scenario(std::uint64_t seed, Coordination mode) {
  Document scenario = faulty_scenario(seed, mode);
  kraft::Rng rng = kraft::Rng::stream(seed, 0, "supervision");
  Document supervision{{"manager", rng.chance(1, 2) ? "kubernetes" : "systemd"}};
  if (supervision["manager"] == "kubernetes") {
    Document& probe = supervision["liveness_probe"];
    probe["initial_delay"] = millis(from_to(rng, 2'000, 6'000));
    probe["period"] = millis(from_to(rng, 1'000, 3'000));
    probe["failure_threshold"] = from_to(rng, 1, 3);
  }
  scenario["duration"] = "70s";
  scenario["cluster"]["brokers"]["supervision"] = supervision;
  scenario["recovery"] = {{"log_recovery", millis(from_to(rng, 100, 20'000))}};
  if (rng.chance(1, 2)) {
    Document pauses{{"at", "1s"}, {"every", "1s"}, {"times", from_to(rng, 5, 40)}};
    pauses["pause"] = {{"node", "broker:1"}, {"for", millis(from_to(rng, 10, 300))}};
    scenario["faults"].push_back(pauses);
  }
  return scenario;
}

void for_each_case(std::uint64_t count, const std::function<Document(std::uint64_t, Coordination)>& generate,
                   const std::function<void(const Document&, Coordination, std::uint64_t)>& check) {
  for (const Coordination mode : {Coordination::kKraft, Coordination::kZookeeper, Coordination::kMigration}) {
    for (std::uint64_t seed = first_seed(); seed < first_seed() + seeds(count); ++seed) {
      const Document document = generate(seed, mode);
      INFO("seed ", seed, " of ", document.dump());
      check(document, mode, seed);
    }
  }
}

}  // namespace kraftsim::properties
