// Changes: what clients got done of what they asked of the metadata (topics created and deleted), and when nothing.
//
// Changes stand from the moment when somebody asks until the next change succeeds, anybody's. A stretch begins with
// those that were served as it ended, or had given up, or were many: who waits while others are served merely hangs.
// That something exists already is as good as done: somebody must have decided it. That what is to be deleted was never
// there is neither a success nor a failure, since any broker can say so. An idle cluster stands in nobody's way.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/host/observation.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::Time;

/// What an answer means to who asked.
enum class Outcome : std::uint8_t {
  kDone,
  kNothingToDo,
  kFailed,
};
/// `error`: Kafka's name of it; empty if the change succeeded.
[[nodiscard]] Outcome outcome(std::string_view error);

/// A stretch in which somebody asked and nothing got done.
struct Standstill {
  Time from{};
  Time to{};
  std::int64_t failed = 0;  // operations that failed meanwhile
  bool over = true;         // not cut short by the end of the run
  bool provisional = false;  // it ended so shortly before the run did that later responses may change it
  [[nodiscard]] Duration length() const { return to - from; }
};

/// Changes that waited while later ones got done, each waiting as the one before it ended or soon after. What they had
/// waited during a standstill is not counted.
struct Hang {
  Time from{};
  Time to{};
  std::int64_t changes = 0;
  Duration longest{};
};

class Changes {
 public:
  void asked(Time at);
  void done(const cluster::OperationDone& done, Time at, bool is_single = false);
  /// Counts up to the end of the run. What is shorter than `floor` is no standstill but how long things take; so is
  /// what lasts less than a second where the changes before or after it take a quarter of that.
  /// `pending`: when the requests without a response were sent.
  void finish(Time end, Duration floor, const std::multiset<Time>& pending = {});

  /// Both in order, and complete once finished.
  [[nodiscard]] const std::vector<Standstill>& standstills() const { return standstills_; }
  [[nodiscard]] const std::vector<Hang>& hangs() const { return hangs_; }
  /// The longest time between two changes that succeeded, one after the other.
  [[nodiscard]] Duration gap() const { return gap_; }

 private:
  struct Wait {
    Time from{};
    Time to{};
    [[nodiscard]] Duration length() const { return to - from; }
  };
  /// The time from a request until it succeeds. If requests that are older succeed soon after, it began with the oldest
  /// of them, but never before the success that came before it.
  struct Stretch {
    Standstill standstill;
    Time bound{};
    int late = 0;                // changes that were asked for in it and done after its end
    Time asked = kraft::kNever;  // when the first of these was asked for
  };
  void succeeded(Time submitted, Time at);
  /// Whether a change that has just succeeded had waited for the end of an earlier stretch. That stretch then begins
  /// when the change was asked for.
  [[nodiscard]] bool belongs_to_earlier(Time submitted, Time at);
  /// How long changes took just before the standstill, or just after it if that was longer.
  /// Sets `provisional` if too few have followed it yet.
  [[nodiscard]] Duration usual_around(Standstill& standstill, Time end) const;
  void keep_wait(Wait wait);
  void add_hang(Wait wait, Duration least);

  std::multiset<Time> waiting_;       // who asked since the last success and had something to wait for
  std::optional<Time> given_up_;      // who asked first of those that have failed since the last success
  std::int64_t failed_ = 0;           // since then
  std::optional<Time> last_done_;
  std::vector<Stretch> stretches_;    // one for each success that does not belong to an earlier one
  std::vector<Wait> done_;            // those that succeeded, in the order of their ends
  std::vector<Wait> waits_;           // long ones, of changes that later ones have overtaken
  std::vector<Hang> hangs_;
  Duration gap_{};
  std::vector<Standstill> standstills_;
};

}  // namespace kraftsim::measure
