// A call is either assigned to a node or waits: for its retry backoff, for metadata, or for a reconnect backoff.
#include "sim/model/host/admin_client.hpp"

#include <algorithm>
#include <tuple>

#include "core/base/check.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {
namespace {

constexpr Duration kAdminMetadataMaxAge = std::chrono::minutes(5);  // metadata.max.age.ms

}  // namespace

AdminClient::AdminClient(const ClusterSpec& spec, world::Channel channel, const Settings& settings, std::uint64_t seed)
    : channel_(channel),
      settings_(settings),
      rng_(kraft::Rng::stream(seed, channel, "admin.client")),
      brokers_(ids_of(spec.brokers), settings.rebootstraps, settings.rebootstrap_trigger) {}

// ---- calls ----

void AdminClient::reschedule(const kraft::NextRun& next_run) {
  if (const auto age = next_run("admin metadata refresh", kAdminMetadataMaxAge, kAdminMetadataMaxAge))
    first_metadata_age_ = age;
}

void AdminClient::submit(Time now, Call call, Route route, std::uint32_t client) {
  const auto [added, is_new] = calls_.try_emplace(call, State{.submitted = now, .route = route, .client = client});
  ENSURE(is_new, "a call is submitted once");
  if (metadata_expires_ == kraft::kNever) metadata_expires_ = now + first_metadata_age_.value_or(kAdminMetadataMaxAge);
  schedule(call, added->second, now);
}

void AdminClient::retry(Time now, Call call) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return;
  State& state = found->second;
  if (state.route != Route::kQuorumLeader) {
    wants_refresh_ = true;
    if (controller_ == state.assigned) controller_.reset();
  }
  back_off(now, call, state, kraft::Error::kNotController);
}

std::optional<Time> AdminClient::end(Call call) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return std::nullopt;
  State& state = found->second;
  const Time submitted = state.submitted;
  unassign(state);
  set_deadline(call, state, kraft::kNever);
  calls_.erase(found);
  return submitted;
}

AdminClient::Due AdminClient::poll(world::World& world) {
  const Time now = world.now();
  Due due;
  if (refresh_ && refresh_->deadline <= now) close(world, refresh_->broker);
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const Call call = deadlines_.begin()->second;
    State& state = calls_.at(call);
    if (state.failure || state.submitted + call_timeout() <= now) {
      expire(world, call, state, due);
    } else if (state.assigned) {
      due.reasons.emplace_back(
          call,
          Reason{.key = keys::kRequestTimeout.name, .timeout = settings_.request_timeout, .peer = state.assigned});
      close(world, *state.assigned);
    } else {
      dispatch(world, call, state, due);
    }
  }
  if (next_refresh() <= now) refresh_metadata(world);
  return due;
}

Time AdminClient::wake_at() const {
  return std::min(deadlines_.empty() ? kraft::kNever : deadlines_.begin()->first,
                  refresh_ ? refresh_->deadline : next_refresh());
}

/// The call has no time or no retries left. Its state stays until `end`.
void AdminClient::expire(world::World& world, Call call, State& state, Due& due) {
  set_deadline(call, state, kraft::kNever);
  due.failed.emplace_back(call, state.failure.value_or(kraft::Error::kRequestTimedOut));
  if (state.failure) return;
  const char* const key = settings_.api_timeout ? keys::kDefaultApiTimeout.name : keys::kRequestTimeout.name;
  due.reasons.emplace_back(call, Reason{.key = key, .timeout = call_timeout()});
  // Without a longer limit for the call, no request ever reaches its own timeout, which would close the connection.
  if (!settings_.api_timeout && state.assigned) close(world, *state.assigned);
}

void AdminClient::dispatch(world::World& world, Call call, State& state, Due& due) {
  const Time now = world.now();
  if (state.route == Route::kQuorumLeader) {
    due.send.emplace_back(call, NodeId(-1));
    return schedule(call, state, now + settings_.request_timeout);
  }
  const std::optional<NodeId> broker = state.route == Route::kController ? controller_for(state) : least_loaded(world);
  if (!broker && state.route == Route::kController) {
    wants_refresh_ = true;
    return schedule(call, state, kraft::kNever);
  }
  if (!broker) return schedule(call, state, now + settings_.retry_backoff.initial);
  const Time connects_at = world.connection_status(kClientNode, *broker, channel_).retry_at;
  if (connects_at > now) return schedule(call, state, connects_at);
  assign(state, *broker);
  due.send.emplace_back(call, *broker);
  schedule(call, state, now + settings_.request_timeout);
}

// ---- the choice of a node ----

std::optional<NodeId> AdminClient::controller_for(const State& state) {
  if (!channel::is_kraft(channel_)) return controller_;
  const std::vector<NodeId>& live = brokers_.all();
  if (live.empty()) return std::nullopt;
  if (!controller_ || !brokers_.contains(*controller_)) controller_ = live[rng_.below(live.size())];
  const auto named = static_cast<std::size_t>(std::ranges::lower_bound(live, *controller_) - live.begin());
  return live[(named + state.client) % live.size()];
}

