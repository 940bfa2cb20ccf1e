// Text and sizes of the control-plane RPCs. It must not know who sends which when.
#include "core/node/message.hpp"

#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "core/node/raft_wire.hpp"
#include "core/protocol/rpc.hpp"
#include "core/protocol/text.hpp"

namespace kraft::node {

std::string line(const Rpc& rpc) {
  const std::string body = protocol::line(protocol::any(rpc.body));
  const std::string controller = rpc.controller_id ? " controller=" + line(*rpc.controller_id) : "";
  return fmt::format("{}->{} {}{} #{}", line(rpc.from), line(rpc.to), body, controller, line(rpc.correlation_id));
}

std::string line(const Message& message) {
  return visit(overloaded{[](const raft::Message& m) { return raft::line(m); },  //
                               [](const Rpc& rpc) { return line(rpc); }},
                    message);
}

std::string_view api_name(const Body& body) {
  return by_request(body, []<class Asked>() {
    const std::string_view name = protocol::kMessage<Asked>.name;
    return name.substr(0, name.rfind("Request"));
  });
}

std::string_view api_name(const raft::Body& body) {
  return by_request(body, []<class Asked>() { return Asked::kName; });
}

std::string_view api_name(const Message& message) {
  return visit([](const auto& held) { return api_name(held.body); }, message);
}

std::size_t size_bytes(const Message& message, const AddressBook& book) {
  return visit(overloaded{[&](const raft::Message& m) { return size_bytes(m, book); },
                          [](const Rpc& rpc) {
                            const protocol::AnyMessage body = protocol::any(rpc.body);
                            // Kafka's brokers go by their ids.
                            return is_request(rpc) ? protocol::framed_size(line(rpc.from), body)
                                                   : protocol::framed_size(body);
                          }},
               message);
}

NodeId from(const Message& message) {
  return visit([](const auto& m) { return m.from; }, message);
}
NodeId to(const Message& message) {
  return visit([](const auto& m) { return m.to; }, message);
}

/// protocol::first_error, without its walk over the field tables for the frequent responses.
Error error_of(const Body& body) {
  const auto first_in = [](const auto& results) {
    for (const auto& result : results) {
      if (result.error_code != Error::kNone) return result.error_code;
    }
    return Error::kNone;
  };
  if (const auto* created = get_if<CreateTopicsResponse>(&body)) return first_in(created->topics);
  if (const auto* deleted = get_if<DeleteTopicsResponse>(&body)) return first_in(deleted->responses);
  return visit(
      [](const auto& held) {
        if constexpr (requires { held.error_code; }) {
          return held.error_code;
        } else {
          return protocol::first_error(protocol::any(held));
        }
      },
      body);
}

Body refusal(const Body& body, Error error) {
  return visit(
      [&]<class Asked>(const Asked& asked) -> Body {
        if constexpr (Request<Asked>) {
          return metadata::refused<typename Asked::Response>(asked, error);
        } else {
          return metadata::refused<Asked>(asked, error);
        }
      },
      body);
}

}  // namespace kraft::node
