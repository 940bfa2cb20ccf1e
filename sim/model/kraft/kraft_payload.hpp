// KraftPayload: a core message as the world carries it. Immutable and shared; the receiver only reads the message, so
// that a retransmission or a fork finds it whole. Of a batch, its fingerprint covers offset, epoch and size, not each
// record.
#pragma once

#include <string>
#include <tuple>
#include <utility>

#include "core/node/message.hpp"
#include "sim/model/world/fingerprint.hpp"
#include "sim/model/world/payload.hpp"

template <>
struct kraftsim::engine::Essence<kraft::records::RecordBatch> {
  static auto of(const kraft::records::RecordBatch& b) { return std::tie(b.base_offset, b.epoch, b.size_bytes); }
};
template <>
struct kraftsim::engine::Essence<kraft::records::Snapshot> {
  static auto of(const kraft::records::Snapshot& s) { return std::tie(s.header.end_offset, s.header.epoch); }
};
/// Without cordoned_log_dirs, which the version that simulated brokers send does not have.
template <>
struct kraftsim::engine::Essence<kraft::protocol::BrokerHeartbeatRequest> {
  static auto of(const kraft::protocol::BrokerHeartbeatRequest& r) {
    return std::tie(r.broker_id, r.broker_epoch, r.current_metadata_offset, r.want_fence, r.want_shut_down,
                    r.offline_log_dirs);
  }
};

namespace kraftsim::kraft_host {

class KraftPayload final : public world::Payload {
 public:
  explicit KraftPayload(kraft::node::Message&& message) : message_(std::move(message)) {}
  explicit KraftPayload(kraft::raft::Message&& message) : message_(std::move(message)) {}
  explicit KraftPayload(kraft::node::Rpc&& rpc) : message_(std::move(rpc)) {}

  [[nodiscard]] const kraft::node::Message& message() const { return message_; }
  [[nodiscard]] std::string text() const override { return kraft::node::line(message_); }
  [[nodiscard]] std::int64_t size_bytes() const override;
  [[nodiscard]] std::uint64_t fingerprint() const override { return engine::fingerprint(message_); }

 private:
  kraft::node::Message message_;
};

}  // namespace kraftsim::kraft_host
