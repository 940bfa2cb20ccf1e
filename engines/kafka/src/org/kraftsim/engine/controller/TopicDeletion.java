// One DeleteTopics request. As in Kafka, IDs and names are resolved against committed metadata before the deletion.
package org.kraftsim.engine.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.ResultOrError;

final class TopicDeletion {
  private static final ApiError INVALID = new ApiError(Errors.INVALID_REQUEST);

  private final Controller controller;
  private final ControllerRequestContext context;
  private final DeleteTopicsResponseData response = new DeleteTopicsResponseData();
  private final List<String> names = new ArrayList<>();
  private final List<Uuid> ids = new ArrayList<>();
  private final Map<Uuid, String> resolved = new HashMap<>();
  private Set<Uuid> repeatedIds = Set.of();

  TopicDeletion(Controller controller, ControllerRequestContext context) {
    this.controller = controller;
    this.context = context;
  }

  CompletableFuture<DeleteTopicsResponseData> run(DeleteTopicsRequestData request) {
    collect(request);
    return controller.findTopicNames(context, ids)
        .thenAccept(found -> found.forEach(this::resolveId))
        .thenCompose(done -> controller.findTopicIds(context, names))
        .thenAccept(found -> found.forEach(this::resolveName))
        .thenCompose(done -> controller.deleteTopics(context, resolved.keySet()))
        .thenAccept(results -> results.forEach((id, error) -> addResult(resolved.get(id), id, error)))
        .thenApply(done -> response);
  }

  /** A topic must be specified once, by either its name or its ID. */
  private void collect(DeleteTopicsRequestData request) {
    names.addAll(request.topicNames());
    for (DeleteTopicState topic : request.topics()) {
      boolean hasId = !topic.topicId().equals(Uuid.ZERO_UUID);
      if (hasId == (topic.name() != null)) {
        addResult(topic.name(), topic.topicId(), INVALID);
      } else if (hasId) {
        ids.add(topic.topicId());
      } else {
        names.add(topic.name());
      }
    }
    Set<String> repeatedNames = Duplicates.in(names.stream());
    repeatedNames.forEach(name -> addResult(name, Uuid.ZERO_UUID, INVALID));
    names.removeAll(repeatedNames);
    repeatedIds = Duplicates.in(ids.stream());
    repeatedIds.forEach(id -> addResult(null, id, INVALID));
    ids.removeAll(repeatedIds);
  }

  private void resolveId(Uuid id, ResultOrError<String> name) {
    if (name.isError()) {
      addResult(null, id, name.error());
    } else {
      resolved.put(id, name.result());
    }
  }

  private void resolveName(String name, ResultOrError<Uuid> id) {
    if (id.isError()) {
      addResult(name, Uuid.ZERO_UUID, id.error());
    } else if (repeatedIds.contains(id.result()) || resolved.remove(id.result()) != null) {
      addResult(name, id.result(), INVALID);
    } else {
      resolved.put(id.result(), name);
    }
  }

  private void addResult(String name, Uuid id, ApiError error) {
    DeletableTopicResult result = new DeletableTopicResult().setName(name).setTopicId(id);
    response.responses().add(result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
  }
}
