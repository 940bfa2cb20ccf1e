// Each key takes its value from the most specific `supervision` object that states it, or else from the manager.
#include "sim/scenario/detail/supervision_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "sim/model/spec/supervision_spec.hpp"
#include "sim/scenario/detail/keys.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::scenario {
namespace {
namespace supervision {

using cluster::ProbeSpec;
using cluster::ServiceManager;
using cluster::SupervisionSpec;

constexpr std::int64_t kShortestDelayNs = 10'000'000;  // bounds the number of events in a crash loop
constexpr std::int64_t kShortestPeriodNs = 100'000'000;

struct StatedProbe {
  std::optional<ProbeSpec::Check> check{};  // none: the probe is disabled
  ProbeSpec spec{};
};

void probe_keys(Keys& keys, StatedProbe& probe) {
  using enum ProbeSpec::Check;
  ProbeSpec& spec = probe.spec;
  keys.type("probe",
            "A periodic health check. When it reaches its failure threshold, the manager sends SIGTERM, then SIGKILL "
            "after `grace`, and restarts the process.");
  keys.choice({.name = "check", .fallback = "port"}, probe.check,
              {{"port", kPort}, {"process", kProcess}, {"request", kRequest}, {"none", std::nullopt}},
              "port: the listener is bound, which a broker does only after loading its logs and registering (KRaft: "
              "since Kafka 3.5); process: the process exists; request: the listener is bound and the process responds "
              "within `timeout`; none: disables an inherited probe.");
  keys.choice({.name = "listener", .fallback = "broker"}, spec.of_controller, {{"broker", false}, {"controller", true}},
              "The listener to check on a combined node.");
  keys.duration({.name = "initial_delay", .fallback = "0s"}, spec.initial_delay,
                "Time from the start of the process to the first check.");
  keys.duration({.name = "period", .fallback = "10s", .min = kShortestPeriodNs}, spec.period, "Time between checks.");
  keys.duration({.name = "timeout", .fallback = "1s", .min = 1}, spec.timeout,
                "Time that a `request` check waits for the response.");
  keys.integer({.name = "failure_threshold", .fallback = "3", .min = 1, .max = cluster::kLargestSupervisionCount},
               spec.failure_threshold, "Number of consecutive failed checks after which the process is terminated.");
  keys.duration({.name = "grace"}, spec.grace,
                "Time from SIGTERM to SIGKILL when this probe fails. Defaults to the manager's `grace`.");
}

/// The `supervision` objects of one process. The default of an optional member depends on other keys.
struct StatedSupervision {
  SupervisionSpec spec{};
  std::optional<ServiceManager> manager{};  // none: supervision is switched off
  std::optional<kraft::Duration> restart_delay_max{};
  std::optional<bool> new_address{};
  std::optional<StatedProbe> startup_probe{};
  std::optional<StatedProbe> liveness_probe{};
};

void supervision_keys(Keys& keys, StatedSupervision& stated) {
  using enum ServiceManager;
  SupervisionSpec& spec = stated.spec;
  keys.type("supervision",
            "The service manager of a process. It restarts a process that exits by itself, fails a probe or is killed "
            "by `crash` without `restart_after`. It does not undo `stop`, a rolling restart or a power loss. "
            "Without this object, only a restart that fails while it waits for the cluster is retried.");
  keys.choice(
      {.name = "manager", .fallback = "kubernetes"}, stated.manager,
      {{"kubernetes", kKubernetes}, {"systemd", kSystemd}, {"docker", kDocker}, {"none", std::nullopt}},
      "Sets the defaults of the other keys. systemd stands for Restart=always, and docker for --restart=always. With "
      "none, a process that exits stays down, even after a failed restart.");
  keys.duration({.name = "restart_delay", .min = kShortestDelayNs}, spec.restart_delay,
                "Delay before a restart, which doubles each time. Defaults to 10s for kubernetes, whose first restart "
                "is immediate, and otherwise to 100ms.");
  keys.duration(
      {.name = "restart_delay_max", .min = kShortestDelayNs}, stated.restart_delay_max,
      "Longest delay before a restart. Defaults to 5m for kubernetes, 1m for docker and `restart_delay` for systemd.");
  keys.duration({.name = "restart_delay_reset", .min = 1'000'000'000}, spec.restart_delay_reset,
                "Running time after which the back-off is reset. Defaults to 10s for docker, and otherwise to 10m.");
  keys.integer({.name = "start_limit", .max = cluster::kLargestSupervisionCount}, spec.start_limit,
               "Starts per `start_limit_interval`, after which the manager gives up (StartLimitBurst). 0 means no "
               "limit. Defaults to 5 for systemd, and otherwise to 0.");
  keys.duration({.name = "start_limit_interval", .fallback = "10s", .min = 1}, spec.start_limit_interval,
                "The interval of `start_limit` (StartLimitIntervalSec).");
  keys.duration({.name = "grace"}, spec.grace,
                "Time from SIGTERM to SIGKILL. Defaults to 30s for kubernetes, 90s for systemd and 10s for docker.");
  keys.boolean({.name = "new_address"}, stated.new_address,
               "The node has a new IP address after every start except a restart by the manager, which keeps the pod. "
               "Defaults to true for kubernetes, and otherwise to false.");
  keys.object({.name = "startup_probe"}, probe_keys, stated.startup_probe,
              "Runs after each start until it passes once, and suspends the liveness probe until then.");
  keys.object({.name = "liveness_probe"}, probe_keys, stated.liveness_probe, "Runs while the process exists.");
}

/// The `supervision` objects that apply to a process, from the least to the most specific.
using Layers = std::vector<ObjectView>;

StatedSupervision read_layers(const Layers& layers, const SupervisionSpec& defaults) {
  StatedSupervision stated = read(layers.front(), supervision_keys, {.spec = defaults});
  for (const ObjectView& view : std::span(layers).subspan(1)) overlay(view, supervision_keys, stated);
  return stated;
}

/// The most specific object that states the key; null if none does.
const ObjectView* stating(const Layers& layers, std::string_view key) {
  const auto found = std::find_if(layers.rbegin(), layers.rend(), [&](const auto& view) { return view.has(key); });
  return found == layers.rend() ? nullptr : &*found;
}

/// Reports each error once, although it may apply to many nodes.
class Errors {
 public:
  explicit Errors(Problems& problems) : problems_(problems) {}
  void add(const ObjectView& view, std::string_view key, std::string message) {
    if (reported_.insert(view.pointer(key)).second) view.wrong(problems_, key, std::move(message));
  }

 private:
  Problems& problems_;
  std::set<std::string> reported_;
};

std::optional<ProbeSpec> enabled(std::optional<StatedProbe> probe) {
  if (!probe || !probe->check) return std::nullopt;
  probe->spec.check = *probe->check;
  return probe->spec;
}

SupervisionSpec read_settings(const Layers& layers, ServiceManager manager, Errors& errors) {
  const StatedSupervision stated = read_layers(layers, cluster::default_supervision(manager));
  SupervisionSpec spec = stated.spec;
  const bool is_constant = manager == ServiceManager::kSystemd;
  spec.restart_delay_max = stated.restart_delay_max.value_or(
      is_constant ? spec.restart_delay : std::max(spec.restart_delay_max, spec.restart_delay));
  if (spec.restart_delay_max < spec.restart_delay && stating(layers, "restart_delay") != nullptr) {
    errors.add(*stating(layers, "restart_delay_max"), "restart_delay_max",
               fmt::format("expected at least restart_delay ({}), got {}", kraft::line(spec.restart_delay),
                           kraft::line(spec.restart_delay_max)));
  }
  spec.restart_delay = std::min(spec.restart_delay, spec.restart_delay_max);
  spec.startup_probe = enabled(stated.startup_probe);
  spec.liveness_probe = enabled(stated.liveness_probe);
  return spec;
}

/// An object that is more specific than the one that switches supervision off must name a manager of its own.
void refuse_unused_keys(const Layers& layers, Errors& errors) {
  const ObjectView& view = layers.back();
  if (view.has("manager")) return;
  for (const Field& field : object_type("supervision").fields) {
    if (field.name == "new_address" || !view.has(field.name)) continue;
    errors.add(view, field.name, R"(this key has no effect, because "manager" is "none"; add a manager here)");
  }
}

std::multimap<kraft::NodeId, ObjectView> node_objects(const ObjectView& cluster, const cluster::ClusterSpec& spec) {
  std::multimap<kraft::NodeId, ObjectView> objects;
  const Value* const nodes = cluster.find("nodes");
  if (nodes == nullptr) return objects;
  for (const Member& member : nodes->members) {
    const auto target = cluster::parse_target(member.name);
    const auto ids = target ? fixed_nodes(*target, spec) : std::nullopt;
    if (!ids || ids->size() != 1) continue;
    objects.emplace(ids->front(), ObjectView(object_type("node"), &member.value,
                                             pointer_to(cluster.pointer("nodes"), member.name), member.value.place));
  }
  return objects;
}

std::string_view role_of(kraft::NodeId node, cluster::Coordination mode) {
  if (cluster::is_broker(node)) return "brokers";
  return mode == cluster::Coordination::kZookeeper || cluster::is_of_ensemble(node) ? "zookeeper" : "controllers";
}

}  // namespace supervision
}  // namespace

std::vector<ObjectType> supervision_objects() {
  return {describe(supervision::supervision_keys), describe(supervision::probe_keys)};
}

void read_supervision(const ObjectView& cluster, cluster::ClusterSpec& spec, Problems& problems) {
  const auto node_objects = supervision::node_objects(cluster, spec);
  supervision::Errors errors(problems);
  for (auto* role : {&spec.coordinators, &spec.brokers}) {
    for (cluster::NodeSpec& node : *role) {
      const std::set<kraft::NodeId> process{node.id, cluster::partner_of(spec, node.id).value_or(node.id)};
      supervision::Layers layers;
      const auto add_layer = [&](const ObjectView& owner) {
        if (owner.has("supervision")) layers.push_back(owner.object("supervision"));
      };
      add_layer(cluster);
      for (const kraft::NodeId each : process) add_layer(cluster.object(supervision::role_of(each, spec.coordination)));
      for (const kraft::NodeId each : process) {
        for (auto [it, end] = node_objects.equal_range(each); it != end; ++it) add_layer(it->second);
      }
      node.retries_restarts = layers.empty();
      if (layers.empty()) continue;
      const supervision::StatedSupervision stated = supervision::read_layers(layers, {});
      const auto manager = stated.manager;
      node.new_address = stated.new_address.value_or(manager == cluster::ServiceManager::kKubernetes);
      if (manager) {
        node.supervision =
            std::make_shared<const cluster::SupervisionSpec>(supervision::read_settings(layers, *manager, errors));
      } else {
        supervision::refuse_unused_keys(layers, errors);
      }
    }
  }
}

}  // namespace kraftsim::scenario
