// CreateTopics and CreatePartitions, with the checks that precede the controller in Kafka.
package org.kraftsim.engine.controller;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;

final class TopicRequests {
  private static final short INVALID = Errors.INVALID_REQUEST.code();

  private TopicRequests() {}

  static CompletableFuture<CreateTopicsResponseData> create(
      Controller controller, ControllerRequestContext context, CreateTopicsRequestData request) {
    Set<String> rejected = Duplicates.in(request.topics().stream().map(CreatableTopic::name));
    if (request.topics().find(Topic.CLUSTER_METADATA_TOPIC_NAME) != null) {
      rejected.add(Topic.CLUSTER_METADATA_TOPIC_NAME);
    }
    CreateTopicsRequestData accepted = request.duplicate();
    accepted.topics().removeIf(topic -> rejected.contains(topic.name()));
    Set<String> describable = new HashSet<>();
    accepted.topics().forEach(topic -> describable.add(topic.name()));
    CompletableFuture<CreateTopicsResponseData> created =
        ReleaseApi.callForwarded(controller, "createTopics", context, accepted, describable);
    return created.thenApply(response -> {
      for (String name : rejected)
        response.topics().add(new CreatableTopicResult().setName(name).setErrorCode(INVALID));
      return response;
    });
  }

  static CompletableFuture<CreatePartitionsResponseData> addPartitions(
      Controller controller, ControllerRequestContext context, CreatePartitionsRequestData request) {
    Set<String> rejected = Duplicates.in(request.topics().stream().map(CreatePartitionsTopic::name));
    List<CreatePartitionsTopic> accepted = new ArrayList<>(request.topics());
    accepted.removeIf(topic -> rejected.contains(topic.name()));
    return controller.createPartitions(context, accepted, request.validateOnly()).thenApply(results -> {
      CreatePartitionsResponseData response = new CreatePartitionsResponseData();
      for (String name : rejected) {
        response.results().add(new CreatePartitionsTopicResult().setName(name).setErrorCode(INVALID));
      }
      response.results().addAll(results);
      return response;
    });
  }
}
