// The message shares its connection with the client's calls, whose payloads differ by metadata mode.
#include "sim/model/host/metadata_message.hpp"

#include <fmt/format.h>

#include "sim/model/world/fingerprint.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {

std::string MetadataMessage::text() const {
  if (!response_) return "Metadata";
  const std::string controller = response_->controller ? " controller=" + line(*response_->controller) : "";
  return fmt::format("Metadata ok brokers={}{}", response_->brokers.size(), controller);
}

std::int64_t MetadataMessage::size_bytes() const {
  constexpr std::int64_t kHeader = 50;
  constexpr std::int64_t kPerBroker = 40;
  return kHeader + (response_ ? kPerBroker * std::ssize(response_->brokers) : 0);
}

std::uint64_t MetadataMessage::fingerprint() const { return engine::fingerprint(response_); }

void answer_metadata_request(world::World& world, const world::Arrived& request, ClusterMetadata metadata) {
  world.respond(request.node, request.from, kraft::share<MetadataMessage>(std::move(metadata)), request.channel,
                request.generation);
}

}  // namespace kraftsim::cluster
