// Every request timeout is reported, because each adds its full length to the outage. Other causes are repeated,
// so that a reason that returns, or that began before the run did, is credited with its time.
#include "sim/model/data/client_reasons.hpp"

#include <algorithm>
#include <chrono>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::data {

using cluster::Reason;

ClientReasons::ClientReasons(std::int32_t client, const cluster::DataClients& clients, std::size_t partitions)
    : client_(client),
      request_(clients.reads ? "Fetch" : "Produce"),
      config_(client_config(clients)),
      reported_(partitions) {}

bool ClientReasons::is_new(kraft::Time now, PartitionIndex partition, const Cause& cause) {
  Reported& causes = reported(partition);
  const auto known = std::ranges::find(causes, cause, &Reported::value_type::first);
  if (known == causes.end()) {
    causes.emplace_back(cause, now);
    return true;
  }
  if (now - known->second < std::chrono::seconds(1)) return false;
  known->second = now;
  return true;
}

Reason& ClientReasons::report(PartitionIndex partition, const Cause& cause, ClientStep& step) const {
  Reason reason{.kind = cause.kind, .request = request_, .client = client_, .partition = partition.value()};
  if (cause.error != Error::kNone) reason.error = line(cause.error);
  if (cause.broker != kNobody) reason.peer = cause.broker;
  return get<Reason>(step.fx.facts.emplace_back(std::move(reason)));
}

void ClientReasons::disconnected(const std::vector<PartitionIndex>& partitions, NodeId broker, const Loss& loss,
                                 ClientStep& step) {
  const bool timed_out = loss.why == Disconnect::kRequestTimeout;
  const Cause cause = timed_out ? Cause{Reason::Kind::kTimeout, Error::kRequestTimedOut, broker}
                                : Cause{Reason::Kind::kUnreachable, Error::kNetworkException, broker};
  step.fx.facts.emplace_back(cluster::ClientError{line(cause.error)});
  for (const PartitionIndex partition : partitions) {
    if (!timed_out && loss.why != Disconnect::kSetupTimeout) {
      if (is_new(step.now, partition, cause)) report(partition, cause, step);
      continue;
    }
    Reason& reason = report(partition, cause, step);
    if (!timed_out) {
      reason.key = keys::kSocketConnectionSetupTimeout.name;
      reason.timeout = loss.attempt;
    } else if (loss.attempt) {
      reason.request = "ApiVersions";
      reason.key = config_.negotiation_timeout_key;
      reason.timeout = config_.negotiation_timeout;
    } else {
      reason.key = loss.records_expired ? config_.delivery_timeout_key : config_.response_timeout_key;
      reason.timeout = loss.records_expired ? config_.delivery_timeout : config_.response_timeout;
    }
  }
}

void ClientReasons::overslept(NodeId broker, kraft::Duration late, const char* key, ClientStep& step) const {
  step.fx.facts.emplace_back(Reason{.kind = Reason::Kind::kAsleep,
                                    .request = request_,
                                    .key = key,
                                    .timeout = late,
                                    .peer = broker,
                                    .client = client_});
}

void ClientReasons::rejected(PartitionIndex partition, NodeId broker, Error error, ClientStep& step) {
  step.fx.facts.emplace_back(cluster::ClientError{line(error)});
  const Cause cause{Reason::Kind::kRejection, error, broker};
  if (!is_new(step.now, partition, cause)) return;
  Reason& reason = report(partition, cause, step);
  if (error == Error::kNotEnoughReplicas || error == Error::kNotEnoughReplicasAfterAppend) {
    reason.key = keys::kMinInsyncReplicas.name;
  } else if (error == Error::kRequestTimedOut) {  // the broker's timer for the same limit expired first
    reason.key = keys::kRequestTimeout.name;
    reason.timeout = config_.ack_timeout;
  }
}

void ClientReasons::leaderless(PartitionIndex partition, ClientStep& step) {
  const Cause cause{.kind = Reason::Kind::kRejection, .error = Error::kLeaderNotAvailable};
  if (is_new(step.now, partition, cause)) report(partition, cause, step).request = "Metadata";
}

void ClientReasons::held_back(PartitionIndex partition, NodeId broker, const char* key, ClientStep& step) {
  const Cause cause{.kind = Reason::Kind::kRejection, .broker = broker};
  if (is_new(step.now, partition, cause)) report(partition, cause, step).key = key;
}

void ClientReasons::retries_exhausted(PartitionIndex partition, ClientStep& step) {
  const Cause cause{.kind = Reason::Kind::kRejection};
  if (is_new(step.now, partition, cause)) report(partition, cause, step).key = keys::kRetries.name;
}

void ClientReasons::buffer_full(PartitionIndex partition, const char* key, ClientStep& step) {
  const Cause cause{.kind = Reason::Kind::kBlocked};
  if (is_new(step.now, partition, cause)) report(partition, cause, step).key = key;
}

void ClientReasons::delivery_timed_out(PartitionIndex partition, ClientStep& step) {
  const Cause cause{.kind = Reason::Kind::kTimeout};
  if (!is_new(step.now, partition, cause)) return;
  Reason& reason = report(partition, cause, step);
  reason.key = config_.delivery_timeout_key;
  reason.timeout = config_.delivery_timeout;
}

}  // namespace kraftsim::data
