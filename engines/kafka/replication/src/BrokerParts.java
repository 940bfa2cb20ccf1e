// The objects of Kafka's BrokerServer that hold and replicate topic logs.
package org.kraftsim.engine.replication;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricsRegistry;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import kafka.server.DynamicLogConfig;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.DelayedActionQueue;
import org.apache.kafka.server.common.DirectoryEventHandler;
import org.apache.kafka.server.common.NodeToControllerChannelManager;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.partition.DefaultAlterPartitionManager;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.kraftsim.engine.ControllerChannel;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.NodeClock;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;
import scala.Function0;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** They use the node's clock and timers, and have no running thread when the constructor returns. */
final class BrokerParts {
  final int id;
  final NodeClock clock;
  final Effects effects;
  final Timers timers;
  final Map<String, String> stated; // the settings of the scenario
  final KafkaConfig config;
  final Metrics metrics;
  final BrokerTopicStats stats = new BrokerTopicStats(false);
  final KRaftMetadataCache cache;
  final QuotaFactory.QuotaManagers quotas;
  final Object logs; // the LogManager, which is written in Scala up to 4.3
  final ControllerChannel channel;
  final ReplicaManager replicas;
  final Map<String, Gauge<?>> gauges = new HashMap<>(); // of the ReplicaManager
  private long brokerEpoch = -1;

  BrokerParts(NodeContext node, Map<String, String> stated, Path logDirectory, short alterPartitionVersion) {
    this.stated = stated;
    config = BrokerSettings.of(node.config(), stated, logDirectory);
    id = node.config().id();
    clock = node.clock();
    effects = node.effects();
    timers = new Timers(clock);
    metrics = new Metrics(clock);
    cache = new KRaftMetadataCache(id, node.raft()::kraftVersion);
    quotas = QuotaFactory.instantiate(config, metrics, clock, "", "broker");
    quotas.shutdown(); // ends the threads that throttle clients
    config.dynamicConfig().initialize(Option.empty());

    Scheduler scheduler = timers.scheduler();
    LogDirFailureChannel failures = new LogDirFailureChannel(1);
    Method createLogs = Reflection.findMethod(Reflection.requireClass("kafka.log.LogManager"), "apply");
    logs = Reflection.invoke(createLogs, null,
        Reflection.argumentsFor(createLogs, config, Set.of(), CollectionConverters.asScala(List.of()), cache, scheduler,
            clock, stats, failures));
    config.dynamicConfig().addBrokerReconfigurable(
        Wiring.build(DynamicLogConfig.class, logs, DirectoryEventHandler.NOOP));

    channel = new ControllerChannel(
        clock, effects, node.raft(), config, Long.MAX_VALUE, Map.of(ApiKeys.ALTER_PARTITION, alterPartitionVersion));
    Supplier<Long> epoch = this::brokerEpoch;
    Function0<Object> scalaEpoch = this::brokerEpoch;
    Object isrChanges = Wiring.build(DefaultAlterPartitionManager.class,
        channel.asManager(NodeToControllerChannelManager.class), scheduler, clock, id, epoch, scalaEpoch);
    clearMetrics();
    Option<?> none = Option.empty();
    replicas = (ReplicaManager) Reflection.construct(ReplicaManager.class, config, metrics, clock, scheduler, logs,
        none, quotas, cache, failures, isrChanges, stats, new AtomicBoolean(), purgatory(), purgatory(), purgatory(),
        purgatory(), purgatory(), purgatory(), none, scalaEpoch, none, DirectoryEventHandler.NOOP,
        new DelayedActionQueue());
    KafkaYammerMetrics.defaultRegistry().allMetrics().forEach((name, metric) -> {
      if (metric instanceof Gauge<?> gauge) gauges.put(name.getName(), gauge);
    });
  }

  /** All brokers share one static registry and its names, and it would retain every one of them. */
  static void clearMetrics() {
    MetricsRegistry registry = KafkaYammerMetrics.defaultRegistry();
    ((List<?>) Reflection.get(registry, "listeners")).clear(); // JMX
    registry.allMetrics().keySet().forEach(registry::removeMetric);
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  void setBrokerEpoch(long epoch) {
    brokerEpoch = epoch;
  }

  MetadataImage image() {
    return cache.currentImage();
  }

  /** By the broker's metadata; null if the partition does not exist. */
  PartitionRegistration registration(TopicPartition partition) {
    TopicImage topic = image().topics().getTopic(partition.topic());
    return topic == null ? null : topic.partitions().get(partition.partition());
  }

  /** Newer versions of a message have the ID of a topic in place of its name. */
  TopicPartition partition(String topic, Uuid topicId, int index) {
    TopicImage found = image().topics().getTopic(topicId);
    return new TopicPartition(found == null ? topic : found.name(), index);
  }

  private Option<?> purgatory() {
    return Option.apply(timers.purgatory(id));
  }
}
