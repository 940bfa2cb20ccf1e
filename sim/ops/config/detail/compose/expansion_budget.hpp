// Bounds the work and memory that references in an orchestrator's files can cause: variables, `extends`, `include`,
// ConfigMaps and replicas all multiply their input.
#pragma once

#include <cstddef>
#include <cstdint>

#include <fmt/format.h>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/limits.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {

class ExpansionBudget {
 public:
  /// Accounts for one value of this size. Throws FileError once the total exceeds the limit.
  void charge(std::size_t bytes, const Origin& origin) {
    used_ += static_cast<std::int64_t>(bytes + origin.source.size()) + kBytesPerValue;
    if (used_ <= kMaxYamlBytes) return;
    throw FileError(fmt::format("{}: variables, references and replicas expand to more than the limit of {} MiB",
                                origin.text(), kMaxYamlBytes >> 20));
  }

  /// Accounts for a copy of a container.
  void charge(const Container& container) {
    charge(container.name.size() + container.image.size() + container.hostname.size(), container.origin);
    for (const auto& [name, value] : container.environment) charge(name.size() + value.size(), container.origin);
    for (const auto* words : {&container.entrypoint, &container.command, &container.hosts}) {
      for (const std::string& word : *words) charge(word.size(), container.origin);
    }
  }

 private:
  static constexpr std::int64_t kBytesPerValue = 64;
  std::int64_t used_ = 0;
};

}  // namespace kraftsim::tools
