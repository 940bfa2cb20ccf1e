// Kafka's names, made of those in the enum: kNotController is NOT_CONTROLLER.
#include "core/base/error.hpp"

#include <cstddef>
#include <vector>

namespace kraft {
namespace {

/// The names in the order of the enum, which starts at kUnknownServerError.
std::vector<std::string> parse_error_names() {
  std::vector<std::string> names;
  for (std::string_view rest = kErrors; !rest.empty();) {  // "kUnknownServerError = -1, kNone, …"
    std::string& name = names.emplace_back();
    for (const char c : rest.substr(1, rest.find_first_of(", ") - 1)) {
      const bool begins_a_word = c >= 'A' && c <= 'Z';
      if (begins_a_word && !name.empty()) name += '_';
      name += begins_a_word ? c : static_cast<char>(c - 'a' + 'A');
    }
    const std::size_t comma = rest.find(", ");
    rest.remove_prefix(comma == std::string_view::npos ? rest.size() : comma + 2);
  }
  return names;
}

}  // namespace

std::string line(Error error) {
  // tidy: allow(static) because the table is constant and is the same for every run.
  static const std::vector<std::string> kNames = parse_error_names();
  const int number = static_cast<int>(error);
  const auto index = static_cast<std::size_t>(number - static_cast<int>(Error::kUnknownServerError));
  return index < kNames.size() ? kNames[index] : "ERROR_" + std::to_string(number);
}

}  // namespace kraft
