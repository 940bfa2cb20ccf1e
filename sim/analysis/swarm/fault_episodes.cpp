// Each episode has a time slot that also covers the longest wait for its condition, so episodes cannot overlap.
#include "sim/analysis/swarm/fault_episodes.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/scenario/failure_rate.hpp"

namespace kraftsim::scenario {
namespace fault_episodes {
namespace {

using kraft::Duration;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::int64_t kMostEpisodes = 3;
/// Every fault of an episode checks the condition before the first is injected.
constexpr Duration kFirstFaultDelay = milliseconds(100);

/// Long enough to outlast the timeouts after which a broker is fenced or leaves the ISR.
Duration longest_fault(const cluster::ClusterSpec& spec) {
  Duration longest = seconds(60);
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      for (const char* key :
           {keys::kBrokerSessionTimeout.name, keys::kZookeeperSessionTimeout.name, keys::kReplicaLagTimeMax.name}) {
        const auto set = node.config.find(key);
        if (set != node.config.end()) longest = std::max<Duration>(longest, 2 * milliseconds(set->second));
      }
    }
  }
  return std::min<Duration>(longest, std::chrono::hours(1));
}

Duration fault_length(Dice& dice, const cluster::ClusterSpec& spec) {
  const Duration most = dice.weighted<Duration>({{seconds(4), 1}, {seconds(16), 1}, {longest_fault(spec), 2}});
  return dice.in_ms(most / 4, most);
}

const DomainFaultType& choose_type(Dice& dice, const std::vector<DomainFaultType>& types) {
  std::uint64_t total = 0;
  for (const DomainFaultType& type : types) total += type.use.weight;
  std::uint64_t left = dice.rng().below(total);
  std::size_t index = 0;
  while (left >= types[index].use.weight) left -= types[index++].use.weight;
  return types[index];
}

/// The kinds of domain are equally likely, so that many brokers do not crowd out the quorum.
const FailureDomain& choose_domain(Dice& dice, std::vector<const FailureDomain*> domains) {
  std::set<FailureDomain::Kind> kinds;
  for (const FailureDomain* domain : domains) kinds.insert(domain->kind);
  const FailureDomain::Kind kind = *std::next(kinds.begin(), dice.one_to(std::ssize(kinds)) - 1);
  std::erase_if(domains, [&](const FailureDomain* domain) { return domain->kind != kind; });
  return *domains[dice.rng().below(domains.size())];
}

class EpisodeWriter {
 public:
  EpisodeWriter(std::uint64_t seed, const cluster::ClusterSpec& spec, const FaultChoices& choices,
                const FaultSearchSettings& settings)
      : dice_(seed, "swarm file"), spec_(spec), choices_(choices), settings_(settings) {}

  GeneratedFaults write(Duration spread, std::optional<Extension> extension) && {
    const bool rolls = choices_.rolls && (choices_.types.empty() || dice_.chance(1, 6));
    const std::int64_t episodes = choices_.types.empty() ? 1 : dice_.one_to(kMostEpisodes);
    for (std::int64_t i = 0; i < episodes; ++i) {
      begins_ += dice_.in_ms(seconds(2), std::max<Duration>(seconds(10), spread / episodes));
      // During a migration its operator restarts brokers, so they are rarely all in sync.
      waits_ = i > 0 && !spec_.brokers.empty() && spec_.coordination != cluster::Coordination::kMigration;
      episode_ = static_cast<std::size_t>(i);
      const bool is_extended = extension && extension->episode == episode_;
      if (is_extended) extension_ = extension->by;
      // A roll comes last, because its duration is not known.
      const Duration length = rolls && i + 1 == episodes ? add_roll() : add_failures(failures(), Duration{});
      begins_ += length + (waits_ ? 2 : 1) * settings_.settle;
      if (!is_extended) continue;
      begins_ += 2 * extension_;  // the replicas have more to catch up with, too
      break;
    }
    return {.faults = std::move(faults_), .duration = std::chrono::ceil<seconds>(begins_)};
  }

 private:
  std::int64_t failures() { return dice_.chance(2, 3) ? settings_.overlap : dice_.one_to(settings_.overlap); }

  /// Each begins while the one before lasts, and the first within `within`. Returns when the last ends.
  Duration add_failures(std::int64_t count, Duration within) {
    std::vector<const FailureDomain*> failed;
    Duration offset{};
    Duration end{};
    for (std::int64_t i = 0; i < count && !choices_.types.empty(); ++i) {
      const DomainFaultType& type = choose_type(dice_, choices_.types);
      std::vector<const FailureDomain*> domains = type.suitable(choices_.domains, spec_);
      std::erase_if(domains, [&](const FailureDomain* domain) { return std::ranges::count(failed, domain) > 0; });
      if (domains.empty()) continue;
      const FailureDomain& domain = choose_domain(dice_, std::move(domains));
      failed.push_back(&domain);
      offset += dice_.in_ms(Duration{}, within);
      within = fault_length(dice_, spec_);
      // The other fields stay as they are without an extension, such as the phases of a flaky link.
      const cluster::FaultAction action = with_length(type.generate(dice_, domain, within), within + extension_);
      add(offset, type.name, keys_of(action), within + extension_);
      end = std::max(end, offset + within);
    }
    return end;
  }

  Duration add_roll() {
    const bool only_brokers = !spec_.brokers.empty() && dice_.chance(1, 2);
    Document fields{{"node", only_brokers ? "brokers" : "*"}};
    if (dice_.chance(1, 2)) fields["order"] = dice_.chance(1, 2) ? "id" : "reverse";
    add(Duration{}, kRollingRestartType, std::move(fields), Duration{});
    const std::int64_t nodes =
        std::ssize(spec_.brokers) + (only_brokers || spec_.combined ? 0 : std::ssize(spec_.coordinators));
    return add_failures(failures() - 1, nodes * seconds(5)) + nodes * settings_.settle / 2;
  }

  void add(Duration offset, std::string_view type, Document fields, Duration length) {
    const Duration at = waits_ ? begins_ : begins_ + offset;
    Document fault{{"at", duration_value(at)}};
    fault[std::string(type)] = std::move(fields);
    if (waits_) {
      Document& when = fault["when"];
      when = {{"node", "brokers"}, {"state", "in_sync"}, {"timeout", duration_value(settings_.settle)}};
      if (settings_.overlap > 1) when["delay"] = duration_value(kFirstFaultDelay + offset);
      if (settings_.keep_faults) when["on_timeout"] = "inject";  // they may leave a broker down
    }
    faults_.push_back({.item = std::move(fault), .episode = episode_, .at = at, .length = length});
  }

  Dice dice_;
  const cluster::ClusterSpec& spec_;
  const FaultChoices& choices_;
  const FaultSearchSettings& settings_;
  std::vector<GeneratedFault> faults_;
  // ---- of the present episode ----
  std::size_t episode_ = 0;
  Duration begins_{};
  Duration extension_{};
  bool waits_ = false;  // it has a condition
};

}  // namespace
}  // namespace fault_episodes

GeneratedFaults generate_episodes(std::uint64_t seed, const cluster::ClusterSpec& spec, const FaultChoices& choices,
                                  const FaultSearchSettings& settings, kraft::Duration spread,
                                  std::optional<Extension> extension) {
  return fault_episodes::EpisodeWriter(seed, spec, choices, settings).write(spread, extension);
}

}  // namespace kraftsim::scenario
