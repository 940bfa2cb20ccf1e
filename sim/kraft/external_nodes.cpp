// The parts of KraftCluster that only nodes on an external engine need: how they start, how they learn of a lost
// connection, and what becomes of their timeouts, log lines and fatal faults.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/upgrade_event.hpp"
#include "sim/cluster/versions.hpp"
#include "sim/external/releases.hpp"
#include "sim/kraft/kraft_cluster.hpp"
#include "sim/kraft/replication/kafka_replicas.hpp"

namespace kraftsim::kraft_host {
namespace {

/// The simple name of the first exception class in an engine's description of a fault.
std::string exception_in(std::string_view fault) {
  constexpr std::string_view kSuffix = "Exception";
  const std::size_t end = fault.find(kSuffix);
  if (end == std::string_view::npos) return "a fatal fault";
  const std::size_t begin = fault.find_last_of(". ", end) + 1;
  return std::string(fault.substr(begin, end + kSuffix.size() - begin));
}

}  // namespace

void KraftCluster::open_engine() {
  const std::vector<std::string>& releases = spec_->engine_releases;
  engine_ = external::Unforkable(
      external::open_session(releases.empty() ? spec_->release : releases.front(),
                             {.tracks_releases = cluster::tracks_releases(*spec_),
                              .has_local_release = std::ranges::any_of(releases, external::is_local)}));
}

std::vector<external::EngineBuild> KraftCluster::engine_builds() const {
  return engine_ ? external::builds_of(*engine_.shared()) : std::vector<external::EngineBuild>();
}

const std::string& KraftCluster::engine_release(const Host& host) const {
  return external::build_of(*engine_.shared(), host.id).release;
}

external::BuildChanges KraftCluster::engine_changes(const Host& host) const {
  return external::build_changes_of(*engine_.shared(), host.id);
}

std::uint64_t KraftCluster::engine_steps() const { return engine_ ? external::steps_of(*engine_.shared()) : 0; }

external::NodeStart KraftCluster::external_start(const Host& host, std::uint64_t seed) const {
  external::NodeStart start{.self = host.key(),
                            .configured_voters = configured_voters(*host.spec),
                            .cluster_id = host.spec->cluster_id,
                            .seed = seed,
                            .settings = {{"process.roles", cluster::is_broker(host.id) ? "broker" : "controller"}},
                            .release = host.spec->release};
  for (const auto* key : {&keys::kMetadataLogSegmentBytes, &keys::kMetadataLogSegmentTime}) {
    start.settings.emplace_back(key->name, std::to_string(key->number(host.spec->config)));
  }
  if (host.replicas) start.settings.emplace_back("kraftsim.replication", "true");
  if (spec_->workload.uses_schemas()) {
    start.settings.emplace_back("kraftsim.schema.seed", std::to_string(static_cast<std::int64_t>(seed_)));
  }
  return start;
}

std::shared_ptr<kraft::node::Lifecycle> KraftCluster::start_external_broker(Host& host,
                                                                            const kraft::node::BrokerConfig& config,
                                                                            std::uint64_t seed) {
  external::NodeStart start = external_start(host, seed);
  start.config.raft = config.raft;
  const Time now = world_->local_now(host.id);
  host.process.raft.emplace(external::start_raft_client(engine_.shared(), start, host.disk.contents(), now));
  if (host.spec->engine != cluster::Engine::kKafka) return nullptr;
  if (!external::runs_server_classes(external::full_release(host.spec->release))) return nullptr;
  if (host.replicas) host.replicas->start(now, *host.spec);
  const auto applied = [&host] { return host.image()->last_offset(); };
  return external::attach_lifecycle(engine_.shared(), host.id, config, host.clean_shutdown, applied, now);
}

void KraftCluster::start_external(Host& host, const kraft::node::ControllerConfig& config, std::uint64_t raft_seed,
                                  std::uint64_t controller_seed) {
  external::NodeStart start = external_start(host, raft_seed ^ controller_seed);
  start.config = config;
  start.runs_controller = host.spec->engine == cluster::Engine::kKafka;
  if (start.runs_controller && config.features.stated) {
    start.incarnation_id = kraft::Uuid{.high = controller_seed, .low = host.incarnation};
  }
  const Time now = world_->local_now(host.id);
  const auto raft = external::start_raft_client(engine_.shared(), start, host.disk.contents(), now);
  host.process.raft.emplace(raft);
  if (!start.runs_controller) return;
  host.process.above = HostedController(external::attach_controller(engine_.shared(), start, *raft, now));
}

void KraftCluster::lose_external_connection(Host& host, external::Connection connection) {
  world_->occupy({host.id, kRaftThread}, host.service.sample(Service::kTimer));
  begin_raft_step(host);
  host.replica()->external_client()->lose_connection(world_->local_now(host.id), connection, raft_effects_);
  settle_raft(host);
}

void KraftCluster::update_engine_log_level() {
  const bool only_traces = engine_log_level_ == external::LogLevel::kOff && world_->trace().enabled();
  external::set_log_level(*engine_.shared(), only_traces ? external::LogLevel::kInfo : engine_log_level_);
}

/// Returns false if the step halted the process, in which case its effects are discarded.
bool KraftCluster::settle_incidents(Host& host) {
  external::Incidents incidents = std::exchange(external::incidents_of(*engine_.shared()), {});
  for (external::LogLine& logged : incidents.log) {
    if (world_->trace().enabled()) {
      const std::string_view level = external::kLogLevelNames.at(static_cast<std::size_t>(logged.level));
      world_->note(host.id, fmt::format("kafka {} {}: {}", level, logged.logger, logged.text));
    }
    logged.at = world_->now();
    if (engine_log_level_ != external::LogLevel::kOff) engine_log_.push_back(std::move(logged));
  }
  if (incidents.controller_resigned) emit(host.id, cluster::GaveUp{"Kafka threw " + *incidents.controller_fault});
  if (incidents.controller_fault) controller_fault_ = std::move(incidents.controller_fault);
  if (incidents.busy_loop) busy_loop_ = std::move(incidents.busy_loop);
  if (incidents.ignored_setting) ignored_setting_ = std::move(incidents.ignored_setting);
  std::ranges::move(incidents.findings, std::back_inserter(engine_findings_));
  if (incidents.fatal_fault) {
    world_->note(host.id, "fatal fault: " + *incidents.fatal_fault);
    if (auto unsupported = unsupported_by_kafka(*host.spec)) {
      unsupported->halts = true;  // a broker halts if its Raft client cannot read a record
      halt_on_level(host, *std::move(unsupported));
      return false;
    }
    report(host.id,
           cluster::Reason{.kind = cluster::Reason::Kind::kExit, .error = exception_in(*incidents.fatal_fault)});
    fatal_fault_ = std::move(incidents.fatal_fault);
    // Halting the JVM of a combined node ends both roles.
    cluster::partner_of(*spec_, host.id) ? world_->crash(host.id) : world_->stop(host.id);
    if (host.replicas) data_->ended(*world_, host.id);
    return false;
  }
  for (const external::Connection& connection : incidents.timed_out) {
    close_timed_out(host, connection.peer,
                    connection.bootstrap ? cluster::channel::kRaftBootstrap : cluster::channel::kRaft);
  }
  return true;
}

}  // namespace kraftsim::kraft_host
