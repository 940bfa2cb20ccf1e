// Targets are named as people name nodes; a role has its own name.
#include "sim/model/spec/fault_words.hpp"

#include <chrono>
#include <optional>

#include <fmt/format.h>

namespace kraftsim::cluster {
namespace {

/// The node that it names by its number; none if it means more or others.
std::optional<NodeId> node_of(const Target& target, Coordination coordination) {
  switch (target.kind) {
    case Target::Kind::kZookeeper:
      if (coordination == Coordination::kMigration) return ensemble_id(target.number);
      [[fallthrough]];
    case Target::Kind::kController:
    case Target::Kind::kCoordinator: return coordinator_id(target.number);
    case Target::Kind::kBroker: return broker_id(target.number);
    default: return std::nullopt;
  }
}

std::string words(const Target& target, Naming naming) {
  const Coordination coordination = naming.coordination;
  switch (target.kind) {
    case Target::Kind::kZookeeper:
    case Target::Kind::kController:
    case Target::Kind::kCoordinator:
    case Target::Kind::kBroker: return name(*node_of(by_position(target, naming.ids), coordination), naming);
    case Target::Kind::kRack: return "rack " + target.name;
    case Target::Kind::kAllBrokers: return "the brokers";
    case Target::Kind::kAllCoordinators:
      return coordination == Coordination::kKraft       ? "the controllers"
             : coordination == Coordination::kZookeeper ? "the ZooKeeper servers"
                                                        : "the controllers and the ZooKeeper servers";
    case Target::Kind::kEverything: return "all other nodes";
    case Target::Kind::kAllClients: return "the clients";
    case Target::Kind::kClients: return "the clients of entry " + target.name;
    case Target::Kind::kGroupCoordinator:
    case Target::Kind::kLeader:
    case Target::Kind::kEnsembleLeader:
    case Target::Kind::kActiveController:
    case Target::Kind::kAnyFollower:
    case Target::Kind::kPartitionLeader:
    case Target::Kind::kAnyBroker:
    case Target::Kind::kAnyController:
    case Target::Kind::kAnyCoordinator:
    case Target::Kind::kMajority:
    case Target::Kind::kMinority: return line(target);
  }
  return {};
}

}  // namespace

std::string about_bytes(std::int64_t bytes) {
  if (bytes < 1000) return fmt::format("{} B", bytes);
  std::int64_t hundredth = 10;  // of the unit
  for (const char* unit : {"kB", "MB", "GB", "TB", "PB"}) {
    for (const std::int64_t scale : {100, 10, 1}) {
      const std::int64_t step = hundredth * (100 / scale);
      const std::int64_t digits = bytes / step + (bytes % step >= step / 2 ? 1 : 0);
      if (digits >= 1000) continue;
      std::string decimals = std::to_string(scale + digits % scale).substr(1);
      while (decimals.ends_with('0')) decimals.pop_back();
      return fmt::format("{}{}{} {}", digits / scale, decimals.empty() ? "" : ".", decimals, unit);
    }
    hundredth *= 1000;
  }
  return fmt::format("{} EB", bytes / hundredth / 100);
}

Telling::Telling(const std::vector<NodeId>& nodes, Naming naming, const std::string& role)
    : naming_(naming),
      one_(nodes.size() == 1),
      names_(cluster::names(nodes, naming)),
      subject_(names_ + (one_ ? role : "")) {}

std::string Telling::they(std::string_view one, std::string_view several) const {
  return fmt::format("{} {}", subject_, one_ ? one : several);
}

std::string Telling::disks(std::string_view one, std::string_view several) const {
  return (one_ ? "the disk of " : "the disks of ") + they(one, several);
}

std::string Telling::clocks(std::string_view one, std::string_view several) const {
  return (one_ ? "the clock of " : "the clocks of ") + they(one, several);
}

std::string Telling::names(const std::vector<Target>& targets) const {
  std::vector<NodeId> nodes;
  for (const Target& target : targets) {
    if (const auto node = node_of(by_position(target, naming_.ids), naming_.coordination)) nodes.push_back(*node);
  }
  if (nodes.size() == targets.size()) return cluster::names(nodes, naming_);
  std::string text;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == targets.size() ? " and " : ", ") + words(targets[i], naming_);
  }
  return text;
}

std::string Telling::between(const std::vector<Target>& from, const std::vector<Target>& to, bool both) const {
  if (from == to) return "among " + (names_everything(from) ? "all nodes" : names(from));
  return fmt::format(fmt::runtime(both ? "between {} and {}" : "from {} to {}"), names(from), names(to));
}

}  // namespace kraftsim::cluster
