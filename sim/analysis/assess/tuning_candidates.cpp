// Each setting gets a value that is common in production; `kraftsim tune` searches timeouts properly.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "sim/analysis/assess/detail/candidates.hpp"
#include "sim/analysis/assess/detail/procedure.hpp"
#include "sim/analysis/assess/detail/sampling_clients.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/keys/client_libraries.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/supervision_spec.hpp"
#include "sim/scenario/client_reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {
namespace {

using cluster::KeyRole;
using scenario::DeploymentFormat;

constexpr std::int64_t kClientTimeoutMs = 10'000;
constexpr int kDnsTtlSeconds = 5;
constexpr std::int64_t kRecoveryThreads = 8;
constexpr std::int64_t kReplicaFetchers = 4;
constexpr std::int64_t kSocketBuffer = 1 << 20;
constexpr int kStartupProbeFailures = 360;  // an hour
constexpr int kPatienceSeconds = 600;       // for a start or a shutdown

Candidate with_trade_off(Candidate candidate, std::string trade_off) {
  candidate.trade_off = std::move(trade_off);
  return candidate;
}

Candidate raise_broker_key(const Subject& subject, const keys::Declaration& key, std::int64_t value,
                           std::string trade_off) {
  if (largest_setting(subject.spec(), KeyRole::kBroker, key) >= value) return {};
  return with_trade_off(set_key(subject, key.name, std::to_string(value)), std::move(trade_off));
}

/// The new timeout still outlasts the longest GC pause that the scenario states.
Candidate shorten_timeout(const Subject& subject, KeyRole role, const keys::Declaration& key, std::int64_t shortest,
                          std::string trade_off) {
  const std::int64_t pause = longest_pause(subject.spec()) / std::chrono::seconds(1) * 1000;
  if (largest_setting(subject.spec(), role, key) <= shortest + pause) return {};
  return with_trade_off(set_key(subject, key.name, std::to_string(shortest + pause)), std::move(trade_off));
}

Candidate shorten_session(const Subject& subject) {
  const bool kraft = subject.uses_kraft();
  const std::int64_t period = kraft ? largest_setting(subject.spec(), KeyRole::kBroker, keys::kBrokerHeartbeatInterval)
                                    : largest_setting(subject.spec(), KeyRole::kZookeeperServer, keys::kTickTime);
  return shorten_timeout(subject, kraft ? KeyRole::kController : KeyRole::kBroker,
                         kraft ? keys::kBrokerSessionTimeout : keys::kZookeeperSessionTimeout, 3 * period,
                         "A GC pause or network outage longer than this removes a healthy broker.");
}

Candidate enable_controlled_shutdown(const Subject& subject) {
  const auto is_enabled = [](const cluster::NodeSpec& broker) {
    return keys::kControlledShutdownEnable.enabled(broker.config);
  };
  if (std::ranges::all_of(subject.spec().brokers, is_enabled)) return {};
  return with_trade_off(set_key(subject, keys::kControlledShutdownEnable.name, "true"),
                        "A broker takes longer to stop.");
}

/// Each library has its own key. A librdkafka group also waits for its session, which a timeout below it avoids.
Candidate shorten_client_timeout(const Subject& subject) {
  Candidate candidate{.trade_off = "Clients retry requests that a slow broker would still have served."};
  const std::string value = std::to_string(kClientTimeoutMs);
  std::map<std::string, std::string> key_of_entry;
  std::set<cluster::ClientLibrary> libraries;
  for (const cluster::DataClients& clients : subject.spec().workload.data_clients) {
    const keys::Declaration& key = cluster::response_timeout_key(clients.library);
    if (key.number(clients.config) <= kClientTimeoutMs) continue;
    key_of_entry[clients.name] = key.name;
    libraries.insert(clients.library);
  }
  for (const cluster::ClientLibrary library : libraries) {
    const char* const key = cluster::response_timeout_key(library).name;
    candidate.title += candidate.title.empty() ? "set the clients' " : " and ";
    candidate.title += fmt::format("{}={} ({})", key, value, title(library));
    candidate.changes.push_back({ChangeKind::kClientSetting, value, key});
  }
  if (libraries.empty()) return {};
  for (const auto& [view, name] : scenario::clients_entries(subject.stated())) {
    if (!key_of_entry.contains(name)) continue;
    candidate.overrides.push_back({scenario::pointer_to(view.pointer("config"), key_of_entry.at(name)), value});
  }
  if (!subject.adds_clients()) return candidate;
  std::size_t size = subject.stated().objects("workload").size();
  for (scenario::Document entry : sampling_clients(subject.spec())) {
    const bool is_java = entry["library"] == line(cluster::ClientLibrary::kJava);
    const auto library = is_java ? cluster::ClientLibrary::kJava : cluster::ClientLibrary::kLibrdkafka;
    entry["config"][cluster::response_timeout_key(library).name] = kClientTimeoutMs;
    candidate.overrides.push_back(Subject::append("/workload", size++, scenario::Document{{"clients", entry}}.dump()));
  }
  return candidate;
}

Candidate shorten_dns_cache(const Subject& subject) {
  if (subject.spec().connection.dns.ttl <= std::chrono::seconds(kDnsTtlSeconds)) return {};
  return {.title = fmt::format("cache addresses for {} s", kDnsTtlSeconds),
          .changes = {{ChangeKind::kDnsTtl, std::to_string(kDnsTtlSeconds)}},
          .overrides = {{"/network/dns/ttl", fmt::format("{}s", kDnsTtlSeconds)}},
          .trade_off =
              "Nodes and clients depend more on the DNS service. If that has a cache of its own, the gain is "
              "smaller (network.dns.propagation)."};
}

/// The operators have no startup probe, so their liveness probe begins later.
Candidate allow_slow_start(const Subject& subject) {
  const DeploymentFormat format = subject.deployment().format;
  const bool of_operator = format == DeploymentFormat::kStrimzi || format == DeploymentFormat::kConfluentOperator;
  Candidate candidate{
      .title = of_operator ? "delay the liveness probe" : "allow nodes an hour to start before a probe restarts them",
      .trade_off = "A node that hangs while it starts is restarted later."};
  const char* const voters = subject.uses_kraft() ? "controllers" : "zookeeper";
  for (const auto& [role, nodes] :
       {std::pair(voters, &subject.spec().coordinators), std::pair("brokers", &subject.spec().brokers)}) {
    if (nodes->empty() || !nodes->front().supervision || (subject.spec().combined && nodes != &subject.spec().brokers))
      continue;
    const cluster::SupervisionSpec& supervision = *nodes->front().supervision;
    const std::optional<cluster::ProbeSpec>& probe =
        supervision.startup_probe ? supervision.startup_probe : supervision.liveness_probe;
    if (!probe) continue;
    const std::string pointer = fmt::format("/cluster/{}/supervision/", role);
    if (of_operator) {
      candidate.changes = {{ChangeKind::kLivenessDelay, std::to_string(kPatienceSeconds)}};
      candidate.overrides.push_back({pointer + "liveness_probe/initial_delay", fmt::format("{}s", kPatienceSeconds)});
      continue;
    }
    const scenario::Document startup{{"check", line(probe->check)},
                                     {"listener", probe->of_controller ? "controller" : "broker"},
                                     {"period", "10s"},
                                     {"failure_threshold", kStartupProbeFailures}};
    candidate.changes = {{ChangeKind::kStartupProbe, std::to_string(kStartupProbeFailures)}};
    candidate.overrides.push_back({pointer + "startup_probe", startup.dump()});
  }
  return candidate;
}

Candidate allow_slow_shutdown(const Survey& survey) {
  if (!survey.kills_during_roll) return {};
  return {.title = "allow brokers 10 minutes to shut down",
          .changes = {{ChangeKind::kGrace, std::to_string(kPatienceSeconds)}},
          .overrides = {{"/cluster/brokers/supervision/grace", fmt::format("{}s", kPatienceSeconds)}},
          .trade_off = "A broker that hangs while it stops is killed later."};
}

/// A StatefulSet cannot check the replicas, so it has to wait for long enough. A late readiness probe does that in
/// every release of Kubernetes and of a chart, unlike minReadySeconds.
std::vector<Candidate> slow_down_roll(const Subject& subject) {
  const Procedure procedure = procedure_of(subject);
  if (!subject.is_imported()) {
    Candidate candidate{.title = "wait until each node is in sync before the next restart",
                        .changes = {{ChangeKind::kRollGate, "in_sync"}},
                        .trade_off = "The rolling restart takes longer, and stops while any replica is out of sync."};
    for (const Procedure::Roll& roll : procedure.rolls)
      candidate.overrides.push_back({roll.pointer + "/gate", "in_sync"});
    return {candidate};
  }
  std::vector<Candidate> ladder;
  for (const int wait : {60, 300, 1800}) {
    Candidate candidate{.title = fmt::format("keep each pod unready for {} s after it starts", wait),
                        .trade_off =
                            "An update takes longer. The wait must grow with the traffic, because nothing checks the "
                            "replicas. The headless Service needs publishNotReadyAddresses: true.",
                        .is_fallback = true};
    bool lacks_probe = false;
    for (const Procedure::Roll& roll : procedure.rolls) {
      if (roll.checks_replicas() || roll.initial_delay >= std::chrono::seconds(wait)) continue;
      candidate.changes = {{ChangeKind::kRollWait, std::to_string(wait)}};
      candidate.overrides.push_back({roll.pointer + "/initial_delay", fmt::format("{}s", wait)});
      if (roll.gate == "none") candidate.overrides.push_back({roll.pointer + "/gate", "port"});
      lacks_probe = lacks_probe || roll.gate == "none";
    }
    if (lacks_probe) candidate.changes.push_back({.kind = ChangeKind::kReadinessProbe});
    ladder.push_back(std::move(candidate));
  }
  return ladder;
}

std::vector<Candidate> speed_up_recovery(const Subject& subject) {
  std::vector<Candidate> found;
  for (const std::int64_t bytes : {kSocketBuffer, 8 * kSocketBuffer}) {
    const char* const trade_off =
        "Each connection takes more memory, and net.core.rmem_max and wmem_max must allow the size.";
    Candidate& buffers =
        found.emplace_back(raise_broker_key(subject, keys::kReplicaSocketReceiveBufferBytes, bytes, trade_off));
    if (keys::kSocketSendBufferBytes.default_value < bytes)
      buffers.add(raise_broker_key(subject, keys::kSocketSendBufferBytes, bytes, trade_off));
  }
  found.push_back(raise_broker_key(subject, keys::kNumReplicaFetchers, kReplicaFetchers,
                                   "Catch-up takes more network and disk bandwidth from clients."));
  found.push_back(raise_broker_key(subject, keys::kNumRecoveryThreadsPerDataDir, kRecoveryThreads,
                                   "Log recovery takes more memory and disk bandwidth."));
  for (Candidate& candidate : found) candidate.is_fallback = true;
  return found;
}

}  // namespace

