// An instant is the time of an event, or of a message leaving its sender: a crash before that time suppresses it.
// A scenario cannot place a fault between two events of the same nanosecond, so those form one instant.
#include "sim/analysis/explore/detail/instants.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/analysis/explore/detail/rarity.hpp"

namespace kraftsim::explore {
namespace {

using Link = std::pair<NodeId, NodeId>;

constexpr Duration kNextInstant{1};

/// The versions of all subjects after one instant. A version is a sum, so the order of its terms does not matter.
struct Versions {
  std::map<NodeId, std::uint64_t> traffic{};  // the connections and messages of each node
  std::map<Link, std::uint64_t> links{};      // only those that a fault can name
};

/// The client that has created the initial topics does not count, although its connections remain.
bool has_clients(const cluster::Workload& workload) {
  return !workload.data_clients.empty() || !workload.create_topics.empty() || !workload.administration.empty() ||
         !workload.requests.empty();
}

class Scout {
 public:
  Scout(scenario::Run& run, const Catalog& catalog, Window window, scenario::Positions wanted)
      : run_(run),
        world_(run.plane().world()),
        catalog_(catalog),
        window_(window),
        wanted_(wanted),
        zero_(run.began().value_or(kraft::Time{})),
        links_(all_links()) {}

  Instants search(Stepper& stepper) && {
    Duration now = window_.from - kNextInstant;
    stepper.run_to(run_, now);
    messages_ = world_.messages_in_flight();
    const bool is_ranked = cluster::uses_external_engine(catalog_.spec());
    Rarity rarity;
    while (!run_.is_over() && !has_all_wanted()) {
      if (is_ranked) rarity.observe(now, run_.plane().node_states(cluster::ControlPlane::Counts::kSkip));
      if (now + kNextInstant < window_.to) place_after_changes(now);
      now = next_instant(now);
      if (now >= window_.to) break;
      place_at_messages(Candidate::Trigger::kArrival, now,
                        [&](const world::MessageInFlight& message) { return message.arrives == zero_ + now; });
      const world::EventId earlier = world_.last_scheduled();
      stepper.run_to(run_, now);
      messages_ = world_.messages_in_flight();
      place_at_messages(Candidate::Trigger::kSend, now,
                        [&](const world::MessageInFlight& message) { return message.id > earlier; });
    }
    if (is_ranked) rarity.rank(found_.placements, catalog_.candidates());
    found_.ended_early = run_.is_over();
    return std::move(found_);
  }

 private:
  /// The last placement of a candidate on one subject.
  struct Last {
    std::uint64_t version = 0;
    std::optional<std::size_t> index{};  // in the result, while its `until` is unknown
  };

  [[nodiscard]] bool has_all_wanted() const { return wanted_.count() > 0 && found_.count >= wanted_.end && open_ == 0; }

  /// A fault that is placed after `now` no longer suppresses the message.
  [[nodiscard]] bool has_left(const world::MessageInFlight& message, Duration now) const {
    return message.departs <= zero_ + now + kNextInstant;
  }

  [[nodiscard]] Duration next_instant(Duration now) const {
    kraft::Time next = std::min(world_.next_event_time().value_or(kraft::kNever), zero_ + window_.to);
    for (const world::MessageInFlight& message : messages_) {
      if (!has_left(message, now)) next = std::min(next, message.departs - kNextInstant);
    }
    return std::min(next - zero_,
                    window_.from + (steps_until(now + kNextInstant) + 1) * catalog_.step() - kNextInstant);
  }

  [[nodiscard]] std::int64_t steps_until(Duration at) const { return (at - window_.from) / catalog_.step(); }

  /// The shell of a migration's operator is a node of the world, but no target of a fault.
  [[nodiscard]] bool can_be_named(NodeId node) const {
    const auto& among = cluster::is_broker(node) ? catalog_.spec().brokers : catalog_.spec().coordinators;
    return cluster::is_client(node) || std::ranges::count(among, node, &cluster::NodeSpec::id) > 0;
  }

  [[nodiscard]] std::optional<Link> link_between(NodeId from, NodeId to) const {
    const auto named = [](NodeId node) { return cluster::is_client(node) ? cluster::kClientNode : node; };
    const Link link(named(from), named(to));
    if (from == to || !can_be_named(from) || !can_be_named(to) || !cluster::can_be_linked(from, to))
      return std::nullopt;
    const bool is_between_nodes = !cluster::is_client(from) && !cluster::is_client(to);
    if (!is_between_nodes && !has_clients(catalog_.spec().workload)) return std::nullopt;
    if (is_between_nodes && cluster::partner_of(catalog_.spec(), from) == to) return std::nullopt;
    return link;
  }

  /// Each with version 0. Those of clients exist only if the scenario has producers or consumers.
  [[nodiscard]] std::map<Link, std::uint64_t> all_links() const {
    std::map<Link, std::uint64_t> links;
    if (std::ranges::count(catalog_.candidates(), Candidate::Trigger::kLink, &Candidate::trigger) == 0) return links;
    std::vector<NodeId> ends;
    if (!catalog_.spec().workload.data_clients.empty()) ends.push_back(cluster::kClientNode);
    for (const auto* nodes : {&catalog_.spec().coordinators, &catalog_.spec().brokers}) {
      for (const cluster::NodeSpec& node : *nodes) ends.push_back(node.id);
    }
    for (const NodeId from : ends) {
      for (const NodeId to : ends) {
        if (const std::optional<Link> link = link_between(from, to)) links.emplace(*link, 0);
      }
    }
    return links;
  }

