// Validates changes of dynamic configuration before the controller writes them.
// Kafka's ControllerConfigurationValidator is not among the engine's jars. Only topic settings are checked by value.
package org.kraftsim.engine.controller;

import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.controller.ConfigurationValidator;

final class ConfigValidator implements ConfigurationValidator {
  @Override
  public void validate(ConfigResource resource) {
    String name = resource.name();
    if (resource.type() == ConfigResource.Type.BROKER) {
      if (!name.isEmpty() && !isNodeId(name)) throw new InvalidRequestException("'" + name + "' is not a node ID");
    } else if (resource.type() == ConfigResource.Type.BROKER_LOGGER) {
      throw new InvalidRequestException("simulated nodes have no dynamic log levels");
    } else if (name.isEmpty()) {
      throw new InvalidRequestException("a " + resource.type() + " resource needs a name");
    } else if (resource.type() == ConfigResource.Type.TOPIC) {
      Topic.validate(name);
    }
  }

  @Override
  public void validate(ConfigResource resource, Map<String, String> settings, Map<String, String> previous) {
    validate(resource);
    if (resource.type() != ConfigResource.Type.TOPIC) return;
    settings.forEach((key, value) -> {
      if (!ConfigSchema.TOPIC.names().contains(key)) throw new InvalidConfigurationException("unknown setting " + key);
      if (value == null) throw new InvalidConfigurationException(key + " has no value");
    });
    try {
      ConfigSchema.TOPIC.parse(settings);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(e.getMessage(), e);
    }
  }

  private static boolean isNodeId(String name) {
    try {
      return Integer.parseInt(name) >= 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
