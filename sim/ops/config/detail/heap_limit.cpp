// Source: the manual of the `java` command.
#include "sim/ops/config/detail/heap_limit.hpp"

#include <algorithm>
#include <initializer_list>

#include <fmt/format.h>

#include "sim/ops/config/detail/byte_sizes.hpp"
#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools {
namespace heap_limit {
namespace {

/// The size in the last option that has one of the prefixes.
std::optional<Sourced<std::int64_t>> last_size(const JvmOptions& options,
                                               std::initializer_list<std::string_view> prefixes) {
  std::optional<Sourced<std::int64_t>> size;
  for (const auto& [text, origin] : options) {
    for (const std::string& option : containers::split_words(text)) {
      const auto* prefix =
          std::ranges::find_if(prefixes, [&](std::string_view each) { return option.starts_with(each); });
      if (prefix == prefixes.end()) continue;
      size.reset();
      if (const auto bytes = binary_size(option.substr(prefix->size()))) size = Sourced<std::int64_t>{*bytes, origin};
    }
  }
  return size;
}

}  // namespace
}  // namespace heap_limit

void check_heap(const JvmOptions& options, std::optional<std::int64_t> limit, NodeRuntime& runtime) {
  constexpr std::int64_t kMebibyte = 1 << 20;
  auto heap = heap_limit::last_size(options, {"-Xmx", "-XX:MaxHeapSize="});
  if (!heap) heap = heap_limit::last_size(options, {"-Xms", "-XX:InitialHeapSize="});
  if (!heap || limit.value_or(0) == 0 || heap->value < *limit) return;
  runtime.ignore(fmt::format("a JVM heap of {} MiB does not fit in its container's memory limit of {} MiB, so the node "
                             "can be OOM-killed at any time",
                             heap->value / kMebibyte, *limit / kMebibyte),
                 heap->origin, kWithholdsPass);
}

}  // namespace kraftsim::tools
