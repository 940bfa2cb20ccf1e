// Targets as text. One table holds every form, so that parsing, printing and error messages cannot differ. Who holds a
// role is for the coordination to say.
#include "sim/model/spec/target.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "sim/model/spec/partition_status.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

namespace {

struct Form {
  Target::Kind kind;
  std::string_view text;  // up to and including the colon, if something follows
  bool fixed;             // it means the same nodes at any time
  enum class Rest : std::uint8_t { kNone, kNumber, kName, kPartition, kLabel } rest = Rest::kNone;  // what follows
};
constexpr std::array<Form, 21> kForms{{
    {Target::Kind::kController, "controller:", true, Form::Rest::kNumber},
    {Target::Kind::kZookeeper, "zookeeper:", true, Form::Rest::kNumber},
    {Target::Kind::kCoordinator, "coordinator:", true, Form::Rest::kNumber},
    {Target::Kind::kBroker, "broker:", true, Form::Rest::kNumber},
    {Target::Kind::kLeader, "coordinator:leader", false, Form::Rest::kLabel},
    {Target::Kind::kEnsembleLeader, "zookeeper:leader", false},
    {Target::Kind::kActiveController, "active_controller", false, Form::Rest::kLabel},
    {Target::Kind::kPartitionLeader, "partition_leader:", false, Form::Rest::kPartition},
    {Target::Kind::kGroupCoordinator, "group_coordinator:", false, Form::Rest::kName},
    {Target::Kind::kAnyFollower, "follower:any", false, Form::Rest::kLabel},
    {Target::Kind::kAnyBroker, "broker:any", false, Form::Rest::kLabel},
    {Target::Kind::kAnyController, "controller:any", false},
    {Target::Kind::kAnyCoordinator, "coordinator:any", false},
    {Target::Kind::kMajority, "majority", false},
    {Target::Kind::kMinority, "minority", false},
    {Target::Kind::kAllBrokers, "brokers", true},
    {Target::Kind::kAllCoordinators, "coordinators", true},
    {Target::Kind::kRack, "rack:", true, Form::Rest::kName},
    {Target::Kind::kAllClients, "clients", true},
    {Target::Kind::kClients, "clients:", true, Form::Rest::kName},
    {Target::Kind::kEverything, "*", true},
}};

constexpr std::string_view kIdPrefix = "id=";
constexpr std::string_view kLabelPrefix = " as ";

/// Null if nodes of this kind cannot be named by id.
const std::vector<std::int32_t>* ids_of_kind(Target::Kind kind, const NodeIds& ids) {
  if (kind == Target::Kind::kController) return &ids.controllers;
  if (kind == Target::Kind::kZookeeper) return &ids.servers;
  return kind == Target::Kind::kBroker ? &ids.brokers : nullptr;
}

/// Digits only, from 1; no sign, no leading zero.
std::optional<std::int32_t> parse_number(std::string_view digits) {
  std::int32_t number = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, number);
  if (error != std::errc{} || stop != end || digits.front() < '1' || digits.front() > '9') return std::nullopt;
  return number;
}

}  // namespace

std::string line(const std::vector<Target>& targets) {
  std::string text;
  for (const Target& target : targets) text += (text.empty() ? "" : ",") + line(target);
  return text;
}

std::string line(const Target& target) {
  for (const Form& form : kForms) {
    if (form.kind != target.kind) continue;
    switch (form.rest) {
      case Form::Rest::kNone: return std::string(form.text);
      case Form::Rest::kLabel:
        return std::string(form.text).append(target.label.empty() ? "" : kLabelPrefix) + target.label;
      case Form::Rest::kNumber:
        return std::string(form.text).append(target.is_id ? kIdPrefix : "") + std::to_string(target.number);
      case Form::Rest::kPartition:
      case Form::Rest::kName: return std::string(form.text) + target.name;
    }
  }
  return {};
}

std::optional<Target> parse_target(std::string_view text) {
  for (const Form& form : kForms) {
    if (!text.starts_with(form.text)) continue;
    const std::string_view rest = text.substr(form.text.size());
    switch (form.rest) {
      case Form::Rest::kLabel:
        if (rest.starts_with(kLabelPrefix) && rest != kLabelPrefix)
          return Target{.kind = form.kind, .label = std::string(rest.substr(kLabelPrefix.size()))};
        [[fallthrough]];
      case Form::Rest::kNone:
        if (rest.empty()) return Target{.kind = form.kind};
        break;
      case Form::Rest::kNumber:
        if (const auto number = parse_number(rest)) return Target{.kind = form.kind, .number = *number};
        if (rest.starts_with(kIdPrefix) && form.kind != Target::Kind::kCoordinator) {
          const std::string_view digits = rest.substr(kIdPrefix.size());
          const auto id = digits == "0" ? std::optional(0) : parse_number(digits);
          if (id) return Target{.kind = form.kind, .number = *id, .is_id = true};
        }
        break;
      case Form::Rest::kPartition:
      case Form::Rest::kName:
        if (!rest.empty()) return Target{.kind = form.kind, .name = std::string(rest)};
        break;
    }
  }
  return std::nullopt;
}

