// The voters, registrations and features of a KRaft cluster, and the changes of its features.
// They are read from the last committed metadata, so they are known without an active controller too.
#include <charconv>

#include "core/metadata/feature_control.hpp"
#include "core/metadata/partition_change.hpp"
#include "sim/model/kraft/quorum_observer.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::kraft_host {
namespace {

std::int16_t elr_level(const kraft::metadata::Image& image) {
  const std::int16_t* const level = image.features.find(keys::kEligibleLeaderReplicasVersion.name);
  return level == nullptr ? std::int16_t{0} : *level;
}

std::string metadata_version_of(const kraft::metadata::Image& image) {
  return std::string(kraft::metadata::metadata_version_name(kraft::metadata::finalized_metadata_version(image)));
}

std::int32_t default_min_isr(const kraft::metadata::Image& image, const ClusterSpec& spec) {
  const std::string* const dynamic =
      image.settings.config({kraft::metadata::ResourceType::kBroker, ""}, keys::kMinInsyncReplicas.name);
  std::int64_t value = brokers_min_isr(spec);
  if (dynamic != nullptr) std::from_chars(dynamic->data(), dynamic->data() + dynamic->size(), value);
  return static_cast<std::int32_t>(value);
}

}  // namespace

bool QuorumObserver::has_metadata_version() const {
  return cluster::tracks_releases(nodes_->spec()) || nodes_->is_migrating();
}

cluster::Membership QuorumObserver::membership() const {
  const kraft::metadata::Image& image = *partition_events_.committed_image();
  cluster::Membership members{.voters = voters_};
  for (const auto& [id, broker] : image.brokers) {
    members.brokers[id] = broker.fenced ? cluster::Registration::kFenced : cluster::Registration::kUnfenced;
  }
  members.features[cluster::kKraftVersionFeature] = std::to_string(kraft_version_);
  if (image.features.empty()) return members;
  members.features[keys::kEligibleLeaderReplicasVersion.name] = std::to_string(elr_level(image));
  if (has_metadata_version()) {
    members.features[kraft::metadata::kMetadataVersionFeature] = metadata_version_of(image);
  }
  return members;
}

void QuorumObserver::note_voters(const Host& leader) {
  voters_ = leader.replica()->voters().ids();
  const std::int16_t version = leader.replica()->voter_history().latest().kraft_version;
  if (std::exchange(kraft_version_, version) != version) {
    nodes_->emit(leader.id,
                 cluster::FeatureChanged{.feature = cluster::kKraftVersionFeature, .level = std::to_string(version)});
  }
  nodes_->emit(leader.id, cluster::VotersChanged{voters_});
}

void QuorumObserver::note_features(NodeId controller, const kraft::metadata::Image& before,
                                   const kraft::metadata::Image& after) {
  if (before.features.empty() || after.features.empty()) return;
  if (has_metadata_version() && metadata_version_of(before) != metadata_version_of(after)) {
    nodes_->emit(controller, cluster::FeatureChanged{.feature = kraft::metadata::kMetadataVersionFeature,
                                                     .level = metadata_version_of(after)});
  }
  if (elr_level(before) == elr_level(after)) return;
  cluster::FeatureChanged change{.feature = keys::kEligibleLeaderReplicasVersion.name,
                                 .level = std::to_string(elr_level(after))};
  if (elr_level(after) > 0) {
    change.min_isr_before = default_min_isr(before, nodes_->spec());
    change.min_isr_after = default_min_isr(after, nodes_->spec());
  }
  nodes_->emit(controller, std::move(change));
}

}  // namespace kraftsim::kraft_host
