// Compares the configuration and the event counts of each variant with those of the baseline.
// A difference in counts is reported only if it is statistically significant.
#include "sim/report/sweep/trade_offs.hpp"

#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

/// How often something happens in a run, on average.
struct Rates {
  double baseline = 0;
  double design = 0;
};
/// None unless it happens more often under the design, and that is more than chance.
template <class Count> std::optional<Rates> more_often(const Summary& baseline, const Summary& design, Count count) {
  const measure::Pairs pairs = pairs_by(baseline.values, design.values, [&](const RunValues& run) {
    return measure::RunValue{static_cast<double>(run.*count)};
  });
  std::vector<double> more;
  Rates rates;
  for (std::size_t i = 0; i < pairs.baseline.size(); ++i) {
    more.push_back(pairs.design[i] - pairs.baseline[i]);
    rates.baseline += pairs.baseline[i] / static_cast<double>(pairs.baseline.size());
    rates.design += pairs.design[i] / static_cast<double>(pairs.baseline.size());
  }
  const auto interval = measure::estimate(more);
  return interval && interval->low > 0 ? std::optional(rates) : std::nullopt;
}

/// How long a side waits until it replaces a controller that it does not hear.
kraft::Duration patience(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  return side.coordination == cluster::Coordination::kKraft
             ? kraft_host::controller_config(spec, spec.coordinators.front()).raft.fetch_timeout
             : zookeeper::broker_config(spec.brokers.front().config).session_timeout;
}

/// How long KRaft's controllers wait until they fence a broker that they do not hear.
kraft::Duration patience_with_brokers(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  return kraft_host::controller_config(spec, spec.coordinators.front()).broker_session_timeout;
}

struct Voters {
  std::int64_t all = 0;
  std::string rack;  // that has the most of them
  std::int64_t in_rack = 0;
  std::vector<std::string> to_the_limit{};  // racks: without one of these, no further voter may fail
  [[nodiscard]] std::int64_t to_spare() const { return (all - 1) / 2; }
};
Voters voters_of(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  Voters voters{.all = std::ssize(spec.coordinators) - spec.observers, .rack = {}};
  std::map<std::string, std::int64_t> racks;
  for (std::int64_t i = 0; i < voters.all; ++i) {
    const auto& rack = spec.coordinators[static_cast<std::size_t>(i)].rack;
    if (rack) ++racks[*rack];
  }
  for (const auto& [rack, count] : racks) {
    if (count > 1 && count == voters.to_spare()) voters.to_the_limit.push_back(rack);
    if (count <= voters.in_rack) continue;
    voters.rack = rack;
    voters.in_rack = count;
  }
  return voters;
}

}  // namespace

std::string baseline_of(const std::vector<std::string>& names) {
  return names.front() == "baseline" ? "the baseline" : names.front();
}

std::vector<std::string> to_be_weighed(const std::vector<Summary>& sides, const std::vector<std::string>& names) {
  const Side& baseline = *sides.front().side;
  std::vector<std::string> sentences;
  for (std::size_t i = 1; i < sides.size(); ++i) {
    const Side& side = *sides[i].side;
    if (side.coordination != baseline.coordination || side.coordination == cluster::Coordination::kMigration) continue;
    const Voters mine = voters_of(side);
    const Voters theirs = voters_of(baseline);
    if (mine.all != theirs.all) {
      sentences.push_back(fmt::format("{} tolerates the loss of {} of {} voters; {} tolerates {} of {}.", names[i],
                                      mine.to_spare(), mine.all, baseline_of(names), theirs.to_spare(), theirs.all));
      if (!mine.to_the_limit.empty() && theirs.in_rack < theirs.to_spare()) {
        sentences.push_back(fmt::format("After losing rack {}, {} cannot tolerate another voter failure.",
                                        fmt::join(mine.to_the_limit, " or "), names[i]));
      }
    }
    if (2 * mine.in_rack >= mine.all && 2 * theirs.in_rack < theirs.all) {
      sentences.push_back(fmt::format("{} has {} of {} voters in rack {} and loses its quorum if that rack fails.",
                                      names[i], mine.in_rack, mine.all, mine.rack));
    }
    if (patience(side) < patience(baseline)) {
      sentences.push_back(
          fmt::format("{} has a controller timeout of {} ({}: {}), so a pause may cause a false failover; 'kraftsim "
                      "tune' estimates how often.",
                      names[i], duration_text(patience(side).count()), baseline_of(names),
                      duration_text(patience(baseline).count())));
    }
    const bool kraft = side.coordination == cluster::Coordination::kKraft;
    if (const auto rates = more_often(sides.front(), sides[i], &RunValues::failovers)) {
      sentences.push_back(fmt::format("{} averages {} failovers per run ({}: {}).", names[i], mean_text(rates->design),
                                      baseline_of(names), mean_text(rates->baseline)));
    }
    if (const auto rates = more_often(sides.front(), sides[i], &RunValues::live_brokers_fenced)) {
      sentences.push_back(fmt::format("{} {} an average of {} running brokers per run ({}: {}).", names[i],
                                      kraft ? "fences" : "deregisters", mean_text(rates->design), baseline_of(names),
                                      mean_text(rates->baseline)));
    } else if (kraft && patience_with_brokers(side) < patience_with_brokers(baseline)) {
      sentences.push_back(fmt::format(
          "{} has a broker.session.timeout.ms of {} ({}: {}), so it may fence a broker that is only paused.", names[i],
          duration_text(patience_with_brokers(side).count()), baseline_of(names),
          duration_text(patience_with_brokers(baseline).count())));
    }
  }
  return sentences;
}

}  // namespace kraftsim::report
