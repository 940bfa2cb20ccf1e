// A container prints a banner before the server's first line, so a few unparsed lines are normal even in a short log.
#include "sim/ops/incident/logs/detail/unread_lines.hpp"

#include <fmt/format.h>

namespace kraftsim::incident {

void UnreadLines::add(const LogLine& line) {
  if (line.stamp) {
    ++records_;
    assumed_levels_ += line.is_level_assumed ? 1 : 0;
  } else if (!continues_record(line.text) && unparsed_++ == 0) {
    first_unparsed_ = line.number;
  }
}

std::optional<std::string> UnreadLines::problem() const {
  constexpr std::uint64_t kLongestBanner = 100;
  if (2 * assumed_levels_ > records_) {
    return fmt::format(
        "{} of its {} entries have no level, so errors and warnings can be missed. Export the level or the whole line",
        assumed_levels_, records_);
  }
  if (records_ == 0 || unparsed_ <= records_ || unparsed_ <= kLongestBanner) return std::nullopt;
  return fmt::format("only {} of its lines have a date and a level; {} were not understood, the first at line {}",
                     records_, unparsed_, first_unparsed_);
}

}  // namespace kraftsim::incident
