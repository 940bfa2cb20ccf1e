// Finds the configuration keys that can move a limited metric, although the run records no reason that names them.
//
// A timeout that did not expire leaves no record, and yet a shorter one may end the outage. Neither does a delay such
// as a linger time. So the run is repeated with other values of each numeric key. The keys that improve it, and a few
// more seeds, become candidates; the counterfactual tests do not use those seeds.
#include <algorithm>
#include <chrono>
#include <list>
#include <set>
#include <utility>

#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/places.hpp"

namespace kraftsim::scenario {
namespace unrecorded_settings {
namespace {

constexpr std::int64_t kProbeFactor = 4;
/// In a single run, any change of the timing can look like an improvement.
constexpr std::uint64_t kProbeSeeds = 7;

/// One other value of a key. Its series points to its scenario, so it does not move.
struct Probe {
  Tried tried;
  Scenario scenario;
  Series series{};
};

/// A shorter time can shorten a wait, and a longer one can avoid an event that is counted.
std::set<std::int64_t> probe_values(const ValueRange& range, const Limit& limit) {
  std::set<std::int64_t> values;
  const bool is_time = range.is_time();
  const bool bounds_a_wait = !limit.is_too_low && !limit.expected.most;
  if (!is_time || !bounds_a_wait) values.insert(range.present * kProbeFactor);
  if (!is_time || !limit.is_too_low) values.insert(range.present / kProbeFactor);
  if (is_time && limit.expected.below) {
    values.insert(std::min<std::int64_t>(range.present, *limit.expected.below / std::chrono::milliseconds(1) * 9 / 10));
  }
  std::erase_if(values, [&](std::int64_t value) { return !range.admits(value); });
  return values;
}

/// The keys that detect failures come first, in case the budget does not suffice for all.
std::vector<Tried> probed_changes(const Document& document, const cluster::ClusterSpec& spec, const Explanation& result,
                                  const Limit& limit) {
  std::vector<cluster::KnownKey> keys = cluster::known_keys();
  std::ranges::stable_sort(keys, {}, [](const cluster::KnownKey& each) { return each.key.declared->purpose; });
  std::vector<Tried> changes;
  for (const cluster::KnownKey& known : keys) {
    const bool is_of_mode = known.coordination == spec.coordination || spec.coordination == Coordination::kMigration;
    const bool has_role = known.key.role != keys::Role::kBroker || !spec.brokers.empty();
    const auto range = range_of(known.key, largest_setting(spec, known.key.role, *known.key.declared));
    const std::vector<std::string> pointers = places_of(document, known.key);
    const auto is_candidate = [&](const std::string& pointer) {
      return is_changed(result.tried, pointer) || is_changed(result.defaults, pointer) || is_changed(changes, pointer);
    };
    if (!is_of_mode || !has_role || !range || known.key.declared->simulator_only) continue;
    if (std::ranges::all_of(pointers, is_candidate)) continue;
    for (const std::int64_t value : probe_values(*range, limit)) {
      changes.push_back(key_change(document, spec, known, value));
    }
  }
  return changes;
}

/// By how much the changed reruns are better in total; 0 unless that matters or makes the limit pass. The run
/// that is explained counts only while it is the only one: it may be an outlier, which any change improves.
double gain(const Limit& limit, const Series& unchanged, const Series& changed) {
  double total = 0;
  double size = 0;
  bool has_failed = false;
  bool still_fails = false;
  for (std::size_t i = changed.reruns.size() > 1 ? 1 : 0; i < std::min(unchanged.reruns.size(), changed.reruns.size());
       ++i) {
    const Rerun& after = changed.reruns[i];
    if (after.open && !unchanged.reruns[i].open) return 0;
    total += limit.excess(unchanged.reruns[i].value) - limit.excess(after.value);
    size += static_cast<double>(unchanged.reruns[i].value);
    still_fails = still_fails || after.outcome == Limit::Outcome::kFails;
    has_failed = has_failed || unchanged.reruns[i].outcome == Limit::Outcome::kFails;
  }
  return (has_failed && !still_fails) || total >= kEffectSize * size ? std::max(0.0, total) : 0;
}

}  // namespace
}  // namespace unrecorded_settings

void Explainer::add_unrecorded_settings(const Limit& limit) {
  using namespace unrecorded_settings;
  Series unchanged{.scenario = &scenario_, .enough = 0, .is_original = true};
  reruns_.extend({{.series = &unchanged, .size = kProbeSeeds}});
  const std::uint64_t affordable = kRerunBudget / 2 / std::max<std::uint64_t>(1, unchanged.work_per_rerun());
  std::list<Probe> probes;
  for (Tried& change : probed_changes(document_, scenario_.spec(result_.coordination), result_, limit)) {
    if (probes.size() == affordable) break;
    std::optional<Scenario> scenario = variant(change, /*with_pins=*/false);
    if (!scenario) continue;
    Probe& probe = probes.emplace_back(Probe{.tried = std::move(change), .scenario = *std::move(scenario)});
    probe.series = {.scenario = &probe.scenario, .enough = 0, .is_original = true};
  }
  const auto gain_of = [&](const Probe& probe) { return gain(limit, unchanged, probe.series); };
  for (const std::uint64_t size : {std::uint64_t{1}, kProbeSeeds}) {
    std::vector<Reruns::Request> requests;
    for (Probe& probe : probes) requests.push_back({.series = &probe.series, .size = size});
    reruns_.extend(requests);
    probes.remove_if([&](const Probe& probe) { return gain_of(probe) == 0; });
  }
  if (reruns_.is_interrupted()) return;
  probes.sort([&](const Probe& a, const Probe& b) { return gain_of(a) > gain_of(b); });
  for (Probe& probe : probes) {
    if (!is_changed(result_.defaults, probe.tried.changes.front().pointer) && !breaks_healthy_cluster(probe.scenario)) {
      result_.defaults.push_back(std::move(probe.tried));
    }
  }
}

}  // namespace kraftsim::scenario
