// The files and directories that this process has read. The functions of text_file.hpp record them, and OutputFile
// refuses to replace them. Safe to use from any thread.
#pragma once

#include <filesystem>
#include <optional>

namespace kraftsim::scenario {

/// Ignores anything but regular files.
void register_input_file(const std::filesystem::path& path);
/// Starts a new command in a process that runs several, such as a Python interpreter.
void forget_inputs();
/// The same for one file.
void forget_input(const std::filesystem::path& path);

struct ProtectingInput {
  std::filesystem::path path;  // as it was read
  bool is_directory = false;
};
/// The input that a write to `target` would damage. `target` is absolute, with links resolved.
[[nodiscard]] std::optional<ProtectingInput> input_protecting(const std::filesystem::path& target);

}  // namespace kraftsim::scenario