Target target_of(NodeId node, Coordination coordination) {
  using enum Target::Kind;
  if (is_broker(node)) return {kBroker, node.value() - kFirstBroker + 1};
  return {is_zookeeper_server(node, coordination) ? kZookeeper : kController,
          node.value() - (is_of_ensemble(node) ? kFirstOfEnsemble : kFirstCoordinator) + 1};
}

Target by_position(Target target, const NodeIds& ids) {
  if (!target.is_id) return target;
  target.is_id = false;
  const std::vector<std::int32_t>& known = *ids_of_kind(target.kind, ids);
  if (known.empty()) return target;
  const auto found = std::ranges::find(known, target.number);
  target.number = found == known.end() ? 0 : static_cast<std::int32_t>(found - known.begin()) + 1;
  return target;
}

Target by_id(Target target, const NodeIds& ids) {
  const std::vector<std::int32_t>* const known = ids_of_kind(target.kind, ids);
  if (target.is_id || known == nullptr || target.number < 1 || target.number > std::ssize(*known)) return target;
  return {.kind = target.kind, .number = (*known)[static_cast<std::size_t>(target.number - 1)], .is_id = true};
}

bool is_fixed(const Target& target) {
  return std::ranges::any_of(kForms, [&](const Form& form) { return form.kind == target.kind && form.fixed; });
}

std::optional<std::vector<NodeId>> fixed_nodes(const Target& target, const ClusterSpec& spec) {
  using Kind = Target::Kind;
  if (!is_fixed(target)) return std::nullopt;
  if (target.is_id) return fixed_nodes(by_position(target, spec.ids), spec);
  const bool moves = spec.coordination == Coordination::kMigration;
  const auto is_meant = [&](const NodeSpec& node) {
    const bool ensemble = moves && is_of_ensemble(node.id);
    const bool kraft = spec.coordination == Coordination::kKraft || (moves && !ensemble);
    const bool has_number = node.id == (is_broker(node.id) ? broker_id(target.number)
                                        : ensemble         ? ensemble_id(target.number)
                                                           : coordinator_id(target.number));
    switch (target.kind) {
      case Kind::kController: return kraft && is_coordinator(node.id) && has_number;
      case Kind::kZookeeper: return !kraft && is_coordinator(node.id) && has_number;
      case Kind::kCoordinator: return is_coordinator(node.id) && !ensemble && has_number;
      case Kind::kBroker: return is_broker(node.id) && has_number;
      case Kind::kAllCoordinators: return is_coordinator(node.id);
      case Kind::kAllBrokers: return is_broker(node.id);
      case Kind::kRack: return node.rack == target.name;
      default: return !names_clients(target);
    }
  };
  std::vector<NodeId> nodes;
  for (const auto* among : {&spec.coordinators, &spec.brokers}) {
    for (const NodeSpec& node : *among) {
      if (is_meant(node)) nodes.push_back(node.id);
    }
  }
  return nodes;
}

bool names_clients(const Target& target) {
  return target.kind == Target::Kind::kClients || target.kind == Target::Kind::kAllClients;
}

std::vector<NodeId> client_hosts(const Target& target, std::span<const DataClients> clients) {
  const auto is_meant = [&](const DataClients& these) {
    switch (target.kind) {
      case Target::Kind::kAllClients: return true;
      case Target::Kind::kClients: return these.name == target.name;
      case Target::Kind::kRack: return these.rack == target.name;
      case Target::Kind::kEverything: return these.rack.has_value();
      default: return false;
    }
  };
  std::vector<NodeId> hosts;
  if (target.kind == Target::Kind::kAllClients) hosts.push_back(kClientNode);
  for (std::int32_t index = 0; const DataClients& these : clients) {
    if (is_meant(these)) hosts.push_back(data_client_id(index));
    ++index;
  }
  return hosts;
}

bool can_be_linked(NodeId a, NodeId b) { return is_client(a) ? is_broker(b) : !is_client(b) || is_broker(a); }

bool selects_one_broker(const Target& target) {
  return target.kind == Target::Kind::kAnyBroker || target.kind == Target::Kind::kPartitionLeader ||
         target.kind == Target::Kind::kGroupCoordinator;
}

std::vector<NodeId> partition_leader(const Target& target, const std::vector<PartitionStatus>& partitions) {
  for (const PartitionStatus& partition : partitions) {
    if (!partition.leader || !target.name.starts_with(partition.topic)) continue;
    if (target.name == partition.topic + "-" + std::to_string(partition.index)) return {*partition.leader};
  }
  return {};
}

bool names_everything(const std::vector<Target>& targets) {
  return targets.size() == 1 && targets.front().kind == Target::Kind::kEverything;
}

std::vector<NodeId> draw(std::vector<NodeId> nodes, std::size_t count, kraft::Rng& rng) {
  while (nodes.size() > count) {
    nodes.erase(nodes.begin() + static_cast<std::ptrdiff_t>(rng.below(nodes.size())));
  }
  return nodes;
}

std::vector<std::string> target_names() {
  std::vector<std::string> names;
  for (const Form& form : kForms) {
    constexpr std::array kPlaceholders{"", "<n>", "<name>", "<name>-<index>", ""};  // by Form::Rest
    names.push_back(std::string(form.text) + kPlaceholders.at(static_cast<std::size_t>(form.rest)));
  }
  return names;
}

}  // namespace kraftsim::cluster
