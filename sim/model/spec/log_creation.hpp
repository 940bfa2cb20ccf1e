// The default service times broker.create_log and broker.create_logs. Both metadata modes use the same LogManager.
// They come from LeaderAndIsr for new topics of one and of ten partitions; see the profile loopback-kafka-3.9.1.
#pragma once

#include <chrono>

namespace kraftsim::cluster {

inline constexpr std::chrono::microseconds kCreateLogTime{6700};
inline constexpr std::chrono::microseconds kCreateLogsTime{4900};

}  // namespace kraftsim::cluster
