// The KafkaConfig of a replicating broker.
package org.kraftsim.engine.replication;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.KafkaConfig;
import org.kraftsim.engine.Addresses;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.ServerClasses;
import org.kraftsim.engine.schema.RequestGenerator;

final class BrokerSettings {
  /** Settings that no scenario has. Kafka's defaults are too large to take effect within a short run. */
  private static final Map<String, List<Integer>> VARIED =
      Map.of("log.initial.task.delay.ms", List.of(0, 1_000), "log.retention.check.interval.ms", List.of(700, 3_000),
          "log.retention.ms", List.of(-1, -1, -1, 4_000), "log.roll.ms", List.of(1_000, 5_000, 3_600_000),
          "log.flush.offset.checkpoint.interval.ms", List.of(2_000, 60_000),
          "log.flush.start.offset.checkpoint.interval.ms", List.of(2_000, 60_000), "log.index.interval.bytes",
          List.of(100, 4_096), "replica.high.watermark.checkpoint.interval.ms", List.of(1_000, 5_000),
          "replica.fetch.max.bytes", List.of(300, 1_000, 1_048_576), "num.replica.fetchers", List.of(1, 1, 2));

  private BrokerSettings() {}

  static KafkaConfig of(NodeConfig node, Map<String, String> stated, Path logDirectory) {
    Map<String, String> settings = new TreeMap<>(stated);
    node.schemaSeed().ifPresent(seed -> VARIED.forEach((key, values) -> {
      settings.put(key, values.get(RequestGenerator.choiceOfRun(seed, key, values.size())).toString());
    }));
    // Simulated time must advance between two fetches, even on a network without latency.
    settings.replace("replica.fetch.wait.max.ms", "0", "1");
    settings.replace("replica.fetch.backoff.ms", "0", "1");
    settings.put("log.dirs", logDirectory.toString());
    settings.put("listeners",
        Addresses.BROKER_LISTENER.value() + "://" + Addresses.ofBroker(node.id()) + ":" + Addresses.BROKER_PORT);
    settings.put("num.recovery.threads.per.data.dir", "1");
    settings.put("delegation.token.secret.key", "unused"); // the first image may contain tokens
    settings.put("log.cleaner.enable", "false");
    settings.put("auto.create.topics.enable", "false");
    return (KafkaConfig) ServerClasses.config(node.id(), NodeConfig.withOverrides(settings));
  }
}
