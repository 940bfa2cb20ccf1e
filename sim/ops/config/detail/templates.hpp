// Recognises Go, Jinja and ERB templates, which must be rendered before they describe a cluster.
// No template is evaluated.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/config/origin.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {

/// Whether the text contains "{{ ... }}", "{% ... %}" or "<% ... %>".
[[nodiscard]] bool has_template_syntax(std::string_view text);

/// The first line with template syntax that is neither in a comment nor in a quoted string.
[[nodiscard]] std::optional<Origin> find_template_syntax(const InputText& file);

/// The message of the FileError for a template.
[[nodiscard]] std::string template_error(const Origin& origin);

}  // namespace kraftsim::tools
