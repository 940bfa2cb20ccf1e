// The pairing of identifiers must not hide one that Kafka reuses from an earlier step.
#include "sim/model/kafka_engine/detail/differential/id_map.hpp"

#include <doctest/doctest.h>

#include "tests/core/metadata/fixtures.hpp"

namespace kraft::differential {

TEST_CASE("a new broker epoch is paired only with another new one") {
  const auto registration = [](int epoch) {
    return MetadataRecords{RegisterBrokerRecord{.broker_id = NodeId(101), .broker_epoch = BrokerEpoch(epoch)}};
  };
  const Ref<Image> before = metadata::testing::after(share<Image>(), registration(3));
  const auto are_equal = [&](int native_epoch, int kafka_epoch) {
    const Outcome native{.records = registration(native_epoch)};
    Outcome kafka{.records = registration(kafka_epoch)};
    IdMap(*before).to_native(native, kafka);
    return kafka.records == native.records;
  };
  CHECK(are_equal(8, 9));
  CHECK(are_equal(3, 3));
  CHECK_FALSE(are_equal(8, 3));
  CHECK_FALSE(are_equal(3, 9));
}

}  // namespace kraft::differential
