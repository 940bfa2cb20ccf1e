// RequestSendThread, as steps: a request leaves its queue when it is answered, and until then is sent again after every
// broken connection.
#include "sim/model/zookeeper/channels.hpp"

#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

void Channels::configure(Duration request_timeout) {
  request_timeout_ = request_timeout;
  queues_.configure({.retry_backoff = std::chrono::milliseconds(100), .request_timeout = request_timeout});
}

const ControllerRequest* Channels::in_flight(NodeId broker) const {
  const Message* const request = queues_.front(broker);
  return request == nullptr ? nullptr : &get<ControllerRequest>(request->packet);
}

void Channels::send(NodeId broker, NodeId controller, std::int64_t epoch, Body&& body) {
  if (!broker_epochs_.contains(broker)) return;
  queues_.push(broker, kraft::share<Message>(ControllerRequest{controller, epoch, ++last_number_, std::move(body),
                                                               broker_epochs_.at(broker)}));
}

void Channels::answered(NodeId broker, std::int64_t number) {
  const ControllerRequest* const request = in_flight(broker);
  if (request != nullptr && request->number == number) queues_.pop(broker);  // else: of an earlier sending of it
}

std::optional<cluster::Reason> Channels::connection_lost(Time now, NodeId broker) {
  const ControllerRequest* const request = in_flight(broker);
  if (request == nullptr) return std::nullopt;
  queues_.connection_lost(now, broker);
  return reasons::unreachable(reasons::api_name(*request), broker);
}

void Channels::flush(Time now, NodeId controller, Effects& fx) {
  RequestQueues::Output out = queues_.flush(now);
  for (const auto& [broker, request] : out.timed_out) {
    const std::string_view api = reasons::api_name(get<ControllerRequest>(request->packet));
    fx.observe(controller, reasons::request_timeout(api, request_timeout_, broker));
  }
  fx.send(std::move(out), cluster::channel::kControllerToBroker);
}

bool Channels::has_answered(NodeId broker, std::int64_t up_to) const {
  const ControllerRequest* const request = in_flight(broker);
  return request == nullptr || request->number > up_to;
}

}  // namespace kraftsim::zookeeper
