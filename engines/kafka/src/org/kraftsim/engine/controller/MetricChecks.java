// Runs the publisher of Kafka's controller metrics, and compares them with the metadata that it was given.
package org.kraftsim.engine.controller;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricsRegistry;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.controller.metrics.ControllerMetadataMetrics;
import org.apache.kafka.controller.metrics.ControllerMetadataMetricsPublisher;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Invariant;
import org.kraftsim.engine.Reflection;

/** Kafka updates the gauges from each delta. This class counts the whole image again. */
final class MetricChecks implements MetadataPublisher {
  private static final MetricsRegistry METERS = new MetricsRegistry();
  private static final Meter UNCLEAN = METERS.newMeter(MetricChecks.class, "unclean", "elections", TimeUnit.SECONDS);

  private final Effects effects;
  private final ControllerMetadataMetrics metrics = new ControllerMetadataMetrics(Optional.empty());
  private final ControllerMetadataMetricsPublisher publisher;
  /** KAFKA-19383 leaves deleted topics in the image, which ImagesAgree reports. The gauges rightly omit them. */
  private final Set<Uuid> deletedTopics = new HashSet<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private boolean hasTransientBroker; // the current delta registers and unregisters it
  private boolean hasSkippedDelta;

  MetricChecks(Effects effects, ControllerFaults faults) {
    this.effects = effects;
    publisher = new ControllerMetadataMetricsPublisher(metrics, (message, cause) -> {
      if (!(hasTransientBroker && cause instanceof NullPointerException known))
        return faults.onNonFatal(message, cause);
      hasSkippedDelta = true;
      return known;
    });
    Reflection.set(metrics, "uncleanLeaderElectionMeter", Optional.of(UNCLEAN));
  }

  /** The last one that was published. */
  MetadataImage image() {
    return image;
  }

  @Override
  public String name() {
    return "MetricChecks";
  }

  @Override
  public void close() {}

  @Override
  public void onMetadataUpdate(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
    long counted = UNCLEAN.count();
    hasTransientBroker = delta.clusterDelta() != null
        && delta.clusterDelta().changedBrokers().entrySet().stream().anyMatch(
            change -> change.getValue().isEmpty() && image.cluster().broker(change.getKey()) == null);
    hasSkippedDelta = false;
    publisher.onMetadataUpdate(delta, next, manifest);
    if (hasSkippedDelta) {
      Invariant.METRICS_MATCH_LOG.violated(effects, "the metrics have skipped a delta", "controller_metrics_drift");
      Reflection.call(publisher, "publishSnapshot", next); // so that later deltas can be checked
    } else if (manifest instanceof LogDeltaManifest && delta.topicsDelta() != null) {
      checkElections(delta.topicsDelta(), UNCLEAN.count() - counted);
    }
    if (hasSkippedDelta || !(manifest instanceof LogDeltaManifest)) {
      deletedTopics.clear(); // the gauges were counted from the image
    } else if (delta.topicsDelta() != null) {
      deletedTopics.addAll(delta.topicsDelta().deletedTopicIds());
    }
    deletedTopics.retainAll(next.topics().topicsById().keySet());
    image = next;
    if (delta.topicsDelta() != null || delta.clusterDelta() != null) checkGauges();
  }

  private void checkGauges() {
    var brokers = image.cluster().brokers().values();
    long fenced = brokers.stream().filter(broker -> broker.fenced()).count();
    expect("FencedBrokerCount", fenced, metrics.fencedBrokerCount());
    expect("ActiveBrokerCount", brokers.size() - fenced, metrics.activeBrokerCount());
    long partitions = 0;
    long offline = 0;
    long imbalanced = 0;
    for (TopicImage topic : image.topics().topicsById().values()) {
      if (deletedTopics.contains(topic.id())) continue;
      for (PartitionRegistration partition : topic.partitions().values()) {
        partitions++;
        if (partition.leader < 0) offline++;
        if (partition.leader != partition.replicas[0]) imbalanced++;
      }
    }
    expect("GlobalTopicCount", image.topics().topicsById().size() - deletedTopics.size(), metrics.globalTopicCount());
    expect("GlobalPartitionCount", partitions, metrics.globalPartitionCount());
    expect("OfflinePartitionsCount", offline, metrics.offlinePartitionCount());
    expect("PreferredReplicaImbalanceCount", imbalanced, metrics.preferredReplicaImbalanceCount());
  }

  private void expect(String metric, long expected, long found) {
    Invariant.METRICS_MATCH_LOG.expectEqual(effects, metric, expected, found);
  }

  /** The elections of a partition are unknown if the delta has several of its changes, or its leader was recovering. */
  private void checkElections(TopicsDelta topics, long counted) {
    if (!topics.deletedTopicIds().isEmpty()) return;
    int unclean = 0;
    int added = 0;
    for (TopicDelta topic : topics.changedTopics().values()) {
      for (var change : topic.partitionChanges().entrySet()) {
        PartitionRegistration before = topic.image().partitions().get(change.getKey());
        PartitionRegistration after = change.getValue();
        if (after.partitionEpoch != (before == null ? 0 : before.partitionEpoch + 1)) return;
        if (before == null || after.leader < 0 || after.leader == before.leader) continue;
        if (before.leaderRecoveryState == LeaderRecoveryState.RECOVERING) return;
        if (after.leaderRecoveryState == LeaderRecoveryState.RECOVERING) {
          unclean++;
        } else if (!Replicas.contains(before.elr, after.leader) && !Replicas.contains(before.isr, after.leader)) {
          added++;
        }
      }
    }
    if (counted == unclean) return;
    String knownBug = counted == unclean + added ? "KAFKA-19212" : "";
    Invariant.METRICS_MATCH_LOG.violated(effects,
        "UncleanLeaderElectionsPerSec counted " + counted + " elections, but " + unclean + " were unclean", knownBug);
  }
}
