// The readers of CSV and JSON exports accept any bytes, and find the same entries however the input is divided.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/incident/logs/detail/exports.hpp"

namespace {

namespace incident = kraftsim::incident;

/// The entries, followed by the reason why the rest was not read.
std::vector<std::string> read_export(std::string_view text, std::size_t chunk_size) {
  std::string_view rest = text;
  const incident::Chunks chunks = [&] {
    const std::string_view chunk = rest.substr(0, chunk_size);
    rest.remove_prefix(chunk.size());
    return chunk;
  };
  std::vector<std::string> found;
  const incident::RowHandler add = [&](const incident::Row& row, std::uint32_t line) {
    found.push_back(std::to_string(line));
    found.emplace_back(row.get(incident::Field::kMessage));
    found.emplace_back(row.get(incident::Field::kTime));
    found.push_back(row.source());
  };
  if (incident::is_json_document(text)) {
    found.push_back(incident::read_json_document(chunks, add));
  } else if (const auto separator = incident::csv_separator(text)) {
    found.push_back(incident::read_csv(chunks, *separator, add));
  }
  return found;
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's entry point
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::size_t kLongestChunk = 7;
  const std::string text(data, data + size);
  const std::vector<std::string> whole = read_export(text, size);
  if (whole != read_export(text, 1 + (size % kLongestChunk))) std::abort();
  return whole.empty() ? -1 : 0;  // an input that is not an export stays out of the corpus
}
