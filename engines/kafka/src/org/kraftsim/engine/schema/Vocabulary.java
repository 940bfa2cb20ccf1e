// The values of generated fields. Kafka's schemas name their fields consistently, so a name tells what a field refers to.
package org.kraftsim.engine.schema;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Remembers the last topic, partition and setting that it has named, to which the following fields refer. A field with
 * an unknown name gets a value of its type. No value poses as a replica, removes a node or deletes a scenario's topic.
 */
public final class Vocabulary {
  /** The replicas of the broker that is to receive the request. */
  public interface Logs {
    /** The log start offset, the high watermark and the log end offset. */
    default long[] offsets(TopicPartition partition) {
      return new long[3];
    }

    default MemoryRecords records(TopicPartition partition) {
      return MemoryRecords.EMPTY;
    }

    default long timeMs() {
      return 0;
    }
  }

  public static final Logs NO_LOGS = new Logs() {};

  private static final List<String> OWN_TOPICS = List.of("schema-a", "schema-b");
  private static final int ABSENT_BROKER = 20_001;

  private final Random random;
  private final MetadataImage image;
  private final Logs logs;
  private final List<String> topics;
  private String topic = "";
  private int partition;
  private boolean isBrokerResource;
  private String setting = "";

  public Vocabulary(Random random, MetadataImage image, Logs logs) {
    this.random = random;
    this.image = image;
    this.logs = logs;
    topics = image.topics().topicsByName().keySet().stream().sorted().toList();
  }

  boolean hasElr() {
    return image.features().finalizedVersions().getOrDefault("eligible.leader.replicas.version", (short) 0) > 0;
  }

  boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  long between(long low, long high) {
    return low + Math.floorMod(random.nextLong(), Math.max(1, high - low + 1));
  }

  <T> T among(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Of an array. Zero means null if the schema allows that. */
  int length(String path, boolean isNullable) {
    if (path.endsWith(".assignments") || path.endsWith(".forgotten_topics_data")) return chance(5) ? 1 : 0;
    // A request without any topic or entry would succeed without reaching the controller.
    if (chance(10) && (isNullable || path.indexOf('.') != path.lastIndexOf('.'))) return 0;
    if (path.endsWith(".replicas")) return (int) between(1, 7);
    return chance(2) ? 1 : (int) between(2, 3);
  }

  Object value(ApiKeys api, String path, Type type) {
    String name = path.substring(path.lastIndexOf('.') + 1);
    String typeName = type.toString();
    if (typeName.endsWith("STRING")) return text(api, path, name, type.isNullable());
    if (typeName.endsWith("RECORDS")) return logs.records(new TopicPartition(topic, partition));
    if (typeName.endsWith("BYTES")) return ByteBuffer.wrap(new byte[] {(byte) between('a', 'c')});
    if (type == Type.UUID) return topicId(api);
    if (type == Type.BOOLEAN) return chance(6) != name.startsWith("allow_");
    long number = number(api, name);
    if (type == Type.INT8) return (byte) number;
    if (type == Type.INT16) return (short) number;
    if (type == Type.INT32 || type == Type.UINT16) return (int) number;
    if (type == Type.FLOAT64) return (double) number;
    return number;
  }

  private String nextTopic(ApiKeys api) {
    boolean isOwn = api == ApiKeys.CREATE_TOPICS || api == ApiKeys.DELETE_TOPICS || topics.isEmpty() || chance(12);
    topic = among(isOwn ? OWN_TOPICS : topics);
    return topic;
  }

  /** A deletion names a topic either by its name or by its ID. */
  private Uuid topicId(ApiKeys api) {
    TopicImage found = image.topics().getTopic(nextTopic(api));
    if (api == ApiKeys.DELETE_TOPICS && (found == null || chance(2))) return Uuid.ZERO_UUID;
    return found == null ? new Uuid(1, 1) : found.id();
  }

  private String text(ApiKeys api, String path, String name, boolean isNullable) {
    if (path.endsWith("configs.name") || name.equals("configuration_keys")) {
      setting = TopicSettings.anyName(this, isBrokerResource);
      return setting;
    }
    if (path.endsWith("configs.value")) return TopicSettings.validValue(setting, this);
    if (name.endsWith("principal_type")) return chance(8) ? "Group" : "User"; // a forwarding broker rejects null
    if (name.equals("transactional_id") || (isNullable && chance(4))) return null;
    if (name.startsWith("topic") || path.matches(".*\\.topic\\w*\\.name")) return nextTopic(api);
    return switch (name) {
      case "resource_name" -> isBrokerResource ? "" : nextTopic(api);
      case "feature" -> among(List.of("group.version", "share.version", "streams.version", "transaction.version"));
      case "principal" -> chance(8) ? "alice" : "User:alice";
      case "entity_type" -> among(List.of("user", "client-id", "ip"));
      case "key" -> among(List.of("producer_byte_rate", "request_percentage", "connection_creation_rate"));
      default -> among(List.of("User", "User:alice", "*"));
    };
  }

  private long number(ApiKeys api, String name) {
    if (name.endsWith("offset")) return offset();
    if (name.endsWith("leader_epoch") || name.endsWith("fetched_epoch")) return epoch(name.startsWith("current"));
    if (name.endsWith("_bytes")) return among(List.of(0, 1, 200, 100_000, Integer.MAX_VALUE));
    if (name.endsWith("_ms")) return among(List.of(100, 1_000, 5_000));
    if (name.equals("resource_type") && api.name.endsWith("Configs")) {
      isBrokerResource = chance(8);
      return (isBrokerResource ? ConfigResource.Type.BROKER : ConfigResource.Type.TOPIC).id();
    }
    return switch (name) {
      case "partition", "partitions", "partition_index", "partition_indexes", "index" -> nextPartition();
      case "replicas", "broker_ids" -> broker();
      case "broker_id" -> ABSENT_BROKER + between(0, 1);
      case "replica_id" -> -1;
      case "resource_pattern_type" -> between(3, 4);
      case "resource_type", "operation", "permission_type" -> chance(8) ? 1 : between(2, 3);
      case "acks" -> between(-1, 1);
      case "timestamp" -> chance(3) ? logs.timeMs() - between(0, 20_000) : between(-4, -1);
      case "iterations" -> between(4_095, 4_098);
      case "isolation_level", "election_type", "max_version_level" -> between(0, 1);
      case "config_operation", "session_id" -> chance(4) ? between(1, 3) : 0;
      case "session_epoch" -> chance(4) ? between(0, 1) : -1;
      default -> chance(5) ? between(-1, 4) : between(1, 3);
    };
  }

  private long broker() {
    List<Integer> ids = image.cluster().brokers().keySet().stream().sorted().toList();
    return ids.isEmpty() || chance(60) ? ABSENT_BROKER : among(ids);
  }

  private int nextPartition() {
    TopicImage found = image.topics().getTopic(topic);
    int count = found == null ? 1 : found.partitions().size();
    partition = (int) (chance(20) ? between(-1, count) : between(0, count - 1));
    return partition;
  }

  private long offset() {
    long[] offsets = logs.offsets(new TopicPartition(topic, partition));
    if (chance(16)) return -1;
    return chance(4) ? offsets[(int) between(0, 2)] + between(-1, 1) : between(offsets[0], offsets[2]);
  }

  private long epoch(boolean isCurrent) {
    TopicImage found = image.topics().getTopic(topic);
    PartitionRegistration state = found == null ? null : found.partitions().get(partition);
    if (state == null || chance(4)) return -1;
    return isCurrent && !chance(4) ? state.leaderEpoch : between(0, state.leaderEpoch + 1);
  }
}
