// Threads take seeds in ascending order, so few parts exist at a time: one, and those that follow an unfinished run.
#include "sim/analysis/swarm/swarm_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {
namespace {

SwarmResult with_plan(SwarmResult empty, const SeedList& seeds) {
  ENSURE_EQ(empty.runs(), 0U);
  empty.planned = seeds.count();
  return empty;
}

}  // namespace

SwarmParts::SwarmParts(SeedList seeds, SwarmResult empty, bool stop_at_first)
    : PartList(seeds.count(), with_plan(std::move(empty), seeds)),
      seeds_(std::move(seeds)),
      stop_at_first_(stop_at_first) {}

void SwarmParts::add(SwarmPart part) {
  const Positions positions = part.positions;
  if (positions.first >= positions.end || positions.end > seeds_.count() || part.result.runs() != positions.count() ||
      part.result.last != seeds_.at(positions.end - 1)) {
    throw std::invalid_argument("its seeds are not part of this swarm");
  }
  const std::uint64_t new_seeds = count_missing(positions);
  if (new_seeds == 0) return;
  if (new_seeds < positions.count()) {
    throw std::invalid_argument(fmt::format("some of its seeds {} are in another part too; divide a swarm in one way",
                                            line(seeds_.slice({positions.first, positions.end - 1}))));
  }
  const auto is_fatal = [&](const SwarmFailure& failure) { return failure.is_fatal(empty().allow_known_bugs); };
  const bool ends_swarm = stop_at_first_ && std::ranges::any_of(part.result.failures, is_fatal);
  insert(std::move(part), ends_swarm);
}

SwarmResult run_missing(SwarmParts& parts, Positions wanted, int jobs, const SwarmOptions& options,
                        const std::function<void(const SwarmPart&)>& on_run) {
  ENSURE_EQ(parts.stops_at_first(), options.stop_at_first);
  std::vector<SeedRange> gaps;
  for (const Positions& gap : parts.missing(wanted)) gaps.push_back({gap.first, gap.end - 1});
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
