// MetadataInvariants: what holds of every committed change of the metadata, whoever decided on it and why.
//
// Each is a row of a table in the .cpp, with a function that is shown one record, what there was before it and what
// there is now. So an invariant needs no history, and a test can show it single decisions without a cluster.
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "core/metadata/image.hpp"
#include "core/records/record.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

/// The cards of all of them.
[[nodiscard]] std::vector<InvariantInfo> metadata_invariants();

/// Records that were written one after the other, as they lie in batches.
using Written = boost::container::small_vector<std::span<const kraft::records::MetadataRecord>, 4>;
/// The replicas that must be in sync before a reassignment completes, from the strictest rule to the weakest.
enum class Awaited : std::uint8_t {
  kAllReplicas,        // until Kafka 4.2
  kAddedReplicas,      // but all of them if the replication factor falls
  kAddedReplicasOnly,  // before KAFKA-15665
};
/// Decides whether checking continues after a violation that has the signature of a known bug.
using Tolerates = std::function<bool(KnownBugId, Violation&)>;
/// The first invariant that is broken by what `written` made of `before`. Each change of a partition is checked by
/// itself. Where several records changed anything else, only what holds of their sum is asked.
[[nodiscard]] std::optional<Violation> judge_metadata(const kraft::metadata::Image& before, const Written& written,
                                                      const kraft::metadata::Image& after,
                                                      Awaited awaited = Awaited::kAddedReplicas,
                                                      const Tolerates& tolerates = {}, bool knows_configs = true);

/// Of a cluster: to be asked whenever a node has applied more of the history than any before it.
class MetadataInvariants {
 public:
  /// The rule for reassignments is the weakest among the controllers that have been active.
  void observe(const NodeView& node) {
    if (node.awaits_added_only) awaited_ = std::max(awaited_, Awaited::kAddedReplicas);
    if (node.ignores_remaining_replicas) awaited_ = Awaited::kAddedReplicasOnly;
  }
  /// The run uses topic settings of its Kafka release that kraftsim may not know.
  void leave_configs_to_kafka() { knows_configs_ = false; }
  [[nodiscard]] std::optional<Violation> check(const Step& step, std::span<const kraft::records::BatchRef> fresh,
                                               const Tolerates& tolerates);

 private:
  kraft::Ref<kraft::metadata::Image> judged_{};  // what there was then
  Awaited awaited_ = Awaited::kAllReplicas;
  bool knows_configs_ = true;
};

}  // namespace kraftsim::check
