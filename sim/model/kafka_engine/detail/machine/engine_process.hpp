// An engine's process, which exchanges length-prefixed frames over its standard input and output.
// If it dies, hangs or writes something other than one frame, it is killed and the exchange throws EngineError.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "core/protocol/type.hpp"
#include "sim/model/kafka_engine/detail/machine/child_process.hpp"

namespace kraftsim::external {

class EngineProcess {
 public:
  /// `name` is the subject of error messages: "the JVM of Kafka 4.4.0".
  EngineProcess(ProcessCommand command, std::string name);
  EngineProcess(const EngineProcess&) = delete;
  EngineProcess& operator=(const EngineProcess&) = delete;
  EngineProcess(EngineProcess&&) = delete;
  EngineProcess& operator=(EngineProcess&&) = delete;
  /// Lets an idle engine exit by itself, so that it deletes its files and its agents write theirs.
  ~EngineProcess();

  /// See Transport::exchange.
  [[nodiscard]] kraft::protocol::ByteSpan exchange(kraft::protocol::ByteSpan request, std::chrono::seconds timeout);
  /// Whether it is running and has written nothing since its last response.
  [[nodiscard]] bool is_reusable();
  [[nodiscard]] const ProcessCommand& command() const { return command_; }

 private:
  [[nodiscard]] std::size_t transfer(std::chrono::seconds timeout);
  [[nodiscard]] std::size_t announced_size(std::size_t received);
  [[noreturn]] void fail_with_garbage(const std::string& problem, std::size_t from, std::size_t to);
  [[noreturn]] void fail_with_exit();
  [[noreturn]] void fail(const std::string& problem);

  ProcessCommand command_;
  std::string name_;
  ChildProcess child_;
  std::vector<std::byte> request_;
  std::vector<std::byte> response_;
};

}  // namespace kraftsim::external
