// Carries the calls' requests, and ends a call with the first answer other than NOT_CONTROLLER.
#include "sim/model/zookeeper/admin_client.hpp"

#include "sim/model/data/config.hpp"
#include "sim/model/world/world.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using cluster::kClientNode;

AdminClient::AdminClient(const cluster::ClusterSpec& spec, std::uint64_t seed)
    : calls_(spec, cluster::channel::kZookeeperAdmin, data::admin_settings(spec), seed) {}

void AdminClient::submit(world::World& world, const AdminRequest& request, Effects& fx) {
  using Route = cluster::AdminClient::Route;
  requests_[request.operation] = request;
  calls_.submit(world.now(), request.operation, request.needs_controller() ? Route::kController : Route::kLeastLoaded);
  timer(world, fx);
}

void AdminClient::receive(Time now, NodeId from, const AdminReply& reply, Effects& fx) {
  if (!requests_.contains(reply.operation)) return;  // it has ended
  if (reply.error != kraft::Error::kNone) {
    fx.observe(kClientNode, reasons::rejected(api_name(requests_.at(reply.operation)), reply.error, from));
  }
  if (reply.error == kraft::Error::kNotController) {
    calls_.retry(now, reply.operation);
  } else {
    finish(reply.operation, reply.error == kraft::Error::kNone ? std::string() : line(reply.error), fx);
  }
}

void AdminClient::connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx) {
  for (const std::uint64_t operation : calls_.connection_lost(now, lost)) {
    fx.observe(kClientNode, reasons::unreachable(api_name(requests_.at(operation)), lost.peer));
  }
}

void AdminClient::timer(world::World& world, Effects& fx) {
  if (wake_at() > world.now()) return;
  const cluster::AdminClient::Due due = calls_.poll(world);
  for (auto [operation, reason] : due.reasons) {
    reason.request = api_name(requests_.at(operation));
    fx.observe(kClientNode, std::move(reason));
  }
  for (const auto& [operation, error] : due.failed) finish(operation, line(error), fx);
  for (const auto& [operation, broker] : due.send) fx.request(broker, requests_.at(operation));
}

void AdminClient::finish(std::uint64_t operation, const std::string& error, Effects& fx) {
  const auto submitted = calls_.end(operation);
  if (!submitted) return;
  requests_.erase(operation);
  fx.observe(kClientNode, cluster::OperationDone{operation, *submitted, error.empty(), error});
}

}  // namespace kraftsim::zookeeper
