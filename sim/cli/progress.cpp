// Drawing the progress line. Nothing is printed in the first seconds: a short command should look as if there were no
// such thing.
#include "sim/cli/progress.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>
#include <unistd.h>

#include <fmt/format.h>

#include "sim/report/markup.hpp"

namespace kraftsim::cli {
namespace {

using namespace std::chrono_literals;

constexpr auto kPatience = 2s;
constexpr auto kLivePeriod = 100ms;
constexpr auto kPlainPeriod = 30s;

}  // namespace

Progress::Progress(std::string what, std::uint64_t total, bool silent)
    : what_(std::move(what)),
      total_(total),
      silent_(silent),
      live_(isatty(STDERR_FILENO) == 1),
      start_(Clock::now()),
      next_(start_ + (live_ ? Clock::duration(kPatience) : Clock::duration(kPlainPeriod))),
      next_answer_(start_ + kPatience) {}

Progress::~Progress() {
  if (drawn_ && live_) std::fputs("\r\x1b[K", stderr);
}

void Progress::set_total(std::uint64_t total) {
  const std::lock_guard lock(mutex_);
  total_ = total;
}

void Progress::print(const std::string& text) {
  if (silent_) return;
  const std::lock_guard lock(mutex_);
  std::fputs(((drawn_ && live_ ? "\r\x1b[K" : "") + text + "\n").c_str(), stderr);
}

void Progress::answer(const std::string& text) {
  if (silent_ || text.empty()) return;
  const std::lock_guard lock(mutex_);
  if (text != answer_) is_answer_shown_ = false;
  answer_ = text;
  show_answer(Clock::now());
}

bool Progress::wants_answer() {
  const std::lock_guard lock(mutex_);
  return !silent_ && Clock::now() >= next_answer_;
}

void Progress::show_answer() {
  const std::lock_guard lock(mutex_);
  if (!is_answer_shown_) show_answer(Clock::now());
}

void Progress::show_answer(Clock::time_point now) {
  if (now < next_answer_ || answer_.empty()) return;
  next_answer_ = now + std::min<Clock::duration>(now - start_, kPlainPeriod);
  if (std::exchange(is_answer_shown_, true)) return;
  const std::string erase = drawn_ && live_ ? "\r\x1b[K" : "";
  std::fputs((erase + "so far: " + report::printable_text(answer_) + '\n').c_str(), stderr);
}

void Progress::update(std::uint64_t done, const std::string& note) {
  if (silent_) return;
  const std::lock_guard lock(mutex_);
  const Clock::time_point now = Clock::now();
  if (!is_answer_shown_) show_answer(now);
  if (now < next_) return;
  next_ = now + (live_ ? Clock::duration(kLivePeriod) : Clock::duration(kPlainPeriod));
  drawn_ = true;
  const auto elapsed = std::chrono::duration_cast<std::chrono::seconds>(now - start_).count();
  std::string text = total_ > 0 ? fmt::format("{} of {} {}, {} s", done, total_, what_, elapsed)
                                : fmt::format("{} {}, {} s", done, what_, elapsed);
  if (done > 0 && done < total_) {
    const double rest = static_cast<double>(elapsed) * static_cast<double>(total_ - done) / static_cast<double>(done);
    text += fmt::format(", about {:.0f} s remaining", rest);
  }
  if (!note.empty()) text += ", " + note;
  std::fputs((live_ ? "\r" + text + "\x1b[K" : text + "\n").c_str(), stderr);
  std::fflush(stderr);
}

}  // namespace kraftsim::cli
