// Decides by content whether the operands are a scenario, and imports them if they are not.
#include "sim/ops/import/read_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/ops/bad_request.hpp"
#include "sim/ops/config/detect_format.hpp"
#include "sim/ops/import/import_files.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/side_files.hpp"
#include "sim/support/control_characters.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools {
namespace input_reading {
namespace {

namespace fs = std::filesystem;

/// Whether the path is a pipe or a device, which can be read only once.
bool is_stream(const std::string& path) {
  std::error_code error;
  return fs::is_other(path, error);
}

bool names_scenario(const std::string& path) {
  std::error_code error;
  if (!fs::exists(path, error)) return true;  // a built-in scenario, or an error that suggests the nearest name
  if (!fs::is_regular_file(path, error)) return false;
  try {
    const InputFormat format = detect_file(path).front().format;
    if (format == InputFormat::kScenario) return true;
    if (is_passed_on(format)) return false;
  } catch (const FileError&) {  // NOLINT(bugprone-empty-catch): the reader that is chosen below reports the error
  }
  return fs::path(path).extension() == ".json";
}

/// A file name for the imported scenario that is not the name of an input, and whose checkpoint is not either.
std::string unused_name(const std::vector<std::string>& paths) {
  std::string stem = "assessed";
  const auto has_stem = [&](const std::string& path) { return fs::path(path).stem() == stem; };
  for (int number = 2; std::ranges::any_of(paths, has_stem); ++number) stem = fmt::format("assessed-{}", number);
  return stem + ".json";
}

/// A path that a command does not take for an option.
std::string as_operand(const std::string& path) { return path.starts_with('-') ? "./" + path : path; }

scenario::ImportSummary summary_of(const Imported& imported) {
  const auto printable = [](const std::string& text) { return support::replace_controls(text, '?', "\n"); };
  scenario::ImportSummary summary;
  for (const std::string& note : imported.notes) summary.notes.push_back(printable(note));
  for (const Problem& problem : imported.problems) {
    summary.problems.push_back({.code = std::string(code_name(problem.code)),
                                .severity = std::string(severity_name(problem.severity)),
                                .message = printable(problem.what),
                                .text = printable(text(problem))});
  }
  return summary;
}

scenario::ScenarioInput import_input(const std::vector<std::string>& paths, const InputOptions& options) {
  const bool saves = !options.save_as.empty();
  if (saves && fs::path(options.save_as).extension() != ".json") {
    throw BadRequest(
        fmt::format("{}: expected the name of a .json file, got '{}'", options.save_option, options.save_as));
  }
  if (options.anonymous && !saves) {
    throw BadRequest(fmt::format("anonymous output requires {}, because its commands must not name the input files",
                                 options.save_option));
  }
  scenario::ScenarioInput input{.path = saves ? as_operand(options.save_as) : unused_name(paths)};
  Imported imported = import_cluster(
      {paths.begin(), paths.end()},
      {.anonymous = options.anonymous, .checkpoint = checkpoint_next_to(input.path).filename().string()});
  input.import = summary_of(imported);
  if (saves) {
    scenario::OutputFiles files;
    add_imported_files(files, imported, options.save_as, options.save_option);
    files.back_up(scenario::with_checkpoint_suffix);
    files.write();
    input.operands = {input.path};
    input.text = scenario::scenario_text(input.path);  // reading it protects it from other outputs
    return input;
  }
  std::string& command = input.import->command = "kraftsim import";
  for (const std::string& path : paths)
    command += " " + scenario::shell_word(input.operands.emplace_back(as_operand(path)));
  command += " --out " + input.path;
  if (std::ranges::any_of(paths, is_stream)) {
    input.import->notes.push_back(
        fmt::format("a pipe was read, so the commands that reproduce runs need the same input again; {} avoids this",
                    options.save_option));
  }
  input.text = std::move(imported.scenario);
  if (!imported.checkpoint.empty()) input.checkpoint = std::make_shared<std::string>(std::move(imported.checkpoint));
  return input;
}

}  // namespace
}  // namespace input_reading

scenario::ScenarioInput read_scenario_input(const std::vector<std::string>& paths, const InputOptions& options) {
  if (paths.size() != 1 || !input_reading::names_scenario(paths.front())) {
    return input_reading::import_input(paths, options);
  }
  const std::string path =
      paths.front() == scenario::kStandardInput ? paths.front() : input_reading::as_operand(paths.front());
  std::string text = scenario::scenario_text(path);
  if (options.anonymous || !options.save_as.empty()) {
    throw BadRequest(fmt::format("expected a cluster's files to {}, got the scenario '{}'",
                                 options.anonymous ? "anonymise" : "import and save", path));
  }
  return {.operands = {path}, .text = std::move(text), .path = path};
}

}  // namespace kraftsim::tools
