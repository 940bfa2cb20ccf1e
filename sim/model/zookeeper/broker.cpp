// A broker's session with ZooKeeper, its registration, and its end.
//
// Client, Requests and Controller each say what they want; here it becomes effects, and their events go round.
#include "sim/model/zookeeper/broker.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

namespace channel = cluster::channel;
using kraft::kNever;
using kraft::overloaded;

namespace {

constexpr Duration kHighWatermarkCheckpointInterval = std::chrono::seconds(5);  // ReplicaManager, by default
constexpr Duration kRecoveryPointCheckpointInterval = std::chrono::minutes(1);  // LogManager, by default
constexpr Duration kLogManagerTaskDelay = std::chrono::seconds(30);

/// When a periodic task runs next.
Time next_run(Time first, Duration interval, Time now) {
  return now < first ? first : first + ((now - first) / interval + 1) * interval;
}

ServiceCosts costs(const cluster::ServiceTimes& times, std::uint64_t seed, NodeId self, std::string_view purpose) {
  return {times, kraft::Rng::stream(seed, self.value(), purpose)};
}

}  // namespace

Broker::Broker(NodeId self, const BrokerConfig& config, std::vector<NodeId> servers, const Racks& racks,
               const cluster::ServiceTimes& times, std::uint64_t seed)
    : self_(self),
      config_(config),
      servers_(std::move(servers)),
      costs_(costs(times, seed, self, "zookeeper.broker")),
      seed_(seed),
      requests_(config.max_in_flight),
      controller_(self, racks, costs(times, seed, self, "zookeeper.controller")) {
  configure(config);
}

// ---- life ----

void Broker::configure(const BrokerConfig& config) {
  config_ = config;
  requests_ = Requests(config.max_in_flight);
  controller_.configure(config.controller);
}

void Broker::start(Time now, Effects& fx) {
  ENSURE(life_ == Life::kDown);
  started_at_ = now;
  // In a new cluster the ensemble starts at the same instant, which no real installation does.
  if (!election_held_) connect_deadline_ = now + config_.connection_timeout;
  open_session(now, fx);
}

void Broker::crash() {
  if (has_started()) must_recover_logs_ = has_logs_ && life_ != Life::kClosing;
  first_checkpoint_.reset();
  write_at_ = kNever;
  forget_session();
  admin_.clear();
  client_.reset();
  life_ = Life::kDown;
  shutting_down_ = false;
  shutdown_attempts_ = 0;
  election_held_ = false;
  connect_deadline_ = shutdown_retry_at_ = exit_at_ = ask_again_at_ = kNever;
  shutdown_deadline_ = isr_deadline_ = isr_overdue_at_ = kNever;
  epoch_ = {};
  early_.clear();
  previous_session_ = kNoSession;
  live_brokers_.clear();
  known_controller_ = NodeId(-1);
  known_epoch_ = 0;
  obeys_kraft_ = false;
  unverified_epoch_.reset();
  replicas_ = 0;
  has_changed_roles_ = false;
  knows_all_ = false;
  handled_ = std::pair(std::int64_t{0}, std::int64_t{0});
  handling_.clear();
  wanted_.clear();
  asked_ = {};
}

void Broker::reconfigured(Time now, std::optional<bool> unclean, std::string_view release, Effects& fx) {
  Controller::Output out;
  controller_.reconfigured(now, unclean, release, out);
  absorb(now, out, fx);
}

void Broker::forget_session() {
  requests_.clear();
  purposes_.clear();
  controller_.session_expired();
  finds_controller_ = false;
}

void Broker::open_session(Time now, Effects& fx) {
  life_ = Life::kConnecting;
  ++sessions_opened_;
  client_.emplace(sessions_opened_, servers_, config_.session_timeout,
                  kraft::Rng::stream(seed_, self_.value() * 1'000'000LL + sessions_opened_, "zookeeper.client"));
  ClientEffects client;
  client_->start(now, client);
  absorb(now, client, fx);
  // A broker that lives on does not wait until the new session stands. If the answers to both are lost, a session owns
  // its znode of which it never hears (KAFKA-14845).
  if (has_started()) ask_to_register(now, fx);
}

void Broker::ask_to_register(Time now, Effects& fx) {
  ask(now, {Write{{Create{broker_path(self_), kraft::share<Data>(NoData{}), true}}}}, Registration{}, fx);
}

