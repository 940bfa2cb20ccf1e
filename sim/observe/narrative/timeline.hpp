// The timeline of a run: the events that people read.
// It depends on the events alone, so saved results derive it too.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observe/measure/entry.hpp"

namespace kraftsim::measure {

/// "38.0 s", "-3.8 s": since the scenario's time 0.
[[nodiscard]] std::string moment(Time at);

/// Counts the events that one line of a timeline represents besides its own. They are added in order of time.
class Repetitions {
 public:
  void add(Time at);
  /// "between 2.0 s and 21.0 s"
  [[nodiscard]] std::string period() const;
  /// " [20 more like this between 2.0 s and 21.0 s]"; empty if there are none.
  [[nodiscard]] std::string text() const;

 private:
  std::int64_t count_ = 0;
  Time first_{};
  Time last_{};
};

/// The visible events, with their causes renumbered. A folded cause is replaced by the event that represents it, and a
/// hidden one by its own cause.
[[nodiscard]] std::vector<Entry> timeline(const std::vector<Entry>& events);

}  // namespace kraftsim::measure
