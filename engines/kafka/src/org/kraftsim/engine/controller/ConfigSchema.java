// The topic settings that the controller knows, with their types, defaults and ranges.
// Kafka defines them in LogConfig, which is not among the engine's jars before 4.1.
package org.kraftsim.engine.controller;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

public final class ConfigSchema {
  private static final long DAY_MS = 24 * 60 * 60 * 1000L;

  public static final ConfigDef TOPIC = topicSettings();
  static final KafkaConfigSchema SCHEMA =
      new KafkaConfigSchema(Map.of(ConfigResource.Type.TOPIC, TOPIC, ConfigResource.Type.BROKER, electionSettings()),
          ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);

  private ConfigSchema() {}

  /** The only settings whose values the controller uses. They have the same names for topics and brokers. */
  private static ConfigDef electionSettings() {
    ConfigDef keys = new ConfigDef();
    define(keys, "min.insync.replicas", Type.INT, 1, atLeast(1));
    define(keys, "unclean.leader.election.enable", Type.BOOLEAN, false, null);
    return keys;
  }

  private static ConfigDef topicSettings() {
    ConfigDef keys = electionSettings();
    define(keys, "cleanup.policy", Type.LIST, "delete", ValidList.in("compact", "delete"));
    define(keys, "compression.type", Type.STRING, "producer",
        ValidString.in("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"));
    define(keys, "compression.gzip.level", Type.INT, -1, between(-1, 9));
    define(keys, "compression.lz4.level", Type.INT, 9, between(1, 17));
    define(keys, "compression.zstd.level", Type.INT, 3, between(-131072, 22));
    define(keys, "delete.retention.ms", Type.LONG, DAY_MS, atLeast(0));
    define(keys, "file.delete.delay.ms", Type.LONG, 60_000L, atLeast(0));
    define(keys, "flush.messages", Type.LONG, Long.MAX_VALUE, atLeast(1));
    define(keys, "flush.ms", Type.LONG, Long.MAX_VALUE, atLeast(0));
    define(keys, "follower.replication.throttled.replicas", Type.LIST, "", null);
    define(keys, "index.interval.bytes", Type.INT, 4096, atLeast(0));
    define(keys, "leader.replication.throttled.replicas", Type.LIST, "", null);
    define(keys, "local.retention.bytes", Type.LONG, -2L, atLeast(-2));
    define(keys, "local.retention.ms", Type.LONG, -2L, atLeast(-2));
    define(keys, "max.compaction.lag.ms", Type.LONG, Long.MAX_VALUE, atLeast(1));
    define(keys, "max.message.bytes", Type.INT, 1_048_588, atLeast(0));
    define(keys, "message.timestamp.after.max.ms", Type.LONG, 3_600_000L, atLeast(0));
    define(keys, "message.timestamp.before.max.ms", Type.LONG, Long.MAX_VALUE, atLeast(0));
    define(keys, "message.timestamp.type", Type.STRING, "CreateTime", ValidString.in("CreateTime", "LogAppendTime"));
    define(keys, "min.cleanable.dirty.ratio", Type.DOUBLE, 0.5, between(0, 1));
    define(keys, "min.compaction.lag.ms", Type.LONG, 0L, atLeast(0));
    define(keys, "preallocate", Type.BOOLEAN, false, null);
    define(keys, "remote.log.copy.disable", Type.BOOLEAN, false, null);
    define(keys, "remote.log.delete.on.disable", Type.BOOLEAN, false, null);
    define(keys, "remote.storage.enable", Type.BOOLEAN, false, null);
    define(keys, "retention.bytes", Type.LONG, -1L, null);
    define(keys, "retention.ms", Type.LONG, 7 * DAY_MS, atLeast(-1));
    define(keys, "segment.bytes", Type.INT, 1 << 30, atLeast(1 << 20));
    define(keys, "segment.index.bytes", Type.INT, 10 << 20, atLeast(4));
    define(keys, "segment.jitter.ms", Type.LONG, 0L, atLeast(0));
    define(keys, "segment.ms", Type.LONG, 7 * DAY_MS, atLeast(1));
    return keys;
  }

  private static void define(ConfigDef keys, String name, Type type, Object fallback, ConfigDef.Validator range) {
    keys.define(name, type, fallback, range, ConfigDef.Importance.MEDIUM, name);
  }
}
