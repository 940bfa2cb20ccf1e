// Generates topic settings from Kafka's definitions of their types and ranges.
package org.kraftsim.engine.schema;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.ServerClasses;
import org.kraftsim.engine.controller.ConfigSchema;

/** Durations and sizes are small, so that they take effect within a short run. */
final class TopicSettings {
  private static final ConfigDef DEFINITIONS = definitions();
  /** Internal settings are for Kafka's tests. The jitter comes from a generator that the engine cannot seed. */
  private static final List<String> NAMES =
      DEFINITIONS.configKeys()
          .values()
          .stream()
          .filter(key -> !key.internalConfig && !key.name.equals("segment.jitter.ms"))
          .map(key -> key.name)
          .sorted()
          .toList();
  private static final List<String> DECIDE_ELECTIONS = List.of("min.insync.replicas", "unclean.leader.election.enable");
  private static final List<String> NUMBERS =
      List.of("-1", "0", "0.5", "1", "2", "3", "500", "2000", "8000", "1048576", "2147483647");

  private TopicSettings() {}

  private static ConfigDef definitions() {
    if (!ServerClasses.areAvailable()) return ConfigSchema.TOPIC;
    Class<?> config = Reflection.requireClass("org.apache.kafka.storage.internals.log.LogConfig");
    return (ConfigDef) Reflection.get(null, Reflection.field(config, "CONFIG"));
  }

  static void declare() {
    for (String name : DEFINITIONS.names()) Inputs.declare("setting " + name);
  }

  /** Few keys serve as defaults of all brokers, because the forwarding broker, which is modelled, validates those. */
  static String anyName(Vocabulary choices, boolean isForBrokers) {
    return choices.among(isForBrokers || choices.chance(8) ? DECIDE_ELECTIONS : NAMES);
  }

  static String validValue(String name, Vocabulary choices) {
    ConfigDef.ConfigKey key = DEFINITIONS.configKeys().get(name);
    List<String> candidates = switch (key.type) {
      case BOOLEAN -> List.of("true", "false");
      // A validator describes itself by its valid values.
      case STRING, LIST -> List.of((key.validator + " * 0:101").split("[^\\w*:]+"));
      default -> NUMBERS;
    };
    List<String> valid = candidates.stream().filter(value -> !value.isEmpty() && isValid(key, value)).toList();
    if (valid.isEmpty()) return ConfigDef.convertToString(key.defaultValue, key.type);
    Inputs.use("setting " + name);
    return choices.among(valid);
  }

  private static boolean isValid(ConfigDef.ConfigKey key, String value) {
    try {
      Object parsed = ConfigDef.parseType(key.name, value, key.type);
      if (key.validator != null) key.validator.ensureValid(key.name, parsed);
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }
}
