// From targets to links. A node belongs to the first group that names it; Everything is who is named nowhere else.
// The two roles of a combined node share their network, so a fault that names one applies to both; see Scope.
#include "sim/model/faults/fault_network.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <set>

#include "sim/model/faults/detail/fault_context.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {
namespace {

using Nodes = std::vector<NodeId>;  // ascending
using Groups = std::vector<std::vector<Target>>;

Nodes minus(const Nodes& nodes, const Nodes& without) {
  Nodes rest;
  std::ranges::set_difference(nodes, without, std::back_inserter(rest));
  return rest;
}

Nodes join(const Nodes& a, const Nodes& b) {
  Nodes both;
  std::ranges::set_union(a, b, std::back_inserter(both));
  return both;
}

bool holds_everything(const std::vector<Target>& targets) {
  return std::ranges::any_of(targets, [](const Target& t) { return t.kind == Target::Kind::kEverything; });
}

/// The nodes and the hosts of clients that a target means.
Nodes hosts(FaultContext& context, const Target& target) {
  return join(context.nodes({target}), client_hosts(target, context.plane().data_clients()));
}

Nodes everything(FaultContext& context) { return hosts(context, {Target::Kind::kEverything, 0}); }

Nodes without_clients(Nodes nodes) {
  std::erase_if(nodes, is_client);
  return nodes;
}

/// A fault that singles out only clients counts as one of the brokers at the other ends of its links.
void name_brokers_for_clients(AppliedFault& applied, const std::vector<DirectedLink>& links) {
  if (!applied.nodes.empty()) return;
  std::set<NodeId> brokers;
  for (const auto& [from, to] : links) brokers.insert(is_client(from) ? to : from);
  applied.nodes.assign(brokers.begin(), brokers.end());
}

/// Of the fault's brokers, those that it cuts off from a node while some client without a rack still reaches them.
Nodes still_reachable(FaultContext& context) {
  std::set<NodeId> cut_off;
  for (const auto& [from, to] : context.applied().cuts) {
    if (!is_client(from) && !is_client(to)) cut_off.insert({from, to});
  }
  Nodes brokers;
  for (const NodeId node : context.applied().nodes) {
    if (!is_broker(node) || !cut_off.contains(node)) continue;
    bool is_reached = false;
    for (std::int32_t index = 0; const DataClients& clients : context.plane().data_clients()) {
      const NodeId host = data_client_id(index++);
      is_reached |= !clients.rack && !context.world().is_cut(host, node) && !context.world().is_cut(node, host);
    }
    if (is_reached) brokers.push_back(node);
  }
  return brokers;
}

/// The nodes that a list names itself: its Everything is left to the caller.
Nodes named(FaultContext& context, const std::vector<Target>& targets) {
  Nodes nodes;
  for (const Target& target : targets) {
    if (target.kind != Target::Kind::kEverything) nodes = join(nodes, hosts(context, target));
  }
  return nodes;
}

// ---- combined nodes ----

enum class Scope : std::uint8_t {
  kProcesses,  // a node stands for its whole process, within which no traffic is affected
  kRoles,      // the fault names the roles of one process on different sides, as a firewall on one listener would
};

Nodes whole_processes(const world::World& world, const Nodes& nodes) {
  std::set<NodeId> all;
  for (const NodeId node : nodes) all.insert(world.sharing(node).begin(), world.sharing(node).end());
  return {all.begin(), all.end()};
}

/// Adds to each side the other roles of its processes, unless the scope that it returns is kRoles.
Scope extend_to_processes(const world::World& world, std::vector<Nodes>& sides) {
  Nodes named_anywhere;
  for (const Nodes& side : sides) named_anywhere = join(named_anywhere, side);
  std::vector<Nodes> extended;
  for (const Nodes& side : sides) {
    extended.push_back(whole_processes(world, side));
    const Nodes added = minus(extended.back(), side);
    if (minus(added, named_anywhere) != added) return Scope::kRoles;
  }
  sides = std::move(extended);
  return Scope::kProcesses;
}

/// The nodes meant, in the order in which they are named, without a second role of the same process.
std::vector<NodeId> one_per_process(FaultContext& context, const std::vector<Target>& targets) {
  std::vector<NodeId> nodes;
  std::set<NodeId> processes;
  for (const NodeId node : context.nodes(targets)) {
    if (processes.insert(context.world().sharing(node).front()).second) nodes.push_back(node);
  }
  return nodes;
}

// ---- links ----

/// Collects each directed link once, in the order of the first mention.
class LinkSet {
 public:
  explicit LinkSet(const world::World& world) : world_(world) {}

