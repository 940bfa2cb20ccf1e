// Starts nodes on the engine, and collects what its process reports besides the effects of a step.
#include "sim/model/kraft/external_engine.hpp"
#include "sim/model/kafka_engine/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::kraft_host {

ExternalEngine::ExternalEngine(Nodes& nodes, std::uint64_t seed) : NodesPart(nodes), seed_(seed) {
  const ClusterSpec& spec = nodes.spec();
  if (!cluster::uses_external_engine(spec)) return;
  const std::vector<std::string>& releases = spec.engine_releases;
  session_ = external::Unforkable(
      external::open_session(releases.empty() ? spec.release : releases.front(),
                             {.tracks_releases = cluster::tracks_releases(spec),
                              .has_local_release = std::ranges::any_of(releases, external::is_local)}));
}

std::vector<external::EngineBuild> ExternalEngine::builds() const {
  return session_ ? external::builds_of(*session()) : std::vector<external::EngineBuild>();
}

const std::string& ExternalEngine::release(const Host& host) const {
  return external::build_of(*session(), host.id).release;
}

external::BuildChanges ExternalEngine::changes(const Host& host) const {
  return external::build_changes_of(*session(), host.id);
}

std::uint64_t ExternalEngine::steps() const { return session_ ? external::steps_of(*session()) : 0; }

external::NodeStart ExternalEngine::node_start(const Host& host, std::uint64_t seed) const {
  external::NodeStart start{.self = host.key(),
                            .configured_voters = nodes_->configured_voters(*host.spec),
                            .cluster_id = host.spec->cluster_id,
                            .seed = seed,
                            .settings = {{"process.roles", cluster::is_broker(host.id) ? "broker" : "controller"}},
                            .release = host.spec->release};
  for (const auto* key : {&keys::kMetadataLogSegmentBytes, &keys::kMetadataLogSegmentTime}) {
    start.settings.emplace_back(key->name, std::to_string(key->number(host.spec->config)));
  }
  if (host.replicas) start.settings.emplace_back("kraftsim.replication", "true");
  if (nodes_->spec().workload.uses_schemas()) {
    start.settings.emplace_back("kraftsim.schema.seed", std::to_string(static_cast<std::int64_t>(seed_)));
  }
  return start;
}

std::shared_ptr<kraft::node::Lifecycle> ExternalEngine::start_broker(Host& host,
                                                                     const kraft::node::BrokerConfig& config,
                                                                     std::uint64_t seed) {
  external::NodeStart start = node_start(host, seed);
  start.config.raft = config.raft;
  const Time now = world_->local_now(host.id);
  host.process.raft.emplace(external::start_raft_client(session(), start, host.disk.contents(), now));
  if (host.spec->engine != cluster::Engine::kKafka) return nullptr;
  if (!external::runs_server_classes(external::full_release(host.spec->release))) return nullptr;
  if (host.replicas) host.replicas->start(now, *host.spec);
  const auto applied = [&host] { return host.image()->last_offset(); };
  return external::attach_lifecycle(session(), host.id, config, host.clean_shutdown, applied, now);
}

void ExternalEngine::start_controller(Host& host, const kraft::node::ControllerConfig& config, std::uint64_t raft_seed,
                                      std::uint64_t controller_seed) {
  external::NodeStart start = node_start(host, raft_seed ^ controller_seed);
  start.config = config;
  start.runs_controller = host.spec->engine == cluster::Engine::kKafka;
  if (start.runs_controller && config.features.stated) {
    start.incarnation_id = kraft::Uuid{.high = controller_seed, .low = host.incarnation};
  }
  const Time now = world_->local_now(host.id);
  const auto raft = external::start_raft_client(session(), start, host.disk.contents(), now);
  host.process.raft.emplace(raft);
  if (!start.runs_controller) return;
  host.process.above = HostedController(external::attach_controller(session(), start, *raft, now));
}

void ExternalEngine::begin_event() {
  incidents_ = {};
  replica_updates_.clear();
  const bool only_traces = log_level_ == external::LogLevel::kOff && world_->trace().enabled();
  external::set_log_level(*session(), only_traces ? external::LogLevel::kInfo : log_level_);
}

external::Incidents ExternalEngine::take_incidents(const Host& host) {
  external::Incidents incidents = std::exchange(external::incidents_of(*session()), {});
  for (external::LogLine& logged : incidents.log) {
    if (world_->trace().enabled()) {
      const std::string_view level = external::kLogLevelNames.at(static_cast<std::size_t>(logged.level));
      world_->note(host.id, fmt::format("kafka {} {}: {}", level, logged.logger, logged.text));
    }
    logged.at = world_->now();
    if (log_level_ != external::LogLevel::kOff) log_.push_back(std::move(logged));
  }
  if (incidents.controller_resigned)
    nodes_->emit(host.id, cluster::GaveUp{"Kafka threw " + *incidents.controller_fault});
  if (incidents.controller_fault) incidents_.controller_fault = std::move(incidents.controller_fault);
  if (incidents.busy_loop) incidents_.busy_loop = std::move(incidents.busy_loop);
  if (incidents.ignored_setting) incidents_.ignored_setting = std::move(incidents.ignored_setting);
  std::ranges::move(incidents.findings, std::back_inserter(incidents_.findings));
  return incidents;
}

void ExternalEngine::collect_replica_updates() {
  for (const Host& host : nodes_->hosts()) {
    if (host.replicas) std::ranges::move(host.replicas->take_updates(), std::back_inserter(replica_updates_));
  }
}

const std::map<std::string, bool>& ExternalEngine::schema_inputs() const { return session_->inputs(); }

}  // namespace kraftsim::kraft_host
