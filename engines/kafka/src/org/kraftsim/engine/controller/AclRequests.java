// CreateAcls and DeleteAcls, as a server with StandardAuthorizer passes them to its controller.
package org.kraftsim.engine.controller;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Invariant;
import org.kraftsim.engine.Reflection;

final class AclRequests {
  private AclRequests() {}

  static CompletableFuture<CreateAclsResponseData> create(
      Controller controller, ControllerRequestContext context, Effects effects, CreateAclsRequest request) {
    List<AclBinding> bindings = request.aclCreations().stream().map(CreateAclsRequest::aclBinding).toList();
    List<AclBinding> valid = bindings.stream().filter(AclRequests::hasValidName).toList();
    Set<?> existing = (Set<?>) Reflection.get(Reflection.get(controller, "aclControlManager"), "existingAcls");
    int before = existing.size();
    CompletableFuture<List<AclCreateResult>> created = controller.createAcls(context, valid);
    created.whenComplete((results, error) -> {
      // Requests that were queued before this one can have added a few.
      if (!(error instanceof PolicyViolationException) || existing.size() - before < valid.size() / 2) return;
      Invariant.RESPONSES_MATCH_STATE.violated(effects,
          "CreateAcls was rejected, but the controller has " + (existing.size() - before) + " more ACLs",
          "KAFKA-19347");
    });
    return created.thenApply(results -> {
      CreateAclsResponseData response = new CreateAclsResponseData();
      Iterator<AclCreateResult> next = results.iterator();
      for (AclBinding binding : bindings) {
        Optional<ApiException> failure = hasValidName(binding)
            ? next.next().exception()
            : Optional.of(new InvalidRequestException("invalid resource name in " + binding.pattern()));
        ApiError error = failure.map(ApiError::fromThrowable).orElse(ApiError.NONE);
        response.results().add(
            new AclCreationResult().setErrorCode(error.error().code()).setErrorMessage(error.message()));
      }
      return response;
    });
  }

  static CompletableFuture<DeleteAclsResponseData> delete(
      Controller controller, ControllerRequestContext context, DeleteAclsRequest request) {
    return controller.deleteAcls(context, request.filters()).thenApply(results -> {
      DeleteAclsResponseData response = new DeleteAclsResponseData();
      results.forEach(result -> response.filterResults().add(DeleteAclsResponse.filterResult(result)));
      return response;
    });
  }

  private static boolean hasValidName(AclBinding binding) {
    ResourcePattern pattern = binding.pattern();
    if (pattern.resourceType() == ResourceType.CLUSTER) return pattern.name().equals(Resource.CLUSTER_NAME);
    return !pattern.name().isEmpty();
  }
}
