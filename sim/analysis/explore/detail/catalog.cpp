// Faults of nodes are those of `swarm FILE`, and pass through the reader. Faults of links are built when they are
// placed, because a large cluster has very many links.
#include "sim/analysis/explore/detail/catalog.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "core/base/check.hpp"
#include "sim/analysis/swarm/domain_faults.hpp"
#include "sim/run/reaction_time.hpp"
#include "sim/scenario/failure_rate.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::explore {
namespace {

using scenario::Document;
using scenario::duration_value;
using Need = Candidate::Need;
using Trigger = Candidate::Trigger;

constexpr std::string_view kCrash = cluster::CrashFault::kInfo.name;
constexpr std::string_view kCut = cluster::CutFault::kInfo.name;
constexpr std::string_view kLostMessage = "lost_message";
constexpr std::string_view kLateMessage = "late_message";
constexpr Duration kQuickRestart = std::chrono::milliseconds(500);
constexpr Duration kOneInstant{1};

bool is_selected(const Settings& settings, std::string_view type) {
  if (settings.types.empty()) return std::ranges::count(default_fault_types(), type) > 0;
  return std::ranges::count(settings.types, type) > 0;
}

/// A fault that waits for a node, as a rolling restart does, would wait for ever for one that stays down.
bool allows_permanent_crash(const scenario::Scenario& scenario) {
  const auto waits_for_nodes = [](const cluster::Fault& fault) {
    return fault.condition || traits(fault.action).is_roll();
  };
  return scenario.liveness && scenario.liveness->core == check::CorePolicy::kRunning &&
         scenario.clusters.front().coordinators.size() >= 3 && std::ranges::none_of(scenario.faults, waits_for_nodes);
}

/// The nodes of a shared machine or a rack.
std::vector<NodeId> nodes_of(const scenario::FailureDomain& domain, const cluster::ClusterSpec& spec) {
  const auto is_target = [&](const std::string& name) { return std::ranges::count(domain.targets, name) > 0; };
  std::vector<NodeId> found;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (is_target(scenario::numbered_target(node.id, spec.coordination)) ||
          (node.rack && is_target("rack:" + *node.rack))) {
        found.push_back(node.id);
      }
    }
  }
  return found;
}

/// The value of a fault's `node`.
Document targets_of(const scenario::FailureDomain& domain) {
  return domain.targets.size() == 1 ? Document(domain.targets.front()) : Document(domain.targets);
}

void set_length(cluster::FaultAction& action, Duration length) { action = scenario::with_length(action, length); }

cluster::BadLinkFault delay_by(Duration length) {
  return {.damage = {.latency = engine::Quantiles(length)}, .length = kOneInstant};
}

/// Collects the candidates of nodes, each with its item of a scenario's "faults".
class NodeFaults {
 public:
  NodeFaults(const scenario::Scenario& scenario, const Settings& settings, Duration length)
      : spec_(scenario.clusters.front()),
        settings_(settings),
        length_(length),
        allows_permanent_crash_(allows_permanent_crash(scenario)) {
    for (const auto* nodes : {&spec_.coordinators, &spec_.brokers}) {
      for (const cluster::NodeSpec& node : *nodes) add_faults_of_process(node.id);
    }
    for (const scenario::FailureDomain& domain : scenario::failure_domains(spec_)) {
      using enum scenario::FailureDomain::Kind;
      if (domain.kind == kMachine || domain.kind == kRack) add_faults_of_group(domain);
    }
  }

  /// The candidates with their actions.
  [[nodiscard]] std::vector<Candidate> read(Document document, const std::string& path) && {
    document["faults"] = std::move(items_);
    const scenario::Scenario read = scenario::read_text(scenario::text_of(document), path);
    ENSURE_EQ(read.faults.size(), candidates_.size());
    for (std::size_t i = 0; i < candidates_.size(); ++i) {
      candidates_[i].action = read.faults[i].action;  // the reader keeps the order of faults that have the same time
      if (!candidates_[i].has_own_length) set_length(candidates_[i].action, length_);
      candidates_[i].lasts = cluster::length(candidates_[i].action);
    }
    return std::move(candidates_);
  }