  void add(const Nodes& from, const Nodes& to, Scope scope) {
    for (const NodeId a : from) {
      for (const NodeId b : to) {
        const bool is_local = scope == Scope::kRoles ? a == b : world_.sharing(a) == world_.sharing(b);
        if (!is_local && can_be_linked(a, b) && known_.insert({a, b}).second) links_.emplace_back(a, b);
      }
    }
  }
  std::vector<DirectedLink> take() { return std::move(links_); }

 private:
  const world::World& world_;
  std::vector<DirectedLink> links_;
  std::set<DirectedLink> known_;
};

void cut(FaultContext& context, std::vector<DirectedLink> links) {
  for (const auto& [from, to] : links) context.world().cut(from, to);
  if (links.empty()) context.applied().nodes.clear();
  name_brokers_for_clients(context.applied(), links);
  context.applied().cuts = std::move(links);
  context.applied().reachable = still_reachable(context);
}

// ---- partitions ----

/// Each process is in one group, unless the fault names its roles in different ones.
std::vector<Nodes> members(FaultContext& context, const Groups& stated) {
  std::vector<Nodes> groups;
  Nodes taken;
  for (const auto& targets : stated) {
    groups.push_back(minus(named(context, targets), taken));
    taken = join(taken, groups.back());
  }
  if (extend_to_processes(context.world(), groups) == Scope::kProcesses)
    taken = whole_processes(context.world(), taken);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (!holds_everything(stated[i])) continue;
    groups[i] = join(groups[i], minus(everything(context), taken));
    taken = join(taken, groups[i]);
  }
  return groups;
}

/// All but the largest; of two equally large the one written first is the one cut off.
Nodes cut_off(std::vector<Nodes> groups) {
  for (Nodes& group : groups) group = without_clients(std::move(group));
  std::size_t largest = 0;
  for (std::size_t i = 1; i < groups.size(); ++i) {
    if (groups[i].size() >= groups[largest].size()) largest = i;
  }
  Nodes struck;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (i != largest) struck = join(struck, groups[i]);
  }
  return struck;
}

void shuffle(std::vector<NodeId>& nodes, kraft::Rng& rng) {
  for (std::size_t left = nodes.size(); left > 1; --left) {
    const auto drawn = static_cast<std::size_t>(rng.below(left));
    std::swap(nodes[left - 1], nodes[drawn]);
  }
}

Groups halves(FaultContext& context, std::vector<NodeId> nodes, std::size_t first) {
  const auto middle = nodes.begin() + static_cast<std::ptrdiff_t>(first);
  std::sort(nodes.begin(), middle);
  std::sort(middle, nodes.end());
  return {context.by_number({nodes.begin(), middle}), context.by_number({middle, nodes.end()})};
}

/// In a circle each node keeps its neighbours, as many as it needs to see a majority, and loses all others. Of three
/// nodes each is every other's neighbour: nothing is cut.
Groups ring(FaultContext& context, std::vector<NodeId> nodes) {
  shuffle(nodes, context.rng());
  const std::size_t count = nodes.size();
  const std::size_t reach = (count / 2 + 1) / 2;  // to either side: a majority is itself and count / 2 others
  Groups links;
  for (std::size_t a = 0; a < count; ++a) {
    for (std::size_t b = a + 1; b < count; ++b) {
      if (std::min(b - a, count - (b - a)) > reach) links.push_back(context.by_number({nodes[a], nodes[b]}));
    }
  }
  return links;
}

std::string joined(const Groups& groups, std::string_view separator) {
  std::string text;
  for (const auto& group : groups) text += (text.empty() ? "" : std::string(separator)) + line(group);
  return text;
}

