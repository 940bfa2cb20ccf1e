// Decisions about the move of a cluster from ZooKeeper (KIP-866): what may be recorded before, during and after it, so
// that nothing is decided on metadata that are not here yet. Pure: it must not know how the records get here.
#pragma once

#include <optional>

#include "core/metadata/image.hpp"
#include "core/metadata/partition_change.hpp"
#include "core/metadata/request.hpp"

namespace kraft::metadata {

/// metadata.version of a cluster that moves: 3.9-IV0, the last that knows ZooKeeper.
inline constexpr std::int16_t kMigrationMetadataVersion = 21;

/// What a new active controller writes first (ActivationRecordsGenerator). It ends a transaction that its predecessor
/// left open; in an empty log it finalizes features; and without `migration` (zookeeper.metadata.migration.enable) it
/// ends the move for good, by accident or not. `migration` is none where no cluster has come from ZooKeeper.
[[nodiscard]] records::MetadataRecords activation(const Image& image, const ElectionRules& rules,
                                                  std::optional<bool> migration, const FeatureSupport& features = {});

/// ClusterControlManager.registerBroker: brokers with ZooKeeper register where the controller has `migration`
/// (zookeeper.metadata.migration.enable), others not before ZooKeeper's metadata are here.
[[nodiscard]] bool may_register(MigrationPhase phase, bool is_migrating, bool migration);

[[nodiscard]] Decision<ControllerRegistrationResponse> decide(const Image& image,
                                                              const ControllerRegistrationRequest& request);

}  // namespace kraft::metadata
