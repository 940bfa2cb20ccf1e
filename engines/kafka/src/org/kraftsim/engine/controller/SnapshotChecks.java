// Compares the snapshots of Kafka's SnapshotGenerator with the two settings that determine when they are taken.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;

/** Receives the same deltas as the generator. A round is one run of the loader's thread and then the generator's. */
final class SnapshotChecks implements MetadataPublisher {
  private static final String BYTES = "metadata.log.max.record.bytes.between.snapshots";
  private static final String INTERVAL = "metadata.log.max.snapshot.interval.ms";
  private static final Method IS_ALIGNED = Reflection.findMethod(MetadataProvenance.class, "isOffsetBatchAligned");

  private final NodeContext node;
  private long bytes;
  private long bytesSinceDue; // Kafka 3.9 restarts its count when it decides on a snapshot, not when it takes it
  private long carriedBytes; // that the generator may have counted in addition
  private long since;
  private boolean mayBeTaken; // in this round
  private String requiredBy; // the key that requires a snapshot in this round, or null

  SnapshotChecks(NodeContext node) {
    this.node = node;
    reset();
  }

  static long maxBytes(NodeConfig config) {
    return config.longSetting(BYTES, Long.MAX_VALUE);
  }

  /** Zero disables the interval. */
  static long maxNanos(NodeConfig config) {
    return TimeUnit.MILLISECONDS.toNanos(config.longSetting(INTERVAL, 0));
  }

  @Override
  public String name() {
    return "SnapshotChecks";
  }

  @Override
  public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (!(manifest instanceof LogDeltaManifest batches)) {
      reset();
      return;
    }
    bytes += batches.numBytes();
    if (mayBeTaken) bytesSinceDue += batches.numBytes();
    boolean isLarge = bytes >= maxBytes(node.config());
    boolean isOld = maxNanos(node.config()) > 0 && node.clock().nanoseconds() - since >= maxNanos(node.config());
    mayBeTaken = mayBeTaken || isOld || bytes + carriedBytes >= maxBytes(node.config());
    if (!isLarge && !isOld) return;
    if (IS_ALIGNED == null || (Boolean) Reflection.invoke(IS_ALIGNED, batches.provenance())) {
      requiredBy = isLarge ? BYTES : INTERVAL;
    }
  }

  @Override
  public void close() {}

  void onSnapshot() {
    if (!mayBeTaken) report(BYTES, "it takes a snapshot before that size and before " + INTERVAL + ",");
    requiredBy = null;
    reset();
    carriedBytes = bytesSinceDue;
  }

  void endRound() {
    if (requiredBy != null) report(requiredBy, "it takes no snapshot");
    requiredBy = null;
    mayBeTaken = false;
    bytesSinceDue = 0;
  }

  private void report(String key, String behavior) {
    long ms = TimeUnit.NANOSECONDS.toMillis(node.clock().nanoseconds() - since);
    String observation = behavior + " after " + bytes + " bytes and " + ms + " ms";
    node.effects().ignoredSetting(key, node.config().settings().get(key), observation);
  }

  private void reset() {
    bytes = 0;
    carriedBytes = 0;
    since = node.clock().nanoseconds();
  }
}
