// What a Dockerfile adds to its base image, as far as that can be told without running it.
// The effects of RUN and the contents of the base image stay unknown.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/ops/config/detail/compose/project_files.hpp"
#include "sim/ops/config/detail/compose/service.hpp"

namespace kraftsim::tools::compose {

struct BuiltImage {
  struct Copy {
    std::filesystem::path source{};
    std::string target{};
    Origin origin{};
  };
  Text base{};
  Variables environment{};
  std::optional<Command> entrypoint{};
  std::optional<Command> command{};
  std::vector<Copy> copies{};
  std::string working_directory{};    // empty: that of the base image
  std::optional<Origin> first_run{};  // of a RUN instruction, whose effect is unknown
};

/// Nothing if the Dockerfile is absent or has no FROM. Throws FileError.
[[nodiscard]] std::optional<BuiltImage> read_build(const Build& build, ProjectFiles& files);

}  // namespace kraftsim::tools::compose