void Broker::release_election(Time now, Effects& fx) {
  if (!election_held_) return;
  election_held_ = false;
  if (is_registered()) registered(now, epoch_, fx);
}

// ---- the session ----

void Broker::absorb(Time now, ClientEffects& client, Effects& fx) {
  for (auto& [server, message] : client.sends) fx.request(server, std::move(message));
  for (const auto& [server, socket] : client.closed) fx.disconnect(server, channel::kSession);
  for (cluster::Reason& reason : client.reasons) fx.observe(self_, std::move(reason));
  for (const ClientEvent& event : client.events) handle(now, event, fx);
}

void Broker::handle(Time now, const ClientEvent& event, Effects& fx) {
  visit(overloaded{
                 [&](const ClientConnected& e) {
                   connect_deadline_ = kNever;
                   if (e.new_session && !has_started()) ask_to_register(now, fx);
                   pump(now, fx);
                 },
                 [](const ClientDisconnected&) {},
                 [&](const ClientExpired&) {
                   abandon_admin(fx);
                   const bool shutdown_waited = finds_controller_;
                   // /controller can outlast the resignation, if a new ensemble leader has renewed the session.
                   if (controller_.is_active()) fx.observe(self_, cluster::ActiveControllerChanged{});
                   forget_session();
                   controller_.flush(now, fx);
                   if (is_closing()) {
                     fx.stop = true;
                   } else if (!has_started() && !election_held_) {
                     fx.observe(self_, reasons::exit_with(Error::kSessionExpired));
                     fx.stop = true;
                   } else {
                     open_session(now, fx);
                     if (shutdown_waited) close_logs(fx);  // ZooKeeperClientExpiredException ends the attempts
                   }
                 },
                 [&](const ClientClosed&) {
                   exit_at_ = now + costs_.take(Service::kBrokerExit);
                 },
                 [&](const ClientReplied& e) {
                   if (e.result->error == Error::kSessionExpired) {
                     requests_.lost(e.xid);  // the socket will be closed, and the reconnect say the same
                     return;
                   }
                   if (auto done = requests_.replied(now, e.xid, *e.result)) answered(now, *std::move(done), fx);
                   pump(now, fx);
                 },
                 [&](const ClientLost& e) { requests_.lost(e.xid); },
                 [&](const ClientWatched& e) {
                   if (election_held_ || !is_registered()) return;
                   Controller::Output out;
                   controller_.watch_fired(now, e.watch, out);
                   absorb(now, out, fx);
                 },
             },
             event);
}

void Broker::ask(Time now, std::vector<Request> requests, Purpose purpose, Effects& fx) {
  if (const Duration handover = costs_.take(Service::kBrokerZookeeperCall); handover > Duration{}) fx.compute(handover);
  purposes_[requests_.add(std::move(requests))] = purpose;
  pump(now, fx);
}

void Broker::pump(Time now, Effects& fx) {
  if (!client_ || !client_->can_submit() || life_ == Life::kClosing) return;
  ClientEffects client;
  requests_.pump(now, *client_, client);
  absorb(now, client, fx);
}

void Broker::answered(Time now, Requests::Done&& done, Effects& fx) {
  const auto purpose = purposes_.extract(done.group);
  visit(overloaded{
                 [&](const Registration& r) { registration_answered(now, r.stage, done.results, fx); },
                 [&](const ForController&) {
                   Controller::Output out;
                   controller_.results(now, std::move(done.results), out);
                   absorb(now, out, fx);
                 },
                 [&](const ForAdmin& a) {
                   administration_answered(now, a.id, done.results.front(), fx);
                   start_admin(now, fx);
                 },
                 [&](const ForShutdown&) {
                   const DataRef& controller = done.results.front().data;
                   finds_controller_ = false;
                   request_shutdown(now, controller ? as<ControllerData>(controller).broker : NodeId(-1), fx);
                 },
             },
             purpose.mapped());
}