bool is_one_node(const Target& target) {
  return target.kind == Target::Kind::kController || target.kind == Target::Kind::kZookeeper ||
         target.kind == Target::Kind::kBroker;
}

/// Who no longer reaches whom: all of them each other, or pair by pair.
std::string links_cut(const Groups& stated, const Telling& of) {
  Groups links;  // each once, and none from a node to itself
  for (const auto& link : stated) {
    const bool is_loop = link[0] == link[1] && is_one_node(link[0]);
    const auto is_same = [&](const auto& other) { return std::ranges::is_permutation(link, other); };
    if (!is_loop && std::ranges::none_of(links, is_same)) links.push_back(link);
  }
  std::vector<Target> ends;
  for (const auto& link : links) {
    for (const Target& end : link) {
      if (std::ranges::find(ends, end) == ends.end()) ends.push_back(end);
    }
  }
  if (links.size() > 1 && links.size() == ends.size() * (ends.size() - 1) / 2 &&
      std::ranges::all_of(ends, is_one_node)) {
    return of.names(ends) + " are isolated from each other";
  }
  std::string pairs;
  for (const auto& link : links) {
    const std::string other = link[0] == link[1] ? "each other" : of.names({link[1]});
    pairs += (pairs.empty() ? "" : ", ") + of.names({link[0]}) + " from " + other;
  }
  return "a network partition separates " + pairs;
}

}  // namespace

std::vector<ValidationError> PartitionFault::mistakes() const {
  std::vector<ValidationError> found;
  for (const auto& link : links) {
    if (link.size() != 2) found.push_back({"links", "expected exactly two nodes in each link"});
  }
  std::vector<Target> all;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    for (const Target& member : groups[i]) {
      if (std::ranges::find(all, member) == all.end()) continue;
      found.push_back({"groups", fmt::format("'{}' is already in an earlier group", line(member)), i});
    }
    all.insert(all.end(), groups[i].begin(), groups[i].end());
  }
  if (groups.size() < 2) {
    found.push_back({"groups", "expected at least two groups; use \"*\" for the nodes that are in no other group"});
  }
  return found;
}

std::string PartitionFault::text() const {
  if (!links.empty()) return "partition of links " + joined(links, " ");
  if (!isolate.empty()) return "isolate " + line(isolate);
  if (!bridge.empty()) return "partition with bridge " + line(bridge);
  if (!majorities_ring.empty()) return "majorities ring of " + line(majorities_ring);
  if (!random.empty()) return "random partition of " + line(random);
  return "partition " + joined(groups, " | ");
}

std::string PartitionFault::told(const Telling& of) const {
  if (!links.empty()) return links_cut(links, of);
  if (groups.empty()) return "the network is partitioned around " + of.names();
  if (groups.size() == 2) {
    if (std::ranges::any_of(groups, names_everything)) {
      const std::vector<Target>& isolated = groups[names_everything(groups[0]) ? 1 : 0];
      const auto can_have_clients = [](const Target& target) {
        return names_clients(target) || target.kind == Target::Kind::kRack;
      };
      if (std::ranges::any_of(isolated, can_have_clients)) {
        return "a network partition isolates " + of.names(isolated) + " from all other nodes";
      }
      return of.they("is isolated", "are isolated") + " from all other nodes";
    }
    return "a network partition separates " + of.names(groups[0]) + " from " + of.names(groups[1]);
  }
  std::string sides;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    sides += (i == 0 ? "" : i + 1 == groups.size() ? " and " : ", ") + of.names(groups[i]);
  }
  return "a network partition separates " + sides + " from each other";
}

void PartitionFault::settle(FaultContext& context) {
  const auto become = [this](Groups made, Groups PartitionFault::* shape) {
    if (made.empty()) return;  // too few nodes for it: nothing is cut
    PartitionFault settled{.length = length};
    settled.*shape = std::move(made);
    *this = std::move(settled);
  };
  if (!isolate.empty()) become({isolate, {Target{Target::Kind::kEverything}}}, &PartitionFault::groups);
  if (!bridge.empty()) {
    std::vector<NodeId> rest = context.nodes({Target{Target::Kind::kAllCoordinators}});
    for (const NodeId between : whole_processes(context.world(), context.nodes(bridge))) std::erase(rest, between);
    shuffle(rest, context.rng());
    become(halves(context, rest, rest.size() / 2), &PartitionFault::groups);
  }
  if (!majorities_ring.empty())
    become(ring(context, one_per_process(context, majorities_ring)), &PartitionFault::links);
  if (std::vector<NodeId> all = one_per_process(context, random); all.size() >= 2) {
    shuffle(all, context.rng());
    const auto first = 1 + static_cast<std::size_t>(context.rng().below(all.size() - 1));
    become(halves(context, all, first), &PartitionFault::groups);
  }
}

