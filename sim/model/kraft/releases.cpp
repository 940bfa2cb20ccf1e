// The checks of feature levels and request versions, each after the Kafka class that makes it.
#include "sim/model/kraft/releases.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"

#include <algorithm>
#include <utility>

#include "core/metadata/feature_control.hpp"
#include "sim/model/host/upgrade_event.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::kraft_host {
namespace mixed_releases {
namespace {

namespace metadata = kraft::metadata;

/// The level in the range that is nearest to `level`, by its name.
std::string nearest_level(std::string_view feature, const metadata::LevelRange& range, std::int16_t level) {
  const std::int16_t nearest = std::clamp(level, range.min, range.max);
  return feature == metadata::kMetadataVersionFeature ? std::string(metadata::metadata_version_name(nearest))
                                                      : std::to_string(nearest);
}

std::vector<cluster::FinalizationRefused::Blocker> described(const std::vector<metadata::FeatureBlocker>& blockers,
                                                             std::string_view feature, std::int16_t level,
                                                             const world::World& world) {
  std::vector<cluster::FinalizationRefused::Blocker> result;
  result.reserve(blockers.size());
  for (const metadata::FeatureBlocker& blocker : blockers) {
    result.push_back({.node = blocker.node,
                      .supported = blocker.supported ? nearest_level(feature, *blocker.supported, level) : "",
                      .is_down = world.process(blocker.node) == world::ProcessState::kDown});
  }
  return result;
}

}  // namespace
}  // namespace mixed_releases

Releases::Releases(Nodes& nodes)
    : NodesPart(nodes),
      initial_metadata_version_(kraft_host::initial_metadata_version(nodes.spec())),
      metadata_version_(initial_metadata_version_),
      kraft_version_(nodes.spec().kraft_version) {
  const ClusterSpec& spec = nodes.spec();
  const auto differs = [&](const cluster::NodeSpec& node) {
    return !node.release.empty() && node.release != spec.release;
  };
  if (!cluster::tracks_releases(spec)) return;
  // Later releases treat a node with another voter list like any other.
  const bool checks_voters =
      cluster::version_number(spec.release) <= cluster::version_number(cluster::kReleaseThatChecksLeader);
  is_active_ = !spec.metadata_version.empty() || std::ranges::any_of(spec.coordinators, differs) ||
               std::ranges::any_of(spec.brokers, differs) || (checks_voters && cluster::disagree_about_voters(spec));
}

bool Releases::can_run(const cluster::NodeSpec& node) const {
  return !unsupported_level(node, metadata_version_, kraft_version_) && !unsupported_by_kafka(node);
}

std::optional<kraft::metadata::SupportedLevels> Releases::stated_levels(const Host& host) const {
  if (!is_active_ || !cluster::tracks_releases(nodes_->spec())) return std::nullopt;
  return kraft::metadata::levels_of_release(host.spec->release.empty() ? nodes_->spec().release : host.spec->release);
}

void Releases::set_feature_support(const Host& host, kraft::node::ControllerConfig& config) const {
  namespace metadata = kraft::metadata;
  metadata::FeatureSupport& support = config.features;
  support.self = host.id;
  if (!cluster::tracks_releases(nodes_->spec())) return;
  support.implied = metadata::levels_of_release(nodes_->spec().release);
  support.stated = stated_levels(host);
  support.static_voters = nodes_->configured_voters(*host.spec).ids();
  support.bootstrap_level = initial_metadata_version_;
  if (metadata::has_controller_registration(support.bootstrap_level) && host.spec->engine != cluster::Engine::kKafka) {
    for (const cluster::NodeSpec& node : nodes_->spec().coordinators) support.implied_controllers.push_back(node.id);
  }
}

