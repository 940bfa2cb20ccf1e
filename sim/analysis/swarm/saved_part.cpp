// The reader ignores a coverage marker that this build does not have.
#include "sim/analysis/swarm/saved_part.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>

namespace kraftsim::scenario {

Document saved_failure(const SwarmFailure& failure) {
  return {{"seed", failure.seed},
          {"invariant", failure.invariant},
          {"detail", failure.detail},
          {"violated_at_ns", kraft::nanos(failure.violated_at)},
          {"digest", failure.digest},
          {"known_bug", failure.known_bug},
          {"expectation", failure.expectation},
          {"coordination", line(failure.coordination)},
          {"scenario", failure.scenario}};
}

SwarmFailure parse_failure(const Document& json) {
  return {.seed = json.at("seed"),
          .invariant = json.at("invariant"),
          .detail = json.at("detail"),
          .violated_at = kraft::at_nanos(json.at("violated_at_ns").get<std::int64_t>()),
          .digest = json.at("digest"),
          .known_bug = json.at("known_bug"),
          .expectation = json.at("expectation"),
          .coordination = mode_named(json.at("coordination").get<std::string>()),
          .scenario = json.at("scenario")};
}

Document saved_part(const SwarmPart& part) {
  const SwarmResult& result = part.result;
  Document json{
      {"first", part.positions.first}, {"end", part.positions.end}, {"last_seed", result.last},
      {"held", result.held},           {"events", result.events},   {"simulated_ns", result.simulated.count()},
      {"digest", result.digest},       {"faults", result.faults},   {"failures", Document::array()}};
  json["inputs"] = result.inputs;
  for (const char* name : {"markers", "passed_with_loss", "inconclusive", "not_modelled", "known_bugs"}) {
    json[name] = Document::object();
  }
  for (const SwarmFailure& failure : result.failures) json["failures"].push_back(saved_failure(failure));
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (result.markers[i] > 0) json["markers"][line(static_cast<check::Marker>(i))] = result.markers[i];
  }
  for (const auto& [loss, runs] : result.passed_with_loss) json["passed_with_loss"][line(loss)] = runs;
  for (const auto& [reason, alike] : result.inconclusive) {
    json["inconclusive"][reason.text()] = {
        {"runs", alike.runs}, {"seed", alike.seed}, {"code", line(reason.code)}, {"subject", reason.subject}};
  }
  for (const auto& [mechanism, gap] : result.not_modelled) {
    json["not_modelled"][mechanism] = {{"runs", gap.runs}, {"text", gap.text}};
  }
  for (const auto& [name, bug] : result.known_bugs) {
    json["known_bugs"][name] = {
        {"summary", bug.summary}, {"affects_safety", bug.affects_safety}, {"runs", bug.runs}, {"seed", bug.seed}};
  }
  return json;
}

SwarmPart parse_part(const Document& json) {
  SwarmPart part{.positions = {json.at("first"), json.at("end")}, .result = {}};
  SwarmResult& result = part.result;
  json.at("last_seed").get_to(result.last);
  json.at("held").get_to(result.held);
  json.at("events").get_to(result.events);
  result.simulated = Duration(json.at("simulated_ns").get<std::int64_t>());
  json.at("digest").get_to(result.digest);
  json.at("faults").get_to(result.faults);
  json.at("inputs").get_to(result.inputs);
  for (const Document& failure : json.at("failures")) result.failures.push_back(parse_failure(failure));
  result.violated = result.failures.size();
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    result.markers[i] = json.at("markers").value(line(static_cast<check::Marker>(i)), std::uint64_t{0});
  }
  for (const measure::DataLoss loss : {measure::DataLoss::kObserved, measure::DataLoss::kPossible}) {
    const std::uint64_t runs = json.at("passed_with_loss").value(line(loss), std::uint64_t{0});
    if (runs > 0) result.passed_with_loss[loss] = runs;
  }
  for (const Document& alike : json.at("inconclusive")) {
    const InconclusiveReason reason{reason_code_named(alike.at("code").get<std::string>()), alike.at("subject")};
    result.inconclusive[reason] = {.runs = alike.at("runs"), .seed = alike.at("seed")};
  }
  for (const auto& [mechanism, gap] : json.at("not_modelled").items()) {
    result.not_modelled[mechanism] = {.runs = gap.at("runs"), .text = gap.at("text")};
  }
  for (const auto& [name, bug] : json.at("known_bugs").items()) {
    result.known_bugs[name] = {bug.at("summary"), bug.at("affects_safety"), bug.at("runs"), bug.at("seed")};
  }
  return part;
}

Coordination mode_named(std::string_view name) {
  for (const Coordination mode : {Coordination::kKraft, Coordination::kZookeeper, Coordination::kMigration}) {
    if (line(mode) == name) return mode;
  }
  throw std::invalid_argument(fmt::format("coordination: expected kraft, zookeeper or migration, got '{}'", name));
}

SwarmEngine swarm_engine_named(std::string_view name) {
  for (std::size_t index = 0; index < kSwarmEngineNames.size(); ++index) {
    if (kSwarmEngineNames.at(index) == name) return static_cast<SwarmEngine>(index);
  }
  throw std::invalid_argument(
      fmt::format("engine: expected one of {}, got '{}'", fmt::join(kSwarmEngineNames, ", "), name));
}

}  // namespace kraftsim::scenario
