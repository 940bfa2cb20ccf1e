// Each "config" object is resolved to the nodes or clients that it configures, in every mode that runs. A key is
// reported as having no effect only if it has none on any of them, so that one file can serve several modes.
#include "sim/scenario/warnings/config_warnings.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "sim/model/data/config.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/client_reader.hpp"
#include "sim/scenario/detail/rejected_settings.hpp"
#include "sim/scenario/detail/warnings/key_effects.hpp"
#include "sim/scenario/detail/warnings/release_warnings.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/object_view.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::KeyRole;

/// Whether the target can resolve to the node at some point of a run.
bool may_name(const cluster::Target& target, kraft::NodeId node, const cluster::ClusterSpec& spec) {
  if (const auto fixed = fixed_nodes(target, spec)) return std::ranges::binary_search(*fixed, node);
  const bool broker = cluster::is_broker(node);
  if (target.kind != cluster::Target::Kind::kActiveController) {
    return broker == selects_one_broker(target);
  }
  return spec.coordination == Coordination::kMigration || broker == (spec.coordination == Coordination::kZookeeper);
}

std::string rejection_of(std::string_view key, const std::vector<Rejection>& rejections) {
  for (const Rejection& rejection : rejections) {
    if (std::ranges::count(rejection.keys, key) > 0) return rejection.text;
  }
  return {};
}

std::string broker_conflict(const Configured& broker, std::string_view key) {
  std::string refusal = rejection_of(key, broker_rejections(broker.values, broker.release, broker.spec->coordination));
  if (!refusal.empty()) return refusal;
  const cluster::ClusterSpec& spec = *broker.spec;
  if (key == keys::kMinInsyncReplicas.name && broker.value(key) > 1 && !spec.combined &&
      broker.value(key) == kraft_host::brokers_min_isr(spec) && has_eligible_leader_replicas(spec) &&
      !spec.coordinators.front().config.contains(key)) {
    return "simulated as the cluster-wide value. With eligible leader replicas (new clusters since Kafka 4.1), Kafka "
           "takes that value from the controllers, not from the brokers' files; set it in /cluster/controllers/config "
           "too";
  }
  return {};
}

std::string client_conflict(const Configured& clients, std::string_view key) {
  if (clients.clients.empty()) return {};
  for (const cluster::DataClients& each : clients.clients) {
    if (std::string refusal = rejection_of(key, client_rejections(each, *clients.spec)); !refusal.empty())
      return refusal;
  }
  if (key == keys::kGroupHeartbeatInterval.name || key == keys::kGroupSessionTimeout.name) {
    const std::int64_t heartbeat = keys::kGroupHeartbeatInterval.number(clients.clients.back().config);
    const std::int64_t session = keys::kGroupSessionTimeout.number(clients.clients.back().config);
    if (heartbeat < session) return {};
    return fmt::format("sessions expire between heartbeats: expected {} to be less than {} ({}), got {}",
                       keys::kGroupHeartbeatInterval.name, keys::kGroupSessionTimeout.name, session, heartbeat);
  }
  if (clients.clients.front().library == cluster::ClientLibrary::kLibrdkafka) {
    if (key != keys::kRequestTimeout.name || clients.clients.front().reads) return {};
    return fmt::format("in librdkafka, {} limits only the leader's wait for its followers; the client waits for {}",
                       key, keys::kSocketTimeout.name);
  }
  const std::int64_t request = clients.value(keys::kRequestTimeout.name);
  const std::int64_t wait = clients.value(keys::kFetchMaxWait.name);
  if ((key == keys::kFetchMaxWait.name || key == keys::kRequestTimeout.name) && clients.clients.back().reads &&
      wait >= request) {
    return fmt::format("fetches of idle partitions time out: expected {} to be less than {} ({}), got {}",
                       keys::kFetchMaxWait.name, keys::kRequestTimeout.name, request, wait);
  }
  return {};
}

/// Brokers read the key in KRaft mode or as part of a migration.
bool kraft_brokers_read(std::string_view key) {
  return std::ranges::any_of(known_keys(), [&](const KnownKey& known) {
    return known.coordination != Coordination::kZookeeper && known.key.role == KeyRole::kBroker &&
           known.key.name == key;
  });
}

