// Sources: the manual of the `java` command, RAMInBytes in docker/go-units, and Kubernetes' resource.Quantity.
#include "sim/ops/config/detail/byte_sizes.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "sim/ops/config/properties.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace byte_sizes {
namespace {

std::string_view leading_number(std::string_view text) { return text.substr(0, text.find_first_not_of("0123456789.")); }

std::optional<std::int64_t> scaled_decimal(std::string_view number, std::int64_t unit) {
  constexpr std::int64_t kThousand = 1000;
  const std::size_t point = std::min(number.find('.'), number.size());
  const std::string fraction = std::string(number.substr(std::min(point + 1, number.size()))) + "000";
  const auto whole = to_number<std::int64_t>(std::string(number.substr(0, point)));
  const auto thousandths = to_number<std::int64_t>(fraction.substr(0, 3));
  if (!whole || !thousandths || *whole >= std::numeric_limits<std::int64_t>::max() / unit) return std::nullopt;
  return *whole * unit + *thousandths * unit / kThousand;
}

}  // namespace
}  // namespace byte_sizes

std::optional<std::int64_t> binary_size(std::string_view text) {
  constexpr std::string_view kUnits = "bkmgt";
  const std::string_view number = byte_sizes::leading_number(text);
  const std::string suffix = support::lower(std::string(text.substr(number.size())));
  const std::size_t power = suffix.empty() ? 0 : kUnits.find(suffix.front());
  if (power == std::string_view::npos) return std::nullopt;
  const std::optional<std::int64_t> bytes = byte_sizes::scaled_decimal(number, std::int64_t{1} << (10 * power));
  return bytes > 0 ? bytes : std::nullopt;
}

std::optional<std::int64_t> quantity_bytes(std::string_view text) {
  constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"", 1},           {"k", 1000},       {"M", 1'000'000},  {"G", 1'000'000'000}, {"T", 1'000'000'000'000},
      {"Ki", 1LL << 10}, {"Mi", 1LL << 20}, {"Gi", 1LL << 30}, {"Ti", 1LL << 40}};
  const std::string_view number = byte_sizes::leading_number(text);
  for (const auto& [suffix, unit] : kUnits) {
    if (suffix == text.substr(number.size())) return byte_sizes::scaled_decimal(number, unit);
  }
  return std::nullopt;
}

}  // namespace kraftsim::tools
