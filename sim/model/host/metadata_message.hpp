// The admin client's Metadata request and its response, which are the same in every metadata mode.
// It lists no topics: producers and consumers have their own Metadata messages in sim/model/data.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/payload.hpp"

namespace kraftsim::world {
class World;
}

namespace kraftsim::cluster {

/// What a broker tells clients of the cluster.
struct ClusterMetadata {
  std::vector<kraft::NodeId> brokers{};  // the live ones, in ascending order; empty while the broker is starting
  /// ZooKeeper mode only. A KRaft broker names a random live broker instead, which forwards the requests.
  std::optional<kraft::NodeId> controller{};
};

class MetadataMessage final : public world::Payload {
 public:
  /// None: a request.
  explicit MetadataMessage(std::optional<ClusterMetadata> response) : response_(std::move(response)) {}

  [[nodiscard]] const std::optional<ClusterMetadata>& response() const { return response_; }
  [[nodiscard]] std::string text() const override;
  [[nodiscard]] std::int64_t size_bytes() const override;
  [[nodiscard]] std::uint64_t fingerprint() const override;

 private:
  std::optional<ClusterMetadata> response_;
};

/// nullptr if the message is of another kind.
[[nodiscard]] inline const MetadataMessage* metadata_message(const world::Arrived& arrived) {
  const bool is_admin = arrived.channel == channel::kKraftAdmin || arrived.channel == channel::kZookeeperAdmin;
  return is_admin ? dynamic_cast<const MetadataMessage*>(arrived.payload.get()) : nullptr;
}
void answer_metadata_request(world::World& world, const world::Arrived& request, ClusterMetadata metadata);

}  // namespace kraftsim::cluster
