// Long lists are rearranged so that they compress better: objects by column, and ascending times as their differences.
#include "sim/analysis/search/packing.hpp"

#include <zlib.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/check.hpp"
#include "core/protocol/base64.hpp"

namespace kraftsim::search {
namespace {

using scenario::Document;

// The only key of an object that stands for a list. No name that a user gives has a control character.
constexpr const char* kByColumn = "\001columns";
constexpr const char* kBySteps = "\001steps";
constexpr std::size_t kLongList = 8;

bool is_table(const Document::array_t& list) {
  const auto has_same_keys = [&](const Document& item) {
    const auto key = &Document::object_t::value_type::first;
    return item.is_object() && std::ranges::equal(item.get_ref<const Document::object_t&>(),
                                                  list.front().get_ref<const Document::object_t&>(), {}, key, key);
  };
  return !list.front().empty() && std::ranges::all_of(list, has_same_keys);
}

bool is_ascending(const Document::array_t& list) {
  std::int64_t previous = 0;
  return std::ranges::all_of(list, [&](const Document& item) {
    return item.is_number_integer() && std::exchange(previous, item.get<std::int64_t>()) <= item.get<std::int64_t>();
  });
}

void rearrange(Document& json) {
  if (json.is_array() && json.size() >= kLongList) {
    auto& list = json.get_ref<Document::array_t&>();
    if (is_ascending(list)) {
      for (std::size_t i = list.size() - 1; i > 0; --i)
        list[i] = list[i].get<std::int64_t>() - list[i - 1].get<std::int64_t>();
      json = Document{{kBySteps, std::move(json)}};
      return;
    }
    if (is_table(list)) {
      Document columns;
      for (Document& row : list) {
        for (auto& [key, cell] : row.get_ref<Document::object_t&>()) columns[key].push_back(std::move(cell));
      }
      json = Document{{kByColumn, std::move(columns)}};
    }
  }
  if (json.is_structured()) std::for_each(json.begin(), json.end(), rearrange);
}

void restore_lists(Document& json) {
  if (!json.is_structured()) return;
  std::for_each(json.begin(), json.end(), restore_lists);
  if (json.contains(kBySteps)) {
    json = Document(std::move(json[kBySteps]));
    std::uint64_t sum = 0;
    for (Document& step : json) step = sum += step.get<std::uint64_t>();
  } else if (json.contains(kByColumn)) {
    Document rows;
    for (auto& [key, cells] : json[kByColumn].get_ref<Document::object_t&>()) {
      for (std::size_t row = 0; row < cells.size(); ++row) rows[row][key] = std::move(cells[row]);
    }
    json = std::move(rows);
  }
}

}  // namespace

std::string packed(Document document) {
  rearrange(document);
  const std::vector<std::uint8_t> plain = Document::to_cbor(document);
  uLongf size = compressBound(plain.size());
  kraft::protocol::Bytes bytes(size);
  // tidy: allow(pointer-cast) because zlib has its own type for a byte
  const int status = compress(reinterpret_cast<Bytef*>(bytes.data()), &size, plain.data(), plain.size());
  ENSURE_EQ(status, Z_OK);
  bytes.resize(size);
  return std::to_string(plain.size()) + ' ' + kraft::protocol::to_base64(bytes);
}

std::optional<Document> unpacked(std::string_view line) {
  constexpr std::size_t kHighestRatio = 1032;  // of zlib
  uLongf size = 0;
  std::from_chars(line.data(), line.data() + line.size(), size);
  const auto bytes = kraft::protocol::from_base64(line.substr(line.find(' ') + 1));
  if (!bytes || size > kHighestRatio * bytes->size()) return std::nullopt;
  std::string plain(size, '\0');  // libc++ has no char_traits for the bytes of a vector, which the parser needs
  // tidy: allow(pointer-cast) because zlib has its own type for a byte
  auto* const target = reinterpret_cast<Bytef*>(plain.data());
  // tidy: allow(pointer-cast) because zlib has its own type for a byte
  const auto* const compressed = reinterpret_cast<const Bytef*>(bytes->data());
  if (uncompress(target, &size, compressed, bytes->size()) != Z_OK) return std::nullopt;
  plain.resize(size);
  Document document = Document::from_cbor(plain);
  restore_lists(document);
  return document;
}

}  // namespace kraftsim::search
