// Reads the output of `kafka-features describe`, which has one line for each feature that the node supports.
// The layout is that of FeatureCommand.
#include "sim/ops/config/detail/readers.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::tools {
namespace feature_lines {
namespace {

bool is_feature(std::string_view line) {
  return lines::contains(line, "Feature:") && lines::contains(line, "SupportedMinVersion:");
}

std::string word_after(std::string_view line, std::string_view label) {
  const std::string_view rest = lines::trim(lines::after(line, label));
  return std::string(rest.substr(0, rest.find_first_of(" \t")));
}

/// A feature that was never finalized has "-" in some releases.
bool is_level(const std::string& text) {
  return text == "-" || parse_release(text, {}) || to_number<std::uint8_t>(text);
}

}  // namespace
}  // namespace feature_lines

bool is_features_description(const InputText& file) { return lines::any_of(file, feature_lines::is_feature); }

void read_features_description(const InputText& file, Deployment& deployment) {
  using namespace feature_lines;
  lines::for_each(file, [&](std::string_view line, int number) {
    if (!is_feature(line)) return;
    const std::string feature = word_after(line, "Feature:");
    const std::string text = word_after(line, "FinalizedVersionLevel:");
    if (!is_level(text)) {
      throw lines::error(file, number,
                         fmt::format("expected FinalizedVersionLevel with a level such as 1 or 3.9-IV0, found '{}'",
                                     without_control_characters(text)));
    }
    const Origin origin = Origin::file(file.name, number);
    deployment.features[feature] = {text, origin};
    const auto supported = parse_release(word_after(line, "SupportedMaxVersion:"), origin);
    if (supported && deployment.releases.empty()) deployment.add_release(*supported);
  });
}

}  // namespace kraftsim::tools
