// Threads take seeds in ascending order, so few parts exist at a time: one, and those that follow an unfinished run.
#include "sim/swarm/swarm_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {

SwarmParts::SwarmParts(SeedList seeds, SwarmResult empty, bool stop_at_first)
    : seeds_(std::move(seeds)), empty_(std::move(empty)), stop_at_first_(stop_at_first), end_(seeds_.count()) {
  ENSURE_EQ(empty_.runs(), 0U);
  empty_.planned = seeds_.count();
}

void SwarmParts::add(SwarmPart part) {
  const SeedPositions positions = part.positions;
  if (positions.first >= positions.end || positions.end > seeds_.count() || part.result.runs() != positions.count() ||
      part.result.last != seeds_.at(positions.end - 1)) {
    throw std::invalid_argument("its seeds are not part of this swarm");
  }
  std::uint64_t new_seeds = 0;
  for (const SeedPositions& gap : missing(positions)) new_seeds += gap.count();
  if (new_seeds == 0) return;
  if (new_seeds < positions.count()) {
    throw std::invalid_argument(fmt::format("some of its seeds {} are in another part too; divide a swarm in one way",
                                            line(seeds_.slice({positions.first, positions.end - 1}))));
  }
  const auto is_fatal = [&](const SwarmFailure& failure) { return failure.is_fatal(empty_.allow_known_bugs); };
  if (stop_at_first_ && std::ranges::any_of(part.result.failures, is_fatal)) {
    end_ = positions.end;
    parts_.erase(parts_.lower_bound(end_), parts_.end());
  }
  const auto join_next = [&](auto earlier) {
    const auto later = std::next(earlier);
    if (later == parts_.end() || later->first != earlier->second.positions.end) return;
    earlier->second.positions.end = later->second.positions.end;
    earlier->second.result.append(later->second.result);
    parts_.erase(later);
  };
  const auto added = parts_.emplace(positions.first, std::move(part)).first;
  join_next(added);
  if (added != parts_.begin()) join_next(std::prev(added));
}

std::vector<SwarmPart> SwarmParts::take() {
  std::vector<SwarmPart> all;
  all.reserve(parts_.size());
  for (auto& [first, part] : std::exchange(parts_, {})) all.push_back(std::move(part));
  return all;
}

std::vector<SeedPositions> SwarmParts::missing(SeedPositions wanted) const {
  std::vector<SeedPositions> gaps;
  wanted.end = std::min(wanted.end, end_);
  for (const auto& [first, part] : parts_) {
    if (part.positions.end <= wanted.first || first >= wanted.end) continue;
    if (first > wanted.first) gaps.push_back({wanted.first, first});
    wanted.first = part.positions.end;
  }
  if (wanted.first < wanted.end) gaps.push_back(wanted);
  return gaps;
}

SwarmResult SwarmParts::sum() const {
  SwarmResult total = empty_;
  for (const auto& [first, part] : parts_) total.append(part.result);
  return total;
}

SwarmResult run_missing(SwarmParts& parts, SeedPositions wanted, int jobs, const SwarmOptions& options,
                        const std::function<void(const SwarmPart&)>& on_run) {
  ENSURE_EQ(parts.stops_at_first(), options.stop_at_first);
  std::vector<SeedRange> gaps;
  for (const SeedPositions& gap : parts.missing(wanted)) gaps.push_back({gap.first, gap.end - 1});
  if (gaps.empty()) return parts.sum();
  const SeedList positions = SeedList::of(std::move(gaps));
  std::optional<external::EngineError> engine_error;
  Mutex mutex;  // of `parts`, `engine_error` and `on_run`
  Workers workers(positions.count(), options.keep_going);
  workers.work(jobs, [&](std::uint64_t number) {
    const std::uint64_t position = positions.at(number);
    const std::uint64_t seed = parts.seeds().at(position);
    std::optional<SwarmResult> result;
    try {
      result = run_swarm_seed(seed, options, [&] { return workers.keep_going(); });
    } catch (const external::EngineError& error) {
      workers.interrupt();
      const std::lock_guard lock(mutex);
      if (error.kind() != external::EngineError::Kind::kInterrupted && !engine_error) {
        engine_error.emplace(error.kind(), fmt::format("seed {}: {}", seed, error.what()));
      }
    }
    if (!result) return;
    const SwarmPart one{.positions = {position, position + 1}, .result = *std::move(result)};
    const std::lock_guard lock(mutex);
    parts.add(one);
    if (parts.end() == position + 1) workers.end_after(number);
    on_run(one);
  });
  SwarmResult total = parts.sum();
  total.engine_error = engine_error;
  total.interrupted = workers.interrupted() && !engine_error;
  return total;
}

}  // namespace kraftsim::scenario
