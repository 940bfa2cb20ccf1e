// One entry of a structured log or of a collector's export, reduced to the fields that matter.
// JSON lines, JSON documents and CSV files share these field names.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/incident/logs/time_zone.hpp"

namespace kraftsim::incident {

enum class Field : std::uint8_t {
  kMessage,
  kTime,
  kLevel,
  kLogger,
  kContext,  // the prefix in brackets, if a collector has removed it from the message
  kTrace,
  kExceptionClass,
  kExceptionMessage,
  kSource,  // a pod, a container or a host
  kFile,
};

struct FieldName {
  Field field{};
  int rank = 0;  // of several names for one field, the highest counts; 0: the name is unknown
};
/// `key` may be a path such as "kubernetes.pod.name". `parent` is the key of the enclosing object.
[[nodiscard]] FieldName field_named(std::string_view parent, std::string_view key);

/// Holds the value of the highest rank for each field.
class Row {
 public:
  void clear();
  /// Of equal names, the one at the least depth counts.
  void set(FieldName name, std::string_view value, int depth = 0);
  /// Takes the fields of a nested object.
  void add_nested(const Row& nested);

  [[nodiscard]] bool has(Field field) const { return slot(field).rank > 0; }
  [[nodiscard]] std::string_view get(Field field) const { return slot(field).value; }
  [[nodiscard]] const std::optional<Timestamp>& stamp() const { return stamp_; }
  /// The message is a whole line of the application, and not a field of a structured log.
  [[nodiscard]] bool is_raw() const;
  /// Tells apart the processes in one export. Empty if the row names none.
  [[nodiscard]] std::string source() const;

 private:
  struct Slot {
    std::string value;
    int rank = 0;
  };
  [[nodiscard]] const Slot& slot(Field field) const { return slots_.at(static_cast<std::size_t>(field)); }

  std::array<Slot, static_cast<std::size_t>(Field::kFile) + 1> slots_{};
  std::optional<Timestamp> stamp_;
};

/// Adds the fields of the JSON object at the start of `text`, which may have been cut.
void scan_json(std::string_view text, Row& row);

}  // namespace kraftsim::incident
