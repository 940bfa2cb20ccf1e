// Carries the calls' requests, and ends a call with the first answer that is the controller's.
#include "sim/zookeeper/admin_client.hpp"

#include "sim/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

void AdminClient::submit(Time now, NodeId via, const AdminRequest& request, Effects& fx) {
  requests_[request.operation] = request;
  calls_.submit(now, request.operation, via);
  timer(now, fx);
}

void AdminClient::receive(Time now, NodeId from, const AdminReply& reply, Effects& fx) {
  if (!requests_.contains(reply.operation)) return;  // it has ended
  if (reply.error != kraft::Error::kNone) {
    fx.observe(node_, reasons::rejected(reasons::api_name(requests_.at(reply.operation)), reply.error, from));
  }
  if (reply.error == kraft::Error::kNotController) {
    const bool named = reply.controller != NodeId(-1);
    calls_.retry(now, reply.operation, named ? std::optional(reply.controller) : std::nullopt);
  } else {
    finish(reply.operation, reply.error == kraft::Error::kNone ? std::string() : line(reply.error), fx);
  }
}

void AdminClient::connection_lost(Time now, NodeId broker, Effects& fx) {
  for (const std::uint64_t operation : calls_.connection_lost(now, broker)) {
    fx.observe(node_, reasons::unreachable(reasons::api_name(requests_.at(operation)), broker));
  }
}

void AdminClient::timer(Time now, Effects& fx) {
  if (wake_at() > now) return;
  const cluster::AdminClient::Due due = calls_.due(now);
  for (auto [operation, reason] : due.timeouts) {
    reason.request = reasons::api_name(requests_.at(operation));
    fx.observe(node_, std::move(reason));
  }
  for (const NodeId silent : due.silent) fx.disconnect(silent);
  for (const std::uint64_t operation : due.failed) finish(operation, line(kraft::Error::kRequestTimedOut), fx);
  for (const auto& [operation, broker] : due.ask) fx.request(broker, requests_.at(operation));
}

void AdminClient::finish(std::uint64_t operation, const std::string& error, Effects& fx) {
  const auto submitted = calls_.end(operation);
  if (!submitted) return;
  requests_.erase(operation);
  fx.observe(node_, cluster::OperationDone{operation, *submitted, error.empty(), error});
}

}  // namespace kraftsim::zookeeper
