// A control plane adds its own nodes to the world. The machines, clocks and links concern all nodes, and are set here.
#include "sim/model/cluster.hpp"

#include <optional>
#include <span>

#include "core/base/check.hpp"
#include "sim/model/host/connections.hpp"
#include "sim/model/host/machines.hpp"
#include "sim/model/migration/cluster.hpp"

namespace kraftsim::model {
namespace {

using cluster::Coordination;

world::WorldOptions options_for(const cluster::ClusterSpec& spec, const world::WorldOptions& given) {
  world::WorldOptions options = cluster::with_network(given, spec);
  if (spec.coordination == Coordination::kKraft) kraft_host::KraftCluster::route(options);
  if (spec.coordination == Coordination::kMigration) migration::MigrationCluster::route(options);
  data::DataPlane::route(options);
  return options;
}

}  // namespace

/// Exactly one control plane is present. A migration contains those of both metadata modes.
struct Cluster::Parts {
  Parts(const cluster::ClusterSpec& spec, const world::WorldOptions& options)
      : world(options_for(spec, options)), data(spec, options.seed) {
    switch (spec.coordination) {
      case Coordination::kKraft: kraft.emplace(spec, options.seed, world, data); break;
      case Coordination::kZookeeper: zookeeper.emplace(spec, options.seed, world, data); break;
      case Coordination::kMigration: migration.emplace(spec, options.seed, world, data); break;
    }
  }

  template <class Act> void with_control(Act act) {
    ENSURE(kraft.has_value() + zookeeper.has_value() + migration.has_value() == 1);
    if (kraft) act(*kraft);
    if (zookeeper) act(*zookeeper);
    if (migration) act(*migration);
  }

  world::World world;
  data::DataPlane data;
  std::optional<kraft_host::KraftCluster> kraft;
  std::optional<zookeeper::ZookeeperCluster> zookeeper;
  std::optional<migration::MigrationCluster> migration;
};

Cluster::Cluster(const cluster::ClusterSpec& spec, const world::WorldOptions& options)
    : parts_(std::make_unique<Parts>(spec, options)) {
  attach();
  cluster::place(world(), spec.machines);
  if (parts_->kraft) {
    parts_->kraft->set_clocks();
  } else {  // ZooKeeper's timers are steady, so they would not notice a skew
    for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
      for (const cluster::NodeSpec& node : *nodes) world().drift_clock(node.id, node.clock_drift_ppm);
    }
  }
  for (const cluster::LinkSpec& link : spec.links) world().set_link(link.from, link.to, link.link);
}

Cluster::Cluster(const Cluster& other) : parts_(std::make_unique<Parts>(*other.parts_)) { attach(); }
Cluster::Cluster(Cluster&&) noexcept = default;
Cluster& Cluster::operator=(Cluster&&) noexcept = default;
Cluster::~Cluster() = default;

void Cluster::attach() {
  parts_->with_control([this](auto& control) {
    control.attach(parts_->world, parts_->data);
    control_ = &control;
  });
  if (parts_->kraft) kraft_ = &*parts_->kraft;
  if (parts_->zookeeper) zookeeper_ = &*parts_->zookeeper;
  if (!parts_->migration) return;
  migration_ = &*parts_->migration;
  kraft_ = &migration_->kraft_part();
  zookeeper_ = &migration_->zookeeper_part();
}

data::DataPlane& Cluster::data() { return parts_->data; }
const data::DataPlane& Cluster::data() const { return parts_->data; }

void Cluster::keep_engine_log(external::LogLevel level) {
  ENSURE(parts_->kraft.has_value());
  parts_->kraft->engine().keep_log(level);
}

void Cluster::apply_phases(cluster::TimerPhases& phases) {
  parts_->with_control([&](auto& control) { control.apply_phases(phases); });
  parts_->data.apply_phases(parts_->world, phases);
  if (parts_->migration) parts_->migration->keep_phases(phases);
}

void Cluster::reseed(const engine::Reseed& reseed) {
  parts_->with_control([&](auto& control) { control.reseed(reseed); });
  parts_->world.reseed(reseed);
  parts_->data.reseed(reseed);
}

void Cluster::take_observations(std::vector<cluster::Observation>& out) {
  const std::size_t earlier = out.size();
  control_->take_observations(out);
  parts_->data.observe(std::span(out).subspan(earlier));
}

}  // namespace kraftsim::model
