// The identity and the settings of a node, as the operation Start specifies them.
package org.kraftsim.engine;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

public record NodeConfig(int id, long seed, String clusterId, Uuid directoryId, boolean runsController,
    Map<String, String> settings, List<Integer> staticVoters, List<Integer> bootstrapServers) {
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

  public long longSetting(String key, long fallback) {
    String value = settings.get(key);
    try {
      return value == null ? fallback : Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new HostException("expected an integer for " + key + ", got '" + value + "'");
    }
  }
}
