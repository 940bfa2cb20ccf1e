// The phase is in the image; who asks says the rest.
#include "core/metadata/migration_control.hpp"

#include <iterator>

#include "core/metadata/feature_control.hpp"

namespace kraft::metadata {

using records::MetadataRecords;

MetadataRecords activation(const Image& latest, const ElectionRules& rules, std::optional<bool> migration,
                           const FeatureSupport& features) {
  const bool open = latest.before_transaction != nullptr;
  const Image& image = open ? *latest.before_transaction : latest;
  MetadataRecords result;
  if (open) result.push_back(records::AbortTransactionRecord{.reason = "Controller failover"});
  const auto enter = [&](MigrationPhase phase) {
    result.push_back(records::ZkMigrationStateRecord{static_cast<std::int8_t>(phase)});
  };
  if (!migration) {
    std::ranges::move(bootstrap(image, rules, features.bootstrap_level), std::back_inserter(result));
  } else if (image.features.empty()) {
    result.push_back(records::BeginTransactionRecord{.name = "Bootstrap records"});
    result.push_back(
        records::FeatureLevelRecord{.name = "metadata.version", .feature_level = kMigrationMetadataVersion});
    enter(*migration ? MigrationPhase::kBefore : MigrationPhase::kNone);
    result.push_back(records::EndTransactionRecord{});
  } else if (!*migration && image.migration == MigrationPhase::kUnderWay) {
    enter(MigrationPhase::kDone);
  }
  return result;
}

bool may_register(MigrationPhase phase, bool is_migrating, bool migration) {
  return is_migrating ? migration : phase != MigrationPhase::kBefore;
}

Decision<ControllerRegistrationResponse> decide(const Image& image, const ControllerRegistrationRequest& request) {
  const Controller* const known = image.controllers.find(request.controller_id);
  if (known != nullptr && known->incarnation_id == request.incarnation_id) return {};
  return {.records = {records::RegisterControllerRecord{.controller_id = request.controller_id,
                                                        .incarnation_id = request.incarnation_id,
                                                        .zk_migration_ready = request.zk_migration_ready,
                                                        .features = feature_list(levels_in(request.features))}},
          .response = {}};
}

}  // namespace kraft::metadata
