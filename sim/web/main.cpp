// What only kraftsim.wasm has: its doors, and what it does without. A page has room for a request made, writes it
// there, and reads the answer.
#include <cstddef>
#include <cstdlib>
#include <string>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/transport.hpp"
#include "sim/support/text_file.hpp"
#include "sim/support/threads.hpp"
#include "sim/web/playground.hpp"

// ---- the machine: no file is found, and one thread does everything ----

namespace kraftsim::scenario {

TextFile read_text_file(const std::filesystem::path& path, std::int64_t most, std::string_view kind) {
  static_cast<void>(path), static_cast<void>(most), static_cast<void>(kind);
  return {.text = {}, .error = "the playground cannot read files", .is_there = false};
}

std::vector<std::string> json_files(const std::filesystem::path& folder) {
  static_cast<void>(folder);
  return {};
}

struct Mutex::Native {};
Mutex::Mutex() = default;
Mutex::~Mutex() = default;
void Mutex::lock() {}
void Mutex::unlock() {}

void on_threads(int count, const std::function<void()>& work) {
  static_cast<void>(count);
  work();
}

}  // namespace kraftsim::scenario

std::unique_ptr<kraftsim::external::Transport> kraftsim::external::connect(std::string_view /*release*/,
                                                                           bool /*installed_only*/) {
  throw EngineError(EngineError::Kind::kUnsupported,
                    "the playground cannot run the Kafka engine, which needs a JVM; use the kraftsim command, or set "
                    "\"engine\" to \"native\"");
}

// Debian compiled the division of 128-bit integers with a guard on the stack, which its C library does not bring.
extern "C" {
extern const std::size_t __stack_chk_guard;
const std::size_t __stack_chk_guard = 0x6b726166;
[[noreturn]] void __stack_chk_fail() { std::abort(); }
}

// ---- the doors ----

namespace {

// One page, one thread, one playground: this is what a page's module is for.
struct Module {
  kraftsim::web::Playground playground;
  std::string request;
  std::string answer;
};

Module& the_module() {
  static Module one;  // tidy: allow(static) because a function that a page calls has nowhere else to keep anything
  return one;
}

}  // namespace

#define KRAFTSIM_EXPORT(name) extern "C" __attribute__((export_name(#name))) auto name

/// Where a request of so many bytes is to be written.
KRAFTSIM_EXPORT(kraftsim_request)(std::size_t size) -> char* {
  the_module().request.resize(size);
  return the_module().request.data();
}
/// Answers it; returns where the answer begins.
KRAFTSIM_EXPORT(kraftsim_answer)() -> const char* {
  the_module().answer = the_module().playground.answer(the_module().request);
  return the_module().answer.data();
}
KRAFTSIM_EXPORT(kraftsim_answer_size)() -> std::size_t { return the_module().answer.size(); }
