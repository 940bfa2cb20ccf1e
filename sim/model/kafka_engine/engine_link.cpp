// Frames requests, splits responses into effects, and reads the engine's answer to Hello.
#include "sim/model/kafka_engine/engine_link.hpp"

#include <fmt/format.h>

#include <utility>

#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::external {

EngineLink::EngineLink(std::unique_ptr<Transport> transport)
    : transport_(std::move(transport)), build_(transport_->build()) {
  FieldWriter hello;
  std::vector<Effect> effects =
      exchange(Operation::kHello, LogLevel::kOff, kraft::NodeId(-1), kraft::Time{}, hello.i16(kProtocolVersion));
  std::erase_if(effects, [](const Effect& effect) { return effect.kind == EffectKind::kLog; });
  if (effects.size() != 1 || effects.front().kind != EffectKind::kHello) protocol_error("it did not answer Hello");
  FieldReader in(effects.front().body);
  if (const std::int16_t version = in.i16(); version != kProtocolVersion) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("expected engine protocol version {}, found {}", kProtocolVersion, version));
  }
  build_.release = in.string();
  for (std::int32_t left = in.i32(); left > 0; --left) {
    const std::int16_t key = in.i16();
    api_versions_[key] = {.first = in.i16(), .last = in.i16()};
  }
  negotiates_ = !in.at_end() && in.boolean();
  registers_controllers_ = !in.at_end() && in.boolean();
  generates_ = !in.at_end() && in.boolean();
  if (!in.at_end()) replication_obstacle_ = in.string();
}

std::vector<Effect> EngineLink::exchange(Operation operation, LogLevel level, kraft::NodeId node, kraft::Time now,
                                         FieldWriter& body) {
  FieldWriter frame;
  frame.i8(static_cast<std::int8_t>(operation)).i8(static_cast<std::int8_t>(level));
  frame.i32(node.value()).time(now).raw(body.take());
  std::vector<Effect> effects;
  for (FieldReader in(transport_->exchange(frame.take())); !in.at_end();) {
    effects.push_back({.kind = static_cast<EffectKind>(in.i8()), .body = in.bytes()});
  }
  return effects;
}

std::optional<kraft::protocol::Versions> EngineLink::versions_of(std::int16_t api_key) const {
  const auto found = api_versions_.find(api_key);
  return found == api_versions_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace kraftsim::external
