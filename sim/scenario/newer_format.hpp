// Distinguishes metadata that a newer Kafka wrote from corrupt metadata. A batch with a valid checksum is intact, even
// if this build cannot decode it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/protocol/record_batch.hpp"

namespace kraftsim::scenario {

/// "`subject` is newer than this kraftsim".
[[nodiscard]] std::string newer_than_kraftsim(std::string_view subject);

// The following functions describe what is newer. They return an empty string if nothing is.

/// `record` must come from a batch with a valid checksum.
[[nodiscard]] std::string newer_record(const kraft::protocol::DefaultRecord& record, bool is_control);
/// Examines the batches in `bytes`, up to the first corrupt one.
[[nodiscard]] std::string newer_batches(kraft::protocol::ByteSpan bytes);
[[nodiscard]] std::string newer_feature(std::string_view name, std::int16_t level);

}  // namespace kraftsim::scenario