std::vector<Candidate> tuning_candidates(CauseKind cause, const Subject& subject, const Survey& survey) {
  switch (cause) {
    case CauseKind::kUncleanElection:
      return {with_trade_off(set_key(subject, keys::kUncleanLeaderElectionEnable.name, "false"),
                             "A partition stays offline until a replica with all its records returns.")};
    case CauseKind::kSupervisor: return {allow_slow_start(subject)};
    case CauseKind::kRollGate: return slow_down_roll(subject);
    case CauseKind::kSessionTimeout:
      return {allow_slow_shutdown(survey), enable_controlled_shutdown(subject), shorten_session(subject)};
    case CauseKind::kControllerFailover:
      if (!subject.uses_kraft()) return {shorten_session(subject)};
      return {shorten_timeout(subject, KeyRole::kController, keys::kQuorumFetchTimeout,
                              keys::kQuorumFetchTimeout.default_value,
                              "A pause longer than this replaces a healthy active controller.")};
    case CauseKind::kClientTimeout: return {shorten_client_timeout(subject)};
    case CauseKind::kStaleAddress: return {shorten_dns_cache(subject)};
    case CauseKind::kRollBlocked:
    case CauseKind::kSlowRecovery: return speed_up_recovery(subject);
    default: return {};
  }
}

}  // namespace kraftsim::assess