void PartitionFault::strike(FaultContext& context) const {
  LinkSet set(context.world());
  for (const auto& link : links) {
    std::vector<Nodes> ends{named(context, {link.front()}), named(context, {link.back()})};
    const Scope scope = extend_to_processes(context.world(), ends);
    const Nodes first = holds_everything({link.front()}) ? everything(context) : ends.front();
    const Nodes second = holds_everything({link.back()}) ? everything(context) : ends.back();
    if (first.empty() || second.empty()) continue;
    if (first == second && first == context.world().sharing(first.front())) continue;  // both ends are one process
    set.add(std::min(first, second), std::max(first, second), scope);
    set.add(std::max(first, second), std::min(first, second), scope);
    context.applied().nodes = join(context.applied().nodes, without_clients(join(first, second)));
  }
  const std::vector<Nodes> sides = members(context, groups);
  for (const Nodes& from : sides) {
    for (const Nodes& to : sides) {
      if (&from != &to) set.add(from, to, Scope::kRoles);
    }
  }
  context.applied().nodes = join(context.applied().nodes, cut_off(sides));
  cut(context, set.take());
}

// ---- links between two sets of nodes ----

std::vector<DirectedLink> links_between(FaultContext& context, const std::vector<Target>& from_targets,
                                        const std::vector<Target>& to_targets, bool both) {
  std::vector<Nodes> ends{named(context, from_targets), named(context, to_targets)};
  const Scope scope = extend_to_processes(context.world(), ends);
  Nodes& from = ends.front();
  Nodes& to = ends.back();
  const Nodes all = everything(context);
  // "*" means all other hosts, or all hosts if it is on both sides. All traffic to a node includes all clients.
  if (holds_everything(from_targets)) from = join(from, minus(all, to));
  if (holds_everything(to_targets)) {
    to = join(to, holds_everything(from_targets) ? all : minus(all, from));
  } else if (holds_everything(from_targets)) {
    from = join(from, minus(hosts(context, {Target::Kind::kAllClients, 0}), to));
  }
  LinkSet set(context.world());
  set.add(from, to, scope);
  if (both) set.add(to, from, scope);
  from = without_clients(std::move(from));
  to = without_clients(std::move(to));
  context.applied().nodes = from.size() <= to.size() ? from : to;
  std::vector<DirectedLink> links = set.take();
  name_brokers_for_clients(context.applied(), links);
  return links;
}

void cut_between(FaultContext& context, const std::vector<Target>& from, const std::vector<Target>& to, bool both) {
  cut(context, links_between(context, from, to, both));
}

std::string CutFault::told(const Telling& of) const {
  if (from == to || both) return "all traffic is dropped " + of.between(from, to, both);
  if (names_everything(from)) return "the network drops all traffic to " + of.names(to);
  return "the network drops traffic from " + of.names(from) + " to " +
         (names_everything(to) ? "all other nodes" : of.names(to));
}

std::vector<ValidationError> BadLinkFault::mistakes() const {
  std::vector<ValidationError> found;
  if (damage.loss_millionths == 1'000'000) {
    found.push_back({"loss", "expected a loss below 1; use a \"cut\" fault to drop all traffic"});
  }
  if (damage == world::LinkDamage{}) {
    found.push_back({"", "expected at least one impairment, such as \"latency\" or \"loss\""});
  }
  return found;
}

