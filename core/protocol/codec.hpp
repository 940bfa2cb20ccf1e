// Kafka's bytes: numbers with the big end first, lengths as varints, tagged fields at the end (KIP-482). Only versions
// that are "flexible" in this sense are written and read: all that KRaft's nodes have ever spoken.
//
// A Reader that comes to something wrong says once what and where, and gives zeros from then on: whoever reads asks it
// at the end.
#pragma once

#include <bit>
#include <concepts>
#include <type_traits>

#include "core/base/check.hpp"
#include "core/protocol/type.hpp"

namespace kraft::protocol {

[[nodiscard]] constexpr std::uint64_t zigzag(std::int64_t value) {
  return (static_cast<std::uint64_t>(value) << 1U) ^ static_cast<std::uint64_t>(value >> 63);
}
/// Of a varint, in bytes.
[[nodiscard]] constexpr std::size_t unsigned_varint_size(std::uint64_t value) {
  return value < 0x80 ? 1 : static_cast<std::size_t>(std::bit_width(value) + 6) / 7;
}
[[nodiscard]] constexpr std::size_t varint_size(std::int64_t value) { return unsigned_varint_size(zigzag(value)); }

class Writer {
 public:
  void put(ByteSpan bytes) { out_.insert(out_.end(), bytes.begin(), bytes.end()); }
  template <std::integral T>
  void number(T value) {
    big_end_first(static_cast<std::uint64_t>(value), sizeof(T));
  }
  /// Seven bits a byte, the low ones first.
  void unsigned_varint(std::uint64_t value);
  /// 0, -1, 1, -2 … as 0, 1, 2, 3 …
  void varint(std::int64_t value) { unsigned_varint(zigzag(value)); }

  [[nodiscard]] std::size_t size() const { return out_.size(); }
  [[nodiscard]] Bytes take() { return std::move(out_); }

 private:
  void big_end_first(std::uint64_t value, std::size_t bytes);

  Bytes out_;
};

struct ReadError {
  std::size_t offset = 0;  // in what was given to read
  std::string what;
};

class Reader {
 public:
  explicit Reader(ByteSpan bytes) : bytes_(bytes) {}

  [[nodiscard]] const std::optional<ReadError>& error() const { return error_; }
  [[nodiscard]] std::size_t offset() const { return offset_; }
  [[nodiscard]] std::size_t left() const { return bytes_.size() - offset_; }
  /// Only the first counts. Nothing is left to read afterwards.
  void fail(std::string what);

  /// The next `size` bytes; none if there are fewer.
  ByteSpan take(std::size_t size);
  std::string text(std::size_t size);
  template <std::integral T>
  T number() {
    return static_cast<T>(big_end_first(sizeof(T)));
  }
  /// `bits`: 32 or 64, of the number that it may be.
  std::uint64_t unsigned_varint(unsigned bits = 32);
  std::int64_t varint(unsigned bits = 32) {
    const std::uint64_t value = unsigned_varint(bits);
    return static_cast<std::int64_t>(value >> 1U) ^ -static_cast<std::int64_t>(value & 1U);
  }

 private:
  std::uint64_t big_end_first(std::size_t bytes);

