// The output of `kafka-metadata-quorum describe`, --status or --replication, read back: who votes and who does not.
// (quorum.hpp writes the same.)
#pragma once

#include <vector>

#include "sim/ops/input_text.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Kafka up to 3.8 prints ids alone; later, voters of kraft.version 1 have directories. Throws FileError.
[[nodiscard]] DescribedQuorum read_quorum_output(const std::vector<InputText>& files);

}  // namespace kraftsim::tools