std::string BadLinkFault::text() const {
  std::string what;
  const auto add = [&](const std::string& part) { what += (what.empty() ? "" : ", ") + part; };
  const auto share = [&](std::uint32_t millionths, std::string_view how) {
    if (millionths != 0) add(fmt::format("{:g} % {}", millionths / 1e4, how));
  };
  if (damage.latency != engine::Quantiles()) add("slower by " + line(damage.latency));
  if (damage.bandwidth_bytes_per_s != 0) add(fmt::format("{} B/s", damage.bandwidth_bytes_per_s));
  share(damage.loss_millionths, "lost");
  share(damage.duplicate_millionths, "duplicated");
  share(damage.reorder_millionths, "reordered");
  if (damage.connect != engine::Quantiles()) add("connects slower by " + line(damage.connect));
  if (damage.unreachable) add("unreachable");
  return "bad link " + text_of_ends(*this) + ": " + what;
}

std::string BadLinkFault::told(const Telling& of) const {
  std::string where = " " + of.between(from, to, both);
  std::string effects;
  const auto add = [&](std::string_view before, const std::string& after) {
    effects += fmt::format("{}{}{}{}", effects.empty() ? "" : " and ", before, std::exchange(where, {}), after);
  };
  if (damage.unreachable) {
    add("new connections cannot be established", "");
  } else if (damage.connect != engine::Quantiles()) {
    add("new connections", " take " + about(damage.connect.quantile(500'000)) + " longer");
  }
  if (damage.loss_millionths > 0) {
    std::string percent = fmt::format("{}.{:04}", damage.loss_millionths / 10'000, damage.loss_millionths % 10'000);
    percent.erase(std::max(percent.find_last_not_of('0'), percent.find('.') + 1) + 1);
    add(percent + " % of the packets", " are lost");
  }
  if (damage.latency != engine::Quantiles()) {
    add("network latency", " increases by " + about(damage.latency.quantile(500'000)));
  }
  if (damage.bandwidth_bytes_per_s > 0) add("the bandwidth", " is limited");
  if (effects.empty()) add("the network", " is degraded");
  return effects;
}

void BadLinkFault::randomize(kraft::Rng& rng) {
  using std::chrono::milliseconds;
  both = true;
  if (rng.chance(1, 2)) {
    damage.loss_millionths = rng.chance(1, 2) ? 125'000 : 31'250;
  } else {
    damage.latency = engine::Quantiles(random_milliseconds(rng, milliseconds(10), milliseconds(500)));
  }
}

void BadLinkFault::strike(FaultContext& context) const {
  for (const DirectedLink& link : links_between(context, from, to, both)) {
    context.applied().damages.emplace_back(link, context.world().damage_link(link.first, link.second, damage));
  }
}

void CutFault::randomize(kraft::Rng& rng) {
  if (rng.chance(1, 2)) std::swap(from, to);
}

void CutFault::strike(FaultContext& context) const { cut_between(context, from, to, both); }

void FlakyFault::randomize(kraft::Rng& rng) {
  constexpr Duration kShortest = std::chrono::milliseconds(100);
  both = true;
  for (Duration* const phase : {&down, &up}) {
    *phase = random_milliseconds(rng, kShortest, std::max(2 * kShortest, length.fixed() / 3));
  }
}

void FlakyFault::strike(FaultContext& context) const { cut_between(context, from, to, both); }

std::string BlockPortFault::told(const Telling& of) const {
  return "a firewall blocks connections " +
         (from.empty() || holds_everything(from) ? "" : "from " + of.names(from) + " ") + "to " +
         of.names(node.targets);
}

/// The two roles of a combined node have different ports, but one address.
void BlockPortFault::strike(FaultContext& context) const {
  Nodes sources = whole_processes(context.world(), named(context, from));
  if (from.empty() || holds_everything(from)) {
    sources = join(everything(context), hosts(context, {Target::Kind::kAllClients, 0}));
  }
  context.each(node, [&](NodeId server) {
    const Nodes blocked = minus(sources, whole_processes(context.world(), {server}));
    for (const NodeId source : blocked) {
      context.world().block(source, server);
      context.applied().blocks.emplace_back(source, server);
    }
    return !blocked.empty();
  });
}

void BlockPortFault::end(ControlPlane& plane, const AppliedFault& applied) const {
  for (const auto& [source, server] : applied.blocks) plane.world().unblock(source, server);
}

}  // namespace kraftsim::cluster
