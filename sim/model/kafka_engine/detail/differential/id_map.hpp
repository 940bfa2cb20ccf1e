// Translates the values that each controller chooses itself: topic, ACL and token IDs, broker epochs and offsets.
// Steps are generated and outcomes are compared with the native controller's values.
#pragma once

#include <cstdint>
#include <map>

#include "sim/model/kafka_engine/differential/step.hpp"

namespace kraft::differential {

class IdMap {
 public:
  IdMap() = default;
  /// For two controllers that start from one image. Its IDs and epochs stand for themselves, so that neither side can
  /// reuse one where the other chooses a new one.
  explicit IdMap(const Image& shared);

  [[nodiscard]] Step to_kafka(Step step) const;
  /// Pairs the IDs that both outcomes introduce, and then rewrites Kafka's outcome.
  void to_native(const Outcome& native, Outcome& kafka);
  /// Notes the last offsets of both logs after a step.
  void align(Offset native, Offset kafka) { offsets_[native.value()] = kafka.value(); }

 private:
  struct Direction {
    std::map<Uuid, Uuid> ids{};
    std::map<std::int64_t, std::int64_t> broker_epochs{};
    std::map<std::string, std::string> token_ids{};
    std::map<Bytes, Bytes> hmacs{};
  };

  void pair(const MetadataRecord& native, const MetadataRecord& kafka);
  static void translate(const Direction& direction, const Type& type, std::string_view field, void* value);

  Direction to_kafka_;
  Direction to_native_;
  std::map<std::int64_t, std::int64_t> offsets_{{-1, -1}};
};

}  // namespace kraft::differential
