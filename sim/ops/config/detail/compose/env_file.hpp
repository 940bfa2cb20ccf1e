// The variable files of Compose: `.env` and those named by `env_file`.
// Their syntax differs from both Java properties and the shell.
#pragma once

#include <cstdint>

#include "sim/ops/config/detail/compose/interpolation.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools::compose {

enum class EnvFormat : std::uint8_t {
  kCompose,  // quotes, escapes, comments and interpolation
  kRaw,      // NAME=value, taken literally
};

/// Adds the file's variables to `variables`. Interpolation consults `outer` first, then `variables`. Throws FileError.
void read_env_file(const InputText& file, EnvFormat format, const Lookup& outer, Variables& variables,
                   ExpansionBudget& budget);

}  // namespace kraftsim::tools::compose
