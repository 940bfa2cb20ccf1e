// A reason has no key where Kafka hard-codes or derives the limit.
#include "sim/model/kraft/reasons.hpp"

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::kraft_host {
namespace {

kraft::Error error_code_in(const kraft::raft::Message& message) {
  return visit(
      [](const auto& body) {
        if constexpr (requires { body.error; }) {
          return body.error;
        } else {
          return kraft::Error::kNone;
        }
      },
      message.body);
}

kraft::Error error_code_in(const kraft::node::Rpc& rpc) {
  if (is_request(rpc)) return kraft::Error::kNone;
  if (const auto* altered = get_if<kraft::node::AlterPartitionResponse>(&rpc.body)) {
    for (const auto& topic : altered->topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != kraft::Error::kNone) return partition.error_code;
      }
    }
  }
  return kraft::node::error_of(rpc.body);
}

template <class Message> std::optional<Rejection> find_rejection(const Message& message) {
  const kraft::Error error = error_code_in(message);
  if (error == kraft::Error::kNone) return std::nullopt;
  return Rejection{.error = error, .peer = message.from, .api = kraft::node::api_name(message.body)};
}

}  // namespace

std::optional<Rejection> rejection_in(const kraft::raft::Message& message) { return find_rejection(message); }
std::optional<Rejection> rejection_in(const kraft::node::Rpc& rpc) { return find_rejection(rpc); }

cluster::Reason reason_for(const Rejection& rejection) {
  // A restarted broker is rejected until the session of its previous incarnation expires.
  const bool awaits_session = rejection.error == kraft::Error::kDuplicateBrokerRegistration;
  return {.kind = cluster::Reason::Kind::kRejection,
          .request = std::string(rejection.api),
          .key = awaits_session ? keys::kBrokerSessionTimeout.name : "",
          .error = line(rejection.error),
          .peer = rejection.peer};
}

std::optional<cluster::Reason> reason_for(const kraft::raft::Transitioned& transition,
                                          const kraft::raft::ElectionPolicy& policy,
                                          std::optional<kraft::NodeId> leader) {
  constexpr const char* kFetchTimeout = keys::kQuorumFetchTimeout.name;
  switch (transition.reason) {
    case kraft::raft::Reason::kFetchTimeout:
      return cluster::Reason{
          .request = "Fetch", .key = kFetchTimeout, .timeout = policy.follower_timeout.low, .peer = leader};
    case kraft::raft::Reason::kCheckQuorum:
      return cluster::Reason{.key = kFetchTimeout, .timeout = policy.check_quorum_timeout};
    case kraft::raft::Reason::kElectionTimeout:
      return cluster::Reason{
          .request = "Vote", .key = keys::kQuorumElectionTimeout.name, .timeout = policy.election_timeout.low};
    default: return std::nullopt;
  }
}

cluster::Reason reason_for(const kraft::node::RequestFailed& failed) {
  using Cause = kraft::node::RequestFailed::Cause;
  cluster::Reason reason{.request = std::string(failed.api), .timeout = failed.timeout, .peer = failed.controller};
  switch (failed.cause) {
    case Cause::kNoController: reason.kind = cluster::Reason::Kind::kUnreachable; break;
    case Cause::kSocketTimeout: reason.key = keys::kControllerSocketTimeout.name; break;
    case Cause::kHeartbeatInterval: reason.key = keys::kBrokerHeartbeatInterval.name; break;
    case Cause::kRetryTimeout: reason.error = line(kraft::Error::kRequestTimedOut); break;
  }
  return reason;
}

cluster::Reason reason_for(const kraft::node::LifecycleTimedOut& expired) {
  using Wait = kraft::node::LifecycleTimedOut::Wait;
  const auto exit = [&](const char* api, const char* key) {
    return cluster::Reason{
        .kind = cluster::Reason::Kind::kExit, .request = api, .key = key, .timeout = expired.timeout};
  };
  switch (expired.wait) {
    case Wait::kRegistration: return exit("BrokerRegistration", keys::kInitialBrokerRegistrationTimeout.name);
    case Wait::kControlledShutdown: return exit("BrokerHeartbeat", keys::kControlledShutdownEnable.name);
    case Wait::kLogDirFailure: return exit("BrokerHeartbeat", keys::kLogDirFailureTimeout.name);
  }
  return {};
}

cluster::Reason reason_for(const world::ConnectionLost& lost, std::string_view api) {
  return {.kind = cluster::Reason::Kind::kUnreachable,
          .request = std::string(api),
          .key = lost.timed_out ? keys::kSocketConnectionSetupTimeout.name : "",
          .timeout = lost.timed_out,
          .peer = lost.peer};
}

cluster::Reason exit_with(kraft::Error error) { return {.kind = cluster::Reason::Kind::kExit, .error = line(error)}; }

}  // namespace kraftsim::kraft_host