/// KafkaZkClient.registerBroker and its CheckedEphemeral.
void Broker::registration_answered(Time now, Registration::Stage stage, const std::vector<Result>& results,
                                   Effects& fx) {
  using Stage = Registration::Stage;
  const Result& result = results.back();
  if (is_closing()) return;
  if (stage != Stage::kInspect && result.error == Error::kNone) {
    registered(now, result.created, fx);
  } else if (stage != Stage::kInspect) {
    ask(now, {get(broker_path(self_))}, Registration{Stage::kInspect}, fx);
  } else if (result.error == Error::kNoNode) {
    ask_to_register(now, fx);
  } else if (result.owner == client_->session()) {
    registered(now, result.created, fx);
  } else if (result.owner == previous_session_) {
    ask(now, {Write{{Delete{broker_path(self_)}}},
              Write{{Create{broker_path(self_), kraft::share<Data>(NoData{}), true}}}},
        Registration{Stage::kReplace}, fx);
  } else if (!has_started()) {
    fx.observe(self_, reasons::already_registered(cluster::Reason::Kind::kExit));
    close_session(now, fx);  // a failed start-up calls KafkaServer.shutdown
  } else {
    fx.observe(self_, reasons::already_registered(cluster::Reason::Kind::kRejection));
    life_ = Life::kUnregistered;
  }
}

void Broker::registered(Time now, Zxid epoch, Effects& fx) {
  life_ = Life::kRegistered;
  previous_session_ = client_->session();
  epoch_ = epoch;
  for (const auto& [from, message] : std::exchange(early_, {})) take_request(now, from, message, fx);
  if (election_held_) return;
  Controller::Output out;
  controller_.elect(now, client_->session(), out);
  absorb(now, out, fx);
}

// ---- packets ----

void Broker::absorb(Time now, Controller::Output& out, Effects& fx) {
  for (auto& [node, fact] : out.facts) fx.observe(node, std::move(fact));
  controller_.flush(now, fx);
  for (auto& [to, message] : out.replies) fx.respond(to, std::move(message));
  if (!out.group.empty()) ask(now, std::move(out.group), ForController{}, fx);
  if (out.compute) fx.compute_beside(kControllerThread, *out.compute);
}

void Broker::receive(Time now, NodeId from, const Message& message, Effects& fx) {
  const Packet& packet = message.packet;
  const auto to_client = [&](const auto&) {
    if (!client_) return;
    ClientEffects client;
    client_->receive(now, packet, client);
    absorb(now, client, fx);
  };
  const auto with_controller = [&](auto&& call) {
    Controller::Output out;
    call(out);
    absorb(now, out, fx);
  };
  const auto not_for_brokers = [](const auto&) { ENSURE(false, "no broker gets such a packet"); };
  visit(
      overloaded{
          [&](const ConnectResponse& p) { to_client(p); },
          [&](const SocketClosed& p) { to_client(p); },
          [&](const Pong& p) { to_client(p); },
          [&](const ClientReply& p) { to_client(p); },
          [&](const WatchEvent& p) { to_client(p); },
          [&](const ControllerRequest&) { take_request(now, from, MessageRef(&message), fx); },
          [&](const ControllerReply& p) {
            with_controller([&](auto& out) { controller_.broker_replied(now, from, p, out); });
          },
          [&](const AlterPartition& p) {
            with_controller([&](auto& out) { controller_.alter_partition(now, from, p, out); });
          },
          [&](const ControlledShutdown& p) {
            with_controller([&](auto& out) { controller_.shutdown_requested(now, from, p.broker_epoch, out); });
          },
          [&](const AlterPartitionReply& p) {
            if (!is_asking() || p.number != asked_.number) return;
            if (!p.accepted) fx.observe(self_, reasons::rejected("AlterPartition", kraft::Error::kNotController, from));
            fx.ineligible = p.ineligible;
            isrs_answered(now, p.accepted, fx);
          },
          [&](const ControlledShutdownReply& p) {
            if (shutdown_deadline_ == kNever) return;
            if (p.error != kraft::Error::kNone)
              fx.observe(self_, reasons::rejected("ControlledShutdown", p.error, from));
            p.done ? close_logs(fx) : shutdown_failed(now, fx);
          },
          [&](const AdminRequest& p) {
            if (!p.changes_partitions()) return administer(now, from, p, fx);
            with_controller([&](auto& out) { controller_.change_partitions(now, from, p, out); });
          },
          [&](const Notification& p) { not_for_brokers(p); },
          [&](const FollowerInfo& p) { not_for_brokers(p); },
          [&](const NotLeading& p) { not_for_brokers(p); },
          [&](const LeaderInfo& p) { not_for_brokers(p); },
          [&](const AckEpoch& p) { not_for_brokers(p); },
          [&](const Sync& p) { not_for_brokers(p); },
          [&](const AckNewLeader& p) { not_for_brokers(p); },
          [&](const UpToDate& p) { not_for_brokers(p); },
          [&](const Proposal& p) { not_for_brokers(p); },
          [&](const Ack& p) { not_for_brokers(p); },
          [&](const Commit& p) { not_for_brokers(p); },
          [&](const QuorumPing& p) { not_for_brokers(p); },
          [&](const QuorumPong& p) { not_for_brokers(p); },
          [&](const Forward& p) { not_for_brokers(p); },
          [&](const Revalidate& p) { not_for_brokers(p); },
          [&](const Revalidated& p) { not_for_brokers(p); },
          [&](const LeaderGone& p) { not_for_brokers(p); },
          [&](const ConnectRequest& p) { not_for_brokers(p); },
          [&](const Ping& p) { not_for_brokers(p); },
          [&](const ClientRequest& p) { not_for_brokers(p); },
          [&](const SetWatches& p) { not_for_brokers(p); },
          [&](const AdminReply& p) { not_for_brokers(p); },
      },
      packet);
}

