// A model of Kafka's ControllerApis, for jars without the server. Every client is authorized and has no quota.
// With the server it handles only ACLs, because Kafka's handlers for them wait in a thread for an authorizer.
package org.kraftsim.engine.controller;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.ControllerRegistrationResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.metadata.BrokerHeartbeatReply;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.InboundRequest;

final class RequestDispatcher {
  private final Controller controller;
  private final ControllerClock clock;
  private final Effects effects;
  private final int heartbeatTimeoutMs;

  RequestDispatcher(Controller controller, ControllerClock clock, Effects effects, int heartbeatIntervalMs) {
    this.controller = controller;
    this.clock = clock;
    this.effects = effects;
    this.heartbeatTimeoutMs = heartbeatIntervalMs / 2;
  }

  /** The response is emitted by the operation in which the controller completes it. */
  void dispatch(InboundRequest request, long arrivalNanos) {
    ControllerRequestContext context = new ControllerRequestContext(
        request.header().data(), KafkaPrincipal.ANONYMOUS, deadline(request.body().data(), arrivalNanos));
    CompletableFuture<? extends ApiMessage> response;
    try {
      response = submit(context, request);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    response.whenComplete((data, error) -> {
      if (error == null) {
        request.respond(effects, data);
      } else {
        request.fail(effects, error instanceof CompletionException ? error.getCause() : error);
      }
    });
  }

  /** The time after which a request that is still queued fails with REQUEST_TIMED_OUT. */
  private OptionalLong deadline(ApiMessage data, long arrivalNanos) {
    int timeoutMs;
    if (data instanceof BrokerHeartbeatRequestData) {
      timeoutMs = heartbeatTimeoutMs;
    } else if (data instanceof CreateTopicsRequestData request) {
      timeoutMs = request.timeoutMs();
    } else if (data instanceof DeleteTopicsRequestData request) {
      timeoutMs = request.timeoutMs();
    } else if (data instanceof CreatePartitionsRequestData request) {
      timeoutMs = request.timeoutMs();
    } else if (data instanceof ElectLeadersRequestData request) {
      timeoutMs = request.timeoutMs();
    } else if (data instanceof AlterPartitionReassignmentsRequestData request) {
      timeoutMs = request.timeoutMs();
    } else {
      return OptionalLong.empty();
    }
    return OptionalLong.of(clock.deadline(arrivalNanos, timeoutMs));
  }

  private CompletableFuture<? extends ApiMessage> submit(ControllerRequestContext context, InboundRequest request) {
    ApiMessage data = request.body().data();
    switch (request.header().apiKey()) {
      case BROKER_REGISTRATION:
        return controller.registerBroker(context, (BrokerRegistrationRequestData) data)
            .thenApply(reply -> new BrokerRegistrationResponseData().setBrokerEpoch(reply.epoch()));
      case BROKER_HEARTBEAT:
        return controller.processBrokerHeartbeat(context, (BrokerHeartbeatRequestData) data)
            .thenApply(RequestDispatcher::heartbeatResponse);
      case UNREGISTER_BROKER:
        return controller.unregisterBroker(context, ((UnregisterBrokerRequestData) data).brokerId())
            .thenApply(done -> new UnregisterBrokerResponseData());
      case CONTROLLER_REGISTRATION:
        return controller.registerController(context, (ControllerRegistrationRequestData) data)
            .thenApply(done -> new ControllerRegistrationResponseData());
      case ALTER_PARTITION: return controller.alterPartition(context, (AlterPartitionRequestData) data);
      case ASSIGN_REPLICAS_TO_DIRS:
        return controller.assignReplicasToDirs(context, (AssignReplicasToDirsRequestData) data);
      case ALLOCATE_PRODUCER_IDS: return controller.allocateProducerIds(context, (AllocateProducerIdsRequestData) data);
      case CREATE_TOPICS: return TopicRequests.create(controller, context, (CreateTopicsRequestData) data);
      case DELETE_TOPICS: return new TopicDeletion(controller, context).run((DeleteTopicsRequestData) data);
      case CREATE_PARTITIONS:
        return TopicRequests.addPartitions(controller, context, (CreatePartitionsRequestData) data);
      case ALTER_PARTITION_REASSIGNMENTS:
        return controller.alterPartitionReassignments(context, (AlterPartitionReassignmentsRequestData) data);
      case ELECT_LEADERS: return controller.electLeaders(context, (ElectLeadersRequestData) data);
      case UPDATE_FEATURES: return controller.updateFeatures(context, (UpdateFeaturesRequestData) data);
      case INCREMENTAL_ALTER_CONFIGS:
        return ConfigRequests.alter(controller, context, (IncrementalAlterConfigsRequestData) data);
      case ALTER_CLIENT_QUOTAS: return alterQuotas(context, (AlterClientQuotasRequest) request.body());
      case CREATE_ACLS: return AclRequests.create(controller, context, effects, (CreateAclsRequest) request.body());
      case DELETE_ACLS: return AclRequests.delete(controller, context, (DeleteAclsRequest) request.body());
      case ALTER_USER_SCRAM_CREDENTIALS:
        return controller.alterUserScramCredentials(context, (AlterUserScramCredentialsRequestData) data);
      case CREATE_DELEGATION_TOKEN:
        return controller.createDelegationToken(context, (CreateDelegationTokenRequestData) data);
      case RENEW_DELEGATION_TOKEN:
        return controller.renewDelegationToken(context, (RenewDelegationTokenRequestData) data);
      case EXPIRE_DELEGATION_TOKEN:
        return controller.expireDelegationToken(context, (ExpireDelegationTokenRequestData) data);
      default: throw new HostException(request.header().apiKey() + " is not a controller request");
    }
  }

  private CompletableFuture<ApiMessage> alterQuotas(
      ControllerRequestContext context, AlterClientQuotasRequest request) {
    return controller.alterClientQuotas(context, request.entries(), request.validateOnly())
        .thenApply(results -> AlterClientQuotasResponse.fromQuotaEntities(results, 0).data());
  }

  private static BrokerHeartbeatResponseData heartbeatResponse(BrokerHeartbeatReply reply) {
    return new BrokerHeartbeatResponseData()
        .setIsCaughtUp(reply.isCaughtUp())
        .setIsFenced(reply.isFenced())
        .setShouldShutDown(reply.shouldShutDown());
  }
}
