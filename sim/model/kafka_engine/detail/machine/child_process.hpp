// A child process with pipes for its standard streams, which never outlives this process.
// It leads its own process group, so Ctrl-C at a terminal does not reach it and its descendants are killed with it.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/machine/descriptor.hpp"

namespace kraftsim::external {

struct ProcessCommand {
  std::vector<std::string> arguments{};          // the first is the program; no shell interprets them
  std::vector<std::string> removed_variables{};  // of this process's environment

  friend bool operator==(const ProcessCommand&, const ProcessCommand&) = default;
};

struct ExitStatus {
  std::optional<int> code{};
  std::optional<int> signal{};  // neither is known if the application ignores SIGCHLD

  /// "exited with status 1", "was killed by signal 9 (Killed)".
  [[nodiscard]] std::string text() const;
};

class ChildProcess {
 public:
  /// Throws EngineError if the program cannot be started.
  explicit ChildProcess(const ProcessCommand& command);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ChildProcess(ChildProcess&&) = delete;
  ChildProcess& operator=(ChildProcess&&) = delete;
  ~ChildProcess();

  /// Writes as much as fits into the pipe without blocking, and returns that size.
  std::size_t write(std::span<const std::byte> bytes);
  void close_input() { input_.close(); }
  /// Waits at most `limit` for standard output, or for room in the input pipe if `wants_to_write`. Returns the
  /// number of bytes that it read, which may be 0.
  std::size_t read(std::span<std::byte> into, std::chrono::milliseconds limit, bool wants_to_write = false);

  /// Whether standard output is open and the process is running, or has left output to read.
  [[nodiscard]] bool may_produce_output() const { return output_.is_open(); }
  /// False after `finish`, and in the child of a fork(), which must leave its parent's processes alone.
  [[nodiscard]] bool is_owned() const { return pid_ > 0; }
  /// Gives the process `grace` to exit, and kills its group. None if it was still running.
  std::optional<ExitStatus> finish(std::chrono::milliseconds grace = {});
  /// The end of what it has written to standard error.
  [[nodiscard]] const std::string& error_output() const { return error_output_; }

 private:
  struct Registry;

  [[nodiscard]] std::optional<ExitStatus> exit_status() const;
  bool read_error_output();
  void release();

  pid_t pid_ = 0;
  Descriptor input_;
  Descriptor input_reader_;  // kept open, so that a write to a dead process cannot raise SIGPIPE
  Descriptor output_;
  Descriptor errors_;
  Descriptor lifeline_;
  std::string error_output_;
};

}  // namespace kraftsim::external
