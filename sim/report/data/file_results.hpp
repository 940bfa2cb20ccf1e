// The results of the commands that examine files: `replay`, `diff` and `check`.
// Their text is printed file by file, so the front end assembles it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/report/data/result.hpp"
#include "sim/report/text/run_diff.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// One file of `replay`. It has either an error, or a scenario with one metadata mode and its run.
struct Replayed {
  std::string path;
  std::string error{};
  std::optional<scenario::Scenario> scenario{};
  std::optional<scenario::RunResult> run{};
  std::string untested{};  // why a run that passed says nothing about the saved failure

  [[nodiscard]] scenario::Verdict verdict() const;
};

/// Each result has the `text` that it is given, and refers to its other arguments.
[[nodiscard]] Layout replay_layout();
[[nodiscard]] Result replay_result(const std::vector<Replayed>& files, const std::string& command, std::string text);
[[nodiscard]] Layout diff_layout();
[[nodiscard]] Result diff_result(const scenario::Scenario& first, std::uint64_t seed, const RunDiff& found,
                                 const std::string& command);
[[nodiscard]] Layout check_layout();
[[nodiscard]] Result check_result(const std::vector<scenario::Diagnostic>& diagnostics, const std::string& command,
                                  std::string text);

}  // namespace kraftsim::report
