// Renders every record of both images, so it is only called for a violation.
#include "sim/observe/check/detail/metadata/image_difference.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <vector>

#include "core/metadata/image_records.hpp"
#include "core/protocol/text.hpp"

namespace kraftsim::check {

std::string image_difference(const kraft::metadata::Image& found, const kraft::metadata::Image& expected) {
  const auto lines = [](const kraft::metadata::Image& image) {
    std::set<std::string> all;
    for (const auto& batch : kraft::metadata::image_records(image)) {
      for (const auto& record : batch) all.insert(kraft::protocol::line(record));
    }
    return all;
  };
  std::string text;
  const auto describe = [&](const char* verb, const std::set<std::string>& some, const std::set<std::string>& others) {
    std::vector<std::string> only;
    std::ranges::set_difference(some, others, std::back_inserter(only));
    if (only.empty()) return;
    text += std::string(text.empty() ? "it " : ", and it ") + verb + " " + only.front();
    if (only.size() > 1) text += " and " + std::to_string(only.size() - 1) + " more";
  };
  const std::set<std::string> found_lines = lines(found);
  const std::set<std::string> expected_lines = lines(expected);
  describe("has", found_lines, expected_lines);
  describe("lacks", expected_lines, found_lines);
  return text.empty() ? "it is " + line(found) + " instead of " + line(expected) : text;
}

}  // namespace kraftsim::check