  ByteSpan bytes_;
  std::size_t offset_ = 0;
  std::optional<ReadError> error_;
};

/// Of what always takes as many bytes; 0 for the rest.
[[nodiscard]] constexpr std::size_t width_of(Type::Kind kind) {
  switch (kind) {
    case Type::Kind::kBool:
    case Type::Kind::kInt8: return 1;
    case Type::Kind::kInt16:
    case Type::Kind::kUint16:
    case Type::Kind::kError: return 2;
    case Type::Kind::kInt32: return 4;
    case Type::Kind::kInt64:
    case Type::Kind::kFloat64: return 8;
    case Type::Kind::kUuid: return 16;
    case Type::Kind::kString:
    case Type::Kind::kBytes:
    case Type::Kind::kRecords:
    case Type::Kind::kArray:
    case Type::Kind::kNullable:
    case Type::Kind::kStruct: break;
  }
  return 0;
}

[[nodiscard]] constexpr bool is_number(Type::Kind kind) { return width_of(kind) > 0 && kind != Type::Kind::kUuid; }

/// A number, in whichever width it lies in memory.
[[nodiscard]] inline std::int64_t number_at(const Type& type, const void* value) {
  const auto as = [value]<class T>(std::type_identity<T>) { return std::int64_t{*static_cast<const T*>(value)}; };
  switch (type.kind) {
    case Type::Kind::kBool: return as(std::type_identity<bool>());
    case Type::Kind::kInt8: return as(std::type_identity<std::int8_t>());
    case Type::Kind::kInt16: return as(std::type_identity<std::int16_t>());
    case Type::Kind::kUint16: return as(std::type_identity<std::uint16_t>());
    case Type::Kind::kInt32: return as(std::type_identity<std::int32_t>());
    case Type::Kind::kInt64: return as(std::type_identity<std::int64_t>());
    case Type::Kind::kFloat64: return std::bit_cast<std::int64_t>(*static_cast<const Float64*>(value));
    case Type::Kind::kError: return static_cast<std::int16_t>(*static_cast<const Error*>(value));
    case Type::Kind::kUuid:
    case Type::Kind::kString:
    case Type::Kind::kBytes:
    case Type::Kind::kRecords:
    case Type::Kind::kArray:
    case Type::Kind::kNullable:
    case Type::Kind::kStruct: break;
  }
  ENSURE(false, "it is no number");
  return 0;
}
/// A text, an id or a struct.
[[nodiscard]] bool is_empty(const Type& type, const void* value);
/// Whether a field with a tag can be left out.
[[nodiscard]] inline bool has_default(const Field& field, const void* value) {
  const Type& type = *field.type;
  if (type.size != nullptr) return type.size(value) == 0;
  return is_number(type.kind) ? number_at(type, value) == field.default_value : is_empty(type, value);
}

void write(Writer& out, const Type& type, const void* value, Version version);
/// Of what `write` makes, without making it.
[[nodiscard]] std::size_t size(const Type& type, const void* value, Version version);
/// `value`: empty, as it was made. `name`: of the field, for the message if it is wrong.
void read(Reader& in, const Type& type, void* value, Version version, std::string_view name, bool nullable = false);

/// Reads the message with this id to the end of `in`; fails if there is none, or not in this version.
void read_message(Reader& in, const NewMessage& into, std::int64_t id, Version version);

/// The size of a struct, field by field.
class StructSize {
 public:
  [[gnu::always_inline]] void add(const Field& field, const void* object, Version version) {
    if (!field.versions.contain(version)) return;
    const Type& type = *field.type;
    const void* const value = field.in(object);
    if (field.tag >= 0 && has_default(field, value)) return;
    std::size_t own = width_of(type.kind);
    if (type.kind == Type::Kind::kArray && width_of(type.element->kind) > 0) {
      const std::size_t count = type.size(value);
      own = unsigned_varint_size(count + 1) + count * width_of(type.element->kind);
    } else if (own == 0) {
      own = size(type, value, version);
    }
    bytes_ += own;
    if (field.tag < 0) return;
    bytes_ += unsigned_varint_size(static_cast<std::uint64_t>(field.tag)) + unsigned_varint_size(own);
    ++tagged_;
  }
  [[nodiscard]] constexpr std::size_t total() const { return bytes_ + unsigned_varint_size(tagged_); }

 private:
  std::size_t bytes_ = 0;
  std::size_t tagged_ = 0;
};

template <class Message, std::size_t... kField>
[[nodiscard, gnu::always_inline]] inline std::size_t size_of_fields(const Message& message,
                                                                    [[maybe_unused]] Version version,
                                                                    std::index_sequence<kField...> /*fields*/) {
  StructSize size;
  (size.add(kFields<Message>[kField], &message, version), ...);
  return size.total();
}

/// What `write` makes of a message takes so many bytes. The compiler sees its fields here, and a constant version,
/// which makes it fast: sizes of records are asked for all the time.
template <class Message>
[[nodiscard, gnu::always_inline]] inline std::size_t size_of(const Message& message, Version version) {
  return size_of_fields(message, version, std::make_index_sequence<kFields<Message>.size()>());
}

}  // namespace kraft::protocol