/// NetworkClient.leastLoadedNode. None if every broker is in its reconnect backoff.
std::optional<NodeId> AdminClient::least_loaded(const world::World& world) {
  enum class Rank : std::uint8_t { kConnecting, kDisconnected, kBusy };
  const std::vector<NodeId>& live = brokers_.all();
  if (live.empty()) return std::nullopt;
  std::optional<NodeId> best;
  std::tuple<Rank, std::int64_t, Time> best_order;
  const std::size_t offset = rng_.below(live.size());
  for (std::size_t i = 0; i < live.size(); ++i) {
    const NodeId broker = live[(offset + i) % live.size()];
    const world::ConnectionStatus status = world.connection_status(kClientNode, broker, channel_);
    if (status.retry_at > world.now()) continue;
    const auto assigned = load_.find(broker);
    const std::int64_t load =
        (assigned == load_.end() ? 0 : assigned->second) + (refresh_ && refresh_->broker == broker ? 1 : 0);
    if (status.is_ready && load == 0) return broker;
    const Rank not_ready = status.is_connecting ? Rank::kConnecting : Rank::kDisconnected;
    const std::tuple order(status.is_ready ? Rank::kBusy : not_ready, load, status.retry_at);
    if (best && best_order <= order) continue;
    best = broker;
    best_order = order;
  }
  return best;
}

void AdminClient::assign(State& state, NodeId node) {
  state.assigned = node;
  ++load_[node];
}

void AdminClient::unassign(State& state) {
  if (const std::optional<NodeId> node = std::exchange(state.assigned, std::nullopt)) --load_[*node];
}

// ---- failures ----

void AdminClient::back_off(Time now, Call call, State& state, kraft::Error error) {
  unassign(state);
  if (state.tries >= settings_.retries) state.failure = error;
  state.not_before = state.failure ? now : now + settings_.retry_backoff.draw(state.tries++, rng_);
  schedule(call, state, state.not_before);
}

std::vector<AdminClient::Call> AdminClient::connection_lost(Time now, const world::ConnectionLost& lost) {
  if (is_broker(lost.peer)) brokers_.failed(lost.peer, lost.timed_out.has_value());
  // The lookup of the quorum leader is not simulated, so the retry backoff alone paces such a call.
  return fail_calls(now, lost.peer, lost.was_established || !is_broker(lost.peer));
}

/// After a request timeout.
void AdminClient::close(world::World& world, NodeId node) {
  world.disconnect(kClientNode, node, is_broker(node) ? channel_ : channel::kRaft);
  if (is_broker(node)) brokers_.failed(node, /*timed_out=*/true);
  fail_calls(world.now(), node, /*were_sent=*/true);
}

/// Any disconnect triggers a refresh. A call that was never sent has not used up a try.
std::vector<AdminClient::Call> AdminClient::fail_calls(Time now, NodeId node, bool were_sent) {
  wants_refresh_ = wants_refresh_ || is_broker(node);
  if (refresh_ && refresh_->broker == node) refresh_.reset();
  std::vector<Call> failed;
  for (auto& [call, state] : calls_) {
    if (state.assigned != node || state.deadline == kraft::kNever) continue;
    failed.push_back(call);
    if (were_sent) {
      back_off(now, call, state, kraft::Error::kNetworkException);
    } else {
      unassign(state);
      schedule(call, state, now);
    }
  }
  return failed;
}

// ---- metadata ----

Time AdminClient::next_refresh() const {
  if (refresh_ || metadata_expires_ == kraft::kNever || brokers_.all().empty()) return kraft::kNever;
  return wants_refresh_ ? refresh_not_before_ : std::max(refresh_not_before_, metadata_expires_);
}

void AdminClient::refresh_metadata(world::World& world) {
  const Time now = world.now();
  refresh_not_before_ = now + settings_.retry_backoff.initial;
  brokers_.before_request(now);
  const std::optional<NodeId> broker = least_loaded(world);
  if (!broker) return;
  refresh_ = Refresh{.broker = *broker, .deadline = now + settings_.request_timeout};
  world.request(kClientNode, *broker, kraft::share<MetadataMessage>(std::nullopt), channel_);
}

void AdminClient::receive(world::World& world, NodeId broker, const ClusterMetadata& metadata) {
  const Time now = world.now();
  if (metadata.brokers.empty()) {  // a broker that is starting would have refused the connection
    world.disconnect(kClientNode, broker, channel_);
    connection_lost(now, {.node = kClientNode, .peer = broker});
    return;
  }
  refresh_.reset();
  wants_refresh_ = false;
  metadata_expires_ = now + kAdminMetadataMaxAge;
  brokers_.heard_from(broker);
  brokers_.update(metadata.brokers);
  controller_ = metadata.controller && brokers_.contains(*metadata.controller) ? metadata.controller : std::nullopt;
  // Calls that have not been sent are assigned again (unassignUnsentCalls).
  for (auto& [call, state] : calls_) {
    if (state.route == Route::kQuorumLeader) continue;
    if (state.assigned) {
      if (!world.connection_status(kClientNode, *state.assigned, channel_).is_connecting) continue;
      world.withdraw_unsent(kClientNode, *state.assigned, channel_);
      unassign(state);
    }
    schedule(call, state, std::max(now, state.not_before));
  }
}

// ---- deadlines ----

void AdminClient::schedule(Call call, State& state, Time next) {
  set_deadline(call, state, std::min(next, state.submitted + call_timeout()));
}

void AdminClient::set_deadline(Call call, State& state, Time deadline) {
  const Time previous = std::exchange(state.deadline, deadline);
  if (previous == deadline) return;
  if (previous == kraft::kNever) {
    deadlines_.emplace(deadline, call);
    return;
  }
  auto entry = deadlines_.extract({previous, call});
  ENSURE(!entry.empty(), "every deadline is in the index");
  if (deadline == kraft::kNever) return;
  entry.value().first = deadline;
  deadlines_.insert(deadlines_.end(), std::move(entry));  // a new deadline is usually the latest
}

}  // namespace kraftsim::cluster
