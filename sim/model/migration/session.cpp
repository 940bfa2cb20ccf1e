// What the client library tells, and what follows.
#include "sim/model/migration/session.hpp"

#include "core/base/check.hpp"

namespace kraftsim::migration {

using zookeeper::ClientEffects;
using zookeeper::Effects;

void Session::start(Time now, Effects& fx) {
  ++opened_;
  client_.emplace(opened_, servers_, timeout_,
                  kraft::Rng::stream(seed_, node_.value() * 1'000'000LL + opened_, "migration.client"));
  ClientEffects client;
  client_->start(now, client);
  absorb(now, client, fx);
}

void Session::end() {
  client_.reset();
  requests_.clear();
  answers_.reset();
  asking_ = lost_ = lost_answers_ = false;
}

void Session::ask(Time now, std::vector<zookeeper::Request> requests, Effects& fx) {
  ENSURE(!asking_, "one group at a time");
  asking_ = true;
  static_cast<void>(requests_.add(std::move(requests)));
  pump(now, fx);
}

void Session::pump(Time now, Effects& fx) {
  if (!client_ || !client_->is_connected()) return;
  ClientEffects client;
  requests_.pump(now, *client_, client);
  absorb(now, client, fx);
}

void Session::receive(Time now, const zookeeper::Packet& packet, Effects& fx) {
  if (!client_) return;
  ClientEffects client;
  client_->receive(now, packet, client);
  absorb(now, client, fx);
}

void Session::connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx) {
  if (!client_) return;
  ClientEffects client;
  client_->connection_lost(now, lost, client);
  absorb(now, client, fx);
}

void Session::timer(Time now, Effects& fx) {
  if (!client_ || client_->wake_at() > now) return;
  ClientEffects client;
  client_->timer(now, client);
  absorb(now, client, fx);
}

void Session::absorb(Time now, ClientEffects& client, Effects& fx) {
  for (auto& [server, message] : client.sends) fx.request(server, std::move(message));
  for (const auto& [server, socket] : client.closed) fx.disconnect(server, cluster::channel::kSession);
  for (cluster::Reason& reason : client.reasons) fx.observe(node_, std::move(reason));
  for (const zookeeper::ClientEvent& event : client.events) {
    if (holds_alternative<zookeeper::ClientConnected>(event)) {
      pump(now, fx);
    } else if (holds_alternative<zookeeper::ClientExpired>(event)) {
      requests_.clear();
      lost_ = std::exchange(asking_, false);
      lost_answers_ = lost_answers_ || lost_;
      return start(now, fx);
    } else if (const auto* lost = get_if<zookeeper::ClientLost>(&event)) {
      lost_answers_ = true;
      requests_.lost(lost->xid);
    } else if (const auto* replied = get_if<zookeeper::ClientReplied>(&event)) {
      if (replied->result->error == zookeeper::Error::kSessionExpired) {
        requests_.lost(replied->xid);  // the next connect says the same
        continue;
      }
      if (auto done = requests_.replied(now, replied->xid, *replied->result)) {
        asking_ = false;
        answers_ = std::move(done->results);
      }
      pump(now, fx);
    }
  }
}

}  // namespace kraftsim::migration