  [[nodiscard]] Versions versions(Duration now) const {
    Versions all{.links = links_};
    const auto add = [&](NodeId from, NodeId to, std::uint64_t version) {
      all.traffic[from] += version;
      all.traffic[to] += version;
      if (const std::optional<Link> link = link_between(from, to)) all.links[*link] += version;
    };
    for (const world::ConnectionVersion& connection : world_.connection_versions()) {
      add(connection.client, connection.server, connection.version);
      add(connection.server, connection.client, connection.version);
    }
    for (const world::MessageInFlight& message : messages_) {
      kraft::Digest digest;
      digest.add(message.id, message.fingerprint, has_left(message, now) ? 1 : 0);
      add(message.from, message.to, digest.value());
    }
    return all;
  }

  [[nodiscard]] std::uint64_t version_of(const Candidate& candidate, Versions& all) const {
    std::uint64_t version = 0;
    for (const NodeId node : candidate.nodes) {
      const bool is_of_disk = candidate.trigger == Candidate::Trigger::kDisk;
      version += is_of_disk ? world_.disk_version(node) : world_.process_version(node) + all.traffic[node];
    }
    return version;
  }

  [[nodiscard]] bool applies(const Candidate& candidate) const {
    const auto runs = [&](NodeId node) { return world_.process(node) != world::ProcessState::kDown; };
    if (std::ranges::none_of(candidate.nodes, runs)) return false;
    switch (candidate.need) {
      case Candidate::Need::kNothing: break;
      case Candidate::Need::kUnsyncedWrites:
        if (!catalog_.skips_equivalent()) break;
        return std::ranges::any_of(candidate.nodes,
                                   [&](NodeId node) { return run_.plane().has_unsynced_writes(node); });
      case Candidate::Need::kAllControllers:
        return std::ranges::all_of(catalog_.spec().coordinators, runs, &cluster::NodeSpec::id);
    }
    return true;
  }

  void place_after_changes(Duration now) {
    Versions all = versions(now);
    const Duration at = now + kNextInstant;
    for (std::uint32_t index = 0; const Candidate& candidate : catalog_.candidates()) {
      if (candidate.trigger == Candidate::Trigger::kLink) {
        for (const auto& [link, version] : all.links) {
          place_if_changed({.at = at, .candidate = index, .from = link.first, .to = link.second}, version);
        }
      } else if (!candidate.nodes.empty()) {
        const auto version = applies(candidate) ? std::optional(version_of(candidate, all)) : std::nullopt;
        place_if_changed({.at = at, .candidate = index}, version);
      }
      ++index;
    }
  }

  /// Without a version, the fault cannot be placed now.
  void place_if_changed(Placement placement, std::optional<std::uint64_t> version) {
    if (version) *version += static_cast<std::uint64_t>(steps_until(placement.at));
    const std::tuple key(placement.candidate, placement.from, placement.to);
    if (const auto last = last_.find(key); last != last_.end()) {
      if (last->second.version == version && catalog_.skips_equivalent()) {
        ++found_.equivalent;
        return;
      }
      if (const std::optional<std::size_t> index = last->second.index) {
        found_.placements[*index].until = placement.at;
        --open_;
      }
      last_.erase(last);
    }
    if (!version) return;
    placement.until = window_.to;
    const std::optional<std::size_t> index = add(placement);
    last_.emplace(key, Last{*version, index});
    if (index) ++open_;
  }

  template <class Matches> void place_at_messages(Candidate::Trigger trigger, Duration now, Matches matches) {
    const auto candidate = std::ranges::find(catalog_.candidates(), trigger, &Candidate::trigger);
    if (candidate == catalog_.candidates().end()) return;
    std::set<Link> links;
    for (const world::MessageInFlight& message : messages_) {
      if (const auto link = matches(message) ? link_between(message.from, message.to) : std::nullopt)
        links.insert(*link);
    }
    const auto index = static_cast<std::uint32_t>(candidate - catalog_.candidates().begin());
    for (const auto& [from, to] : links) add({.at = now, .until = now, .candidate = index, .from = from, .to = to});
  }

  /// Returns its index in the result, if it is wanted.
  std::optional<std::size_t> add(const Placement& placement) {
    const Candidate& candidate = catalog_.of(placement);
    for (const NodeId node : candidate.nodes) found_.reach.add(candidate.type, node);
    if (candidate.nodes.empty()) {
      for (const NodeId end : {placement.from, placement.to}) found_.reach.add(candidate.type, end);
    }
    const std::uint64_t number = found_.count++;
    if (number < wanted_.first || number >= wanted_.end) return std::nullopt;
    found_.placements.push_back(placement);
    return found_.placements.size() - 1;
  }

  scenario::Run& run_;
  const world::World& world_;
  const Catalog& catalog_;
  Window window_;
  scenario::Positions wanted_;
  kraft::Time zero_;
  std::map<Link, std::uint64_t> links_;
  std::vector<world::MessageInFlight> messages_;
  std::map<std::tuple<std::uint32_t, NodeId, NodeId>, Last> last_;
  std::size_t open_ = 0;  // entries of `last_` that have an index
  Instants found_;
};

}  // namespace

Instants find_instants(scenario::Run& run, const Catalog& catalog, Window window, scenario::Positions wanted,
                       Stepper& stepper) {
  return Scout(run, catalog, window, wanted).search(stepper);
}

}  // namespace kraftsim::explore