std::optional<cluster::LevelUnsupported> Releases::unsupported_level(const cluster::NodeSpec& node,
                                                                     std::int16_t metadata_version,
                                                                     std::int16_t kraft_version) const {
  namespace metadata = kraft::metadata;
  if (!cluster::tracks_releases(nodes_->spec()) || node.release.empty()) return std::nullopt;
  const metadata::SupportedLevels levels = metadata::levels_of_release(node.release);
  // A node that replays the log passes through levels that the cluster has left behind.
  const bool is_too_old = metadata_version_ < levels.metadata_version.min;
  if (is_too_old || metadata_version > levels.metadata_version.max) {
    return cluster::LevelUnsupported{
        .release = node.release,
        .feature = metadata::kMetadataVersionFeature,
        .finalized = std::string(metadata::metadata_version_name(metadata_version_)),
        .supported = mixed_releases::nearest_level(metadata::kMetadataVersionFeature, levels.metadata_version,
                                                   metadata_version_),
        .is_too_old = is_too_old,
        // Only a controller treats a fault of its MetadataLoader as fatal (SharedServer).
        .halts = cluster::is_coordinator(node.id) || cluster::partner_of(nodes_->spec(), node.id).has_value()};
  }
  // A dynamic quorum on a release that has none is simulated anyway, with a warning.
  const bool is_hypothetical =
      !metadata::levels_of_release(nodes_->spec().release).kraft_version.contains(nodes_->spec().kraft_version);
  if (levels.kraft_version.contains(kraft_version) || is_hypothetical) return std::nullopt;
  return cluster::LevelUnsupported{.release = node.release,
                                   .feature = metadata::kKRaftVersionFeature,
                                   .finalized = std::to_string(kraft_version),
                                   .supported = std::to_string(levels.kraft_version.max),
                                   .halts = true};
}

void Releases::check_levels(Host& host) {
  const std::int16_t metadata_version = kraft::metadata::finalized_metadata_version(*host.image());
  const std::int16_t kraft_version = host.replica()->voter_history().latest().kraft_version;
  metadata_version_ = std::max(metadata_version_, metadata_version);
  kraft_version_ = std::max(kraft_version_, kraft_version);
  if (metadata_version == 0 || host.installation.level_reported_by == host.incarnation) return;
  if (host.controller() != nullptr && host.spec->engine == cluster::Engine::kKafka) return;  // it halts by itself
  const Installation::LevelCheck check{.incarnation = host.incarnation,
                                       .metadata_version = metadata_version,
                                       .kraft_version = kraft_version,
                                       .cluster_metadata_version = metadata_version_};
  if (std::exchange(host.installation.last_level_check, check) == check) return;
  auto unsupported = unsupported_level(*host.spec, metadata_version, kraft_version);
  if (!unsupported) return;
  host.installation.level_reported_by = host.incarnation;
  if (unsupported->halts) return halt_on_level(host, *std::move(unsupported));
  world_->note(host.id, "its release does not support the finalized " + unsupported->feature);
  nodes_->emit_upgrade(host.id, {*std::move(unsupported)});
}

void Releases::halt_on_level(const Host& host, cluster::LevelUnsupported&& unsupported) {
  world_->note(host.id, "its release does not support the finalized " + unsupported.feature);
  nodes_->report(host.id, cluster::Reason{.kind = cluster::Reason::Kind::kExit,
                                          .key = unsupported.feature,
                                          .error = line(kraft::Error::kUnsupportedVersion)});
  world_->crash(host.id);
  nodes_->emit_upgrade(host.id, {std::move(unsupported)});
}

void Releases::note_written_levels(const kraft::records::MetadataRecords& records) {
  for (const kraft::records::MetadataRecord& record : records) {
    if (const auto* feature = get_if<kraft::records::FeatureLevelRecord>(&record)) {
      std::int16_t& highest = written_levels_[feature->name];
      highest = std::max(highest, feature->feature_level);
    }
  }
}

/// FeatureControlManager.replay throws for a level of any feature that the controller does not support, and
/// ClusterControlManager.registerBroker refuses a broker that lacks one.
std::optional<cluster::LevelUnsupported> Releases::unsupported_by_kafka(const cluster::NodeSpec& node) const {
  namespace metadata = kraft::metadata;
  const bool is_controller = !cluster::is_broker(node.id);
  const bool is_checked = is_controller ? node.engine == cluster::Engine::kKafka : !node.release.empty();
  if (!is_checked || !cluster::tracks_releases(nodes_->spec())) return std::nullopt;
  const metadata::SupportedLevels levels = metadata::levels_of_release(node.release);
  for (const auto& [feature, level] : written_levels_) {
    const metadata::LevelRange range = levels.of(feature);
    if (level <= range.max) continue;
    return cluster::LevelUnsupported{.release = node.release,
                                     .feature = feature,
                                     .finalized = mixed_releases::nearest_level(feature, {level, level}, level),
                                     .supported = mixed_releases::nearest_level(feature, range, level),
                                     .halts = is_controller};
  }
  return std::nullopt;
}