/// The hazard does not apply once the cluster has a dynamic value.
void warn_of_release_upgrade(const ObjectView& upgrade, const Scenario& scenario, Problems& problems) {
  const auto sets_default = [&](const cluster::OperatorAction& action) {
    return action.topic.empty() && action.config.contains(keys::kMinInsyncReplicas.name);
  };
  const bool raises_all = upgrade.has("release_version");
  const char* const key = raises_all ? "release_version" : "metadata_version";
  if (!upgrade.has(key) || !kraft_host::release_enables_elr(upgrade.text(key))) return;
  const cluster::ClusterSpec& spec = scenario.clusters.front();
  const std::string hazard = min_isr_hazard(spec);
  if (hazard.empty() || spec.workload.any<cluster::OperatorAction>(sets_default)) return;
  const char* const contrast =
      "this raises only metadata.version, but Kafka's upgrade guide uses the command that \"release_version\" models: ";
  upgrade.wrong(problems, key, (raises_all ? "" : contrast) + hazard);
}

class ConfigWarner {
 public:
  ConfigWarner(const ObjectView& root, const Scenario& scenario, std::span<const cluster::ClusterSpec> listed,
               Problems& problems)
      : root_(root), scenario_(scenario), listed_(listed), problems_(problems) {}

  void of_role(const ObjectView& view, KeyRole role) {
    of_nodes(view, [&](kraft::NodeId node, const cluster::ClusterSpec& spec) {
      return key_role(node, spec.coordination) == role;
    });
  }

  void of_targets(const ObjectView& view, const std::vector<std::string>& names) {
    of_nodes(view, [&](kraft::NodeId node, const cluster::ClusterSpec& spec) {
      return std::ranges::any_of(names, [&](const std::string& name) {
        const auto target = cluster::parse_target(name);
        return target && may_name(*target, node, spec);
      });
    });
  }

  void of_clients(const ClientsEntry& entry) {
    report(entry.view, [&](const cluster::ClusterSpec& spec, std::vector<Configured>& all) {
      all.push_back({.spec = &spec, .role = KeyRole::kClient});
      for (const cluster::DataClients& clients : spec.workload.data_clients) {
        if (clients.name == entry.name) all.back().clients.push_back(clients);
      }
    });
  }

 private:
  template <class Selects> void of_nodes(const ObjectView& view, Selects selects) {
    report(view, [&](const cluster::ClusterSpec& spec, std::vector<Configured>& all) {
      for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
        for (const cluster::NodeSpec& node : *nodes) {
          if (!selects(node.id, spec)) continue;
          const KeyRole role = key_role(node.id, spec.coordination);
          Configured next{.spec = &spec, .role = role, .values = node.config, .release = node.release};
          if (all.empty() || all.back() != next) all.push_back(std::move(next));
        }
      }
    });
  }

  /// `collect(spec, all)` appends what the view configures in one cluster.
  template <class Collect>
  static std::vector<Configured> configured(const std::vector<Member>& stated,
                                            std::span<const cluster::ClusterSpec> clusters, Collect collect) {
    std::vector<Configured> all;
    for (const cluster::ClusterSpec& spec : clusters) collect(spec, all);
    for (Configured& each : all) {
      for (const Member& member : stated) {
        const cluster::ConfigKey* key = each.find(member.name);
        const auto value = key == nullptr ? std::nullopt : ValueReader(nullptr).config(member.value, {}, *key);
        if (value) each.values[member.name] = *value;
      }
    }
    return all;
  }

  template <class Collect> void report(const ObjectView& view, Collect collect) {
    if (!view.has("config")) return;
    const std::vector<Member>& stated = view.find("config")->members;
    const std::vector<Configured> all = configured(stated, scenario_.clusters, collect);
    const std::vector<Configured> listed = configured(stated, listed_, collect);
    for (const Member& member : stated) {
      // An import keeps this key for a create_topic that is added later.
      if (member.name == keys::kDefaultReplicationFactor.name && root_.has("deployment")) continue;
      // An override is meant for the mode that runs.
      const bool serves_a_listed_mode =
          problems_.sources()[member.value.place.source].is_file &&
          std::ranges::any_of(listed, [&](const Configured& each) { return why_no_effect(each, member.name).empty(); });
      const std::string unused =
          serves_a_listed_mode ? read_by_controllers(all, member.name) : no_effect(all, member.name);
      for (const std::string& message : {unused, unlike_kafka(all, member.name)}) {
        if (!message.empty())
          problems_.add(member.value.place, pointer_to(view.pointer("config"), member.name), message);
      }
    }
  }

  /// A broker key that works with ZooKeeper, but that KRaft reads on the controllers, would distort a comparison.
  static std::string read_by_controllers(const std::vector<Configured>& all, std::string_view key) {
    for (const Configured& each : all) {
      if (each.role != KeyRole::kBroker || each.spec->coordination == Coordination::kZookeeper) continue;
      const Configured controller{.spec = each.spec, .role = KeyRole::kController};
      if (kraft_brokers_read(key) || controller.find(key) == nullptr ||
          each.spec->coordinators.front().config.contains(key))
        continue;
      const bool migrates = each.spec->coordination == Coordination::kMigration;
      return fmt::format("{} {} KRaft, whose controllers read it; set it in /cluster/controllers/config too", key,
                         migrates ? "stops applying after the migration to" : "has no effect with");
    }
    return {};
  }

  static std::string no_effect(const std::vector<Configured>& all, std::string_view key) {
    std::string why = "the simulated cluster has no such nodes";
    for (const Configured& each : all) {
      std::string own = why_no_effect(each, key);
      if (own.empty()) return read_by_controllers(all, key);
      if (&each == &all.front() || each.find(key) != nullptr) why = std::move(own);
    }
    return fmt::format("{} has no effect: {}", key, why);
  }

  [[nodiscard]] std::string unlike_kafka(const std::vector<Configured>& all, std::string_view key) const {
    for (const Configured& each : all) {
      if (each.find(key) == nullptr) continue;
      std::string message = key_missing_in_release(root_, each, key);
      if (message.empty() && each.role == KeyRole::kBroker) message = broker_conflict(each, key);
      if (message.empty() && each.role == KeyRole::kClient) message = client_conflict(each, key);
      if (!message.empty()) return message;
    }
    return {};
  }

  const ObjectView& root_;
  const Scenario& scenario_;
  std::span<const cluster::ClusterSpec> listed_;
  Problems& problems_;
};

}  // namespace

