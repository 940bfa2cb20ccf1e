// Builds the Start operation from a node's configuration and disk.
// Settings go under Kafka's own keys, and an engine ignores those that its release lacks.
#pragma once

#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kafka_engine/protocol.hpp"
#include "sim/model/kafka_engine/record_codec.hpp"

namespace kraftsim::external {

[[nodiscard]] FieldWriter start_request(const NodeStart& start, const kraft::raft::Durable& disk, RecordCodec& codec);

}  // namespace kraftsim::external
