// One exchange of frames, which normally takes one write, one poll and one read, and the ways in which it can fail.
#include "sim/model/kafka_engine/detail/machine/engine_process.hpp"

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"

namespace kraftsim::external {
namespace framing {
namespace {

constexpr std::size_t kLengthSize = 4;
/// Text that is mistaken for a length, even if it starts with a tab, gives more than this.
constexpr std::size_t kMaxResponseSize = 128 << 20;
constexpr std::size_t kInitialBufferSize = 64 << 10;

}  // namespace
}  // namespace framing

EngineProcess::EngineProcess(ProcessCommand command, std::string name)
    : command_(std::move(command)), name_(std::move(name)), child_(command_), response_(framing::kInitialBufferSize) {}

EngineProcess::~EngineProcess() {
  child_.close_input();
  child_.finish(std::chrono::seconds(2));
}

kraft::protocol::ByteSpan EngineProcess::exchange(kraft::protocol::ByteSpan request, std::chrono::seconds timeout) {
  if (!child_.is_owned()) fail("is no longer available: it has been stopped, or it belongs to the parent of a fork()");
  request_.clear();
  for (const int shift : {24, 16, 8, 0}) request_.push_back(static_cast<std::byte>(request.size() >> shift));
  request_.insert(request_.end(), request.begin(), request.end());
  try {
    const std::size_t size = transfer(timeout);
    return {response_.data() + framing::kLengthSize, size - framing::kLengthSize};
  } catch (...) {
    child_.finish();  // a late response must not reach the next run
    throw;
  }
}

/// Returns the size of the response with its length prefix.
std::size_t EngineProcess::transfer(std::chrono::seconds timeout) {
  std::span<const std::byte> unsent = request_;
  std::size_t received = 0;
  for (WaitingTime waiting;;) {
    if (!unsent.empty()) unsent = unsent.subspan(child_.write(unsent));
    received += child_.read(std::span(response_).subspan(received), kInterruptCheckInterval, !unsent.empty());
    if (received >= framing::kLengthSize) {
      const std::size_t size = announced_size(received);
      if (received > size) fail_with_garbage("wrote more than one response to a request", size, received);
      if (received == size && !unsent.empty()) fail("responded before it had read the request");
      if (received == size) return size;
      if (response_.size() <= size) response_.resize(size + 1);
    }
    if (!child_.may_produce_output()) fail_with_exit();
    if (waiting.exceeds(timeout)) {
      fail(fmt::format("did not respond within {} s and was killed. Set {} to raise the limit", timeout.count(),
                       kTimeoutVariable));
    }
  }
}

std::size_t EngineProcess::announced_size(std::size_t received) {
  std::size_t length = 0;
  for (std::size_t i = 0; i < framing::kLengthSize; ++i)
    length = length << 8 | std::to_integer<std::size_t>(response_[i]);
  if (length > framing::kMaxResponseSize) {
    fail_with_garbage(fmt::format("wrote something other than a response of at most {} MiB to its standard output",
                                  framing::kMaxResponseSize >> 20),
                      0, received);
  }
  return framing::kLengthSize + length;
}

bool EngineProcess::is_reusable() {
  return child_.is_owned() && child_.read(response_, {}) == 0 && child_.may_produce_output();
}

void EngineProcess::fail_with_garbage(const std::string& problem, std::size_t from, std::size_t to) {
  constexpr std::size_t kQuoted = 300;  // bytes, each of which may take four characters
  std::string garbage;
  for (std::size_t i = from; i < std::min(to, from + kQuoted); ++i) garbage += std::to_integer<char>(response_[i]);
  fail(fmt::format("{}:{}", problem, output_excerpt(garbage)));
}

void EngineProcess::fail_with_exit() {
  const std::optional<ExitStatus> status = child_.finish(std::chrono::seconds(2));
  if (!status) fail("closed its standard output and was killed");
  if (child_.error_output().contains("OutOfMemoryError")) {
    fail(fmt::format("ran out of memory and {}. To raise its limit, set {}, for example to -Xmx2g", status->text(),
                     kJavaOptionsVariable));
  }
  if (status->signal == SIGKILL) fail(status->text() + ", possibly because the system ran out of memory");
  fail(status->text());
}

void EngineProcess::fail(const std::string& problem) {
  child_.finish();
  const std::string errors = output_excerpt(child_.error_output());
  throw EngineError(
      EngineError::Kind::kFailed,
      fmt::format("{} {}{}", name_, problem, errors.empty() ? "" : "\nIts error output ends with:" + errors));
}

}  // namespace kraftsim::external
