// Starts, reads and kills a child process with POSIX calls.
#include "sim/model/kafka_engine/detail/machine/child_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <mutex>
#include <system_error>

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/machine/process_wide.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"

namespace kraftsim::external {
namespace spawning {
namespace {

constexpr int kLifelineNumber = 3;  // in the child, after the standard streams
constexpr std::size_t kErrorOutputKept = 16 << 10;

[[noreturn]] void fail(const std::string& action, int error) {
  throw EngineError(EngineError::Kind::kUnavailable,
                    fmt::format("cannot {}: {}", action, std::generic_category().message(error)));
}

struct Pipe {
  Descriptor reader{};
  Descriptor writer{};
};

/// Both ends are close-on-exec, and lie above the numbers that they get in the child.
Pipe open_pipe() {
  std::array<int, 2> ends{};
#ifdef __linux__
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) fail("create a pipe", errno);
#else
  if (::pipe(ends.data()) != 0) fail("create a pipe", errno);
#endif
  const Pipe low{Descriptor(ends[0]), Descriptor(ends[1])};
  Pipe high{Descriptor(::fcntl(low.reader.number(), F_DUPFD_CLOEXEC, kLifelineNumber + 1)),
            Descriptor(::fcntl(low.writer.number(), F_DUPFD_CLOEXEC, kLifelineNumber + 1))};
  if (!high.reader.is_open() || !high.writer.is_open()) fail("create a pipe", errno);
  return high;
}

std::vector<char*> c_strings(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& string : strings) pointers.push_back(string.data());
  pointers.push_back(nullptr);
  return pointers;
}

/// `inherited[n]` becomes the child's descriptor n.
pid_t spawn(const ProcessCommand& command, const std::array<int, kLifelineNumber + 1>& inherited) {
  std::vector<std::string> arguments = command.arguments;
  std::vector<std::string> variables = environment_without(command.removed_variables);
  const std::vector<char*> argv = c_strings(arguments);
  const std::vector<char*> envp = c_strings(variables);

  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int number = 0;
  for (const int descriptor : inherited) posix_spawn_file_actions_adddup2(&actions, descriptor, number++);
#if defined(__GLIBC__) && __GLIBC_MINOR__ >= 34
  posix_spawn_file_actions_addclosefrom_np(&actions, number);
#endif
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigaddset(&signals, SIGPIPE);  // Python ignores it
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);

  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, argv.front(), &actions, &attributes, argv.data(), envp.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) fail(fmt::format("start '{}'", arguments.front()), error);
  return pid;
}

/// Makes Linux send SIGKILL to the group when the write end of this pipe is closed, which happens however this process
/// ends. Unlike PR_SET_PDEATHSIG, it does not depend on the spawning thread, and it covers the child's descendants.
/// On other systems a child notices the end of this process by the end of its input.
void kill_group_on_close([[maybe_unused]] const Descriptor& reader, [[maybe_unused]] pid_t group) {
#ifdef F_SETSIG
  ::fcntl(reader.number(), F_SETOWN, -group);
  ::fcntl(reader.number(), F_SETSIG, SIGKILL);
  ::fcntl(reader.number(), F_SETFL, O_ASYNC);
#endif
}

}  // namespace
}  // namespace spawning

std::string ExitStatus::text() const {
  if (code) return fmt::format("exited with status {}", *code);
  if (signal) return fmt::format("was killed by signal {} ({})", *signal, ::strsignal(*signal));
  return "exited";
}

/// All running children. The child of a fork() closes its copies of their pipes, which would keep them alive.
struct ChildProcess::Registry {
  std::mutex mutex;
  std::vector<ChildProcess*> children;

  void after_fork() {
    for (ChildProcess* child : children) child->release();
    children.clear();
  }
};