 private:
  void add_faults_of_process(NodeId node) {
    const std::optional<NodeId> partner = cluster::partner_of(spec_, node);
    if (partner && cluster::is_broker(node)) return;  // the faults of its controller name both
    std::vector<NodeId> nodes{node};
    if (partner) nodes.push_back(*partner);
    const scenario::FailureDomain domain = named_one_by_one(nodes);
    if (is_selected(settings_, kCrash)) add_crashes(nodes, targets_of(domain));
    add_other_faults(nodes, domain);
  }

  /// All of them crash only by losing power. Clients that would fail with their rack are spared, because their outage
  /// says nothing about the cluster.
  void add_faults_of_group(scenario::FailureDomain domain) {
    const std::vector<NodeId> nodes = nodes_of(domain, spec_);
    if (std::ranges::count(candidates_, nodes, &Candidate::nodes) > 0) return;
    const auto is_in_it = [&](const cluster::DataClients& clients) {
      return clients.rack && domain.targets.front() == "rack:" + *clients.rack;
    };
    if (std::ranges::any_of(spec_.workload.data_clients, is_in_it)) domain = named_one_by_one(nodes);
    if (is_selected(settings_, kCrash)) {
      add({.type = kCrash, .nodes = nodes},
          {{"machine", true}, {"node", targets_of(domain)}, {"restart_after", duration_value(length_)}});
    }
    add_other_faults(nodes, domain);
  }

  [[nodiscard]] scenario::FailureDomain named_one_by_one(const std::vector<NodeId>& nodes) const {
    scenario::FailureDomain domain{.has_brokers = std::ranges::any_of(nodes, cluster::is_broker)};
    for (const NodeId node : nodes) domain.targets.push_back(scenario::numbered_target(node, spec_.coordination));
    return domain;
  }

  void add_crashes(const std::vector<NodeId>& nodes, const Document& targets) {
    const auto crash = [&](Duration downtime, Document fields, Need need = Need::kNothing) {
      fields["node"] = targets;
      if (downtime > Duration{}) fields["restart_after"] = duration_value(downtime);
      add({.type = kCrash, .need = need, .nodes = nodes, .has_own_length = downtime != length_}, std::move(fields));
    };
    const Duration quick = std::min(kQuickRestart, length_);
    crash(quick, Document::object());
    if (length_ > quick) {
      crash(quick, {{"machine", true}}, Need::kUnsyncedWrites);
      crash(length_, Document::object());
    }
    crash(length_, {{"machine", true}});
    if (allows_permanent_crash_ && !cluster::is_broker(nodes.front())) {
      crash({}, Document::object(), Need::kAllControllers);
    }
  }

  /// The phases of a flaky link follow from the length that it is generated for, and must not grow with a longer one.
  void add_other_faults(const std::vector<NodeId>& nodes, const scenario::FailureDomain& domain) {
    for (const scenario::DomainFaultType& type : scenario::domain_fault_types(!settings_.types.empty())) {
      if (!is_selected(settings_, type.name) || type.name == kCrash || type.name == kCut) continue;
      if (type.suitable({domain}, spec_).empty()) continue;
      scenario::Dice dice(0, "explore");
      const Trigger trigger =
          traits(type.blank).scope == cluster::FaultScope::kDisk ? Trigger::kDisk : Trigger::kProcess;
      add({.type = type.name, .trigger = trigger, .nodes = nodes},
          scenario::keys_of(type.generate(dice, domain, scenario::detection_time(spec_))));
    }
  }

  void add(Candidate candidate, Document fields) {
    items_.push_back({{"at", "0s"}, {std::string(candidate.type), std::move(fields)}});
    candidates_.push_back(std::move(candidate));
  }

  const cluster::ClusterSpec& spec_;
  const Settings& settings_;
  Duration length_;
  bool allows_permanent_crash_;
  std::vector<Candidate> candidates_;
  Document items_ = Document::array();  // one for each candidate
};

