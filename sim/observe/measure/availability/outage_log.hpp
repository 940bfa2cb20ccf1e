// Sums up changes of partition conditions. Both measures come from the same changes: the outages of acks=all writes,
// and the parts of them in which no leader was available.
#pragma once

#include <map>
#include <tuple>

#include "sim/observe/measure/availability/availability.hpp"
#include "sim/observe/measure/availability/unserved_stretch.hpp"

namespace kraftsim::measure {

[[nodiscard]] inline bool lacks_available_leader(std::optional<PartitionCondition> condition) {
  return condition == PartitionCondition::kNoLeader || condition == PartitionCondition::kLeaderUnavailable;
}

/// Keeps the first `most` of both, in ascending order.
void add_topics(std::vector<std::string>& topics, const std::vector<std::string>& others, std::size_t most);

struct OutageProgress {
  std::optional<PartitionCondition> condition{};  // none: available
  bool is_still_served = false;  // by a former leader, for the clients that have not refreshed their metadata
  Time from{};
  Time condition_from{};
  Time unserved_from{};
  std::array<Duration, kPartitionConditions> spent{};
};

struct AvailabilityResult {
  Availability availability{};              // with times since the beginning
  std::vector<UnservedStretch> unserved{};  // with simulation times
  Duration unserved_sum{};                  // over all partitions; it saturates
};

class OutageLog {
 public:
  struct Affected {
    std::int64_t partitions;
    std::int32_t replicas;
    std::int32_t min_isr;
    const std::vector<std::string>& topics;  // empty unless results name them
  };

  explicit OutageLog(bool keeps_samples) : keeps_samples_(keeps_samples) {}

  void begin(Time at) { began_ = at; }
  [[nodiscard]] Time began() const { return began_; }
  void add_partitions(std::int64_t partitions) { partitions_ += partitions; }
  void set_controller_view(std::int64_t offline, bool is_withheld) {
    controller_offline_ = offline;
    is_withheld_ = is_withheld;
  }
  void enter(OutageProgress& outage, std::optional<PartitionCondition> condition, Affected affected, Time now);
  void set_still_served(OutageProgress& outage, bool is_served, std::int64_t partitions) {
    if (std::exchange(outage.is_still_served, is_served) != is_served)
      still_served_ += is_served ? partitions : -partitions;
  }
  void add_loss(LossCause cause, Affected affected, Time now);
  /// The present conditions last for this interval.
  void pass(Time from, Time to);
  /// Outages that end after this call are reported as open.
  void end_run(Time now);
  [[nodiscard]] AvailabilityResult finish(Time now) &&;

 private:
  /// The buckets of the start and the end, whether the outage is open, its condition, the replicas and the min ISR.
  using OutageKey = std::tuple<std::int64_t, std::int64_t, bool, PartitionCondition, std::int32_t, std::int32_t>;

  void add_outage(const OutageProgress& progress, Affected affected, Time now);
  void add_sample(Time now);
  void end_waits(Time now);

  bool keeps_samples_;
  Time began_ = kraft::kNever;
  bool has_ended_ = false;
  std::int64_t partitions_ = 0;
  std::int64_t controller_offline_ = 0;
  bool is_withheld_ = false;  // the brokers lack changes that the controller has committed
  AvailabilitySample counts_;
  std::int64_t still_served_ = 0;
  Time served_since_ = kraft::kNever;  // offline partitions have been served without interruption
  std::int64_t unserved_ = 0;
  std::map<Time, std::int64_t> ended_waits_;  // at this instant: partitions by the start of their wait
  std::map<OutageKey, PartitionOutage> outages_;
  std::map<std::tuple<LossCause, std::int32_t, std::int32_t>, PartitionLoss> losses_;
  AvailabilityResult result_{.availability = {.controller_offline = 0}};
};

}  // namespace kraftsim::measure
