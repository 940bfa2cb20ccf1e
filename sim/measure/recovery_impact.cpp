// The table names only the worst episode of each kind; the timeline has the others.
#include "sim/measure/recovery_impact.hpp"

#include <fmt/format.h>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace {

std::optional<std::int64_t> nanoseconds_of(const std::optional<Duration>& length) {
  return length ? std::optional(length->count()) : std::nullopt;
}

void add_episode_clause(const Measures& measures, Kind kind, const char* activity, std::vector<std::string>& clauses) {
  const Entry* worst = nullptr;
  std::vector<NodeId> brokers;
  for (const Entry& entry : measures.story) {
    if (entry.kind != kind || (worst != nullptr && worst->open && !entry.open)) continue;
    if (worst != nullptr && entry.open && !worst->open) brokers.clear();
    if (worst == nullptr || std::pair(entry.open, entry.duration) > std::pair(worst->open, worst->duration))
      worst = &entry;
    brokers.push_back(entry.nodes.front());
  }
  if (worst == nullptr) return;
  const Duration length = worst->duration.value_or(Duration{});
  const std::string duration = worst->open ? until_the_end(measures.cut_short, length)
                                           : (brokers.size() == 1 ? "for " : "for up to ") + about(length);
  brokers = ascending(std::move(brokers));
  clauses.push_back(fmt::format("{} {} {} {}", cluster::names(brokers, measures.coordination),
                                brokers.size() == 1 ? "was" : "were", activity, duration));
}

}  // namespace

std::vector<std::string> recovery_effects(const Measures& measures) {
  std::vector<std::string> clauses;
  add_episode_clause(measures, Kind::kLogLoading, "loading logs", clauses);
  add_episode_clause(measures, Kind::kCatchUp, "catching up", clauses);
  return clauses;
}

std::vector<std::string> departure_effects(const Measures& measures) {
  const Entry* largest = nullptr;
  for (const Entry& entry : measures.story) {
    if (entry.kind == Kind::kLeftDuringRecovery && (largest == nullptr || entry.count > largest->count))
      largest = &entry;
  }
  if (largest == nullptr) return {};
  return {fmt::format("at {}, {}", about(largest->at.time_since_epoch()), largest->text)};
}

std::optional<std::int64_t> log_recovery_time(const Measures& measures, std::size_t /*row*/) {
  return nanoseconds_of(measures.recovery.log_recovery);
}

std::optional<std::int64_t> log_recovery_so_far(const Measures& measures, std::size_t row) {
  return measures.recovery.log_recovery_open ? log_recovery_time(measures, row) : std::nullopt;
}

std::optional<std::int64_t> catch_up_time(const Measures& measures, std::size_t /*row*/) {
  return nanoseconds_of(measures.recovery.catch_up);
}

/// A broker that is still loading its logs has its catch-up ahead of it.
std::optional<std::int64_t> catch_up_so_far(const Measures& measures, std::size_t row) {
  if (!measures.recovery.catch_up_open && !measures.recovery.log_recovery_open) return std::nullopt;
  return catch_up_time(measures, row).value_or(0);
}

}  // namespace kraftsim::measure
