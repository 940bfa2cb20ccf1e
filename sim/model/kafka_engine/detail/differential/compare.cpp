// Applies the rules for known differences one after the other, until the outcomes agree.
#include "sim/model/kafka_engine/detail/differential/compare.hpp"

#include <fmt/format.h>

#include "core/metadata/apply.hpp"
#include "core/protocol/text.hpp"
#include "sim/model/kafka_engine/detail/differential/normalise.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace {

bool have_same_effect(const Image& before, const MetadataRecords& native, const MetadataRecords& kafka) {
  const Ref<Image> ours = metadata::apply(share<Image>(before), native, before.epoch);
  const Ref<Image> theirs = metadata::apply(share<Image>(before), kafka, before.epoch);
  const std::string elr =
      kraftsim::keys::kEligibleLeaderReplicasVersion.name;  // the only feature that changes decisions
  return ours->brokers == theirs->brokers && ours->controllers == theirs->controllers &&
         ours->topics == theirs->topics && ours->settings == theirs->settings &&
         ours->features.contains(elr) == theirs->features.contains(elr);
}

}  // namespace

Agreement compare(Comparison comparison, const std::function<void(std::string_view)>& on_difference) {
  Outcome& native = comparison.native;
  Outcome& kafka = comparison.kafka;
  hide_placement(comparison.step, comparison.before, native);
  hide_placement(comparison.step, comparison.before, kafka);
  const MetadataRecords native_records = native.records;
  const MetadataRecords kafka_records = kafka.records;
  const auto agree = [&] {
    return sorted_records(comparison.step, native.records) == sorted_records(comparison.step, kafka.records) &&
           comparable_response(native) == comparable_response(kafka);
  };
  if (agree()) return Agreement::kSameState;
  for (const KnownDifference& difference : known_differences()) {
    if (!difference.remove(comparison)) continue;
    if (on_difference) on_difference(difference.name);
    if (!agree()) continue;
    const bool same = !comparison.diverges && have_same_effect(comparison.before, native_records, kafka_records);
    return same ? Agreement::kSameState : Agreement::kDiverged;
  }
  return Agreement::kUnexplained;
}

std::string describe(std::string_view side, const Outcome& outcome) {
  std::string text = fmt::format("{}: {}\n", side, comparable_response(outcome));
  for (const MetadataRecord& record : outcome.records) text += "  " + protocol::line(record) + "\n";
  return text + outcome.log;
}

}  // namespace kraft::differential
