// The results of the commands that examine files: `replay`, `diff` and `check`.
// With several files, the front end prints what it finds file by file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/report/data/result.hpp"
#include "sim/report/run_diff.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// One file of `replay`. It has either an error, or a scenario with one metadata mode and its run.
struct Replayed {
  std::string path;
  std::string error{};
  std::optional<scenario::Scenario> scenario{};
  std::optional<scenario::RunResult> run{};
  std::string untested{};  // why a run that passed says nothing about the saved failure
  doc::Items notes{};      // how the run differs from the saved one, and the commands that show more

  [[nodiscard]] scenario::Verdict verdict() const;
  /// The file with its outcome and its notes.
  [[nodiscard]] doc::Item item() const;
};

/// Each result refers to its arguments.
[[nodiscard]] Layout replay_layout();
/// The page of a single run that is traced has all its events.
[[nodiscard]] Result replay_result(const std::vector<Replayed>& files, const std::string& command);
[[nodiscard]] Layout diff_layout();
[[nodiscard]] Result diff_result(const scenario::Scenario& first, std::uint64_t seed, const RunDiff& found,
                                 const std::string& command);
[[nodiscard]] Layout check_layout();
[[nodiscard]] Result check_result(const std::vector<scenario::Diagnostic>& diagnostics, const std::string& command);

}  // namespace kraftsim::report
