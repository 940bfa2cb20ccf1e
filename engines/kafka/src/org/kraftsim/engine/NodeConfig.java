// The identity and the settings of a node, as the operation Start specifies them.
package org.kraftsim.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

public record NodeConfig(int id, long seed, String clusterId, Uuid directoryId, boolean runsController,
    Map<String, String> settings, List<Integer> staticVoters, List<Integer> bootstrapServers) {
  private static final String OVERRIDE_PREFIX = "kraftsim.override.";

  static NodeConfig read(int id, FieldReader in) {
    long seed = in.i64();
    String clusterId = in.string();
    Uuid directoryId = in.uuid();
    boolean runsController = in.bool();
    Map<String, String> settings = in.settings();
    return new NodeConfig(
        id, seed, clusterId, directoryId, runsController, settings, in.list(in::i32), in.list(in::i32));
  }

  public boolean isBroker() {
    return "broker".equals(settings.get("process.roles"));
  }

  boolean replicates() {
    return settings.containsKey("kraftsim.replication");
  }

  /** Is present, and the same on all nodes, if the run generates requests from Kafka's schemas. */
  public Optional<Long> schemaSeed() {
    return Optional.ofNullable(settings.get("kraftsim.schema.seed")).map(Long::valueOf);
  }

  /**
   * The settings to give to Kafka. The system property {@code kraftsim.override.KEY} replaces the value of a key without
   * the knowledge of the simulator and its checks.
   */
  public NodeConfig withOverrides() {
    return new NodeConfig(
        id, seed, clusterId, directoryId, runsController, withOverrides(settings), staticVoters, bootstrapServers);
  }

  public static Map<String, String> withOverrides(Map<String, String> settings) {
    Map<String, String> all = new TreeMap<>(settings);
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith(OVERRIDE_PREFIX)) all.put(name.substring(OVERRIDE_PREFIX.length()), System.getProperty(name));
    }
    return all;
  }

  /** Is present if the run tracks the release of each node. Only then do controllers register. */
  public Optional<Uuid> incarnationId() {
    return Optional.ofNullable(settings.get("kraftsim.incarnation.id")).map(Uuid::fromString);
  }

  public long longSetting(String key, long fallback) {
    String value = settings.get(key);
    try {
      return value == null ? fallback : Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new HostException("expected an integer for " + key + ", got '" + value + "'");
    }
  }
}