/// Kafka's controller checks the registrations before it passes the request on to its Raft client.
bool Releases::refuses_kraft_version(const Host& host, std::int16_t level) {
  namespace metadata = kraft::metadata;
  const HostedController* const controller = host.controller();
  if (controller == nullptr || !controller->is_active() || !cluster::tracks_releases(nodes_->spec())) return false;
  cluster::FinalizationRefused event{.change = cluster::QuorumChange::Kind::kFinalizeVersion};
  event.blockers = mixed_releases::described(
      metadata::blockers_of(*host.image(), controller->config().features, metadata::kKRaftVersionFeature, level),
      metadata::kKRaftVersionFeature, level, *world_);
  const std::string& release = host.spec->release.empty() ? nodes_->spec().release : host.spec->release;
  if (cluster::version_number(release) < cluster::version_number(cluster::kFirstReleaseToUpgradeQuorum)) {
    event.controller_release = release;
  }
  const bool is_finalized = host.replica()->voter_history().latest().kraft_version >= level;
  if (is_finalized || (event.blockers.empty() && event.controller_release.empty())) return false;
  nodes_->emit_upgrade(host.id, {std::move(event)});
  return true;
}

void report_refusal(Nodes& nodes, const Host& host, const kraft::node::MetadataVersionRefused& refused) {
  namespace metadata = kraft::metadata;
  cluster::FinalizationRefused event{.change = cluster::QuorumChange::Kind::kFinalizeMetadataVersion};
  if (refused.level < refused.finalized) {
    event.finalized = metadata::metadata_version_name(refused.finalized);
  } else {
    std::vector<metadata::FeatureBlocker> blockers = refused.blockers;
    std::erase_if(blockers,
                  [&](const auto& blocker) { return nodes.find(blocker.node) == nullptr; });  // without a process
    event.blockers =
        mixed_releases::described(blockers, metadata::kMetadataVersionFeature, refused.level, nodes.world());
  }
  nodes.emit_upgrade(host.id, {std::move(event)});
}

std::optional<kraft::raft::Body> election_refusal(const Host& host, const kraft::raft::Message& request) {
  const HostedReplica& replica = *host.replica();
  const auto* const vote = get_if<kraft::raft::VoteRequest>(&request.body);
  if (vote != nullptr && vote->pre_vote && !replica.config().election.pre_vote) {
    return kraft::raft::VoteResponse{.error = kraft::Error::kUnsupportedVersion, .leader = {}, .pre_vote = true};
  }
  // KafkaRaftClient.validateVoterOnlyRequest
  if (host.spec->release.empty() || (replica.is_voter() && replica.voters().contains(request.from)) ||
      replica.voter_history().latest().kraft_version > 0 ||
      cluster::version_number(host.spec->release) > cluster::version_number(cluster::kLastReleaseToCheckVoters)) {
    return std::nullopt;
  }
  return visit(
      [&]<class Body>(const Body& body) -> std::optional<kraft::raft::Body> {
        if constexpr (std::same_as<Body, kraft::raft::VoteRequest> ||
                      std::same_as<Body, kraft::raft::BeginQuorumEpochRequest> ||
                      std::same_as<Body, kraft::raft::EndQuorumEpochRequest>) {
          if (body.epoch < replica.epoch()) return std::nullopt;  // FENCED_LEADER_EPOCH comes first
          typename Body::Response response{};
          response.error = kraft::Error::kInconsistentVoterSet;
          response.leader = {.leader_id = replica.leader_id(), .epoch = replica.epoch()};
          return response;
        }
        return std::nullopt;
      },
      request.body);
}

void fit_to_receiver(Nodes& nodes, kraft::raft::Message& message) {
  auto* const fetch = get_if<kraft::raft::FetchRequest>(&message.body);
  const Host* const receiver = fetch == nullptr ? nullptr : nodes.find(message.to);
  if (receiver != nullptr && receiver->replica() != nullptr &&
      !receiver->replica()->config().fetch_tells_high_watermark) {
    fetch->high_watermark = kraft::raft::FetchRequest::kNotTold;
  }
}

}  // namespace kraftsim::kraft_host
