// The engine is told which APIs and versions the simulated network can carry.
#include "sim/model/kafka_engine/generated_request.hpp"

#include <utility>
#include <vector>

#include "core/protocol/rpc.hpp"
#include "sim/model/kafka_engine/session.hpp"

namespace kraftsim::external {
namespace generated_request {
namespace {

template <class... Messages> void write_apis(FieldWriter& out, const kraft::Variant<Messages...>& /*body*/) {
  std::vector<const kraft::protocol::MessageType*> apis;
  const auto add = [&]<class Message>(const Message& message) {
    if constexpr (kraft::Request<Message>) {
      apis.push_back(kraft::protocol::any(kraft::protocol::Request(message)).message);
    }
  };
  (add(Messages{}), ...);
  out.count(apis.size());
  for (const auto* api : apis) out.i16(api->id).i16(api->versions.last);
}

}  // namespace
}  // namespace generated_request

std::optional<kraft::node::Body> generate_request(Session& session, kraft::NodeId controller, kraft::Time now,
                                                  std::uint64_t seed) {
  using kraft::node::Body;
  if (!session.link_of(controller).generates()) {
    throw EngineError(EngineError::Kind::kUnsupported, "the engine cannot generate requests from schemas");
  }
  FieldWriter body;
  generated_request::write_apis(body.i64(static_cast<std::int64_t>(seed)), Body());
  const std::vector<Effect>& effects = session.call(Operation::kGenerate, controller, now, body);
  if (effects.empty()) return std::nullopt;
  if (effects.back().kind != EffectKind::kGenerated) protocol_error("the response to Generate lacks Generated");
  kraft::protocol::Reader in(FieldReader(effects.back().body).bytes());
  const kraft::protocol::Request request = kraft::protocol::read_request(in).second;
  if (in.error()) protocol_error("a generated request cannot be read: " + in.error()->what);
  return visit(
      []<class Message>(const Message& message) -> Body {
        if constexpr (Body::place_of<Message>() < Body::kTypes) {
          return message;
        } else {
          protocol_error("a generated request is not for the controller");
        }
      },
      request);
}

}  // namespace kraftsim::external