ChildProcess::ChildProcess(const ProcessCommand& command) {
  auto& registry = process_wide<Registry>();
  const std::lock_guard lock(registry.mutex);
  registry.children.reserve(registry.children.size() + 1);
  spawning::Pipe input = spawning::open_pipe();
  spawning::Pipe output = spawning::open_pipe();
  spawning::Pipe errors = spawning::open_pipe();
  spawning::Pipe lifeline = spawning::open_pipe();
  pid_ = spawning::spawn(
      command, {input.reader.number(), output.writer.number(), errors.writer.number(), lifeline.reader.number()});
  spawning::kill_group_on_close(lifeline.reader, pid_);
  input_ = std::move(input.writer);
  input_reader_ = std::move(input.reader);
  output_ = std::move(output.reader);
  errors_ = std::move(errors.reader);
  lifeline_ = std::move(lifeline.writer);
  for (const Descriptor* end : {&input_, &output_, &errors_}) ::fcntl(end->number(), F_SETFL, O_NONBLOCK);
  registry.children.push_back(this);
}

ChildProcess::~ChildProcess() { finish(); }

std::size_t ChildProcess::write(std::span<const std::byte> bytes) {
  const ssize_t written = ::write(input_.number(), bytes.data(), bytes.size());
  return written > 0 ? static_cast<std::size_t>(written) : 0;
}

std::size_t ChildProcess::read(std::span<std::byte> into, std::chrono::milliseconds limit, bool wants_to_write) {
  std::array<pollfd, 3> watched{
      {{output_.number(), POLLIN, 0}, {errors_.number(), POLLIN, 0}, {input_.number(), POLLOUT, 0}}};
  ::poll(watched.data(), wants_to_write ? 3 : 2, static_cast<int>(limit.count()));
  if (watched[1].revents != 0) read_error_output();
  // A descendant may hold the pipe open after the process has exited.
  const bool has_exited = watched[0].revents == 0 && exit_status().has_value();
  if (watched[0].revents == 0 && !has_exited) return 0;
  const ssize_t size = ::read(output_.number(), into.data(), into.size());
  if (size > 0) return static_cast<std::size_t>(size);
  if (size == 0 || has_exited) output_.close();
  return 0;
}

bool ChildProcess::read_error_output() {
  std::array<char, 4096> piece{};
  const ssize_t size = ::read(errors_.number(), piece.data(), piece.size());
  if (size == 0) errors_.close();
  if (size <= 0) return false;
  error_output_.append(piece.data(), static_cast<std::size_t>(size));
  if (error_output_.size() > spawning::kErrorOutputKept) {
    error_output_.erase(0, error_output_.size() - spawning::kErrorOutputKept);
  }
  return true;
}

/// Leaves the process unreaped, so that the ID of its group cannot be reused before the group is killed.
std::optional<ExitStatus> ChildProcess::exit_status() const {
  siginfo_t info{};
  if (!is_owned() || ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
    return ExitStatus{};
  }
  if (info.si_pid == 0) return std::nullopt;
  return info.si_code == CLD_EXITED ? ExitStatus{.code = info.si_status} : ExitStatus{.signal = info.si_status};
}

std::optional<ExitStatus> ChildProcess::finish(std::chrono::milliseconds grace) {
  if (!is_owned()) return ExitStatus{};
  const auto deadline = std::chrono::steady_clock::now() + grace;
  std::optional<ExitStatus> status = exit_status();
  for (; !status && std::chrono::steady_clock::now() < deadline; status = exit_status()) {
    if (!read_error_output()) ::poll(nullptr, 0, 2);
  }
  const bool is_reaped = status && !status->code && !status->signal;
  if (!is_reaped) {
    ::kill(-pid_, SIGKILL);
    ::kill(pid_, SIGKILL);  // in case it has left its group
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  constexpr int kPiecesInFullPipe = 16;
  for (int piece = 0; piece < kPiecesInFullPipe && read_error_output(); ++piece) {
  }
  auto& registry = process_wide<Registry>();
  const std::lock_guard lock(registry.mutex);
  std::erase(registry.children, this);
  release();
  return status;
}

void ChildProcess::release() {
  pid_ = 0;
  for (Descriptor* end : {&input_, &input_reader_, &output_, &errors_, &lifeline_}) end->close();
}

}  // namespace kraftsim::external