void Broker::connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx) {
  if (!lost.as_client) return;
  const NodeId peer = lost.peer;
  if (lost.channel == channel::kSession && client_) {
    ClientEffects client;
    client_->connection_lost(now, lost, client);
    absorb(now, client, fx);
  } else if (lost.channel == channel::kControllerToBroker) {
    if (auto reason = controller_.broker_connection_lost(now, peer)) fx.observe(self_, *std::move(reason));
  } else if (lost.channel == channel::kBrokerToController && peer == known_controller_ && is_asking()) {
    fx.observe(self_, reasons::unreachable("AlterPartition", peer));
    isrs_answered(now, false, fx);
  } else if (lost.channel == channel::kControlledShutdown && peer == shutdown_controller_ &&
             shutdown_deadline_ != kNever) {
    fx.observe(self_, reasons::unreachable("ControlledShutdown", peer));
    shutdown_failed(now, fx);
  }
}

// ---- timers ----

void Broker::schedule_next_write(Time now, bool is_appending) {
  write_at_ = next_run(started_at_ + kLogManagerTaskDelay, kRecoveryPointCheckpointInterval, now);
  if (!first_checkpoint_) return;
  const Time checkpoint = next_run(*first_checkpoint_, kHighWatermarkCheckpointInterval, now);
  write_at_ = is_appending ? now : std::min(write_at_, checkpoint);
}

void Broker::timer(Time now, Effects& fx) {
  if (write_at_ <= now) {
    write_at_ = kNever;
    fx.syncs_log_dir = !is_closing();
  }
  if (connect_deadline_ <= now) {
    fx.observe(self_, reasons::exit_without_connection(config_.connection_timeout));
    fx.stop = true;
    return;
  }
  if (client_ && client_->wake_at() <= now) {
    ClientEffects client;
    client_->timer(now, client);
    absorb(now, client, fx);
  }
  if (controller_.wake_at() <= now) {
    Controller::Output out;
    controller_.timer(now, out);
    absorb(now, out, fx);
  }
  if (isr_deadline_ <= now) {
    controller_timed_out("AlterPartition", known_controller_, channel::kBrokerToController, fx);
    isrs_answered(now, false, fx);
  }
  if (shutdown_deadline_ <= now) {
    controller_timed_out("ControlledShutdown", shutdown_controller_, channel::kControlledShutdown, fx);
    shutdown_failed(now, fx);
  }
  if (ask_again_at_ <= now) ask_for_isrs(now, fx);
  if (shutdown_retry_at_ <= now) ask_for_shutdown(now, fx);
  if (isr_overdue_at_ <= now) {
    isr_overdue_at_ = kNever;
    fx.observe(self_, cluster::UnmodelledRelease{cluster::ReleaseGap::kIsrWrittenByLeader});
  }
  if (exit_at_ <= now) fx.stop = true;
}

void Broker::controller_timed_out(std::string_view api, NodeId controller, world::Channel channel, Effects& fx) {
  fx.observe(self_, reasons::controller_timeout(api, config_, controller));
  fx.disconnect(controller, channel);
}

void Broker::computed(Time now, world::ThreadNumber thread, Effects& fx) {
  if (thread == kHandlerThread) {
    if (life_ == Life::kClosingLogs) {
      close_session(now, fx);
    } else {
      finish_request(now, fx);
    }
    return;
  }
  Controller::Output out;
  controller_.computed(now, out);
  absorb(now, out, fx);
}