void warn_of_config(const ObjectView& root, const Scenario& scenario, std::span<const cluster::ClusterSpec> listed,
                    Problems& problems) {
  ConfigWarner warner(root, scenario, listed, problems);
  const ObjectView nodes = root.object("cluster");
  warner.of_role(nodes.object("controllers"), KeyRole::kController);
  warner.of_role(nodes.object("zookeeper"), KeyRole::kZookeeperServer);
  warner.of_role(nodes.object("brokers"), KeyRole::kBroker);
  if (const Value* exceptions = nodes.find("nodes")) {
    for (const Member& node : exceptions->members) {
      const std::string pointer = pointer_to(nodes.pointer("nodes"), node.name);
      warner.of_targets(ObjectView(object_type("node"), &node.value, pointer, node.value.place), {node.name});
    }
  }
  for (const ClientsEntry& entry : clients_entries(root)) warner.of_clients(entry);
  for (const ObjectView& load : root.objects("workload"))
    warn_of_release_upgrade(load.object("finalize"), scenario, problems);
  for (const ObjectView& fault : root.objects("faults")) {
    warn_of_release_upgrade(fault.object("rolling_restart"), scenario, problems);
    const ObjectView restart = fault.object("restart");
    std::vector<std::string> names;
    for (const ObjectView::Item& item : restart.items("node")) names.push_back(item.value->text);
    warner.of_targets(restart, names);
  }
}

std::string min_isr_hazard(const cluster::ClusterSpec& spec) {
  if (spec.coordination != cluster::Coordination::kKraft || spec.brokers.empty()) return {};
  const std::int64_t present = kraft_host::brokers_min_isr(spec);
  for (const cluster::NodeSpec& controller : spec.coordinators) {
    const std::int32_t later = kraft_host::controller_min_isr(spec, controller);
    if (kraft_host::starts_with_elr(spec, controller) || later >= present) continue;
    return fmt::format(
        "kafka-features.sh upgrade --release-version 4.1 or later enables ELR, which lowers "
        "min.insync.replicas from the brokers' {} to the controllers' {} for topics without a value of "
        "their own. Before the upgrade, {}",
        present, later, cluster::Advice(cluster::Remedy::kSetClusterMinIsr, {std::to_string(present)}).action());
  }
  return {};
}

}  // namespace kraftsim::scenario
