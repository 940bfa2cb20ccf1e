// Reads the CSV files and JSON documents that log collectors export, one entry at a time.
// It must not know what a message means.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/incident/logs/detail/log_files.hpp"
#include "sim/ops/incident/logs/row.hpp"

namespace kraftsim::incident {

/// Receives an entry with its line, or with its position if several entries share a line.
using RowHandler = std::function<void(const Row&, std::uint32_t)>;

/// The separator, if the text begins with a header that names a column of messages.
[[nodiscard]] std::optional<char> csv_separator(std::string_view start);
/// Returns why the rest was not read, or an empty text.
[[nodiscard]] std::string read_csv(const Chunks& text, char separator, const RowHandler& handler);

/// Whether the text begins with JSON that has many entries in one value, or one entry on many lines.
[[nodiscard]] bool is_json_document(std::string_view start);
/// Returns why the rest was not read, or an empty text.
[[nodiscard]] std::string read_json_document(const Chunks& text, const RowHandler& handler);

}  // namespace kraftsim::incident