Time Broker::wake_at() const {
  return std::min({connect_deadline_, client_ ? client_->wake_at() : kNever, controller_.wake_at(),
                   ask_again_at_, isr_deadline_, isr_overdue_at_, shutdown_retry_at_,
                   shutdown_deadline_, exit_at_, write_at_});
}

// ---- the end ----

void Broker::shut_down(Time now, Effects& fx) {
  if (shutting_down_) return;
  shutting_down_ = true;
  if (is_closing()) return;
  fx.compute(costs_.take(Service::kBrokerStop));
  if (!has_started()) {
    close_session(now, fx);
  } else if (config_.controlled_shutdown && config_.shutdown_attempts > 0) {
    ask_for_shutdown(now, fx);
  } else {
    close_logs(fx);
  }
}

void Broker::end(Time now, Effects& fx) {
  shutting_down_ = true;
  if (is_closing()) return;
  if (has_started()) {
    close_logs(fx);
  } else {
    close_session(now, fx);
  }
}

void Broker::ask_for_shutdown(Time now, Effects& fx) {
  ++shutdown_attempts_;
  shutdown_retry_at_ = kNever;
  if (!config_.shutdown_reads_zookeeper) return request_shutdown(now, known_controller_, fx);
  finds_controller_ = true;
  ask(now, {get(path(Path::Kind::kController))}, ForShutdown{}, fx);
}

void Broker::request_shutdown(Time now, NodeId controller, Effects& fx) {
  if (controller == NodeId(-1)) {
    fx.observe(self_, reasons::unreachable("ControlledShutdown", std::nullopt));
    return shutdown_failed(now, fx);
  }
  shutdown_controller_ = controller;
  shutdown_deadline_ = now + config_.controller_timeout;
  fx.request(controller, ControlledShutdown{epoch_});
}

/// KafkaServer.controlledShutdown: so many attempts with pauses between them, then without.
void Broker::shutdown_failed(Time now, Effects& fx) {
  shutdown_deadline_ = kNever;
  if (shutdown_attempts_ < config_.shutdown_attempts) {
    shutdown_retry_at_ = now + config_.shutdown_backoff;
    return;
  }
  fx.observe(self_, reasons::exit_without_controlled_shutdown());
  close_logs(fx);
}

/// KafkaServer.shutdown: the log manager comes before the client of ZooKeeper. Requests are no longer taken.
void Broker::close_logs(Effects& fx) {
  life_ = Life::kClosingLogs;
  shutdown_retry_at_ = shutdown_deadline_ = kNever;
  handling_.clear();
  const Duration components = costs_.take(Service::kBrokerClose);
  fx.compute_beside(kHandlerThread, costs_.take(Service::kBrokerCloseLog, replicas_) + components);
}

void Broker::close_session(Time now, Effects& fx) {
  life_ = Life::kClosing;
  if (!client_) {
    fx.stop = true;
    return;
  }
  ClientEffects client;
  client_->close(now, client);
  absorb(now, client, fx);
}

// ---- looking in ----

std::uint64_t Broker::fingerprint() const {
  std::uint64_t hash = static_cast<std::uint64_t>(life_);
  hash = hash * 31 + static_cast<std::uint64_t>(known_epoch_);
  hash = hash * 31 + (controller_.is_active() ? static_cast<std::uint64_t>(controller_.epoch()) : 0);
  return hash * 31 + (client_ ? static_cast<std::uint64_t>(client_->session().value()) : 0);
}

cluster::ClusterMetadata Broker::metadata() const {
  if (is_closing()) return {};
  return {.brokers = live_brokers_, .controller = known_controller_};
}

std::string Broker::life() const {
  switch (life_) {
    case Life::kDown: return "down";
    case Life::kConnecting: return "connecting";
    case Life::kRegistered: return "registered";
    case Life::kUnregistered: return "unregistered";
    case Life::kClosingLogs: return "closing its logs";
    case Life::kClosing: return "closing";
  }
  return {};
}

std::string Broker::describe() const {
  return fmt::format("n{} {} session={:x} via=n{} controller=n{} e{} {}", self_.value(), life(),
                     client_ ? client_->session().value() : 0, client_ ? client_->server().value() : -1,
                     known_controller_.value(), known_epoch_, controller_.describe());
}

}  // namespace kraftsim::zookeeper
