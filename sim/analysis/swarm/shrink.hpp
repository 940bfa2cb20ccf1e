// Shrink: a failing scenario made as small as it can be while it still fails in the same way: it breaks the same
// invariant, or misses the same expectation for the same cause.
//
// An expectation is a statement about one cluster, so only faults and load are reduced for it; expectation_failure.hpp
// defines the same cause. An invariant must hold for every cluster, so nodes and settings are removed too:
// every key that the field table makes optional, except the metadata mode and those that identify the file and its run.
// A user's property is treated like an expectation, and keeps the duration: nothing is known of what it needs.
//
// Delta debugging (Zeller and Hildebrandt, 2002) over the document: lengths and load first, which makes the other runs
// short, then faults, nodes, settings. Whatever is tried is read by the ordinary reader and run; nothing is assumed of
// why it fails. A smaller cluster draws other luck, so removals are also tried with some other seeds, once the file's
// own allows no more; the seed with which it failed is written into it. Deterministic, but for where it stops if it is
// told to stop early.
//
// On the Kafka engine, the engines, the release and the known bug (or its absence) are preserved as well, and a
// removal is rejected if it makes the run much more expensive.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/run/run.hpp"
#include "sim/support/document.hpp"
#include "sim/analysis/swarm/user_property.hpp"

namespace kraftsim::scenario {

struct ScenarioSize {
  std::size_t faults = 0;
  std::size_t nodes = 0;
  std::size_t load = 0;  // entries of the workload and of the initial topics
};
[[nodiscard]] ScenarioSize size_of(const Document& document);

struct ShrinkOptions {
  std::uint64_t other_seeds = 16;    // 1 to this, beside the document's own; at most 2 on the Kafka engine
  std::function<bool()> keep_going;  // false ends it with the smallest document found so far
  std::function<void(const ScenarioSize&)> on_smaller{};  // called with each that still fails
  bool only_faults = false;  // removes whole faults and shortens the run, but changes nothing else
  const UserProperty* property = nullptr;
};

struct ShrinkResult {
  Document document;     // with its "replay": seed, invariant and digest
  RunResult run;         // of it
  ScenarioSize before;
  ScenarioSize after;
  bool minimal = false;  // after any one further removal it failed with none of the seeds
  bool decided = false;  // the first run was not cut short by keep_going
  std::uint64_t runs = 0;
  std::optional<external::EngineError> engine_error{};  // ended the search; `document` is the smallest found before it
};

/// The invariant is the one that `document` breaks with the seed of its "replay", or 1; a broken expectation
/// is as good. `path` is the document's name, and profiles are looked for beside it. If it breaks nothing, the result's
/// run says so and nothing was tried. Throws EngineError if the engine fails in the first run.
[[nodiscard]] ShrinkResult shrink(const Document& document, const std::string& path, const ShrinkOptions& options);

}  // namespace kraftsim::scenario