/// TCP retransmits a lost message. A late one delays the later messages of its connection too.
std::array<Candidate, 3> link_candidates(Duration length) {
  return {{{.type = kCut, .trigger = Trigger::kLink, .action = cluster::CutFault{.length = length}, .lasts = length},
           {.type = kLostMessage,
            .trigger = Trigger::kArrival,
            .action = cluster::CutFault{.length = kOneInstant},
            .lasts = kQuickRestart,
            .has_own_length = true},
           {.type = kLateMessage, .trigger = Trigger::kSend, .action = delay_by(length), .lasts = length}}};
}

}  // namespace

std::vector<std::string_view> fault_types() {
  std::vector<std::string_view> names;
  for (const scenario::DomainFaultType& type : scenario::domain_fault_types()) names.push_back(type.name);
  names.insert(names.end(), {kLostMessage, kLateMessage});
  return names;
}

std::vector<std::string_view> default_fault_types() {
  std::vector<std::string_view> names;
  for (const scenario::DomainFaultType& type : scenario::domain_fault_types()) {
    if (type.use.level == cluster::UseLevel::kExploreDefault) names.push_back(type.name);
  }
  names.insert(names.end(), {kLostMessage, kLateMessage});
  return names;
}

std::string fault_types_help() {
  return fmt::format("{} (default: {})", fmt::join(fault_types(), ", "), fmt::join(default_fault_types(), ", "));
}

Catalog::Catalog(const scenario::Scenario& scenario, const Document& document, const std::string& path,
                 const Settings& settings)
    : spec_(&scenario.clusters.front()),
      length_(settings.length.value_or(scenario::detection_time(*spec_))),
      has_chosen_length_(settings.length.has_value()),
      step_(settings.step),
      skips_equivalent_(!settings.keeps_equivalent),
      candidates_(NodeFaults(scenario, settings, length_).read(document, path)) {
  for (Candidate& candidate : link_candidates(length_)) {
    if (is_selected(settings, candidate.type)) candidates_.push_back(std::move(candidate));
  }
}

bool Catalog::has(std::string_view type) const { return std::ranges::count(candidates_, type, &Candidate::type) > 0; }

cluster::Target Catalog::end_of_link(NodeId node) const {
  if (node == cluster::kClientNode) return {cluster::Target::Kind::kAllClients};
  const std::optional<cluster::Target> target =
      cluster::parse_target(scenario::numbered_target(node, spec_->coordination));
  ENSURE(target.has_value());
  return *target;  // NOLINT(bugprone-unchecked-optional-access): ENSURE has checked it
}

Duration Catalog::end_of(const Placement& placement) const {
  return placement.at + placement.length.value_or(of(placement).lasts);
}

bool Catalog::is_extensible(const Placement& placement, const Placement& last) const {
  return !of(placement).has_own_length && end_of(placement) > last.at;
}

std::vector<Placement> Catalog::lengthened(std::vector<Placement> faults, Duration length) const {
  for (Placement& placement : faults) {
    if (is_extensible(placement, faults.back())) placement.length = length;
  }
  return faults;
}

cluster::Fault Catalog::fault(const Placement& placement) const {
  const kraft::Time at(placement.at);
  cluster::Fault fault{.at = at, .action = of(placement).action, .latest = at};
  if (placement.length && of(placement).trigger == Trigger::kSend) {
    fault.action = delay_by(*placement.length);
  } else if (placement.length) {
    set_length(fault.action, *placement.length);
  }
  if (!of(placement).nodes.empty()) return fault;
  // The fault of a link has two targets, in the order "from", "to".
  fault.action = scenario::with_targets(fault.action, {cluster::Target{}});
  cluster::map_targets(fault.action, [&, end = placement.from](const cluster::Target&) mutable {
    return end_of_link(std::exchange(end, placement.to));
  });
  return fault;
}

std::string Catalog::label(const Placement& placement) const {
  const Candidate& candidate = of(placement);
  if (candidate.trigger != Trigger::kSend && candidate.trigger != Trigger::kArrival) {
    return line(fault(placement).action) + (candidate.is_permanent() ? " without restart" : "");
  }
  const std::string link = line(end_of_link(placement.from)) + " -> " + line(end_of_link(placement.to));
  if (candidate.trigger == Trigger::kArrival) return "lose a message " + link;
  return fmt::format("delay a message {} by {}", link, kraft::line(end_of(placement) - placement.at));
}

}  // namespace kraftsim::explore
