// IncrementalAlterConfigs, with the checks that precede the controller in Kafka.
package org.kraftsim.engine.controller;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;

final class ConfigRequests {
  private ConfigRequests() {}

  static CompletableFuture<IncrementalAlterConfigsResponseData> alter(
      Controller controller, ControllerRequestContext context, IncrementalAlterConfigsRequestData request) {
    IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
    Set<ConfigResource> repeated = Duplicates.in(request.resources().stream().map(ConfigRequests::resourceOf));
    repeated.removeIf(resource -> resource.type() == ConfigResource.Type.UNKNOWN);
    repeated.forEach(resource -> addResult(response, resource, new ApiError(Errors.INVALID_REQUEST)));
    Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes = new LinkedHashMap<>();
    for (AlterConfigsResource entry : request.resources()) {
      ConfigResource resource = resourceOf(entry);
      if (resource.type() == ConfigResource.Type.UNKNOWN) {
        addResult(response, entry.resourceType(), entry.resourceName(), new ApiError(Errors.UNSUPPORTED_VERSION));
      } else if (!repeated.contains(resource)) {
        changes.put(resource, operationsOf(entry));
      }
    }
    CompletableFuture<Map<ConfigResource, ApiError>> altered =
        ReleaseApi.callForwarded(controller, "incrementalAlterConfigs", context, changes, request.validateOnly());
    return altered.thenApply(results -> {
      for (ConfigResource resource : changes.keySet()) addResult(response, resource, results.get(resource));
      return response;
    });
  }

  private static ConfigResource resourceOf(AlterConfigsResource entry) {
    return new ConfigResource(ConfigResource.Type.forId(entry.resourceType()), entry.resourceName());
  }

  private static Map<String, Map.Entry<OpType, String>> operationsOf(AlterConfigsResource entry) {
    Map<String, Map.Entry<OpType, String>> operations = new HashMap<>();
    for (AlterableConfig config : entry.configs()) {
      OpType type = OpType.forId(config.configOperation());
      operations.put(config.name(), new AbstractMap.SimpleImmutableEntry<>(type, config.value()));
    }
    return operations;
  }

  private static void addResult(IncrementalAlterConfigsResponseData response, ConfigResource resource, ApiError error) {
    addResult(response, resource.type().id(), resource.name(), error);
  }

  private static void addResult(IncrementalAlterConfigsResponseData response, byte type, String name, ApiError error) {
    AlterConfigsResourceResponse result =
        new AlterConfigsResourceResponse().setResourceType(type).setResourceName(name);
    response.responses().add(result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
  }
}
