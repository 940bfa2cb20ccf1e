// A call ends with the first answer that does not say to try again, or when the client has had enough.
#include "sim/kraft/clients.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/metadata/feature_control.hpp"
#include "core/metadata/topic_control.hpp"
#include "sim/kraft/administrator.hpp"
#include "sim/kraft/kraft_payload.hpp"
#include "sim/kraft/reasons.hpp"

namespace kraftsim::kraft_host {

namespace metadata = kraft::metadata;
namespace node = kraft::node;
namespace raft = kraft::raft;
using cluster::Operation;
using kraft::Error;

namespace {

constexpr std::uint64_t kFirstInitialTopics = std::uint64_t{1} << 40;  // operation ids of the initial topics
constexpr std::int64_t kInitialRecordsPerRequest = 5000;               // well below Kafka's 10,000 per operation

std::vector<NodeId> ids(const std::vector<cluster::NodeSpec>& nodes) {
  std::vector<NodeId> result;
  for (const auto& each : nodes) result.push_back(each.id);
  return result;
}

node::NewTopic new_topic(std::string name, std::int32_t partitions, std::int32_t replication) {
  return {.name = std::move(name),
          .num_partitions = partitions,
          .replication_factor = static_cast<std::int16_t>(replication)};
}

std::vector<node::CreateTopicsRequest> initial_topics(const cluster::ClusterSpec& spec) {
  std::vector<node::CreateTopicsRequest> requests;
  std::int64_t records = 0;
  for (std::size_t kind = 0; kind < spec.topics.size(); ++kind) {
    const cluster::TopicSpec& topics = spec.topics[kind];
    const std::int64_t records_of_one = topics.partitions + (topics.min_insync > 0 ? 2 : 1);
    for (std::int32_t i = 0; i < topics.count; ++i) {
      if (requests.empty() || records + records_of_one > kInitialRecordsPerRequest) {
        requests.emplace_back();
        records = 0;
      }
      std::string name = initial_topic_name(spec, kind, i);
      node::NewTopic topic = topics.replicas.empty()
                                 ? new_topic(std::move(name), topics.partitions, topics.replication)
                                 : metadata::placed_topic(std::move(name), topics.replicas);
      if (topics.min_insync > 0) {
        topic.configs.push_back({.name = cluster::kMinInsync, .value = std::to_string(topics.min_insync)});
      }
      requests.back().topics.push_back(std::move(topic));
      records += records_of_one;
    }
  }
  return requests;
}

bool changes_quorum(const Operation& operation) { return operation.kind == Operation::Kind::kChangeQuorum; }

/// Of a change that the active controller decides.
node::Body controller_request(const cluster::QuorumChange& change) {
  if (change.kind == cluster::QuorumChange::Kind::kUnregisterBroker) {
    return metadata::UnregisterBrokerRequest{.broker_id = change.broker};
  }
  return metadata::UpdateFeaturesRequest{
      .feature_updates = {{.feature = metadata::kMetadataVersionFeature,
                           .max_version_level = metadata::metadata_version_level(change.metadata_version)}}};
}

/// Kafka's client asks again by itself after these (RetriableException).
bool is_retriable(Error error) {
  return error == Error::kRequestTimedOut || error == Error::kNotController || error == Error::kNotLeaderOrFollower;
}

/// The error with which the call has ended, empty for success; none if it is to be tried again.
std::optional<std::string> outcome_of(const node::Rpc& answer, int attempts) {
  const Error error = node::error_of(answer.body);
  if (is_retriable(error)) return std::nullopt;
  const bool was_done = attempts > 1 && error == Error::kBrokerIdNotRegistered &&
                        holds_alternative<metadata::UnregisterBrokerResponse>(answer.body);
  return error == Error::kNone || was_done ? std::string() : line(error);
}
std::optional<std::string> outcome_of(const raft::Message& answer, int attempts) {
  const Error error = visit(kraft::overloaded{[](const raft::AddRaftVoterResponse& r) { return r.error; },
                                                         [](const raft::RemoveRaftVoterResponse& r) { return r.error; },
                                                         [](const raft::UpdateFeaturesResponse& r) { return r.error; },
                                                         [](const auto&) { return Error::kInvalidRequest; }},
                                       answer.body);
  // The last passes when every voter has told this leader what it can run.
  if (is_retriable(error) || error == Error::kInvalidUpdateVersion) return std::nullopt;
  // What was asked before may have been done though its answer said otherwise.
  const bool was_done = attempts > 1 && (error == Error::kDuplicateVoter || error == Error::kVoterNotFound);
  return error == Error::kNone || was_done ? std::string() : line(error);
}

}  // namespace

Clients::Clients(const cluster::ClusterSpec& spec) : admin_(ids(spec.brokers)) {
  if (spec.coordination == cluster::Coordination::kKraft) initial_ = initial_topics(spec);  // or they are there already
}

std::string_view Clients::Open::api() const {
  if (request) return node::api_name(*request);
  switch (operation.change.kind) {
    case cluster::QuorumChange::Kind::kAddVoter: return raft::AddRaftVoterRequest::kName;
    case cluster::QuorumChange::Kind::kRemoveVoter: return raft::RemoveRaftVoterRequest::kName;
    case cluster::QuorumChange::Kind::kFinalizeVersion:
    case cluster::QuorumChange::Kind::kFinalizeMetadataVersion:
    case cluster::QuorumChange::Kind::kUnregisterBroker: break;
  }
  return raft::UpdateFeaturesRequest::kName;
}

void Clients::submit(Time now, const Operation& operation, const std::vector<Host>& hosts, Effects& effects) {
  Open& open = open_.try_emplace(operation.id, operation).first->second;
  NodeId via = operation.via;
  if (changes_quorum(operation) && !operation.change.is_for_raft()) {
    open.request = controller_request(operation.change);
    const auto serving = std::ranges::find_if(hosts, [](const Host& host) { return runs(host); });
    via = serving == hosts.end() ? hosts.back().id : serving->id;
  }
  admin_.submit(now, operation.id, via);
  timer(now, hosts, effects);
}

void Clients::timer(Time now, const std::vector<Host>& hosts, Effects& effects) {
  const cluster::AdminClient::Due due = admin_.due(now);
  for (const auto& [id, reason] : due.timeouts) effects.reasons.emplace_back(reason).request = open_.at(id).api();
  for (const NodeId silent : due.silent) {
    const bool is_broker = cluster::is_broker(silent);
    effects.give_ups.emplace_back(silent, is_broker ? kClientChannel : kRaftChannel);
  }
  for (const std::uint64_t id : due.failed) finish(id, line(Error::kRequestTimedOut), effects);
  if (!due.failed.empty()) create_initial_topics(now, hosts, effects);
  for (const auto& [id, broker] : due.ask) ask(now, id, broker, hosts, effects);
}

void Clients::ask(Time now, std::uint64_t id, NodeId broker, const std::vector<Host>& hosts, Effects& effects) {
  Open& open = open_.at(id);
  const kraft::CorrelationId correlation_id(static_cast<std::int64_t>(id));
  if (!changes_quorum(open.operation) || !open.operation.change.is_for_raft()) {
    ++open.attempts;
    if (!open.request) open.request = request_for(open.operation, hosts);
    auto payload = kraft::share<KraftPayload>(node::Rpc{.from = cluster::kClientNode,
                                                        .to = broker,
                                                        .correlation_id = correlation_id,
                                                        .body = *open.request,
                                                        .controller_id = std::nullopt});
    effects.requests.push_back({.to = broker, .channel = kClientChannel, .payload = std::move(payload)});
    return;
  }
  // The tool looks for the leader first, which any controller names; then it asks, with the voters' keys as the leader
  // describes them (DescribeQuorum).
  const HostedReplica* leader = leader_of(hosts);
  if (leader == nullptr) {
    effects.reasons.push_back({.kind = cluster::Reason::Kind::kUnreachable, .request = std::string(open.api())});
    return admin_.retry(now, id, std::nullopt);
  }
  ++open.attempts;
  const NodeId to = leader->self().id;
  admin_.asked(id, to);
  auto payload = kraft::share<KraftPayload>(
      raft::Message(cluster::kClientNode, to, correlation_id, quorum_request(open.operation.change, hosts)));
  effects.requests.push_back({.to = to, .channel = kRaftChannel, .payload = std::move(payload)});
}

node::Body Clients::request_for(const Operation& operation, const std::vector<Host>& hosts) const {
  if (operation.id >= kFirstInitialTopics) return initial_[operation.id - kFirstInitialTopics];
  if (operation.kind == Operation::Kind::kAdminister) {
    // Who administers looks first at what there is, as the broker that is asked knows it.
    const auto host = std::ranges::find(hosts, operation.via, &Host::id);
    const metadata::Image* image = host == hosts.end() ? nullptr : host->image();
    kraft::Rng rng(operation.draw);
    if (image == nullptr) return metadata::AllocateProducerIdsRequest{};
    if (operation.throttle_bytes > 0) return throttle_all(*image, operation.throttle_bytes);
    return draw_call(*image, rng);
  }
  if (operation.kind == Operation::Kind::kDeleteTopic) {
    node::DeleteTopicsRequest request;
    request.topics.emplace_back().name = operation.topic;
    return request;
  }
  node::CreateTopicsRequest request;
  request.topics.push_back(new_topic(operation.topic, operation.partitions, operation.replication));
  return request;
}

raft::Body Clients::quorum_request(const cluster::QuorumChange& change, const std::vector<Host>& hosts) {
  const auto host = std::ranges::find(hosts, change.controller, &Host::id);
  switch (change.kind) {
    case cluster::QuorumChange::Kind::kAddVoter: return raft::AddRaftVoterRequest{.voter = host->key()};
    case cluster::QuorumChange::Kind::kRemoveVoter: {
      const raft::ReplicaKey* voter = leader_of(hosts)->voters().find(change.controller);
      return raft::RemoveRaftVoterRequest{.voter = voter != nullptr ? *voter : host->key()};
    }
    case cluster::QuorumChange::Kind::kFinalizeVersion:
    case cluster::QuorumChange::Kind::kFinalizeMetadataVersion:
    case cluster::QuorumChange::Kind::kUnregisterBroker: break;
  }
  return raft::UpdateFeaturesRequest{.kraft_version = change.kraft_version};
}

void Clients::receive(Time now, const node::Message& answer, const std::vector<Host>& hosts, Effects& effects) {
  const auto correlation = visit([](const auto& message) { return message.correlation_id; }, answer);
  const auto id = static_cast<std::uint64_t>(correlation.value());
  const auto open = open_.find(id);
  if (open == open_.end()) return;
  const std::optional<std::string> outcome =
      visit(kraft::overloaded{[&](const raft::Message& m) { return outcome_of(m, open->second.attempts); },
                                   [&](const node::Rpc& rpc) { return outcome_of(rpc, open->second.attempts); }},
                 answer);
  if (outcome) {
    finish(id, *outcome, effects);
    create_initial_topics(now, hosts, effects);
  } else {
    admin_.retry(now, id, std::nullopt);
  }
}

void Clients::connection_lost(Time now, const world::ConnectionLost& lost, const std::vector<Host>& hosts,
                              Effects& effects) {
  std::vector<std::string_view> apis;  // calls of the same API have the same reason, which is reported once
  for (const std::uint64_t id : admin_.connection_lost(now, lost.peer)) {
    const std::string_view api = open_.at(id).api();
    if (metadata::contains(apis, api)) continue;
    apis.push_back(api);
    effects.reasons.push_back(reason_for(lost, api));
  }
  timer(now, hosts, effects);
}

void Clients::finish(std::uint64_t id, const std::string& error, Effects& effects) {
  const std::optional<Time> submitted = admin_.end(id);
  if (!submitted) return;
  open_.erase(id);
  if (id < kFirstInitialTopics) {
    effects.done.push_back({.operation = id, .submitted = *submitted, .ok = error.empty(), .error = error});
  } else if (error.empty() || error == line(Error::kTopicAlreadyExists)) {
    ++initial_done_;
  } else {
    --initial_sent_;  // tried again
  }
}

void Clients::create_initial_topics(Time now, const std::vector<Host>& hosts, Effects& effects) {
  if (initial_sent_ >= initial_.size() || initial_sent_ > initial_done_) return;
  std::optional<NodeId> via;
  for (const Host& host : hosts) {
    if (!cluster::is_broker(host.id)) continue;
    if (!runs(host)) return;
    if (!via) via = host.id;
  }
  if (!via) return;
  Operation operation;
  operation.id = kFirstInitialTopics + initial_sent_;
  operation.via = *via;
  ++initial_sent_;
  submit(now, operation, hosts, effects);
}

void Clients::give_up_quorum_changes(Effects& effects) {
  std::vector<std::uint64_t> asked;
  for (const auto& [id, open] : open_) {
    if (changes_quorum(open.operation)) asked.push_back(id);
  }
  for (const std::uint64_t id : asked) finish(id, line(Error::kRequestTimedOut), effects);
}

}  // namespace kraftsim::kraft_host
