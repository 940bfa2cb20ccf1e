// Texts and look-ups of ClusterSpec. It must not know any configuration key.
#include "sim/model/spec/spec.hpp"

#include <algorithm>
#include <charconv>

#include "sim/model/spec/generated_brokers.hpp"

namespace kraftsim::cluster {

std::string line(Coordination coordination) {
  switch (coordination) {
    case Coordination::kKraft: return "kraft";
    case Coordination::kZookeeper: return "zookeeper";
    case Coordination::kMigration: return "migration";
  }
  return {};
}

std::string line(MigrationPlan::Step step) {
  switch (step) {
    case MigrationPlan::Step::kControllers: return "controllers";
    case MigrationPlan::Step::kMigratingBrokers: return "migrating_brokers";
    case MigrationPlan::Step::kKraftBrokers: return "kraft_brokers";
    case MigrationPlan::Step::kFinalize: return "finalize";
  }
  return {};
}

std::string line(Acks acks) {
  switch (acks) {
    case Acks::kNone: return "0";
    case Acks::kLeader: return "1";
    case Acks::kAll: return "all";
  }
  return {};
}

bool Workload::has(OperatorAction::Kind kind) const {
  return any<OperatorAction>([&](const OperatorAction& action) { return action.kind == kind; });
}

bool Workload::has(QuorumChange::Kind kind) const {
  return any<QuorumChange>([&](const QuorumChange& change) { return change.kind == kind; });
}

bool Workload::deletes(std::string_view topic) const {
  return any<OperatorAction>([&](const OperatorAction& action) {
    return action.kind == OperatorAction::Kind::kDeleteTopic && action.topic == topic;
  });
}

std::string line(ClientLibrary library) { return library == ClientLibrary::kJava ? "java" : "librdkafka"; }

std::string line(OffsetCommit commit) {
  switch (commit) {
    case OffsetCommit::kNone: return "none";
    case OffsetCommit::kAuto: return "auto";
    case OffsetCommit::kSync: return "sync";
  }
  return {};
}

bool VoterAddress::is_local() const {
  return address.starts_with("localhost") || address.starts_with("127.") || address.starts_with("[::1]");
}

std::vector<VoterAddress> parse_voters(std::string_view text) {
  std::vector<VoterAddress> voters;
  while (!text.empty()) {
    std::string_view one = text.substr(0, text.find(','));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
    one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
    VoterAddress& voter = voters.emplace_back();
    const std::size_t at = one.find('@');
    std::int32_t id = -1;
    const auto [stop, error] = std::from_chars(one.data(), one.data() + std::min(at, one.size()), id);
    if (at == std::string_view::npos || error != std::errc() || stop != one.data() + at) continue;
    voter = {.id = NodeId(id), .address = std::string(one.substr(at + 1))};
  }
  return voters;
}

namespace {

bool is_named_as_client(NodeId node) { return is_client(node) && !is_generated_broker(node); }

std::string_view kind_name(NodeId node, Coordination coordination) {
  if (is_broker(node) || is_generated_broker(node)) return "broker";
  return is_zookeeper_server(node, coordination) ? "ZooKeeper server" : "controller";
}

std::string listed(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
  }
  return text;
}

}  // namespace

std::int32_t shown_id(NodeId node, Naming naming) {
  if (is_generated_broker(node)) return node.value();
  const bool ensemble = naming.coordination == Coordination::kMigration && is_of_ensemble(node);
  const bool is_server = ensemble || naming.coordination == Coordination::kZookeeper;
  const auto& ids = is_broker(node) ? naming.ids.brokers : is_server ? naming.ids.servers : naming.ids.controllers;
  const auto index = node.value() - (is_broker(node) ? kFirstBroker : ensemble ? kFirstOfEnsemble : kFirstCoordinator);
  return index >= 0 && index < std::ssize(ids) ? ids[static_cast<std::size_t>(index)] : index + 1;
}

std::string name(NodeId node, Naming naming) {
  if (is_named_as_client(node)) return "the clients";
  return std::string(kind_name(node, naming.coordination)) + " " + std::to_string(shown_id(node, naming));
}

std::string names(std::vector<NodeId> nodes, Naming naming) {
  const Coordination coordination = naming.coordination;
  const auto id = [&](NodeId node) { return std::int64_t{shown_id(node, naming)}; };
  if (std::erase_if(nodes, is_named_as_client) > 0) nodes.push_back(kClientNode);
  std::ranges::sort(nodes);
  std::vector<std::string> kinds;
  for (auto from = nodes.begin(); from != nodes.end();) {
    const std::string_view kind = kind_name(*from, coordination);
    const auto is_other = [&](NodeId node) { return node == kClientNode || kind_name(node, coordination) != kind; };
    const auto to = *from == kClientNode ? std::next(from) : std::find_if(from, nodes.end(), is_other);
    if (std::next(from) == to) {
      kinds.push_back(name(*from, naming));
    } else {
      // Three and more in a row are said as a range.
      std::ranges::sort(from, to, {}, id);
      std::vector<std::string> numbers;
      for (auto first = from; first != to;) {
        auto last = first;
        while (std::next(last) != to && id(*std::next(last)) == id(*last) + 1) ++last;
        if (last - first < 2) last = first;
        numbers.push_back(std::to_string(id(*first)));
        if (last != first) numbers.back() += " to " + std::to_string(id(*last));
        first = std::next(last);
      }
      kinds.push_back(std::string(kind) + "s " + listed(numbers));
    }
    from = to;
  }
  return listed(kinds);
}

std::optional<NodeId> partner_of(const ClusterSpec& spec, NodeId node) {
  if (!spec.combined || is_client(node)) return std::nullopt;
  const std::int32_t number = is_broker(node) ? node.value() - kFirstBroker : node.value() - kFirstCoordinator;
  const auto& others = is_broker(node) ? spec.coordinators : spec.brokers;
  if (static_cast<std::size_t>(number) >= others.size()) return std::nullopt;
  return others[static_cast<std::size_t>(number)].id;
}

std::vector<NodeId> ids_of(const std::vector<NodeSpec>& nodes) {
  std::vector<NodeId> result;
  for (const auto& node : nodes) result.push_back(node.id);
  return result;
}

std::optional<std::int32_t> TopicSpec::find(std::string_view topic) const {
  if (name == topic) return 0;
  const auto found = std::ranges::find(names, topic);
  return found == names.end() ? std::nullopt : std::optional(static_cast<std::int32_t>(found - names.begin()));
}

std::string initial_topic_name(const ClusterSpec& spec, std::size_t kind, std::int32_t number) {
  if (const std::string& name = spec.topics[kind].name; !name.empty()) return name;
  if (const auto& names = spec.topics[kind].names; !names.empty()) return names[static_cast<std::size_t>(number)];
  return "t" + std::to_string(kind) + "-" + std::to_string(number);
}

bool Workload::uses_schemas() const {
  return std::ranges::count(administration, AdministrationLoad::Requests::kSchema, &AdministrationLoad::requests) > 0;
}

bool uses_external_engine(const ClusterSpec& spec) {
  const auto is_external = [](const NodeSpec& node) { return node.engine != Engine::kNative; };
  return std::ranges::any_of(spec.coordinators, is_external) || std::ranges::any_of(spec.brokers, is_external);
}

}  // namespace kraftsim::cluster
