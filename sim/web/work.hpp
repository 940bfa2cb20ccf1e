// Work: the one value that a user of the playground edits. Every run, sweep and export is a function of it.
// The page keeps its history; this file reads it as a scenario, and makes the changes that need the scenario's syntax.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::web {

using scenario::Document;

/// The name of the scenario in commands, which is that of the download.
inline constexpr const char* kPath = "playground.json";

/// Its faults are numbered as in the exported file: those of `text`, and then the injected ones.
struct Work {
  std::string text;
  std::uint64_t seed = 1;
  std::string mode;                     // a metadata mode or "both"; if the scenario lacks it, its first one is used
  Document faults = Document::array();  // that were injected, as items of a scenario's "faults"

  /// {"text", "seed", "mode", "faults"}. The seed is a string, because JavaScript's numbers are too small for some.
  [[nodiscard]] static Work of(const Document& json);
  [[nodiscard]] Document json() const;
  /// With the injected faults, and then without comments. `text` must be valid.
  [[nodiscard]] std::string scenario_text() const;
  friend bool operator==(const Work&, const Work&) = default;
};

/// A valid work, as the simulator reads it.
struct Reading {
  /// Throws ScenarioError, also for a scenario that a browser cannot run. Errors of injected faults have no line.
  explicit Reading(Work source);

  Work work;
  std::shared_ptr<const scenario::Scenario> scenario;
  std::vector<scenario::Diagnostic> warnings;  // of `work.text`
  std::vector<scenario::Coordination> modes;   // that are shown; at least one
  std::vector<std::size_t> fault_numbers;      // for each of Scenario::faults, its number in `work`
};

/// A fault without a time is injected `now`. Throws ScenarioError if it is invalid.
[[nodiscard]] Work with_fault(Work work, const Document& fault, kraft::Duration now);
/// These two keep the comments and the layout of the text.
[[nodiscard]] Work without_fault(Work work, std::size_t number);
[[nodiscard]] Work with_fault_ended(Work work, std::size_t number, kraft::Duration now);

/// Runs the work to its end. {"text": a file for `kraftsim replay`, "digests": {mode: digest}, "change": why the
/// replay section of the work's text has another digest, or empty}. The file's first mode is the first that is shown.
[[nodiscard]] Document exported(const Reading& reading);

}  // namespace kraftsim::web
