// What a ZooKeeper-mode broker does with administrative requests (ZkAdminManager, AdminZkClient and AclAuthorizer of
// Kafka 3.9): one synchronous ZooKeeper request after the other, in the order of data/kafka_admin_steps.json.
#include <algorithm>
#include <span>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/host/admin_client.hpp"
#include "sim/model/zookeeper/broker.hpp"
#include "sim/model/zookeeper/detail/topic_config.hpp"

namespace kraftsim::zookeeper {
namespace {

using Step = AdminStep;

constexpr int kHandlerThreads = 8;  // the default of num.io.threads

std::span<const Step> steps_of(const AdminRequest& request) {
  static constexpr Step kCreate[] = {Step::kCheckMarker,  Step::kCheckTopic,   Step::kReadController,
                                     Step::kSetEntity,    Step::kCreateEntity, Step::kWriteAssignment,
                                     Step::kAwaitMetadata};
  static constexpr Step kDelete[] = {Step::kCheckTopic, Step::kMarkTopic, Step::kAwaitMetadata};
  static constexpr Step kTopicConfig[] = {Step::kReadEntity,          Step::kCheckTopic, Step::kCheckTopic,
                                          Step::kReadController,      Step::kSetEntity,  Step::kCreateEntity,
                                          Step::kCreateChangesParent, Step::kNotify};
  static constexpr Step kBrokerConfig[] = {Step::kReadEntity,   Step::kReadController,      Step::kSetEntity,
                                           Step::kCreateEntity, Step::kCreateChangesParent, Step::kNotify};
  static constexpr Step kAcl[] = {Step::kSetEntity, Step::kCreateEntity, Step::kNotify};
  switch (request.kind) {
    case AdminRequest::Kind::kCreateTopic: return kCreate;
    case AdminRequest::Kind::kDeleteTopic: return kDelete;
    case AdminRequest::Kind::kTopicConfig: return kTopicConfig;
    case AdminRequest::Kind::kBrokerConfig: return kBrokerConfig;
    case AdminRequest::Kind::kAcl: return kAcl;
    case AdminRequest::Kind::kReassign:
    case AdminRequest::Kind::kElectUncleanLeaders:
    case AdminRequest::Kind::kElectLeaders: break;  // see Controller::change_partitions
  }
  return {};
}

bool awaits_metadata(const AdminRequest& request, std::size_t step) {
  return steps_of(request)[step] == Step::kAwaitMetadata;
}

/// The znode that holds the configuration or the ACLs.
Path entity_of(const AdminRequest& request) {
  if (request.kind == AdminRequest::Kind::kAcl) return path(Path::Kind::kAcl);
  if (request.kind == AdminRequest::Kind::kBrokerConfig) return path(Path::Kind::kBrokerDefaults);
  return topic_path(Path::Kind::kTopicConfig, request.topic);
}

/// The error with which this result ends the operation; kNone: it goes on.
kraft::Error failure_of(const AdminRequest& request, Step step, const Result& result) {
  const bool succeeded = result.error == Error::kNone;
  // KafkaZkClient.setOrCreateEntityConfigs throws ControllerMovedException if a KRaft controller has taken over.
  if (step == Step::kReadController && succeeded && as<ControllerData>(result.data).kraft_epoch > 0) {
    return kraft::Error::kStaleControllerEpoch;
  }
  if (request.kind != AdminRequest::Kind::kCreateTopic) {
    return step == Step::kCheckTopic && !succeeded ? kraft::Error::kUnknownTopicOrPartition : kraft::Error::kNone;
  }
  const bool exists = step == Step::kWriteAssignment
                          ? !succeeded
                          : succeeded && (step == Step::kCheckMarker || step == Step::kCheckTopic);
  return exists ? kraft::Error::kTopicAlreadyExists : kraft::Error::kNone;
}

Request create_empty(const Path& where) { return Write{{Create{where, kraft::share<Data>(NoData{})}}}; }

}  // namespace

void Broker::administer(Time now, NodeId from, const AdminRequest& request, Effects& fx) {
  if (!has_started() || is_closing()) {
    fx.respond(from, AdminReply{request.operation, kraft::Error::kNotController});
    return;
  }
  if (request.kind == AdminRequest::Kind::kTopicConfig || request.kind == AdminRequest::Kind::kBrokerConfig) {
    fx.observe(self_, cluster::UnmodelledRelease{cluster::ReleaseGap::kAlterConfigs});
  }
  const std::int64_t id = ++last_admin_id_;
  admin_[id] = {.client = from,
                .request = request,
                .entity = request.config ? with_changes(nullptr, *request.config) : kraft::share<Data>(NoData{}),
                .deadline = now + cluster::AdminClient::kRequestTimeout};
  start_admin(now, fx);
}

/// An operation blocks a request handler until it waits for the metadata. The others wait in the request queue.
void Broker::start_admin(Time now, Effects& fx) {
  int busy = 0;
  for (auto it = admin_.begin(); it != admin_.end() && busy < kHandlerThreads;) {
    auto& [id, op] = *it++;
    if (!std::exchange(op.started, true)) {
      if (!accept_admin(id, fx)) continue;
      continue_admin(now, id, fx);
    }
    if (!awaits_metadata(op.request, op.step)) ++busy;
  }
}

/// KafkaApis checks for the controller only here, so an accepted operation continues if the controller resigns.
bool Broker::accept_admin(std::int64_t id, Effects& fx) {
  AdminOperation& op = admin_.at(id);
  const AdminRequest& request = op.request;
  // A new controller knows the live brokers once it has told itself of them.
  const bool is_controller = controller_.is_active() && known_epoch_ == controller_.epoch();
  if (request.needs_controller() && !is_controller) {
    answer_admin(id, kraft::Error::kNotController, fx);
    return false;
  }
  fx.compute(costs_.take(Service::kBrokerAdminRequest));
  if (request.kind != AdminRequest::Kind::kCreateTopic) return true;
  std::vector<Replicas> assignment = controller_.assign(request.topic, request.partitions, request.replication);
  if (assignment.empty()) {
    // ZkAdminManager.createTopics looks for the topic in its metadata before it assigns replicas.
    const bool is_new = controller_.lacks_topic(request.topic);
    answer_admin(id, is_new ? kraft::Error::kInvalidReplicationFactor : kraft::Error::kTopicAlreadyExists, fx);
    return false;
  }
  op.assignment = kraft::share<Data>(AssignmentData{std::move(assignment)});
  return true;
}

void Broker::continue_admin(Time now, std::int64_t id, Effects& fx) {
  const AdminOperation& op = admin_.at(id);
  const AdminRequest& request = op.request;
  const auto send_step = [&](Request step) { ask(now, {std::move(step)}, ForAdmin{id}, fx); };
  if (op.step == steps_of(request).size()) return answer_admin(id, kraft::Error::kNone, fx);
  switch (steps_of(request)[op.step]) {
    case Step::kCheckMarker: return send_step(exists(topic_path(Path::Kind::kDeleteTopic, request.topic)));
    case Step::kCheckTopic: return send_step(exists(topic_path(request.topic)));
    case Step::kReadController: return send_step(get(path(Path::Kind::kController)));
    case Step::kReadEntity: return send_step(get(entity_of(request)));
    case Step::kSetEntity: return send_step(Write{{SetData{entity_of(request), op.entity}}});
    case Step::kCreateEntity: return send_step(Write{{Create{entity_of(request), op.entity}}});
    case Step::kCreateChangesParent: return send_step(create_empty(path(Path::Kind::kChanges)));
    case Step::kNotify:
      return send_step(create_empty({Path::Kind::kChange, static_cast<std::int32_t>(request.operation)}));
    case Step::kMarkTopic: return send_step(create_empty(topic_path(Path::Kind::kDeleteTopic, request.topic)));
    case Step::kWriteAssignment: return send_step(Write{{Create{topic_path(request.topic), op.assignment}}});
    case Step::kAwaitMetadata:
      if (op.has_metadata) answer_admin(id, kraft::Error::kNone, fx);
      return;
  }
}

void Broker::administration_answered(Time now, std::int64_t id, const Result& result, Effects& fx) {
  const auto found = admin_.find(id);
  if (found == admin_.end()) return;
  AdminOperation& op = found->second;
  const Step step = steps_of(op.request)[op.step];
  if (const kraft::Error error = failure_of(op.request, step, result); error != kraft::Error::kNone) {
    return answer_admin(id, error, fx);
  }
  if (step == Step::kReadEntity && result.data) {
    op.entity = op.request.config ? with_changes(result.data, *op.request.config) : result.data;
  }
  op.step += step == Step::kSetEntity && result.error == Error::kNone ? 2 : 1;  // no need to create it
  if (step == Step::kMarkTopic && result.error == Error::kNodeExists && controller_.lacks_topic(op.request.topic)) {
    return answer_admin(id, kraft::Error::kNone, fx);  // an earlier attempt has removed it from the metadata
  }
  continue_admin(now, id, fx);
}

/// DelayedCreatePartitions and DelayedDeleteTopics, which look at the broker's metadata cache, whichever controller has
/// updated it. They expire with the client's request timeout, so their response then reaches no client.
void Broker::finish_admin(Time now, const UpdateMetadata& update, Effects& fx) {
  for (auto it = admin_.begin(); it != admin_.end();) {
    auto& [id, op] = *it++;
    if (!op.request.needs_controller()) continue;
    const auto& topics = op.request.kind == AdminRequest::Kind::kCreateTopic ? update.created : update.deleted;
    op.has_metadata = op.has_metadata || std::ranges::count(topics, op.request.topic) > 0;
    if (!awaits_metadata(op.request, op.step)) continue;
    if (op.deadline <= now) {
      admin_.erase(std::int64_t{id});
    } else if (op.has_metadata) {
      answer_admin(id, kraft::Error::kNone, fx);
    }
  }
}

void Broker::answer_admin(std::int64_t id, kraft::Error error, Effects& fx) {
  const auto op = admin_.extract(id);
  ENSURE(!op.empty());
  fx.respond(op.mapped().client, AdminReply{op.mapped().request.operation, error});
}

/// An operation that only waits for the metadata needs no session.
void Broker::abandon_admin(Effects& fx) {
  for (auto it = admin_.begin(); it != admin_.end();) {
    const auto& [id, op] = *it++;
    if (!op.started && op.request.needs_controller()) {
      answer_admin(id, kraft::Error::kNotController, fx);
    } else if (!awaits_metadata(op.request, op.step)) {
      answer_admin(id, kraft::Error::kUnknownServerError, fx);  // ZooKeeperClientExpiredException
    }
  }
}

}  // namespace kraftsim::zookeeper
