// Telling: the grammar with which faults tell a reader what they do to whom, "controller 2 is killed" and "the disks of
// brokers 1 and 2 are full" alike. What is told is the faults' own affair.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::cluster {

using support::about;
/// Rounded to three digits, in decimal units: "512 B", "1.25 GB".
[[nodiscard]] std::string about_bytes(std::int64_t bytes);
using support::grouped;

class Telling {
 public:
  /// `role` is said of one node, behind its name: ", the active controller,".
  Telling(const std::vector<NodeId>& nodes, Naming naming, const std::string& role = {});

  /// "controller 2", "brokers 1 to 3": whom the fault struck.
  [[nodiscard]] const std::string& names() const { return names_; }
  /// They do something, said of one and of several.
  [[nodiscard]] std::string they(std::string_view one, std::string_view several) const;
  /// Their disks do.
  [[nodiscard]] std::string disks(std::string_view one, std::string_view several) const;
  /// Their clocks do.
  [[nodiscard]] std::string clocks(std::string_view one, std::string_view several) const;
  /// "controller 1 and all others".
  [[nodiscard]] std::string names(const std::vector<Target>& targets) const;
  /// "between … and …", "from … to …", or "among …" if both ends are the same.
  [[nodiscard]] std::string between(const std::vector<Target>& from, const std::vector<Target>& to, bool both) const;
  [[nodiscard]] bool one() const { return one_; }

 private:
  Naming naming_;
  bool one_;
  std::string names_;
  std::string subject_;
};

}  // namespace kraftsim::cluster
