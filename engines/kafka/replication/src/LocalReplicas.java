// The replicas of a broker. Checks them and the broker's gauges against the metadata that it has applied.
package org.kraftsim.engine.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.Invariant;

final class LocalReplicas implements LeaderConnections.Observer {
  private final BrokerParts parts;
  private final TopicDisk disk;
  private final List<TopicPartition> inUse;
  private final Map<TopicPartition, ObservedReplica> replicas = new LinkedHashMap<>();
  private final List<ObservedReplica> removed = new ArrayList<>();
  private ObservedReplica.Change firstChange = ObservedReplica.Change.LOADED;

  LocalReplicas(BrokerParts parts, TopicDisk disk, List<TopicPartition> inUse) {
    this.parts = parts;
    this.disk = disk;
    this.inUse = inUse;
  }

  /** Null if the broker has none. */
  ObservedReplica get(TopicPartition partition) {
    return replicas.get(partition);
  }

  /** To be called after each step of Kafka's code. */
  void observe() {
    try {
      for (ObservedReplica replica : replicas.values()) replica.observe();
    } catch (IOException e) {
      throw new HostException("cannot read a topic log", e);
    }
  }

  void onMetadata() {
    replicas.values().forEach(replica -> replica.forgotten.onMetadata());
    try {
      for (TopicPartition id : List.copyOf(replicas.keySet())) {
        if (parts.registration(id) != null && parts.replicas.localLog(id).contains(get(id).log)) continue;
        get(id).report(ObservedReplica.Change.REMOVED);
        removed.add(replicas.remove(id));
      }
      for (TopicImage topic : new TreeMap<>(parts.image().topics().topicsByName()).values()) {
        for (int index : new TreeSet<>(topic.partitions().keySet()))
          follow(topic, new TopicPartition(topic.name(), index));
      }
    } catch (IOException e) {
      throw new HostException("cannot read a topic log", e);
    }
    firstChange = ObservedReplica.Change.CREATED;
    observe();
    checkGauge("PartitionCount", replica -> true);
    checkGauge("LeaderCount", replica -> replica.leader() == parts.id);
    checkGauge("UnderMinIsrPartitionCount", ObservedReplica::isUnderMinIsr);
  }

  @Override
  public void onFetching(FetchRequestData request) {
    for (var topic : request.topics()) {
      for (var asked : topic.partitions()) {
        ObservedReplica replica = get(parts.partition(topic.topic(), topic.topicId(), asked.partition()));
        if (replica != null) replica.onFetching(asked.currentLeaderEpoch());
      }
    }
  }

  @Override
  public void onFetched(int leader, FetchResponseData response) {
    if (response == null) {
      replicas.values()
          .stream()
          .filter(each -> each.leader() == leader)
          .forEach(each -> each.onFetched(Errors.NETWORK_EXCEPTION));
      return;
    }
    for (var topic : response.responses()) {
      for (var result : topic.partitions()) {
        ObservedReplica replica = get(parts.partition(topic.topic(), topic.topicId(), result.partitionIndex()));
        if (replica != null && replica.leader() == leader) replica.onFetched(result);
      }
    }
  }

  void release() throws IOException {
    removed.addAll(replicas.values());
    for (ObservedReplica replica : removed) replica.stored.release();
  }

  private void follow(TopicImage topic, TopicPartition id) throws IOException {
    PartitionRegistration state = topic.partitions().get(id.partition());
    boolean hasLog = parts.replicas.localLog(id).isDefined();
    expect(id, "existence", Replicas.contains(state.replicas, parts.id), hasLog);
    if (!hasLog) return;
    if (!replicas.containsKey(id)) {
      replicas.put(id, new ObservedReplica(parts, disk, parts.replicas.onlinePartition(id).get(), inUse.indexOf(id)));
      get(id).report(firstChange);
    }
    ObservedReplica replica = get(id);
    expect(id, "topic ID", Optional.of(topic.id()), replica.log.topicId());
    checkSettings(id, replica.log.config());
    if (replica.partition.getPartitionEpoch() > state.partitionEpoch) return; // from a response to AlterPartition
    expect(id, "leader", state.leader, replica.leader());
    expect(id, "leader epoch", state.leaderEpoch, replica.partition.getLeaderEpoch());
    if (state.leader == parts.id) expect(id, "ISR", Replicas.toSet(state.isr), Set.copyOf(replica.isr()));
  }

  private void checkSettings(TopicPartition id, LogConfig config) {
    ConfigurationsImage configs = parts.image().configs();
    Map<String, String> expected =
        new TreeMap<>(configs.configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, "")));
    expected.keySet().retainAll(Set.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG));
    expected.putAll(configs.configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, id.topic())));
    expected.forEach((key, value) -> {
      if (config.typeOf(key) != null)
        expect(id, key, ConfigDef.parseType(key, value, config.typeOf(key)), config.values().get(key));
    });
  }

  private void expect(TopicPartition id, String what, Object expected, Object found) {
    Invariant.REPLICAS_FOLLOW_METADATA.expectEqual(parts.effects, what + " of " + id, expected, found);
  }

  private void checkGauge(String name, Predicate<ObservedReplica> counts) {
    long expected = replicas.values().stream().filter(counts).count();
    Invariant.METRICS_MATCH_LOG.expectEqual(
        parts.effects, name, expected, ((Number) parts.gauges.get(name).value()).longValue());
  }
}
